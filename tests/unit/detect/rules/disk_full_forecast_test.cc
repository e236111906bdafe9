#include <algorithm>
#include <cmath>
#include <functional>

#include "detect/rules/disk/disks.h"
#include "detect/rules/disk/stored.h"
#include "unit/detect/rules/bookie_bench.h"
#include "unit/detect/summarized.h"

namespace disk_full_forecast_test {

using namespace tidemark;
using namespace tidemark::testing;

namespace {

using Usage = std::function<double(double day)>;  // disk usage in percent

constexpr std::int64_t kGiB = 1LL << 30;

bool is_near_limit(const model::Finding& finding) { return cause({finding}) == "near_limit"; }

// Fixture with one bookie and one topic. It records a sample every 30 minutes and evaluates only the last poll.
struct DiskBench {
  TopicBench bench;
  model::BookieView bookie;
  std::function<double(double day)> stored = [](double) { return 100; };  // topic size in GiB
  bool is_backlog = false;                                                // whether the stored data is backlog
  Usage other;                                                            // usage of an optional second directory
  Usage copied;                                                           // GiB re-replicated from other bookies

  DiskBench() {
    bookie.name = "bookie-1:8000";
    bookie.reachable = true;
    bookie.status = 1;
  }

  void sample(double day, double percent) {
    bookie.dir_usage_ratio["_data"] = percent / 100;
    if (other && other(day) > 0) bookie.dir_usage_ratio["_other"] = other(day) / 100;
    bench.topic.total_bytes = static_cast<std::int64_t>(stored(day) * kGiB);
    bench.topic.backlog_bytes = is_backlog ? *bench.topic.total_bytes : 0;
    bookie.live_bytes = static_cast<std::int64_t>(percent * kGiB);
    if (copied) bookie.recovered_bytes = static_cast<std::int64_t>(copied(day) * kGiB);
    bench.snapshot.bookies = {bookie};
    bench.snapshot.at_ms = kStart + static_cast<TimeMs>(day * kDay);
    bench.snapshot.topics = {std::make_shared<model::TopicView>(bench.topic)};
    bench.snapshot.namespaces[bench.topic.ns] = bench.ns;
    detect::observe_disks(bench.snapshot, bench.thresholds, bench.history.series());
    if (copied) detect::observe_bookies(bench.snapshot, bench.thresholds, bench.history.series());
    const std::vector<model::CursorVerdict> cursors(bench.topic.cursors.size());
    detect::observe_stored(testing::summarized(bench.snapshot, cursors), bench.thresholds, bench.history.series());
  }

  // Returns the forecasts, without the findings for disks that are only near their limit.
  std::vector<model::Finding> after(double days, const Usage& usage) {
    constexpr double kStep = 1.0 / 48;
    double day = 0;
    for (; day < days; day += kStep) sample(day, usage(day));
    evaluation = bench.poll(bench.snapshot.at_ms + 1);
    auto found = findings_of(evaluation, "disk_full_forecast");
    std::erase_if(found, is_near_limit);
    return found;
  }

  testing::Evaluated evaluation;
};

double days_left(const model::Finding& finding, const char* key, TimeMs now) {
  return static_cast<double>(fact<std::int64_t>(finding, key).value_or(0) - now) / static_cast<double>(kDay);
}

bool is_near(double value, double other, double within) { return std::abs(value - other) <= within; }

}  // namespace

TEST_CASE("disk_full_forecast fires only for disks that are filling") {
  const auto week = [](double day) { return std::fmod(day, 7) / 7; };
  struct Row {
    const char* name;
    double days;
    Usage usage;
    std::optional<model::Severity> severity;
  };
  const auto none = std::optional<model::Severity>();
  const auto warning = std::optional(model::Severity::kWarning);
  const auto critical = std::optional(model::Severity::kCritical);
  const std::vector<Row> rows{
      {"full in nine days", 14, [](double day) { return 50 + 2.5 * day; }, warning},
      {"full in less than a day", 14, [](double day) { return 24.5 + 5 * day; }, critical},
      {"full in two days after two weeks of quiet", 17,
       [](double day) { return day < 13.5 ? 40 : 40 + 10 * (day - 13.5); }, warning},
      {"full within 33 hours after two weeks of quiet", 15,
       [](double day) { return 40 + 40 * std::max(0.0, day - 14); }, critical},
      {"full within 22 hours", 14.7, [](double day) { return 40 + 60 * std::max(0.0, day - 14); }, critical},
      {"growth with a daily cycle", 14, [](double day) { return 50 + 2.5 * day + 3 * std::sin(day * 6.28); }, warning},
      {"three days of history", 3.2, [](double day) { return 80 + 3 * day; }, warning},
      {"less than three days of history", 2.9, [](double day) { return 60 + 11 * day; }, none},
      {"full only beyond the forecast horizon", 4, [](double day) { return 50 + 2 * day; }, none},
      {"flat", 14, [](double) { return 90; }, none},
      {"less than two points", 14, [](double day) { return 93 + day / 10; }, none},
      {"empties", 14, [](double day) { return 90 - day; }, none},
      {"fills on workdays, empties on Sundays", 20, [&](double day) { return 60 + 30 * week(day); }, none},
      {"weekly cycle, four days into the week", 18, [&](double day) { return 60 + 30 * week(day); }, none},
      {"weekly cycle with one busier week", 18.4,
       [&](double day) { return 50 + (day < 14 ? 22 : 28) * std::sin((day - 14) / 7 * 6.28); }, none},
      {"leak on top of a weekly cycle", 20.7,
       [&](double day) { return 45 + 11 * std::sin((day - 14) / 7 * 6.28) + std::max(0.0, 7 * (day - 15)); }, warning},
      {"a leak that began in the trough of the week before", 19.5,
       [](double day) {
         return day < 14.5 ? 34 - 6 * std::cos(day / 7 * 6.28) : std::min(29 + 12 * (day - 14.5), 60 + 4 * (day - 17));
       },
       warning},
      {"less is published at weekends", 14,
       [](double day) { return 40 + 3 * (5 * std::floor(day / 7) + std::min(5.0, std::fmod(day, 7))); }, warning},
      {"it fills again after a clean-up at the last moment", 21.3,
       [](double day) { return day < 14 ? 24 + 5 * day : 55 + 5 * (day - 14); }, critical},
      {"refilled to 78% after a cleanup", 18.6,
       [](double day) { return day < 14 ? 24 + 5 * day : 55 + 5 * (day - 14); }, warning},
      {"refills quickly after a cleanup", 16, [](double day) { return day < 14 ? 24 + 5 * day : 40 + 16 * (day - 14); },
       warning},
      {"refills with a daily cycle after a slow cleanup", 19,
       [](double day) { return 30 + 5 * day - 45 * std::clamp(day - 12, 0.0, 1.0) + 2 * std::sin(day * 6.28); },
       warning},
      {"refills three days after a cleanup", 17,
       [](double day) { return day < 10 ? 90 : 50 + 8 * std::max(0.0, day - 13); }, warning},
      {"refills after an early cleanup", 17.5, [](double day) { return day < 14 ? 75 : 40 + 9 * (day - 14); }, warning},
      {"returns to its usual level after quiet days", 17.5,
       [](double day) { return std::min(75.0, 40 + 9 * std::abs(day - 14)); }, none},
      {"refills after a gradual cleanup of a nearly full disk", 17.5,
       [](double day) { return std::min(90.0, 40 + 9 * std::abs(day - 14)); }, warning},
      {"grows slowly after a cleanup", 19, [](double day) { return day < 14 ? 24 + 5 * day : 41 + day; }, none},
      {"levels off after a cleanup", 20,
       [](double day) { return day < 14 ? 24 + 5 * day : std::min(80.0, 55 + 10 * (day - 14)); }, none},
      {"only a daily cycle after a cleanup", 17.25,
       [](double day) { return (day < 14 ? 89 : 70) + 4 * std::sin(day * 6.28); }, none},
      {"cleanup in progress", 13.5, [](double day) { return day < 12 ? 50 + 2.5 * day : 80 - 10 * (day - 12); }, none},
      {"cleanup three days ago", 15, [](double day) { return day < 12 ? 50 + 2.5 * day : 68; }, none},
      {"small cleanup five days ago", 17, [](double day) { return day < 12 ? 50 + 2.5 * day : 77; }, none},
      {"a lost bookie's ledgers were copied within ten hours, hours ago", 14.75,
       [](double day) { return 65 + 16.25 * std::clamp((day - 14) * 2.4, 0.0, 1.0); }, none},
      {"an import of eight hours, half a day ago", 14.85,
       [](double day) { return 50 + 20 * std::clamp((day - 14) * 3, 0.0, 1.0); }, none},
      {"a step: another bookie was lost", 14, [](double day) { return day < 9 ? 55 : 80; }, none},
      {"a new bookie takes its share and no more", 6, [](double day) { return 60 * (1 - std::exp(-day)); }, none},
      {"growth has stopped", 14, [](double day) { return std::min(70.0, 40 + 5 * day); }, none},
  };
  for (const auto& row : rows) {
    INFO(row.name);
    DiskBench bench;
    const auto found = bench.after(row.days, row.usage);
    REQUIRE(found.size() == (row.severity ? 1 : 0));
    if (!row.severity) continue;
    CHECK(found[0].severity == *row.severity);
    CHECK(found[0].subject == "bookie-1:8000");
    CHECK(found[0].level == model::Level::kBookie);
  }
}

TEST_CASE("a growing disk has a rate and a date before it has an alert") {
  struct Row {
    double days;
    double from;
    double per_day;
    std::optional<model::Severity> severity;
  };
  using enum model::Severity;
  for (const auto& row :
       {Row{7, 50, 3, kWarning}, Row{4, 59, 3, kInfo}, Row{2, 65, 3, kInfo}, Row{4, 50, 2, {}}, Row{14, 50, 0.1, {}}}) {
    INFO(row.days << " days from " << row.from);
    DiskBench bench;
    const auto found = bench.after(row.days, [&](double day) { return row.from + row.per_day * day; });
    CHECK((found.empty() ? std::nullopt : std::optional(found[0].severity)) == row.severity);
    const auto full_day = static_cast<double>(bench.evaluation.disks.at(0).full_ms.value() - kStart) / kDay;
    CHECK(is_near(full_day * row.per_day, 95 - row.from, 1));
    const auto text = detect::outlook_text(bench.bookie, bench.evaluation.disks, bench.evaluation.at_ms);
    CHECK(text.find("per day. The limit is forecast to be reached in") != std::string::npos);
  }
}

TEST_CASE("a rise of one hour has a rate and a date") {
  TopicBench bench;
  bench.snapshot.bookies = {bookie(1)};
  Evaluated result;
  for (int minute = 0; minute <= 60; ++minute) {
    bench.snapshot.bookies[0].dir_usage_ratio["_data"] = 0.70 + 0.0005 * minute;
    result = bench.poll(kStart + minute * kMinute);
  }
  CHECK_THAT(detect::outlook_text(bench.snapshot.bookies[0], result.disks, result.at_ms),
             Catch::Contains("72.00% per day. Unless a compaction frees space, the limit is reached in 7h"));
}

TEST_CASE("a fast fill is critical minutes before writes stop, but compaction cycles are not") {
  struct Row {
    const char* name;
    std::function<double(int minute)> usage;
    std::optional<int> min_notice;  // in minutes; empty if there must be no forecast
  };
  const auto cycle = [](int minute) { return 70 + minute % 60 / 4.0; };
  const std::vector<Row> rows{
      {"21 minutes under a new daemon", [](int minute) { return 23 + 3.43 * minute; }, 6},
      {"21 minutes after a quiet night", [](int minute) { return 23 + 3.43 * std::max(0, minute - 500); }, 9},
      {"eight hours", [](int minute) { return 47 + 0.1 * minute; }, 90},
      {"compaction stops", [&](int minute) { return minute < 300 ? cycle(minute) : 70 + (minute - 300) / 4.0; }, 20},
      {"hourly compaction", cycle, {}},
      {"compaction every six minutes", [](int minute) { return 84 + minute % 6; }, {}},
      {"compaction every four hours", [](int minute) { return 70 + minute % 240 / 16.0; }, {}},
      {"a single step", [](int minute) { return (minute < 30 ? 50 : 85) + minute / 1000.0; }, {}},
  };
  for (const auto& row : rows) {
    INFO(row.name);
    TopicBench bench;
    bench.snapshot.bookies = {bookie(1)};
    int forecasts = 0;
    int notice = 0;
    for (int minute = 0; minute < 720 && row.usage(minute) < 95; ++minute) {
      bench.snapshot.bookies[0].dir_usage_ratio["_data"] = row.usage(minute) / 100;
      const auto found = findings_of(bench.poll(kStart + minute * kMinute), "disk_full_forecast");
      forecasts += found.empty() ? 0 : 1;
      notice = !found.empty() && found[0].severity == model::Severity::kCritical ? notice + 1 : 0;
    }
    CHECK(notice >= row.min_notice.value_or(0));
    if (!row.min_notice) CHECK(forecasts == 0);
  }
}

TEST_CASE("a disk forecast ends within hours of a cleanup") {
  const auto usage = [](double day) { return day < 12 ? 50 + 3.5 * day : 65; };
  CHECK(DiskBench{}.after(11.9, usage).size() == 1);
  CHECK(DiskBench{}.after(12.2, usage).empty());
}

TEST_CASE("a disk forecast is held while growth pauses, unless space is freed", "[slow]") {
  for (const double freed : {0, 10}) {
    DiskBench disk;
    const auto usage = [&](double day) { return 65 + 3 * std::min(day, 6.0) - (day > 8 ? freed : 0); };
    for (double day = 0; day < 10; day += 1.0 / 12) {
      disk.sample(day, usage(day));
      if (day < 5) continue;
      const auto found = findings_of(disk.bench.poll(disk.bench.snapshot.at_ms + 1), "disk_full_forecast");
      INFO(day);
      if (day < 8 || freed == 0) CHECK(found.size() == 1);
      if (day > 8.25 && freed > 0) CHECK(found.empty());
    }
  }
}

TEST_CASE("re-replication neither triggers a disk forecast nor hides a leak") {
  const auto rise = [](double day) { return 20 * std::clamp((day - 14) * 2, 0.0, 1.0); };
  const double share = GENERATE(1.0, 0.2, 0.0);  // fraction of the growth caused by re-replication
  DiskBench bench;
  if (GENERATE(true, false)) bench.bookie.capacity_bytes = 100 * kGiB;
  bench.copied = [&](double day) { return share * rise(day); };
  CHECK(bench.after(14.55, [&](double day) { return 65 + rise(day); }).size() == (share < 0.5 ? 1 : 0));
}

TEST_CASE("a new leak is detected with various disk_window and disk_min_history values") {
  struct Row {
    double window;  // in days
    double history;
    double per_day;  // growth in percent, starting on day 30
  };
  for (const auto& row : {Row{14, 3, 5}, Row{30, 3, 5}, Row{60, 3, 5}, Row{14, 1, 12}, Row{14, 0.7, 16}}) {
    INFO(row.window << " " << row.history);
    DiskBench bench;
    bench.bench.thresholds.disk_window = Duration{std::llround(row.window * kDay)};
    bench.bench.thresholds.disk_min_history = Duration{std::llround(row.history * kDay)};
    const auto leak = [&](double day) { return 40 + std::max(0.0, row.per_day * (day - 30)); };
    CHECK(bench.after(30 + 46 / row.per_day, leak).size() == 1);
  }
}

TEST_CASE("a disk forecast lies between its earliest and latest estimate") {
  DiskBench bench;
  const auto found =
      bench.after(14, [](double day) { return 50 + 2.5 * day + 2 * std::sin(day * 6.28) + std::sin(day * 40); });
  REQUIRE(found.size() == 1);
  const auto now = bench.evaluation.at_ms;
  CHECK(is_near(days_left(found[0], "full_ms", now), 4, 1));
  CHECK(days_left(found[0], "full_earliest_ms", now) < days_left(found[0], "full_ms", now));
  CHECK(days_left(found[0], "full_ms", now) < days_left(found[0], "full_latest_ms", now));
  CHECK(is_near(fact<double>(found[0], "percent_per_day").value_or(0), 2.5, 0.2));
  REQUIRE(bench.evaluation.disks.size() == 1);
  CHECK(bench.evaluation.disks[0].grows);
}

TEST_CASE("a disk forecast uses the slope since the leak began") {
  DiskBench bench;
  const auto found = bench.after(19.5, [](double day) { return 50 + 5 * std::max(0.0, day - 14); });
  REQUIRE(found.size() == 1);
  CHECK(is_near(days_left(found[0], "full_ms", bench.evaluation.at_ms), 3.5, 0.2));
}

TEST_CASE("a disk forecast uses the bookie's own limit and skips read-only bookies") {
  const auto usage = [](double day) { return 50 + 2.5 * day; };
  DiskBench lower;
  lower.bookie.usage_threshold = 0.86;
  const auto found = lower.after(14, usage);
  REQUIRE(found.size() == 1);
  CHECK(found[0].severity == model::Severity::kCritical);
  DiskBench full;
  full.bookie.status = 0;
  CHECK(full.after(14, usage).empty());
}

TEST_CASE("a disk forecast uses the directory that fills first") {
  struct Row {
    const char* name;
    double days;
    Usage usage;
    Usage other;
    std::optional<double> left;  // expected days until full; empty for no forecast
    const char* directory;
  };
  const std::vector<Row> rows{
      {"one has just filled, the other has space", 14, [](double day) { return 67.5 + 2 * day; },
       [](double day) { return 20 + day / 5; }, 0, "_data"},
      {"both fill", 14, [](double day) { return 50 + 2.5 * day; }, [](double day) { return 40 + 2.5 * day; }, 4,
       "_data"},
      {"one is full, the other fills", 14, [](double day) { return std::min(95.2, 92 + day); },
       [](double day) { return 40 + 3 * day; }, 13 / 3.0, "_other"},
      {"one was added yesterday", 14, [](double day) { return 50 + 2.5 * day; },
       [](double day) { return day < 13 ? 0 : 1 + day; }, 4, "_data"},
      {"neither fills", 14, [](double) { return 93; }, [](double day) { return 20 + day; }, std::nullopt, ""},
  };
  for (const auto& row : rows) {
    INFO(row.name);
    DiskBench bench;
    bench.other = row.other;
    const auto found = bench.after(row.days, row.usage);
    REQUIRE(found.size() == (row.left ? 1 : 0));
    CHECK(detect::first_full_ms(bench.bench.snapshot.bookies, bench.evaluation.disks).has_value() ==
          row.left.has_value());
    if (!row.left) continue;
    CHECK(fact<std::string>(found[0], "directory") == row.directory);
    CHECK(is_near(days_left(found[0], "full_ms", bench.evaluation.at_ms), *row.left, 0.2));
  }
}

TEST_CASE("no disk samples are recorded for an unreachable bookie") {
  DiskBench bench;
  bench.bookie.reachable = false;
  CHECK(bench.after(14, [](double day) { return 50 + 2.5 * day; }).empty());
  CHECK(bench.evaluation.disks.empty());
}

TEST_CASE("a disk forecast is extrapolated while the bookie is unreachable") {
  DiskBench bench;
  REQUIRE(bench.after(14, [](double day) { return 50 + 2.5 * day; }).size() == 1);
  bench.bookie.reachable = false;
  const auto evaluated = [&](double day) {
    bench.sample(day, 85);
    return findings_of(bench.bench.poll(bench.bench.snapshot.at_ms + 1), "disk_full_forecast");
  };
  struct Row {
    double day;
    model::Severity severity;
    double left;
  };
  using model::Severity;
  for (const auto& row :
       {Row{15, Severity::kWarning, 3}, Row{17.5, Severity::kCritical, 0.5}, Row{19, Severity::kWarning, -1}}) {
    INFO(row.day);
    const auto found = evaluated(row.day);
    REQUIRE(found.size() == 1);
    CHECK(found[0].severity == row.severity);
    CHECK(is_near(days_left(found[0], "full_ms", bench.bench.snapshot.at_ms), row.left, 0.1));
    CHECK(fact<bool>(found[0], "reachable") == false);
  }
  bench.bookie.status = -1;
  CHECK(evaluated(19.1).empty());
}

// Usage grows by 5% per day until the 10-day retention is reached.
TEST_CASE("a disk forecast accounts for growth that retention will stop") {
  const auto fills = [](double from) { return [from](double day) { return from + 5 * std::min(day, 10.0); }; };
  const auto evaluated = [&](double from, std::int64_t minutes, double days) {
    DiskBench bench;
    bench.bench.ns.retention = model::Retention{minutes, -1};
    bench.bench.snapshot.defaults.max_rollover_minutes = 60;
    bench.stored = [](double day) { return 10 + 100 * std::min(day, 10.0); };
    return bench.after(days, fills(from));
  };
  constexpr std::int64_t kTenDays = 10 * 24 * 60;
  CHECK(evaluated(35, kTenDays, 7).empty());
  CHECK(evaluated(35, kTenDays, 9).empty());
  CHECK(evaluated(35, kTenDays, 13).empty());
  CHECK(evaluated(35, -1, 9).size() == 1);        // unlimited retention
  CHECK(evaluated(35, 0, 9).size() == 1);         // no retention
  CHECK(evaluated(55, kTenDays, 7).size() == 1);  // the disk fills before the retention time is reached
}

TEST_CASE("a disk forecast accounts for growth that the TTL will stop") {
  constexpr std::int64_t kDayMinutes = 24 * 60;
  struct Row {
    const char* name;
    std::int64_t ttl;        // in days
    std::int64_t retention;  // in minutes
    double from;             // initial usage in percent
    double days;
    bool full;
  };
  const std::vector<Row> rows{
      {"its TTL is ten days", 10, 0, 35, 7, false},      {"the retention is longer", 3, 10 * kDayMinutes, 35, 7, false},
      {"disk fills before the TTL", 10, 0, 55, 7, true}, {"TTL is not enforced", 5, 0, 35, 7, true},
      {"unlimited retention", 10, -1, 35, 7, true},      {"there is no TTL", 0, 0, 35, 7, true},
  };
  for (const auto& row : rows) {
    INFO(row.name);
    DiskBench bench;
    bench.is_backlog = true;
    bench.bench.ns.ttl_seconds = row.ttl * kDayMinutes * 60;
    bench.bench.ns.retention = model::Retention{row.retention, row.retention == 0 ? 0 : -1};
    bench.bench.snapshot.defaults.max_rollover_minutes = 60;
    bench.stored = [](double day) { return 10 + 100 * day; };
    CHECK(bench.after(row.days, [&](double day) { return row.from + 5 * day; }).size() == (row.full ? 1 : 0));
  }
}

TEST_CASE("a new bookie is forecast to catch up with the others and then grow like them") {
  struct Row {
    const char* name;
    double days;
    Usage others;
    Usage joins;
    std::optional<double> left;  // expected days until the new bookie is full; empty for no forecast
  };
  const auto week = [](double day) { return std::min(1.0, day / 7); };
  const auto source_usage = [&](double day) { return 75 - 18.75 * week(day); };
  const auto target_usage = [&](double day) { return 56.25 * week(day); };
  const std::vector<Row> rows{
      {"it takes its share", 6, source_usage, target_usage, std::nullopt},
      {"it has its share", 8, source_usage, target_usage, std::nullopt},
      {"all of them fill, too", 6, [&](double day) { return source_usage(day) + 4 * day; },
       [&](double day) { return target_usage(day) + 4 * day; }, 1 + 10.75 / 4},
      {"it takes more than its share", 12, [](double) { return 50; }, [](double day) { return 35 + 4 * day; }, 3},
  };
  for (const auto& row : rows) {
    INFO(row.name);
    TopicBench bench;
    for (double day = 0; day < row.days; day += 1.0 / 24) {
      bench.snapshot.at_ms = kStart + std::llround(day * kDay);
      bench.snapshot.bookies.clear();
      for (const auto* name : {"bookie-1:8000", "bookie-2:8000", "bookie-3:8000", "bookie-4:8000"}) {
        model::BookieView bookie;
        bookie.name = name;
        bookie.reachable = true;
        bookie.status = 1;
        const bool joined = bookie.name == "bookie-4:8000";
        bookie.dir_usage_ratio["_data"] = (joined ? row.joins : row.others)(day) / 100;
        bench.snapshot.bookies.push_back(bookie);
      }
      detect::observe_disks(bench.snapshot, bench.thresholds, bench.history.series());
      detect::observe_bookies(bench.snapshot, bench.thresholds, bench.history.series());
    }
    const auto now = bench.snapshot.at_ms + 1;
    auto found = findings_of(bench.poll(now), "disk_full_forecast");
    std::erase_if(found, [](const auto& item) { return item.subject != "bookie-4:8000"; });
    REQUIRE(found.size() == (row.left ? 1 : 0));
    if (!row.left) continue;
    CHECK(is_near(days_left(found[0], "full_ms", now), *row.left, 0.3));
    CHECK(fact<double>(found[0], "retention_filling_percent") == 0);
  }
}

TEST_CASE("a disk forecast shows the effect of removing the largest subscription group") {
  const bool offloaded = GENERATE(false, true);  // whether the oldest ledger is in tiered storage
  const double freed = offloaded ? 10 : 20;
  DiskBench bench;
  bench.bookie.capacity_bytes = 100 * kGiB;
  bench.bench.snapshot.defaults.write_quorum = 2;
  bench.bench.topic.ledgers = model::Ledgers{
      {{101, 100, 5 * kGiB, kStart, offloaded}, {102, 100, 5 * kGiB, kStart, false}, {103, 0, 0, {}, false}}};
  bench.bench.topic.last_confirmed = model::Position{102, 99};
  bench.bench.add("orders-7f9c4d5b6-x2x4z", {101, -1}).created_ms = kStart;
  bench.bench.thresholds.abandoned_after = Duration{kMinute};
  bench.stored = [](double) { return 10; };
  // The subscription needs an earlier evaluation to become abandoned.
  bench.after(1, [](double) { return 50; });
  const auto found = bench.after(14, [](double day) { return 50 + 2.5 * day; });
  REQUIRE(found.size() == 1);
  REQUIRE(findings_of(bench.evaluation, "abandoned").size() == 1);
  CHECK(fact<std::int64_t>(found[0], "worst_group_physical_bytes") == static_cast<std::int64_t>(freed) * kGiB);
  const auto now = bench.evaluation.at_ms;
  const auto gained = days_left(found[0], "full_without_worst_group_ms", now) - days_left(found[0], "full_ms", now);
  CHECK(is_near(gained, freed / 2.5, 0.3));
}

TEST_CASE("a critical disk forecast stays critical for 12 hours unless much more time remains") {
  DiskBench bench;
  const auto usage = [](double day) { return 50 + 5 * day; };
  bench.bookie.usage_threshold = 0.79;
  REQUIRE(bench.after(5, usage).at(0).severity == model::Severity::kCritical);
  // Changing the limit moves the forecast without changing the trend.
  const auto severity = [&](double day, double days_remaining) {
    bench.bookie.usage_threshold = usage(day + days_remaining) / 100;
    bench.sample(day, usage(day));
    return findings_of(bench.bench.poll(bench.bench.snapshot.at_ms + 1), "disk_full_forecast").at(0).severity;
  };
  CHECK(severity(5.1, 3.5) == model::Severity::kWarning);
  CHECK(severity(5.4, 1.5) == model::Severity::kCritical);
  CHECK(severity(5.6, 1.5) == model::Severity::kWarning);
}

TEST_CASE("a disk near its limit is reported from one sample") {
  struct Row {
    void (*change)(model::BookieView&);
    std::string summary;  // empty for no finding
  };
  const std::string unknown = " There is not enough history for a forecast.";
  const std::vector<Row> rows{
      {[](auto&) {}, "Disk is 92.0% full, and its limit is 95%." + unknown},
      {[](auto& b) { b.dir_usage_ratio["_a"] = 0.899; }, ""},
      {[](auto& b) { b.usage_threshold = 0.98; }, ""},
      {[](auto& b) { b.dir_usage_ratio["_a"] = 0.76, b.usage_threshold = 0.8; },
       "Disk is 76.0% full, and its limit is 80%." + unknown},
      {[](auto& b) { b.dir_usage_ratio["_b"] = 0.97; },
       "Ledger disk _b is 97.0% full, and its limit is 95%." + unknown},
      {[](auto& b) { b.dir_usage_ratio["_a"] = 0.3, b.index_usage_ratio["index:_i"] = 0.91; },
       "The index disk _i is 91.0% full, and its limit is 95%." + unknown},
      {[](auto& b) { b.dir_usage_ratio.clear(); }, ""},
      {[](auto& b) { b.status = 0; }, ""},
      {[](auto& b) { b.status = -1; }, ""},
  };
  for (const auto& row : rows) {
    BookieBench bench;
    row.change(bench.bookie());
    const auto found = bench.after(1, "disk_full_forecast");
    CHECK((found.empty() ? "" : found[0].summary) == row.summary);
    for (const auto& finding : found) CHECK((is_near_limit(finding) && finding.severity == model::Severity::kWarning));
  }
}

TEST_CASE("usage that crosses the near-limit threshold repeatedly is one finding") {
  BookieBench bench;
  const auto since_at = [&](double usage) {
    bench.bookie().dir_usage_ratio["_a"] = usage;
    const auto found = bench.after(1, "disk_full_forecast");
    return found.empty() ? 0 : found[0].since_ms.value_or(-1);
  };
  CHECK(since_at(0.89) == 0);
  for (const auto usage : {0.901, 0.899, 0.902, 0.881}) CHECK(since_at(usage) == kStart + kRun);
  CHECK(since_at(0.879) == 0);
  CHECK(since_at(0.89) == 0);
}

TEST_CASE("a disk near its limit has one finding, with a forecast if it is filling") {
  const double per_day = GENERATE(0.0, 3.0);
  DiskBench bench;
  (void)bench.after(14, [&](double day) { return 92 + per_day * (day - 14); });
  const auto found = findings_of(bench.evaluation, "disk_full_forecast");
  REQUIRE(found.size() == 1);
  CHECK(is_near_limit(found[0]) == (per_day == 0));
  CHECK(found[0].summary.find("not enough history") == std::string::npos);
}

}  // namespace disk_full_forecast_test
