#pragma once

#include <boost/asio/awaitable.hpp>
#include <memory>

#include "daemon/server/cluster_set.h"
#include "daemon/server/service_context.h"

namespace tidemark::daemon {

// Owns the running ClusterSet and replaces it when the configuration is reloaded. Use on the I/O thread only.
class Reloader {
 public:
  // `context` must outlive the reloader.
  explicit Reloader(ServiceContext& context) : context_(context) {}

  // Starts polling `clusters`. Call before any other method.
  void start(std::unique_ptr<ClusterSet> clusters);

  // Reads the configuration again and applies it in the background. An invalid configuration is logged and ignored.
  void reload();

  // Stops polling immediately. The returned awaitable waits for the state files to be written and yields false on
  // timeout.
  boost::asio::awaitable<bool> stop(Duration timeout);

 private:
  // Stops the current poll loops, and starts new ones with `settings` in the background.
  Result<void> restart_with_settings(settings::Settings settings);
  boost::asio::awaitable<void> switch_to_next_cluster_set();

  ServiceContext& context_;
  std::unique_ptr<ClusterSet> current_;
  // The clusters of the reloaded configuration. They start polling when the old poll loops have ended.
  std::unique_ptr<ClusterSet> next_;
  bool stopped_ = false;
};

}  // namespace tidemark::daemon
