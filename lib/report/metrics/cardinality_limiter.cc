#include "report/metrics/cardinality_limiter.h"

#include <algorithm>
#include <chrono>
#include <set>
#include <tuple>

#include "report/logical.h"

namespace tidemark::report {
namespace {

constexpr TimeMs kRetentionMs = Duration{std::chrono::hours{24}}.count();

using Verdict = model::CursorVerdict;

std::string key_of(const Verdict& verdict) { return verdict.topic.str() + '\0' + verdict.cursor.str(); }

// Returns true if a cursor may get its own Prometheus series: it is durable and has a current or last known finding.
bool is_candidate(const Verdict& verdict) {
  return verdict.kind != model::CursorKind::kReader && model::descriptor_of(counted_state(verdict)).is_finding;
}

bool by_name(const Verdict* a, const Verdict* b) {
  return std::tie(a->topic, a->cursor) < std::tie(b->topic, b->cursor);
}

// Returns the verdicts of the previously chosen cursors that have recovered and now exist only in packed form.
std::vector<Verdict> unpack_recovered(const model::Evaluation& evaluation,
                                      const std::unordered_map<std::string, TimeMs>& last_chosen, TimeMs now) {
  std::set<const model::TopicRow*> rows;
  for (const auto& [key, at] : last_chosen) {
    const auto* row =
        at != now ? model::find_row(evaluation, std::string_view(key).substr(0, key.find('\0'))) : nullptr;
    if (row != nullptr && !row->expanded) rows.insert(row);
  }
  std::vector<Verdict> verdicts;
  for (const auto* row : rows) {
    for (auto& verdict : row->verdicts(evaluation.at_ms)) {
      if (!is_candidate(verdict) && last_chosen.contains(key_of(verdict))) verdicts.push_back(std::move(verdict));
    }
  }
  return verdicts;
}

// Keeps the `count` cursors with the largest weight. Ties are broken by name, so that every poll
// makes the same choice.
template <class Weight>
void keep_largest(std::vector<const Verdict*>& cursors, std::size_t count, Weight weight) {
  if (cursors.size() <= count) return;
  const auto before = [&weight](const Verdict* a, const Verdict* b) {
    const auto wa = weight(*a);
    const auto wb = weight(*b);
    return wa == wb ? by_name(a, b) : wa > wb;
  };
  std::nth_element(cursors.begin(), cursors.begin() + static_cast<std::ptrdiff_t>(count), cursors.end(), before);
  cursors.resize(count);
}

}  // namespace

CardinalityLimiter::Selection CardinalityLimiter::select(const model::Evaluation& evaluation, std::size_t max,
                                                         TimeMs now) {
  std::vector<const Verdict*> worst;
  for (const auto& verdict : evaluation.cursors) {
    if (is_candidate(verdict)) worst.push_back(&verdict);
  }
  Selection selection;
  selection.suppressed = worst.size();
  keep_largest(worst, max, [](const Verdict& verdict) {
    return std::tuple{verdict.topic_reclaimable_bytes.value_or(-1), verdict.pinned_bytes.value_or(-1)};
  });
  for (const auto* verdict : worst) last_chosen_[key_of(*verdict)] = now;

  // Cursors selected in the last 24 hours keep their Prometheus series, so that the series do not flap.
  std::vector<const Verdict*> kept;
  std::unordered_map<std::string, TimeMs> remembered;
  const auto remember = [&](const Verdict& verdict) {
    if (verdict.handed_over) last_chosen_.try_emplace(key_of(verdict), now - 1);
    const auto found = last_chosen_.find(key_of(verdict));
    if (found == last_chosen_.end() || now - found->second >= kRetentionMs) return;
    remembered.insert(*found);
    if (found->second != now) kept.push_back(&verdict);
  };
  selection.unpacked = unpack_recovered(evaluation, last_chosen_, now);
  std::ranges::for_each(evaluation.cursors, remember);
  std::ranges::for_each(selection.unpacked, remember);
  last_chosen_ = std::move(remembered);
  keep_largest(kept, max, [this](const Verdict& verdict) { return last_chosen_.at(key_of(verdict)); });

  selection.cursors = std::move(worst);
  selection.cursors.insert(selection.cursors.end(), kept.begin(), kept.end());
  std::ranges::sort(selection.cursors, by_name);
  for (const auto* verdict : selection.cursors) {
    if (is_candidate(*verdict)) --selection.suppressed;
  }
  return selection;
}

}  // namespace tidemark::report
