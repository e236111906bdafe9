#include "history/cursor/expiry.h"

#include <algorithm>

namespace tidemark::history {
namespace {

constexpr TimeMs kLossMergeMs = 24LL * 3600000;

}  // namespace

// Returns the subscription's numbers of delayed, deliverable and dispatched messages. Returns nullopt if they are
// unreliable, for example because the subscription has no dispatcher yet.
std::optional<Expiry::Counts> Expiry::counts_of(const model::CursorView& cursor) {
  const bool same_response = cursor.backlog_entries && cursor.backlog_at_ms == cursor.stats_at_ms;
  if (!cursor.delayed_entries || !cursor.messages_out || cursor.type == "None" || !same_response) return std::nullopt;
  const auto due = std::max<std::int64_t>(0, *cursor.backlog_entries - *cursor.delayed_entries);
  return Counts{*cursor.delayed_entries, due, *cursor.messages_out};
}

// Returns how many of the `expired` messages are certain to have been delayed messages that were never delivered.
std::int64_t Expiry::undelivered(const Counts& before, const Counts& now, std::int64_t expired) {
  if (now.sent != before.sent) return 0;
  if (before.delayed - now.delayed == expired) return expired;
  return before.due == 0 ? std::min(expired, before.delayed) : 0;
}

TimeMs Expiry::nothing_expired_ms(Duration check) const {
  return at_ms_ - unchanged_since_ms_ >= check.count() ? at_ms_ : nothing_expired_before_reload_ms_;
}

void Expiry::observe(const model::TopicView& topic, const model::CursorView& cursor, Duration check) {
  if (cursor.stats_at_ms <= at_ms_) return;
  const auto expired = std::max<std::int64_t>(0, cursor.expired_total.value_or(0));
  const bool same_load = at_ms_ != 0 && topic.epoch == epoch_ && expired >= expired_;
  const auto rise = same_load ? expired - expired_ : 0;
  if (!same_load) nothing_expired_before_reload_ms_ = nothing_expired_ms(check);
  if (expired > 0) nothing_expired_before_reload_ms_ = 0;
  at_ms_ = cursor.stats_at_ms;
  epoch_ = topic.epoch;
  expired_ = expired;
  if (!same_load || rise > 0) unchanged_since_ms_ = at_ms_;
  if (cursor.earliest_publish_ms) oldest_ = Oldest{*cursor.earliest_publish_ms, at_ms_};

  const auto now = counts_of(cursor);
  const auto lost = now && counts_ && same_load ? undelivered(*counts_, *now, rise) : 0;
  if (lost > 0) {
    const bool continues = loss_ && at_ms_ - loss_->at < kLossMergeMs;
    loss_ = Loss{lost + (continues ? loss_->messages : 0), at_ms_};
  }
  counts_ = now;
}

}  // namespace tidemark::history
