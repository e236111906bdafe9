#include "monitor/cursor_trends.h"

#include <algorithm>
#include <chrono>
#include <iterator>
#include <tuple>
#include <utility>

#include "base/sorted.h"

namespace tidemark::monitor {
namespace {

constexpr Duration kTrendWindow = std::chrono::days{30};

using CursorKey = std::pair<std::string_view, std::string_view>;
CursorKey make_cursor_key(const model::CursorVerdict& verdict) { return {verdict.topic, verdict.cursor}; }

bool has_finding(const model::CursorVerdict& verdict) { return is_finding(last_known_state(verdict)); }

using Samples = CursorTrends::Samples;

Samples::value_type make_chart_sample(const model::CursorVerdict& verdict, TimeMs at_ms) {
  model::CursorVerdict charted;
  charted.mark_delete = verdict.mark_delete;
  charted.last_confirmed = verdict.last_confirmed;
  charted.backlog_entries = verdict.backlog_entries;
  charted.pinned_bytes = verdict.pinned_bytes;
  charted.consumers = verdict.consumers;
  Samples::value_type sample{at_ms, {}};
  sample.second = charted;
  return sample;
}

// A cursor that competes for a chart. The names point into the evaluation.
struct RankedCursor {
  CursorKey key;
  bool has_finding = false;
  model::OptionalInt64 pinned_bytes;
};

// Ties are broken by name, so that every poll selects the same cursors.
bool ranks_higher(const RankedCursor& a, const RankedCursor& b) {
  return std::tie(b.has_finding, b.pinned_bytes, a.key) < std::tie(a.has_finding, a.pinned_bytes, b.key);
}

// Returns the cursors to track, sorted by topic and cursor.
std::vector<RankedCursor> tracked_cursors(const results::Evaluation& evaluation) {
  constexpr auto kMax = CursorTrends::kMaxCursors;
  // On a small cluster, also track the cursors of healthy topics, so that a chart can later show when a cursor stopped.
  const bool is_small = evaluation.totals().topics.topics <= std::int64_t{kMax};
  const auto is_tracked = [is_small](const results::TopicFlags& flags) { return is_small || flags.notable; };
  std::vector<RankedCursor> ranked;
  evaluation.for_each_topic_where(is_tracked, [&](const results::Topic& topic) {
    for (const model::CursorVerdict& verdict : topic.cursors) {
      if (verdict.kind == model::CursorKind::kReader) continue;
      ranked.push_back({make_cursor_key(verdict), has_finding(verdict), verdict.pinned_bytes});
    }
  });
  if (ranked.size() > kMax) {
    std::ranges::nth_element(ranked, ranked.begin() + kMax, ranks_higher);
    ranked.resize(kMax);
  }
  std::ranges::sort(ranked, {}, &RankedCursor::key);
  return ranked;
}

Samples samples_from_history(const history::CursorHistory& history) {
  Samples samples;
  for (auto saved = history.pinned.samples.newest(); saved; saved = history.pinned.samples.before(saved->at - 1)) {
    model::CursorVerdict known;
    known.pinned_bytes = saved->value;
    if (!is_before(saved->at, history.position.unchanged_since_ms)) known.mark_delete = history.position.mark_delete;
    samples.insert(samples.begin(), make_chart_sample(known, saved->at));
  }
  return samples;
}

// Appends a sample. Above kMaxSamples, drops the sample whose neighbors are closest in time, to keep the spacing even.
void append_chart_sample(Samples& samples, const Samples::value_type& latest) {
  std::erase_if(samples, [&](const auto& sample) {
    return sample.first >= latest.first || latest.first - sample.first > kTrendWindow.count();
  });
  samples.push_back(latest);
  if (samples.size() <= CursorTrends::kMaxSamples) return;
  const auto gap_without = [](auto sample) { return std::next(sample)->first - std::prev(sample)->first; };
  auto dropped = samples.begin() + 1;
  for (auto sample = dropped; sample + 1 != samples.end(); ++sample) {
    if (gap_without(sample) < gap_without(dropped)) dropped = sample;
  }
  samples.erase(dropped);
}

}  // namespace

CursorTrends::CursorTrends(const CursorTrends& previous, const results::Evaluation& evaluation,
                           const history::History& history) {
  std::string saved_topic;
  std::optional<history::Topic> saved;
  for (const RankedCursor& tracked : tracked_cursors(evaluation)) {
    const auto& [topic_name, cursor_name] = tracked.key;
    const results::TopicPtr topic = evaluation.find_topic(topic_name);
    const model::CursorVerdict& verdict = *topic->find(cursor_name);
    Samples samples;
    if (const auto* trend = previous.find(verdict)) {
      samples = trend->samples;
    } else if (has_finding(verdict)) {
      if (verdict.topic != saved_topic) {
        saved_topic = verdict.topic;
        saved = history.unpack_topic(saved_topic);
      }
      if (const auto* cursor = saved ? saved->find(verdict.cursor) : nullptr) samples = samples_from_history(*cursor);
    }
    if (verdict.state != model::State::kUnknown)
      append_chart_sample(samples, make_chart_sample(verdict, evaluation.at_ms));
    trends_.push_back({std::string(verdict.topic), std::string(verdict.cursor), std::move(samples)});
  }
}

const CursorTrends::Trend* CursorTrends::find(const model::CursorVerdict& verdict) const {
  const auto trend_key = [](const Trend& trend) { return CursorKey{trend.topic, trend.cursor}; };
  return find_sorted(trends_, make_cursor_key(verdict), trend_key);
}

Samples CursorTrends::samples(const model::CursorVerdict& verdict, TimeMs now) const {
  if (const auto* trend = find(verdict)) return trend->samples;
  if (verdict.state == model::State::kUnknown) return {};
  return {make_chart_sample(verdict, now)};
}

}  // namespace tidemark::monitor
