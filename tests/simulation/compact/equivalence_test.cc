// The daemon skips healthy topics; see detector::HealthyTopics. After every poll, its states, findings, ages and cursor
// histories must be the same as if it evaluated everything, and its totals must be within 1%.
#include <algorithm>
#include <array>
#include <filesystem>
#include <optional>

#include "detector/forecast/publish_history.h"
#include "poller/recording.h"
#include "sim/random.h"
#include "simulation/compact/twin_pipelines.h"
#include "support/rare_scenarios.h"
#include "support/virtual_clock.h"

namespace equivalence_test {

using namespace tidemark;
using namespace std::chrono_literals;
using testing::TwinPipelines;

namespace {

constexpr TimeMs kStart = 1'790'000'040'000;
constexpr const char* kUndisturbedTopic = "persistent://busy/a/undisturbed";  // affected only by faults
constexpr std::array kBusyTopics{"persistent://busy/a/always", "persistent://busy/a/bursts",
                                 "persistent://busy/a/markers"};
// They have a connected producer, and are too small to be inspected for their size.
constexpr std::array kSteadyTopics{"persistent://busy/b/p-partition-0", "persistent://busy/b/p-partition-1",
                                   "persistent://busy/b/steady", "persistent://busy/c/steady"};
constexpr const char* kLeakingTopic = "persistent://leak/a/leaking";  // no random policy limits its namespace
constexpr const char* kRetiredTopic = "persistent://busy/a/retired";

// With kFilling, Tidemark reads the bookies, a leak fills their disks, and all namespaces have a retention policy.
enum class Disks { kUnread, kFilling };

// Idle and busy topics that are disturbed at random, so that they keep entering and leaving the skipped state. The
// thresholds are short, so that every timer expires many times.
class Simulation {
 public:
  Simulation(std::uint64_t seed, const sim::Scenarios& scenarios, Disks disks = Disks::kUnread)
      : disks_(disks),
        random_(sim::mix(seed)),
        cluster_(cluster_options(seed, scenarios, disks), clock_),
        twins_(inventory_options(seed)) {
    twins_.thresholds.abandoned_after = 1h;
    twins_.thresholds.stuck_after = 6min;
    world_.ns("idle/a");
    world_.ns("idle/b");
    world_.create_partitioned("persistent://idle/a/p", 3);
    for (const auto* name :
         {"a/p-partition-0", "a/p-partition-1", "a/p-partition-1-DLQ", "a/p-partition-2", "a/t", "b/t", "b/u", "b/v"})
      create(topics_.emplace_back(std::string("persistent://idle/") + name));
    world_.ns("busy/a");
    for (const auto* name : kBusyTopics) create(topics_.emplace_back(name));
    create(kUndisturbedTopic);
    world_.ns("busy/b");
    world_.ns("busy/c").retention = sim::RetentionPolicy{.minutes = 600, .megabytes = -1};
    world_.create_partitioned("persistent://busy/b/p", 2);
    for (const auto* name : kSteadyTopics) create(topics_.emplace_back(name));
    if (disks_ == Disks::kFilling) set_up_filling_disks();
  }

  void run(int polls) {
    std::size_t idle = 0;
    int busy = 0;
    int in_flight = 0;
    std::size_t findings = 0;
    int polls_with_fill_date = 0;
    int polls_with_publish_sample = 0;
    for (int poll = 0; poll < polls; ++poll) {
      clock_.advance(1min + Duration{random_.between(0, 2000)});
      cluster_.faults().clear();
      if (random_.fraction() < 0.08) inject_fault();
      add_traffic(poll);
      if (disks_ == Disks::kFilling) fill_disks(poll);
      cluster_.advance_to(clock_.now());
      add_messages_in_flight();
      if (random_.fraction() < 0.3) disturb(topics_[random_.next() % topics_.size()]);
      twins_.poll(cluster_, clock_.now() + skew_ms_);
      twins_.require_same_results();
      const results::Evaluation& evaluation = twins_.compact.evaluation;
      idle += evaluation.carried_topics;
      for (const topics::TopicRecord* record : twins_.compact.history.table().sorted()) {
        if (!record->carry_over.is_healthy || record->rate_in == 0) continue;
        if (record->result.unpack_view().broker_stats_at_ms == evaluation.at_ms) continue;
        ++busy;
        if (record->backlog_seconds > 0) ++in_flight;
      }
      findings += evaluation.findings.size();
      const auto has_fill_date = [](const results::DiskForecast& disk) { return disk.full_ms.has_value(); };
      if (std::ranges::any_of(evaluation.disks, has_fill_date)) ++polls_with_fill_date;
      const auto published =
          detector::publish_history(twins_.compact.history.series(), kLeakingTopic, evaluation.at_ms);
      if (!published.empty()) ++polls_with_publish_sample;
    }
    // The comparison proves nothing unless all paths were taken often.
    CHECK(idle > static_cast<std::size_t>(polls) / 2);
    CHECK(busy > polls / 4);
    CHECK(in_flight > polls / 20);
    CHECK(findings > static_cast<std::size_t>(polls) / 10);
    if (disks_ == Disks::kUnread) return;
    CHECK(polls_with_fill_date > polls / 10);
    CHECK(polls_with_publish_sample > polls / 10);
  }

 private:
  static sim::ClusterOptions cluster_options(std::uint64_t seed, const sim::Scenarios& scenarios, Disks disks) {
    sim::ClusterOptions options;
    options.world.seed = seed;
    options.world.start_ms = kStart;
    options.scenarios = scenarios;
    if (disks == Disks::kUnread) return options;
    // The publish history is recorded for topics that hold 0.1% of the disks, which is about 3 MB here.
    for (sim::BookieOptions& bookie : options.world.bookies) bookie.capacity_bytes = std::int64_t{1} << 30;
    return options;
  }

  inventory::Options inventory_options(std::uint64_t seed) const {
    inventory::Options options;
    options.seed = cluster_.broker_names().front();
    options.abandoned_after = 1h;
    options.stuck_after = 6min;
    // Sampling one topic per poll would leave no idle periods in a small cluster.
    options.healthy_sample_ratio = seed % 2 == 0 && world_.topics().size() > 20 ? 0.001 : 0;
    return options;
  }

  void connect(sim::Topic& topic, const char* subscription, sim::AckMode mode = sim::AckMode::kAll) {
    if (topic.find(subscription) == nullptr)
      topic.subscribe(subscription, sim::SubscriptionType::kShared, sim::Start::kLatest, world_.now());
    disconnect(topic, subscription);
    topic.connect(subscription, {.name = "consumer", .address = "/10.0.0.1:5000", .ack_mode = mode}, world_.now());
  }

  void disconnect(sim::Topic& topic, const char* subscription) {
    const auto* found = topic.find(subscription);
    if (found != nullptr && !found->consumers.empty()) topic.disconnect(subscription, "consumer", world_.now());
  }

  void create(const std::string& name) {
    auto& topic = world_.find(name) != nullptr ? *world_.find(name) : world_.create_topic(name);
    connect(topic, "first");
    connect(topic, "second");
    if (std::ranges::count(kSteadyTopics, name) > 0 && topic.publishers().empty())
      topic.add_publisher("producer", "/10.0.0.2:5000", {.per_minute = 30, .entry_bytes = 48}, world_.now());
  }

  void set_up_filling_disks() {
    twins_.reads_bookies = true;
    twins_.thresholds.disk_window = 2h;
    for (const char* name : {"idle/a", "idle/b", "busy/a", "leak/a"})
      world_.ns(name).retention = sim::RetentionPolicy{.minutes = 30, .megabytes = -1};
    create(kRetiredTopic);
    create(kLeakingTopic);
    disconnect(*world_.find(kLeakingTopic), "first");
  }

  // The retired topic gets a publish history and then loses its traffic, so that the history expires while it is idle.
  void fill_disks(int poll) {
    const TimeMs now = world_.now();
    world_.find(kLeakingTopic)->publish(/*entries=*/10000, /*entry_bytes=*/100, now, now);
    if (poll <= 50) world_.find(kRetiredTopic)->publish(/*entries=*/2000, /*entry_bytes=*/100, now, now);
  }

  void add_traffic(int poll) {
    const auto now = world_.now();
    const auto& [always, bursts, markers] = kBusyTopics;
    for (const auto* name : {always, bursts, kUndisturbedTopic}) {
      auto* topic = world_.find(name);
      // A topic with more than 1 MiB of acknowledged data is inspected.
      const auto entry_bytes = name == kUndisturbedTopic ? 1 : 1024;
      if (topic != nullptr && (name != bursts || random_.fraction() < 0.3))
        topic->publish(random_.between(1, 500), entry_bytes, now, now);
    }
    // Storage that grows without producers is a finding after 30 minutes.
    auto* growing = world_.find(markers);
    if (growing != nullptr && growing->loaded() && poll % 100 < 70) growing->write_markers(10, 100, now, now);
  }

  void add_messages_in_flight() {
    for (const char* name : kSteadyTopics) {
      sim::Topic* topic = world_.find(name);
      if (topic != nullptr && random_.fraction() < 0.5)
        topic->publish(/*entries=*/2, /*entry_bytes=*/48, world_.now(), world_.now());
    }
  }

  void disturb(const std::string& name) {
    auto* topic = world_.find(name);
    if (topic == nullptr) return create(name);
    const auto now = world_.now();
    const auto publish = [&] { topic->publish(random_.between(1, 500), 1024, now, now); };
    auto& policies = world_.ns(topic->ns());
    switch (random_.next() % 20) {
      case 0:
        return publish();
      case 1:
        disconnect(*topic, "first");
        return publish();
      case 2:
        return disconnect(*topic, "second");
      case 3:
        connect(*topic, "first", sim::AckMode::kNone);
        return publish();
      case 4:
        disconnect(*topic, "first");
        disconnect(*topic, "second");
        return world_.unload(*topic);
      case 5:
        return world_.move_bundle(*topic, random_.next() % 2);
      case 6:
        if (topic->find("second") != nullptr) topic->unsubscribe("second", now);
        return;
      case 7:
        return world_.delete_topic(name);
      case 8:
        policies.ttl_seconds = random_.between(0, 1) * 1800;
        return;
      case 9:
        policies.properties["owner"] = std::to_string(random_.next() % 3);
        return;
      case 10:
        policies.quota_bytes = random_.between(1, 50) * 1'000'000;
        return;
      case 11:
        topic->find("first")->replicated = random_.fraction() < 0.5;
        return;
      case 12:
        if (topic->loaded()) topic->write_markers(10, 100, now, now);
        return;
      default:
        return create(name);
    }
  }

  void inject_fault() {
    test::FaultRule rule;
    switch (random_.next() % 7) {
      case 0:
        return clock_.advance(std::chrono::minutes{random_.between(1, 90)});  // Tidemark misses polls.
      case 1:
        skew_ms_ += random_.between(-20'000, 200'000);
        return;
      case 2:
        world_.stop_broker(1, /*graceful=*/false);
        return world_.start_broker(1);
      case 3:
        rule.name = cluster_.broker_names().back();
        break;
      case 4:
        rule.kind = test::FaultKind::kTruncated;
        rule.probability = 0.5;
        break;
      case 5:
        rule.status = 500;
        rule.path_contains = "/admin/v2/persistent/";
        break;
      default:
        break;  // Every request fails.
    }
    cluster_.faults().add(rule);
  }

  Disks disks_;
  sim::Random random_;
  test::VirtualClock clock_{kStart};
  test::FaultyCluster cluster_;
  sim::World& world_ = cluster_.world();
  TwinPipelines twins_;
  std::vector<std::string> topics_;
  TimeMs skew_ms_ = 0;
};

void compare_on_recording(const std::string& path) {
  INFO(path);
  inventory::Options options;
  options.replay = true;
  TwinPipelines twins(options);
  OptionalTime poll_ms;
  const auto end_poll = [&] {
    twins.end_poll();
    twins.require_same_results();
  };
  const auto on_head = [&](const recording::RecordingHead& head) -> Result<void> {
    twins.ingest({0, model::Target::kBroker, "recording", "/admin/v2/brokers/version", 200, head.version});
    return {};
  };
  const auto on_exchange = [&](const model::Exchange& exchange) -> Result<bool> {
    if (poll_ms != exchange.at_ms) {
      if (poll_ms) end_poll();
      poll_ms = exchange.at_ms;
      twins.begin_poll(exchange.at_ms);
    }
    twins.ingest(exchange);
    return true;
  };
  REQUIRE(recording::RecordingReader::read_file(path, on_head, on_exchange).has_value());
  end_poll();
}

}  // namespace

TEST_CASE("compact evaluation equals full evaluation on every recording") {
  int recordings = 0;
  for (const auto& file :
       std::filesystem::recursive_directory_iterator(TIDEMARK_SOURCE_DIR "/tests/integration/cases")) {
    if (file.path().extension() != ".ndjson") continue;
    compare_on_recording(file.path());
    ++recordings;
  }
  CHECK(recordings > 50);
}

TEST_CASE("compact evaluation equals full evaluation under faults") { Simulation(1, sim::Scenarios::none()).run(200); }

TEST_CASE("compact evaluation equals full evaluation with bookies and a retention policy") {
  Simulation(3, sim::Scenarios::none(), Disks::kFilling).run(250);
}

TEST_CASE("compact evaluation equals full evaluation for many seeds and all workloads", "[.][long][slow]") {
  for (std::uint64_t seed = 1; seed <= 42; ++seed) {
    DYNAMIC_SECTION("seed " << seed) {
      Simulation(seed, seed <= 40 ? sim::Scenarios::none() : sim::all_scenarios()).run(1000);
    }
  }
}

}  // namespace equivalence_test
