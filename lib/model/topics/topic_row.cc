#include "model/topics/topic_row.h"

#include <algorithm>
#include <array>
#include <memory>
#include <string>

#include "model/compact/byte_codec.h"
#include "model/finding.h"
#include "model/topics/verdict_reader.h"

namespace tidemark::model {

// A verdict's names are already in the row, and its evidence is too large to keep.
template <class T>
  requires std::same_as<T, SharedName> || std::same_as<T, Evidence>
struct CustomCodec<T> {
  static void write(ByteWriter& /*out*/, const T& /*value*/) {}
  static void read(ByteReader& /*in*/, T& /*value*/) {}
};

// All verdicts of a topic share one Tie, which verdicts() rebuilds. A placeholder marks the verdicts that refer to it.
template <>
struct CustomCodec<std::shared_ptr<const Tie>> {
  static void write(ByteWriter& out, const std::shared_ptr<const Tie>& tie) { out.write(tie != nullptr); }
  static void read(ByteReader& in, std::shared_ptr<const Tie>& tie) {
    static const auto kPlaceholder = std::make_shared<const Tie>();
    tie = in.read<bool>() ? kPlaceholder : nullptr;
  }
};

namespace {

// Converts between a verdict and its stored form, which does not change as time passes: a last activity of `now` is
// swapped with 0, and a non-zero age with its start time. Applying the function twice restores the verdict.
void swap_relative_times(CursorVerdict& verdict, TimeMs now) {
  const auto is_zero_or_now = [now](OptionalInt64 value) { return value && (*value == 0 || *value == now); };
  if (is_zero_or_now(verdict.since_ms)) verdict.since_ms = now - *verdict.since_ms;
  for (auto* age : {&verdict.age_low_ms, &verdict.age_high_ms}) {
    if (*age && !is_zero_or_now(*age)) *age = now - **age;
  }
}

// An empty group is stored as the cursor name and the reverse, because an unhealthy cursor is usually its own group.
void swap_own_group(CursorVerdict& verdict, std::string_view cursor) {
  if (verdict.state == State::kOk) return;
  if (verdict.group.empty() || verdict.group == cursor)
    verdict.group = verdict.group.empty() ? cursor : std::string_view();
}

void swap_traffic(TopicTotals& totals, TopicTraffic& traffic) {
  std::swap(totals.stored[static_cast<std::size_t>(StorageCategory::kAcknowledged)], traffic.acknowledged_bytes);
  std::swap(totals.published_messages_per_second, traffic.published_messages_per_second);
  std::swap(totals.published_bytes_per_second, traffic.published_bytes_per_second);
  std::swap(totals.dispatched_bytes_per_second, traffic.dispatched_bytes_per_second);
}

// Writes each verdict as a string of bytes. Healthy cursors of a topic usually have equal verdicts, so a verdict that
// repeats the previous one is written as an empty string.
void write_verdicts(std::span<const CursorVerdict> verdicts, TimeMs now, ByteWriter& out) {
  thread_local std::array<ByteWriter, 2> encoded;
  out.write(verdicts.size());
  for (std::size_t i = 0; i < verdicts.size(); ++i) {
    auto verdict = verdicts[i];
    swap_relative_times(verdict, now);
    swap_own_group(verdict, verdict.cursor);
    auto& current = encoded[i % 2];
    current.clear();
    current.write(verdict);
    const bool repeats = i > 0 && encoded[0].bytes() == encoded[1].bytes();
    out.write(repeats ? std::string_view() : current.bytes());
  }
}

std::string_view topic_of(const CursorVerdict& verdict) { return verdict.topic.view(); }

}  // namespace

TopicRow::TopicRow(std::string_view topic, const TopicSummary& summary, std::span<const CursorVerdict> verdicts,
                   TimeMs now, const TopicRow* previous) {
  for (const auto& cursor : summary.cursors) {
    if (cursor.kind == CursorKind::kSubscription && !summary.system) connections.add(cursor.connection);
  }
  thread_local TopicSummary without_traffic;
  without_traffic = summary;
  swap_traffic(without_traffic.totals, traffic);
  thread_local ByteWriter out;
  out.clear();
  out.write(topic);
  out.write(without_traffic);
  write_verdicts(verdicts, now, out);
  const bool same = previous != nullptr && previous->bytes_.view() == out.bytes();
  bytes_ = same ? previous->bytes_ : SharedBytes(out.bytes());
}

std::string_view TopicRow::name() const { return ByteReader(bytes_.view()).read<std::string_view>(); }

void TopicRow::read_summary(TopicSummary& summary) const {
  ByteReader in(bytes_.view());
  in.read<std::string_view>();
  in.read(summary);
  auto copy = traffic;
  swap_traffic(summary.totals, copy);
}

std::vector<CursorVerdict> TopicRow::verdicts(TimeMs now) const {
  ByteReader in(bytes_.view());
  const SharedName topic(in.read<std::string>());
  const auto summary = in.read<TopicSummary>();
  std::vector<CursorVerdict> all(in.read<std::size_t>());
  std::string_view encoded;
  const auto tie = std::make_shared<Tie>();
  for (std::size_t i = 0; i < all.size(); ++i) {
    if (const auto own = in.read<std::string_view>(); !own.empty()) encoded = own;
    auto& verdict = all[i];
    ByteReader(encoded).read(verdict);
    verdict.topic = topic;
    verdict.cursor = std::string(summary.cursors[i].name);
    swap_relative_times(verdict, now);
    swap_own_group(verdict, verdict.cursor);
    if (!verdict.tie) continue;
    if (tie->count++ < Tie::kMaxNames) tie->cursors.push_back(verdict.cursor);
    verdict.tie = tie;
  }
  return all;
}

const TopicRow* find_row(const Evaluation& evaluation, std::string_view topic) {
  const auto row = std::ranges::lower_bound(evaluation.rows, topic, {}, &TopicRow::name);
  return row != evaluation.rows.end() && row->name() == topic ? &*row : nullptr;
}

std::vector<CursorVerdict> verdicts_of(const Evaluation& evaluation, std::string_view topic) {
  const auto* row = find_row(evaluation, topic);
  if (row != nullptr && !row->expanded) return row->verdicts(evaluation.at_ms);
  const auto found = std::ranges::equal_range(evaluation.cursors, topic, {}, topic_of);
  return {found.begin(), found.end()};
}

}  // namespace tidemark::model
