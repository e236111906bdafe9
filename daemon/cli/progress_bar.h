#pragma once

#include <boost/asio/io_context.hpp>
#include <boost/asio/steady_timer.hpp>
#include <cstddef>
#include <functional>
#include <string>
#include <utility>
#include <vector>

#include "collect/observer.h"
#include "daemon/cli/progress_estimate.h"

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

  // Sets a callback that formats the scan's results so far, in lines of at most `width` columns. It is called every ten
  // seconds while topics are being read. New text is printed above the bar, less often as the scan goes on.
  void set_preview(std::function<std::string(std::size_t width)> preview) { preview_ = std::move(preview); }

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

  void print_preview(std::size_t width);
  // Formats the progress line for a terminal of `width` columns.
  std::string line(std::size_t width) const;

  boost::asio::steady_timer timer_;
  ProgressLabels labels_;
  std::function<std::string(std::size_t)> preview_ = [](std::size_t) { return std::string(); };
  std::string last_preview_;
  Duration queue_run_time_{0};  // how long the request queues have run; advances with each redraw
  Duration next_preview_{0};    // the next preview is due when `queue_run_time_` reaches this
  ProgressEstimate estimate_;
  std::vector<PendingRequest> pending_;  // Oldest first.
  bool visible_ = false;
};

}  // namespace tidemark::daemon
