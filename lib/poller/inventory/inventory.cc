#include "poller/inventory/inventory.h"

#include <algorithm>
#include <cassert>
#include <functional>

#include "base/log.h"
#include "base/text/escape.h"
#include "history/state/packed_history.h"
#include "poller/inventory/ledger_audit.h"
#include "poller/inventory/snapshot_builder.h"
#include "pulsar/broker_stats_reader.h"
#include "pulsar/cluster_responses.h"

namespace tidemark::inventory {
namespace {

using pulsar::Endpoint;

// Passes a decoded value to `use`, or returns the decoding error.
template <class T, class Use>
Result<void> if_decoded(Result<T> decoded, Use use) {
  if (!decoded) return decoded.error();
  use(std::move(*decoded));
  return {};
}

template <class Reader>
Result<void> feed_whole_body(Reader& reader, const model::Exchange& exchange) {
  if (exchange.status != 200) return {};
  const auto result = reader.feed(exchange.body);
  return result ? reader.finish() : result;
}

Result<void> ingest_buffered_broker_stats(Inventory& inventory, const model::Exchange& exchange) {
  constexpr std::size_t kMaxTopicBytes = std::size_t{64} << 20;
  inventory.begin_broker_stats(exchange.name);
  pulsar::BrokerStatsReader reader(kMaxTopicBytes, [&](auto topic) {
    inventory.ingest_loaded_topic(exchange.name, std::move(topic), reader.topic_json());
  });
  if (inventory.options().skip_unchanged)
    reader.skip_unchanged(std::bind_front(&Inventory::ingest_unchanged_topic, &inventory, exchange.name));
  auto result = feed_whole_body(reader, exchange);
  auto error = result ? std::nullopt : std::optional(result.error());
  if (exchange.status != 200) error = Error{Errc::kHttpStatus, describe_failure(exchange)};
  inventory.end_broker_stats(exchange, error, reader.skipped());
  return result;
}

Result<void> ingest_buffered_topic_list(Inventory& inventory, const model::Exchange& exchange,
                                        const pulsar::Route& route) {
  pulsar::StringListReader reader([&](const std::string& topic) { inventory.ingest_listed_topic(topic); });
  auto result = feed_whole_body(reader, exchange);
  inventory.end_topic_list(exchange, route, result.has_value());
  return result;
}

// Estimates from its JSON how much memory a topology response takes, including what is kept for each listed name.
std::size_t estimate_topology_bytes(Endpoint endpoint, std::string_view body) {
  const auto strings = static_cast<std::size_t>(std::ranges::count(body, '"')) / 2;
  if (endpoint == Endpoint::kBrokers || endpoint == Endpoint::kBookies) return 8 * body.size() + 16384 * strings;
  if (endpoint == Endpoint::kTenants) return 8 * body.size() + 1024 * strings;
  // Every snapshot copies a namespace's policies, and they often cause a finding.
  if (endpoint == Endpoint::kNamespaces) return 8 * body.size() + 4500 * strings;
  // Subtract 32 KiB from the estimate for namespace policies, because Tidemark discards most of their fields.
  const std::size_t unused = endpoint == Endpoint::kPolicies ? 32768 : 0;
  return std::max(3 * body.size() + 128 * strings, unused) - unused;
}

// True if `name` is short and printable, as Pulsar requires of cluster, broker and bookie names. These names are
// validated because they appear in all of Tidemark's outputs.
bool is_server_name(const std::string& name) { return name.size() <= 300 && formats::escape_unprintable(name) == name; }

Result<std::vector<std::string>> validate_server_names(Result<std::vector<std::string>> names) {
  if (!names || std::ranges::all_of(*names, is_server_name)) return names;
  return Error{Errc::kMalformed, "a listed name is too long or has unprintable characters"};
}

Result<void> ingest_topology(ClusterState& state, const model::Exchange& exchange, const pulsar::Route& route) {
  if (exchange.status != 200) return {};
  const auto bytes = estimate_topology_bytes(route.endpoint, exchange.body);
  const auto& subject = route.ns.empty() ? route.tenant : route.ns;
  if (auto fits = state.reserve_response_memory(route.endpoint, subject, bytes); !fits) return fits;
  auto& topology = state.topology;
  const auto with_names = [&](auto use) { return if_decoded(pulsar::decode_string_list(exchange.body), use); };
  switch (route.endpoint) {
    case Endpoint::kVersion: {
      auto version = pulsar::decode_version(exchange.body);
      if (!pulsar::is_version(version)) return Error{Errc::kMalformed, "the response is not a Pulsar version number"};
      topology.ingest_version(std::move(version));
      return {};
    }
    case Endpoint::kClusters:
      return if_decoded(validate_server_names(pulsar::decode_string_list(exchange.body)),
                        [&](const auto& names) { topology.ingest_clusters(names); });
    case Endpoint::kBrokers:
      return if_decoded(validate_server_names(pulsar::decode_string_list(exchange.body)),
                        [&](auto names) { topology.ingest_brokers(std::move(names)); });
    case Endpoint::kTenants:
      return with_names([&](auto names) { topology.ingest_tenants(std::move(names)); });
    case Endpoint::kNamespaces:
      return with_names([&](auto names) { topology.ingest_namespaces(route.tenant, std::move(names)); });
    case Endpoint::kPartitionedTopics:
      return with_names(
          [&](const auto& names) { state.topic_list_check.ingest_partitioned_topics(route.ns, names, state.now); });
    case Endpoint::kFunctions:
      return with_names([&](auto names) {
        const bool are_sources = exchange.path == pulsar::sources_path(route.ns);
        for (auto& name : names)
          name.insert(0, std::string(are_sources ? model::kBatchSourcePrefix : "") + route.ns + "/");
        state.function_subscriptions[exchange.path] = std::move(names);
      });
    case Endpoint::kScalableTopics:
      return state.scalable.ingest(exchange, route);
    case Endpoint::kBookies:
      return if_decoded(validate_server_names(pulsar::decode_bookies(exchange.body)), [&](auto names) {
        state.bookies.set_listed_bookies(names);
        topology.ingest_bookies(std::move(names));
      });
    case Endpoint::kPolicies:
      return if_decoded(pulsar::decode_policies(exchange.body), [&](auto policies) {
        policies.policies_at_ms = state.metadata_read_ms = state.now;
        topology.ingest_policies(route.ns, std::move(policies));
      });
    case Endpoint::kRuntimeConfiguration:
      return if_decoded(pulsar::decode_runtime_configuration(exchange.body), [&](auto defaults) {
        if (!is_server_name(defaults.cluster)) defaults.cluster.clear();
        if (defaults.cursor_names != topology.defaults().cursor_names) {
          // The broker's cursor naming settings, such as replicatorPrefix, have changed. A cached cursor may now be
          // recognized as the replicator of a shadow topic, so check again which topics cleanup must skip.
          for (auto* entry : state.topics.entries())
            if (entry->internal.response) entry->may_need_protection = true;
        }
        topology.ingest_defaults(std::move(defaults));
      });
    default:
      return {};
  }
}

Result<void> ingest_partition_count(ClusterState& state, const model::Exchange& exchange, const pulsar::Route& route) {
  const auto record = [&](const pulsar::PartitionedMetadata& metadata) {
    state.topic_list_check.ingest_topic_partition_count(route.ns, route.topic, metadata.partitions, state.now);
    for (auto* entry : state.topics.find_topic_and_partitions(route.topic))
      entry->set_parent_shadow_source(metadata.shadow_source);
  };
  // After any HTTP response, wait a day before requesting this partition count again. If there was no response, retry
  // in the next poll.
  if (exchange.status != 0)
    state.topic_list_check.ingest_topic_partition_count(route.ns, route.topic, std::nullopt, state.now);
  return exchange.status == 200 ? if_decoded(pulsar::decode_partitions(exchange.body), record) : Result<void>{};
}

// Looks for signs of a metadata store outage in a broker's response.
void detect_metadata_store_outage(ClusterState& state, const model::Exchange& exchange, const pulsar::Route& route) {
  state.metadata_store.on_result(exchange, route);
  if (state.metadata_store.appears_down()) state.bookies.suspect_metadata_store_outage();
}

// Drops the state of brokers, namespaces and topics that are no longer part of the cluster.
void drop_state_of_removed_objects(ClusterState& state) {
  const auto& listed = state.topology.brokers();
  state.brokers.retain(listed);
  state.clocks.retain([&](const auto& id) { return id == state.options.seed || std::ranges::count(listed, id) > 0; });
  state.namespace_loads.retain([&](const auto& ns) { return state.topology.is_namespace_listed(ns); });
  state.topic_list_check.retain([&](const auto& ns) { return state.topology.is_namespace_listed(ns); });
  std::erase_if(state.function_subscriptions, [&](const auto& item) {
    return state.topology.is_namespace_deleted(pulsar::parse_path(item.first).ns);
  });
  std::erase_if(state.reserved_bytes, [&](const auto& item) {
    const auto& subject = item.first.first;
    const bool gone = !subject.empty() && !state.topology.is_known_tenant_or_namespace(subject);
    if (gone) state.unreserved_bytes += item.second;
    return gone;
  });
  state.charge_reserved_memory();
}

// Checks the namespaces' topic lists for inconsistencies. Call at the end of a poll, after the partition counts have
// been read.
void compare_topic_lists(ClusterState& state) {
  for (const auto& ns : state.topic_list_check.namespaces_to_compare()) {
    // Skip the topic list check if topics were filtered out or did not fit in the cache. It would wrongly report them
    // as missing.
    if (!state.options.filter.only_topics.empty() || state.topics.rejected_topics_in(ns) > 0) continue;
    if (!state.options.filter.matches_namespace(ns)) continue;
    state.topic_list_check.compare(ns, state.topics.in_namespace(ns), state.now, state.metadata_read_ms);
  }
}

// Returns what stands in for a topic's responses until it has been read again.
topics::RestoredTopic summarize_history(const std::string& name, const history::Topic& topic) {
  topics::RestoredTopic restored;
  restored.name = name;
  restored.seen_ms = topic.topic_level.seen_ms;
  restored.epoch = topic.topic_level.epoch();
  restored.messages_in = topic.topic_level.messages_in();
  restored.has_size = topic.topic_level.last_size.total_bytes.has_value();
  restored.last_ledger = topic.topic_level.last_ledger();
  for (const auto& [cursor_name, cursor] : topic.cursors) {
    if (cursor.lifetime.removed_ms) continue;
    if (cursor.backlog.delayed.value_or(0) > 0) restored.has_delayed_messages = true;
    if (model::is_finding(cursor.verdict.state)) ++restored.cursors_with_finding;
    restored.cursors.push_back(cursor_name);
  }
  return restored;
}

}  // namespace

Inventory::Inventory(Options options, topics::TopicTable& table) : table_(table), state_(std::move(options), table) {
  if (!state_.options.replay) scheduler_.emplace(state_);
}

void Inventory::restore_topics() {
  assert(table_.size() == 0);
  OptionalTime newest_ms;
  for (const auto& [topic, packed] : table_.unmonitored()) newest_ms = later_of(newest_ms, packed.seen_ms());
  // A topic that was missing from only the last polls may still exist.
  const Duration max_age = 2 * options().interval;
  restore_topics_if([&](const std::string& /*topic*/, const topics::PackedHistory& packed) {
    return is_at_or_before(newest_ms, packed.seen_ms() + max_age.count());
  });
}

void Inventory::restore_topics_if(
    const std::function<bool(const std::string& topic, const topics::PackedHistory&)>& is_wanted) {
  const topics::TopicTable::HistoryByTopic& unmonitored = table_.unmonitored();
  history::Topic unpacked;
  const auto summarize = [&](const std::string& topic, const topics::PackedHistory& packed) {
    history::unpack(packed, unpacked);
    return summarize_history(topic, unpacked);
  };
  // The memory limit may be lower than before, so the topics with findings come first.
  std::vector<std::string_view> healthy;
  for (auto next = unmonitored.begin(); next != unmonitored.end();) {
    const auto& [topic, packed] = *next;
    ++next;  // a topic leaves the map when it gets a record
    if (!is_wanted(topic, packed)) continue;
    topics::RestoredTopic restored = summarize(topic, packed);
    if (model::is_scalable(restored.name)) {
      state_.scalable.restore(std::move(restored));
    } else if (restored.cursors_with_finding > 0) {
      state_.topics.restore(std::move(restored));
    } else {
      healthy.push_back(topic);
    }
  }
  // Even a full cache takes every name, so charge those before the subscriptions use up the room.
  std::vector<const topics::TopicRecord*> named;
  for (const std::string_view topic : healthy) {
    if (const auto* record = state_.topics.find_or_add_topic(std::string(topic), TopicCache::Source::kSavedState))
      named.push_back(record);
  }
  for (const topics::TopicRecord* record : named) state_.topics.restore(summarize(record->name, record->history));
}

void Inventory::restore_bookie(model::BookieView saved) {
  // A scan has no alert to hold, so it reports only the disks that it can read.
  if (state_.options.single_scan) {
    saved.dir_usage_ratio.clear();
    saved.index_usage_ratio.clear();
    saved.capacity_bytes.reset();
  }
  state_.topology.restore_bookie(saved.name);
  state_.bookies.restore(saved);
}

void Inventory::reconfigure(const config::Detect& thresholds, const NamespaceSelection& namespaces,
                            const model::MetadataKeys& metadata_keys) {
  Options& options = state_.options;
  options.abandoned_after = thresholds.abandoned_after;
  options.overrides = thresholds.overrides;
  options.stuck_after = thresholds.stuck_after;
  ingester_.update_refresh_intervals();
  if (std::exchange(options.metadata_keys, metadata_keys) != metadata_keys) {
    for (auto* entry : state_.topics.entries()) entry->must_read_consumers = true;
  }

  if (options.filter.namespaces == namespaces) return;
  const Filter old_filter = options.filter;
  options.filter.namespaces = namespaces;
  state_.topics.on_selection_changed();
  state_.scalable.drop_unselected_topics();
  state_.topic_list_check.retain([&](const std::string& ns) { return namespaces.contains(ns); });
  state_.ledger_scan.start_over();
  state_.topology.refresh_soon();
  // The known topics of a namespace that is selected again must not count as deleted until its topic list is read.
  restore_topics_if([&](const std::string& topic, const topics::PackedHistory& /*packed*/) {
    return !old_filter.matches_topic(topic);
  });
}

void Inventory::begin_poll(TimeMs now) {
  state_.previous_poll_ms = std::exchange(latest_poll_ms_, now);
  state_.now = now;
  reconciled_ = false;
  state_.topology.begin_poll(now);
  state_.brokers.begin_poll(now);
  state_.namespace_loads.begin_poll(now);
  state_.topics.begin_poll(now);
  state_.scalable.begin_poll(now);
  state_.unanalyzed_topics.clear();
  state_.bookies.begin_poll(now);
  state_.metadata_store.begin_poll(now);
  state_.ledger_scan.begin_poll(now);
}

void Inventory::reconcile() {
  if (std::exchange(reconciled_, true)) return;
  if (scheduler_) drop_state_of_removed_objects(state_);
  const auto mode = state_.access.mode();
  state_.access.decide(state_.now, state_.brokers.reached_ms() == state_.now, state_.brokers.all_stats_empty());
  if (state_.access.mode() != mode)
    log::debug("poll", std::string("Access mode changed. mode=") + name_of(state_.access.mode()));
  state_.topology.add_implicit_namespaces();
  ingester_.resolve_owners();
  state_.brokers.pause_unstable_brokers();
  if (state_.brokers.stats_complete() || state_.infers_unloaded_topics()) state_.topics.mark_unreported_as_unloaded();
  if (scheduler_) ingester_.schedule_largest_topics();
  state_.scalable.update(state_.access.is_per_topic());
  state_.topics.evict(state_.metadata_read_ms);
  // The search for orphan ledgers compares the bookies' list with the ledgers of every topic.
  state_.topics.update_inspected_topics(/*keeps_all_ledgers=*/state_.ledger_scan.has_complete_ledger_list());
  if (scheduler_) scheduler_->rebuild_queues();
}

std::shared_ptr<const model::Snapshot> Inventory::end_poll() {
  reconcile();
  state_.topology.freeze_cluster_label();
  compare_topic_lists(state_);
  finish_ledger_audit(state_);
  if (!scheduler_) return build_snapshot(state_);
  state_.bookies.retain(state_.topology.bookies());
  auto snapshot = build_snapshot(state_);
  scheduler_->add_status_to_snapshot(*snapshot);
  return snapshot;
}

Result<void> Inventory::ingest(const model::Exchange& exchange, const pulsar::Route& route) {
  if (!scheduler_) state_.access.set_mode_for_replay(exchange.per_topic);
  if (exchange.target == model::Target::kBookie) {
    auto result = state_.bookies.ingest(exchange, route.endpoint);
    if (route.endpoint != Endpoint::kLedgerList) return result;
    return if_decoded(state_.ledger_scan.ingest_page(exchange), [&](bool last_page) {
      if (last_page) begin_ledger_audit(state_);
      if (last_page && scheduler_) scheduler_->queue_ledger_scan_requests();
    });
  }
  detect_metadata_store_outage(state_, exchange, route);
  if (route.endpoint == Endpoint::kTopics) return ingest_buffered_topic_list(*this, exchange, route);
  if (route.endpoint == Endpoint::kBrokerStats) return ingest_buffered_broker_stats(*this, exchange);
  state_.brokers.record_timing(exchange, /*may_be_large=*/false);
  if (pulsar::is_topic_policy(route.endpoint)) return state_.topic_policies.ingest(exchange, route);
  switch (route.endpoint) {
    case Endpoint::kStats:
    case Endpoint::kInternalStats:
    case Endpoint::kInternalInfo: {
      state_.ledger_scan.on_topic_response(route, exchange.status);
      auto result = ingester_.ingest(exchange, route);
      if (scheduler_ && exchange.status == 200) scheduler_->queue_policies(route, exchange.name);
      return result;
    }
    case Endpoint::kPartitions:
      return ingest_partition_count(state_, exchange, route);
    case Endpoint::kFunctions:
      return ingest_topology(state_, exchange, route);
    case Endpoint::kSchemaMetadata:
      return state_.ledger_scan.ingest_schema(route.topic, exchange);
    case Endpoint::kSegmentLayout:
    case Endpoint::kSegmentStats:
      return state_.scalable.ingest(exchange, route);
    default: {
      auto result = ingest_topology(state_, exchange, route);
      state_.topology.on_result(exchange, route, result.has_value());
      return result;
    }
  }
}

void Inventory::end_broker_stats(const model::Exchange& exchange, const std::optional<Error>& error,
                                 const pulsar::SkippedTopics& skipped) {
  for (const auto& name : skipped.names) {
    auto* entry = state_.topics.find_or_add_topic(name, TopicCache::Source::kBrokerStats);
    if (entry == nullptr) continue;
    entry->mark_loaded(exchange.name, state_.now);
    entry->has_too_large_stats = skipped.too_large.contains(name);
  }
  // A restarting broker reports few or no topics, so such stats are trusted only after `settle_time`. A replay never
  // trusts them, because recorded polls can be far apart.
  const auto settle_time = options().replay ? Duration::max() : 2 * state_.topology.stats_period();
  state_.brokers.end_stats(exchange.name, error, skipped, settle_time);
  state_.brokers.record_timing(exchange, state_.brokers.has_large_stats_response(exchange.name));
}

void Inventory::ingest_listed_topic(const std::string& topic) {
  auto* entry = state_.topics.find_or_add_topic(topic, TopicCache::Source::kTopicList);
  // Recognize __change_events even if a filter or the memory limit keeps it out of the cache. Tidemark needs it to read
  // the namespace's other topics without loading them.
  const auto is_events = [&] {
    return topic.ends_with("/__change_events") &&
           state_.topology.is_namespace_listed(std::string(model::namespace_of(topic)));
  };
  if (entry != nullptr || !options().filter.only_topics.empty() || is_events())
    state_.namespace_loads.on_topic_listed(topic);
  if (entry != nullptr) entry->mark_listed(state_.now);
}

void Inventory::end_topic_list(const model::Exchange& exchange, const pulsar::Route& route, bool valid) {
  const bool complete = valid && exchange.status == 200;
  detect_metadata_store_outage(state_, exchange, route);
  state_.topics.end_list(route.ns, complete);
  if (complete) state_.topic_list_check.ingest_topics(route.ns, state_.now);
  state_.topology.on_result(exchange, route, valid);
  state_.brokers.record_timing(exchange, /*may_be_large=*/true);
}

void Inventory::ingest_preload(const model::Exchange& exchange, const pulsar::Route& route) {
  const auto poll_start_ms = state_.now + state_.clocks.broker_offset(exchange.name).count();
  if (state_.namespace_loads.on_preload(exchange, route, poll_start_ms)) ++state_.triggered_topic_loads;
}

void Inventory::on_request_sent(const Request& request, TimeMs sent) {
  if (request.endpoint != Endpoint::kStats && request.endpoint != Endpoint::kInternalStats) return;
  auto* entry = state_.topics.find(request.topic);
  if (entry != nullptr && is_newer(state_.now, entry->inspection_sent_ms)) entry->inspection_sent_ms = sent;
}

}  // namespace tidemark::inventory
