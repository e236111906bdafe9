// A process of the soak test: the simulated cluster or a daemon. Each line on stdin sets the simulated time in
// milliseconds, so that two daemons can poll the cluster at identical times. runner.py parses the output.
//
// Usage: simulate soak_node cluster --seed S --start MS
// Usage: simulate soak_node daemon URL --start MS [--set KEY=VALUE]...
#include <fmt/format.h>
#include <malloc.h>
#include <sys/resource.h>
#include <unistd.h>

#include <CLI/CLI.hpp>
#include <boost/asio/buffer.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/posix/stream_descriptor.hpp>
#include <boost/asio/read_until.hpp>
#include <charconv>
#include <cstdio>
#include <functional>
#include <iostream>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "base/log.h"
#include "daemon/cli/options.h"
#include "daemon/server/service.h"
#include "exporter/process_stats.h"
#include "report/json.h"
#include "sim/http_front.h"
#include "simulation/commands.h"
#include "support/rare_scenarios.h"
#include "support/test_cluster.h"
#include "support/virtual_clock.h"

namespace tidemark::soak {

namespace {

constexpr TimeMs kHour = 3600000;

TimeMs time_of(std::string_view text) {
  TimeMs at = 0;
  std::from_chars(text.data(), text.data() + text.size(), at);
  return at;
}

// Creates and deletes topics and subscriptions every hour. Also deletes abandoned subscriptions after ten days, so that
// the size of the cluster stays constant.
class Churn {
 public:
  explicit Churn(sim::SimulatedCluster& cluster) : cluster_(cluster), world_(cluster.world()) {
    world_.ns("churn/names");
    world_.create_topic(kPermanentTopic);
  }

  void advance() {
    for (const auto hour = world_.now() / kHour; next_ <= hour; ++next_) {
      if (next_ == 0) next_ = hour;
      run_hour(next_);
    }
  }

 private:
  void run_hour(std::int64_t hour) {
    const auto now = world_.now();
    auto& topic = world_.create_topic(topic_name(hour));
    topic.subscribe("reader", sim::SubscriptionType::kShared, sim::Start::kEarliest, now);
    topic.publish(100, 1024, now - 1, now);
    if (world_.find(topic_name(hour - 12)) != nullptr) world_.delete_topic(topic_name(hour - 12));
    auto& permanent = *world_.find(kPermanentTopic);
    if (!permanent.loaded()) permanent.load(now);
    for (const auto* prefix : {"tidy-", "left-"})
      permanent.subscribe(prefix + std::to_string(hour), sim::SubscriptionType::kShared, sim::Start::kLatest, now);
    permanent.publish(10, 1024, now - 1, now);
    drop(permanent, "tidy-" + std::to_string(hour - 3));
    drop(permanent, "left-" + std::to_string(hour - 24));
    if (hour % 24 == 0) clean_up();
  }

  void clean_up() const {
    for (const auto& truth : test::ground_truth(cluster_.world())) {
      auto* topic = world_.find(truth.topic);
      const bool old = truth.abandoned_since && world_.now() - *truth.abandoned_since > 240 * kHour;
      if (topic != nullptr && old) drop(*topic, truth.subscription);
    }
  }

  void drop(sim::Topic& topic, const std::string& subscription) const {
    if (topic.find(subscription) != nullptr) topic.unsubscribe(subscription, world_.now());
  }

  static std::string topic_name(std::int64_t hour) { return "persistent://churn/names/hour-" + std::to_string(hour); }

  static constexpr const char* kPermanentTopic = "persistent://churn/names/stays";
  sim::SimulatedCluster& cluster_;
  sim::World& world_;
  std::int64_t next_ = 0;
};

std::size_t subscriptions_in(const sim::World& world) {
  std::size_t count = 0;
  for (const auto* topic : world.topics()) count += topic->subscriptions().size();
  return count;
}

// Returns the topic, name and time of the last activity of every subscription, separated by spaces.
std::string true_activity(const sim::World& world) {
  std::string text;
  for (const auto* topic : world.topics()) {
    for (const auto& subscription : topic->subscriptions()) {
      const auto& activity = subscription->activity;
      const auto last_ms = std::max(
          {activity.disconnected_ms, activity.acked_ms, activity.reset_ms, subscription->cursor.stored().created_ms});
      text += fmt::format("{} {} {} ", topic->name(), subscription->name(), last_ms);
    }
  }
  return text;
}

int run_cluster(std::uint64_t seed, TimeMs start) {
  boost::asio::io_context io(1);
  test::VirtualClock clock(start);
  sim::ClusterOptions options;
  options.world.seed = seed;
  options.world.start_ms = start;
  options.world.step = std::chrono::minutes{5};
  options.world.brokers = 3;
  options.world.settings.ledgers.max_rollover_age = std::chrono::hours{12};
  options.scenarios = sim::all_scenarios();
  sim::SimulatedCluster cluster(options, clock);
  auto front = sim::ClusterHttpServers::open(io.get_executor(), cluster);
  if (!front) return daemon::fail(front.error());
  std::cout << (*front)->url();
  for (const auto& bookie : (*front)->bookie_urls()) std::cout << ' ' << bookie;
  std::cout << std::endl;

  Churn churn(cluster);
  boost::asio::posix::stream_descriptor input(io, ::dup(STDIN_FILENO));
  std::string text;
  std::function<void()> read = [&] {
    boost::asio::async_read_until(input, boost::asio::dynamic_buffer(text), '\n', [&](auto error, std::size_t size) {
      if (error) return (*front)->stop();
      const TimeMs previous_ms = clock.now();
      clock.set(time_of(std::string_view(text).substr(0, size)));
      text.erase(0, size);
      // The churn must be in the cached broker stats by the next poll. Otherwise only a daemon that happens to inspect
      // the topic would see it, and the two daemons would have different inputs.
      cluster.advance_to(clock.now() - options.world.step.count());
      if (clock.now() > previous_ms) churn.advance();
      cluster.advance_to(clock.now());
      std::cout << fmt::format("{} {} {} {} {}\n", cluster.world().topics().size(), subscriptions_in(cluster.world()),
                               (*front)->requests(), cluster.world().loads_by_get(),
                               cluster.world().avoidable_topic_loads())
                << true_activity(cluster.world()) << std::endl;
      read();
    });
  };
  read();
  io.run();
  return 0;
}

std::int64_t cpu_us() {
  rusage used{};
  getrusage(RUSAGE_SELF, &used);
  const auto us = [](const timeval& time) { return time.tv_sec * 1000000LL + time.tv_usec; };
  return us(used.ru_utime) + us(used.ru_stime);
}

struct PollOutput {
  std::string findings;
  std::int64_t pending_topics = 0;  // Topics whose inspection is still pending after the poll.
};

// Prints one line of resource usage, followed by the findings JSON of the last poll.
void print_poll(const PollOutput& output, std::int64_t cpu) {
  const auto stats = exporter::read_process_stats();
  std::cout << fmt::format("{} {} {} {} {} {}\n", cpu, mallinfo2().uordblks, stats.resident_bytes.value_or(0),
                           stats.open_fds.value_or(0), output.pending_topics, output.findings.size())
            << output.findings << std::flush;
}

int run_daemon(TimeMs start, const daemon::ConfigArguments& arguments) {
  mallopt(M_ARENA_MAX, 1);  // Use one malloc arena so that mallinfo2() counts every allocation.
  auto settings = daemon::load_settings(arguments);
  if (!settings) return daemon::fail(settings.error());
  log::set_level(settings->log.level);
  boost::asio::io_context io(1);
  test::VirtualClock clock(start);
  daemon::ServiceOptions options;
  std::unique_ptr<daemon::Service> service;
  PollOutput output;
  auto cpu_before = cpu_us();
  options.on_poll = [&](const std::string&, const monitor::PollResult& result) {
    output = {report::findings_stream(*result.evaluation, report::HealthyCursors::kInclude).rest(),
              result.snapshot->inspection_queue_length};
  };
  options.pause = [&](Duration) {
    print_poll(output, cpu_us() - cpu_before);
    std::string line;
    if (std::getline(std::cin, line) && line != "end") {
      clock.set(time_of(line));
    } else {
      service->stop();
    }
    cpu_before = cpu_us();
    return Duration{0};
  };
  service = std::make_unique<daemon::Service>(io, clock, *settings, options);
  if (auto started = service->start(); !started) return daemon::fail(started.error());
  io.run();
  return 0;
}

}  // namespace

int run_command(int count, char** argv) {
  CLI::App app("Runs the simulated cluster or a daemon for the soak test");
  std::uint64_t seed = 1;
  TimeMs start = 0;
  daemon::ConfigArguments arguments;
  int status = 0;
  auto* cluster = app.add_subcommand("cluster");
  cluster->add_option("--seed", seed);
  cluster->add_option("--start", start)->required();
  cluster->callback([&] { status = run_cluster(seed, start); });
  auto* daemon_command = app.add_subcommand("daemon");
  daemon_command->add_option("--start", start)->required();
  daemon_command->add_option("--set", arguments.sets)->allow_extra_args(false)->take_all();
  daemon_command->add_option("--config", arguments.config);
  daemon_command->add_option("url", arguments.url);
  daemon_command->callback([&] { status = run_daemon(start, arguments); });
  app.require_subcommand(1);
  CLI11_PARSE(app, count, argv);
  return status;
}

}  // namespace tidemark::soak
