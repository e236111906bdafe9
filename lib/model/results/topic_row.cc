#include "model/results/topic_row.h"

#include <algorithm>
#include <cstring>
#include <iterator>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <utility>

#include "model/compact/codecs.h"
#include "model/names.h"
#include "model/topic_view.h"

namespace tidemark::results {
namespace {

using model::ByteReader;
using model::ByteWriter;
using model::CursorVerdict;
using ViewOffset = std::uint32_t;  // where the view starts; it ends a row

// What differs between the healthy cursors of a topic. The group is stored as a change to the end of the cursor's name,
// so it takes no space if it equals the name, and three bytes for "web-*".
struct OwnValues {
  std::optional<model::SubscriptionLoad> load;
  model::OptionalInt64 backlog_entries;
  model::OptionalInt64 backlog_age_ms;
  model::Origin origin{};
  std::size_t replaced_characters = 0;
  std::string group_ending;
};

// Moves those values out of `verdict`.
OwnValues take_own_values(CursorVerdict& verdict) {
  const std::string group = std::exchange(verdict.group, {});
  const auto [in_name, in_group] = std::ranges::mismatch(verdict.cursor, group);
  return {.load = std::exchange(verdict.load, {}),
          .backlog_entries = std::exchange(verdict.backlog_entries, {}),
          .backlog_age_ms = std::exchange(verdict.backlog_age_ms, {}),
          .origin = std::exchange(verdict.origin, {}),
          .replaced_characters = static_cast<std::size_t>(verdict.cursor.end() - in_name),
          .group_ending = std::string(in_group, group.end())};
}

void restore_own_values(const OwnValues& own, CursorVerdict& verdict) {
  verdict.load = own.load;
  verdict.backlog_entries = own.backlog_entries;
  verdict.backlog_age_ms = own.backlog_age_ms;
  verdict.origin = own.origin;
  verdict.group.assign(verdict.cursor, 0, verdict.cursor.size() - own.replaced_characters).append(own.group_ending);
}

// Moves a verdict from the poll at `then` to the poll at `now`: its ages grow, and what was current stays current.
void advance_verdict(CursorVerdict& verdict, TimeMs then, TimeMs now) {
  if (verdict.age.since_ms == then) verdict.age.since_ms = now;
  model::Inactivity& inactivity = verdict.inactivity;
  for (OptionalTime* time : {&inactivity.used_ms, &inactivity.since_ms, &inactivity.confirmed_since_ms}) {
    if (*time == then) *time = now;
  }
  for (model::OptionalInt64* age : {&verdict.age.low_ms, &verdict.age.high_ms, &verdict.backlog_age_ms}) {
    const std::int64_t age_ms = age->value_or(0);
    if (age_ms != 0) *age = age_ms + (now - then);
  }
}

// Most times of a healthy cursor are that of its evaluation. As a difference from it, such a time takes one byte.
void shift_recent_times(CursorVerdict& verdict, TimeMs by) {
  model::Inactivity& inactivity = verdict.inactivity;
  for (OptionalTime* time : {&inactivity.used_ms, &inactivity.since_ms, &inactivity.confirmed_since_ms,
                             &verdict.age.since_ms, &verdict.state_since_ms, &verdict.first_seen_ms}) {
    if (*time) *time = static_cast<TimeMs>(static_cast<std::uint64_t>(**time) + static_cast<std::uint64_t>(by));
  }
}

model::CursorView cursor_view_of(const CursorVerdict& verdict) {
  model::CursorView cursor;
  cursor.name = verdict.cursor;
  cursor.kind = verdict.kind;
  cursor.consumers = verdict.consumers;
  if (verdict.backlog_entries) cursor.backlog_entries = *verdict.backlog_entries;
  cursor.load = verdict.load.value_or(model::SubscriptionLoad{});
  cursor.replicated = verdict.replicated;
  return cursor;
}

// The healthy cursors of a topic usually differ only in their OwnValues. The rest is then written once.
void write_verdicts(std::span<const CursorVerdict> verdicts, TimeMs evaluated_ms, ByteWriter& out) {
  std::size_t previous_start = 0;
  std::size_t previous_size = 0;
  for (CursorVerdict verdict : verdicts) {
    const OwnValues own = take_own_values(verdict);
    verdict.topic = verdict.cursor = {};
    shift_recent_times(verdict, -evaluated_ms);
    const std::size_t flag_start = out.bytes().size();
    out.write(/*repeats=*/false);
    const std::size_t start = out.bytes().size();
    out.write(verdict);
    if (out.bytes().substr(start) == out.bytes().substr(previous_start, previous_size)) {
      out.shorten_to(flag_start);
      out.write(/*repeats=*/true);
    } else {
      previous_start = start;
      previous_size = out.bytes().size() - start;
    }
    out.write(own);
  }
}

// Keeps the cursor names of `verdicts`.
void read_verdicts(ByteReader& in, TimeMs evaluated_ms, std::span<CursorVerdict> verdicts) {
  ByteReader previous = in;
  for (CursorVerdict& verdict : verdicts) {
    const std::string_view name = verdict.cursor;
    if (in.read<bool>()) {
      ByteReader(previous).read(verdict);
    } else {
      previous = in;
      in.read(verdict);
    }
    verdict.cursor = name;
    restore_own_values(in.read<OwnValues>(), verdict);
    shift_recent_times(verdict, evaluated_ms);
  }
}

// Gives the slowest cursors of a topic their common Tie. A packed verdict says only whether it has one.
void restore_tie(std::vector<CursorVerdict>& verdicts) {
  std::shared_ptr<model::Tie> tie;
  for (CursorVerdict& verdict : verdicts) {
    if (!verdict.tie) continue;
    if (!tie) tie = std::make_shared<model::Tie>();
    ++tie->count;
    if (tie->cursors.size() < model::Tie::kMaxNames) tie->cursors.push_back(verdict.cursor);
    verdict.tie = tie;
  }
}

// The names in `topic` may point into `view`, and must not be read afterward.
void erase_repeated_names(const Topic& topic, model::TopicView& view) {
  if (view.ns == model::namespace_of(view.name)) view.ns.clear();
  view.name.clear();
  const std::size_t count = std::min(topic.cursors.size(), view.cursors.size());
  for (std::size_t i = 0; i < count; ++i) {
    std::string& name = view.cursors[i].name;
    if (name == topic.cursors[i].cursor) name.clear();
  }
}

}  // namespace

// The fields are ordered so that the cheaper reads can stop early.
TopicRow::TopicRow(const Topic& topic, model::TopicView&& view, TimeMs evaluated_ms, StoredView stored)
    : flags_(TopicFlags::of(topic)) {
  thread_local ByteWriter out;
  out.clear();
  out.write(topic.name);
  out.write(evaluated_ms);
  out.write(topic.owners);
  out.write(topic.cursors.size());
  for (const CursorVerdict& verdict : topic.cursors) out.write(verdict.cursor);
  out.write(topic.loaded);
  write_verdicts(topic.cursors, evaluated_ms, out);
  out.write(topic.freed);
  out.write(topic.has_own_projection);
  if (topic.projection) out.write(*topic.projection);
  const auto view_offset = static_cast<ViewOffset>(out.bytes().size());
  if (stored == StoredView::kWithoutCursors) view.cursors.clear();
  erase_repeated_names(topic, view);
  out.write(view);
  std::memcpy(out.extend(sizeof view_offset), &view_offset, sizeof view_offset);
  bytes_ = model::SharedBytes(out.bytes());
  set_totals(topic.totals);
}

void TopicRow::set_totals(const Totals& totals) {
  thread_local ByteWriter out;
  out.clear();
  out.write(totals);
  totals_.assign(out.bytes());
}

void TopicRow::read_totals(Totals& totals) const { ByteReader(totals_.view()).read(totals); }

std::string_view TopicRow::name() const { return ByteReader(bytes_.view()).read<std::string_view>(); }

void TopicRow::read_totals(Totals& totals, StorageOwners& owners, std::vector<std::string_view>* cursor_names) const {
  ByteReader in(bytes_.view());
  in.read<std::string_view>();  // the topic's name
  in.read<TimeMs>();
  read_totals(totals);
  in.read(owners);
  if (cursor_names != nullptr) in.read(*cursor_names);
}

void TopicRow::unpack(TimeMs now, Topic& topic) const {
  ByteReader in(bytes_.view());
  in.read(topic.name);
  const TimeMs evaluated_ms = in.read<TimeMs>();
  read_totals(topic.totals);
  in.read(topic.owners);
  topic.cursors.resize(in.read<std::size_t>());
  for (CursorVerdict& verdict : topic.cursors) in.read(verdict.cursor);
  in.read(topic.loaded);
  read_verdicts(in, evaluated_ms, topic.cursors);
  for (CursorVerdict& verdict : topic.cursors) {
    verdict.topic = topic.name;
    if (now != evaluated_ms) advance_verdict(verdict, evaluated_ms, now);
  }
  restore_tie(topic.cursors);
  in.read(topic.freed);
  in.read(topic.has_own_projection);
  topic.projection.reset();
  if (flags_.has_projection) in.read(topic.projection.emplace());
  topic.needed_by_rule = flags_.needed_by_rule;
}

model::TopicView TopicRow::unpack_view() const {
  const std::string_view bytes = bytes_.view();
  ViewOffset offset = 0;
  std::memcpy(&offset, &bytes[bytes.size() - sizeof offset], sizeof offset);
  ByteReader in(bytes.substr(offset));
  model::TopicView view = in.read<model::TopicView>();
  view.name = name();
  if (view.ns.empty()) view.ns = model::namespace_of(view.name);
  if (view.cursors.empty()) {
    Topic topic;
    unpack(/*now=*/0, topic);  // the cursors of a view have no ages
    std::ranges::transform(topic.cursors, std::back_inserter(view.cursors), cursor_view_of);
    return view;
  }
  Totals totals;
  StorageOwners owners;
  std::vector<std::string_view> cursor_names;
  read_totals(totals, owners, &cursor_names);
  const std::size_t count = std::min(cursor_names.size(), view.cursors.size());
  for (std::size_t i = 0; i < count; ++i) {
    if (view.cursors[i].name.empty()) view.cursors[i].name = cursor_names[i];
  }
  return view;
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
