#pragma once
// Runs the real AdminClient and Dispatcher against simulated brokers, on a virtual clock.

#include <algorithm>
#include <boost/asio/io_context.hpp>
#include <boost/asio/redirect_error.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <deque>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "http/spawn.h"
#include "poller/collect/dispatcher.h"
#include "support/catch.h"

namespace tidemark::testing {

inline constexpr Duration kRequestTimeout = std::chrono::seconds{30};
inline constexpr Duration kHangs = std::chrono::hours{24};

struct SimulatedTopic {
  std::string name = "t";  // SimulatedCluster::add() appends a number
  std::string ns = "shop";
  std::string broker = "broker-0";
  Duration latency{5};
  int status = 200;
  int unavailable_responses = 0;  // number of HTTP 503 responses before the topic responds with `status`

  int attempts = 0;  // requests for this topic, excluding health checks
  bool was_read = false;

  bool is_readable() const { return status == 200 && latency < kRequestTimeout; }
};

// A period in which no topic can be read. Times count from the start of the simulation.
struct Stall {
  Duration start{0};
  Duration length{0};
  int status = 0;               // HTTP status of every response; 0 makes requests hang until the stall ends
  bool freezes_broker = false;  // if false, version requests still succeed during the stall
};

class SimulatedCluster final : public collect::Transport {
 public:
  void add(int count, const SimulatedTopic& like) {
    for (int i = 0; i < count; ++i) {
      auto& topic = topics.emplace_back(like);
      topic.name = "persistent://acme/" + like.ns + "/" + like.name + std::to_string(topics.size());
      by_name_[topic.name] = &topic;
    }
  }

  // Requests the broker stats, and then reads every topic, in order. Returns how long that took.
  Duration scan() {
    std::vector<collect::Job> jobs;
    for (auto& topic : topics)
      jobs.push_back({{topic.broker, queue_kind}, topic.ns, [this, &topic] { return read(&topic); }});
    std::set<std::string> brokers;
    for (const auto& topic : topics) brokers.insert(topic.broker);
    for (const auto& broker : brokers) run(read_broker_stats(broker));
    requests = 0;
    collect::Dispatcher dispatcher(io_.get_executor(), client, observer_);
    return run(dispatcher.run(std::move(jobs)));
  }

  // Runs `work` and returns the simulated time that it took. The clock advances whenever every coroutine sleeps.
  Duration run(boost::asio::awaitable<void> work) {
    const auto start = elapsed_;
    async::Tasks tasks(io_.get_executor());
    tasks.spawn("simulation", std::move(work));
    io_.restart();
    for (io_.poll(); tasks.running() > 0; io_.poll()) {
      if (sleepers_.empty() || elapsed_ > kHangs) FAIL("the requests never end");
      const auto next = sleepers_.extract(sleepers_.begin());
      elapsed_ = next.key();
      next.mapped()->cancel();
    }
    return elapsed_ - start;
  }

  std::ptrdiff_t missed() const {
    return std::ranges::count_if(topics, [](const auto& topic) { return topic.is_readable() && !topic.was_read; });
  }

  urls::Origin origin_of(const inventory::Request& request) const override {
    return {/*tls_in=*/false, request.name, 8080};
  }
  bool allows_redirect(const inventory::Request& /*request*/, const urls::Origin& /*target*/) const override {
    return false;
  }
  std::optional<std::size_t> broker_count_behind_url() const override { return std::nullopt; }
  collect::Instant now() const override { return collect::Instant{std::chrono::hours{1000} + elapsed_}; }

  boost::asio::awaitable<bool> sleep_for(Duration length) override {
    boost::asio::steady_timer timer(io_, boost::asio::steady_timer::time_point::max());
    sleepers_.emplace(elapsed_ + length, &timer);
    boost::system::error_code cancelled;
    co_await timer.async_wait(boost::asio::redirect_error(boost::asio::use_awaitable, cancelled));
    co_return true;
  }

  boost::asio::awaitable<collect::Attempt> send(inventory::Request request, collect::AttemptOptions options,
                                                http::BodySink /*sink*/) override {
    ++requests;
    most_in_flight = std::max(most_in_flight, ++in_flight_);
    const auto answer = answer_to(request);
    const auto timeout = std::min(kRequestTimeout, options.timeout.value_or(kRequestTimeout));
    co_await sleep_for(std::min(answer.latency, timeout));
    --in_flight_;
    http::Head head;
    head.status = answer.status;
    head.reason = R"({"reason":"Internal error"})";
    collect::Attempt attempt{head, options.server};
    if (answer.latency > timeout) attempt.head = Error{Errc::kTimeout, "timed out"};
    co_return attempt;
  }

  std::deque<SimulatedTopic> topics;
  std::vector<Stall> stalls;
  // With kStats, a scan requests each topic's internalStats instead of its internal-info.
  collect::QueueKind queue_kind = collect::QueueKind::kMetadata;
  int max_per_second = 1'000'000;  // per broker; further requests get HTTP 429
  Duration latency_without_topic{1};
  // Added to the latency of every topic.
  std::function<Duration(Duration elapsed, int in_flight)> overload = [](Duration, int) { return Duration{0}; };

  int requests = 0;
  int rejections = 0;
  int most_in_flight = 0;
  struct Sent {
    Duration at;
    bool is_retry;
  };
  std::vector<Sent> attempts;  // all topic requests, excluding health checks

 private:
  struct Answer {
    int status;
    Duration latency;
  };

  Answer answer_to(const inventory::Request& request) {
    if (++per_second_[{request.name, elapsed_.count() / 1000}] > max_per_second) {
      ++rejections;
      return {429, Duration{1}};
    }
    Answer answer{200, latency_without_topic};
    if (!request.topic.empty()) {
      auto& topic = *by_name_.at(request.topic);
      answer = {topic.status, topic.latency + overload(elapsed_, in_flight_)};
      if (topic.unavailable_responses-- > 0) answer = {503, Duration{2}};
    }
    for (const auto& stall : stalls) {
      const auto end = stall.start + stall.length;
      const bool is_spared = request.endpoint == pulsar::Endpoint::kVersion && !stall.freezes_broker;
      if (elapsed_ < stall.start || elapsed_ >= end || is_spared) continue;
      if (stall.status != 0) return {stall.status, Duration{2}};
      answer.latency += end - elapsed_;
    }
    return answer;
  }

  boost::asio::awaitable<void> read_broker_stats(std::string broker) {
    collect::Call call;
    call.request.endpoint = pulsar::Endpoint::kBrokerStats;
    call.request.name = call.queue.server = broker;
    co_await client.send(call);
  }

  boost::asio::awaitable<collect::JobStatus> read(SimulatedTopic* topic) {
    const bool reads_stats = queue_kind == collect::QueueKind::kStats;
    const auto endpoint = reads_stats ? pulsar::Endpoint::kInternalStats : pulsar::Endpoint::kInternalInfo;
    collect::Call call;
    call.request = inventory::topic_request(endpoint, topic->broker, topic->name);
    call.queue = {topic->broker, queue_kind};
    call.on_attempt = [this, topic] { attempts.push_back({elapsed_, topic->attempts++ > 0}); };
    const auto response = co_await client.send(call);
    topic->was_read = response.attempt.status() == 200;
    const bool is_postponed = response.delivery == collect::Delivery::kPostponed;
    co_return is_postponed ? collect::JobStatus::kPostponed : collect::JobStatus::kDone;
  }

  boost::asio::io_context io_{1};
  collect::Observer observer_;
  Duration elapsed_{0};
  std::multimap<Duration, boost::asio::steady_timer*> sleepers_;
  std::map<std::string, SimulatedTopic*> by_name_;
  std::map<std::pair<std::string, std::int64_t>, int> per_second_;
  int in_flight_ = 0;

 public:
  // Has the default settings of a scan.
  collect::AdminClient client{
      *this, observer_, kRequestTimeout, {.stats_in_flight = 2, .stats_per_second = 500, .metadata_per_second = 500}};
};

}  // namespace tidemark::testing
