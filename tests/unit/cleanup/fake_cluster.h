#pragma once
// An in-memory admin API for the tests of lib/cleanup/apply. Its clock advances only when a test says so.

#include <algorithm>
#include <boost/asio/io_context.hpp>
#include <boost/asio/steady_timer.hpp>
#include <filesystem>
#include <functional>
#include <map>
#include <string>
#include <vector>

#include "cleanup/admin_api.h"
#include "unit/builders/times.h"

namespace tidemark::testing {

inline const std::string kOrders = "persistent://acme/shop/orders";
inline const std::string kScalableOrders = "topic://acme/shop/orders";

// Times are on the brokers' clock. 0 means that the broker reports none.
struct FakeSubscription {
  std::string name;
  std::optional<model::Position> mark_delete;
  int consumers = 0;
  TimeMs created_ms = 0;
  TimeMs flow_ms = 0;
  TimeMs advanced_ms = 0;
  TimeMs expired_ms = 0;
  std::int64_t expired_messages = 0;
  std::optional<std::int64_t> backlog_counter = {};  // replaces the number that follows from the position
  std::int64_t delayed_messages = 0;
  std::string acknowledged_ranges = {};  // such as "(10:85..10:86]"
  model::Position cursor_ledger = {.ledger_id = 5, .entry_id = 3};
  std::string type = "Shared";
  std::string properties = "{}";
  bool is_durable = true;
  bool is_replicated = false;
};

// A partition, a non-partitioned topic, or the only segment of a scalable topic.
struct FakeTopic {
  // The subscription must exist.
  FakeSubscription& operator[](std::string_view subscription);
  bool has(std::string_view subscription) const;
  // Appends entries of FakeCluster::kEntryBytes to the open ledger.
  void publish(std::int64_t entries);
  model::Position last_confirmed() const;
  std::int64_t backlog_entries(const FakeSubscription& subscription) const;

  std::string name;
  TimeMs created_ms = 0;
  TimeMs loaded_ms = 0;
  std::vector<model::Ledger> ledgers;  // the last one is open
  std::vector<FakeSubscription> subscriptions;
  bool is_unloaded = false;  // until its statistics are requested
};

class FakeCluster final : public cleanup::AdminApi {
 public:
  static constexpr std::int64_t kEntryBytes = 10;
  static constexpr std::int64_t kLedgerBytes = 100 * kEntryBytes;

  // `ahead` is the brokers' clock minus the local clock.
  explicit FakeCluster(Duration ahead = {});

  // Returns a time on the brokers' clock.
  TimeMs ago(TimeMs age_ms) const { return broker_now_ms_ - age_ms; }

  // Adds a topic with the closed ledgers 10 to 19, and the empty ledger 20. Each ledger has 100 entries. They were
  // closed a day apart, the last one two days ago. The subscription "live" has a consumer and no backlog.
  FakeTopic& add_topic(const std::string& name);
  // Returns a subscription at 10:19 that was last used 30 days ago.
  FakeSubscription abandoned(std::string name) const;
  // Returns a plan entry that was written a day ago for the subscription as it is now, on all partitions of `topic`.
  plan::PlannedRemoval plan_removal(const std::string& topic, const std::string& subscription);

  // Replaces the response to each GET request whose path, without its query, ends in `suffix`.
  void respond(const std::string& suffix, std::string body);
  void fail(const std::string& suffix, int status);
  // Like a broker, refuses to delete a subscription that has a consumer.
  cleanup::Reply send_delete(const std::string& path);
  // Runs `work`, which must not throw, and meanwhile ends the delays in order. Only then may there be delays.
  void with_delays(const std::function<void()>& work);
  // Lets the other requests advance by this many steps. The clock stands still.
  void wait_steps(int steps);
  std::size_t count_requests(std::string_view suffix) const;

  std::int64_t delayed_request_count(std::string_view /*topic*/) const override { return delayed_requests; }
  std::size_t request_limit() override { return max_requests; }
  std::int64_t suspension_count() override { return suspensions; }
  std::chrono::steady_clock::time_point now() const override { return steady_now; }
  cleanup::Get async_get() override;
  void sleep_until(std::chrono::steady_clock::time_point time) override { steady_now = std::max(steady_now, time); }
  cleanup::Scheduler& scheduler() override { return scheduler_; }
  Result<std::string> broker_metric(const std::string& broker, std::string_view name) override;

  std::map<std::string, FakeTopic> topics;
  std::map<std::string, std::string> configuration;
  std::map<std::string, cleanup::Reply> replies;  // see respond()
  bool has_metrics = true;
  std::size_t max_requests = cleanup::kTopicsAtOnce;  // 1 makes a cleanup handle one topic at a time
  std::vector<std::string> removed;                   // the local name of the topic, a space, and the subscription
  std::function<void(const std::string& path)> before_get = [](const std::string& /*path*/) {};
  // How many steps a GET request takes to reach the cluster, and its response to come back.
  std::function<int()> choose_delay = [] { return 0; };
  std::int64_t delayed_requests = 0;
  std::int64_t suspensions = 0;
  std::chrono::steady_clock::time_point steady_now{std::chrono::hours{1}};

 private:
  boost::asio::awaitable<cleanup::Reply> delayed_reply_to(std::string path);
  boost::asio::awaitable<void> pass_steps(int steps);
  cleanup::Reply reply_to(const std::string& path);

  TimeMs broker_now_ms_;
  std::vector<std::string> requests_;
  std::int64_t step_ = 0;
  std::multimap<std::int64_t, boost::asio::steady_timer*> in_flight_;  // by the step at which the delay ends
  boost::asio::io_context io_;
  cleanup::Scheduler scheduler_{io_};
};

// An empty folder that is deleted with this object. Only one may exist at a time.
struct TemporaryFolder {
  TemporaryFolder();
  TemporaryFolder(const TemporaryFolder&) = delete;
  TemporaryFolder& operator=(const TemporaryFolder&) = delete;
  ~TemporaryFolder() { std::filesystem::remove_all(path); }

  std::filesystem::path path;
};

// Returns a failed response with this HTTP status.
cleanup::Reply failed_reply(int status);

}  // namespace tidemark::testing
