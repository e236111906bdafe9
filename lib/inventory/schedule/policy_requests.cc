#include "inventory/schedule/policy_requests.h"

#include <algorithm>
#include <utility>

#include "inventory/topics/known_ledgers.h"
#include "model/names.h"
#include "model/policies.h"
#include "model/version.h"

namespace tidemark::inventory {
namespace {

// Retention applies only to closed ledgers. The last ledger of an unloaded topic is closed by the next load.
bool has_closed_data(const TopicCacheEntry& entry, bool loaded) {
  if (loaded) return entry.internal.response.unpack().ledgers.size() > 1;
  const auto ledgers = known_ledgers(entry, TopicResponses(entry), model::Loaded::kNo);
  return std::ranges::any_of(ledgers.list(), [](const auto& ledger) { return ledger.bytes > 0; });
}

bool has_expired_or_delayed_messages(const TopicCacheEntry& entry) {
  return std::ranges::any_of(entry.stats.response.unpack().subscriptions, [](const auto& item) {
    return item.expired_ms || item.expired_total > 0 || item.delayed_entries > 0;
  });
}

// Whether the responses prove that the topic holds no message in this poll, not even a compacted one.
bool is_proven_empty(const TopicCacheEntry& entry, TimeMs now) {
  const TopicResponses responses(entry);
  const auto* internal = responses.internal;
  if (internal == nullptr || internal->entries > 0 || internal->entries_added > 0) return false;
  if (!internal->compacted_ledger || internal->compacted_ledger->id >= 0) return false;
  if (entry.internal.at_ms == now) return true;
  return entry.broker_stats.at_ms == now && responses.broker_stats->storage_bytes == 0 &&
         responses.broker_stats->messages_in == 0;
}

}  // namespace

void PolicyRequests::begin_poll() {
  for (auto& [broker, requests] : std::exchange(by_broker_, {}))
    any_broker_.insert(any_broker_.end(), requests.begin(), requests.end());
  // Retry once. After a second failure, wait for the topic's next inspection.
  for (const auto& path : state_.topic_policies.take_failed()) {
    const auto route = pulsar::parse_path(path);
    auto& retried_ms = requested_[route.topic].retried_ms;
    if (retried_ms != state_.now && is_recent(retried_ms)) continue;
    retried_ms = state_.now;
    any_broker_.push_back({route.endpoint, model::Target::kBroker, {}, path});
  }
  if (is_recent(pruned_ms_)) return;
  pruned_ms_ = state_.now;
  std::erase_if(requested_, [&](const auto& item) {
    if (!state_.topics.with_partitions(item.first).empty()) return false;
    state_.topic_policies.erase(item.first);
    return true;
  });
}

bool PolicyRequests::should_request(const model::TopicName& name, bool loaded) {
  if (model::is_system_topic(name) || is_recent(state_.topic_policies.disabled_ms())) return false;
  // The V1 admin API, which serves names with an extra slash, has no topic policies.
  if (std::ranges::count(name.parent, '/') > 4) return false;
  // The request is redirected to the owner of the partitioned topic's name, and a sidecar contacts only its own broker.
  if (name.partition && !state_.options.scope.discovers()) return false;
  // Pulsar stores all topic policies of a namespace in this topic. In most namespaces it is empty.
  const auto log_name = "persistent://" + std::string(name.ns) + "/__change_events";
  const auto logs = state_.topics.with_partitions(log_name);
  // For a tenant admin, a topic's applied policy is the only source of the brokers' default retention.
  const bool needs_defaults = state_.access.lacks(pulsar::Endpoint::kRuntimeConfiguration);
  if (!needs_defaults && logs.size() == 1 && logs[0]->name == log_name && is_proven_empty(*logs[0], state_.now)) {
    const std::string topic(name.parent);
    state_.topic_policies.erase(topic);
    requested_.erase(topic);
    return false;
  }
  if (loaded || !state_.namespace_loads.is_unloaded(std::string(name.ns), state_.access.is_per_topic())) return true;
  // The request makes a broker load __change_events, and possibly the other topics in its bundle. From Pulsar 4.0 on,
  // internal-info needs __change_events too, so it has already been loaded safely.
  const auto version = model::parse_version(state_.topology.version());
  return version && version->major >= 4;
}

void PolicyRequests::queue_after(const pulsar::Route& route, const std::string& broker) {
  using pulsar::Endpoint;
  using pulsar::PolicyQuery;
  const auto* found = state_.topics.find(route.topic);
  if (found == nullptr) return;
  const auto& entry = *found;
  const bool loaded = route.endpoint == Endpoint::kStats;
  const bool per_topic = state_.access.is_per_topic();
  const bool unloaded = per_topic ? entry.load_hint != pulsar::LoadHint::kLoaded : entry.missing_since_ms.has_value();
  if (!loaded && (route.endpoint != Endpoint::kInternalInfo || !unloaded)) return;
  const auto name = model::parse_topic(route.topic);
  if (!name || !should_request(*name, loaded)) return;

  const auto& namespaces = state_.topology.namespaces();
  const auto ns = namespaces.find(route.ns);
  const bool replicated = ns != namespaces.end() && ns->second.replication_clusters.size() > 1;
  const bool inherits_ttl =
      ns != namespaces.end() && model::ttl_seconds_of(ns->second, state_.topology.defaults()).value > 0;
  const std::string topic(name->parent);
  const auto queue = [&](Endpoint endpoint, TimeMs& requested_ms) {
    if (is_recent(requested_ms)) return;
    requested_ms = state_.now;
    // The applied value ignores global topic policies, which exist for geo-replication.
    for (const auto query : {PolicyQuery::kApplied, PolicyQuery::kGlobal}) {
      if (query == PolicyQuery::kGlobal && !replicated) continue;
      const Request request{endpoint, model::Target::kBroker, broker,
                            pulsar::topic_policy_path(topic, endpoint, query)};
      if (loaded || per_topic) {
        by_broker_[broker].push_back(request);
      } else {
        any_broker_.push_back(request);
      }
    }
  };
  if (has_closed_data(entry, loaded)) {
    state_.topic_policies.expect_retention(topic);
    queue(Endpoint::kTopicRetention, requested_[topic].retention_ms);
  }
  // The TTL is used to distinguish expired from consumed messages, which takes several polls. A one-time scan therefore
  // requests it only if the topic has expired or delayed messages.
  if (inherits_ttl || (loaded && (!state_.options.single_scan || has_expired_or_delayed_messages(entry))))
    queue(Endpoint::kTopicTtl, requested_[topic].ttl_ms);
}

std::vector<Request> PolicyRequests::take_for(const std::string& broker) {
  auto node = by_broker_.extract(broker);
  return node ? std::move(node.mapped()) : std::vector<Request>{};
}

std::optional<Request> PolicyRequests::take_for_any_broker() {
  if (any_broker_.empty()) return std::nullopt;
  auto request = std::move(any_broker_.front());
  any_broker_.pop_front();
  request.name = state_.options.seed;
  return request;
}

}  // namespace tidemark::inventory
