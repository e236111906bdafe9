#include "daemon/web/subscriptions.h"

#include <algorithm>
#include <map>
#include <ranges>
#include <utility>
#include <vector>

#include "daemon/web/json_values.h"
#include "report/logical.h"
#include "report/overview_text.h"

namespace tidemark::daemon::web {
namespace {

// Returns the row's verdicts. `buffer` holds them if the row is packed.
Cursors cursors_of(const model::Evaluation& evaluation, const model::TopicRow& row,
                   std::vector<model::CursorVerdict>& buffer) {
  if (!row.expanded) return buffer = row.verdicts(evaluation.at_ms);
  const auto found = std::ranges::equal_range(evaluation.cursors, row.name(), {},
                                              [](const auto& verdict) { return verdict.topic.view(); });
  return {found.begin(), found.end()};
}

// An asterisk in `wanted` matches any text, so that a group name such as "report-*" finds its subscriptions.
bool contains_ignoring_case(std::string_view text, std::string_view wanted) {
  const auto lower = [](char c) { return c >= 'A' && c <= 'Z' ? c - 'A' + 'a' : c; };
  for (const auto part : std::views::split(wanted, '*')) {
    const auto found = std::ranges::search(text, part, {}, lower, lower);
    if (found.size() != part.size()) return false;
    text = {found.end(), text.end()};
  }
  return true;
}

bool matches(const SubscriptionFilter& filter, const Subscription& subscription) {
  return (filter.states.none() || filter.states[static_cast<std::size_t>(subscription.state())]) &&
         (filter.owner.empty() || subscription.worst.owner == filter.owner) &&
         (filter.group.empty() || subscription.group() == filter.group) &&
         (contains_ignoring_case(subscription.worst.cursor, filter.search) ||
          contains_ignoring_case(subscription.topic(), filter.search));
}

// Checks the conditions that need no verdicts. The result does not hide a partition of a matching subscription.
bool may_match(const SubscriptionFilter& filter, const model::TopicRow& row, model::TopicSummary& buffer) {
  const auto topic = model::without_partition(row.name());
  if (!filter.topic.empty() && topic != filter.topic) return false;
  if (!filter.ns.empty() && report::location_of(topic).ns != filter.ns) return false;
  if (contains_ignoring_case(topic, filter.search)) return true;
  row.read_summary(buffer);
  return std::ranges::any_of(buffer.cursors,
                             [&](const auto& cursor) { return contains_ignoring_case(cursor.name, filter.search); });
}

// A packed row has no finding, unless memory.max_bytes was reached.
bool needs_packed_rows(const model::Evaluation& evaluation, const SubscriptionFilter& filter) {
  if (filter.skip_packed_rows) return false;
  const bool only_findings =
      filter.states.any() && (filter.states & ~SubscriptionFilter::with_findings().states).none();
  return evaluation.omitted.topics > 0 || (!only_findings && filter.group.empty());
}

// Merges the cursors of topics, which must arrive in name order, into subscriptions.
class PartitionMerger {
 public:
  explicit PartitionMerger(std::function<void(const Subscription&)> visit) : visit_(std::move(visit)) {}

  // `topic` must outlive the merger.
  void add(std::string_view topic, Cursors cursors) {
    while (!open_.empty() && !topic.starts_with(open_.back().prefix)) close();
    const bool partitioned = model::without_partition(topic).size() < topic.size();
    const auto prefix = topic.substr(0, topic.rfind('-') + 1);
    if (partitioned && (open_.empty() || open_.back().prefix != prefix)) open_.push_back({prefix, {}});
    for (const auto& cursor : cursors) {
      if (cursor.kind == model::CursorKind::kReader) continue;
      if (partitioned) {
        open_.back().subscriptions[cursor.cursor].add(cursor);
      } else {
        Subscription subscription;
        subscription.add(cursor);
        visit_(subscription);
      }
    }
  }

  void finish() {
    while (!open_.empty()) close();
  }

 private:
  struct PartitionedTopic {
    std::string_view prefix;  // the name of a partition without its number
    std::map<model::SharedName, Subscription> subscriptions;
  };

  void close() {
    for (const auto& [name, subscription] : open_.back().subscriptions) visit_(subscription);
    open_.pop_back();
  }

  std::function<void(const Subscription&)> visit_;
  // A stack, because other topics can sort between partitions: "a-partition-1-DLQ-partition-0" follows "a-partition-1".
  std::vector<PartitionedTopic> open_;
};

}  // namespace

void Subscription::add(const model::CursorVerdict& partition) {
  if (partitions++ == 0 || report::represents_better(partition, worst)) worst = partition;
  consumers = model::plus(consumers, partition.consumers);
  backlog_entries = model::plus(backlog_entries, partition.backlog_entries);
  pinned_bytes = model::plus(pinned_bytes, partition.pinned_bytes);
  if (!is_leftover(counted_state(partition))) return;
  has_leftover_partition = true;
  if (!partition.silence && partition.protection == model::Protection::kNone)
    reclaimable_bytes = model::plus(reclaimable_bytes, partition.reclaimable_bytes);
}

std::string_view Subscription::ns() const { return report::location_of(worst.topic).ns; }

std::string_view Subscription::group() const {
  return report::is_consumerless(state()) ? worst.group : std::string_view();
}

SubscriptionFilter SubscriptionFilter::read(Query& query) {
  SubscriptionFilter filter;
  filter.search = query.text("search");
  for (const auto& name : query.list("state")) {
    const auto state = model::state_named(name);
    if (state) filter.states.set(static_cast<std::size_t>(*state));
    if (!state) query.reject("state", "must be a comma-separated list of cursor states, such as abandoned,unused");
  }
  filter.ns = query.ns();
  filter.topic = model::without_partition(query.topic());
  filter.owner = query.text("owner");
  filter.group = query.text("group");
  return filter;
}

SubscriptionFilter SubscriptionFilter::with_findings() {
  SubscriptionFilter filter;
  for (const auto& state : model::kStates) filter.states[static_cast<std::size_t>(state.state)] = state.is_finding;
  return filter;
}

void for_each_subscription(const model::Evaluation& evaluation, const SubscriptionFilter& filter,
                           const std::function<void(const Subscription&)>& visit,
                           const std::function<void(Cursors)>& visit_topic) {
  PartitionMerger merger([&](const Subscription& subscription) {
    if (matches(filter, subscription)) visit(subscription);
  });
  const bool packed_too = needs_packed_rows(evaluation, filter);
  model::TopicSummary summary;
  std::vector<model::CursorVerdict> buffer;
  for (const auto& row : evaluation.rows) {
    if ((!row.expanded && !packed_too) || !may_match(filter, row, summary)) continue;
    const auto cursors = cursors_of(evaluation, row, buffer);
    if (visit_topic) visit_topic(cursors);
    merger.add(row.name(), cursors);
  }
  merger.finish();
}

void for_each_partition(const model::Evaluation& evaluation, std::string_view topic,
                        const std::function<void(const model::TopicRow&, Cursors)>& visit) {
  std::vector<model::CursorVerdict> buffer;
  if (const auto* row = model::find_row(evaluation, topic)) visit(*row, cursors_of(evaluation, *row, buffer));
  const auto prefix = std::string(topic) + "-partition-";
  for (auto row = std::ranges::lower_bound(evaluation.rows, std::string_view(prefix), {}, &model::TopicRow::name);
       row != evaluation.rows.end() && row->name().starts_with(prefix); ++row) {
    if (model::without_partition(row->name()) == topic) visit(*row, cursors_of(evaluation, *row, buffer));
  }
}

std::optional<FoundSubscription> find_subscription(const model::Evaluation& evaluation, std::string_view topic,
                                                   std::string_view name) {
  FoundSubscription found;
  const auto parent = model::without_partition(topic);
  for_each_partition(evaluation, parent, [&](const model::TopicRow&, Cursors cursors) {
    const auto cursor = std::ranges::find_if(cursors, [&](const auto& verdict) { return verdict.cursor == name; });
    if (cursor == cursors.end()) return;
    found.merged.add(*cursor);
    found.partitions.push_back(*cursor);
  });
  const auto wanted = topic == parent ? found.merged.worst.topic.view() : topic;
  const auto selected = std::ranges::find_if(found.partitions, [&](const auto& item) { return item.topic == wanted; });
  if (selected == found.partitions.end()) return std::nullopt;
  found.selected = *selected;
  return found;
}

void write_subscription(formats::JsonWriter& json, const Subscription& subscription, TimeMs now) {
  const auto& worst = subscription.worst;
  const auto age = report::age_of(worst, now);
  json.begin_object();
  json.member("topic", subscription.topic());
  json.member("namespace", subscription.ns());
  write_identity(json, worst);
  json.member("stale", worst.stale || worst.state == model::State::kUnknown);
  json.member("origin", model::name_of(worst.origin));
  json.member("group", or_null(subscription.group()));
  json.member("members", subscription.members);
  json.member("members_in_state", subscription.members_in_state);
  json.member("partitions", subscription.partitions);
  json.member("consumers", subscription.consumers);
  json.member("age_seconds", age ? std::optional<std::int64_t>(age->count() / 1000) : std::nullopt);
  json.member("age_is_lower_bound", worst.evidence_kind == model::EvidenceKind::kBounded);
  json.member("age_is_estimate", worst.confirmed_since_ms.has_value());
  json.member("backlog_entries", subscription.backlog_entries);
  json.member("pinned_bytes", subscription.pinned_bytes);
  json.member("reclaimable_bytes", subscription.reclaimable_bytes);
  json.end_object();
}

}  // namespace tidemark::daemon::web
