// GET /api/v1/topic
#include <algorithm>
#include <limits>
#include <set>
#include <tuple>
#include <vector>

#include "detector/cursor/cursor_context.h"
#include "detector/storage/freed_in_order.h"
#include "model/freed_storage.h"
#include "model/policies.h"
#include "pulsar/retention/pins.h"
#include "pulsar/retention/view.h"
#include "web/endpoints.h"
#include "web/json_values.h"
#include "web/ticked_subscriptions.h"

namespace tidemark::web {
namespace {

using Cursors = std::span<const model::CursorVerdict>;
using Names = std::set<std::string_view>;

// The parameters that select the listed cursors.
struct CursorPage {
  explicit CursorPage(Query& query)
      : filter{.search = query.search()},
        limit(query.count("limit", kMaxLimit, kMaxLimit)),
        offset(query.count("offset", 0, std::numeric_limits<std::int32_t>::max())) {}

  results::Filter filter;
  std::size_t limit;
  std::size_t offset;
};

// Predicts which ledgers of a topic the broker deletes. The constructor's arguments must outlive the predictor.
class LedgerDeletionPredictor {
 public:
  LedgerDeletionPredictor(const model::Snapshot& snapshot, const model::TopicView& view) : view_(view) {
    topic_.behavior = retention::trim_behavior_for_version(snapshot.version);
    can_predict_ = retention::fill_trim_inputs(snapshot, view, topic_, view_cursor_indexes_);
    if (!can_predict_) return;
    unpinned_ = retention::classify_unpinned_bytes(topic_);
    oldest_needed_ledger_id_ = retention::oldest_needed_ledger(topic_);
  }

  // Returns the sorted IDs of the ledgers that are deleted only if these cursors are removed.
  std::vector<std::int64_t> ledgers_freed_by_removing(const Names& removed) const {
    if (!can_predict_ || removed.empty()) return {};
    auto after = topic_;
    after.durable.clear();
    for (std::size_t i = 0; i < view_cursor_indexes_.size(); ++i) {
      if (!removed.contains(view_.cursors[view_cursor_indexes_[i]].name)) after.durable.push_back(topic_.durable[i]);
    }
    std::vector<std::int64_t> freed;
    std::ranges::set_difference(retention::classify_unpinned_bytes(after).deletable_ids, unpinned_.deletable_ids,
                                std::back_inserter(freed));
    return freed;
  }

  // Returns why the broker would keep a ledger even without the reclaimable subscriptions: "pinned" if a cursor needs
  // the ledger now, "retained" if no cursor does, or "unknown".
  const char* reason_ledger_is_kept(const model::Ledger& ledger) const {
    if (!can_predict_) return "unknown";
    const bool acknowledged = unpinned_.last > 0 && ledger.id == view_.ledgers.list().back().id;
    return ledger.id < oldest_needed_ledger_id_ || acknowledged ? "retained" : "pinned";
  }

 private:
  const model::TopicView& view_;
  retention::Topic topic_;
  // For each cursor in `topic_.durable`, its index in `view_.cursors`.
  std::vector<std::size_t> view_cursor_indexes_;
  bool can_predict_ = false;
  retention::UnpinnedBytes unpinned_;
  std::int64_t oldest_needed_ledger_id_ = 0;
};

void write_ledgers(JsonWriter& json, const model::Snapshot& snapshot, const model::TopicView& view,
                   const Names& removable, const Names& selected) {
  const LedgerDeletionPredictor deletion_predictor(snapshot, view);
  const auto reclaimable = deletion_predictor.ledgers_freed_by_removing(removable);
  const auto freed = deletion_predictor.ledgers_freed_by_removing(selected);
  json.objects("ledgers", view.ledgers.list(), [&](const model::Ledger& ledger) {
    json.member("id", ledger.id);
    json.member("entries", ledger.entries);
    json.member("bytes", ledger.bytes);
    json.member("offloaded", ledger.offloaded);
    json.member("part", std::ranges::binary_search(reclaimable, ledger.id)
                            ? "reclaimable"
                            : deletion_predictor.reason_ledger_is_kept(ledger));
    json.member("freed", std::ranges::binary_search(freed, ledger.id));
  });
}

// A topic's own policy is requested only if it can apply to a ledger, so the inherited one may not be the effective
// one.
std::optional<model::Retention> known_retention(const model::Snapshot& snapshot, const model::TopicView& view) {
  const model::Policy<model::Retention> policy = model::effective_retention(snapshot, view);
  const bool has_closed_ledger = view.ledgers.list().size() > 1;
  return has_closed_ledger || policy.is_per_topic() ? policy.value : std::nullopt;
}

void write_retention(JsonWriter& json, const std::optional<model::Retention>& policy) {
  json.object_or_null("retention", policy, [&] {
    json.member("minutes", policy->minutes);
    json.member("megabytes", policy->megabytes);
  });
}

// Returns the bytes up to and including `position`. Ledgers of unknown size count as empty.
std::int64_t bytes_up_to_position(const model::Ledgers& ledgers, const model::Position& position) {
  const auto earlier = ledgers.sums().bytes - ledgers.sums_from(position.ledger_id).bytes;
  const auto* own = ledgers.find(position.ledger_id);
  if (own == nullptr || !own->bytes) return earlier;
  return earlier + *own->bytes -
         retention::measure_pinned(model::Ledgers({*own}), position).bytes.value_or(*own->bytes);
}

void write_cursors(JsonWriter& json, const model::TopicView* view, Cursors cursors, const CursorPage& page,
                   const Names& plannable, const Names& selected) {
  std::vector<const model::CursorVerdict*> listed;
  for (const auto& cursor : cursors) {
    if (page.filter.matches(cursor)) listed.push_back(&cursor);
  }
  std::ranges::sort(listed, {}, [](const auto* cursor) {
    return std::tuple(!cursor->mark_delete, cursor->mark_delete, cursor->cursor);
  });
  json.member("total_cursors", static_cast<std::int64_t>(cursors.size()));
  json.member("matching_cursors", std::ssize(listed));
  const auto rest = std::span(listed).subspan(std::min(page.offset, listed.size()));
  json.objects("cursors", rest.first(std::min(page.limit, rest.size())), [&](const model::CursorVerdict* cursor) {
    const bool placed = view != nullptr && cursor->mark_delete;
    write_identity(json, *cursor);
    json.member("plannable", plannable.contains(cursor->cursor));
    json.member("selected", selected.contains(cursor->cursor));
    json.member("consumers", cursor->consumers);
    json.member("mark_delete", position_text(cursor->mark_delete));
    json.member("offset_bytes",
                placed ? std::optional(bytes_up_to_position(view->ledgers, *cursor->mark_delete)) : std::nullopt);
    json.member("backlog_entries", cursor->backlog_entries.get());
    json.member("pinned_bytes", cursor->pinned_bytes.get());
  });
}

// Writes the subscriptions that the shown partition lacks, so that they can be selected too.
void write_absent_subscriptions(JsonWriter& json, const results::Topic& shown, Cursors subscriptions,
                                const CursorPage& page, const Names& selected) {
  std::vector<const results::Subscription*> absent;
  for (const results::Subscription& one : subscriptions) {
    if (shown.find(one.cursor) == nullptr && page.filter.matches(one)) absent.push_back(&one);
  }
  json.member("total_on_other_partitions", std::ssize(absent));
  absent.resize(std::min(absent.size(), page.limit));
  json.objects("on_other_partitions", absent, [&](const results::Subscription* one) {
    write_identity(json, *one);
    json.member("plannable", is_plannable(*one));
    json.member("selected", selected.contains(one->cursor));
    json.member("partition", one->topic);
  });
}

// Returns the brokers' data about a partition, or null if its ledgers and positions were not read recently.
std::shared_ptr<const model::TopicView> find_inspected_view(const monitor::PollResult& poll, std::string_view name) {
  std::shared_ptr<const model::TopicView> view = poll.evaluation->find_view(name);
  if (!view->scalable && detector::has_only_broker_stats(*poll.snapshot, *view)) return nullptr;
  return view;
}

struct PartitionStorageSizes {
  std::string_view name;
  results::PinnedTotals pinned;
  model::FreedStorage freed;  // what removing the subscriptions in the `remove` parameter frees
};

// Returns the storage sizes of each partition of `topic` (one entry if it is not partitioned), including the bytes
// freed if the `selected` subscriptions are removed.
std::vector<PartitionStorageSizes> compute_partition_sizes(const monitor::PollResult& poll, std::string_view topic,
                                                           const Names& selected) {
  std::vector<PartitionStorageSizes> partitions;
  std::vector<results::Subscription> subscriptions;
  for (const auto name : poll.evaluation->partitions_of(topic)) {
    const auto found = poll.evaluation->find_topic(name);
    std::vector<std::string_view> removed;
    for (const auto& cursor : found->cursors) {
      if (cursor.kind == model::CursorKind::kReader || !selected.contains(cursor.cursor)) continue;
      removed.push_back(cursor.cursor);
    }
    if (partitions.empty()) subscriptions = find_merged_subscriptions(*poll.evaluation, name);
    partitions.push_back({name, results::PinnedTotals::of_topic(found->cursors, subscriptions), {}});
    if (removed.empty()) continue;
    const std::shared_ptr<const model::TopicView> view = find_inspected_view(poll, name);
    for (const auto& step : detector::freed_in_order(*poll.snapshot, view.get(), removed))
      partitions.back().freed += step;
  }
  return partitions;
}

void write_bytes_freed_by_selection(JsonWriter& json, const PartitionStorageSizes& shown,
                                    const std::vector<PartitionStorageSizes>& partitions, Cursors selected) {
  model::FreedStorage all;
  for (const auto& partition : partitions) all += partition.freed;
  json.object("selection", [&] {
    json.member("subscriptions", std::ssize(selected));
    json.member("removable", std::ranges::count_if(selected, results::could_be_removed));
    json.object("partition", [&] { write_members(json, shown.freed); });
    json.object("all_partitions", [&] { write_members(json, all); });
  });
}

void write_partition(JsonWriter& json, const monitor::PollResult& poll, const PartitionStorageSizes& shown,
                     const CursorPage& page, const Names& selected) {
  const auto name = shown.name;
  const auto topic = poll.evaluation->find_topic(name);
  const auto& cursors = topic->cursors;
  std::shared_ptr<const model::TopicView> view = find_inspected_view(poll, name);
  if (view != nullptr && view->ledgers.empty()) view = nullptr;
  json.member("topic", name);
  json.member("parent", model::without_partition(name));
  json.member("namespace", model::namespace_of(name));
  json.member("loaded", topic->loaded != model::Loaded::kUnknown ? std::optional(topic->loaded == model::Loaded::kYes)
                                                                 : std::nullopt);
  const auto& stored = topic->totals.topics.stored;
  json.member("stored_bytes", topic->totals.topics.unknown_size == 0 ? std::optional(stored.total()) : std::nullopt);
  json.member("pinned_bytes", shown.pinned.pinned_bytes);
  json.member("reclaimable_bytes", shown.pinned.reclaimable_bytes);
  json.member("last_confirmed", position_text(cursors.empty() ? std::nullopt : cursors.front().last_confirmed));
  write_retention(json, view != nullptr ? known_retention(*poll.snapshot, *view) : std::nullopt);
  Names reclaimable;
  Names plannable;
  const std::vector<results::Subscription> subscriptions = find_merged_subscriptions(*poll.evaluation, name);
  for (const auto& subscription : subscriptions) {
    if (is_reclaimable(subscription)) reclaimable.insert(subscription.cursor);
    if (is_plannable(subscription)) plannable.insert(subscription.cursor);
  }
  if (view != nullptr) write_ledgers(json, *poll.snapshot, *view, reclaimable, selected);
  if (view == nullptr) json.member("ledgers", nullptr);
  json.member("candidates", std::ssize(plannable));
  write_cursors(json, view.get(), cursors, page, plannable, selected);
  write_absent_subscriptions(json, *topic, subscriptions, page, selected);
}

}  // namespace

http::ServerResponse get_topic(const monitor::PollResult& poll, Query& query) {
  const auto topic = query.topic();
  const Ticks ticks(query);
  const CursorPage page(query);
  const bool ignores_missing = query.flag("ignore_missing", false);
  if (topic.empty()) query.reject("topic", "is required");
  if (const auto error = query.error()) return error_response(400, *error);
  const std::vector<std::string_view> names = poll.evaluation->partitions_of(topic);
  std::vector<results::Subscription> ticked;
  if (!names.empty() && !ticks.empty()) ticked = find_merged_subscriptions(*poll.evaluation, names.front());
  std::erase_if(ticked, [&](const results::Subscription& one) { return !ticks.contains(one); });
  Names selected;
  for (const results::Subscription& one : ticked) selected.insert(one.cursor);
  Names missing;
  for (const std::string& name : ticks.removed) {
    if (!selected.contains(name) && !ticks.kept.contains(name)) missing.insert(name);
  }
  const auto parent = model::without_partition(topic);
  const auto partitions = compute_partition_sizes(poll, topic, selected);
  auto shown = std::ranges::find(partitions, topic, &PartitionStorageSizes::name);
  if (shown == partitions.end() && topic == parent) {
    shown = std::ranges::max_element(partitions, {}, [](const PartitionStorageSizes& partition) {
      return std::tie(partition.pinned.reclaimable_bytes, partition.pinned.pinned_bytes);
    });
  }
  if (shown == partitions.end())
    return not_found_response(
        poll, topic, poll.evaluation->not_found(topic, topic, "the last poll did not find the topic " + topic));
  if (!missing.empty() && !ignores_missing) {
    const auto object = "subscription '" + std::string(*missing.begin()) + "'";
    return not_found_response(poll, topic,
                              poll.evaluation->not_found(topic, object, "remove: the topic has no " + object));
  }

  return json_response(formats::json_object([&](JsonWriter& json) {
    json.member("at_ms", poll.evaluation->at_ms);
    write_partition(json, poll, *shown, page, selected);
    const auto listed = std::span(partitions).first(shown->name == parent ? 0 : partitions.size());
    json.objects("partitions", listed, [&](const PartitionStorageSizes& partition) {
      json.member("topic", partition.name);
      json.member("pinned_bytes", partition.pinned.pinned_bytes);
      json.member("reclaimable_bytes", partition.pinned.reclaimable_bytes);
    });
    json.values("missing", missing);
    if (selected.empty()) json.member("selection", nullptr);
    if (!selected.empty()) write_bytes_freed_by_selection(json, *shown, partitions, ticked);
  }));
}

}  // namespace tidemark::web
