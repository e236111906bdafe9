// Scores the pages and tickets of simulated years with routine events. See tests/simulation/README.md.
//
// Usage: simulate page_scores FIRST_SEED LAST_SEED
#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cmath>
#include <span>
#include <string>
#include <vector>

#include "base/text.h"
#include "monitor.h"
#include "sim/clients/clients.h"
#include "sim/random.h"
#include "simulation/commands.h"
#include "truth.h"

namespace tidemark::generated::page_scores {
namespace {

constexpr TimeMs kYearBegins = 1'789'948'800'000;  // a Monday
constexpr int kHoursPerYear = 365 * 24;
constexpr double kGigabyte = 1e9;
// The operator ignores all alerts, and acts at this usage. A page was then due.
constexpr double kRescueUsage = 0.945;

// A cluster, and the events that a ClusterPlan cannot describe.
struct Year {
  ClusterPlan plan;
  TimeMs bookie_replaced_ms = 0;
  TimeMs retention_raised_ms = 0;
  TimeMs retry_loop_ms = 0;
};

TopicPlan steady_topic(const std::string& ns, double gigabytes_per_day, std::int64_t retention_days) {
  TopicPlan topic;
  topic.ns = ns;
  topic.bytes_per_day = gigabytes_per_day * kGigabyte;
  topic.entry_bytes = 40'000;
  topic.daily_swing = 0.5;
  topic.weekend_share = 0.55;
  if (retention_days > 0) topic.policies.retention = sim::RetentionPolicy{retention_days * 1440, -1};
  return topic;
}

// Returns the starts of `count` events in random order, a month apart and during office hours.
std::vector<TimeMs> event_times(int count, sim::Random& random) {
  std::vector<TimeMs> times;
  for (int i = 0; i < count; ++i) {
    const TimeMs day = 20 + 33 * i + random.between(0, 6);
    times.push_back(kYearBegins + day * kDay + random.between(8, 16) * kHour);
    std::swap(times.back(), times[random.next() % times.size()]);
  }
  return times;
}

// Sizes the disks so that the cluster peaks at `usage` without any event.
void size_disks(ClusterPlan& plan, double usage) {
  const DiskData data = measure_data(plan);
  double highest_bytes = 0;
  for (const std::vector<double>& bytes : data.by_bookie)
    highest_bytes = std::max(highest_bytes, std::ranges::max(bytes));
  const double share_for_data = usage - plan.bookie_settings.overhead_disk_share;
  std::ranges::fill(plan.disk_bytes, std::llround(highest_bytes / share_for_data));
}

Year plan_year(std::uint64_t seed) {
  enum Topic : std::uint8_t { kOrders, kLogs, kAudit, kClicks, kFleet, kBooks, kSearch, kLoadTest, kMail };
  sim::Random random(sim::mix(seed));
  Year year;
  ClusterPlan& plan = year.plan;
  plan.seed = seed;
  plan.daemon_start_ms = kYearBegins;
  plan.created_ms = kYearBegins - 35 * kDay;
  plan.disk_bytes.resize(5);
  plan.stripes_ledgers = false;
  // Odd seeds compact as often as the Helm chart's bookies do, and even ones daily.
  plan.bookie_settings.major_compaction_interval = std::chrono::hours{seed % 2 == 1 ? 3 : 24};
  plan.bookie_settings.share_freed_by_gc = 0.1;
  plan.bookie_settings.share_freed_by_minor = 0.02;
  plan.bookie_settings.recovery_per_day = 2;
  plan.topics = {
      steady_topic("shop/orders", 150, 7), steady_topic("ops/logs", 230, 3),  steady_topic("ops/audit", 20, 30),
      steady_topic("web/clicks", 170, 0),  steady_topic("iot/fleet", 260, 0), steady_topic("shop/books", 30, 0),
      steady_topic("web/search", 150, 3),  steady_topic("qa/load", 0.1, 7),   steady_topic("shop/mail", 170, 0)};
  plan.topics[kClicks].subscription = SubscriptionPlan{.period_ms = kDay, .offset_ms = 2 * kHour, .fails_ms = {}};
  plan.topics[kBooks].subscription = SubscriptionPlan{.period_ms = 7 * kDay, .offset_ms = 2 * kHour, .fails_ms = {}};
  size_disks(plan, 0.55 + 0.15 * random.fraction());

  const std::vector<TimeMs> times = event_times(7, random);
  const auto add_traffic = [&](Topic topic, TimeMs start_ms, TimeMs length_ms, double gigabytes_per_day) {
    const double bytes = gigabytes_per_day * kGigabyte * static_cast<double>(length_ms) / kDay;
    plan.topics[topic].backfill = Backfill{start_ms, length_ms, bytes};
  };
  add_traffic(kOrders, times[0], 5 * kDay, 90);  // a seasonal peak
  add_traffic(kClicks, times[0], 5 * kDay, 100);
  add_traffic(kAudit, times[1], 8 * kHour, 900);  // a backfill
  add_traffic(kLoadTest, times[2], 5 * kHour, 1200);
  plan.topics[kFleet].subscription = SubscriptionPlan{.fails_ms = times[3]};
  plan.topics[kMail].subscription = SubscriptionPlan{.fails_ms = times[4]};
  year.bookie_replaced_ms = times[5];
  year.retention_raised_ms = times[6];
  // The retry loop comes last, because the disks are larger afterward.
  year.retry_loop_ms = kYearBegins + random.between(310, 330) * kDay + random.between(0, 23) * kHour;
  add_traffic(kLogs, year.retry_loop_ms, 2 * kDay, 2000);

  for (TimeMs at = kYearBegins + 9 * kDay; at < kYearBegins + 365 * kDay; at += 35 * kDay) {
    plan.broker_restarts.push_back(at);
    plan.bookie_restarts.push_back(at + kHour);
  }
  return year;
}

// Removes the abandoned subscriptions, or else enlarges the disks.
void rescue(sim::World& world, const ClusterPlan& plan) {
  bool has_removed = false;
  for (const TopicPlan& planned : plan.topics) {
    if (!planned.subscription || planned.subscription->fails_ms.value_or(sim::kNever) > world.now()) continue;
    sim::Topic& topic = *world.find(planned.name());
    if (topic.find(planned.subscription->name()) == nullptr) continue;
    world.unsubscribe_and_trim(topic, planned.subscription->name());
    has_removed = true;
  }
  const auto compact = [](sim::World& later) {
    for (sim::SimBookie& bookie : later.bookies().list()) bookie.force_compaction();
  };
  world.add_client(sim::run_once(world.now() + 2 * kStep, compact));
  if (has_removed) return;
  for (sim::SimBookie& bookie : world.bookies().list()) bookie.resize(bookie.options().capacity_bytes * 3 / 2);
}

// One poll of the daemon.
struct Hour {
  double usage = 0;  // of the fullest disk
  bool warns = false;
  bool pages = false;
  bool is_rescued = false;
};

std::vector<Hour> watch(const Year& year) {
  test::VirtualClock clock(year.plan.created_ms);
  sim::WorldOptions options = world_options(year.plan);
  options.bookie_settings.exports_only_disk_usage = true;
  test::FaultyCluster cluster({options, sim::Scenarios::none()}, clock);
  sim::World& world = cluster.world();
  populate(world, year.plan);
  world.add_client(sim::run_once(year.bookie_replaced_ms, [](sim::World& later) {
    sim::SimBookie& bookie = later.bookies().list().front();
    bookie.replace(bookie.address(), later.now());
  }));
  world.add_client(sim::run_once(year.retention_raised_ms,
                                 [](sim::World& later) { later.ns("web/search").retention->minutes = 5 * 1440; }));

  Monitor daemon(cluster, clock, Duration{kHour}, /*traces=*/false);
  std::vector<Hour> hours;
  TimeMs rescued_ms = 0;
  for (int i = 0; i < kHoursPerYear; ++i) {
    const TimeMs at = kYearBegins + i * kHour;
    if (i % (11 * 24) == 5) daemon.restart(/*keeps_state=*/true);
    const Opinion opinion = daemon.poll(at + kPollDelay, /*fills_soon=*/false);
    Hour& hour = hours.emplace_back(Hour{.warns = opinion.warns, .pages = opinion.pages});
    for (const sim::SimBookie& bookie : world.bookies().list())
      hour.usage = std::max(hour.usage, bookie.usage_percent() / 100);
    if (hour.usage < kRescueUsage || at - rescued_ms < 12 * kHour) continue;
    hour.is_rescued = true;
    rescued_ms = at;
    rescue(world, year.plan);
  }
  return hours;
}

// Counts the alerts that are false or repeated. An alert is false if no disk reaches 90% within `days`, and repeated if
// it had resolved in the last three days.
int count_bad_alerts(const std::vector<Hour>& hours, bool Hour::* fires, std::size_t days, std::string_view name) {
  int count = 0;
  std::optional<std::size_t> last_firing;
  for (std::size_t i = 0; i < hours.size(); ++i) {
    if (!(hours[i].*fires)) continue;
    const std::optional<std::size_t> previous = std::exchange(last_firing, i);
    if (previous && *previous + 1 == i) continue;
    const std::span<const Hour> ahead = std::span(hours).subspan(i, std::min(24 * days, hours.size() - i));
    const bool is_false = std::ranges::max(ahead, {}, &Hour::usage).usage < 0.9;
    const bool is_repeated = previous && i - *previous < 3 * 24;
    if (!is_false && !is_repeated) continue;
    ++count;
    fmt::print("  day {}: {} {} at {:.0f}%\n", i / 24, is_false ? "false" : "repeated", name, 100 * hours[i].usage);
  }
  return count;
}

struct Totals {
  int years = 0;
  int bad_pages = 0;
  int bad_tickets = 0;
  int fills = 0;
  int late_pages = 0;
  int missed_pages = 0;
};

// A page is late unless it has fired without a break for a day, or for four hours in the retry loop.
void score_fills(const Year& year, const std::vector<Hour>& hours, Totals& totals) {
  int paged_hours = 0;
  for (std::size_t i = 0; i < hours.size(); ++i) {
    paged_hours = hours[i].pages ? paged_hours + 1 : 0;
    if (!hours[i].is_rescued) continue;
    const bool is_surge = kYearBegins + static_cast<TimeMs>(i) * kHour > year.retry_loop_ms;
    const int notice_hours = paged_hours - 1;
    ++totals.fills;
    if (paged_hours == 0) ++totals.missed_pages;
    if (notice_hours < (is_surge ? 4 : 24)) ++totals.late_pages;
    fmt::print("  day {}: a disk fills, with {} hours of notice\n", i / 24, notice_hours);
  }
}

// Returns whether `value` is within its `limit`.
bool print_score(std::string_view name, double value, double limit) {
  fmt::print("{:<40} {:5.1f}  at most {}{}\n", name, value, limit, value <= limit ? "" : ": MISSED");
  return value <= limit;
}

}  // namespace

int run_command(int argc, char** argv) {
  const std::optional<std::uint64_t> first_seed = argc == 3 ? parse_number<std::uint64_t>(argv[1]) : std::nullopt;
  const std::optional<std::uint64_t> last_seed = argc == 3 ? parse_number<std::uint64_t>(argv[2]) : std::nullopt;
  if (!first_seed || last_seed < first_seed) {
    fmt::print(stderr, "Usage: simulate page_scores FIRST_SEED LAST_SEED\n");
    return 2;
  }
  Totals totals;
  for (std::uint64_t seed = *first_seed; seed <= *last_seed; ++seed) {
    fmt::print("Seed {}\n", seed);
    const Year year = plan_year(seed);
    const std::vector<Hour> hours = watch(year);
    ++totals.years;
    totals.bad_pages += count_bad_alerts(hours, &Hour::pages, /*days=*/10, "page");
    totals.bad_tickets += count_bad_alerts(hours, &Hour::warns, /*days=*/30, "ticket");
    score_fills(year, hours, totals);
  }
  const auto years = static_cast<double>(totals.years);
  const std::array results{
      print_score("False or repeated pages per year", totals.bad_pages / years, 2.5),
      print_score("False or repeated tickets per year", totals.bad_tickets / years, 6),
      print_score("Filling disks without a page", totals.missed_pages, 0),
      print_score("Filling disks with a late page, in %", 100.0 * totals.late_pages / totals.fills, 25)};
  return std::ranges::count(results, false) == 0 ? 0 : 1;
}

}  // namespace tidemark::generated::page_scores
