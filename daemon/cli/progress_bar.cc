#include "daemon/cli/progress_bar.h"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <iostream>

#include "base/units.h"
#include "daemon/cli/progress_line.h"
#include "poller/collect/limits.h"
#include "report/text/display_text.h"

namespace tidemark::daemon {
namespace {

constexpr Duration kRedrawInterval{200};
// If a request has been pending for this long, the progress line shows "waiting for SERVER" instead of the bar.
constexpr Duration kStalledAfter{3000};

Duration steady_time() { return collect::steady_now().time_since_epoch(); }

}  // namespace

void ProgressBar::show() {
  if (!can_show_progress()) return;
  show_progress_line(line());
  timer_.expires_after(kRedrawInterval);
  timer_.async_wait([this](const boost::system::error_code& cancelled) {
    if (!cancelled) show();
  });
}

void ProgressBar::hide() {
  timer_.cancel();
  erase_progress_line();
}

void ProgressBar::on_request_start(pulsar::Endpoint endpoint, const std::string& name) {
  pending_.push_back({endpoint, name, steady_time()});
}

void ProgressBar::on_request_end(pulsar::Endpoint endpoint, const std::string& name) {
  pending_.erase(std::ranges::find_if(
      pending_, [&](const auto& request) { return request.endpoint == endpoint && request.server == name; }));
}

void ProgressBar::on_waiting_for_stats(const std::string& broker, Duration limit) {
  if (limit.count() <= 0) return;
  erase_progress_line();
  std::cerr << fmt::format("tidemark: broker {} has not published its statistics yet; waiting up to {}\n",
                           report::escape_unprintable(broker),
                           format_duration(std::chrono::ceil<std::chrono::seconds>(limit)));
}

void ProgressBar::on_progress(const std::string& queue, std::size_t completed, std::size_t remaining) {
  QueueProgress& progress = queues_[queue];
  progress.completed += completed;
  progress.remaining = remaining;
}

std::optional<double> ProgressBar::completed_share() const {
  std::optional<double> lowest;
  for (const auto& [name, queue] : queues_) {
    const std::size_t total = queue.completed + queue.remaining;
    if (total == 0) continue;
    const double share = static_cast<double>(queue.completed) / static_cast<double>(total);
    lowest = std::min(lowest.value_or(1), share);
  }
  return lowest;
}

std::string ProgressBar::line() const {
  const auto now = steady_time();
  const auto fraction = completed_share();
  const auto percent = static_cast<std::size_t>(100 * fraction.value_or(0));
  if (!pending_.empty() && (!fraction || now - pending_.front().sent >= kStalledAfter)) {
    const auto& oldest = pending_.front();
    return fmt::format("{}: waiting for {} ({})", fraction ? fmt::format("{}% done", percent) : labels_.before,
                       report::escape_unprintable(oldest.server), pulsar::name_of(oldest.endpoint));
  }
  if (!fraction) return labels_.before;
  if (percent == 100) return labels_.after;
  return progress_bar_text(labels_.during, percent);
}

}  // namespace tidemark::daemon
