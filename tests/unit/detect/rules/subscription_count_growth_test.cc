#include <algorithm>
#include <cmath>
#include <functional>

#include "detect/rules/registry.h"
#include "unit/detect/rules/topic_bench.h"
#include "unit/detect/summarized.h"

namespace subscription_count_growth_test {

using namespace tidemark;
using namespace tidemark::testing;

namespace {

struct Counts {
  double idle = 0;
  double connected = 0;
};

model::CursorView cursor(const std::string& name, int consumers, TimeMs now) {
  model::CursorView cursor;
  cursor.name = name;
  cursor.consumers = consumers;
  cursor.consumers_at_ms = now;
  return cursor;
}

// Fixture with one optionally partitioned topic, sampled hourly.
struct CountBench {
  history::TimeSeriesStore store{20000};
  detect::Thresholds thresholds;
  testing::Poll snapshot;
  int partitions = 0;
  const detect::Rule& rule = *detect::find_rule("subscription_count_growth");

  void sample(TimeMs now, const Counts& counts) {
    snapshot.at_ms = now;
    snapshot.topics.clear();
    const std::string name = "persistent://acme/shop/orders";
    if (partitions == 0) snapshot.topics = {topic(name, counts)};
    for (int i = 0; i < partitions; ++i) {
      snapshot.topics.push_back(topic(name + "-partition-" + std::to_string(i), counts));
    }
    rule.update({snapshot, thresholds, store, summarized(snapshot)});
  }

  std::vector<model::Finding> found(results::Evaluation evaluation = {}) {
    std::vector<model::Finding> found;
    const history::History history;
    detect::RuleOutput out{rule, found, evaluation};
    rule.check_cluster({snapshot, evaluation, history, store, thresholds}, out);
    rule.remember({snapshot, thresholds, store, evaluation});
    return found;
  }

  // Returns the levels at which the rule fires after `days`.
  std::vector<model::Level> after(double days, const std::function<Counts(double day)>& counts) {
    for (double hour = 0; hour < 24 * days; ++hour) {
      sample(kStart + static_cast<TimeMs>(hour) * kHour, counts(hour / 24));
    }
    std::vector<model::Level> levels;
    for (const auto& finding : found()) levels.push_back(finding.level);
    std::sort(levels.begin(), levels.end());
    return levels;
  }

  std::shared_ptr<const model::TopicView> topic(const std::string& name, const Counts& counts) const {
    auto view = std::make_shared<model::TopicView>();
    view->name = name;
    view->ns = "acme/shop";
    view->loaded = model::Loaded::kYes;
    for (int i = 0; i < std::lround(counts.idle); ++i) {
      view->cursors.push_back(cursor("left-" + std::to_string(i), 0, snapshot.at_ms));
    }
    for (int i = 0; i < std::lround(counts.connected); ++i) {
      view->cursors.push_back(cursor("live-" + std::to_string(i), 1, snapshot.at_ms));
    }
    return view;
  }
};

using model::Level;
const std::vector<Level> kAll{Level::kTopic, Level::kNamespace, Level::kTenant};
const std::vector<Level> kNone;

}  // namespace

TEST_CASE("subscription_count_growth distinguishes leaks from normal changes") {
  struct Row {
    const char* name;
    double days;
    std::function<Counts(double)> counts;
    bool grows;
  };
  const auto weekend = [](double day) { return std::fmod(day, 7) >= 5; };
  const std::vector<Row> rows{
      {"two a day are left behind", 7, [](double day) { return Counts{10 + 2 * std::floor(day), 10}; }, true},
      {"a nightly restart leaks ten", 8, [](double day) { return Counts{3 + 10 * std::floor(day), 10}; }, true},
      {"one every few hours, among many", 7, [](double day) { return Counts{40 + 4 * day, 900}; }, true},
      {"less history than half the window", 3.4, [](double day) { return Counts{10 + 9 * day, 10}; }, false},
      {"a deploy replaces ten by ten, each day", 14,
       [](double day) { return Counts{3.0 + (std::fmod(day, 1) < 0.05 ? 10 : 0), 10}; }, false},
      {"one deploy left ten", 7, [](double day) { return Counts{day < 3 ? 5.0 : 15.0, 10}; }, false},
      {"consumers disconnect on weekends", 14, [&](double day) { return Counts{weekend(day) ? 60.0 : 10.0, 60}; },
       false},
      {"the first days of a week", 9, [&](double day) { return Counts{weekend(day) ? 60.0 : 10.0, 60}; }, false},
      {"a growing fleet with 10% disconnected", 10, [](double day) { return Counts{10 + 2 * day, 90 + 18 * day}; },
       false},
      {"a leak beside a fleet that grows less", 10, [](double day) { return Counts{10 + 4 * day, 100 + 9 * day}; },
       true},
      {"four more among thirty", 7, [](double day) { return Counts{30 + 4 * day / 7, 10}; }, false},
      {"an established leak", 7, [](double day) { return Counts{1000 + 10 * day / 7, 10}; }, true},
      {"two deploys left ten among a thousand", 7,
       [](double day) {
         return Counts{day < 2 ? 1000.0 : day < 4 ? 1005.0 : 1010.0, 10};
       },
       false},
      {"cleaned up before the first detection", 7,
       [](double day) { return Counts{day < 6.5 ? 3 + 4.5 * day : 11, 10}; }, false},
      {"cleaned up", 7, [](double day) { return Counts{100 - 10 * day, 10}; }, false},
  };
  for (const auto& row : rows) {
    INFO(row.name);
    CHECK(CountBench{}.after(row.days, row.counts) == (row.grows ? kAll : kNone));
  }
}

TEST_CASE("subscription_count_growth lasts until a cleanup, and ends within hours of it", "[slow]") {
  // The leak pauses on day 5. A batch job connects half of the subscriptions for an hour on day 6.
  const auto idle = [](int hour) {
    return hour >= 9 * 24 ? 3.0 : hour == 6 * 24 ? 8.0 : 3 + std::min(hour, 5 * 24) / 8.0;
  };
  CountBench bench;
  for (int hour = 0; hour < 12 * 24; ++hour) {
    INFO(hour);
    bench.sample(kStart + hour * kHour, {idle(hour), 10});
    const bool firing = !bench.found().empty();
    if (hour >= 4 * 24 && hour < 9 * 24) CHECK(firing);
    if (hour >= 9 * 24 + 4) CHECK_FALSE(firing);
  }
}

TEST_CASE("subscription_count_growth fires once half of the window is covered") {
  // The topic's time series starts after 12 hours, when it first has three idle subscriptions.
  const auto three_each_deploy = [](double day) { return Counts{3 * std::floor(2 * day), 10}; };
  CHECK(CountBench{}.after(3.9, three_each_deploy) != kAll);
  const auto levels = CountBench{}.after(4.05, three_each_deploy);
  CHECK(std::find(levels.begin(), levels.end(), Level::kTopic) != levels.end());
}

TEST_CASE("subscription_count_growth does not flap near its threshold", "[slow]") {
  CountBench bench;
  int activations = 0;
  bool was_firing = false;
  for (int quarter = 0; quarter < 18 * 96; ++quarter) {
    const auto day = quarter / 96.0;
    bench.sample(kStart + quarter * 15 * kMinute,
                 {4 + 6 * std::floor(day / 9) + std::min(6.0, 6 * std::fmod(day, 9)), 10});
    if (quarter < 9 * 96) continue;
    const bool firing = !bench.found().empty();
    activations += firing && !was_firing ? 1 : 0;
    was_firing = firing;
  }
  CHECK(activations == 1);
}

TEST_CASE("subscription_count_growth does not flap after a monitoring gap") {
  CountBench bench;
  int activations = 0;
  bool was_firing = false;
  for (int hour = 0; hour < 16 * 24; ++hour) {
    if (hour >= 7 * 24 && hour < 204) continue;
    bench.sample(kStart + hour * kHour, {3 * std::floor(std::max(0, hour - 8 * 24) / 12.0), 10});
    const bool firing = !bench.found().empty();
    activations += firing && !was_firing ? 1 : 0;
    was_firing = firing;
  }
  CHECK(activations == 1);
}

TEST_CASE("old subscriptions that move to a sidecar are not growth of their namespace") {
  CountBench bench;
  bench.snapshot.scope.mode = GENERATE(model::DeploymentMode::kSidecar, model::DeploymentMode::kSidecarCompanion);
  const bool are_new = GENERATE(false, true);
  bench.after(7, [](double day) { return Counts{3 * day, 1}; });
  std::vector<model::CursorVerdict> verdicts(20);
  for (std::size_t i = 0; i < verdicts.size(); ++i) {
    verdicts[i].topic = bench.snapshot.topics.front()->name;
    verdicts[i].cursor = intern("left-" + std::to_string(i));
    verdicts[i].state = model::State::kIdle;
    verdicts[i].connection = model::Connection::kIdle;
    verdicts[i].created_ms = are_new ? kStart + 3 * kDay : kStart - 30 * kDay;
  }
  const auto found = bench.found(build_evaluation(std::move(verdicts), bench.snapshot));
  CHECK(std::ranges::count(found, Level::kNamespace, &model::Finding::level) == (are_new ? 1 : 0));
  CHECK(std::ranges::count(found, Level::kTenant, &model::Finding::level) == (are_new ? 1 : 0));
}

TEST_CASE("adding partitions is not subscription growth") {
  CountBench bench;
  for (int hour = 0; hour < 7 * 24; ++hour) {
    bench.partitions = 1 + hour / 12;
    bench.sample(kStart + hour * kHour, {6, 6});
  }
  CHECK(bench.found().empty());
}

TEST_CASE("a subscription to a partitioned topic counts once per namespace") {
  CountBench bench;
  bench.partitions = 3;
  bench.sample(kStart, {4, 2});
  REQUIRE(bench.store.find("idle namespace acme/shop") != nullptr);
  CHECK(bench.store.find("idle namespace acme/shop")->last_value() == 4);
  CHECK(bench.store.find("connected tenant acme")->last_value() == 2);
  CHECK(bench.store.find("idle topic persistent://acme/shop/orders-partition-1")->last_value() == 4);
}

TEST_CASE("subscription counts are not recorded during an outage") {
  const auto evaluated = [](const std::function<void(model::Snapshot&, bool)>& outage) {
    CountBench bench;
    for (int hour = 0; hour < 7 * 24; ++hour) {
      const bool out = hour % 12 >= 11 - hour / 20;
      outage(bench.snapshot, out);
      bench.sample(kStart + hour * kHour, out ? Counts{110, 0} : Counts{10, 100});
    }
    return bench.store.find("idle namespace acme/shop")->last_value();
  };
  const auto of_bookies = [](model::Snapshot& snapshot, bool out) {
    model::BookieView bookie;
    bookie.status = 1;
    bookie.reachable = !out;
    snapshot.bookies = {bookie};
  };
  const auto of_brokers = [](model::Snapshot& snapshot, bool out) {
    model::BrokerView broker;
    broker.degraded_since_ms = out ? snapshot.at_ms : 0;
    snapshot.brokers = {broker};
  };
  const auto decommissioned_broker = [](model::Snapshot& snapshot, bool) {
    model::BrokerView broker;
    broker.degraded_since_ms = kStart - 24 * kHour;
    snapshot.brokers = {broker};
  };
  const auto decommissioned_bookie = [](model::Snapshot& snapshot, bool) {
    model::BookieView bookie;
    bookie.status = -1;
    bookie.status_since_ms = kStart - 24 * kHour;
    snapshot.bookies = {bookie};
  };
  CHECK(evaluated(of_bookies) == 10);
  CHECK(evaluated(of_brokers) == 10);
  CHECK(evaluated(decommissioned_bookie) == 110);
  CHECK(evaluated(decommissioned_broker) == 110);
  CHECK(evaluated([](model::Snapshot&, bool) {}) == 110);
}

TEST_CASE("outdated consumer counts are not recorded") {
  CountBench bench;
  bench.sample(kStart, {8, 2});
  auto stale = std::make_shared<model::TopicView>(*bench.snapshot.topics[0]);
  bench.snapshot.at_ms = kStart + kHour;
  bench.snapshot.topics = {stale};
  bench.rule.update({bench.snapshot, bench.thresholds, bench.store, summarized(bench.snapshot)});
  CHECK(bench.store.find("idle namespace acme/shop")->last_ms() == kStart);
  CHECK(bench.store.find("idle topic persistent://acme/shop/orders")->last_ms() == kStart);
}

TEST_CASE("topics with few idle subscriptions get no time series") {
  CountBench bench;
  bench.sample(kStart, {2, 50});
  CHECK(bench.store.find("idle topic persistent://acme/shop/orders") == nullptr);
  CHECK(bench.store.find("idle namespace acme/shop") != nullptr);
  CHECK(bench.store.size() == 5);
}

TEST_CASE("subscription_count_growth reports a confidence interval") {
  CountBench bench;
  bench.after(7, [](double day) { return Counts{10 + 4 * day, 10}; });
  const auto found = bench.found();
  REQUIRE(found.size() == 3);
  for (const auto& finding : found) {
    CHECK(finding.severity == model::Severity::kWarning);
    const auto low = fact<double>(finding, "per_day_low").value_or(0);
    const auto high = fact<double>(finding, "per_day_high").value_or(0);
    CHECK(low > 3.5);
    CHECK(low <= 4.05);
    CHECK(high >= 3.95);
    CHECK(high < 4.5);
  }
}

}  // namespace subscription_count_growth_test
