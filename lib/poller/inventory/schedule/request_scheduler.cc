#include "poller/inventory/schedule/request_scheduler.h"

#include <algorithm>
#include <cmath>
#include <iterator>
#include <numeric>
#include <set>
#include <tuple>
#include <utility>

#include "base/log.h"
#include "base/text/escape.h"
#include "model/names.h"
#include "model/policies.h"
#include "model/version.h"
#include "poller/inventory/schedule/schedule.h"

namespace tidemark::inventory {
namespace {

void log_inspection(std::string_view topic, const char* reason) {
  if (!log::debug_enabled()) return;
  log::debug("schedule", "Inspecting topic. topic=\"" + formats::escape_unprintable(topic) + "\" reason=" + reason);
}

// Whether some brokers sent their stats in this poll and others did not. The topics of the failed brokers can then be
// read only through internal-info.
bool some_brokers_sent_no_stats(const ClusterState& state) {
  return state.brokers.reached_ms() == state.now &&
         !std::ranges::all_of(state.brokers.views(state.clocks), &model::BrokerView::reachable);
}

// Whether a one-time scan can connect to some brokers but not to others, as through kubectl port-forward. A broker that
// timed out does not count: it may be hung, and then cannot serve __change_events to the other brokers either.
bool reaches_only_some_brokers(const ClusterState& state) {
  const auto refuses = [](const model::BrokerView& broker) {
    return !broker.reachable && broker.request_timeouts == 0;
  };
  return state.options.single_scan && state.brokers.reached_ms() == state.now &&
         std::ranges::any_of(state.brokers.views(state.clocks), refuses);
}

// Returns why a topic is in a broker's queue, for the debug log.
const char* queue_reason(const topics::TopicRecord& entry) {
  if (entry.missing_since_ms) return "load_topics";
  if (entry.schedule.reason == topics::InspectionReason::kNoConsumer) return "no_consumer";
  if (entry.schedule.reason == topics::InspectionReason::kUnconsumedBacklog) return "unconsumed_backlog";
  if (entry.schedule.reason == topics::InspectionReason::kAnomaly) return "anomaly";
  if (entry.schedule.forced) return "changed";
  if (entry.is_only_large()) return "large";
  return entry.schedule.due_ms ? "ledger_scan" : "healthy_sample";
}

topics::TopicRecord& dequeue(std::deque<topics::TopicRecord*>& queue, topics::FirstReadTracker::Kind kind) {
  auto& entry = *queue.front();
  queue.pop_front();
  entry.first_reads.on_dequeued(kind);
  return entry;
}

std::size_t server_queue_length(const auto& queues, const std::string& server) {
  const auto queue = queues.find(server);
  return queue == queues.end() ? 0 : queue->second.size();
}

std::size_t total_queue_length(const auto& queues) {
  return std::transform_reduce(queues.begin(), queues.end(), std::size_t{0}, std::plus{},
                               [](const auto& queue) { return queue.second.size(); });
}

}  // namespace

using pulsar::Endpoint;

std::vector<Request> RequestScheduler::topology_requests() {
  auto requests = state_.topology.take_due_requests();
  if (!requests.empty()) return requests;
  for (const auto& ns : state_.topic_list_check.take_due_rechecks(state_.now)) {
    const auto add = [&](Endpoint endpoint, std::string path) {
      requests.push_back({{endpoint, {}, ns}, model::Target::kBroker, state_.options.seed, std::move(path)});
    };
    add(Endpoint::kTopics, pulsar::topics_path(ns));
    add(Endpoint::kPartitionedTopics, pulsar::partitioned_topics_path(ns));
  }
  return requests;
}

std::vector<Request> RequestScheduler::broker_stats_requests() const {
  if (!state_.access.wants_broker_stats(state_.now)) return {};
  const Endpoint endpoint = Endpoint::kBrokerStats;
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
  inspection_queues_.clear();
  internal_info_queues_.clear();
  ledger_scan_info_queue_.clear();
  schema_queue_.clear();
  partition_count_queue_.clear();
  if (unread_at_poll_start_ > 0) {
    for (auto* entry : state_.topics.entries()) entry->first_reads.on_queues_cleared();
  }
  scheduled_reads_ = 0;
  sweep_.rebuild();
  std::vector<topics::TopicRecord*> infos(sweep_.queue().begin(), sweep_.queue().end());
  if (!state_.access.is_per_topic()) {
    queue_due_inspections();
    infos = queue_internal_info_requests();
  }
  unread_at_poll_start_ = count_unread_topics();
  scheduled_reads_ += static_cast<std::size_t>(unread_at_poll_start_);

  // A one-time scan does not sample healthy topics, because their stats are useful only for comparison in a later poll.
  if (!state_.options.single_scan) {
    queue_healthy_samples();
    if (is_metadata_store_probe_due()) queue_metadata_store_probe();
    for (auto& topic : state_.topic_list_check.due_partition_counts(state_.now))
      partition_count_queue_.push_back(std::move(topic));
  } else {
    // For each queued partition, also request the metadata of its parent (the partitioned topic). Only that metadata
    // shows whether an unloaded partition belongs to a shadow topic.
    std::set<std::string_view> parents;
    const auto queue_parent = [&](const std::string& topic) {
      const auto name = model::parse_topic(topic);
      if (name && name->partition && parents.insert(name->parent).second)
        partition_count_queue_.emplace_back(name->parent);
    };
    std::ranges::for_each(infos, queue_parent, &topics::TopicRecord::name);
    // Request the partition counts of other topics too, to find leftovers such as partition 7 of a topic with 4
    // partitions. Limit these requests to keep the scan fast. A leftover partition has no clients, so its topic was
    // usually queued above.
    constexpr std::size_t kMaxPartitionCountRequests = 200;
    for (auto& topic : state_.topic_list_check.due_partition_counts(state_.now)) {
      if (partition_count_queue_.size() < kMaxPartitionCountRequests && !parents.contains(topic))
        partition_count_queue_.push_back(std::move(topic));
    }
  }
  queue_ledger_scan_requests();
}

void RequestScheduler::queue_due_inspections() {
  const auto& brokers = state_.topology.brokers();
  for (auto* entry : state_.topics.entries()) {
    const bool due = entry->schedule.due_ms.has_value();
    const bool unread = state_.options.filter.current_consumers && !entry->schedule.requested_ms;
    // A stats request loads an unloaded topic, so queue only topics that a broker reported as loaded in this poll.
    if ((due || unread) && entry->broker_stats.at_ms == state_.now) {
      inspection_queues_[entry->owner].push_back(entry);
      entry->first_reads.on_queued(topics::FirstReadTracker::kInspection);
      if (!entry->schedule.forced && entry->schedule.reason != topics::InspectionReason::kAnomaly) ++scheduled_reads_;
    }
    const bool unloaded = entry->missing_since_ms && entry->listed_ms;
    if (state_.options.load_topics && unloaded && !entry->schedule.requested_ms) {
      // An unloaded topic has no known owner. Any broker accepts the request and redirects it.
      inspection_queues_[brokers[std::hash<std::string>{}(entry->name) % brokers.size()]].push_back(entry);
      entry->first_reads.on_queued(topics::FirstReadTracker::kInspection);
    }
  }
  // Read system topics first: if __change_events is empty, its namespace needs no topic policy requests.
  // Read the topics that are only large last, so that they delay no possible leak.
  const auto order = [](const auto* entry) {
    return std::tuple(!entry->system, entry->is_only_large(), sort_key(entry->schedule.due_ms), -entry->backlog_bytes,
                      -entry->storage_bytes);
  };
  for (auto& [broker, queue] : inspection_queues_) std::ranges::stable_sort(queue, {}, order);
}

// Queues stats and internalStats requests for a few healthy topics per poll, round robin, to catch problems that broker
// stats do not show.
void RequestScheduler::queue_healthy_samples() {
  const auto& options = state_.options;
  if (options.healthy_sample_ratio == 0) return;
  const auto seconds = static_cast<double>(options.interval.count()) / 1000;
  auto budget = std::max(1L, std::lround(options.healthy_sample_ratio * options.topic_rate() * seconds));
  const auto entries = state_.topics.entries();
  auto it = std::ranges::upper_bound(entries, last_sampled_topic_, {}, &topics::TopicRecord::name);
  for (std::size_t visited = 0; visited < entries.size() && budget > 0; ++visited, ++it) {
    if (it == entries.end()) it = entries.begin();
    auto& entry = **it;
    if (entry.schedule.reason != topics::InspectionReason::kNone || entry.schedule.due_ms) continue;
    if (entry.broker_stats.at_ms != state_.now || entry.stats.at_ms == state_.now) continue;
    inspection_queues_[entry.owner].push_back(&entry);
    last_sampled_topic_ = entry.name;
    --budget;
  }
}

// A probe is due after a timeout or a metadata store error, and when no other request has read the store recently.
bool RequestScheduler::is_metadata_store_probe_due() const {
  if (state_.metadata_store.needs_probe() && !some_brokers_sent_no_stats(state_)) return true;
  if (state_.options.healthy_sample_ratio == 0) return false;
  if (total_queue_length(internal_info_queues_) > 0) return false;
  const Duration interval = std::max<Duration>(state_.options.interval, std::chrono::minutes{1});
  return state_.metadata_store.time_since_read() > interval * 3 / 2;
}

// Tests the store by queuing an internal-info request for one loaded topic. Brokers answer most other requests from
// memory. The topic is random, because any single topic or namespace may be broken.
void RequestScheduler::queue_metadata_store_probe() {
  const auto entries = state_.topics.entries();
  const auto start = random_();
  topics::TopicRecord* probe = nullptr;
  for (std::size_t i = 0; i < entries.size(); ++i) {
    auto* entry = entries[(start + i) % entries.size()];
    if (entry->system || entry->broker_stats.at_ms != state_.now) continue;
    if (state_.topics.is_missing_from_list(*entry)) {  // It may be deleted, so it is the last choice.
      if (probe == nullptr) probe = entry;
      continue;
    }
    probe = entry;
    if (is_newer(state_.previous_poll_ms, entry->rare().info_schedule.requested_ms)) break;
  }
  if (probe == nullptr) return;
  auto& queue = internal_info_queues_[internal_info_server(probe->ns, probe->name)];
  std::erase(queue, probe);
  queue.push_front(probe);
}

std::vector<topics::TopicRecord*> RequestScheduler::queue_internal_info_requests() {
  const IntervalsByTopic intervals(state_.options);
  const bool reads_unreported = some_brokers_sent_no_stats(state_);
  std::vector<topics::TopicRecord*> due;
  for (auto* entry : state_.topics.entries()) {
    const bool is_inspected = entry->schedule.reason != topics::InspectionReason::kNone;
    const bool is_loaded = entry->broker_stats.at_ms && !entry->missing_since_ms;
    if (is_loaded && !is_inspected) continue;
    const auto& schedule = entry->rare().info_schedule;
    // Read an unloaded topic rarely (daily by default) once a topic list has confirmed that it still exists. Until
    // then, read it more often, because only internal-info can show that it was deleted.
    const bool is_settled = entry->missing_since_ms && state_.topics.has_list_since_unload(*entry);
    const auto interval = std::min(
        schedule.interval, is_settled ? intervals.for_topic(*entry).unloaded : intervals.for_topic(*entry).info);
    const bool expired = !is_within(interval, schedule.requested_ms, state_.now);
    // internal-info is the only source for an unloaded topic. Read it after the unload and then periodically.
    const bool unloaded = entry->missing_since_ms && (entry->listed_ms || !is_settled);
    const bool is_unread_since_unload = is_newer(entry->missing_since_ms, schedule.requested_ms);
    const bool is_outdated = is_unread_since_unload || expired || schedule.forced;
    const bool refresh = unloaded && is_outdated;
    // Request internal-info for an inspected topic, to get its cursor creation times and ledger close times. Also
    // request it for a topic that no broker has reported, if some broker sent no stats.
    const bool is_unreported = !entry->broker_stats.at_ms && reads_unreported;
    const bool needs_times = is_inspected || is_unreported;
    // The inspections of a large topic are hours apart, so they cannot show when its new ledgers were closed.
    const bool needs_repeat =
        entry->is_only_large() ? is_newer(entry->schedule.due_ms, schedule.requested_ms) : schedule.forced;
    // Delay a topic's first internal-info request while its broker is unstable, as during a restart. Do not delay later
    // requests, because they detect re-created subscriptions, whose reported age would otherwise be wrong.
    const bool is_due = schedule.requested_ms ? needs_repeat && expired : !is_paused(entry->owner);
    if (refresh || (needs_times && is_due)) due.push_back(entry);
  }
  std::ranges::stable_partition(due, &topics::TopicRecord::lacks_saved_size);
  std::ranges::stable_sort(due, {}, [](const auto* entry) {
    return std::pair(sort_key(entry->rare().info_schedule.requested_ms), -entry->backlog_bytes);
  });
  std::vector<topics::TopicRecord*> ordered =
      take_turns(due, [](const topics::TopicRecord& entry) { return entry.missing_since_ms.has_value(); });
  std::ranges::stable_partition(ordered, [](const topics::TopicRecord* entry) {
    return !entry->is_only_large() || entry->missing_since_ms.has_value();
  });
  for (auto* entry : ordered) {
    internal_info_queues_[internal_info_server(entry->ns, entry->name)].push_back(entry);
    entry->first_reads.on_queued(topics::FirstReadTracker::kInfo);
  }
  const auto is_daily = [&](const auto* entry) {
    return !is_within(intervals.for_topic(*entry).unloaded, entry->rare().info_schedule.requested_ms, state_.now);
  };
  scheduled_reads_ += static_cast<std::size_t>(std::ranges::count_if(due, is_daily));
  return due;
}

void RequestScheduler::queue_ledger_scan_requests() {
  if (!state_.ledger_scan.has_complete_ledger_list()) return;
  auto& pending = state_.ledger_scan.pending();
  std::set<std::string_view> queued(ledger_scan_info_queue_.begin(), ledger_scan_info_queue_.end());
  for (const auto& [server, queue] : internal_info_queues_)
    std::ranges::transform(queue, std::inserter(queued, queued.end()), &topics::TopicRecord::name);
  std::ranges::copy_if(pending.infos, std::back_inserter(ledger_scan_info_queue_),
                       [&](const auto& topic) { return !queued.contains(topic); });
  schema_queue_.assign(pending.schemas.begin(), pending.schemas.end());
  // Queue internalStats requests, which list schema and compacted ledgers. Partitions share a schema, so one loaded
  // partition is enough. Skip unloaded topics, because the request would load them.
  std::erase_if(pending.stats, [&](const auto& topic) {
    for (auto* entry : state_.topics.find_topic_and_partitions(topic)) {
      if (entry->broker_stats.at_ms != state_.now) continue;
      auto& queue = inspection_queues_[entry->owner];
      if (std::find(queue.begin(), queue.end(), entry) != queue.end()) return false;
      if (!entry->schedule.due_ms) entry->schedule.due_ms = state_.now;
      queue.push_back(entry);
      return false;
    }
    return true;
  });
}

// Whether the next stats request should also ask for the age of the backlog, which the TTL rules need. The broker must
// read from the bookies to answer, so the age is requested only once a day, and for each new backlog of delayed
// messages. PolicyRequests::queue_backlog_age() requests the age for other rules.
bool RequestScheduler::ttl_needs_backlog_age(const topics::TopicRecord& entry) const {
  const auto read_ms = entry.rare().backlog_age_read_ms;
  const bool new_backlog = entry.has_delayed_messages && is_newer(entry.backlog_since_ms, read_ms);
  if (!new_backlog && is_within(std::chrono::days{1}, read_ms, state_.now)) return false;
  const auto& topology = state_.topology;
  const auto ns = topology.namespaces().find(entry.ns);
  if (!topology.reports_backlog_age() || ns == topology.namespaces().end()) return false;
  const auto inherited = model::effective_ttl_seconds(ns->second, topology.defaults()).value.value_or(0);
  return state_.topic_policies.ttl_seconds(model::parse_topic(entry.name)->parent).value_or(inherited) > 0;
}

std::vector<Request> RequestScheduler::next_inspection(const std::string& broker) {
  if (auto policies = policies_.take_for_broker(broker); !policies.empty()) return policies;
  auto& queue = inspection_queues_[broker];
  if (queue.empty() || is_paused(broker)) return {};
  const auto& entry = dequeue(queue, topics::FirstReadTracker::kInspection);
  log_inspection(entry.name, queue_reason(entry));
  return inspection_requests_for(entry, broker);
}

// Returns the internal-info, internalStats and stats requests for the next topic when topics are read one by one.
// should_send() later drops those that would load the topic.
std::vector<Request> RequestScheduler::next_sweep_requests() {
  const auto& entry = sweep_.next();
  log_inspection(entry.name, "rotation");
  auto requests = inspection_requests_for(entry, state_.options.seed);
  requests.insert(requests.begin(), topic_request(Endpoint::kInternalInfo, state_.options.seed, entry.name));
  return requests;
}

std::vector<std::string> RequestScheduler::direct_brokers() const {
  return state_.access.is_per_topic() ? std::vector<std::string>{} : state_.topology.brokers();
}

bool RequestScheduler::should_send(const Request& request) const {
  const bool per_topic = state_.access.is_per_topic();
  const auto& loads = state_.namespace_loads;
  const bool skips = state_.options.skip_unloaded_namespaces || loads.preload_failed(request.ns);
  // Request the internal-info of __change_events only once per poll. change_events_request_before() may already have
  // returned that request.
  if (request.endpoint == Endpoint::kInternalInfo && request.topic == loads.change_events_topic(request.ns))
    return !loads.has_requested_change_events_info(request.ns);
  if (skips && loads.is_unloaded(request.ns, per_topic || reaches_only_some_brokers(state_))) return false;
  const bool loads_topic = request.endpoint == Endpoint::kStats || request.endpoint == Endpoint::kInternalStats;
  return !per_topic || !loads_topic || sweep_.should_request(request);
}

bool RequestScheduler::is_safe_to_repeat(const Request& request) const {
  if (request.endpoint == Endpoint::kInternalInfo)
    return !may_be_unloaded(request.ns) && choose_server(request) == request.name;
  const auto* entry = state_.topics.find(request.topic);
  return entry != nullptr && entry->broker_stats.at_ms == state_.now && entry->owner == request.name;
}

// Whether the namespace may have no loaded topic. Always true without broker stats, because stored metadata makes the
// topics of a crashed broker look loaded.
bool RequestScheduler::may_be_unloaded(const std::string& ns) const {
  return state_.access.is_per_topic() || state_.namespace_loads.is_unloaded(ns, /*per_topic=*/false);
}

// Read the metadata of __change_events before the requests from preload_requests_before() load that topic. Only then
// can the metadata show whether the topic was unloaded.
std::optional<Request> RequestScheduler::change_events_request_before(const Request& request) {
  auto& loads = state_.namespace_loads;
  const auto events = loads.change_events_topic(request.ns);
  if (events.empty() || loads.has_requested_change_events_info(request.ns) || !may_be_unloaded(request.ns))
    return std::nullopt;
  loads.on_change_events_info_requested(request.ns);
  return topic_request(Endpoint::kInternalInfo, request.name, events);
}

std::vector<Request> RequestScheduler::preload_requests_before(const Request& request) const {
  if (!may_be_unloaded(request.ns) || !should_send(request)) return {};
  const auto version = model::parse_version(state_.topology.version());
  if (version && version->major < 4) return {};
  const auto& loads = state_.namespace_loads;
  std::vector<Request> requests;
  for (const auto& topic : loads.pending_preloads(request.ns))
    requests.push_back(topic_request(Endpoint::kInternalStats, request.name, topic));
  // If __change_events already looks loaded, the requests that load it are only a precaution. Give them one attempt
  // with a short timeout.
  const bool is_precaution = state_.access.is_per_topic() && !loads.is_unloaded(request.ns, /*per_topic=*/true);
  for (auto& preload : requests) preload.is_optional = is_precaution;
  const auto events = loads.change_events_topic(request.ns);
  if (can_choose_broker() && !events.empty() && loads.owners(request.ns).empty())
    requests.push_back(topic_request(Endpoint::kStats, request.name, events));
  return requests;
}

bool RequestScheduler::can_choose_broker() const {
  return !state_.access.is_per_topic() && state_.topology.brokers().size() > 1;
}

// Returns the server for a topic's internal-info request. Requests are spread over the brokers that own a bundle of the
// namespace.
const std::string& RequestScheduler::internal_info_server(const std::string& ns, const std::string& topic) const {
  const auto& owners = state_.namespace_loads.owners(ns);
  if (owners.empty() || !can_choose_broker()) return state_.options.seed;
  // Ask a loaded topic's own broker, so that the failure of another broker cannot affect the topic.
  const auto* entry = state_.topics.find(topic);
  const bool loaded = entry != nullptr && entry->broker_stats.at_ms == state_.now;
  const auto& owner = loaded ? entry->owner.get() : owners[std::hash<std::string>{}(topic) % owners.size()];
  return std::ranges::binary_search(state_.topology.brokers(), owner) && !is_paused(owner) ? owner
                                                                                           : state_.options.seed;
}

std::string RequestScheduler::choose_server(const Request& request) const {
  return request.endpoint == Endpoint::kInternalInfo ? internal_info_server(request.ns, request.topic) : request.name;
}

std::string RequestScheduler::choose_other_server(const Request& request) {
  state_.namespace_loads.avoid_owner(request.ns, request.name);
  return choose_server(request);
}

std::vector<Request> RequestScheduler::inspection_requests_for(const topics::TopicRecord& entry,
                                                               const std::string& server) const {
  auto stats = topic_request(Endpoint::kStats, server, entry.name);
  if (ttl_needs_backlog_age(entry)) stats.path = pulsar::stats_with_backlog_age_path(entry.name);
  return {topic_request(Endpoint::kInternalStats, server, entry.name), std::move(stats)};
}

std::vector<Request> RequestScheduler::next_metadata_requests(const std::string& server) {
  // Policy requests that any broker can answer normally go through the configured URL's queue. If more than this many
  // are waiting, every broker's queue takes them too.
  constexpr std::size_t kMaxQueuedPolicies = 1000;
  const bool is_seed = server == state_.options.seed;
  if (policies_.queued_for_any_broker() > (is_seed ? 0 : kMaxQueuedPolicies)) return {policies_.take_for_any_broker()};
  if (auto request = is_seed ? state_.scalable.next_request() : std::nullopt) return {std::move(*request)};
  auto& queue = internal_info_queues_[server];
  if (queue.empty()) return is_seed ? next_requests_for_any_broker() : std::vector<Request>{};
  const auto& entry = dequeue(queue, topics::FirstReadTracker::kInfo);
  if (entry.missing_since_ms) log_inspection(entry.name, "unloaded");
  return {topic_request(Endpoint::kInternalInfo, state_.options.seed, entry.name)};
}

std::vector<Request> RequestScheduler::next_requests_for_any_broker() {
  const auto pop = [&](auto& queue, Endpoint endpoint) {
    std::vector requests{topic_request(endpoint, state_.options.seed, queue.front())};
    queue.pop_front();
    return requests;
  };
  // Alternate between reading the next topic (`sweep_`) and the three queues below. On a large cluster, a poll never
  // gets through all topics, so those queues would otherwise starve.
  is_sweep_turn_ = !is_sweep_turn_;
  if (is_sweep_turn_ && !sweep_.queue().empty()) return next_sweep_requests();
  if (!ledger_scan_info_queue_.empty()) return pop(ledger_scan_info_queue_, Endpoint::kInternalInfo);
  if (!schema_queue_.empty()) return pop(schema_queue_, Endpoint::kSchemaMetadata);
  if (!partition_count_queue_.empty()) return pop(partition_count_queue_, Endpoint::kPartitions);
  return sweep_.queue().empty() ? std::vector<Request>{} : next_sweep_requests();
}

std::size_t RequestScheduler::inspection_queue_length() const {
  return sweep_.queue().size() + total_queue_length(inspection_queues_) + total_queue_length(internal_info_queues_);
}

std::size_t RequestScheduler::inspection_queue_length(const std::string& broker) const {
  return server_queue_length(inspection_queues_, broker);
}

std::size_t RequestScheduler::metadata_queue_length(const std::string& server) const {
  if (server != state_.options.seed) return server_queue_length(internal_info_queues_, server);
  return server_queue_length(internal_info_queues_, server) + sweep_.queue().size() + ledger_scan_info_queue_.size() +
         schema_queue_.size() + partition_count_queue_.size() + state_.scalable.queue_length();
}

std::int64_t RequestScheduler::count_unread_topics() const {
  if (inspection_queue_length() == 0) return 0;  // saves a pass over all topics in most polls
  return std::ranges::count_if(state_.topics.entries(), &topics::FirstReadTracker::is_pending,
                               &topics::TopicRecord::first_reads);
}

void RequestScheduler::add_status_to_snapshot(model::Snapshot& snapshot) const {
  snapshot.inspection_queue_length = static_cast<std::int64_t>(inspection_queue_length());
  const auto pending = count_unread_topics();
  if (pending < unread_at_poll_start_)
    snapshot.pending_time_left_ms = state_.options.interval.count() * pending / (unread_at_poll_start_ - pending);
  snapshot.was_topic_policy_rejected = state_.topic_policies.disabled_ms().has_value();
  for (const auto& [name, ns] : snapshot.namespaces) {
    if (policies_.can_skip_topic_policies_in(name)) snapshot.without_topic_policies.insert(name);
  }
}

}  // namespace tidemark::inventory
