#include <cmath>
#include <functional>

#include "detect/rules/disk/disks.h"
#include "detect/rules/disk/stored.h"
#include "detect/rules/registry.h"
#include "detect/trend/traffic.h"
#include "unit/detect/rules/topic_bench.h"
#include "unit/detect/summarized.h"

namespace disk_growth_flat_traffic_test {

using namespace tidemark;
using namespace tidemark::testing;
using model::GrowthCause;
using model::Severity;
using model::State;

namespace {

using DailyValue = std::function<double(double day)>;

constexpr double kGiB = 1LL << 30;

DailyValue always(double value) {
  return [value](double) { return value; };
}
DailyValue rising(double from, double per_day) {
  return [=](double day) { return from + per_day * day; };
}

// Fixture with three 100 GiB bookies, a write quorum of 2, one changing namespace and one constant namespace.
struct GrowthBench {
  DailyValue kept = always(0);     // acknowledged data in GiB
  DailyValue backlog = always(0);  // in GiB
  State state = State::kAbandoned;
  model::CursorKind kind = model::CursorKind::kSubscription;
  DailyValue garbage = always(0);    // in GiB, including replicas
  DailyValue orphans = always(0);    // live ledgers without a topic, in GiB including replicas
  DailyValue published = always(1);  // in MB per second
  DailyValue of_first = always(0);   // extra usage of the first bookie, in percentage points
  DailyValue copied = always(0);     // GiB re-replicated to the first bookie
  model::Retention retention{0, 0};
  double first_seen_day = 0;
  bool sized = true;  // whether bookies report their disk size
  bool reports_live = true;
  std::function<bool(double day)> outage = [](double) { return false; };
  std::optional<std::int64_t> quorum = 2;

  std::int64_t written_bytes = 0;  // to each bookie
  history::History history;
  detect::Thresholds thresholds;
  testing::Poll snapshot;
  results::Evaluation evaluation;

  model::BookieView bookie(int number, double day) const {
    model::BookieView view;
    view.name = "bookie-" + std::to_string(number) + ":8000";
    view.reachable = true;
    view.status = 1;
    const auto stored = kOther + kept(day) + backlog(day);
    const auto live = (2 * stored + orphans(day)) / 3;
    view.dir_usage_ratio["_data"] = 0.1 + (live + garbage(day) / 3) / 100 + (number == 0 ? of_first(day) / 100 : 0);
    if (sized) view.capacity_bytes = std::llround(100 * kGiB);
    if (reports_live) view.live_bytes = std::llround((live + (number == 0 ? of_first(day) : 0)) * kGiB);
    view.logs.written_bytes = written_bytes;
    view.recovered_bytes = number == 0 ? std::llround(copied(day) * kGiB) : 0;
    return view;
  }

  std::shared_ptr<model::TopicView> topic(const std::string& ns, double gib, double behind, double mb) const {
    auto view = std::make_shared<model::TopicView>();
    view->ns = ns;
    view->name = "persistent://" + ns + "/orders";
    view->loaded = model::Loaded::kYes;
    view->total_bytes = std::llround(gib * kGiB);
    view->backlog_bytes = std::llround(behind * kGiB);
    view->messages_in = 1000;
    view->bytes_in = 1'000'000;
    view->rate_in = mb * 1000;
    model::CursorView cursor;
    cursor.name = "sub";
    cursor.rate_out = mb * 500;
    view->cursors = {cursor};
    return view;
  }

  void sample(double day) {
    snapshot.at_ms = kStart + static_cast<TimeMs>(day * kDay);
    snapshot.cluster = "c1";
    snapshot.version = "4.0.7";
    snapshot.brokers = {
        {.name = "broker-0:8080", .problem = {}, .degraded_since_ms = outage(day) ? snapshot.at_ms : 0}};
    written_bytes += std::llround(published(day) * 1e6 * 1800 * 2 / 3);
    snapshot.bookies = {bookie(0, day), bookie(1, day), bookie(2, day)};
    const auto pub = outage(day) ? 0 : published(day) / 2;
    snapshot.topics = {topic("acme/other", kOther, 0, pub)};
    if (day >= first_seen_day)
      snapshot.topics.push_back(topic("acme/shop", kept(day) + backlog(day), backlog(day), pub));
    snapshot.defaults.write_quorum = quorum;
    snapshot.defaults.ensemble = 2;
    for (const auto& [name, keeps] :
         {std::pair{"acme/other", model::Retention{0, 0}}, std::pair{"acme/shop", retention}}) {
      auto& ns = snapshot.namespaces[name];
      ns.name = name;
      ns.policies_known = true;
      ns.retention = keeps;
    }
    std::vector<model::CursorVerdict> cursors(2);
    cursors[0].state = State::kOk;
    cursors[1].state = state;
    cursors[1].kind = kind;
    auto& store = history.series();
    detect::observe_disks(snapshot, thresholds, store);
    detect::observe_bookies(snapshot, thresholds, store);
    detect::observe_stored(testing::summarized(snapshot, cursors), thresholds, store);
    detect::observe_traffic(snapshot, testing::summarized(snapshot), thresholds, store);
  }

  std::vector<model::Finding> after(double days) {
    for (double day = 0; day < days; day += 1.0 / 48) sample(day);
    return check();
  }

  // Checks every four hours. Returns the days on which the cluster has a warning.
  std::vector<double> warnings_until(double days) {
    std::vector<double> warned;
    for (int step = 0; step < days * 48; ++step) {
      sample(step / 48.0);
      if (step % 8 != 0) continue;
      const auto found = check();
      if (cluster(found) != nullptr && found[0].severity == Severity::kWarning) warned.push_back(step / 48.0);
    }
    return warned;
  }

  std::vector<model::Finding> check() {
    evaluation = {};
    evaluation.disks = detect::forecast_disks(snapshot, history.series(), thresholds);
    std::vector<model::Finding> found;
    detect::RuleOutput out{*detect::find_rule("disk_growth_flat_traffic"), found, evaluation};
    out.rule.check_cluster({snapshot, evaluation, history, history.series(), thresholds}, out);
    out.rule.remember({snapshot, thresholds, history.series(), evaluation});
    return found;
  }

  // Returns the cluster-level finding, or nullptr.
  static const model::Finding* cluster(const std::vector<model::Finding>& found) {
    return !found.empty() && found[0].level == model::Level::kCluster ? found.data() : nullptr;
  }

  static constexpr double kOther = 20;  // size of the constant namespace in GiB
};

double percent(const model::Finding& finding, const char* key) { return fact<double>(finding, key).value_or(-1000); }
bool is_near(double value, double other, double within) { return std::abs(value - other) <= within; }

}  // namespace

TEST_CASE("disk_growth_flat_traffic reports the main cause with its severity", "[slow]") {
  struct Row {
    const char* name;
    std::function<void(GrowthBench&)> make;
    double days;
    const char* cause;  // null if no finding is expected
    Severity severity = Severity::kWarning;
  };
  const std::vector<Row> rows{
      {"an abandoned subscription", [](auto& b) { b.backlog = rising(1, 1); }, 14, "pinned"},
      {"an ack hole", [](auto& b) { b.backlog = rising(1, 1), b.state = State::kAckHole; }, 14, "pinned"},
      {"four days of growth", [](auto& b) { b.backlog = rising(1, 1.5); }, 4, "pinned"},
      {"an idle subscription", [](auto& b) { b.backlog = rising(1, 1), b.state = State::kIdle; }, 14, "pinned",
       Severity::kInfo},
      {"garbage", [](auto& b) { b.garbage = rising(1, 2); }, 14, "garbage"},
      {"orphan ledgers", [](auto& b) { b.orphans = rising(1, 2); }, 14, "unexplained"},
      {"garbage without a live bytes metric", [](auto& b) { b.garbage = rising(1, 2), b.reports_live = false; }, 14,
       "unexplained"},
      {"acknowledged, and no retention", [](auto& b) { b.kept = rising(1, 1); }, 14, "unexplained"},
      {"lagging consumers", [](auto& b) { b.backlog = rising(1, 1), b.state = State::kLagging; }, 14, "lagging",
       Severity::kInfo},
      {"a replicator", [](auto& b) { b.backlog = rising(1, 1), b.kind = model::CursorKind::kReplicator; }, 14,
       "replication", Severity::kInfo},
      {"retention that fills", [](auto& b) { b.kept = rising(1, 1), b.retention = {30 * 24 * 60, -1}; }, 10,
       "retention_filling", Severity::kInfo},
      {"unlimited retention", [](auto& b) { b.kept = rising(1, 1), b.retention = {-1, -1}; }, 14, "retention_filling",
       Severity::kInfo},
      {"mostly lagging", [](auto& b) { b.backlog = rising(1, 2), b.state = State::kLagging, b.garbage = rising(0, 1); },
       14, "lagging", Severity::kInfo},
      {"nothing grows", [](auto& b) { b.backlog = always(10); }, 14, nullptr},
      {"less than two points", [](auto& b) { b.backlog = rising(1, 0.1); }, 14, nullptr},
      {"too short", [](auto& b) { b.backlog = rising(1, 2); }, 2.5, nullptr},
      {"traffic grows at the same rate", [](auto& b) { b.kept = rising(20, 2), b.published = rising(1, 0.05); }, 14,
       nullptr},
      {"a saw-tooth of a week", [](auto& b) { b.backlog = [](double day) { return std::fmod(day, 7); }; }, 21, nullptr},
      {"a step", [](auto& b) { b.backlog = [](double day) { return day < 8 ? 1 : 12; }; }, 14, nullptr},
      {"a clean-up", [](auto& b) { b.backlog = rising(20, -1); }, 14, nullptr},
      {"growth has stopped", [](auto& b) { b.backlog = [](double day) { return std::min(day, 5.0) * 2; }; }, 16,
       nullptr},
      {"unknown write quorum", [](auto& b) { b.backlog = rising(1, 1), b.quorum.reset(); }, 14, nullptr},
      {"a shard cannot tell which topics grow",
       [](auto& b) { b.backlog = rising(1, 1), b.snapshot.scope.shard.count = 2; }, 14, "unattributed",
       Severity::kInfo},
      {"a shard measures garbage", [](auto& b) { b.garbage = rising(1, 2), b.snapshot.scope.shard.count = 2; }, 14,
       "garbage"},
      {"a shard sees traffic grow on the bookies",
       [](auto& b) { b.kept = rising(20, 2), b.published = rising(1, 0.05), b.snapshot.scope.shard.count = 2; }, 14,
       nullptr},
      {"unknown publish rate", [](auto& b) { b.backlog = rising(1, 1), b.outage = [](double) { return true; }; }, 14,
       nullptr},
  };
  for (const auto& row : rows) {
    INFO(row.name);
    GrowthBench bench;
    row.make(bench);
    const auto found = bench.after(row.days);
    const auto* finding = GrowthBench::cluster(found);
    REQUIRE((finding != nullptr) == (row.cause != nullptr));
    if (finding == nullptr) continue;
    CHECK(fact<std::string>(*finding, "cause") == row.cause);
    CHECK(finding->severity == row.severity);
    CHECK(finding->subject == "c1");
    REQUIRE(found.size() == 4);
    for (std::size_t i = 1; i < 4; ++i) {
      CHECK(found[i].level == model::Level::kBookie);
      CHECK(fact<std::string>(found[i], "cause") == row.cause);
      CHECK(found[i].severity == row.severity);
    }
  }
}

TEST_CASE("a disk growth warning ends within hours of a cleanup, even before compaction", "[slow]") {
  GrowthBench bench;
  bench.backlog = [](double day) { return day < 8 ? day : 0; };
  SECTION("the space is freed") {}
  SECTION("the space awaits compaction") {
    bench.garbage = [](double day) { return day < 8 ? 0 : 16; };
  }
  const auto warned = bench.warnings_until(14);
  REQUIRE(warned.size() > 24);
  CHECK(is_near(warned.back(), 8, 0.2));
}

TEST_CASE("a disk growth warning lasts while other data shrinks and hides the leak", "[slow]") {
  GrowthBench bench;
  bench.backlog = rising(1, 1);
  bench.kept = [](double day) { return day < 5 ? 15 : std::max(0.0, 15 - 3 * (day - 5)); };
  const auto warned = bench.warnings_until(11);
  REQUIRE(warned.size() > 24);
  CHECK(warned.back() > 10.8);
  CHECK(std::ranges::adjacent_find(warned, [](double day, double next) { return next - day > 0.2; }) == warned.end());
}

TEST_CASE("the bytes attributed to each cause add up to the disk growth") {
  for (const bool sized : {true, false}) {
    GrowthBench bench;
    bench.sized = sized;
    bench.backlog = rising(1, 1);
    bench.garbage = rising(0, 0.5);
    bench.orphans = rising(0, 0.25);
    const auto found = bench.after(14);
    const auto* finding = GrowthBench::cluster(found);
    REQUIRE(finding != nullptr);
    CHECK(fact<bool>(*finding, "growth_is_estimated") == !sized);
    CHECK(is_near(percent(*finding, "attributed_percent") + percent(*finding, "unexplained_percent"), 100, 0.5));
    if (!sized) continue;
    CHECK(is_near(percent(*finding, "pinned_percent"), 100 * 2 / 2.75, 2));
    CHECK(is_near(percent(*finding, "garbage_percent"), 100 * 0.5 / 2.75, 2));
    CHECK(is_near(percent(*finding, "unexplained_percent"), 100 * 0.25 / 2.75, 2));
    const auto bytes = fact<std::int64_t>(*finding, "growth_physical_bytes").value_or(0);
    CHECK(is_near(static_cast<double>(bytes) / kGiB, 14 * 2.75, 1));
    const auto text = fact<std::string>(*finding, "namespaces").value_or("");
    CHECK(text.starts_with("acme/shop 7"));
    CHECK(text.ends_with(" % pinned"));
    CHECK(fact<std::int64_t>(*finding, "published_bytes_per_second") == 1'000'000);
    CHECK(fact<std::int64_t>(*finding, "dispatched_bytes_per_second") == 500'000);
  }
}

TEST_CASE("disk growth is attributed to a namespace that appeared during the window") {
  GrowthBench bench;
  bench.first_seen_day = 8;
  bench.retention = {-1, -1};
  SECTION("the namespace is new") {
    bench.backlog = [](double day) { return std::max(0.0, day - 8); };
    const auto found = bench.after(20);
    REQUIRE(GrowthBench::cluster(found) != nullptr);
    CHECK(is_near(percent(*GrowthBench::cluster(found), "pinned_percent"), 100, 1));
  }
  SECTION("the namespace already held data, which is not growth") {
    bench.kept = always(15);
    bench.backlog = rising(1, 1);
    const auto found = bench.after(20);
    REQUIRE(GrowthBench::cluster(found) != nullptr);
    CHECK(is_near(percent(*GrowthBench::cluster(found), "pinned_percent"), 95, 5));
    CHECK(is_near(percent(*GrowthBench::cluster(found), "retention_filling_percent"), 0, 1));
  }
}

TEST_CASE("one cause can exceed the net disk growth") {
  GrowthBench bench;
  bench.garbage = rising(30, -1);
  bench.backlog = rising(1, 1);
  const auto found = bench.after(14);
  const auto* finding = GrowthBench::cluster(found);
  REQUIRE(finding != nullptr);
  CHECK(finding->summary.ends_with(
      "Main cause: inactive or stuck cursors (2.0 times the net growth, because other data was deleted)."));
  CHECK(is_near(percent(*finding, "pinned_percent"), 200, 5));
  CHECK(is_near(percent(*finding, "garbage_percent"), -100, 5));
  CHECK(is_near(percent(*finding, "attributed_percent"), 100, 0.5));
}

TEST_CASE("attributed growth exceeds 100% if unexplained data was deleted") {
  GrowthBench bench;
  bench.orphans = rising(30, -1);
  bench.backlog = rising(1, 1);
  const auto found = bench.after(14);
  REQUIRE(GrowthBench::cluster(found) != nullptr);
  CHECK(is_near(percent(*GrowthBench::cluster(found), "attributed_percent"), 200, 5));
}

TEST_CASE("growth of a single bookie is attributed to re-replication") {
  struct Row {
    const char* name;
    std::function<void(GrowthBench&)> make;
    const char* cause;
    Severity severity;
  };
  const std::vector<Row> rows{
      {"its share of new data", [](auto& b) { b.of_first = rising(1, 0.5); }, "re_replication", Severity::kInfo},
      {"copies of another's ledgers", [](auto& b) { b.of_first = rising(1, 0.5), b.copied = rising(0, 0.5); },
       "re_replication", Severity::kInfo},
  };
  for (const auto& row : rows) {
    INFO(row.name);
    GrowthBench bench;
    row.make(bench);
    const auto found = bench.after(9);
    std::vector<model::Finding> of_bookies;
    for (const auto& item : found) {
      if (item.level == model::Level::kBookie) of_bookies.push_back(item);
    }
    REQUIRE(of_bookies.size() == 1);
    CHECK(of_bookies[0].subject == "bookie-0:8000");
    CHECK(fact<std::string>(of_bookies[0], "cause") == row.cause);
    CHECK(of_bookies[0].severity == row.severity);
  }
}

TEST_CASE("a single bookie's growth must exceed its weekly fluctuation") {
  const auto week = [](double day) { return 1 - std::cos(day / 7 * 6.28); };
  GrowthBench bench;
  bench.of_first = [&](double day) { return 0.25 * day + 2.5 * week(day); };
  CHECK(bench.after(14).empty());
  GrowthBench copies;
  copies.of_first = bench.of_first;
  copies.copied = rising(0, 0.25);
  CHECK(copies.after(14).size() == 1);
  GrowthBench more;
  more.of_first = [&](double day) { return 0.4 * day + week(day); };
  CHECK(more.after(14).size() == 1);
}

TEST_CASE("traffic samples are skipped during an outage") {
  GrowthBench bench;
  bench.backlog = rising(1, 1);
  bench.published = rising(1, 0.1);
  bench.outage = [](double day) { return day > 6; };
  const auto found = bench.after(7.5);
  for (const auto& growth : bench.evaluation.growths) CHECK(growth.published_end > 1e6);
}

TEST_CASE("implausible message rates are ignored") {
  for (const auto rate : {1e300, -1e300, -5.0}) {
    INFO(rate);
    GrowthBench bench;
    bench.sample(0);
    auto odd = std::make_shared<model::TopicView>(*bench.snapshot.topics.front());
    odd->name += "-odd";
    odd->rate_in = odd->cursors.front().rate_out = rate;
    bench.snapshot.topics.push_back(odd);
    bench.snapshot.at_ms += kHour;
    detect::observe_traffic(bench.snapshot, testing::summarized(bench.snapshot), bench.thresholds,
                            bench.history.series());
    CHECK(bench.history.series().find(detect::kPublished)->last_value() == 1'000'000);
    CHECK(bench.history.series().find(detect::kDispatched)->last_value() == 500'000);
  }
}

}  // namespace disk_growth_flat_traffic_test
