#pragma once
// Builds a cluster whose two disks each hold one copy of the topics, and gets the advice for one scan of it.

#include <algorithm>
#include <cmath>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "advice/action.h"
#include "advice/advice.h"
#include "model/cause.h"
#include "support/catch.h"
#include "unit/builders/scanned_topics.h"
#include "unit/detector/forecast/test_cluster.h"

namespace advice_test {

using namespace tidemark;
using namespace tidemark::testing;
using advice::Action;
using advice::Benefit;
using advice::Effect;
using advice::Urgency;
using forecast_test::TestCluster;
using forecast_test::TestTopic;
using model::Category;
using model::Cause;

// Values of Action::cause.
using Causes = std::vector<std::string_view>;

// A cluster whose disks have the size at which `stored` fills the share `used_share` of them.
struct FilledCluster : TestCluster {
  FilledCluster(double used_share, std::vector<TestTopic> stored) {
    usage = used_share;
    topics = std::move(stored);
    double gb = 0.001;  // for the entry headers
    for (const TestTopic& one : topics) gb += one.gb_per_day * one.stored_days;
    for (model::BookieView& view : snapshot.bookies) view.capacity_bytes = std::llround(gb * kGb / usage);
  }
};

// Returns a topic that has retained all of its 20 days, and has no subscription.
inline TestTopic archive(double gb_per_day, const std::string& name = "archive") {
  return {
      .name = name, .gb_per_day = gb_per_day, .backlog_days = {}, .set_policies = forecast_test::unlimited_retention()};
}

// Returns the topic "old", on which an abandoned subscription holds 12 MB.
inline TestTopic small_leak(const std::string& subscription = "gone") {
  return held_by(stopped(subscription, 20), "old", 0.0006);
}

// One scan of a cluster, and its advice.
struct AdvisedScan {
  explicit AdvisedScan(TestCluster& cluster, const EditTopic& edit = {})
      : evaluation(scan_edited(cluster, edit)),
        result(advice::advise({.snapshot = cluster.snapshot, .evaluation = evaluation})) {}

  const Action& step(std::size_t index) const { return result.actions.at(index); }

  std::vector<Action> steps_for(Category category) const {
    std::vector<Action> steps = result.actions;
    std::erase_if(steps, [&](const Action& one) { return one.category() != category; });
    return steps;
  }

  // Fails unless exactly one step has this cause.
  const Action& only_step(std::string_view cause) const {
    REQUIRE(std::ranges::count(result.actions, cause, &Action::cause) == 1);
    return *std::ranges::find(result.actions, cause, &Action::cause);
  }

  bool has_step(std::string_view cause) const { return std::ranges::count(result.actions, cause, &Action::cause) > 0; }

  Causes causes() const {
    Causes found;
    for (const Action& one : result.actions) found.push_back(one.cause);
    return found;
  }

  Causes essential_causes() const {
    Causes found;
    for (const Action& one : result.actions) {
      if (one.is_essential) found.push_back(one.cause);
    }
    return found;
  }

  Evaluated evaluation;
  advice::Advice result;
};

}  // namespace advice_test
