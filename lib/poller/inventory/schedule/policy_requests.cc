#include "poller/inventory/schedule/policy_requests.h"

#include <algorithm>
#include <utility>

#include "base/sorted.h"
#include "model/names.h"
#include "model/policies.h"
#include "model/version.h"

namespace tidemark::inventory {
namespace {

// Whether the topic has closed ledgers, the only ones to which retention applies. The last ledger of an unloaded topic
// counts too, because the next load closes it.
bool has_closed_ledgers(const topics::TopicRecord& entry, bool loaded) {
  if (loaded) return entry.internal.response.unpack().ledgers.size() > 1;
  const auto ledgers = topics::known_ledgers(topics::TopicResponses(entry), model::Loaded::kNo);
  return std::ranges::any_of(ledgers.list(), [](const auto& ledger) { return ledger.bytes > 0; });
}

bool has_backlog_or_expired_messages(const topics::TopicRecord& entry) {
  return std::ranges::any_of(entry.stats.response.unpack().subscriptions, [](const auto& item) {
    return item.expired_ms || item.expired_total > 0 || item.delayed_entries > 0 || item.backlog_entries > 0;
  });
}

bool may_reach_quota(const topics::TopicRecord& entry) {
  const auto stats = entry.stats.response.unpack();
  return (stats.quota_bytes >= model::BacklogQuota::kMinBytes && stats.backlog_bytes >= *stats.quota_bytes / 2) ||
         (stats.quota_seconds > 0 && stats.backlog_bytes > 0);
}

// Whether the topic's compaction cursor may have a backlog. An unloaded topic does not report one.
bool may_await_compaction(const topics::TopicRecord& entry, bool loaded) {
  constexpr std::string_view kCompactor = "__compaction";
  if (!loaded) {
    const auto info = entry.info.response.unpack();
    return find_named(info.cursors, kCompactor) != nullptr;
  }
  const auto stats = entry.stats.response.unpack();
  const auto* compactor = find_named(stats.subscriptions, kCompactor);
  return compactor != nullptr && compactor->backlog_entries > 0;
}

// Whether the responses prove that the topic holds no message in this poll.
bool is_proven_empty(const topics::TopicRecord& entry, TimeMs now) {
  const topics::TopicResponses responses(entry);
  if (responses.internal == nullptr || !pulsar::is_empty(*responses.internal)) return false;
  if (entry.internal.at_ms == now) return true;
  return entry.broker_stats.at_ms == now && responses.broker_stats->storage_bytes == 0 &&
         responses.broker_stats->messages_in == 0;
}

// Returns the cursors that have no consumer, as far as the topic's latest response shows.
std::vector<std::string> consumerless_cursors(const topics::TopicRecord& entry, bool loaded) {
  std::vector<std::string> names;
  if (!loaded) {
    for (auto& cursor : entry.info.response.unpack().cursors) names.push_back(std::move(cursor.name));
    return names;
  }
  for (auto& item : entry.stats.response.unpack().subscriptions) {
    if (item.consumers.empty()) names.push_back(std::move(item.name));
  }
  return names;
}

// Whether the publish time of the oldest backlog message is needed to determine a subscription's state. It is needed if
// the close time of that message's ledger is unknown or too recent. `now` is on the broker's clock.
bool needs_backlog_age(const topics::TopicRecord& entry, TimeMs now, const Options& options) {
  const topics::TopicResponses responses(entry);
  const auto ledgers = topics::known_ledgers(responses, model::Loaded::kYes);
  return std::ranges::any_of(responses.stats->subscriptions, [&](const auto& item) {
    const auto* cursor = find_named(responses.internal->cursors, item.name);
    if (!item.durable || item.earliest_publish_ms || cursor == nullptr || !cursor->mark_delete) return false;
    if (model::classify_cursor_name(item.name, entry.system, {}) != model::CursorKind::kSubscription) return false;
    const auto* ledger = ledgers.ledger_of_next_entry(*cursor->mark_delete);
    if (ledger == nullptr) return false;
    const auto abandoned_after =
        find_override(options.overrides, entry.name, item.name).value_or(options.abandoned_after);
    const auto cutoff_ms = now - (item.consumers.empty() ? abandoned_after : options.stuck_after).count();
    if (!item.consumers.empty()) {
      // With consumers, the age matters only if the cursor looks stuck: it has not advanced although a consumer has
      // long been connected.
      const auto connected_long = [&](const auto& consumer) { return !is_after(consumer.connected_ms, cutoff_ms); };
      return !is_after(item.mark_delete_advanced_ms, cutoff_ms) && ledger->closed_ms.value_or(now) > cutoff_ms &&
             std::ranges::any_of(item.consumers, connected_long);
    }
    const auto acknowledged_ms = item.expired_total > 0 ? std::nullopt : item.mark_delete_advanced_ms;
    const bool was_used_recently = is_after(later_of(item.flow_ms, acknowledged_ms), cutoff_ms);
    return !ledger->closed_ms || (is_after(ledger->closed_ms, cutoff_ms) && !was_used_recently);
  });
}

}  // namespace

void PolicyRequests::begin_poll() {
  for (auto& [broker, requests] : std::exchange(requests_by_broker_, {}))
    requests_for_any_broker_.insert(requests_for_any_broker_.end(), requests.begin(), requests.end());
  // Drop the stats requests left from the last poll, because they would load a topic that has been unloaded since.
  std::erase_if(requests_for_any_broker_,
                [](const auto& request) { return request.endpoint == pulsar::Endpoint::kStats; });
  // Retry each failed policy request once. If it fails again, wait until the topic's stats or metadata are next read.
  for (const auto& [path, route] : state_.topic_policies.take_failed_requests()) {
    auto& retried_ms = requested_ms_[request_key(route.topic, RequestKind::kRetry)];
    // Each topic gets only one retry per topology refresh interval. A retry in the previous poll also counts, in case
    // polls are further apart than that interval.
    const bool was_retried = is_recent(retried_ms) || retried_ms == state_.previous_poll_ms;
    if (retried_ms != state_.now && was_retried) continue;
    retried_ms = state_.now;
    requests_for_any_broker_.push_back({route, model::Target::kBroker, {}, path});
  }
  if (is_recent(last_pruned_ms_)) return;
  last_pruned_ms_ = state_.now;
  std::erase_if(functions_requested_ms_, [&](const auto& item) { return !is_recent(item.second); });
  boost::unordered::erase_if(requested_ms_, [&](const auto& item) { return !is_recent(item.second); });
  for (const auto& topic : state_.topic_policies.topics()) {
    if (state_.topics.find_topic_and_partitions(topic).empty()) forget_policies_of(topic);
  }
}

void PolicyRequests::forget_policies_of(const std::string& topic) {
  state_.topic_policies.erase(topic);
  for (const auto purpose :
       {RequestKind::kRetention, RequestKind::kTtl, RequestKind::kExpiration, RequestKind::kInactivity,
        RequestKind::kPersistence, RequestKind::kQuota, RequestKind::kCompaction})
    requested_ms_.erase(request_key(topic, purpose));
}

bool PolicyRequests::can_skip_topic_policies_in(const std::string& ns) const {
  // Topic policies must be requested if the namespace policies or the broker defaults are unknown; a tenant admin
  // cannot read the defaults. Only a request with applied=true then shows the effective values.
  const auto& namespaces = state_.topology.namespaces();
  const auto found = namespaces.find(ns);
  const bool has_defaults = !state_.topology.defaults().cluster.empty();
  if (!has_defaults || found == namespaces.end() || !found->second.policies_known) return false;
  // Pulsar stores all topic policies of a namespace in __change_events. If that topic is empty, there are no policies
  // to request.
  const auto log_name = "persistent://" + ns + "/__change_events";
  const auto logs = state_.topics.find_topic_and_partitions(log_name);
  return state_.namespace_loads.is_change_events_empty(ns) ||
         (logs.size() == 1 && logs[0]->name == log_name && is_proven_empty(*logs[0], state_.now));
}

bool PolicyRequests::should_request(const model::TopicName& name, bool loaded) {
  if (model::is_system_topic(name) || is_recent(state_.topic_policies.disabled_ms())) return false;
  // The V1 admin API, which serves names with an extra slash, has no topic policies.
  if (std::ranges::count(name.parent, '/') > 4) return false;
  if (can_skip_topic_policies_in(std::string(name.ns))) {
    forget_policies_of(std::string(name.parent));
    return false;
  }
  if (loaded || !state_.namespace_loads.is_unloaded(std::string(name.ns), state_.access.is_per_topic())) return true;
  // In a namespace without loaded topics, a policy request loads __change_events and possibly its whole bundle. The
  // request is safe only from Pulsar 4.0 on, where Tidemark has already loaded __change_events to read internal-info.
  const auto version = model::parse_version(state_.topology.version());
  return version && version->major >= 4;
}

// The backlog's age gets its own stats request, because the broker must read from the bookies to answer it. If that
// read fails, the topic's other stats are still available.
void PolicyRequests::queue_backlog_age(topics::TopicRecord& entry, pulsar::Endpoint after, const std::string& broker) {
  const auto now = state_.now;
  const bool inspected = entry.stats.at_ms == now && entry.internal.at_ms == now && entry.info.response;
  if (!inspected || entry.rare().backlog_age_read_ms == now || !state_.topology.reports_backlog_age()) return;
  if (!needs_backlog_age(entry, now + state_.clocks.broker_offset(broker).count(), state_.options)) return;
  entry.mutable_rare().backlog_age_read_ms = now;
  const bool from_owner = after == pulsar::Endpoint::kStats;
  queue_request({pulsar::topic_route(pulsar::Endpoint::kStats, entry.name), model::Target::kBroker,
                 from_owner ? broker : entry.owner.get(), pulsar::stats_with_backlog_age_path(entry.name)},
                from_owner);
}

void PolicyRequests::queue_functions(const std::vector<std::string>& subscriptions, bool loaded,
                                     const std::string& broker) {
  for (const auto& name : subscriptions) {
    const std::string_view source_ns = model::batch_source_namespace(name);
    const std::string ns(source_ns.empty() ? model::function_namespace(name) : source_ns);
    if (ns.empty() || state_.topology.lacks_namespace(ns.substr(0, ns.find('/')), ns)) continue;
    std::vector<std::string> paths{pulsar::functions_path(ns, false), pulsar::functions_path(ns, true)};
    if (!source_ns.empty()) paths = {pulsar::sources_path(ns)};
    auto& requested_ms = functions_requested_ms_[std::string(model::function_namespace(name))];
    if (is_recent(requested_ms)) continue;
    requested_ms = state_.now;
    for (const std::string& path : paths)
      queue_request({{pulsar::Endpoint::kFunctions, {}, ns}, model::Target::kBroker, broker, path}, loaded);
  }
}

void PolicyRequests::queue_request(Request request, bool loaded) {
  if (!loaded || state_.access.is_per_topic()) return requests_for_any_broker_.push_back(std::move(request));
  auto& queue = requests_by_broker_[request.name];
  queue.push_back(std::move(request));
}

void PolicyRequests::queue_follow_up_requests(const pulsar::Route& route, const std::string& broker) {
  using pulsar::Endpoint;
  using pulsar::PolicyQuery;
  auto* found = state_.topics.find(route.topic);
  if (found == nullptr) return;
  queue_backlog_age(*found, route.endpoint, broker);
  const auto& entry = *found;
  const bool loaded = route.endpoint == Endpoint::kStats;
  const bool per_topic = state_.access.is_per_topic();
  const bool unloaded = per_topic ? entry.load_hint != pulsar::LoadHint::kLoaded : entry.missing_since_ms.has_value();
  if (!loaded && (route.endpoint != Endpoint::kInternalInfo || !unloaded)) return;
  const auto consumerless = consumerless_cursors(entry, loaded);
  queue_functions(consumerless, loaded, broker);
  const auto name = model::parse_topic(route.topic);
  if (!name || !should_request(*name, loaded)) return;

  const auto& namespaces = state_.topology.namespaces();
  const auto ns = namespaces.find(route.ns);
  const bool replicated = ns != namespaces.end() && ns->second.replication_clusters.size() > 1;
  const bool inherits_ttl =
      ns != namespaces.end() && model::effective_ttl_seconds(ns->second, state_.topology.defaults()).value > 0;
  const std::string topic(name->parent);
  const auto queue = [&](Endpoint endpoint, RequestKind purpose, PolicyQuery query = PolicyQuery::kApplied) {
    auto& requested_ms = requested_ms_[request_key(topic, purpose)];
    if (is_recent(requested_ms)) return;
    requested_ms = state_.now;
    queue_request(topic_request(endpoint, broker, topic, query), loaded);
    // Also request the global topic policy of a geo-replicated topic, because the applied policy ignores it.
    if (replicated) queue_request(topic_request(endpoint, broker, topic, PolicyQuery::kGlobal), loaded);
  };
  if (!consumerless.empty() && (!loaded || entry.stats.response.unpack().publishers == 0))
    queue(Endpoint::kTopicInactivity, RequestKind::kInactivity);
  // Request the write quorum only for large topics. It is used only to compute how much disk space the topics occupy.
  constexpr std::int64_t kLargeTopicBytes = 100'000'000;
  if (entry.storage_bytes >= kLargeTopicBytes) queue(Endpoint::kTopicPersistence, RequestKind::kPersistence);
  if (has_closed_ledgers(entry, loaded)) {
    state_.topic_policies.mark_retention_pending(topic);
    queue(Endpoint::kTopicRetention, RequestKind::kRetention);
  }
  // Topic stats have the backlog quota's limit, but not what the broker does at that limit. Also request the retention,
  // which limits how far the quota can be raised.
  if (loaded && may_reach_quota(entry)) {
    queue(Endpoint::kTopicQuotas, RequestKind::kQuota, PolicyQuery::kLocal);
    queue(Endpoint::kTopicRetention, RequestKind::kRetention);
  }
  // The compaction threshold tells whether the backlog of the compaction cursor is overdue, and how far it will grow.
  if (may_await_compaction(entry, loaded)) queue(Endpoint::kTopicCompaction, RequestKind::kCompaction);
  // Request the topic's TTL, which limits how far a backlog can grow. The daemon requests it even without a backlog, to
  // tell later whether messages expired or were consumed.
  if (inherits_ttl || (loaded && (!state_.options.single_scan || has_backlog_or_expired_messages(entry))))
    queue(Endpoint::kTopicTtl, RequestKind::kTtl);
  // Request the topic's own expiration time, not the applied one: an own time that equals the namespace's still exempts
  // the topic from a change that `plan --what-if` previews. The daemon also previews the pauses of connected consumers.
  const bool may_expire = !consumerless.empty() || (loaded && !state_.options.single_scan);
  if (may_expire && model::has_topic_level_expiration(state_.topology.version()))
    queue(Endpoint::kTopicExpiration, RequestKind::kExpiration, PolicyQuery::kLocal);
}

std::vector<Request> PolicyRequests::take_for_broker(const std::string& broker) {
  return std::exchange(requests_by_broker_[broker], {});
}

Request PolicyRequests::take_for_any_broker() {
  auto request = std::move(requests_for_any_broker_.front());
  requests_for_any_broker_.pop_front();
  if (request.endpoint != pulsar::Endpoint::kStats) request.name = state_.options.seed;
  return request;
}

}  // namespace tidemark::inventory
