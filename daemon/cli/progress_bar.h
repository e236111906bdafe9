#pragma once

#include <boost/asio/io_context.hpp>
#include <boost/asio/steady_timer.hpp>
#include <cstddef>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "poller/collect/observer.h"

namespace tidemark::daemon {

// The progress bar's text for the three phases of a scan: before, during and after the per-topic requests.
struct ProgressLabels {
  std::string before = "Listing topics";
  std::string during = "Inspecting topics";
  std::string after = "Evaluating subscriptions";
};

// Shows the progress of a scan on one line of stderr. Use on the I/O thread only.
class ProgressBar : public collect::Observer {
 public:
  // `io` must outlive the progress bar.
  explicit ProgressBar(boost::asio::io_context& io, ProgressLabels labels = {})
      : timer_(io), labels_(std::move(labels)) {}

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
    Duration sent;  // When the request was sent, on the steady clock.
  };

  struct QueueProgress {
    std::size_t completed = 0;  // Total since the start of the scan.
    std::size_t remaining = 0;
  };

  // The completed share of the queue that is furthest behind, from 0 to 1. Empty until there are items.
  std::optional<double> completed_share() const;
  std::string line() const;

  boost::asio::steady_timer timer_;
  ProgressLabels labels_;
  std::map<std::string, QueueProgress> queues_;  // By queue name.
  std::vector<PendingRequest> pending_;          // Oldest first.
};

}  // namespace tidemark::daemon
