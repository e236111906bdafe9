#include "history/cursor/evidence.h"

#include <algorithm>
#include <cassert>
#include <span>
#include <tuple>
#include <utility>

namespace tidemark::history {

// Keeps the later of the two times. On a tie, the lower source ID wins, so that the result does not depend on the order
// of the calls.
void ActivityEvidence::SourcedTime::keep_later(SourcedTime other) {
  if (!other.at) return;
  if (!at || std::pair(*other.at, source) > std::pair(*at, other.source)) *this = other;
}

void ActivityEvidence::merge(Period added, Periods& periods) const {
  assert(added.from <= added.to);
  if (is_before(added.to, used_until_.at)) return;
  const auto first = std::ranges::find_if(periods, [&](const Period& period) { return period.to >= added.from; });
  const auto last = std::find_if(first, periods.end(), [&](const Period& period) { return period.from > added.to; });
  for (auto touched = first; touched != last; ++touched) {
    const auto start = std::min(std::pair(added.from, added.source), std::pair(touched->from, touched->source));
    added = {start.first, std::max(added.to, touched->to), start.second};
  }
  const auto place = periods.erase(first, last);
  if (periods.size() < kMaxPeriods) {
    periods.insert(place, added);
  } else if (place != periods.begin()) {
    *std::shift_left(periods.begin(), place, 1) = added;
  }
}

void ActivityEvidence::add(const Facts& facts, SourceId source, TimeMs now) {
  for (const auto& use : facts.uses) {
    used_from_.keep_later({not_after(use.earliest, now), source});
    used_until_.keep_later({not_after(later_of(use.earliest, use.latest), now), source});
    const auto still_counts = [&](const Period& period) { return !is_before(period.to, used_until_.at); };
    for (auto& periods : inactive_periods_) periods.erase(periods.begin(), std::ranges::find_if(periods, still_counts));
  }
  for (const auto& quiet : facts.quiet) {
    const auto to = not_after(quiet.to, now);
    if (!is_at_or_before(quiet.from, to)) continue;
    for (auto& periods : std::span(inactive_periods_).subspan(static_cast<std::size_t>(quiet.certainty)))
      merge({*quiet.from, *to, source}, periods);
  }
  possible_use_ms_ = later_of(possible_use_ms_, not_after(facts.possible_use_ms, now));
  timestamps_doubted_ms_ = later_of(timestamps_doubted_ms_, facts.timestamps_doubted_ms);
}

ActivityEvidence::SourcedTime ActivityEvidence::inactive_since(Certainty certainty, TimeMs now) const {
  const auto& periods = inactive_periods_.at(static_cast<std::size_t>(certainty));
  if (periods.empty() || periods.back().to < now) return {};
  const auto& last = periods.back();
  return is_before(last.from, used_until_.at) ? used_until_ : SourcedTime{last.from, last.source};
}

SourcedInactivity ActivityEvidence::inactivity(TimeMs now, OptionalTime backlog_since_ms) const {
  const auto likely = inactive_since(Certainty::kLikely, now);
  auto estimate = inactive_since(Certainty::kNoTraffic, now);
  estimate.at = not_before(estimate.at, backlog_since_ms);
  if (is_before(likely.at, estimate.at)) estimate = likely;
  const auto confirmed_ms = not_before(inactive_since(Certainty::kProven, now).at, estimate.at);
  assert(!is_before(estimate.at, used_until_.at));
  return {{used_from_.at, estimate.at, confirmed_ms},
          used_from_.source,
          estimate.source,
          later_of(possible_use_ms_, used_until_.at)};
}

bool ActivityEvidence::has_use_after(OptionalTime at) const { return is_after(used_from_.at, at + kClockError); }

}  // namespace tidemark::history
