#include "detect/retained_findings.h"

#include <algorithm>
#include <set>
#include <string_view>
#include <utility>
#include <vector>

namespace tidemark::detect {
namespace {

using Kept = std::vector<history::LastFinding>;
using RuleOf = std::pair<std::string_view, std::string_view>;  // cursor, empty of the topic; rule

constexpr const char* kStandsAsFound = "stands as found last; no document is new enough to tell";

const model::RuleDescriptor* word_of(std::string_view rule) {
  const auto found =
      std::find_if(model::kRules.begin(), model::kRules.end(), [rule](const auto& word) { return word.name == rule; });
  return found != model::kRules.end() ? &*found : nullptr;
}

bool is_unknown(const model::CursorVerdict& verdict) { return verdict.state == model::State::kUnknown; }

bool reads_documents(const model::RuleDescriptor& word) { return (word.needs & model::kNeedsInternalStats) != 0; }

class Keeper {
 public:
  Keeper(const model::TopicView& topic, std::span<history::CursorHistory* const> histories, history::TopicHistory& past,
         rules::Findings& found)
      : topic_(topic), histories_(histories), past_(past), found_(found) {
    for (const auto& finding : found) told_.emplace(cursor_of(finding), finding.rule);
  }

  void add_untold(std::span<const model::CursorVerdict> evaluation) {
    // What rules say of counters and of what a broker does ends with the load, and its cursors may be unknown for ever.
    if (topic_.loaded == model::Loaded::kNo) return told_.clear();
    rules::Findings untold;
    for (std::size_t i = 0; i < histories_.size(); ++i) {
      if (histories_[i] != nullptr && is_unknown(evaluation[i]))
        keep(histories_[i]->last_findings, &topic_.cursors[i], untold);
    }
    if (!evaluation.empty() && std::all_of(evaluation.begin(), evaluation.end(), is_unknown))
      keep(past_.last_findings, nullptr, untold);
    told_.clear();
    std::move(untold.begin(), untold.end(), std::back_inserter(found_));
  }

  void remember() {
    past_.last_findings.clear();
    for (auto* history : histories_) {
      if (history != nullptr) history->last_findings.clear();
    }
    for (const auto& finding : found_) {
      auto* kept = place_of(finding);
      if (kept != nullptr) kept->push_back({finding.rule, finding.severity, finding.since_ms.value_or(0)});
    }
  }

 private:
  static std::string_view cursor_of(const model::Finding& finding) {
    return finding.cursor ? std::string_view(*finding.cursor) : std::string_view();
  }

  // `cursor`: null = about the topic.
  void keep(const Kept& kept, const model::CursorView* cursor, rules::Findings& untold) const {
    const auto name = cursor != nullptr ? std::string_view(cursor->name) : std::string_view();
    for (const auto& one : kept) {
      const auto* word = word_of(one.rule);
      if (word == nullptr || told_.contains({name, one.rule})) continue;
      if (cursor != nullptr || reads_documents(*word)) untold.push_back(finding_of(one, *word, cursor));
    }
  }

  model::Finding finding_of(const history::LastFinding& one, const model::RuleDescriptor& word,
                            const model::CursorView* cursor) const {
    auto finding =
        cursor != nullptr ? rules::cursor_finding(word.rule, topic_, *cursor) : rules::topic_finding(word.rule, topic_);
    finding.severity = one.severity;
    if (one.since_ms != 0) finding.since_ms = one.since_ms;
    finding.summary = kStandsAsFound;
    finding.evidence.emplace_back("stale", true);
    return finding;
  }

  Kept* place_of(const model::Finding& finding) const {
    if (!finding.cursor) return &past_.last_findings;
    const auto at = std::lower_bound(topic_.cursors.begin(), topic_.cursors.end(), *finding.cursor,
                                     [](const auto& cursor, const auto& name) { return cursor.name < name; });
    if (at == topic_.cursors.end() || at->name != *finding.cursor) return nullptr;
    auto* history = histories_[static_cast<std::size_t>(at - topic_.cursors.begin())];
    return history != nullptr ? &history->last_findings : nullptr;
  }

  const model::TopicView& topic_;
  std::span<history::CursorHistory* const> histories_;
  history::TopicHistory& past_;
  rules::Findings& found_;
  std::set<RuleOf> told_;  // by this poll; the names are those of found_
};

bool is_any_kept(std::span<history::CursorHistory* const> histories, const history::TopicHistory& past) {
  return !past.last_findings.empty() || std::any_of(histories.begin(), histories.end(), [](const auto* history) {
    return history != nullptr && !history->last_findings.empty();
  });
}

}  // namespace

void keep_findings(const model::TopicView& topic, std::span<const model::CursorVerdict> evaluation,
                   std::span<history::CursorHistory* const> histories, history::TopicHistory& past,
                   rules::Findings& found) {
  if (found.empty() && !is_any_kept(histories, past)) return;
  Keeper keeper(topic, histories, past, found);
  keeper.add_untold(evaluation);
  keeper.remember();
}

}  // namespace tidemark::detect
