// Tests the sentences and commands that the advice module adds to reports.
#include "advice/action.h"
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
  model::Finding finding = *std::ranges::find(evaluation.findings, "abandoned", &model::Finding::rule);
  CHECK_FALSE(advice::describe_remedy(situation, finding).starts_with("Keep"));
  finding.is_protected = true;
  CHECK(advice::describe_remedy(situation, finding).starts_with("Keep"));
}

TEST_CASE("no explain command is suggested for a name that would be parsed as an option") {
  const advice::Invocation invocation;
  CHECK_FALSE(invocation.explain("persistent://acme/shop/orders", "billing").empty());
  CHECK(invocation.explain("persistent://acme/shop/orders", "--out=billing").empty());
  CHECK(invocation.explain("persistent://-acme/shop/orders", "billing").empty());
}

}  // namespace advice_text_test
