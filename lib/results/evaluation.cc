#include "results/evaluation.h"

#include <fmt/format.h>

#include <algorithm>
#include <ranges>

#include "base/sorted.h"
#include "results/packed/topic_row.h"

namespace tidemark::results {
namespace {

// Returns false if the row can be skipped without unpacking its cursors. It never rejects a row with a matching cursor,
// and accepts at least one partition of every matching subscription.
bool may_match(const Filter& filter, const TopicRow& row) {
  const auto has_any = [&](model::StateSet states) { return states.empty() || states.intersects(row.states); };
  const bool needs_notable = filter.notable || !filter.group.empty();
  if (!has_any(filter.states) || (needs_notable && !row.notable) || (filter.detailed && !row.detailed)) return false;
  // Each row is one partition. A subscription can match `partition_states` on one partition and the other state filters
  // on another. So reject a row for `partition_states` only if no other state filter is set.
  if (filter.states.empty() && !needs_notable && !has_any(filter.partition_states)) return false;
  const auto topic = row.name();
  if (!filter.matches_topic(topic)) return false;
  if (filter.name.empty() && filter.search.empty()) return true;
  Totals totals;
  std::vector<std::string_view> names;
  StorageOwners owners;
  row.read_totals(totals, owners, &names);
  return std::ranges::any_of(names, [&](auto cursor) { return filter.matches_names(topic, cursor); });
}

}  // namespace

const model::CursorVerdict* Topic::find(std::string_view cursor) const {
  return find_sorted(cursors, cursor, &model::CursorVerdict::cursor);
}

std::span<const TopicRow> Evaluation::rows(std::string_view prefix) const {
  if (!rows_) return {};
  if (prefix.empty()) return *rows_;
  return std::ranges::equal_range(*rows_, prefix, {},
                                  [&](const TopicRow& row) { return row.name().substr(0, prefix.size()); });
}

std::array<std::span<const TopicRow>, 2> Evaluation::candidates(const Filter& filter) const {
  if (!filter.topic.empty() || filter.ns.empty()) return {rows(filter.topic), {}};
  return {rows("persistent://" + filter.ns + "/"), rows(std::string(model::kScalablePrefix) + filter.ns + "/")};
}

const TopicPtr* Evaluation::find_detailed(std::string_view name) const {
  return find_sorted(detailed_, name, &Topic::name);
}

const Topic& Evaluation::read(const TopicRow& row, Topic& buffer) const {
  if (row.detailed) return *detailed_[row.detailed_index];
  row.unpack(at_ms, buffer);
  return buffer;
}

TopicPtr Evaluation::find_topic(std::string_view name) const {
  if (const auto* detailed = find_detailed(name)) return *detailed;
  const auto found = rows(name);
  if (found.empty() || found.front().name() != name) return nullptr;
  auto topic = std::make_shared<Topic>();
  found.front().unpack(at_ms, *topic);
  return topic;
}

const model::TopicView* Evaluation::find_view(std::string_view name) const {
  const auto* detailed = find_detailed(name);
  return detailed != nullptr ? (*detailed)->view.get() : nullptr;
}

std::vector<std::string_view> Evaluation::partitions_of(std::string_view topic) const {
  const auto parent = model::without_partition(topic);
  if (const auto own = rows(topic); parent == topic && !own.empty() && own.front().name() == topic)
    return {own.front().name()};
  std::vector<std::string_view> names;
  for (const auto& row : rows(std::string(parent) + "-partition-")) {
    if (model::without_partition(row.name()) == parent) names.push_back(row.name());
  }
  return names;
}

void Evaluation::for_each_topic(const std::string& ns,
                                const std::function<void(std::string_view, const TopicTotals&)>& visit) const {
  Totals totals;
  StorageOwners owners;
  const auto parts = candidates({.ns = ns});
  for (const auto& row : std::views::join(parts)) {
    row.read_totals(totals, owners);
    visit(row.name(), totals.topics);
  }
}

std::vector<std::string_view> Evaluation::find_topics_by_counter(const std::string& ns,
                                                                 std::int64_t TopicTotals::* counter,
                                                                 std::size_t limit) const {
  std::vector<std::string_view> names;
  Totals totals;
  StorageOwners owners;
  for (const auto& row : rows("persistent://" + ns + "/")) {
    if (names.size() == limit) break;
    row.read_totals(totals, owners);
    if (totals.topics.*counter > 0) names.push_back(row.name());
  }
  return names;
}

void Evaluation::subscriptions_by_topic(const Filter& filter,
                                        const std::function<void(std::span<const Subscription>)>& visit) const {
  for (const auto part : candidates(filter)) merge_partitions(part, filter, visit);
}

void Evaluation::merge_partitions(std::span<const TopicRow> candidates, const Filter& filter,
                                  const std::function<void(std::span<const Subscription>)>& visit) const {
  std::vector<bool> merged(candidates.size());
  Topic buffer;
  std::vector<Subscription> subscriptions;
  for (std::size_t i = 0; i < candidates.size(); ++i) {
    if (!may_match(filter, candidates[i]) || merged[i]) continue;
    std::map<std::string_view, PartitionMerger> mergers;
    const auto partitions = partition_indices(candidates, i);
    for (const auto partition : partitions) {
      merged[partition] = true;
      if (!filter.matches_topic(candidates[partition].name())) continue;
      for (const auto& cursor : read(candidates[partition], buffer).cursors) {
        if (cursor.kind == model::CursorKind::kReader && filter.name.empty()) continue;
        // With only one partition, merging cannot change the state, so apply the state filter early.
        if (partitions.size() == 1 && !filter.states.empty() && !filter.states.contains(last_known_state(cursor)))
          continue;
        if (filter.matches_names(cursor.topic, cursor.cursor)) mergers[cursor.cursor].add(cursor);
      }
    }
    subscriptions.clear();
    for (auto& [name, merger] : mergers) {
      if (filter.matches(merger.merged)) subscriptions.push_back(std::move(merger.merged));
    }
    if (!subscriptions.empty()) visit(subscriptions);
  }
}

void Evaluation::for_each_subscription(const Filter& filter,
                                       const std::function<void(const Subscription&)>& visit) const {
  subscriptions_by_topic(filter, [&](auto subscriptions) { std::ranges::for_each(subscriptions, std::cref(visit)); });
}

Result<Subscription> Evaluation::find_subscription(std::string_view topic, std::string_view name) const {
  std::optional<Subscription> found;
  // Pulsar allows an empty subscription name, which as a filter matches every name.
  if (!topic.empty()) {
    for_each_subscription({.topic = std::string(topic), .name = std::string(name)}, [&](const auto& one) {
      if (one.cursor == name) found = one;
    });
  }
  if (found) return std::move(*found);
  const auto object = fmt::format("subscription '{}' on {}", name, topic);
  return not_found(topic, object, "found no " + object + "; list them with `pulsar-admin topics subscriptions`");
}

Error Evaluation::not_found(std::string_view topic, std::string_view object, std::string not_found_message) const {
  const auto is_unread = [&](std::string_view name) { return find_topic(name)->totals.topics.evaluated == 0; };
  const bool has_unread = topic.empty() ? coverage.unknown > 0 : std::ranges::any_of(partitions_of(topic), is_unread);
  if (!has_unread && !storage.has_unread_lists) return {Errc::kConfig, std::move(not_found_message)};
  const auto advice = outage ? fmt::format("{} Next, {}.", outage->cause, outage->remedy) : "See `tidemark scan`.";
  return {Errc::kNetwork,
          fmt::format("cannot tell whether {} exists, because some topics could not be read. {}", object, advice)};
}

bool Evaluation::is_mostly_unknown() const {
  // Leave out system topics. They stay readable during an outage, and can be half of a small cluster's topics.
  const auto application_topics = coverage.listed - totals_.topics.system;
  const auto unread = totals_.topics.unread_positions;
  return 2 * coverage.unknown > coverage.listed ||
         2 * std::min(coverage.unknown, storage.unmeasured_topics + unread) > application_topics;
}

CursorReader::CursorReader(const Evaluation& evaluation, Filter filter)
    : evaluation_(evaluation), filter_(std::move(filter)), rows_(evaluation.candidates(filter_)) {}

const model::CursorVerdict* CursorReader::next() {
  while (true) {
    while (!remaining_cursors_.empty()) {
      const auto& cursor = std::exchange(remaining_cursors_, remaining_cursors_.subspan(1)).front();
      if (filter_.matches(cursor)) return &cursor;
    }
    auto& rows = rows_[0].empty() ? rows_[1] : rows_[0];
    if (rows.empty()) return nullptr;
    const auto& row = std::exchange(rows, rows.subspan(1)).front();
    if (may_match(filter_, row)) remaining_cursors_ = evaluation_.read(row, *buffer_).cursors;
  }
}

}  // namespace tidemark::results
