// `tidemark demo` runs the real daemon against a simulated Pulsar cluster.
#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <atomic>
#include <boost/asio/io_context.hpp>
#include <boost/asio/steady_timer.hpp>
#include <chrono>
#include <cmath>
#include <filesystem>
#include <iostream>
#include <optional>
#include <ranges>
#include <string>
#include <vector>

#include "base/units.h"
#include "base/url.h"
#include "config/string_checks.h"
#include "daemon/cli/options.h"
#include "daemon/cli/output.h"
#include "daemon/commands/commands.h"
#include "daemon/server/service.h"
#include "report/text/display_text.h"
#include "sim/clock.h"
#include "sim/http_front.h"
#include "sim/scenarios/scenarios.h"

namespace tidemark::daemon {
namespace {

// Simulated start time of a demo run with --days-per-second: 2026-01-01T00:00:00Z.
constexpr TimeMs kPlaybackStart = 1767225600000;
// How much simulated time the demo fast-forwards at startup. By then the cluster has abandoned subscriptions and a disk
// that is filling up.
constexpr std::chrono::days kFastForward{15};
// Simulated time between polls while the demo fast-forwards. It must divide kFastForward.
constexpr std::chrono::hours kFastForwardStep{5};
constexpr std::chrono::seconds kRealTimePollInterval{15};

// A clock that starts in the past and advances in steps until it reaches the system clock. After that, the demo exports
// current timestamps.
class CatchUpClock final : public Clock {
 public:
  TimeMs now() const override { return SystemClock{}.now() - lag_ms_; }
  bool caught_up() const { return lag_ms_ <= 0; }
  void step() { lag_ms_ -= Duration{kFastForwardStep}.count(); }

 private:
  std::atomic<TimeMs> lag_ms_{Duration{kFastForward}.count()};
};

Result<config::Settings> demo_settings(const DemoArguments& arguments, const sim::ClusterHttpServers& front) {
  // Polls are hours apart in simulated time, so the detection windows must be longer than their defaults.
  std::vector<std::string> defaults{fmt::format("listen={}", DemoArguments::kDefaultListen), "detect.lag_window=1d",
                                    "detect.lag_floor=6h", "log.level=error"};
  if (arguments.days_per_second) {
    defaults.insert(defaults.end(), {"poll.interval=250ms", "poll.topology_interval=2s", "poll.request_timeout=2s",
                                     "poll.broker_stats_idle_timeout=2s", "poll.topic_requests_per_second=500",
                                     "poll.metadata_requests_per_second=500"});
  } else {
    defaults.insert(defaults.end(),
                    {fmt::format("poll.interval={}h", kFastForwardStep.count()), "poll.topology_interval=1d",
                     "poll.healthy_sample_ratio=0", "poll.topic_requests_per_second=10000",
                     "poll.metadata_requests_per_second=10000"});
  }
  const auto bookies = front.bookie_urls();
  for (std::size_t i = 0; i < bookies.size(); ++i)
    defaults.push_back(fmt::format("clusters.0.bookies.urls.{}={}", i, bookies[i]));
  auto common = arguments.common;
  common.url = front.url();
  common.sets.insert(common.sets.begin(), defaults.begin(), defaults.end());
  return load_settings(common);
}

// Returns the arguments with which the suggested commands reach the simulated brokers and bookies.
advice::Invocation demo_invocation(const DemoArguments& arguments, const sim::ClusterHttpServers& front) {
  auto invocation = arguments.invocation;
  for (auto& given : invocation.by_command | std::views::values) {
    given.insert(given.begin(), advice::GivenArgument{"", front.url()});
    given.push_back({"--set", fmt::format("clusters.0.bookies.metrics_port={}", front.bookie_port())});
  }
  return invocation;
}

// Invites the user to try the suggested commands, and prints how to set PATH, because the demo usually runs from a
// build directory.
void print_how_to_try_commands() {
  std::cout << "\nTry the commands in a second terminal, and watch the disk usage in the web UI.\n";
  std::error_code error;
  const auto program = std::filesystem::read_symlink("/proc/self/exe", error);
  if (error) return;
  std::cout << fmt::format("If Tidemark is not installed, run this there first:\n  export PATH={}:\"$PATH\"\n",
                           report::quote_for_shell(program.parent_path().string()));
}

// Runs the daemon against a simulated cluster. By default it fast-forwards by kFastForward and then continues in real
// time. With --days-per-second it runs at that constant speed.
class Demo {
 public:
  // `duration` limits how long the demo serves. Zero means no limit.
  Demo(const DemoArguments& arguments, Duration duration) : arguments_(arguments), duration_(duration) {
    if (arguments.days_per_second) playback_clock_.emplace(kPlaybackStart, *arguments.days_per_second * 86400);
  }

  int run() {
    sim::ClusterOptions scenario = arguments_.make_cluster(clock().now(), arguments_.seed);
    if (!playback_clock_) {
      scenario.world.step = std::chrono::minutes{10};  // Longer simulation steps use less CPU.
      // Refresh the simulated broker stats often, so that the next poll shows the effect of a cleanup.
      scenario.world.settings.stats_period = std::chrono::seconds{5};
    }
    cluster_.emplace(scenario, clock());
    sim::ClusterHttpOptions front_options;
    if (playback_clock_) front_options.clock_to_pause = &*playback_clock_;
    auto front = sim::ClusterHttpServers::open(io_.get_executor(), *cluster_, front_options);
    if (!front) return fail(front.error());
    if (auto started = start_service(**front); !started) return report_input_error(started.error());
    const auto pace = playback_clock_ ? fmt::format("playing {} days per second", *arguments_.days_per_second)
                                      : fmt::format("fast-forwarding {} days", kFastForward.count());
    std::cout << fmt::format("Monitoring a simulated cluster at {},\n{}...", (*front)->url(), pace) << std::endl;
    if (playback_clock_) keep_serving();
    io_.run();
    (*front)->stop();
    if (playback_clock_ && last_poll_.evaluation) print_scan();
    return service_->failed() ? kUnreachable : kClean;
  }

 private:
  const Clock& clock() const { return playback_clock_ ? static_cast<const Clock&>(*playback_clock_) : catch_up_clock_; }

  Result<void> start_service(const sim::ClusterHttpServers& front) {
    auto settings = demo_settings(arguments_, front);
    if (!settings) return settings.error();
    ServiceOptions options;
    options.invocation = demo_invocation(arguments_, front);
    options.on_poll = [this](const std::string&, const monitor::PollResult& result) { last_poll_ = result; };
    options.on_listening = [this,
                            host = config::parse_listen_address(settings->listen).value().host](std::uint16_t port) {
      url_ = urls::Origin(false, host == "0.0.0.0" ? "127.0.0.1" : host, port).url() + "/";
    };
    if (playback_clock_) {
      options.time_scale = playback_clock_->factor();
    } else {
      options.pause = [this](Duration) { return advance(); };
    }
    auto started = service_.emplace(io_, clock(), *settings, options).start();
    const auto sets_listen = [](const std::string& assignment) { return assignment.starts_with("listen="); };
    if (started || started.error().code() != Errc::kNetwork || std::ranges::any_of(arguments_.common.sets, sets_listen))
      return started;
    settings->listen = "127.0.0.1:0";  // The default port is in use, so pick a free one.
    return service_.emplace(io_, clock(), *settings, options).start();
  }

  // Advances the simulation after a poll and returns the delay before the next poll.
  Duration advance() {
    if (!catch_up_clock_.caught_up()) {
      catch_up_clock_.step();
      cluster_->advance_to(catch_up_clock_.now());
      return Duration{0};
    }
    if (serving_) return kRealTimePollInterval;
    print_scan();
    if (arguments_.serve || duration_.count() > 0 || isatty(STDOUT_FILENO) != 0) {
      print_how_to_try_commands();
      keep_serving();
    } else {
      std::cout << "\nThe simulated cluster stops now, so these commands no longer reach it.\n"
                   "Run with --serve to try them, and to open the web UI at "
                << url_ << std::endl;
      service_->stop();
    }
    return kRealTimePollInterval;
  }

  void keep_serving() {
    serving_ = true;
    std::cout << "Serving the web UI and metrics at " << url_ << " (Ctrl-C to stop)" << std::endl;
    if (duration_.count() == 0) return;
    stop_timer_.expires_after(duration_);
    stop_timer_.async_wait([this](const boost::system::error_code& cancelled) {
      if (!cancelled) service_->stop();
    });
  }

  // Prints the last poll as `tidemark scan` does.
  void print_scan() const {
    const auto problems = last_poll_.problem_lines();
    const advice::Situation situation{*last_poll_.snapshot, *last_poll_.evaluation, last_poll_.details->invocation,
                                      !problems.empty()};
    std::cout << "\n";
    print_findings({.situation = situation, .problems = problems, .limits = {}}, OutputArguments{});
  }

  const DemoArguments& arguments_;
  Duration duration_;
  CatchUpClock catch_up_clock_;
  std::optional<sim::ScaledClock> playback_clock_;
  boost::asio::io_context io_{1};
  boost::asio::steady_timer stop_timer_{io_};
  std::optional<sim::SimulatedCluster> cluster_;
  std::optional<Service> service_;
  monitor::PollResult last_poll_;
  std::string url_;
  bool serving_ = false;
};

}  // namespace

int run(const DemoArguments& arguments) {
  block_reload_signal();
  if (!std::isfinite(arguments.days_per_second.value_or(1)))
    return fail(Error{Errc::kConfig, "--days-per-second: not a number"});
  if (arguments.duration.empty()) return Demo(arguments, Duration{0}).run();
  const auto duration = parse_duration(arguments.duration);
  if (!duration) return fail(duration.error().at("--for"));
  if (duration->count() <= 0) return fail(Error{Errc::kConfig, "--for: the duration must be greater than 0"});
  return Demo(arguments, *duration).run();
}

}  // namespace tidemark::daemon
