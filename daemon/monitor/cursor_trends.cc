#include "daemon/monitor/cursor_trends.h"

#include <algorithm>
#include <chrono>
#include <iterator>
#include <utility>

namespace tidemark::daemon {
namespace {

constexpr Duration kTrendWindow = std::chrono::days{30};

using CursorKey = std::pair<std::string_view, std::string_view>;
CursorKey key_of(const model::CursorVerdict& verdict) { return {verdict.topic, verdict.cursor}; }

bool has_finding(const model::CursorVerdict& verdict) {
  return model::descriptor_of(counted_state(verdict)).is_finding;
}

CursorSample sample_of(const model::CursorVerdict& verdict, TimeMs now) {
  return {now,
          verdict.mark_delete,
          verdict.last_confirmed,
          verdict.backlog_entries.get(),
          verdict.pinned_bytes.get(),
          verdict.consumers};
}

// Returns the cursors to track, sorted by topic and cursor.
std::vector<model::CursorVerdict> tracked_cursors(const model::Evaluation& evaluation) {
  constexpr auto kMax = CursorTrends::kMaxCursors;
  std::vector<const model::CursorVerdict*> ranked;
  for (const auto& verdict : evaluation.cursors) {
    if (verdict.kind != model::CursorKind::kReader) ranked.push_back(&verdict);
  }
  if (ranked.size() > kMax) {
    // Ties are broken by position, so that every poll selects the same cursors.
    const auto ranks_higher = [](const auto* a, const auto* b) {
      return std::tuple(has_finding(*a), a->pinned_bytes, b) > std::tuple(has_finding(*b), b->pinned_bytes, a);
    };
    std::ranges::nth_element(ranked, ranked.begin() + kMax, ranks_higher);
    ranked.resize(kMax);
  }
  std::vector<model::CursorVerdict> tracked;
  tracked.reserve(ranked.size());
  for (const auto* verdict : ranked) tracked.push_back(*verdict);
  // A small cluster has room for the healthy topics too, so that a chart can show when a cursor stopped.
  for (const auto& row : evaluation.rows) {
    if (evaluation.rows.size() > kMax || tracked.size() == kMax) break;
    if (row.expanded) continue;
    for (auto& verdict : row.verdicts(evaluation.at_ms)) {
      if (tracked.size() < kMax && verdict.kind != model::CursorKind::kReader) tracked.push_back(std::move(verdict));
    }
  }
  std::ranges::sort(tracked, {}, key_of);
  return tracked;
}

std::vector<CursorSample> saved_samples(const history::CursorHistory& history) {
  std::vector<CursorSample> samples;
  for (auto saved = history.pinned_bytes.newest(); saved; saved = history.pinned_bytes.before(saved->at - 1)) {
    auto& sample = *samples.emplace(samples.begin());
    sample.at_ms = saved->at;
    sample.pinned_bytes = saved->value;
    if (saved->at >= history.frozen_since_ms) sample.mark_delete = history.mark_delete;
  }
  return samples;
}

// Appends a sample. If there are too many, drops the one that leaves the smallest gap.
void append(std::vector<CursorSample>& samples, const CursorSample& latest) {
  std::erase_if(samples, [&](const auto& sample) {
    return sample.at_ms >= latest.at_ms || latest.at_ms - sample.at_ms > kTrendWindow.count();
  });
  samples.push_back(latest);
  if (samples.size() <= CursorTrends::kMaxSamples) return;
  const auto gap_without = [](auto sample) { return std::next(sample)->at_ms - std::prev(sample)->at_ms; };
  auto dropped = samples.begin() + 1;
  for (auto sample = dropped; sample + 1 != samples.end(); ++sample) {
    if (gap_without(sample) < gap_without(dropped)) dropped = sample;
  }
  samples.erase(dropped);
}

}  // namespace

CursorTrends::CursorTrends(const CursorTrends& previous, const model::Evaluation& evaluation,
                           const history::History& history) {
  std::string saved_topic;
  std::optional<history::Topic> saved;
  for (const auto& verdict : tracked_cursors(evaluation)) {
    std::vector<CursorSample> samples;
    if (const auto* trend = previous.find(verdict)) {
      samples = trend->samples.unpack();
    } else if (has_finding(verdict)) {
      if (verdict.topic != saved_topic) {
        saved_topic = verdict.topic.str();
        saved = history.all_of(saved_topic);
      }
      if (const auto* cursor = saved ? saved->find(verdict.cursor) : nullptr) samples = saved_samples(*cursor);
    }
    if (verdict.state != model::State::kUnknown) append(samples, sample_of(verdict, evaluation.at_ms));
    trends_.push_back({verdict.topic.str(), verdict.cursor.str(), {}});
    trends_.back().samples = samples;
  }
}

const CursorTrends::Trend* CursorTrends::find(const model::CursorVerdict& verdict) const {
  const auto trend_key = [](const Trend& trend) { return CursorKey{trend.topic, trend.cursor}; };
  const auto found = std::ranges::lower_bound(trends_, key_of(verdict), {}, trend_key);
  return found != trends_.end() && trend_key(*found) == key_of(verdict) ? &*found : nullptr;
}

std::vector<CursorSample> CursorTrends::samples(const model::CursorVerdict& verdict, TimeMs now) const {
  if (const auto* trend = find(verdict)) return trend->samples.unpack();
  if (verdict.state == model::State::kUnknown) return {};
  return {sample_of(verdict, now)};
}

}  // namespace tidemark::daemon
