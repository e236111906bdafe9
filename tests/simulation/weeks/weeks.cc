// Polls a simulated cluster every five minutes for weeks, injects faults, and compares the results with the ground
// truth (see oracle.h). Exits with 1 on any violation. The same seed always gives the same run.
#include <fmt/format.h>

#include <cstdlib>
#include <iostream>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>

#include "age_scenarios.h"
#include "base/units.h"
#include "inventory_source.h"
#include "oracle.h"
#include "simulation/commands.h"
#include "support/evaluate.h"
#include "support/faulty_cluster.h"
#include "support/rare_scenarios.h"

namespace tidemark::weeks::workloads {

namespace {

constexpr TimeMs kStart = 1'790'000'100'000;  // Aligned to a simulation step.
constexpr Duration kInterval = std::chrono::minutes{5};
constexpr Duration kDay = std::chrono::hours{24};
constexpr Duration kWeek = 7 * kDay;
constexpr Duration kAgeScenarioStart = 3 * kWeek;  // Used if Tidemark neither starts late nor restarts.
const Duration kKeepRemoved = history::HistoryOptions{}.keep_removed;

constexpr const char* kUsage = R"(Usage: simulate weeks [OPTION VALUE]...
  --seed S                    First seed (default 1)
  --seeds N                   Number of consecutive seeds to run (default 1)
  --weeks, --days, --hours N  Simulated time per seed (default 10 weeks)
  --size full|small|ages      A small cluster has fewer healthy topics; ages has only the age scenarios (default full)
  --start-day N               Run the cluster for N days before Tidemark starts and the simulated time begins
  --restart-days N            Restart Tidemark without history every N days
  --watch "TOPIC CURSOR"      Print the state of one cursor whenever it changes
  --hide-topic TOPIC          Remove a topic from every snapshot, to test the oracle
)";

enum class Size { kFull, kSmall, kAges };

struct Options {
  std::uint64_t seed = 1;
  int seeds = 1;
  Duration length = 10 * kWeek;
  Size size = Size::kFull;
  Duration late_start{0};
  Duration restart_every{0};  // 0 disables restarts.
  std::string hidden_topic;
  std::string watch;
};

// The size of the history at the end of a week.
struct Memory {
  std::size_t bytes = 0;
  std::size_t cursors = 0;
  double bytes_per_cursor() const { return static_cast<double>(bytes) / static_cast<double>(cursors); }
};

struct Totals {
  std::map<std::string, Oracle::ScenarioCounts> scenarios;
  std::array<std::int64_t, model::kStates.size()> states{};
  std::array<std::int64_t, kFaults> faults{};
  testing::AgeCheck::NoTraceCounts no_trace{};
  std::int64_t polls = 0;
  std::int64_t evaluated = 0;
  std::int64_t failed_requests = 0;
  std::size_t min_cursors = SIZE_MAX;
  std::size_t min_topics = SIZE_MAX;
  std::map<std::string, std::size_t> rules;  // Number of distinct subjects per "rule severity".
  std::size_t max_history_bytes = 0;
  Duration slowest{0};
  std::int64_t violations = 0;
};

sim::ClusterOptions cluster_options(const Options& options, std::uint64_t seed) {
  sim::ClusterOptions result;
  result.world.seed = seed;
  result.world.start_ms = kStart;
  result.world.step = kInterval;
  result.world.brokers = 3;
  result.world.settings.ledgers.max_rollover_age = std::chrono::hours{12};
  result.scenarios = options.size == Size::kAges ? sim::Scenarios::none() : sim::all_scenarios();
  if (options.size == Size::kSmall) {
    result.scenarios = sim::all_scenarios(/*fanouts=*/0);
    result.scenarios.healthy_topics = 6;
  }
  return result;
}

// Describes a cursor for --watch, omitting the fields that change on every poll.
std::string describe(const model::TopicView& topic, const model::CursorView& cursor) {
  const auto time = [](OptionalTime at) { return at.value_or(0); };
  return fmt::format(
      "loaded={} epoch={} refresh={} internal={} stats={} info={} consumers={} type={} outdated={} flow={} advanced={} "
      "expired={} "
      "at {}",
      static_cast<int>(topic.loaded), topic.epoch, topic.refresh_interval.count() / 1000,
      time(topic.internal_stats_at_ms), time(topic.stats_at_ms), time(topic.internal_info_at_ms),
      cursor.consumers.value_or(-1), cursor.type, cursor.position_outdated, time(cursor.flow_ms),
      time(cursor.mark_delete_advanced_ms), cursor.expired_total.value_or(-1), time(cursor.expired_ms));
}

class Run {
 public:
  Run(const Options& options, std::uint64_t seed)
      : options_(options),
        seed_(seed),
        clock_(kStart),
        cluster_(cluster_options(options, seed), clock_),
        injector_(seed),
        oracle_(cluster_.world(), kInterval, thresholds_.abandoned_after),
        patterns_(*detector::Patterns::compile({})) {
    const auto late = options.late_start;
    const bool restarts = options.restart_every.count() > 0;
    if (late.count() > 0 || !restarts)
      add_age_scenarios(cluster_.world(), kStart + (late.count() > 0 ? late : kAgeScenarioStart).count());
    for (auto at = options.restart_every; restarts && at < options.length; at += options.restart_every)
      add_age_scenarios(cluster_.world(), kStart + (late + at).count());
  }

  void run() {
    const TimeMs start_ms = kStart + options_.late_start.count();
    clock_.set(start_ms);
    cluster_.advance_to(start_ms);
    start_tidemark();
    const bool restarts = options_.restart_every.count() > 0;
    for (auto elapsed = kInterval; elapsed <= options_.length; elapsed += kInterval) {
      poll(start_ms + elapsed.count());
      if (restarts && elapsed % options_.restart_every == Duration{0}) start_tidemark();
      if (!restarts && elapsed % kWeek == Duration{0}) end_week(static_cast<int>(elapsed / kWeek));
    }
  }

  void add_to(Totals& totals) const {
    for (const auto& [scenario, counts] : oracle_.scenarios()) {
      auto& sum = totals.scenarios[scenario];
      sum.cursors += counts.cursors;
      sum.reported += counts.reported;
      sum.reported_early += counts.reported_early;
    }
    for (std::size_t i = 0; i < totals.states.size(); ++i) totals.states.at(i) += oracle_.states().at(i);
    for (std::size_t i = 0; i < kFaults; ++i) totals.faults.at(i) += injector_.counts().at(i);
    for (const auto& [rule, subjects] : rules_) totals.rules[rule] += subjects.size();
    for (std::size_t i = 0; i < totals.no_trace.size(); ++i) totals.no_trace.at(i) += oracle_.no_trace_counts().at(i);
    totals.polls += polls_;
    totals.evaluated += oracle_.cursors_evaluated();
    totals.failed_requests += cluster_.faults().hits();
    totals.min_cursors = std::min(totals.min_cursors, oracle_.max_cursors());
    totals.min_topics = std::min(totals.min_topics, oracle_.max_topics());
    totals.max_history_bytes = std::max(totals.max_history_bytes, max_bytes_);
    totals.slowest = std::max(totals.slowest, oracle_.slowest_detection());
    totals.violations += static_cast<std::int64_t>(oracle_.violations().size()) + memory_faults_;
  }

 private:
  // Starts or restarts Tidemark without history.
  void start_tidemark() {
    history_.emplace();
    oracle_.forget_history();
    source_.emplace(cluster_, clock_, kInterval, thresholds_.abandoned_after);
  }

  void poll(TimeMs due) {
    const auto injected = injector_.next(cluster_.world());
    if (injected.outage) {
      clock_.set(due);
      return cluster_.advance_to(due);
    }
    ++polls_;
    const TimeMs started_ms = due + injected.phase.count();
    auto snapshot = source_->poll(started_ms, injected, injector_);
    if (!options_.hidden_topic.empty()) {
      auto copy = std::make_shared<testing::Poll>(*snapshot);
      std::erase_if(copy->topics, [&](const auto& topic) { return topic->name == options_.hidden_topic; });
      snapshot = copy;
    }
    // The evaluation does this only if the brokers report their time, which real brokers do and simulated ones do not.
    history_->adjust_to_clock({.at_ms = snapshot->at_ms});
    const auto evaluation = testing::evaluate(*snapshot, *history_, patterns_, thresholds_);
    history_->evict_expired(snapshot->at_ms);
    oracle_.check(*snapshot, evaluation, {started_ms, injected.skew, injected.fails_requests()});
    count_rules(evaluation);
    for (; printed_ < oracle_.violations().size(); ++printed_) print(oracle_.violations()[printed_]);
    if (!options_.watch.empty()) watch(*snapshot, evaluation);
    max_bytes_ = std::max(max_bytes_, history_->size().bytes);
  }

  void count_rules(const results::Evaluation& evaluation) {
    for (const auto& finding : evaluation.findings) {
      const auto name = std::string(finding.rule_name()) + ' ' + model::name_of(finding.severity);
      rules_[name].insert(finding.topic.value_or("") + ' ' + finding.subject);
    }
  }

  void watch(const testing::Poll& snapshot, const testing::Evaluated& evaluation) {
    for (const auto& topic : snapshot.topics) {
      for (const auto& cursor : topic->cursors) {
        if (topic->name + ' ' + cursor.name != options_.watch) continue;
        auto text = describe(*topic, cursor);
        for (const auto& verdict : evaluation.cursors) {
          if (verdict.topic == topic->name && verdict.cursor == cursor.name) text += " " + testing::text_of(verdict);
        }
        if (text != watched_) std::cout << snapshot.at_ms << ' ' << text << '\n';
        watched_ = text;
      }
    }
  }

  // Checks that deleted cursors are evicted and that history per cursor does not grow.
  void end_week(int week) {
    const history::History::Size size = history_->size();
    const Memory memory{size.bytes, size.cursors};
    const auto known = oracle_.cursors_seen_within(kKeepRemoved + 2 * kInterval);
    const auto others = cluster_.world().namespaces().size();  // One __compaction cursor per namespace has no client.
    if (memory.cursors > known + others)
      memory_fault(week, fmt::format("history has {} cursors, expected at most {}", memory.cursors, known + others));
    if (week == 1) first_week_ = memory;
    // The only allowed growth is the list of activity gaps: 8 gaps of up to 6 bytes each.
    if (memory.bytes_per_cursor() > first_week_.bytes_per_cursor() + 8 * 6)
      memory_fault(week, fmt::format("history uses {:.0f} bytes per cursor, up from {:.0f} in the first week",
                                     memory.bytes_per_cursor(), first_week_.bytes_per_cursor()));
  }

  void memory_fault(int week, const std::string& text) {
    ++memory_faults_;
    std::cout << fmt::format("FAIL seed {} week {}: memory: {}\n", seed_, week, text);
  }

  void print(const Violation& violation) const {
    const auto& truth = violation.truth;
    std::string plan;
    if (truth.abandoned_since) plan += fmt::format(" abandoned_since={}", *truth.abandoned_since);
    if (truth.next_run_ms) plan += fmt::format(" next_run={}", *truth.next_run_ms);
    if (truth.runs > 0)
      plan += fmt::format(" runs={} longest_pause={}", truth.runs, format_duration(truth.longest_pause));
    std::cout << fmt::format("FAIL seed {} day {:.3f} at {}: {}: {} [{}] {}: connected={} will_return={}{}: {}\n",
                             violation.seed, static_cast<double>(violation.at - kStart) / 86'400'000, violation.at,
                             violation.reason, truth.topic, truth.subscription,
                             truth.scenario.empty() ? "-" : truth.scenario, truth.connected, !truth.abandoned_since,
                             plan, violation.verdict)
              << std::flush;
  }

  const Options& options_;
  std::uint64_t seed_;
  detector::Thresholds thresholds_;
  test::VirtualClock clock_;
  test::FaultyCluster cluster_;
  FaultInjector injector_;
  Oracle oracle_;
  std::optional<history::History> history_;
  detector::Patterns patterns_;
  std::optional<InventorySource> source_;
  std::map<std::string, std::set<std::string>> rules_;
  std::int64_t polls_ = 0;
  std::size_t max_bytes_ = 0;
  Memory first_week_;
  std::string watched_;
  std::size_t printed_ = 0;  // Number of violations already printed.
  std::int64_t memory_faults_ = 0;
};

std::optional<Options> parse(int count, char** argv) {
  Options options;
  for (int i = 1; i < count; i += 2) {
    const std::string_view key = argv[i];
    if (i + 1 >= count) return std::nullopt;
    const std::string value = argv[i + 1];
    if (key == "--watch" || key == "--hide-topic") {
      (key == "--watch" ? options.watch : options.hidden_topic) = value;
      continue;
    }
    if (key == "--size") {
      options.size = value == "small" ? Size::kSmall : value == "ages" ? Size::kAges : Size::kFull;
      if (options.size == Size::kFull && value != "full") return std::nullopt;
      continue;
    }
    char* end = nullptr;
    const auto number = std::strtoull(value.c_str(), &end, 10);
    if (value.empty() || *end != '\0' || number == 0) return std::nullopt;
    if (key == "--seed") {
      options.seed = number;
    } else if (key == "--seeds") {
      options.seeds = static_cast<int>(number);
    } else if (key == "--weeks") {
      options.length = static_cast<int>(number) * kWeek;
    } else if (key == "--days") {
      options.length = static_cast<int>(number) * kDay;
    } else if (key == "--start-day") {
      options.late_start = static_cast<int>(number) * kDay;
    } else if (key == "--restart-days") {
      options.restart_every = static_cast<int>(number) * kDay;
    } else if (key == "--hours") {
      options.length = std::chrono::hours{static_cast<int>(number)};
    } else {
      return std::nullopt;
    }
  }
  return options;
}

void print(const Options& options, const Totals& totals) {
  std::cout << fmt::format("first_seed={} seeds={} duration={}\n", options.seed, options.seeds,
                           format_duration(options.length));
  std::cout << fmt::format("clusters of at least {} topics and {} cursors; {} polls, {} cursor evaluations\n",
                           totals.min_topics, totals.min_cursors, totals.polls, totals.evaluated);
  std::cout << "scenario (cursors, reported as abandoned, reported before the job's period was known):\n";
  for (const auto& [scenario, counts] : totals.scenarios)
    std::cout << fmt::format("  {:18} {:6} {:6} {:4}\n", scenario, counts.cursors, counts.reported,
                             counts.reported_early);
  std::cout << "faults:";
  for (std::size_t i = 0; i < kFaults; ++i)
    std::cout << fmt::format(" {} {}", name_of(static_cast<Fault>(i)), totals.faults.at(i));
  std::cout << fmt::format("; failed responses {}\nstates (cursors x polls):", totals.failed_requests);
  for (std::size_t i = 0; i < totals.states.size(); ++i)
    std::cout << fmt::format(" {} {}", model::kStates.at(i).name, totals.states.at(i));
  std::cout << "\nages too high because activity left no trace:";
  for (std::size_t i = 0; i < totals.no_trace.size(); ++i)
    std::cout << fmt::format(" {} {}", testing::kNoTraceNames.at(i), totals.no_trace.at(i));
  std::cout << "\nfindings (subjects):";
  for (const auto& [rule, subjects] : totals.rules) std::cout << fmt::format(" {} {};", rule, subjects);
  std::cout << fmt::format("\nhistory: at most {} bytes; longest detection delay: {}\nviolations: {}\n",
                           totals.max_history_bytes, format_duration(totals.slowest), totals.violations);
}

}  // namespace

int run_command(int count, char** argv) {
  const auto options = parse(count, argv);
  if (!options) {
    std::cerr << kUsage;
    return 2;
  }
  Totals totals;
  for (int i = 0; i < options->seeds; ++i) {
    Run run(*options, options->seed + static_cast<std::uint64_t>(i));
    run.run();
    run.add_to(totals);
  }
  print(*options, totals);
  return totals.violations == 0 ? 0 : 1;
}

}  // namespace tidemark::weeks::workloads
