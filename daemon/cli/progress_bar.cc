#include "daemon/cli/progress_bar.h"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <iostream>

#include "base/log.h"
#include "base/units.h"
#include "collect/limits.h"
#include "daemon/cli/output.h"
#include "report/text/display_text.h"

namespace tidemark::daemon {
namespace {

constexpr Duration kRedrawInterval{200};
constexpr Duration kFirstPreviewDelay{5000};
constexpr Duration kPreviewInterval{10000};
// If a request has been pending for this long, the progress line shows "waiting for SERVER" instead of the ETA.
constexpr Duration kStalledAfter{3000};

Duration steady_time() { return collect::steady_now().time_since_epoch(); }

}  // namespace

void ProgressBar::show() {
  if (isatty(STDERR_FILENO) == 0 || log::debug_enabled()) return;
  visible_ = true;
  // A line that reaches the last column would wrap, and could then not be overwritten.
  const auto width = terminal_width(STDERR_FILENO) - 1;
  if (estimate_.fraction() && !pending_.empty()) print_preview(width);
  std::cerr << "\r" + report::shorten(line(width), width) + "\x1b[K" << std::flush;
  timer_.expires_after(kRedrawInterval);
  timer_.async_wait([this](const boost::system::error_code& cancelled) {
    if (!cancelled) show();
  });
}

void ProgressBar::print_preview(std::size_t width) {
  queue_run_time_ += kRedrawInterval;
  if (queue_run_time_ % kPreviewInterval != kFirstPreviewDelay) return;
  const auto text = preview_(width);
  if (queue_run_time_ < next_preview_) return;
  next_preview_ = 3 * queue_run_time_;
  if (std::exchange(last_preview_, text) != text) std::cerr << "\r\x1b[K" + text;
}

void ProgressBar::hide() {
  timer_.cancel();
  if (visible_) std::cerr << "\r\x1b[K" << std::flush;
  visible_ = false;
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
  std::cerr << fmt::format("{}tidemark: broker {} has not published its statistics yet; waiting up to {}\n",
                           visible_ ? "\r\x1b[K" : "", report::escape_unprintable(broker),
                           format_duration(std::chrono::ceil<std::chrono::seconds>(limit)));
}

void ProgressBar::on_progress(const std::string& queue, std::size_t completed, std::size_t remaining) {
  estimate_.update(queue, completed, remaining, steady_time());
}

std::string ProgressBar::line(std::size_t width) const {
  const auto now = steady_time();
  const auto fraction = estimate_.fraction();
  const auto percent = static_cast<std::size_t>(100 * fraction.value_or(0));
  if (!pending_.empty() && (!fraction || now - pending_.front().sent >= kStalledAfter)) {
    const auto& oldest = pending_.front();
    return fmt::format("{}: waiting for {} ({})", fraction ? fmt::format("{}% done", percent) : labels_.before,
                       report::escape_unprintable(oldest.server), pulsar::name_of(oldest.endpoint));
  }
  if (!fraction) return labels_.before;
  if (percent == 100) return labels_.after;
  const auto cells = std::min<std::size_t>(40, width / 3);
  auto text =
      fmt::format("{} [{:-<{}}] {:2}%", labels_.during, std::string(cells * percent / 100, '#'), cells, percent);
  if (const auto left = estimate_.time_left(now))
    text += "  ETA " + format_duration(std::chrono::ceil<std::chrono::seconds>(*left));
  return text;
}

}  // namespace tidemark::daemon
