#include "detector/rules/rule.h"

#include <algorithm>
#include <array>
#include <utility>

namespace tidemark::detector {

#define TIDEMARK_DECLARE_RULE(id, name) \
  namespace rules::name {               \
  extern const Rule kRule;              \
  }
#define TIDEMARK_RULE_ADDRESS(id, name) &rules::name::kRule,

TIDEMARK_RULES(TIDEMARK_DECLARE_RULE)

std::span<const Rule* const> all_rules() {
  static constexpr std::array kRules{TIDEMARK_RULES(TIDEMARK_RULE_ADDRESS)};
  return kRules;
}

const Rule& rule_with(model::RuleId id) { return *all_rules()[static_cast<std::size_t>(id)]; }

model::Finding& RuleOutput::add(std::string subject) {
  auto& finding = findings.emplace_back();
  finding.rule = rule.id;
  finding.level = rule.level;
  finding.severity = rule.severity;
  finding.subject = std::move(subject);
  return finding;
}

model::Finding& RuleOutput::add_namespace(const std::string& ns) {
  auto& finding = add(ns);
  finding.ns = ns;
  return finding;
}

model::Finding& RuleOutput::add_topic(const model::TopicView& topic) {
  auto& finding = add(topic.name);
  finding.topic = topic.name;
  finding.ns = topic.ns;
  return finding;
}

model::Finding& RuleOutput::add_cursor(const model::TopicView& topic, const model::CursorView& cursor) {
  auto& finding = add_topic(topic);
  finding.cursor = cursor.name;
  finding.subject += " [" + cursor.name + "]";
  return finding;
}

model::Finding& RuleOutput::add_bookie_status(const model::BookieView& bookie) {
  auto& finding = add(bookie.name);
  finding.since_ms = bookie.status_since_ms;
  return finding;
}

void for_each_needed_topic(const results::Evaluation& evaluation,
                           const std::function<void(const model::TopicView&, const results::Topic&)>& visit) {
  evaluation.for_each_topic_where([](const results::TopicFlags& flags) { return flags.needed_by_rule; },
                                  [&](const results::Topic& topic) {
                                    const std::shared_ptr<const model::TopicView> view =
                                        evaluation.find_view(topic.name);
                                    visit(*view, topic);
                                  });
}

}  // namespace tidemark::detector
