// Tests the disk and growth rules on a simulated cluster that is polled every 15 minutes. A healthy cluster must not
// produce warnings. Each leak must be reported in time, with the right cause and without resolving its alert early.
// Exits with 1 on any violation. The accuracy of the disk forecast is tested by forecast_scores.
//
// Usage: simulate year [--seed S] [--days HEALTHY_DAYS] [--leak NAME|all|none] [--forget-every DAYS]
#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cstdlib>
#include <iostream>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/units.h"
#include "disk_scenarios.h"
#include "disk_simulation.h"
#include "simulation/commands.h"

namespace tidemark::weeks::year {

namespace {

constexpr TimeMs kLeakBegins = kYearBegins + kLeakDay * kDayMs;

// The rules that this simulation tests.
constexpr std::array<std::string_view, 16> kRules{"subscription_count_growth",
                                                  "disk_growth_flat_traffic",
                                                  "disk_full_forecast",
                                                  "bookie_read_only",
                                                  "bookie_unregistered",
                                                  "writable_bookies_low",
                                                  "reclaim_pending",
                                                  "reclaim_stuck",
                                                  "ttl_retention",
                                                  "ttl_overdue",
                                                  "delayed_outlives_ttl",
                                                  "quota_forecast",
                                                  "leftover_replicator",
                                                  "growth_without_publishers",
                                                  "read_cache_thrash",
                                                  "admin_api_stall"};

// The longest allowed gap in a rule's findings. The alerts in deploy/prometheus bridge these gaps, except for the
// lack of a spare bookie, which an outage replaces.
struct KeepsFiring {
  std::string_view rule;
  model::Severity severity;
  Duration length;
};
constexpr Duration kHour{3'600'000};
constexpr std::array<KeepsFiring, 12> kKeepsFiring{{
    {"disk_full_forecast", model::Severity::kWarning, std::chrono::minutes{27}},
    {"disk_growth_flat_traffic", model::Severity::kWarning, kHour / 3},
    {"subscription_count_growth", model::Severity::kWarning, kHour},
    {"writable_bookies_low", model::Severity::kWarning, 6 * kHour},
    {"quota_forecast", model::Severity::kWarning, 2 * kHour},
    {"read_cache_thrash", model::Severity::kWarning, kHour / 2},
    {"ttl_overdue", model::Severity::kWarning, kHour / 4},  // five minutes of it are in the recording rule
    {"delayed_outlives_ttl", model::Severity::kWarning, kHour / 6},
    {"leftover_replicator", model::Severity::kWarning, kHour / 6},
    {"reclaim_stuck", model::Severity::kWarning, kHour / 4},
    {"bookie_read_only", model::Severity::kCritical, kHour / 12},
    {"writable_bookies_low", model::Severity::kCritical, kHour / 12},
}};

struct Options {
  std::uint64_t seed = 1;
  int days = 365;
  int forget_every = 0;  // If set, the healthy run loses its history at this interval in days.
  std::string leak = "all";
};

double day_of(TimeMs at) { return static_cast<double>(at - kYearBegins) / static_cast<double>(kDayMs); }

std::string text_of(const model::Details& details, std::string_view key) {
  for (const auto& [name, value] : details) {
    if (name != key) continue;
    if (const auto* text = std::get_if<std::string>(&value)) return *text;
    if (const auto* text = std::get_if<std::string_view>(&value)) return std::string(*text);
  }
  return {};
}

std::string cause_of(const model::Finding& finding) {
  return finding.cause == model::FindingCause::kNone ? text_of(finding.details, "quota")
                                                     : std::string(name_of(finding.cause));
}

bool is_tested(std::string_view rule) { return std::find(kRules.begin(), kRules.end(), rule) != kRules.end(); }

bool matches(const model::Finding& finding, const Expectation& expected) {
  return finding.rule_name() == expected.rule && finding.severity == expected.severity &&
         (expected.cause.empty() || cause_of(finding) == expected.cause);
}

// Tracks the periods in which a finding was present and the longest gap between them.
struct Episodes {
  TimeMs last = 0;
  std::int64_t polls = 0;
  int count = 0;
  Duration longest_gap{0};

  // Records the finding at poll time `at`. `before` is the time of the previous poll.
  void record(TimeMs at, TimeMs before) {
    if (last == at) return;
    if (last == 0 || last < before) ++count;
    if (last != 0 && last < before) longest_gap = std::max(longest_gap, Duration{at - last});
    last = at;
    ++polls;
  }
};

std::string text_of(const Episodes& episodes) {
  if (episodes.count < 2) return fmt::format("{} polls", episodes.polls);
  return fmt::format("{} polls in {} episodes, up to {} apart", episodes.polls, episodes.count,
                     format_duration(episodes.longest_gap));
}

// Tracks the findings of one rule: per bookie if each has its own alert, otherwise for the whole cluster.
class Alerts {
 public:
  void record(const model::Finding& finding, TimeMs at, TimeMs before) {
    const bool per_bookie = finding.level == model::Level::kBookie && finding.rule != model::RuleId::kDiskFullForecast;
    all_[per_bookie ? finding.subject : std::string()].record(at, before);
  }

  // Returns the episodes of the alert with the longest gap.
  Episodes worst() const {
    Episodes worst;
    for (const auto& [name, episodes] : all_) {
      if (worst.polls == 0 || episodes.longest_gap > worst.longest_gap) worst = episodes;
    }
    return worst;
  }

 private:
  std::map<std::string, Episodes> all_;
};

class Checker {
 public:
  // Fails on any warning before the time `until`, while the cluster is still healthy.
  void expect_healthy(TimeMs at, const results::Evaluation& evaluation, TimeMs until) {
    for (const auto& finding : evaluation.findings) {
      if (finding.severity == model::Severity::kInfo || at >= until || !is_tested(finding.rule_name())) continue;
      const std::string rule(finding.rule_name());
      const auto cause = cause_of(finding);
      if (!reported_.insert(rule + finding.subject + cause).second) continue;
      fail(at, "healthy", rule + " of " + finding.subject + ": " + finding.summary);
    }
  }

  void fail(TimeMs at, std::string_view scenario, const std::string& text) {
    ++count_;
    std::cout << fmt::format("FAIL {} on day {:.2f}: {}\n", scenario, day_of(at), text) << std::flush;
  }

  int count() const { return count_; }

 private:
  int count_ = 0;
  std::set<std::string> reported_;
};

// Keyed by rule, then by cause and severity.
using EpisodesByRule = std::map<std::string, std::map<std::string, Episodes>>;

// Per-rule statistics for the final report.
struct Report {
  EpisodesByRule healthy;
  std::map<std::string, std::vector<std::string>> fired;  // Report lines per rule or cursor state.
  // The longest gap in each rule's findings during a leak.
  std::map<std::pair<std::string, model::Severity>, Episodes> paused;
};

void run_year(const Options& options, Checker& checker, Report& report) {
  DiskSimulation year(options.seed, Leak::kNone);
  TimeMs before = 0;
  TimeMs started = kYearBegins;
  year.run(options.days, [&](TimeMs at, const results::Evaluation& evaluation) {
    checker.expect_healthy(at, evaluation, INT64_MAX);
    if (options.forget_every > 0 && at - started >= options.forget_every * kDayMs) {
      year.forget_history();
      started = at;
    }
    std::set<std::pair<std::string, std::string>> now;
    for (const auto& finding : evaluation.findings) {
      if (!is_tested(finding.rule_name())) continue;
      if (finding.rule == model::RuleId::kDiskFullForecast) checker.fail(at, "healthy", finding.summary);
      auto label = cause_of(finding);
      label += (label.empty() ? "" : " ") + std::string(model::name_of(finding.severity));
      now.emplace(finding.rule_name(), std::move(label));
    }
    for (const auto& [rule, label] : now) report.healthy[rule][label].record(at, before);
    before = at;
  });
  for (const auto& [at, text] : year.age_violations()) checker.fail(at, "healthy", text);
  std::cout << fmt::format("{} days of a healthy cluster, seed {}: {} polls\n", options.days, options.seed,
                           year.polls());
}

void run_leak(const Options& options, const Scenario& scenario, Checker& checker, Report& report) {
  DiskSimulation simulation(options.seed, scenario.leak);
  std::vector<Alerts> alerts(scenario.expected.size());
  // Detection delay of each expected finding, excluding Tidemark outages.
  std::vector<std::optional<Duration>> after(scenario.expected.size());
  Duration monitored{0};
  std::map<std::pair<std::string, model::Severity>, Alerts> all;
  TimeMs last = 0;
  simulation.run(kLeakDay + scenario.days, [&](TimeMs at, const results::Evaluation& evaluation) {
    checker.expect_healthy(at, evaluation, kLeakBegins);
    const auto before = std::exchange(last, at);
    if (at < kLeakBegins) return;
    for (const auto& finding : evaluation.findings) {
      if (finding.cause == model::FindingCause::kNearLimit) continue;  // It does not replace a forecast.
      for (std::size_t i = 0; i < alerts.size(); ++i) {
        if (!matches(finding, scenario.expected[i])) continue;
        alerts[i].record(finding, at, before);
        after[i] = after[i].value_or(monitored);
      }
      if (!is_tested(finding.rule_name()) || finding.severity == model::Severity::kInfo) continue;
      const std::string rule(finding.rule_name());
      all[{rule, finding.severity}].record(finding, at, before);
      // TidemarkDiskFullForecast also fires for the critical finding.
      if (finding.rule == model::RuleId::kDiskFullForecast)
        all[{rule, model::Severity::kWarning}].record(finding, at, before);
    }
    monitored += kPollInterval;
  });
  for (const auto& [at, text] : simulation.age_violations()) checker.fail(at, scenario.name, text);
  for (std::size_t i = 0; i < alerts.size(); ++i) {
    const auto& expected = scenario.expected[i];
    const auto observed = after[i] ? format_duration(*after[i]) : "never";
    report.fired[expected.rule].push_back(fmt::format("{} {}: {} after {}, due within {}; {}", scenario.name,
                                                      expected.cause, model::name_of(expected.severity), observed,
                                                      format_duration(expected.within), text_of(alerts[i].worst())));
    if (after[i].value_or(Duration::max()) > expected.within) {
      checker.fail(last, scenario.name,
                   fmt::format("{} {} was not reported within {}: {}", expected.rule, model::name_of(expected.severity),
                               format_duration(expected.within), observed));
    }
  }
  for (const auto& entry : kKeepsFiring) {
    const auto observed = all.find({std::string(entry.rule), entry.severity});
    // The gap starts one poll interval after the finding was last seen.
    if (observed == all.end() || observed->second.worst().longest_gap - kPollInterval <= entry.length) continue;
    checker.fail(last, scenario.name,
                 fmt::format("{} {} is absent for {}, but its alert resolves after {}", entry.rule,
                             model::name_of(entry.severity),
                             format_duration(observed->second.worst().longest_gap - kPollInterval),
                             format_duration(entry.length)));
  }
  for (const auto& [rule, entry] : all) {
    auto& paused = report.paused[rule];
    if (entry.worst().longest_gap >= paused.longest_gap) paused = entry.worst();
  }
}

void print(const Report& report, const Options& options, Checker& checker) {
  for (const auto rule : kRules) {
    std::cout << rule << '\n';
    const auto found = report.healthy.find(std::string(rule));
    if (found != report.healthy.end()) {
      for (const auto& [label, episodes] : found->second) {
        std::cout << fmt::format("  healthy: {} at {}\n", label, text_of(episodes));
      }
    }
    const auto fired = report.fired.find(std::string(rule));
    if (fired != report.fired.end()) {
      for (const auto& line : fired->second) std::cout << "  " << line << '\n';
    } else if (options.leak == "all") {
      checker.fail(kYearBegins, "all", std::string(rule) + " is not covered by any leak scenario");
    }
  }
  for (const auto& [rule, episodes] : report.paused) {
    if (episodes.count < 2) continue;
    std::cout << fmt::format("longest gap between {} {} findings: {}\n", rule.first, model::name_of(rule.second),
                             format_duration(episodes.longest_gap));
  }
  for (const auto& [state, lines] : report.fired) {
    if (is_tested(state)) continue;
    std::cout << state << '\n';
    for (const auto& line : lines) std::cout << "  " << line << '\n';
  }
}

std::optional<Options> parse(int count, char** argv) {
  Options options;
  for (int i = 1; i + 1 < count; i += 2) {
    const std::string_view key = argv[i];
    if (key == "--leak") {
      options.leak = argv[i + 1];
      continue;
    }
    char* end = nullptr;
    const auto number = std::strtoull(argv[i + 1], &end, 10);
    if (*argv[i + 1] == '\0' || *end != '\0') return std::nullopt;
    if (key == "--seed") {
      options.seed = number;
    } else if (key == "--forget-every") {
      options.forget_every = static_cast<int>(number);
    } else if (key == "--days") {
      options.days = static_cast<int>(number);
    } else {
      return std::nullopt;
    }
  }
  return count % 2 == 1 ? std::optional(options) : std::nullopt;
}

}  // namespace

int run_command(int count, char** argv) {
  const auto options = parse(count, argv);
  if (!options) {
    std::cerr << "Usage: simulate year [--seed S] [--days D] [--leak NAME] [--forget-every D]\n";
    return 2;
  }
  Checker checker;
  Report report;
  run_year(*options, checker, report);
  for (const auto& scenario : leaks()) {
    if (options->leak == "all" || options->leak == scenario.name) run_leak(*options, scenario, checker, report);
  }
  print(report, *options, checker);
  std::cout << fmt::format("violations: {}\n", checker.count());
  return checker.count() == 0 ? 0 : 1;
}

}  // namespace tidemark::weeks::year
