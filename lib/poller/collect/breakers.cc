#include "poller/collect/breakers.h"

#include <algorithm>

#include "model/names.h"

namespace tidemark::collect {
namespace {

// After kFailuresToPostpone consecutive failures, the remaining requests of a namespace are postponed. After
// kFailuresToOpen, a circuit breaker can open.
constexpr std::size_t kFailuresToPostpone = 3;
constexpr std::size_t kFailuresToOpen = 8;
// How many failures open the circuit breaker of a namespace in which some requests have succeeded. It is higher than
// kFailuresToOpen, because the failing topics may only be slow.
constexpr std::size_t kFailuresToOpenIfReadable = 32;

template <class Map>
const typename Map::mapped_type& find_or_empty(const Map& map, const typename Map::key_type& key) {
  static const typename Map::mapped_type kEmpty{};
  const auto found = map.find(key);
  return found == map.end() ? kEmpty : found->second;
}

bool loads_change_events(const RequestScope& scope) {
  return scope.operation.second == pulsar::Endpoint::kInternalStats && scope.topic.ends_with("/__change_events");
}

}  // namespace

RequestScope::RequestScope(const inventory::Request& request, http::Method method)
    : operation(method, request.endpoint), ns(request.ns), path(request.path) {
  const auto name = model::parse_topic(request.topic);
  topic = name ? name->parent : std::string_view(path);
  is_system_topic = name && model::is_system_topic(*name);
}

void Breakers::begin_pass(Pass pass) {
  const auto restart = [&](FailureStreak& streak) {
    streak = {.opened_breaker_before = pass == Pass::kLast && can_open_breaker(streak, kFailuresToOpen)};
  };
  for (auto& [name, topic] : topics_) restart(topic);
  for (auto& [key, operation] : operations_) {
    for (auto& [name, ns] : operation.namespaces) {
      if (operation.readable.contains(name)) ns = {};
      restart(ns);
    }
    operation.failures_in_readable = operation.failures_in_unreadable = {};
    operation.earlier_timeouts += std::exchange(operation.timeouts, 0);
  }
  pass_ = pass;
}

void Breakers::on_success(const RequestScope& scope) {
  topics_.erase(scope.topic);
  if (loads_change_events(scope)) failed_change_events_.erase(scope.ns);
  // A successful read of a system topic's metadata does not reset the namespace and server failures, because it can
  // succeed while all other topics fail.
  if (scope.is_system_topic && scope.operation.second == pulsar::Endpoint::kInternalInfo) return;
  auto& operation = operations_[scope.operation];
  operation.namespaces.erase(scope.ns);
  const bool is_new = operation.readable.insert(scope.ns).second;
  if (is_new) operation.failures_in_unreadable = {};
  operation.failures_in_readable = {};
  operation.timeouts = 0;
}

void Breakers::on_failure(const RequestScope& scope, Instant sent, Instant now, bool timed_out) {
  const auto extend = [&](FailureStreak& streak, const std::string& member) {
    if (streak.failed_names.empty()) streak.first = sent;
    streak.failed_names.insert(member);
    streak.last = now;
  };
  has_timeouts_ |= timed_out;
  if (loads_change_events(scope)) failed_change_events_.insert(scope.ns);
  auto& operation = operations_[scope.operation];
  if (timed_out) ++operation.timeouts;
  extend(topics_[scope.topic], scope.path);
  extend(operation.namespaces[scope.ns], scope.topic);
  if (operation.readable.contains(scope.ns)) {
    extend(operation.failures_in_readable, scope.topic);
  } else {
    extend(operation.failures_in_unreadable, scope.ns);
  }
}

// True if the failures are numerous and have lasted long enough to open a circuit breaker. Requests that fail quickly
// need no breaker, because they do not delay the poll.
bool Breakers::can_open_breaker(const FailureStreak& streak, std::size_t min_failures) const {
  return (streak.opened_breaker_before || streak.failed_names.size() >= min_failures) &&
         streak.last - streak.first >= timeout_ / 3;
}

FailureScope Breakers::find_open_breaker(const RequestScope& scope, Instant now) const {
  const auto& operation = find_or_empty(operations_, scope.operation);
  const bool is_readable = operation.readable.contains(scope.ns);
  const auto& topic = find_or_empty(topics_, scope.topic);
  const auto& ns = find_or_empty(operation.namespaces, scope.ns);
  // In the first pass over the queue, block a topic after one failure and a namespace after a few. A mistake is
  // harmless, because blocked requests are only postponed to the next pass.
  if (pass_ == Pass::kFirst && !topic.failed_names.empty()) return FailureScope::kTopic;
  if (pass_ == Pass::kFirst && !is_readable && ns.failed_names.size() >= kFailuresToPostpone)
    return FailureScope::kNamespace;

  // Give up on the server if this operation has never succeeded and still times out in the last pass, as during a
  // metadata store outage.
  if (pass_ == Pass::kLast && operation.readable.empty() && operation.earlier_timeouts >= kFailuresToOpen &&
      operation.timeouts > 0)
    return FailureScope::kServer;

  const auto is_open = [&](const FailureStreak& streak, std::size_t min_failures) {
    return can_open_breaker(streak, min_failures) && now - streak.last < 2 * timeout_;
  };
  const auto min_failures = is_readable ? kFailuresToOpenIfReadable : kFailuresToOpen;
  if (is_open(topic, kFailuresToOpen)) return FailureScope::kTopic;
  if (is_open(ns, is_blocked_by_change_events(scope) ? 1 : min_failures)) return FailureScope::kNamespace;
  // The server's breaker opens only after twice as many failed topics as a namespace's, or after failures in several
  // namespaces. One broken namespace therefore cannot block the whole server.
  const bool is_server_open = is_readable ? is_open(operation.failures_in_readable, 2 * kFailuresToOpenIfReadable)
                                          : is_open(operation.failures_in_unreadable, kFailuresToOpen);
  return is_server_open ? FailureScope::kServer : FailureScope::kNothing;
}

bool Breakers::is_blocked_by_change_events(const RequestScope& scope) const {
  return scope.operation.second == pulsar::Endpoint::kInternalInfo && !scope.is_system_topic &&
         failed_change_events_.contains(scope.ns) &&
         !find_or_empty(operations_, scope.operation).readable.contains(scope.ns);
}

bool Breakers::should_shorten_timeout(const RequestScope& scope) const {
  if (pass_ != Pass::kLast) return has_timeouts_;
  const bool topic_fails = !find_or_empty(topics_, scope.topic).failed_names.empty();
  const auto& operation = find_or_empty(operations_, scope.operation);
  const auto tolerated = operation.readable.contains(scope.ns) ? kFailuresToPostpone : 0;
  return operation.timeouts > tolerated || (topic_fails && has_timeouts_);
}

bool Breakers::has_many_failures_and_no_success(const RequestScope& scope) const {
  const auto& operation = find_or_empty(operations_, scope.operation);
  std::size_t failures = 0;
  for (const auto& [name, ns] : operation.namespaces) failures += ns.failed_names.size();
  return operation.readable.empty() && failures >= kFailuresToOpen;
}

}  // namespace tidemark::collect
