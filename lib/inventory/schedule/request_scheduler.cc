#include "inventory/schedule/request_scheduler.h"

#include <algorithm>
#include <cmath>
#include <iterator>
#include <set>
#include <utility>

#include "base/log.h"
#include "formats/text/escape.h"
#include "model/names.h"
#include "model/policies.h"
#include "model/version.h"

namespace tidemark::inventory {
namespace {

void log_inspection(std::string_view topic, const char* reason) {
  if (!log::debug_enabled()) return;
  log::debug("schedule", "Inspecting topic. topic=\"" + formats::escape_unprintable(topic) + "\" reason=" + reason);
}

// Whether a scan reaches only some brokers, as through a port-forward, so that only the stored metadata shows the other
// topics. A broker that times out is excluded, because it can block the metadata requests too.
bool reaches_only_some_brokers(const ClusterState& state) {
  const auto refuses = [](const model::BrokerView& broker) {
    return !broker.reachable && broker.request_timeouts == 0;
  };
  return state.options.single_scan && state.brokers.reached_ms() == state.now &&
         std::ranges::any_of(state.brokers.views(state.clocks), refuses);
}

// Returns why a topic is in a broker's queue. docs/troubleshooting.md lists the values.
const char* queue_reason(const TopicCacheEntry& entry) {
  if (entry.missing_since_ms) return "load_topics";
  if (entry.schedule.reason == InspectionReason::kNoConsumer) return "no_consumer";
  if (entry.schedule.reason == InspectionReason::kUnconsumedBacklog) return "unconsumed_backlog";
  if (entry.schedule.reason == InspectionReason::kAnomaly) return "anomaly";
  if (entry.schedule.forced) return "changed";
  return entry.schedule.due_ms == 0 ? "healthy_sample" : "ledger_scan";
}

}  // namespace

using pulsar::Endpoint;

std::vector<Request> RequestScheduler::broker_stats_requests() const {
  if (!state_.access.wants_broker_stats(state_.now)) return {};
  const bool names_only = !state_.options.scope.sees_loaded_topics();
  const auto endpoint = names_only ? Endpoint::kLoadedTopics : Endpoint::kBrokerStats;
  const auto path = pulsar::fixed_path(endpoint);
  std::vector<Request> requests;
  for (const auto& id : state_.topology.brokers()) requests.push_back({{endpoint}, model::Target::kBroker, id, path});
  return requests;
}

std::optional<Request> RequestScheduler::next_ledger_page() {
  if (!state_.bookies.may_query_metadata_store()) return std::nullopt;
  auto bookies = state_.topology.bookies();
  for (const auto& bookie : state_.bookies.views()) {
    if (bookie.down) std::erase(bookies, bookie.name);
  }
  return state_.ledger_scan.next_page(bookies);
}

void RequestScheduler::rebuild_queues() {
  policies_.begin_poll();
  inspections_.clear();
  infos_.clear();
  for (auto* queue : {&ledger_scan_infos_, &schemas_, &partitions_}) queue->clear();
  sweep_.rebuild();
  if (!state_.access.is_per_topic()) {
    queue_candidates();
    queue_infos();
  }
  // An empty __change_events topic makes the policy requests of its namespace unnecessary, so inspect it first.
  for (auto& [broker, queue] : inspections_)
    std::ranges::stable_partition(queue, [](const auto* entry) { return entry->system; });

  // A one-time scan neither samples healthy topics nor checks partition counts. Both need later polls to compare with.
  if (!state_.options.single_scan) {
    queue_healthy_samples();
    for (auto& topic : state_.list_check.uncounted(state_.now)) partitions_.push_back(std::move(topic));
  } else {
    // Only the partitioned topic's metadata shows that an unloaded partition belongs to a shadow topic.
    std::set<std::string_view> parents;
    const auto queue_parent = [&](const std::string& topic) {
      const auto name = model::parse_topic(topic);
      if (name && name->partition && parents.insert(name->parent).second) partitions_.emplace_back(name->parent);
    };
    std::ranges::for_each(sweep_.queue(), queue_parent);
    std::ranges::for_each(infos_, queue_parent, &TopicCacheEntry::name);
  }
  queue_ledger_references();
}

void RequestScheduler::queue_candidates() {
  const auto& brokers = state_.topology.brokers();
  for (const auto* entry : state_.topics.entries()) {
    const bool due = entry->schedule.due_ms != 0 && entry->schedule.due_ms <= state_.now && !entry->inspection_deferred;
    const bool unread = state_.options.filter.current_consumers && entry->schedule.requested_ms == 0;
    // A stats request loads an unloaded topic, so queue only topics that a broker reported as loaded in this poll.
    if ((due || unread) && entry->broker_stats.at_ms == state_.now) inspections_[entry->owner].push_back(entry);
    const bool unloaded = entry->missing_since_ms && entry->listed_ms != 0;
    if (state_.options.load_topics && unloaded && entry->schedule.requested_ms == 0) {
      // An unloaded topic has no known owner. Any broker accepts the request and redirects it.
      inspections_[brokers[std::hash<std::string>{}(entry->name) % brokers.size()]].push_back(entry);
    }
  }
  for (auto& [broker, queue] : inspections_)
    std::ranges::stable_sort(
        queue, {}, [](const auto* entry) { return std::pair(entry->schedule.due_ms, -entry->backlog_bytes); });
}

// Queues stats and internalStats requests for a few healthy topics per poll, round robin, to catch problems that broker
// stats do not show.
void RequestScheduler::queue_healthy_samples() {
  const auto& options = state_.options;
  if (options.healthy_sample_ratio == 0) return;
  const auto seconds = static_cast<double>(options.interval.count()) / 1000;
  auto budget = std::max(1L, std::lround(options.healthy_sample_ratio * options.topic_rate() * seconds));
  const auto entries = state_.topics.entries();
  auto it = std::ranges::upper_bound(entries, last_sampled_topic_, {}, &TopicCacheEntry::name);
  for (std::size_t visited = 0; visited < entries.size() && budget > 0; ++visited, ++it) {
    if (it == entries.end()) it = entries.begin();
    const auto& entry = **it;
    if (entry.is_candidate() || entry.schedule.due_ms != 0) continue;
    if (entry.broker_stats.at_ms != state_.now || entry.stats.at_ms == state_.now) continue;
    inspections_[entry.owner].push_back(&entry);
    last_sampled_topic_ = entry.name;
    --budget;
  }
}

void RequestScheduler::queue_infos() {
  for (const auto* entry : state_.topics.entries()) {
    // A sidecar can ask only its own broker, which would keep a reader on the namespace; see NamespaceLoads.
    if (entry->missing_since_ms && !state_.options.scope.discovers()) continue;
    const auto& schedule = entry->rare().info_schedule;
    const bool expired = state_.now - schedule.requested_ms >= schedule.interval.count();
    // internal-info is the only source for an unloaded topic. Read it after the unload and then periodically.
    const bool unloaded = entry->missing_since_ms && (entry->listed_ms != 0 || !state_.topics.has_current_list(*entry));
    const bool refresh = unloaded && (schedule.requested_ms < *entry->missing_since_ms || expired);
    // A topic that looks unhealthy needs internal-info for its cursor creation times and ledger close times.
    const bool is_unreported = entry->broker_stats.at_ms == 0 && reaches_only_some_brokers(state_);
    const bool needs_times =
        (entry->is_candidate() || is_unreported) && (schedule.requested_ms == 0 || (schedule.forced && expired));
    if (refresh || (needs_times && !entry->inspection_deferred && !is_paused(entry->owner))) infos_.push_back(entry);
  }
  std::ranges::stable_sort(infos_, {}, [](const auto* entry) {
    return std::pair(entry->rare().info_schedule.requested_ms, -entry->backlog_bytes);
  });
}

void RequestScheduler::queue_ledger_references() {
  if (!state_.ledger_scan.has_list()) return;
  auto& pending = state_.ledger_scan.pending();
  std::set<std::string_view> queued(ledger_scan_infos_.begin(), ledger_scan_infos_.end());
  for (const auto* entry : infos_) queued.insert(entry->name);
  std::ranges::copy_if(pending.infos, std::back_inserter(ledger_scan_infos_),
                       [&](const auto& topic) { return !queued.contains(topic); });
  schemas_.assign(pending.schemas.begin(), pending.schemas.end());
  // Queue internalStats requests, which list schema and compacted ledgers. Partitions share a schema, so one loaded
  // partition is enough. Skip unloaded topics, because the request would load them.
  std::erase_if(pending.stats, [&](const auto& topic) {
    for (auto* entry : state_.topics.with_partitions(topic)) {
      if (entry->broker_stats.at_ms != state_.now) continue;
      auto& queue = inspections_[entry->owner];
      if (std::find(queue.begin(), queue.end(), entry) != queue.end()) return false;
      if (entry->schedule.due_ms == 0) entry->schedule.due_ms = state_.now;
      queue.push_back(entry);
      return false;
    }
    return true;
  });
}

// The TTL rules need the age of every backlog. The broker must read entries from the bookies to report it, so it is
// requested once a day, and for each new backlog of delayed messages. PolicyRequests::queue_backlog_age() requests it
// to decide whether a subscription is abandoned or does not acknowledge.
bool RequestScheduler::ttl_needs_backlog_age(const TopicCacheEntry& entry) const {
  const auto read_ms = entry.rare().backlog_age_read_ms;
  const bool new_backlog = entry.has_delayed_messages && entry.backlog_since_ms.value_or(0) > read_ms;
  if (read_ms != 0 && !new_backlog && Duration{state_.now - read_ms} < std::chrono::days{1}) return false;
  const auto& topology = state_.topology;
  const auto ns = topology.namespaces().find(entry.ns);
  if (!topology.reports_backlog_age() || ns == topology.namespaces().end()) return false;
  const auto inherited = model::ttl_seconds_of(ns->second, topology.defaults()).value.value_or(0);
  return state_.topic_policies.ttl_seconds(model::parse_topic(entry.name)->parent).value_or(inherited) > 0;
}

std::vector<Request> RequestScheduler::next_inspection(const std::string& broker) {
  if (auto policies = policies_.take_for(broker); !policies.empty()) return policies;
  if (state_.access.is_per_topic()) return next_in_sweep();
  auto& queue = inspections_[broker];
  if (queue.empty() || is_paused(broker)) return {};
  const auto& entry = *queue.front();
  queue.pop_front();
  log_inspection(entry.name, queue_reason(entry));
  return inspection_of(entry, broker);
}

// Returns all requests for the next topic in the rotation. should_send() later drops the unnecessary ones.
std::vector<Request> RequestScheduler::next_in_sweep() {
  const auto topic = sweep_.next();
  if (!topic) return {};
  log_inspection(*topic, "rotation");
  const auto& server = state_.options.seed;
  std::vector<Request> requests;
  const std::string ns{model::parse_topic(*topic)->ns};
  const auto events = state_.namespace_loads.events_topic(ns);
  if (!events.empty() && events != *topic && !state_.namespace_loads.has_read_events(ns))
    requests.push_back(topic_request(Endpoint::kInternalInfo, server, events));
  requests.push_back(topic_request(Endpoint::kInternalInfo, server, *topic));
  if (const auto* entry = state_.topics.find(*topic))
    std::ranges::move(inspection_of(*entry, server), std::back_inserter(requests));
  return requests;
}

std::vector<std::string> RequestScheduler::inspection_servers() const {
  return state_.access.is_per_topic() ? std::vector{state_.options.seed} : state_.topology.brokers();
}

bool RequestScheduler::should_send(const Request& request) const {
  const bool per_topic = state_.access.is_per_topic();
  const auto& loads = state_.namespace_loads;
  const bool skips = state_.options.skip_unloaded_namespaces || loads.preload_failed(request.ns);
  if (skips && loads.is_unloaded(request.ns, per_topic || reaches_only_some_brokers(state_)))
    return request.endpoint == Endpoint::kInternalInfo && request.topic == loads.events_topic(request.ns);
  const bool loads_topic = request.endpoint == Endpoint::kStats || request.endpoint == Endpoint::kInternalStats;
  return !per_topic || !loads_topic || sweep_.should_request(request);
}

std::vector<Request> RequestScheduler::preloads_before(const Request& request) const {
  if (request.endpoint != Endpoint::kInternalInfo || !should_send(request)) return {};
  const auto version = model::parse_version(state_.topology.version());
  if (version && version->major < 4) return {};
  const auto& loads = state_.namespace_loads;
  // Without broker stats, the topics of a crashed broker look loaded. Treat every namespace as possibly unloaded.
  const bool may_be_unloaded = state_.access.is_per_topic() || loads.is_unloaded(request.ns, /*per_topic=*/false);
  if (!may_be_unloaded || request.topic == loads.events_topic(request.ns)) return {};
  std::vector<Request> requests;
  for (const auto& topic : loads.pending_preloads(request.ns))
    requests.push_back(topic_request(Endpoint::kInternalStats, request.name, topic));
  const auto events = loads.events_topic(request.ns);
  if (can_choose_broker() && !events.empty() && !loads.owner(request.ns))
    requests.push_back(topic_request(Endpoint::kStats, request.name, events));
  return requests;
}

bool RequestScheduler::can_choose_broker() const {
  return !state_.access.is_per_topic() && state_.topology.brokers().size() > 1;
}

std::string RequestScheduler::server_for(const Request& request) const {
  if (request.endpoint != Endpoint::kInternalInfo || !can_choose_broker()) return request.name;
  const auto owner = state_.namespace_loads.owner(request.ns).value_or("");
  return std::ranges::count(state_.topology.brokers(), owner) > 0 && !is_paused(owner) ? owner : request.name;
}

std::vector<Request> RequestScheduler::inspection_of(const TopicCacheEntry& entry, const std::string& server) const {
  auto stats = topic_request(Endpoint::kStats, server, entry.name);
  if (ttl_needs_backlog_age(entry)) stats.path = pulsar::stats_with_earliest_path(entry.name);
  return {topic_request(Endpoint::kInternalStats, server, entry.name), std::move(stats)};
}

std::optional<Request> RequestScheduler::next_metadata_request() {
  if (auto policy = policies_.take_for_any_broker()) return policy;
  if (auto request = state_.scalable.next_request()) return request;
  const auto pop = [&](auto& queue, Endpoint endpoint, std::string_view topic) {
    auto request = topic_request(endpoint, state_.options.seed, topic);
    queue.pop_front();
    return request;
  };
  if (!infos_.empty() && infos_.front()->missing_since_ms) log_inspection(infos_.front()->name, "unloaded");
  if (!infos_.empty()) return pop(infos_, Endpoint::kInternalInfo, infos_.front()->name);
  if (!ledger_scan_infos_.empty()) return pop(ledger_scan_infos_, Endpoint::kInternalInfo, ledger_scan_infos_.front());
  if (!schemas_.empty()) return pop(schemas_, Endpoint::kSchemaMetadata, schemas_.front());
  if (!partitions_.empty()) return pop(partitions_, Endpoint::kPartitions, partitions_.front());
  return std::nullopt;
}

std::size_t RequestScheduler::inspection_queue_length() const {
  std::size_t count = sweep_.queue().size();
  for (const auto& [broker, queue] : inspections_) count += queue.size();
  return count;
}

std::size_t RequestScheduler::inspection_queue_length(const std::string& broker) const {
  if (state_.access.is_per_topic()) return sweep_.queue().size();
  const auto queue = inspections_.find(broker);
  return queue == inspections_.end() ? 0 : queue->second.size();
}

}  // namespace tidemark::inventory
