// GET /api/v1/topic
#include <fmt/format.h>

#include <algorithm>
#include <limits>
#include <map>
#include <set>
#include <tuple>
#include <vector>

#include "base/units.h"
#include "detector/cursor/cursor_context.h"
#include "model/freed_storage.h"
#include "model/policies.h"
#include "plan/planner.h"
#include "pulsar/retention/pins.h"
#include "pulsar/retention/view.h"
#include "web/endpoints.h"
#include "web/json_values.h"
#include "web/ticked_subscriptions.h"

namespace tidemark::web {
namespace {

using Cursors = std::span<const model::CursorVerdict>;
using Names = std::set<std::string_view>;

// The names of a topic's subscriptions, by their role on the page.
struct Marks {
  Names plannable;   // the default plan lists them
  Names candidates;  // see Ticks::is_candidate()
  Names selected;
  Names listed;                                // the plan for `selected` lists them
  std::map<std::string_view, TimeMs> notices;  // the due dates of the announced subscriptions
};

void write_marks(JsonWriter& json, const Marks& marks, std::string_view name) {
  json.member("plannable", marks.plannable.contains(name));
  json.member("candidate", marks.candidates.contains(name));
  json.member("selected", marks.selected.contains(name));
  const auto notice = marks.notices.find(name);
  json.member("notice_due_ms", notice != marks.notices.end() ? OptionalTime(notice->second) : OptionalTime());
}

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

void write_ledgers(JsonWriter& json, const model::Snapshot& snapshot, const model::TopicView& view,
                   const Names& removable, const Names& selected) {
  retention::Topic topic;
  topic.behavior = retention::trim_behavior_for_version(snapshot.version);
  std::vector<std::size_t> cursor_indices;
  const bool can_predict = retention::fill_trim_inputs(snapshot, view, topic, cursor_indices);
  const auto unpinned = can_predict ? retention::classify_unpinned_bytes(topic) : retention::UnpinnedBytes{};
  const std::int64_t oldest_needed_id = can_predict ? retention::oldest_needed_ledger(topic) : 0;
  // Returns the sorted IDs of the ledgers that are deleted only if these cursors are removed.
  const auto freed_by_removing = [&](const Names& removed) {
    std::vector<std::int64_t> ids;
    if (!can_predict || removed.empty()) return ids;
    retention::Topic after = topic;
    after.durable.clear();
    for (std::size_t i = 0; i < cursor_indices.size(); ++i) {
      if (!removed.contains(view.cursors[cursor_indices[i]].name)) after.durable.push_back(topic.durable[i]);
    }
    std::ranges::set_difference(retention::classify_unpinned_bytes(after).deletable_ids, unpinned.deletable_ids,
                                std::back_inserter(ids));
    return ids;
  };
  const std::vector<std::int64_t> reclaimable = freed_by_removing(removable);
  const std::vector<std::int64_t> freed = freed_by_removing(selected);
  // A ledger that stays even without the reclaimable subscriptions is "pinned" if a cursor needs it now.
  const auto part_of = [&](const model::Ledger& ledger) -> std::string_view {
    if (!can_predict) return "unknown";
    if (std::ranges::binary_search(reclaimable, ledger.id)) return "reclaimable";
    const bool acknowledged = unpinned.last > 0 && ledger.id == view.ledgers.list().back().id;
    return ledger.id < oldest_needed_id || acknowledged ? "retained" : "pinned";
  };
  json.objects("ledgers", view.ledgers.list(), [&](const model::Ledger& ledger) {
    json.member("id", ledger.id);
    json.member("entries", ledger.entries);
    json.member("bytes", ledger.bytes);
    json.member("offloaded", ledger.offloaded);
    json.member("part", part_of(ledger));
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
                   const Marks& marks) {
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
    write_marks(json, marks, cursor->cursor);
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
                                const CursorPage& page, const Marks& marks) {
  std::vector<const results::Subscription*> absent;
  for (const results::Subscription& one : subscriptions) {
    if (shown.find(one.cursor) == nullptr && page.filter.matches(one)) absent.push_back(&one);
  }
  json.member("total_on_other_partitions", std::ssize(absent));
  absent.resize(std::min(absent.size(), page.limit));
  json.objects("on_other_partitions", absent, [&](const results::Subscription* one) {
    write_identity(json, *one);
    write_marks(json, marks, one->cursor);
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
};

// Returns the storage sizes of each partition of `topic`, or one entry if it is not partitioned.
std::vector<PartitionStorageSizes> compute_partition_sizes(const results::Evaluation& evaluation,
                                                           std::string_view topic, Cursors subscriptions) {
  std::vector<PartitionStorageSizes> partitions;
  for (const auto name : evaluation.partitions_of(topic))
    partitions.push_back({name, results::PinnedTotals::of_topic(*evaluation.find_topic(name), subscriptions)});
  return partitions;
}

// The plan of the command for the ticked subscriptions.
struct TickedPlan {
  TickedPlan(const monitor::PollResult& poll, Cursors ticked, std::string_view shown) {
    if (ticked.empty()) return;
    plan::Request request{.selection = selection_of(ticked)};
    request.on_member = [&](const auto& /*subscription*/, const auto& /*member*/,
                            std::span<const plan::Partition> all) {
      for (const plan::Partition& partition : all) {
        if (partition.result->name == shown) frees_on_shown = partition.frees;
      }
    };
    decision = plan::decide(*poll.snapshot, *poll.evaluation, request);
  }

  plan::Decision decision;
  model::FreedStorage frees_on_shown;
};

void write_selection(JsonWriter& json, const TickedPlan& ticked, std::size_t count, bool is_partitioned) {
  const plan::Decision& decision = ticked.decision;
  std::string size = to_text(decision.frees);
  if (is_partitioned)
    size = fmt::format("{} on this partition and {} on all partitions", to_text(ticked.frees_on_shown), size);
  const std::string summary =
      fmt::format("Removing {} frees {}.", counted(decision.listed.size(), "subscription"), size);
  json.member("summary", decision.listed.empty() ? describe(decision) : summary + skips_sentences(decision));
  json.member("subscriptions", static_cast<std::int64_t>(count));
  json.member("removable", std::ssize(decision.listed));
  json.object("partition", [&] { write_members(json, ticked.frees_on_shown); });
  json.object("all_partitions", [&] { write_members(json, decision.frees); });
  write_skips(json, decision);
}

void write_partition(JsonWriter& json, const monitor::PollResult& poll, const PartitionStorageSizes& shown,
                     Cursors subscriptions, const CursorPage& page, const Marks& marks) {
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
  for (const auto& subscription : subscriptions) {
    if (is_reclaimable(subscription)) reclaimable.insert(subscription.cursor);
  }
  if (view != nullptr) write_ledgers(json, *poll.snapshot, *view, reclaimable, marks.listed);
  if (view == nullptr) json.member("ledgers", nullptr);
  json.member("candidates", std::ssize(marks.candidates));
  write_cursors(json, view.get(), cursors, page, marks);
  write_absent_subscriptions(json, *topic, subscriptions, page, marks);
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
  std::vector<results::Subscription> subscriptions;
  if (!names.empty()) subscriptions = find_merged_subscriptions(*poll.evaluation, names.front());
  const plan::Removable removable(*poll.snapshot, *poll.evaluation, {.topic = topic});
  std::vector<results::Subscription> ticked;
  Marks marks;
  for (const results::Subscription& one : subscriptions) {
    if (removable.is_in_default_plan(one)) marks.plannable.insert(one.cursor);
    if (one.notice_due_ms) marks.notices.emplace(one.cursor, *one.notice_due_ms);
    if (ticks.is_candidate(one, removable)) marks.candidates.insert(one.cursor);
    if (ticks.contains(one, removable)) marks.selected.insert(ticked.emplace_back(one).cursor);
  }
  Names missing;
  for (const std::string& name : ticks.removed) {
    if (!marks.selected.contains(name) && !ticks.kept.contains(name)) missing.insert(name);
  }
  const auto parent = model::without_partition(topic);
  const auto partitions = compute_partition_sizes(*poll.evaluation, topic, subscriptions);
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
  const TickedPlan ticked_plan(poll, ticked, shown->name);
  for (const plan::Member& member : ticked_plan.decision.listed) marks.listed.insert(member.name);

  return json_response(formats::json_object([&](JsonWriter& json) {
    json.member("at_ms", poll.evaluation->at_ms);
    write_partition(json, poll, *shown, subscriptions, page, marks);
    const auto listed = std::span(partitions).first(shown->name == parent ? 0 : partitions.size());
    json.objects("partitions", listed, [&](const PartitionStorageSizes& partition) {
      json.member("topic", partition.name);
      json.member("pinned_bytes", partition.pinned.pinned_bytes);
      json.member("reclaimable_bytes", partition.pinned.reclaimable_bytes);
    });
    json.values("missing", missing);
    json.object_or_null("selection", !ticked.empty(),
                        [&] { write_selection(json, ticked_plan, ticked.size(), partitions.size() > 1); });
  }));
}

}  // namespace tidemark::web
