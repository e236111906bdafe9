#include "history/topic/growth.h"

#include <algorithm>

#include "history/encoding/packing.h"

namespace tidemark::history {
namespace {

// What was on its way when the two figures were taken makes no more than this.
constexpr double kExplained = 1.1;

// Brokers may store metadata of their own with each entry (`brokerEntryMetadataInterceptors`): 6 bytes of frame, 7 for
// the time and up to 7 for the index.
constexpr std::int64_t kEntryMetadata = 20;

// What the publishers' messages take at most, as far as no other entries are written. Of a batch it is less.
std::int64_t stored_bytes(const model::TopicView& topic) {
  return wrapped(*topic.bytes_in, kEntryMetadata, topic.messages_in.value_or(0));
}

bool exceed(std::int64_t grown, std::int64_t published) {
  return grown > 0 && static_cast<double>(grown) > kExplained * static_cast<double>(published);
}

// A load makes cursors and an open ledger anew: one of before `at` shows that there was none since.
bool is_load_of(const model::TopicView& topic, TimeMs at) {
  const auto by = [at](const std::optional<TimeMs>& made) { return made && *made > 0 && *made <= at; };
  return by(topic.epoch_started_ms) || (topic.ledger_open && by(topic.last_ledger_created_ms));
}

}  // namespace

std::int64_t Growth::grown() const { return wrapped(newest_.total, -1, first_.total); }
std::int64_t Growth::published() const { return wrapped(newest_.published, -1, first_.published); }

bool Growth::exceeds() const { return exceed(grown(), published()); }

// What came between the newest look and `now` counts for nothing.
void Growth::pass_over(const Sample& now) {
  first_.total = wrapped(now.total, -1, grown());
  first_.published = wrapped(now.published, -1, published());
  risen_ms_ += now.at - newest_.at;
}

// Both figures are of one document. Over a load, or a time without looks in which one may have gone unseen, they cannot
// be compared: what is not said yet begins anew, and what is stands. A deletion of ledgers begins anew, and so does a
// window in which what was published explains the growth: all of it, or what came in that window, look by look. So a
// burst ends a window later, and not when what is published has outgrown it.
void Growth::observe(const model::TopicView& topic, Duration window, Duration apart) {
  const auto at = std::max(topic.broker_stats_at_ms, topic.stats_at_ms);
  if (!topic.total_bytes || !topic.bytes_in || at <= newest_.at) return;
  const Sample now{at, *topic.total_bytes, stored_bytes(topic)};
  const bool read = at - topic.internal_at_ms <= apart.count();
  const bool watched = at - newest_.at <= apart.count() || (read && is_load_of(topic, newest_.at));
  const bool comparable = watched && topic.epoch == epoch_ && now.published >= newest_.published;
  const bool anew = now.total < newest_.total || (!comparable && !unexplained(window));
  const bool rises = exceed(wrapped(now.total, -1, newest_.total), wrapped(now.published, -1, newest_.published));
  if (comparable && rises) risen_ms_ = at;
  if (!comparable && !anew) pass_over(now);
  newest_ = now;
  epoch_ = topic.epoch;
  const bool explained = at - first_.at >= window.count() && !exceeds();
  if (!anew && !explained && at - risen_ms_ < window.count()) return;
  first_ = newest_;
  risen_ms_ = at;
}

std::optional<Growth::Unexplained> Growth::unexplained(Duration window) const {
  if (newest_.at - first_.at < window.count() || !exceeds()) return std::nullopt;
  return Unexplained{first_.at, grown(), published()};
}

}  // namespace tidemark::history
