#include "collect/namespace_timeouts.h"

#include <algorithm>

#include "model/names.h"

namespace tidemark::collect {

void NamespaceTimeouts::on_result(const pulsar::Route& route, const model::Exchange& exchange, Duration timeout,
                                  std::int64_t now_ms) {
  const auto topic = model::parse_topic(route.topic);
  if (!topic) return;
  auto& ns = namespaces_[route.ns];
  // The metadata of system topics stays readable.
  if (exchange.status == 200 && !model::is_system_topic(*topic)) {
    constexpr double kDecay = 0.998;  // halves in about 350 responses
    recent_timeouts_ *= kDecay;
    if (!ns.was_read) unreadable_ = std::max(0, unreadable_ - 1);
    ns = {.was_read = true};
  }
  if (exchange.status >= 502) ++ns.outages;
  // A late error is a timeout of the broker or of a proxy.
  const bool timed_out = exchange.timed_out || (exchange.status >= 500 && exchange.took >= timeout / 10);
  if (!timed_out) return;
  ++recent_timeouts_;
  // In a shared queue, a request that goes to a topic's owner says nothing about the topics of other owners.
  const bool depends_on_owner = route.endpoint != pulsar::Endpoint::kInternalInfo && !model::is_system_topic(*topic);
  if (mixes_brokers_ && depends_on_owner) return;
  if (exchange.took > Duration{now_ms - ns.timed_out_ms}) return;
  ns.timed_out_ms = now_ms;
  if (++ns.timeouts == 1 && !ns.was_read) ++unreadable_;
}

bool NamespaceTimeouts::needs_probe(const std::string& ns) const {
  const bool has_hung_broker = mixes_brokers_ && recent_timeouts_ > 1;
  return has_hung_broker || (unreadable_ > 0 && !find(ns).was_read);
}

bool NamespaceTimeouts::has_given_up(const std::string& ns) const {
  constexpr int kMaxOutages = 40;     // about 15 seconds, and less than Pacer allows for the whole queue
  constexpr int kMaxUnreadable = 10;  // Their probes take as long as one request timeout.
  const auto known = find(ns);
  if (known.outages >= kMaxOutages) return true;
  if (known.was_read) return known.timeouts >= 3;  // One broken topic causes two timeouts.
  // Behind a proxy, the first timeout may only mean that the owner of __change_events hangs.
  return known.timeouts > (mixes_brokers_ ? 1 : 0) || unreadable_ >= kMaxUnreadable;
}

NamespaceTimeouts::Namespace NamespaceTimeouts::find(const std::string& ns) const {
  const auto known = namespaces_.find(ns);
  return known == namespaces_.end() ? Namespace{} : known->second;
}

}  // namespace tidemark::collect
