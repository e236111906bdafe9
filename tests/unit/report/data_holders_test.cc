#include "report/data_holders.h"

#include <map>
#include <memory>
#include <string>
#include <vector>

#include "model/finding.h"
#include "model/ledgers.h"
#include "model/policy_values.h"
#include "model/position.h"
#include "model/states.h"
#include "model/topic_view.h"
#include "plan/plan.h"
#include "support/build_evaluation.h"
#include "support/catch.h"
#include "support/poll.h"
#include "unit/report/samples.h"

namespace data_holders_test {

using namespace tidemark;
using report::DataHolders;

namespace {

constexpr const char* kTopic = "persistent://t/n/orders";
constexpr model::Position kOldest{1, 2};
constexpr model::Position kMiddle{2, 2};
constexpr model::Position kInOpenLedger{3, 2};
constexpr model::Position kEnd{3, 9};
constexpr model::Retention kKeepsAll{.minutes = -1, .megabytes = -1};

// Returns the holders after the removal of "gone", on a topic with two closed ledgers and an open one.
DataHolders holders_of(const std::map<std::string, model::Position>& positions, model::Retention retention = {}) {
  const auto view = std::make_shared<model::TopicView>();
  view->name = kTopic;
  view->ns = "t/n";
  view->loaded = model::Loaded::kYes;
  view->last_confirmed = kEnd;
  view->ledgers = model::Ledgers({{.id = 1, .entries = 10, .bytes = 100, .closed_ms = 1000},
                                  {.id = 2, .entries = 10, .bytes = 100, .closed_ms = 2000},
                                  {.id = 3, .entries = 10, .bytes = 100}});
  std::vector<model::CursorVerdict> verdicts;
  for (const auto& [name, position] : positions) {
    model::CursorView& cursor = view->cursors.emplace_back();
    cursor.name = name;
    cursor.mark_delete = position;
    model::CursorVerdict& verdict =
        verdicts.emplace_back(report_samples::cursor(kTopic, name, model::State::kAbandoned));
    verdict.mark_delete = position;
    verdict.kept_by_retention = position == kOldest && retention == kKeepsAll;
    if (position == kOldest && name != "slower") verdict.tie = report_samples::tie({});
  }
  testing::Poll poll;
  poll.topics = {view};
  poll.namespaces["t/n"].policies_known = true;
  poll.namespaces["t/n"].retention = retention;
  plan::PlannedRemoval removal;
  removal.subscription = "gone";
  removal.cursors.emplace_back().topic = kTopic;
  return report::find_data_holders(poll, testing::build_evaluation(verdicts, poll), {&removal});
}

}  // namespace

TEST_CASE("the holders of closed ledgers are the slower and the equally slow cursors") {
  CHECK(holders_of({{"gone", kMiddle}, {"live", kEnd}, {"slower", kOldest}}) == DataHolders{.cursors = {"slower"}});
  CHECK(holders_of({{"gone", kOldest}, {"live", kEnd}, {"twin", kOldest}}) == DataHolders{.cursors = {"twin"}});
}

TEST_CASE("a retention policy holds the data of the slowest cursor") {
  CHECK(holders_of({{"gone", kOldest}, {"live", kEnd}}, kKeepsAll) == DataHolders{.retention = true});
}

TEST_CASE("a cursor that has read the whole open ledger does not hold it") {
  CHECK(holders_of({{"active", kEnd}, {"gone", kInOpenLedger}}) == DataHolders{.open_ledger = true});
  CHECK(holders_of({{"active", kEnd}, {"gone", kInOpenLedger}, {"slower", kOldest}}) ==
        DataHolders{.cursors = {"slower"}, .open_ledger = true});
  CHECK(holders_of({{"gone", kInOpenLedger}}, kKeepsAll) == DataHolders{.retention = true, .open_ledger = true});
}

}  // namespace data_holders_test
