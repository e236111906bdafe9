#pragma once
// Helpers that map JSON fields to struct members, shared by the Pulsar response decoders. Internal to this module.

#include <optional>

#include "base/json/shape.h"
#include "base/time.h"
#include "base/url.h"
#include "model/ledgers.h"
#include "model/names.h"
#include "model/position.h"
#include "model/subscription_load.h"
#include "pulsar/broker_stats.h"

namespace tidemark::pulsar {

// Reads an ISO 8601 string with a UTC offset. A broker formats a missing date as the start of 1970, which is unknown.
inline OptionalTime as_iso8601_time(const formats::Scalar& value) {
  const std::optional<std::string_view> text = value.as_text();
  const OptionalTime at = text ? parse_iso8601(*text) : std::nullopt;
  return at ? from_reported_ms(*at) : std::nullopt;
}

// Sets a timestamp with as_iso8601_time().
template <auto Member, class T>
void set_iso8601_time(T& self, const formats::Scalar& value) {
  self.*Member = as_iso8601_time(value);
}

// Sets a position from a "ledgerId:entryId" string.
template <auto Member, class T>
void set_position(T& self, const formats::Scalar& value) {
  const auto text = value.as_text();
  self.*Member = text ? model::parse_position(*text) : std::nullopt;
}

// Cursor property that is 1 for a replicated subscription.
inline constexpr std::string_view kReplicatedProperty = "pulsar.replicated.subscription";

template <class Cursor>
void set_replicated(Cursor& self, const formats::Scalar& value) {
  self.replicated = value.as_integer() != 0;
}

// The ledger fields that internalStats and internal-info have in common.
inline formats::Shape<model::Ledger> ledger_shape() {
  using L = model::Ledger;
  return formats::Shape<L>().value<&L::id>("ledgerId").value<&L::entries>("entries").value<&L::bytes>("size");
}

// Never clears the flag, because the broker stats also set it for a blocked consumer, which may be decoded first.
template <class Subscription>
void set_blocked_if_true(Subscription& self, const formats::Scalar& value) {
  if (value.as_bool().value_or(false)) self.load.blocked_on_unacked = true;
}

// The subscription fields that the broker stats and the topic stats have in common. They are decoded into `S::load`.
template <class S>
formats::Shape<S> subscription_load_shape() {
  using L = model::SubscriptionLoad;
  formats::Shape<S> shape;
  shape.template value_in<&S::load, &L::rate_out>("msgRateOut");
  shape.template value_in<&S::load, &L::unacked_messages>("unackedMessages");
  shape.template set<set_blocked_if_true<S>>("blockedSubscriptionOnUnackedMsgs");
  return shape;
}

inline const formats::Shape<Replicator>& replicator_shape() {
  using R = Replicator;
  static const auto shape =
      formats::Shape<R>().value<&R::connected>("connected").value<&R::backlog_entries>("replicationBacklog");
  return shape;
}

// URL-decodes the cursor names in place.
template <class Cursors>
void url_decode_cursor_names(Cursors& cursors) {
  for (auto& cursor : cursors) cursor.name = urls::form_decode(cursor.name);
}

}  // namespace tidemark::pulsar
