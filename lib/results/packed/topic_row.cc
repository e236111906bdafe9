#include "results/packed/topic_row.h"

#include <algorithm>
#include <array>
#include <cassert>
#include <memory>
#include <span>
#include <utility>

#include "model/compact/verdict_codec.h"

namespace tidemark::results {
namespace {

using model::ByteReader;
using model::ByteWriter;
using model::CursorVerdict;

// Makes a verdict's times independent of the poll time, so that an unchanged cursor packs to the same bytes in every
// poll. A timestamp equal to `now` becomes 0, and an age becomes its start time. A second call reverses the change.
void toggle_time_encoding(CursorVerdict& verdict, TimeMs now) {
  const auto is_zero_or_now = [now](model::OptionalInt64 value) { return value && (*value == 0 || *value == now); };
  if (is_zero_or_now(verdict.age.since_ms)) verdict.age.since_ms = now - *verdict.age.since_ms;
  for (auto* at : {&verdict.inactivity.used_ms, &verdict.inactivity.since_ms, &verdict.inactivity.confirmed_since_ms}) {
    if (is_zero_or_now(at->get())) *at = now - **at;
  }
  for (auto* age : {&verdict.age.low_ms, &verdict.age.high_ms, &verdict.backlog_age_ms}) {
    if (*age && !is_zero_or_now(*age)) *age = now - **age;
  }
}

// Avoids storing a name twice. An unhealthy cursor's group name usually equals the cursor name, and is then replaced by
// "". A group name that really is empty is replaced by the cursor name. A second call reverses the change.
void toggle_group_name_encoding(CursorVerdict& verdict, std::string_view cursor) {
  if (verdict.state == model::State::kOk) return;
  if (verdict.group.empty() || verdict.group == cursor)
    verdict.group = verdict.group.empty() ? cursor : std::string_view();
}

template <class Scale>
void scale_byte_counts(TopicTotals& totals, Scale scale) {
  for (auto& bytes : totals.stored.by_cause) scale(bytes);
  scale(totals.stored.estimated);
  scale(totals.extra_copies_bytes);
}

// Moves the frequently changing values (size and message rates) out of `totals`, so that `totals` packs to the same
// bytes in every poll. If all bytes have the same StorageCause, the byte counts are divided by the topic's size;
// otherwise they stay unchanged. restore_size_and_rates() reverses this function.
TopicTraffic take_size_and_rates(TopicTotals& totals) {
  const auto size = totals.stored.total();
  const bool uniform = size > 0 && totals.stored[totals.stored.largest_cause()] == size &&
                       totals.stored.estimated % size == 0 && totals.extra_copies_bytes % size == 0;
  if (uniform) scale_byte_counts(totals, [size](std::int64_t& bytes) { bytes /= size; });
  return {uniform ? size : 0, std::exchange(totals.published_bytes_per_second, 0),
          std::exchange(totals.dispatched_bytes_per_second, 0)};
}

void restore_size_and_rates(const TopicTraffic& traffic, TopicTotals& totals) {
  if (traffic.stored_bytes > 0) scale_byte_counts(totals, [&](std::int64_t& bytes) { bytes *= traffic.stored_bytes; });
  totals.published_bytes_per_second = traffic.published_bytes_per_second;
  totals.dispatched_bytes_per_second = traffic.dispatched_bytes_per_second;
}

// Writes each verdict as a string of bytes. Healthy cursors of a topic usually have equal verdicts, so a verdict that
// repeats the previous one is written as an empty string.
void write_verdicts(std::span<const CursorVerdict> verdicts, TimeMs now, ByteWriter& out) {
  thread_local std::array<ByteWriter, 2> encoded;
  for (std::size_t i = 0; i < verdicts.size(); ++i) {
    auto verdict = verdicts[i];
    toggle_time_encoding(verdict, now);
    toggle_group_name_encoding(verdict, verdict.cursor);
    verdict.topic = verdict.cursor = {};
    auto& current = encoded[i % 2];
    current.clear();
    current.write(verdict);
    const bool repeats = i > 0 && encoded[0].bytes() == encoded[1].bytes();
    out.write(repeats ? std::string_view() : current.bytes());
  }
}

void read_summary(std::string_view summary, Totals& totals, StorageOwners& owners) {
  ByteReader in(summary);
  in.read(totals);
  in.read(owners);
}

// Returns `totals` times `count`. Uses repeated doubling, because Totals supports only addition.
Totals multiplied(const Totals& totals, std::size_t count) {
  if (count == 1) return totals;
  const auto half = multiplied(totals, count / 2);
  auto product = half;
  product += half;
  if (count % 2 == 1) product += totals;
  return product;
}

}  // namespace

// Packs these fields in order: topic name, summary(), load state, cursor names, verdicts.
TopicRow::TopicRow(const Topic& topic, TimeMs now, const TopicRow* previous)
    : notable(std::ranges::any_of(topic.cursors, model::is_notable)) {
  auto totals = topic.totals;
  traffic = take_size_and_rates(totals.topics);
  thread_local ByteWriter out;
  out.clear();
  out.write(topic.name);
  thread_local ByteWriter summary;
  summary.clear();
  summary.write(totals);
  summary.write(topic.owners);
  out.write(summary.bytes());
  out.write(topic.loaded);
  out.write(topic.cursors.size());
  for (const auto& cursor : topic.cursors) {
    out.write(cursor.cursor);
    states.add(last_known_state(cursor));
  }
  write_verdicts(topic.cursors, now, out);
  const bool same = previous != nullptr && previous->bytes_.view() == out.bytes();
  bytes_ = same ? previous->bytes_ : model::SharedBytes(out.bytes());
}

std::string_view TopicRow::name() const { return ByteReader(bytes_.view()).read<std::string_view>(); }

std::string_view TopicRow::summary() const {
  ByteReader in(bytes_.view());
  in.read<std::string_view>();
  return in.read<std::string_view>();
}

void TopicRow::read_totals(Totals& totals, StorageOwners& owners, std::vector<std::string_view>* cursor_names) const {
  ByteReader in(bytes_.view());
  in.read<std::string_view>();
  read_summary(in.read<std::string_view>(), totals, owners);
  restore_size_and_rates(traffic, totals.topics);
  if (cursor_names == nullptr) return;
  in.read<model::Loaded>();
  in.read(*cursor_names);
}

void TopicRow::unpack(TimeMs now, Topic& topic) const {
  ByteReader in(bytes_.view());
  in.read(topic.name);
  read_summary(in.read<std::string_view>(), topic.totals, topic.owners);
  restore_size_and_rates(traffic, topic.totals.topics);
  in.read(topic.loaded);
  topic.cursors.resize(in.read<std::size_t>());
  for (auto& verdict : topic.cursors) in.read(verdict.cursor);
  std::string_view encoded;
  std::shared_ptr<model::Tie> tie;  // all tied cursors of a topic share one Tie object
  for (auto& verdict : topic.cursors) {
    if (const auto own = in.read<std::string_view>(); !own.empty()) encoded = own;
    const auto name = verdict.cursor;
    ByteReader(encoded).read(verdict);
    verdict.topic = topic.name;
    verdict.cursor = name;
    toggle_time_encoding(verdict, now);
    toggle_group_name_encoding(verdict, name);
    if (!verdict.tie) continue;
    if (!tie) tie = std::make_shared<model::Tie>();
    if (tie->count++ < model::Tie::kMaxNames) tie->cursors.push_back(name);
    verdict.tie = tie;
  }
}

void SameSummaryRows::add(const TopicRow& row) {
  assert(row.traffic.stored_bytes > 0);
  if (count_++ == 0) summary_ = row.summary();
  traffic_.stored_bytes += row.traffic.stored_bytes;
  traffic_.published_bytes_per_second += row.traffic.published_bytes_per_second;
  traffic_.dispatched_bytes_per_second += row.traffic.dispatched_bytes_per_second;
}

void SameSummaryRows::read_totals(Totals& sum, StorageOwners& owners) const {
  Totals each;
  read_summary(summary_, each, owners);
  sum = multiplied(each, count_);
  // These two fields were divided by the topic's size before packing. Do not multiply them by the row count, because
  // restore_size_and_rates() multiplies them by the total size of all rows.
  sum.topics.stored = each.topics.stored;
  sum.topics.extra_copies_bytes = each.topics.extra_copies_bytes;
  restore_size_and_rates(traffic_, sum.topics);
}

std::vector<std::size_t> partition_indices(std::span<const TopicRow> rows, std::size_t index) {
  const auto name = rows[index].name();
  const auto parent = model::without_partition(name);
  if (parent.size() == name.size()) return {index};
  // Other topics can sort between partitions: "a-partition-1-DLQ" follows "a-partition-1".
  const auto prefix = name.substr(0, name.rfind('-') + 1);
  while (index > 0 && rows[index - 1].name().starts_with(prefix)) --index;
  std::vector<std::size_t> partitions;
  for (; index < rows.size() && rows[index].name().starts_with(prefix); ++index) {
    if (model::without_partition(rows[index].name()) == parent) partitions.push_back(index);
  }
  return partitions;
}

}  // namespace tidemark::results
