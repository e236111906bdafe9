#include "detector/forecast/publish_history.h"

#include <algorithm>

#include "base/rounded.h"
#include "detector/forecast/constants.h"
#include "detector/forecast/rates.h"
#include "detector/rule_state.h"
#include "detector/storage/topic_storage.h"

namespace tidemark::detector {
namespace {

// Time series per topic. kBytesIn is the broker's latest counter of published bytes, which a topic load resets.
// kSummedBytesIn accumulates that counter across resets.
constexpr SeriesTable kBytesIn{"bytes in"};
constexpr SeriesTable kSummedBytesIn{"summed bytes in"};

}  // namespace

std::int64_t min_recorded_topic_bytes(std::int64_t capacity_bytes) {
  return rounded(kMinRecordedTopicShare * static_cast<double>(capacity_bytes));
}

void observe_published(const model::Snapshot& snapshot, const model::TopicView& topic, std::int64_t capacity_bytes,
                       Duration window, history::TimeSeriesStore& store) {
  constexpr auto kLow = history::TimeSeriesStore::Priority::kLow;
  const auto min_bytes = min_recorded_topic_bytes(capacity_bytes);
  if (min_bytes == 0 || topic.bytes_in < 0 || is_newer(snapshot.at_ms, topic.broker_stats_at_ms)) return;
  const auto* sum = store.find(kSummedBytesIn.name(topic.name));
  const bool is_busy = sum != nullptr && sum->last_value() - sum->first().value >= min_bytes;
  if (!is_busy && topic.total_bytes < min_bytes) return;
  const auto* counter = store.find(kBytesIn.name(topic.name));
  const auto bytes_in = std::min(*topic.bytes_in, kMaxTopicBytes);
  const auto bytes =
      sum != nullptr && counter != nullptr ? sum->last_value() + counter_increase(counter->last_value(), bytes_in) : 0;
  if (store.add(kBytesIn.name(topic.name), snapshot.at_ms, bytes_in, Duration{1}, kLow))
    store.add(kSummedBytesIn.name(topic.name), snapshot.at_ms, bytes, window, kLow);
}

std::vector<history::Point> publish_history(const history::TimeSeriesStore& store, std::string_view topic,
                                            TimeMs until_ms) {
  const auto* sum = store.find(kSummedBytesIn.name(topic));
  if (sum == nullptr || sum->last_ms() < until_ms || sum->first().at > until_ms) return {};
  auto points = sum->points_with_latest();
  const history::Point last{until_ms, rounded(value_at(points, until_ms))};
  std::erase_if(points, [&](const auto& point) { return point.at >= until_ms; });
  points.push_back(last);
  return points;
}

}  // namespace tidemark::detector
