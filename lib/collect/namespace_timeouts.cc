#include "collect/namespace_timeouts.h"

#include "model/names.h"

namespace tidemark::collect {

void NamespaceTimeouts::on_result(const pulsar::Route& route, const model::Exchange& exchange, Duration timeout) {
  const auto topic = model::parse_topic(route.topic);
  if (!topic) return;
  auto& ns = namespaces_[route.ns];
  // The metadata of system topics stays readable.
  if (exchange.status == 200 && !model::is_system_topic(*topic)) ns = {.was_read = true};
  // A late error is a timeout of the broker or of a proxy.
  const bool timed_out = exchange.timed_out || (exchange.status >= 500 && exchange.took >= timeout / 10);
  if (timed_out && ++ns.timeouts == 1 && !ns.was_read) ++unreadable_;
}

bool NamespaceTimeouts::has_given_up(const std::string& ns) const {
  constexpr int kMaxTimeouts = 3;     // One broken topic causes two.
  constexpr int kMaxUnreadable = 10;  // Their probes take as long as one request timeout.
  const auto known = find(ns);
  return known.was_read ? known.timeouts >= kMaxTimeouts : known.timeouts > 0 || unreadable_ >= kMaxUnreadable;
}

NamespaceTimeouts::Namespace NamespaceTimeouts::find(const std::string& ns) const {
  const auto known = namespaces_.find(ns);
  return known == namespaces_.end() ? Namespace{} : known->second;
}

}  // namespace tidemark::collect
