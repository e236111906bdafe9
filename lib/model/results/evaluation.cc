#include "model/results/evaluation.h"

#include <fmt/format.h>

#include <algorithm>
#include <ranges>

#include "model/topic_view.h"

namespace tidemark::results {
namespace {

// Returns false if the row can be skipped without unpacking its cursors. It never rejects a row with a matching cursor,
// and accepts at least one partition of every matching subscription.
bool may_match(const Filter& filter, const TopicRow& row) {
  const auto has_any = [&](model::StateSet states) { return states.empty() || states.intersects(row.flags().states); };
  const bool needs_notable = filter.notable || !filter.group.empty();
  if (!has_any(filter.states) || (needs_notable && !row.flags().notable)) return false;
  if (filter.leftovers && !row.flags().has_leftover) return false;
  if (filter.has_owner == true && !row.flags().has_owner) return false;
  if (filter.has_named_cause && !row.flags().has_named_cause) return false;
  // Each row is one partition. A subscription can match `partition_states` on one partition and the other state filters
  // on another. So reject a row for `partition_states` only if no other state filter is set.
  if (filter.states.empty() && !needs_notable && !has_any(filter.partition_states)) return false;
  const auto topic = row.name();
  if (!filter.matches_topic(topic)) return false;
  if (filter.name.empty()) return true;
  Totals totals;
  std::vector<std::string_view> names;
  StorageOwners owners;
  row.read_totals(totals, owners, &names);
  return std::ranges::find(names, filter.name) != names.end();
}

}  // namespace

std::span<const TopicRow> Evaluation::rows(std::string_view prefix) const {
  if (!rows_) return {};
  return rows_->starting_with(prefix);
}

std::array<std::span<const TopicRow>, 2> Evaluation::candidates(const Filter& filter) const {
  if (!filter.topic.empty() || filter.ns.empty()) return {rows(filter.topic), {}};
  return {rows("persistent://" + filter.ns + "/"), rows(std::string(model::kScalablePrefix) + filter.ns + "/")};
}

TopicPtr Evaluation::find_topic(std::string_view name) const {
  const TopicRow* row = rows_ ? rows_->find(name) : nullptr;
  if (row == nullptr) return nullptr;
  return rows_->unpack(*row);
}

std::shared_ptr<const model::TopicView> Evaluation::find_view(std::string_view name) const {
  const TopicRow* row = rows_ ? rows_->find(name) : nullptr;
  if (row == nullptr) return nullptr;
  return rows_->unpack_view(*row);
}

void Evaluation::for_each_topic_where(const std::function<bool(const TopicFlags&)>& selects,
                                      const std::function<void(const Topic&)>& visit) const {
  Topic topic;
  for (const TopicRow& row : rows()) {
    if (!selects(row.flags())) continue;
    rows_->unpack_into(row, topic);
    visit(topic);
  }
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
      rows_->unpack_into(candidates[partition], buffer);
      for (const model::CursorVerdict& cursor : buffer.cursors) {
        if (cursor.kind == model::CursorKind::kReader && filter.name.empty()) continue;
        // With only one partition, merging cannot change the state, so apply the state filter early.
        if (partitions.size() == 1 && !filter.states.empty() && !filter.states.contains(last_known_state(cursor)))
          continue;
        if (filter.name.empty() || cursor.cursor == filter.name) mergers[cursor.cursor].add(cursor);
      }
    }
    subscriptions.clear();
    for (auto& [name, merger] : mergers) {
      if (filter.matches(merger.merged) && lists(merger.merged)) subscriptions.push_back(std::move(merger.merged));
    }
    if (!subscriptions.empty()) visit(subscriptions);
  }
}

void Evaluation::for_each_subscription(const Filter& filter,
                                       const std::function<void(const Subscription&)>& visit) const {
  subscriptions_by_topic(filter, [&](auto subscriptions) { std::ranges::for_each(subscriptions, std::cref(visit)); });
}

Result<Subscription> Evaluation::find_subscription(std::string_view topic, std::string_view name) const {
  // Callers look up many subscriptions of one topic in a row, so read the rows through their cache.
  PartitionMerger merger;
  const auto add_cursor_of = [&](const TopicRow& row) {
    const TopicPtr partition = rows_->unpack(row);
    const model::CursorVerdict* cursor = partition->find(name);
    if (cursor != nullptr) merger.add(*cursor);
  };
  for (const TopicRow& row : rows(std::string(topic) + "-partition-")) {
    if (model::without_partition(row.name()) == topic) add_cursor_of(row);
  }
  // A non-partitioned topic can have the name of a partitioned one. Their subscriptions are not merged.
  const TopicRow* own_row = rows_ ? rows_->find(topic) : nullptr;
  if (own_row != nullptr && merger.merged.partitions.count == 0) add_cursor_of(*own_row);
  if (merger.merged.partitions.count > 0) return std::move(merger.merged);
  const auto object = fmt::format("subscription '{}' on {}", name, topic);
  return not_found(topic, object, "found no " + object + "; list them with `pulsar-admin topics subscriptions`");
}

void add_removed_partition(const model::RemovedCursor& partition, model::RemovedCursor& merged) {
  if (merged.topic.empty() || is_worse(partition.state, merged.state)) merged.state = partition.state;
  merged.topic = model::without_partition(partition.topic);
  merged.cursor = partition.cursor;
  merged.removed_ms = std::max(merged.removed_ms, partition.removed_ms);
  merged.since_ms = later_of(merged.since_ms, partition.since_ms);
  merged.pinned_bytes = plus(merged.pinned_bytes, partition.pinned_bytes);
  merged.seen_ms = later_of(merged.seen_ms, partition.seen_ms);
}

std::vector<model::RemovedCursor> Evaluation::find_removed(
    const std::function<bool(const model::RemovedCursor&)>& matches) const {
  std::map<std::pair<std::string_view, std::string_view>, model::RemovedCursor> by_topic_and_name;
  const auto entry_for = [&](const model::RemovedCursor& one) -> model::RemovedCursor& {
    return by_topic_and_name[{model::without_partition(one.topic), one.cursor}];
  };
  for (const model::RemovedCursor& one : removed) {
    if (matches(one)) add_removed_partition(one, entry_for(one));
  }
  if (removed_subscriptions) {
    for (const model::RemovedCursor& one : *removed_subscriptions) {
      if (matches(one) && one.removed_ms >= entry_for(one).removed_ms) entry_for(one) = one;
    }
  }
  std::vector<model::RemovedCursor> found;
  found.reserve(by_topic_and_name.size());
  for (auto& [key, one] : by_topic_and_name) found.push_back(std::move(one));
  std::ranges::stable_sort(found, std::greater{}, &model::RemovedCursor::removed_ms);
  return found;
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

Evaluation Evaluation::without_private_consumer_fields() const {
  Evaluation copy = *this;
  if (rows_) copy.rows_ = rows_->without_private_consumer_fields();
  return copy;
}

Evaluation Evaluation::listing_only(model::NameSet owners, model::NameSet groups) const {
  Evaluation copy = *this;
  copy.listed_ = {.owners = std::move(owners), .groups = std::move(groups)};
  if (copy.lists_everything()) return copy;
  std::erase_if(copy.findings, [&](const model::Finding& finding) {
    const bool belongs_to_a_team = finding.ns || finding.topic;
    if (!belongs_to_a_team) return false;
    const std::string name = finding.affected_cursor();
    std::string group = finding.group;
    if (!copy.listed_.groups.empty() && finding.topic && !name.empty()) {
      if (const Result<Subscription> subscription = find_subscription(*finding.topic, name))
        group = subscription->group;
    }
    return !copy.listed_.contains({.topic = {}, .name = name, .group = group, .owner = finding.owner});
  });
  copy.removed.clear();  // the owner and the group of a deleted cursor are not known
  return copy;
}

CursorReader::CursorReader(const Evaluation& evaluation, Filter filter)
    : evaluation_(evaluation), filter_(std::move(filter)), rows_(evaluation.candidates(filter_)) {}

const model::CursorVerdict* CursorReader::next() {
  while (true) {
    while (!remaining_cursors_.empty()) {
      const auto& cursor = std::exchange(remaining_cursors_, remaining_cursors_.subspan(1)).front();
      if (filter_.matches(cursor) && evaluation_.lists(cursor)) return &cursor;
    }
    auto& rows = rows_[0].empty() ? rows_[1] : rows_[0];
    if (rows.empty()) return nullptr;
    const auto& row = std::exchange(rows, rows.subspan(1)).front();
    if (!may_match(filter_, row)) continue;
    evaluation_.rows_->unpack_into(row, *buffer_);
    remaining_cursors_ = buffer_->cursors;
  }
}

}  // namespace tidemark::results
