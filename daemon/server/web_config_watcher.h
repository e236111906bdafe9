#pragma once

#include <boost/asio/thread_pool.hpp>
#include <memory>
#include <string>
#include <utility>

#include "base/result.h"
#include "http/server/access_policy.h"

namespace tidemark::daemon {

// Loads web.config_file and follows changes to it and to its certificates. I/O thread only.
class WebConfigWatcher {
 public:
  explicit WebConfigWatcher(std::string path) : path_(std::move(path)) {}

  // Reads the files and updates policy() if they changed. On an error, policy() is unchanged.
  Result<void> load();
  // Like load(), but logs the result. An error that persists is logged once.
  void reload();

  // Null until load() succeeds.
  const std::shared_ptr<http::AccessPolicy>& policy() const { return policy_; }

 private:
  std::string path_;
  // bcrypt has its own thread, so that password guessing delays neither polls nor authenticated clients.
  boost::asio::thread_pool password_worker_{1};
  std::shared_ptr<http::AccessPolicy> policy_;
  std::string logged_error_;
};

}  // namespace tidemark::daemon
