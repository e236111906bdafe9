#include "poller/inventory/broker_health.h"

#include <algorithm>
#include <utility>

#include "base/log.h"
#include "base/text/escape.h"

namespace tidemark::inventory {
namespace {

// For how many polls a broker gets no per-topic requests after it unloads or reloads many topics.
constexpr int kPausedPolls = 2;
// How long a broker restart is assumed to take at most. After a longer gap between two polls, a restart is probably
// over, so reloaded topics are no reason to pause requests to the broker.
constexpr Duration kMaxRestartTime = std::chrono::minutes{10};

// Returns true if `count` exceeds both 1 and `percent` percent of `topics`.
bool exceeds_percent(std::int64_t count, std::int64_t topics, int percent) {
  return count > std::max<std::int64_t>(1, topics * percent / 100);
}

void log_broker_state_change(const std::string& broker, const char* state) {
  log::debug("poll", "Broker state changed. broker=" + formats::escape_unprintable(broker) + " state=" + state);
}

}  // namespace

void BrokerHealth::begin_poll(TimeMs now) {
  is_last_poll_recent_ = Duration{now - std::exchange(now_, now)} <= kMaxRestartTime;
  for (auto& [name, broker] : brokers_) {
    broker.poll = {};
    if (broker.paused_polls_left > 0) {
      broker.paused_polls_left = is_last_poll_recent_ ? broker.paused_polls_left - 1 : 0;
      if (broker.paused_polls_left == 0) log_broker_state_change(name, "resumed");
    }
    broker.latency.begin_poll(now);
  }
}

void BrokerHealth::end_stats(const std::string& name, const std::optional<Error>& error,
                             const pulsar::SkippedTopics& skipped, Duration settle_time) {
  has_stats_ = true;
  auto& broker = brokers_[name];
  auto& poll = broker.poll;
  poll.topics += std::ssize(skipped.names);
  // A malformed response counts as coming from the broker only if it contains at least one topic. Otherwise another
  // service may be listening on the broker's port.
  const bool invalid = error && (error->code() == Errc::kMalformed || error->code() == Errc::kTruncated);
  poll.reachable = !error || (invalid && poll.topics + skipped.count > 0);
  poll.partial = skipped.count > 0;
  poll.finished = !error || poll.partial;
  poll.problem = error ? error->text() : std::string{};
  if (poll.reachable) reached_ms_ = now_;
  if (!poll.finished) return;

  // A restart can look like mass topic deletion: a broker unloads its topics before it stops, and its stats are empty
  // for up to a minute after it starts.
  const bool depleted = poll.topics == 0 || 2 * poll.topics < broker.last_trusted_topic_count;
  broker.lacks_most_topics_since_ms = true_since(broker.lacks_most_topics_since_ms, depleted, now_);
  poll.trusted = !depleted || now_ - *broker.lacks_most_topics_since_ms >= settle_time.count();
  poll.complete = poll.trusted && skipped.has_all_names();
  poll.topic_count_dropped =
      exceeds_percent(broker.last_trusted_topic_count - poll.topics, broker.last_trusted_topic_count, 10);
  if (poll.trusted) broker.last_trusted_topic_count = poll.topics;
  if (!poll.trusted) poll.problem = "broker stats are empty or lack most topics; the broker may be restarting";
}

void BrokerHealth::pause_unstable_brokers() {
  for (auto& [name, broker] : brokers_) {
    const auto& poll = broker.poll;
    if (poll.trusted == broker.degraded_since_ms.has_value())
      log_broker_state_change(name, poll.trusted ? "healthy" : "degraded");
    broker.degraded_since_ms = true_since(broker.degraded_since_ms, !poll.trusted, now_);
    const bool moving_topics =
        poll.topic_count_dropped || (is_last_poll_recent_ && exceeds_percent(poll.reloads, poll.topics, 1));
    if (poll.finished && moving_topics && std::exchange(broker.paused_polls_left, kPausedPolls) == 0)
      log_broker_state_change(name, "paused");
  }
}

void BrokerHealth::record_timing(const model::Exchange& exchange, bool may_be_large) {
  const auto broker = brokers_.find(exchange.name);
  if (exchange.target != model::Target::kBroker || broker == brokers_.end()) return;
  if (exchange.timed_out) return broker->second.latency.add_timeout();
  if (!may_be_large && exchange.took && exchange.status != 0) broker->second.latency.add(now_, *exchange.took);
}

void BrokerHealth::retain(const std::vector<std::string>& names) {
  std::erase_if(brokers_, [&](const auto& item) { return std::ranges::count(names, item.first) == 0; });
}

bool BrokerHealth::are_topic_requests_paused(const std::string& broker) const {
  const auto found = brokers_.find(broker);
  return found != brokers_.end() && found->second.paused_polls_left > 0;
}

bool BrokerHealth::stats_complete() const {
  return !brokers_.empty() && std::ranges::all_of(brokers_, [](const auto& item) { return item.second.poll.complete; });
}

bool BrokerHealth::all_stats_empty() const {
  return std::ranges::all_of(brokers_, [](const auto& item) { return item.second.poll.is_empty(); });
}

bool BrokerHealth::has_large_stats_response(const std::string& broker) const {
  constexpr std::int64_t kMaxSmallTopics = 1000;  // a few megabytes
  const auto found = brokers_.find(broker);
  return found != brokers_.end() && found->second.poll.topics > kMaxSmallTopics;
}

bool BrokerHealth::has_empty_stats(const std::string& broker) const {
  const auto found = brokers_.find(broker);
  return found != brokers_.end() && found->second.poll.is_empty();
}

void BrokerHealth::confirm_empty_stats(const std::string& broker) {
  auto& poll = brokers_[broker].poll;
  poll.trusted = poll.complete = true;
  poll.problem.clear();
}

bool BrokerHealth::stats_complete_except_empty_brokers() const {
  return !brokers_.empty() && !stats_complete() && std::ranges::all_of(brokers_, [](const auto& item) {
    return item.second.poll.complete || (item.second.poll.is_empty() && item.second.last_trusted_topic_count == 0);
  });
}

std::vector<model::BrokerView> BrokerHealth::views(const topics::ClockOffset& clocks) const {
  std::vector<model::BrokerView> views;
  for (const auto& [name, broker] : brokers_) {
    const auto& poll = broker.poll;
    views.push_back({name, poll.reachable, !poll.complete || poll.partial, poll.problem, poll.topics,
                     broker.latency.p90(), broker.latency.timeouts(), clocks.broker_offset(name),
                     broker.degraded_since_ms, broker.latency.median_of_poll(now_)});
  }
  return views;
}

}  // namespace tidemark::inventory
