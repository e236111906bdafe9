// GET /api/v1/findings/search
#include <algorithm>
#include <limits>
#include <span>
#include <tuple>
#include <vector>

#include "advice/remedy.h"
#include "base/manual.h"
#include "detector/rules/rule.h"
#include "model/name_glob.h"
#include "report/json.h"
#include "web/endpoints.h"
#include "web/finding_groups.h"
#include "web/json_values.h"
#include "web/scope.h"

namespace tidemark::web {
namespace {

// Parses the query parameter `name`, as in severity=warning, into an enumeration whose values run from 0 to `last`.
template <class Enum>
std::optional<Enum> read_enum(Query& query, std::string_view name, Enum last) {
  std::vector<std::string_view> names;
  for (int i = 0; i <= static_cast<int>(last); ++i) names.emplace_back(model::name_of(static_cast<Enum>(i)));
  const auto index = query.choice(name, names);
  return index ? std::optional(static_cast<Enum>(*index)) : std::nullopt;
}

struct FindingFilter {
  explicit FindingFilter(Query& query)
      : severity(read_enum(query, "severity", model::Severity::kCritical)),
        level(read_enum(query, "level", model::Level::kCluster)),
        has_rule(!query.text("rule").empty()),
        rule(model::parse_rule_name(query.text("rule"))),
        state(model::parse_state_name(query.text("rule"))),
        ns(query.ns()),
        topic(query.topic()),
        subscription(query.text("subscription")),
        subject(query.text("subject")),
        cursor_states(query.flag("cursor_states", true)) {}

  bool matches(const model::Finding& finding) const {
    return (!severity || finding.severity == severity) && (!level || finding.level == level) &&
           (!has_rule || (finding.is_state() ? finding.state == state : finding.rule == rule)) &&
           (ns.empty() || finding.ns == ns) && (subject.empty() || finding.subject == subject) &&
           (topic.empty() || finding.topic == topic ||
            (finding.topic && model::without_partition(*finding.topic) == topic)) &&
           (subscription.empty() || finding.cursor == subscription) && (cursor_states || !finding.is_state());
  }

  RequestScope scope() const {
    return {ns, topic, rule && !level ? std::optional(detector::rule_with(*rule).level) : level};
  }

  std::optional<model::Severity> severity;
  std::optional<model::Level> level;
  // The parameter `rule` names a rule or a cursor state.
  bool has_rule;
  std::optional<model::RuleId> rule;
  std::optional<model::State> state;
  std::string ns;
  std::string topic;
  std::string subscription;
  std::string subject;
  // Whether to include the findings that report a cursor's state, such as "abandoned".
  bool cursor_states;
};

// Returns the size by which findings of equal severity are sorted. Findings without a namespace, such as those of
// bookies and brokers, get the maximum, so that they come first.
std::int64_t size_for_sorting(const FindingGroup& group) {
  if (!group.largest->ns) return std::numeric_limits<std::int64_t>::max();
  return group.pinned_bytes;
}

bool is_about_group(const FindingGroup& match, std::string_view group) {
  const model::Finding& finding = *match.largest;
  return model::is_group_named(group, finding.cursor.value_or(""), finding.is_state() ? match.pattern : finding.group);
}

}  // namespace

http::ServerResponse search_findings(const monitor::PollResult& poll, Query& query) {
  const FindingFilter filter(query);
  const std::string group = query.text("group");
  const auto limit = query.count("limit", kDefaultLimit, kMaxLimit);
  const auto offset = query.count("offset", 0, std::numeric_limits<std::int32_t>::max());
  if (const auto error = query.error()) return error_response(400, *error);
  if (filter.has_rule && !filter.rule && !filter.state)
    return error_response(
        404, "rule must be the name of a rule or cursor state; see " + manual_page("docs/reference/rules.md"));
  auto matches = finding_groups(*poll.evaluation, [&](const auto& finding) { return filter.matches(finding); });
  if (!group.empty()) std::erase_if(matches, [&](const FindingGroup& match) { return !is_about_group(match, group); });
  std::ranges::sort(matches, [](const FindingGroup& a, const FindingGroup& b) {
    return std::tuple(b.largest->severity, size_for_sorting(b), a.largest) <
           std::tuple(a.largest->severity, size_for_sorting(a), b.largest);
  });
  const auto rest = std::span(matches).subspan(std::min(offset, matches.size()));
  const advice::Situation situation = make_advice_input(poll);
  const auto page = rest.first(std::min(limit, rest.size()));
  return json_response(formats::json_object([&](JsonWriter& json) {
    json.member("at_ms", poll.evaluation->at_ms);
    json.member("total", static_cast<std::int64_t>(matches.size()));
    json.member("offset", static_cast<std::int64_t>(offset));
    json.member("limit", static_cast<std::int64_t>(limit));
    json.member("not_monitored", describe_unmonitored(*poll.snapshot, filter.scope()));
    json.objects("findings", page, [&](const FindingGroup& match) {
      report::write_finding_members(json, *match.largest, "subscription");
      json.member("remedy", describe_remedy(situation, *match.largest));
      json.member("count", match.count);
      json.member("min_pinned_bytes", match.pinned_bytes);
      json.member("group", match.pattern);
      json.member("notice_due_ms", match.notice_due_ms);
    });
  }));
}

}  // namespace tidemark::web
