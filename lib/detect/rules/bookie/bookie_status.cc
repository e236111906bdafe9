#include "detect/rules/bookie/bookie_status.h"

#include <algorithm>
#include <string_view>

#include "history/series/series_handle.h"

namespace tidemark::detect {
namespace {

constexpr std::string_view kStatus = "bookie status";
constexpr std::string_view kSince = "bookie stands for";
constexpr Duration kWindow{24LL * 3600000};  // of which the last one counts

}  // namespace

void observe_bookie_status(const model::Snapshot& snapshot, history::TimeSeriesStore& figures) {
  for (const auto& bookie : snapshot.bookies) {
    if (!bookie.status) continue;
    SeriesHandle(figures, kStatus, bookie.name, snapshot.at_ms, kWindow).put(*bookie.status);
    TimestampHandle(figures, kSince, bookie.name, snapshot.at_ms, kWindow).put(bookie.status_since_ms);
  }
}

std::vector<KnownBookie> known_bookies(const history::TimeSeriesStore& figures) {
  std::vector<KnownBookie> known;
  TimeMs newest = 0;
  std::vector<TimeMs> seen;
  figures.each([&](std::string_view figure, const history::Series& series) {
    const auto front = std::string(kStatus) + " ";
    const auto name = figure.starts_with(front) ? figure.substr(front.size()) : std::string_view();
    const auto* since = figures.find(std::string(kSince) + " " + std::string(name));
    if (name.empty() || since == nullptr) return;
    known.push_back({std::string(name), static_cast<int>(series.last_value()), TimestampHandle::newest(*since)});
    seen.push_back(series.last_ms());
    newest = std::max(newest, series.last_ms());
  });
  std::size_t i = 0;
  std::erase_if(known, [&](const auto&) { return seen[i++] != newest; });
  return known;
}

}  // namespace tidemark::detect
