#include "poller/inventory/metadata_store_health.h"

#include <algorithm>
#include <array>
#include <utility>

namespace tidemark::inventory {
namespace {

using pulsar::Endpoint;

// One or two failing topics may be broken, or deleted since the broker last updated its stats.
constexpr std::size_t kFailedTopicsForOutage = 3;

bool names_lost_connection(const std::string& reason) {
  constexpr std::array kConnectionErrors{"ConnectionLoss", "SessionExpired", "Session expired"};
  const auto is_in_reason = [&](const char* error) { return reason.find(error) != std::string::npos; };
  return std::ranges::any_of(kConnectionErrors, is_in_reason);
}

}  // namespace

void MetadataStoreHealth::begin_poll(TimeMs now) {
  was_down_ = appears_down();
  previous_ = std::exchange(current_, {});
  now_ = now;
  if (!first_poll_ms_) first_poll_ms_ = now;
}

void MetadataStoreHealth::on_result(const model::Exchange& exchange, const pulsar::Route& route) {
  if (route.endpoint == Endpoint::kInternalInfo && exchange.status == 200) {
    info_read_ms_ = now_;
    failed_topics_.clear();
  }
  if (is_unexplained_info_error(exchange, route)) {
    current_.info_failed = true;
    if (failed_topics_.size() < kFailedTopicsForOutage) failed_topics_.insert(route.topic);
  }
  if (exchange.timed_out) {
    current_.timed_out = true;
    if (timeout_suggests_outage(route)) current_.store_failed = true;
  }
  if (names_lost_connection(exchange.reason)) current_.store_failed = true;
}

bool MetadataStoreHealth::appears_down() const {
  if (current_.store_failed) return true;
  if (!current_.info_failed || info_read_ms_ == now_) return false;
  const bool several_topics_fail = failed_topics_.size() >= kFailedTopicsForOutage;
  return was_down_ || several_topics_fail;
}

bool MetadataStoreHealth::needs_probe() const { return current_.has_failure() || previous_.has_failure(); }

Duration MetadataStoreHealth::time_since_read() const {
  const TimeMs since_ms = later_of(info_read_ms_, first_poll_ms_).value_or(now_);
  return Duration{now_ - since_ms};
}

const topics::TopicRecord* MetadataStoreHealth::find_loaded_topic(const std::string& name) const {
  const topics::TopicRecord* topic = topics_.find(name);
  const bool is_loaded = topic != nullptr && topic->broker_stats.at_ms == now_;
  return is_loaded ? topic : nullptr;
}

// Whether a timeout of this request suggests a metadata store outage. That holds for the list endpoints below, and for
// the internal-info of a loaded topic, which reads the store but no bookie. Brokers cache the lists, so internal-info
// usually times out first.
bool MetadataStoreHealth::timeout_suggests_outage(const pulsar::Route& route) const {
  constexpr std::array kListEndpoints{Endpoint::kClusters, Endpoint::kBrokers, Endpoint::kBookies, Endpoint::kTenants,
                                      Endpoint::kNamespaces};
  if (route.endpoint != Endpoint::kInternalInfo) return std::ranges::count(kListEndpoints, route.endpoint) > 0;
  const topics::TopicRecord* topic = find_loaded_topic(route.topic);
  if (topic == nullptr || bookies_.has_unwritable_bookie()) return false;
  // Do not suspect an outage if any topic's internal-info was read in this poll. If this topic's previous request
  // failed too, any successful read since then also rules out an outage.
  const OptionalTime requested_ms = topic->rare().info_schedule.requested_ms;
  const bool previous_request_failed = is_newer(requested_ms, topic->info.at_ms);
  const TimeMs since_ms = previous_request_failed ? *requested_ms : now_;
  return is_newer(since_ms, info_read_ms_);
}

// Whether internal-info failed for a topic that should exist. Once a broker's session with the metadata store has
// expired, internal-info fails at once, and with the same response as for a deleted topic (observed on 4.0.7).
bool MetadataStoreHealth::is_unexplained_info_error(const model::Exchange& exchange, const pulsar::Route& route) const {
  if (route.endpoint != Endpoint::kInternalInfo || exchange.status != 500) return false;
  if (!exchange.reason.empty()) return false;
  // Broker stats include a deleted topic until their next update, so the topic list must agree.
  const topics::TopicRecord* topic = find_loaded_topic(route.topic);
  if (topic == nullptr || topics_.is_missing_from_list(*topic)) return false;
  // Unwritable bookies cause such a response too. An unregistered one has probably lost its session as well.
  const bool bookies_explain_it = bookies_.has_unwritable_bookie() && !bookies_.has_unregistered_bookie();
  return !bookies_explain_it;
}

}  // namespace tidemark::inventory
