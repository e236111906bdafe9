#include "report/metrics/cardinality_limiter.h"

#include <algorithm>
#include <chrono>
#include <tuple>

namespace tidemark::report {
namespace {

constexpr TimeMs kKeepSeriesForMs = Duration{std::chrono::hours{24}}.count();

using Verdict = model::CursorVerdict;

// Returns true if a cursor may get its own Prometheus series: it is durable and has a current or last known finding.
bool qualifies_for_own_series(const Verdict& verdict) {
  return verdict.kind != model::CursorKind::kReader && is_finding(last_known_state(verdict));
}

bool precedes_by_name(const Verdict* a, const Verdict* b) {
  return std::tie(a->topic, a->cursor) < std::tie(b->topic, b->cursor);
}

// Keeps the `count` cursors with the largest weight. Ties are broken by name, so that every poll
// makes the same choice.
template <class Weight>
void keep_largest(std::vector<const Verdict*>& cursors, std::size_t count, Weight weight) {
  if (cursors.size() <= count) return;
  const auto before = [&weight](const Verdict* a, const Verdict* b) {
    const auto wa = weight(*a);
    const auto wb = weight(*b);
    return wa == wb ? precedes_by_name(a, b) : wa > wb;
  };
  std::nth_element(cursors.begin(), cursors.begin() + static_cast<std::ptrdiff_t>(count), cursors.end(), before);
  cursors.resize(count);
}

}  // namespace

CardinalityLimiter::Selection CardinalityLimiter::select(const results::Evaluation& evaluation, std::size_t max,
                                                         TimeMs now) {
  const auto of_topic = [this](const Verdict& verdict) -> auto& { return last_chosen_[std::string(verdict.topic)]; };
  std::vector<const Verdict*> worst;
  for (const auto& topic : evaluation.detailed_topics()) {
    for (const auto& verdict : topic->cursors) {
      if (qualifies_for_own_series(verdict)) worst.push_back(&verdict);
      if (verdict.restored_from_prometheus) of_topic(verdict).emplace(verdict.cursor, now - 1);
    }
  }
  Selection selection;
  selection.suppressed = worst.size();
  keep_largest(worst, max, [](const Verdict& verdict) {
    return std::tuple{verdict.topic_reclaimable_bytes.value_or(-1), verdict.pinned_bytes.value_or(-1)};
  });
  for (const auto* verdict : worst) of_topic(*verdict)[std::string(verdict->cursor)] = now;

  // Cursors selected in the last 24 hours keep their Prometheus series while there is room, so that the series do not
  // flap.
  std::vector<const Verdict*> kept;
  std::map<std::string_view, results::TopicPtr> topics;
  for (auto& [name, cursors] : last_chosen_) {
    const auto topic = evaluation.find_topic(name);
    std::erase_if(cursors, [&](const auto& entry) {
      const auto* verdict = topic ? topic->find(entry.first) : nullptr;
      // Forget cursors that are gone or were last selected at least 24 hours ago.
      return verdict == nullptr || now - entry.second >= kKeepSeriesForMs;
    });
    for (const auto& [cursor, chosen_ms] : cursors) {
      if (chosen_ms != now) kept.push_back(topic->find(cursor));
    }
    if (topic) topics.emplace_hint(topics.end(), topic->name, topic);
  }
  std::erase_if(last_chosen_, [](const auto& entry) { return entry.second.empty(); });
  keep_largest(kept, max - worst.size(),
               [&](const Verdict& verdict) { return of_topic(verdict).find(verdict.cursor)->second; });

  selection.cursors = std::move(worst);
  selection.cursors.insert(selection.cursors.end(), kept.begin(), kept.end());
  std::ranges::sort(selection.cursors, precedes_by_name);
  for (const auto* verdict : selection.cursors) {
    if (qualifies_for_own_series(*verdict)) --selection.suppressed;
    selection.topics.insert(topics.extract(verdict->topic));
  }
  return selection;
}

}  // namespace tidemark::report
