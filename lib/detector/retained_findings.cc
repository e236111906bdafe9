#include "detector/retained_findings.h"

#include <fmt/format.h>

#include <algorithm>
#include <vector>

#include "detector/cursor/cursor_context.h"
#include "detector/rules/rule.h"

namespace tidemark::detector {

void add_retained_findings(const TopicContext& c, std::vector<model::Finding>& findings,
                           model::Measurements& measurements) {
  // Drop the previous findings of a topic that is known to be unloaded. Its cursors can stay unreadable indefinitely,
  // so the alerts would never resolve.
  const bool was_seen = was_seen_recently(c.snapshot, c.topic);
  if (c.topic.loaded == model::Loaded::kNo && was_seen) return;
  const auto current = findings.size();
  const auto retain = [&](const std::vector<history::LastFinding>& previous, const model::CursorView* cursor) {
    for (const auto& last : previous) {
      const Rule& rule = rule_with(last.rule);
      if (cursor == nullptr && !rule.reads_internal_stats) continue;
      const auto is_same = [&](const model::Finding& other) {
        if (other.rule != last.rule) return false;
        // A topic can have one finding for each cause, and a minor one may need no fresh data.
        return cursor != nullptr ? other.cursor == cursor->name
                                 : other.affected_cursor().empty() && other.severity >= last.severity;
      };
      if (std::ranges::any_of(std::span(findings).first(current), is_same)) continue;
      RuleOutput out{rule, findings, measurements};
      auto& finding = cursor != nullptr ? out.add_cursor(c.topic, *cursor) : out.add_topic(c.topic);
      finding.severity = last.severity;
      finding.since_ms = last.since_ms;
      finding.summary =
          fmt::format("An earlier poll found {}{}, and the topic could not be read since.", finding.rule_name(),
                      cursor != nullptr ? fmt::format(" for '{}'", cursor->name) : "");
      if (rule.remedy == kRemedyByCause)
        finding.remedy = "Run `tidemark check` to find out why the topic is unreadable.";
      finding.details.emplace_back("stale", true);
    }
  };
  std::size_t unknown = 0;
  for (std::size_t i = 0; i < c.verdicts.size(); ++i) {
    if (c.verdicts[i].state != model::State::kUnknown) continue;
    ++unknown;
    retain(c.cursors[i].history.verdict.findings, &c.topic.cursors[i]);
  }
  const bool is_unreadable = c.verdicts.empty() ? !was_seen : unknown == c.verdicts.size();
  if (is_unreadable) retain(c.history.topic_level.last_findings, nullptr);
}

void store_findings(const model::TopicView& topic, std::span<const model::Finding> findings,
                    const history::History::OpenTopic& unpacked) {
  unpacked.topic.topic_level.last_findings.clear();
  for (auto* history : unpacked.cursors) {
    if (history != nullptr) history->verdict.findings.clear();
  }
  for (const auto& finding : findings) {
    const history::LastFinding last{finding.rule, finding.severity, finding.since_ms};
    if (finding.affected_cursor().empty()) {
      unpacked.topic.topic_level.last_findings.push_back(last);
    } else if (const auto* cursor = model::find_cursor(topic, *finding.cursor)) {
      auto* history = unpacked.cursors[static_cast<std::size_t>(cursor - topic.cursors.data())];
      if (history != nullptr) history->verdict.findings.push_back(last);
    }
  }
}

}  // namespace tidemark::detector
