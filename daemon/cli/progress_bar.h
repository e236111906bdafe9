#pragma once

#include <boost/asio/io_context.hpp>
#include <boost/asio/steady_timer.hpp>
#include <cstddef>
#include <string>
#include <vector>

#include "collect/observer.h"
#include "daemon/cli/progress_estimate.h"

namespace tidemark::daemon {

// Shows the progress of a scan on one line of stderr. Use on the I/O thread only.
class ProgressBar : public collect::Observer {
 public:
  // `io` must outlive the progress bar. `reads_prometheus` tells whether history is read after the topics.
  explicit ProgressBar(boost::asio::io_context& io, bool reads_prometheus = false)
      : timer_(io), reads_prometheus_(reads_prometheus) {}

  // Redraws the line periodically while `io` runs. Does nothing unless stderr is a terminal.
  void show();
  // Erases the line. Call after `io` has stopped.
  void hide();

  void on_request_start(pulsar::Endpoint endpoint, const std::string& name) override;
  void on_request_end(pulsar::Endpoint endpoint, const std::string& name) override;
  void on_waiting_for_stats(const std::string& broker, Duration limit) override;
  void on_progress(const std::string& queue, std::size_t completed, std::size_t remaining) override;

 private:
  struct PendingRequest {
    pulsar::Endpoint endpoint;
    std::string server;
    Duration sent;
  };

  std::string line(std::size_t width) const;

  boost::asio::steady_timer timer_;
  bool reads_prometheus_;
  ProgressEstimate estimate_;
  std::vector<PendingRequest> pending_;  // Oldest first.
  bool visible_ = false;
};

}  // namespace tidemark::daemon
