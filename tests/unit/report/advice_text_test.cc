// Tests the sentences and commands that the advice module adds to reports.
#include "advice/action.h"
#include "advice/cursor_remedies.h"
#include "advice/remedy.h"
#include "support/catch.h"
#include "unit/report/samples.h"

namespace advice_text_test {

using namespace tidemark;

TEST_CASE("a step says that no message is lost only if it frees space without deleting any") {
  const auto last_sentence = [](advice::Effect effect, std::string_view loses) {
    return sentences_of(advice::Remedy{"Do it.", {}, effect, loses}).back();
  };
  CHECK(last_sentence(advice::Effect::kReleases, "") == "This step loses no message.");
  CHECK(last_sentence(advice::Effect::kUnknown, "") == "Do it.");
  CHECK(last_sentence(advice::Effect::kRemoves, advice::kRemovalLoses) == advice::kRemovalLoses);
}

TEST_CASE("the remedy for a protected subscription is to keep it") {
  const model::Snapshot snapshot = report_samples::snapshot();
  const results::Evaluation evaluation = report_samples::evaluation();
  const advice::Situation situation{snapshot, evaluation};
  model::Finding finding = *std::ranges::find(evaluation.findings, model::State::kAbandoned, &model::Finding::state);
  CHECK_FALSE(advice::describe_remedy(situation, finding).starts_with("Keep"));
  finding.is_protected = true;
  CHECK(advice::describe_remedy(situation, finding).starts_with("Keep"));
}

TEST_CASE("the label of a step names two groups, and counts the others if there are more") {
  const auto make_row = [](std::string_view name) {
    advice::Usage row{.object = std::string(name), .topic = "persistent://acme/shop/orders"};
    row.cursors.emplace();
    row.cursors->largest.cursor = name;
    row.cursors->largest.group = name;
    row.cursors->members.emplace(row.topic, name);
    return row;
  };
  const advice::Usage audit = make_row("audit");
  const advice::Usage billing = make_row("billing");
  const advice::Usage search = make_row("search");

  const std::vector<const advice::Usage*> one_group{&audit, &audit};
  CHECK(advice::label_of(one_group) == "audit");
  CHECK(advice::named_rows(one_group).size() == 1);

  const std::vector<const advice::Usage*> two_groups{&audit, &billing};
  CHECK(advice::label_of(two_groups) == "audit and billing");
  CHECK(advice::named_rows(two_groups).size() == 2);

  const std::vector<const advice::Usage*> three_groups{&audit, &billing, &search};
  CHECK(advice::label_of(three_groups) == "audit and 2 more subscriptions");
  CHECK(advice::named_rows(three_groups).size() == 1);
}

TEST_CASE("no explain command is suggested for a name that would be parsed as an option") {
  const advice::Invocation invocation;
  CHECK_FALSE(invocation.explain("persistent://acme/shop/orders", "billing").empty());
  CHECK(invocation.explain("persistent://acme/shop/orders", "--out=billing").empty());
  CHECK(invocation.explain("persistent://-acme/shop/orders", "billing").empty());
}

}  // namespace advice_text_test
