#include "poller/inventory/snapshot_builder.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/units.h"
#include "topics/assemble.h"

namespace tidemark::inventory {
namespace {

// Adds notes to the snapshot about topics of an unsupported kind and scalable topics with unreported segments.
void add_missing_data_notes(const ClusterState& state, const std::vector<std::string_view>& scalable,
                            model::Snapshot& snapshot) {
  snapshot.unanalyzed_topics = state.unanalyzed_topics;
  std::int64_t unanalyzed = 0;
  for (const auto& [ns, count] : state.unanalyzed_topics) unanalyzed += count;
  if (unanalyzed > 0) {
    snapshot.missing_data_notes.push_back(
        fmt::format("This version of Tidemark cannot analyze {} of an unknown kind, such as {}.",
                    counted(unanalyzed, "topic"), state.unanalyzed_example));
  }
  const auto is_unseen = [&](auto name) { return state.scalable.has_unseen_segments(name); };
  if (const auto example = std::ranges::find_if(scalable, is_unseen); example != scalable.end()) {
    snapshot.missing_data_notes.push_back(fmt::format(
        "No broker reported all segments of {}, such as {}. Pulsar describes a segment only while it is loaded.{}",
        counted(std::count_if(example, scalable.end(), is_unseen), "scalable topic"), *example,
        state.options.load_topics ? "" : " To load and read them, add --set poll.load_topics=true."));
  }
}

void add_untracked_counts(ClusterState& state, model::Snapshot& snapshot) {
  const model::Untracked untracked = state.topics.count_untracked();
  snapshot.untracked = untracked;
  if (untracked.is_empty()) return;
  snapshot.missing_data_notes.push_back(
      fmt::format("The memory limit is reached, so {} and {} are not monitored. Raise memory.max_bytes.",
                  counted(untracked.topics, "topic"), counted(untracked.subscriptions, "subscription")));
}

void apply_namespace_selection(const ClusterState& state, model::Snapshot& snapshot) {
  snapshot.selection = state.options.filter.namespaces;
  // Drop the namespaces that are not selected. A recording may have been made with another selection.
  std::erase_if(snapshot.namespaces, [&](const auto& item) { return !snapshot.selection.contains(item.first); });
  const auto names = state.topology.unselected_namespaces();
  if (!names.empty()) {
    snapshot.selection_note =
        fmt::format("Left out by clusters[].namespaces: {}{}.", names.front(),
                    names.size() > 1 ? " and " + counted(names.size() - 1, "more namespace") : "");
  } else if (!state.topology.has_all_namespace_lists()) {
    snapshot.selection_note = "Only the namespaces that clusters[].namespaces selects are monitored.";
  }
}

std::string describe_places(const Filter& filter) {
  const std::size_t count = filter.only_tenants.size() + filter.only_namespaces.size() + filter.only_topics.size();
  if (count > 1) {
    if (!filter.only_topics.empty()) return "Only the selected topics were read.";
    return fmt::format("Topics outside the {} selected {} are left out.", count,
                       filter.only_tenants.empty() ? "namespaces" : "tenants");
  }
  if (!filter.only_topics.empty())
    return fmt::format("Topics other than {} are left out.", *filter.only_topics.begin());
  if (!filter.only_namespaces.empty())
    return fmt::format("Topics outside the namespace {} are left out.", *filter.only_namespaces.begin());
  return fmt::format("Topics outside the tenant {} are left out.", *filter.only_tenants.begin());
}

// Returns Snapshot::scope_notes. `selection_note` is that of the snapshot.
std::vector<std::string> describe_scope(const Options& options, const std::string& selection_note) {
  std::vector<std::string> notes;
  const model::Shard& shard = options.shard;
  if (shard.count > 1) {
    notes.push_back(
        fmt::format("Shard {} of {} does not monitor the namespaces of the other shards.", shard.index, shard.count));
  }
  if (!shard.reads_bookies()) notes.emplace_back("Only shard 0 monitors the bookies.");
  if (options.filter.has_place()) notes.push_back(describe_places(options.filter));
  if (!selection_note.empty()) notes.push_back(selection_note);
  if (options.filtered_recording) notes.emplace_back("The recording has only some of the cluster's topics.");
  return notes;
}

void add_topics(ClusterState& state, model::Snapshot& snapshot) {
  const topics::AssembleContext context{
      state.now,
      state.topology.stats_period(),
      &state.clocks,
      state.brokers.stats_complete(),
      state.brokers.has_stats() && !state.access.is_per_topic(),
      snapshot.defaults.cursor_names,
      state.access.is_per_topic() ? std::optional(2 * snapshot.interval) : std::nullopt,
      state.infers_unloaded_topics(),
      snapshot.defaults.fixed_delay_lookahead};
  const bool clocks_changed = state.clocks.take_changed_flag();
  const std::vector<std::string_view> scalable = state.scalable.finish_poll();
  add_missing_data_notes(state, scalable, snapshot);
  state.views.reset(context);
  const bool only_scalable = state.options.filter.has_only_scalable_topics();
  auto& marks = snapshot.protection_marks;
  for (const auto& [path, subscriptions] : state.function_subscriptions) {
    for (const auto& name : subscriptions) marks.all.emplace("", model::Protection::kFunction, name);
  }
  auto found = snapshot.namespaces.end();
  topics::InternedName current_ns;  // the namespace of `found`, kept to avoid a map lookup for each topic
  for (auto* entry : state.topics.entries()) {
    const bool is_segment = !state.scalable.scalable_topic_containing(entry->name).empty();
    if (only_scalable && !is_segment) continue;
    if (clocks_changed || is_segment) entry->note_new_context();
    if (entry->ns != current_ns) {
      current_ns = entry->ns;
      found = snapshot.namespaces.find(entry->ns);
    }
    if (found != snapshot.namespaces.end()) {
      auto& ns = found->second;
      if (ns.deleted) continue;
      if (entry->is_oversized()) ++ns.oversized_topics;
    }
    const auto index = state.views.add(*entry);
    if (!entry->may_need_protection) continue;
    model::TopicView view;
    state.views.peek_view(index, view);
    marks.add(view);
  }
  for (topics::TopicRecord* record : state.topics.set_scalable_topics(scalable)) state.views.add(*record);
  for (auto& [name, ns] : snapshot.namespaces)
    ns.untracked_topics = ns.deleted ? 0 : state.topics.rejected_topics_in(name);
}

// Without broker stats, the configured URL is the only server whose health is known.
void apply_per_topic_access(const ClusterState& state, model::Snapshot& snapshot) {
  snapshot.interval = std::max(snapshot.interval, state.sweep_timer.period());
  snapshot.reached_ms = state.metadata_read_ms;
  model::BrokerView server;
  server.name = state.options.seed;
  server.reachable = snapshot.reached_ms == state.now;
  server.partial = !server.reachable;
  server.clock_offset = state.clocks.broker_offset(server.name);
  if (!server.reachable) {
    server.problem = "no namespace or topic could be read through " + server.name;
    server.degraded_since_ms = snapshot.reached_ms;
  }
  snapshot.brokers = {server};
}

void add_bookies(ClusterState& state, model::Snapshot& snapshot) {
  snapshot.writes_by_ensemble = state.writes_by_ensemble;
  snapshot.is_standalone = state.topology.is_standalone();
  if (snapshot.is_standalone) return;
  snapshot.bookies = state.bookies.views();
  snapshot.has_all_bookies = state.bookies.has_all_listed_bookies();
  if (state.topology.shared_bookie_host().empty()) {
    snapshot.omitted_bookies = state.bookies.omitted_count();
    snapshot.listed_bookies = state.bookies.listed_count();
  }
  // If no bookie responds, Tidemark may just have no network route to them. Report them all as down only if a broker
  // responds. A one-time scan never does so, because its bookie addresses may come from a state file written in another
  // network.
  const bool network_works = snapshot.reached_ms == state.now && !state.options.single_scan;
  if (network_works || std::ranges::any_of(snapshot.bookies, &model::BookieView::reachable)) return;
  state.bookies.forget_silence();
  for (auto& bookie : snapshot.bookies) {
    bookie.down = false;
    bookie.down_since_ms.reset();
  }
}

void add_failing_requests(const ClusterState& state, model::Snapshot& snapshot) {
  snapshot.has_unread_lists = state.topology.has_unread_lists();
  for (const auto& [endpoint, count] : state.topology.count_failing_requests()) {
    if (!state.access.is_failure_expected(endpoint)) snapshot.failing_discovery_requests[name_of(endpoint)] = count;
  }
}

std::string metadata_store_symptom(const ClusterState& state, const model::Snapshot& snapshot) {
  // Blame the metadata store only if all brokers returned their broker stats, which they serve from memory. Otherwise a
  // broker itself is at fault.
  if (state.metadata_store.appears_down() && std::ranges::all_of(snapshot.brokers, &model::BrokerView::reachable))
    return "the brokers respond, but cannot read it";
  return state.bookies.metadata_store_symptom();
}

}  // namespace

std::shared_ptr<model::Snapshot> build_snapshot(ClusterState& state) {
  auto snapshot = std::make_shared<model::Snapshot>();
  snapshot->at_ms = state.now;
  snapshot->reached_ms = state.brokers.reached_ms();
  snapshot->interval = state.options.interval;
  // A recording may have been made with a longer poll interval than the configured one.
  if (state.options.replay && state.previous_poll_ms)
    snapshot->interval = std::max(snapshot->interval, Duration{state.now - *state.previous_poll_ms});
  snapshot->cluster = state.topology.cluster();
  snapshot->shard = state.options.shard;
  snapshot->compact_command = state.options.compact_command;
  snapshot->curl_command = state.options.curl_command;
  snapshot->is_scan = state.options.single_scan || (state.options.replay && !state.previous_poll_ms);
  snapshot->version = state.topology.version();
  snapshot->namespaces = state.topology.namespaces();
  if (state.options.filter.namespaces.has_patterns()) apply_namespace_selection(state, *snapshot);
  const bool may_exclude_namespaces = !snapshot->selection_note.empty();
  snapshot->filtered = state.options.filtered_recording || state.options.filter.has_place() || may_exclude_namespaces;
  snapshot->scope_notes = describe_scope(state.options, snapshot->selection_note);
  snapshot->defaults = state.topology.defaults();
  snapshot->topic_policies = state.topic_policies.resolve(state.topology);
  snapshot->clock_offset = state.clocks.median_offset();
  snapshot->clock_measured = state.clocks.has_measured_offset();
  snapshot->brokers = state.brokers.views(state.clocks);
  if (state.access.is_per_topic()) apply_per_topic_access(state, *snapshot);
  add_bookies(state, *snapshot);
  add_failing_requests(state, *snapshot);
  snapshot->metadata_store_symptom = metadata_store_symptom(state, *snapshot);
  snapshot->largest_topics_in_ledger_list = state.ledger_scan.largest_topics();
  snapshot->ledgers = state.ledger_scan.result();
  snapshot->previous_ledger_scan = state.ledger_scan.previous_result();
  snapshot->triggered_topic_loads = state.triggered_topic_loads;
  state.topic_list_check.add_results(snapshot->namespaces);
  add_topics(state, *snapshot);
  add_untracked_counts(state, *snapshot);
  return snapshot;
}

}  // namespace tidemark::inventory
