#include <algorithm>
#include <sstream>
#include <vector>

#include "detector/rules/rule.h"
#include "support/catch.h"
#include "support/generated_file.h"

namespace registry_test {

using namespace tidemark;

TEST_CASE("every rule has a unique name, documentation and one check function") {
  for (const auto* rule : detector::all_rules()) {
    INFO(name_of(rule->id));
    CHECK(&detector::rule_with(rule->id) == rule);
    CHECK(model::parse_rule_name(name_of(rule->id)) == rule->id);
    CHECK_FALSE(model::parse_state_name(name_of(rule->id)));
    CHECK(rule->description.ends_with('.'));
    CHECK(rule->needs.ends_with('.'));
    CHECK(rule->remedy.ends_with('.'));
    CHECK((rule->check_topic != nullptr || rule->check_cluster != nullptr));
  }
  CHECK_FALSE(model::parse_rule_name("no_such_rule"));
}

TEST_CASE("the rule reference is up to date") {
  std::ostringstream page;
  page << R"(# States and rules

<!-- Generated from the descriptors in the code. Update with: tests/run.sh update -->

The `rule` field of a finding names a cursor state or a rule. The scopes and severities below are defaults; a single
finding can differ. A silenced finding always has severity `info`. "Needs" says how long Tidemark must watch before a rule
can report. A scan is one poll. An inspection is a request for one topic's cursors and ledgers, which Tidemark makes
only when needed. The [glossary](../glossary.md) explains the other words.

## Cursor states

Each cursor has the first state in this table whose condition holds. States with severity "none" produce no finding.

| State | Severity | Condition |
|---|---|---|
)";
  for (const auto& state : model::kStates) {
    page << "| `" << state.name << "` | " << (state.is_finding ? name_of(state.severity) : "none") << " | "
         << state.description << " |\n";
  }
  page << "\n## Rules\n";
  std::vector<const detector::Rule*> rules(detector::all_rules().begin(), detector::all_rules().end());
  std::ranges::sort(rules, {}, [](const detector::Rule* rule) { return name_of(rule->id); });
  for (const auto* rule : rules) {
    page << "\n### `" << name_of(rule->id) << "`\n\n"
         << rule->description << "\n\n- Scope: " << name_of(rule->level) << "\n- Severity: " << name_of(rule->severity)
         << "\n- Needs: " << rule->needs << "\n- Next step: " << rule->remedy << "\n";
  }
  testing::check_generated_file("docs/reference/rules.md", page.str());
}

}  // namespace registry_test
