#include "advice/usage/backlogs.h"

#include <fmt/format.h>

#include <algorithm>
#include <ranges>
#include <span>

#include "advice/usage/disk_space.h"
#include "detector/storage/backlog_causes.h"
#include "detector/storage/topic_storage.h"
#include "detector/thresholds.h"

namespace tidemark::advice {
namespace {

using model::State;
using results::Subscription;

// Returns why the subscription must be read before anything else is advised, or nullopt if it need not be.
std::optional<Cause> why_unread(const results::Evaluation& evaluation, const Subscription& one) {
  if (is_silenced_or_protected(one)) return std::nullopt;
  const bool lacks_partition = results::lacks_consumer(one) && one.partitions.states.contains(State::kUnknown);
  if (one.state != State::kUnknown && !lacks_partition) return std::nullopt;
  for (const auto name : evaluation.partitions_of(one.topic)) {
    const auto partition = evaluation.find_topic(name);
    const auto* cursor = partition->find(one.cursor);
    if (cursor != nullptr && cursor->state == State::kUnknown && cursor->symptom != model::Symptom::kTopicUnloaded)
      return Cause::kBrokerUnread;
  }
  return Cause::kUnloaded;
}

// Returns the cause whose remedy applies to a subscription that holds no data worth a step.
Cause cause_without_finding(const Subscription& one) {
  if (has_kept_backlog(one)) return Cause::kKept;
  if (is_consumerless(one.state)) return Cause::kIdle;
  return one.connection == model::Connection::kIdle ? Cause::kJustUsed : Cause::kLagging;
}

// Returns the bytes that the cursor pins on the bookies (one copy). Falls back to an upper bound, which is all that is
// known for an unloaded topic after a broker crash.
std::int64_t pinned_bookie_bytes(const model::CursorVerdict& cursor) {
  const auto known = known_pinned_bytes(cursor);
  return (known > 0 ? known : cursor.max_pinned_bytes.value_or(0)) - offloaded_or_zero(cursor).pinned;
}

// The findings about reached backlog quotas, keyed by the topic and name of the cursor whose backlog fills the quota.
using Quotas = std::map<std::pair<std::string_view, std::string_view>, const model::Finding*>;

Quotas reached_quotas(const results::Evaluation& evaluation) {
  Quotas quotas;
  for (const auto& finding : evaluation.findings | std::views::filter(detector::is_reached_quota)) {
    if (!finding.cursor) continue;
    auto& quota = quotas[{model::without_partition(finding.topic.value()), *finding.cursor}];
    if (quota == nullptr || blocks_producers(finding)) quota = &finding;
  }
  return quotas;
}

// Returns the display name, such as "'audit' on shop/orders/created" or "'cache-*' in shop/catalog".
std::string label_of(const Cursors& cursors) {
  const Subscription& largest = cursors.largest;
  const std::string_view name = cursors.has_several_names ? largest.group : largest.cursor;
  if (cursors.has_several_topics) return fmt::format("'{}' in {}", name, model::namespace_of(largest.topic));
  return fmt::format("'{}' on {}", name, model::short_topic_name(results::topic_of(largest)));
}

void set_names(Usage& row) {
  row.object = label_of(*row.cursors);
  row.topic = results::topic_of(row.cursors->largest);
}

class BacklogFinder {
 public:
  explicit BacklogFinder(const Situation& situation) : evaluation_(situation.evaluation), listed_(situation.listed()) {}

  std::vector<Usage> find() && {
    evaluation_.subscriptions_by_topic({.has_named_cause = true},
                                       [&](auto subscriptions) { add_topic(subscriptions); });
    std::ranges::for_each(rows_, set_names);
    return std::move(rows_);
  }

 private:
  using IndexByName = std::map<std::string_view, std::size_t>;
  // The group, the cause, Cursors::unread and Usage::is_listed.
  using RowKey = std::tuple<results::GroupKey, Cause, std::optional<Cause>, bool>;

  void add_topic(std::span<const Subscription> subscriptions) {
    IndexByName indices;
    for (const auto& one : subscriptions) indices[one.cursor] = add_member(one);
    for (const auto name : evaluation_.partitions_of(subscriptions.front().topic))
      add_pinned_sizes(*evaluation_.find_topic(name), indices);
  }

  // Adds the subscription to the row for its name pattern and cause. Returns that row's index.
  std::size_t add_member(const Subscription& one) {
    const std::pair member(results::topic_of(one), one.cursor);
    const model::Finding* quota = quotas_.contains(member) ? quotas_.at(member) : nullptr;
    const std::optional<Cause> unread = why_unread(evaluation_, one);
    const results::GroupKey group(model::namespace_of(one.topic), one.group);
    const RowKey key{group, one.cause, unread, listed_.lists(one)};
    const auto [entry, is_new] = index_.try_emplace(key, rows_.size());
    if (is_new) {
      Usage& added = rows_.emplace_back();
      added.cause = one.cause;
      added.cursors.emplace().largest = one;
      added.is_listed = listed_.lists(one);
      added.cursors->unread = unread;
    }

    Usage& row = rows_[entry->second];
    const model::HeldBytes held = one.held.value_or(model::HeldBytes{});
    row.size += {held.bytes, held.disk_bytes};
    row.disk_bytes_per_day += held.disk_bytes_per_day;
    Cursors& cursors = *row.cursors;
    cursors.members.insert(member);
    if (member.first != results::topic_of(cursors.largest)) cursors.has_several_topics = true;
    if (member.second != cursors.largest.cursor) cursors.has_several_names = true;
    if (pinned_bookie_bytes(one) > pinned_bookie_bytes(cursors.largest)) cursors.largest = one;
    cursors.severity = std::max(cursors.severity, one.severity);
    if (quota != nullptr && (cursors.quota == nullptr || blocks_producers(*quota))) cursors.quota = quota;
    return entry->second;
  }

  void add_pinned_sizes(const results::Topic& partition, const IndexByName& indices) {
    const results::TopicTotals& totals = partition.totals.topics;
    std::map<std::size_t, std::int64_t> pinned;  // by row
    for (const auto& [cursor_name, row] : indices) {
      const model::CursorVerdict* cursor = partition.find(cursor_name);
      if (cursor == nullptr) continue;
      if (!cursor->on_shadow_topic) pinned[row] = std::max(pinned[row], pinned_bookie_bytes(*cursor));
    }
    for (const auto& [row, bytes] : pinned) rows_[row].cursors->pinned += {bytes, totals.disk_bytes_of(bytes)};

    const model::CursorVerdict* slowest = detector::slowest_cursor(partition.cursors);
    if (slowest == nullptr || !indices.contains(slowest->cursor)) return;
    const std::size_t owner = indices.at(slowest->cursor);
    pinned.erase(owner);
    for (const auto& [row, bytes] : pinned) rows_[owner].cursors->shared_bytes[row] += totals.disk_bytes_of(bytes);
  }

  const results::Evaluation& evaluation_;
  const results::Evaluation& listed_;
  const Quotas quotas_ = reached_quotas(evaluation_);
  std::map<RowKey, std::size_t> index_;
  std::vector<Usage> rows_;
};

}  // namespace

std::vector<Usage> find_backlogs(const Situation& situation) { return BacklogFinder(situation).find(); }

Usage make_unsized_row(const results::Evaluation& evaluation, const results::Group& group) {
  const Subscription& worst = group.worst;
  Usage row;
  row.cause = names_cursor(worst.cause) ? worst.cause : cause_without_finding(worst);
  Cursors& cursors = row.cursors.emplace();
  cursors.largest = worst;
  cursors.unread = why_unread(evaluation, worst);
  cursors.has_several_names = group.members.total() > 1;
  cursors.has_several_topics = group.topics > 1;
  set_names(row);
  return row;
}

}  // namespace tidemark::advice
