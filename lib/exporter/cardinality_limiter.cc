#include "exporter/cardinality_limiter.h"

#include <algorithm>
#include <chrono>
#include <tuple>
#include <utility>

namespace tidemark::exporter {
namespace {

constexpr TimeMs kKeepSeriesForMs = Duration{std::chrono::hours{24}}.count();

using Verdict = model::CursorVerdict;

// Returns true if a cursor may get its own Prometheus series: it is durable and has a current or last known finding.
bool qualifies_for_own_series(const Verdict& verdict) {
  return verdict.kind != model::CursorKind::kReader && is_finding(last_known_state(verdict));
}

// A cursor that competes for its own series. The names point into the evaluation.
struct Contender {
  std::string_view topic;
  std::string_view cursor;
  std::pair<std::int64_t, std::int64_t> weight;
};

bool precedes_by_name(const Contender& a, const Contender& b) {
  return std::tie(a.topic, a.cursor) < std::tie(b.topic, b.cursor);
}

// Keeps the `count` cursors with the largest weight. Ties are broken by name, so that every poll
// makes the same choice.
void keep_largest(std::vector<Contender>& cursors, std::size_t count) {
  if (cursors.size() <= count) return;
  const auto before = [](const Contender& a, const Contender& b) {
    if (a.weight != b.weight) return a.weight > b.weight;
    return precedes_by_name(a, b);
  };
  std::nth_element(cursors.begin(), cursors.begin() + static_cast<std::ptrdiff_t>(count), cursors.end(), before);
  cursors.resize(count);
}

}  // namespace

CardinalityLimiter::Selection CardinalityLimiter::select(const results::Evaluation& evaluation, std::size_t max,
                                                         TimeMs now) {
  std::vector<Contender> chosen;
  const auto may_get_series = [](const results::TopicFlags& flags) {
    return flags.notable || flags.restored_from_prometheus;
  };
  evaluation.for_each_topic_where(may_get_series, [&](const results::Topic& topic) {
    for (const Verdict& verdict : topic.cursors) {
      if (verdict.restored_from_prometheus) last_chosen_[std::string(topic.name)].emplace(verdict.cursor, now - 1);
      if (!qualifies_for_own_series(verdict)) continue;
      const std::int64_t reclaimable_bytes = verdict.topic_reclaimable_bytes.value_or(-1);
      const std::int64_t pinned_bytes = verdict.pinned_bytes.value_or(-1);
      chosen.push_back({verdict.topic, verdict.cursor, {reclaimable_bytes, pinned_bytes}});
    }
  });
  Selection selection;
  selection.suppressed = chosen.size();
  keep_largest(chosen, max);
  for (const Contender& one : chosen) last_chosen_[std::string(one.topic)][std::string(one.cursor)] = now;

  // Cursors selected in the last 24 hours keep their Prometheus series while there is room, so that the series do not
  // flap.
  std::vector<Contender> kept;
  for (auto& [name, cursors] : last_chosen_) {
    const results::TopicPtr topic = evaluation.find_topic(name);
    std::erase_if(cursors, [&](const auto& entry) {
      const auto* verdict = topic ? topic->find(entry.first) : nullptr;
      // Forget cursors that are gone or were last selected at least 24 hours ago.
      return verdict == nullptr || now - entry.second >= kKeepSeriesForMs;
    });
    for (const auto& [cursor, chosen_ms] : cursors) {
      if (chosen_ms != now) kept.push_back({topic->name, topic->find(cursor)->cursor, {chosen_ms, 0}});
    }
  }
  std::erase_if(last_chosen_, [](const auto& entry) { return entry.second.empty(); });
  keep_largest(kept, max - chosen.size());

  chosen.insert(chosen.end(), kept.begin(), kept.end());
  std::ranges::sort(chosen, precedes_by_name);
  for (const Contender& one : chosen) {
    results::TopicPtr& topic = selection.topics[one.topic];
    if (!topic) topic = evaluation.find_topic(one.topic);
    const Verdict* verdict = topic->find(one.cursor);
    selection.cursors.push_back(verdict);
    if (qualifies_for_own_series(*verdict)) --selection.suppressed;
  }
  return selection;
}

}  // namespace tidemark::exporter
