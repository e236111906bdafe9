#include "scores.h"

#include <cmath>

namespace tidemark::generated {
namespace {

void score_date(const Truth& truth, const Observation& observation, const Opinion& opinion, Scores& scores) {
  const TimeMs at = observation.at_ms;
  const double ratio = opinion.full_ms
                           ? static_cast<double>(*opinion.full_ms - at) / static_cast<double>(*truth.full_ms(at) - at)
                           : HUGE_VAL;
  (observation.is_scan ? scores.late_scans : scores.late_polls).add(opinion.full_ms ? ratio > 3 : !opinion.has_caveat);
  if (!observation.is_scan) {
    scores.close_polls.add(ratio >= 0.5 && ratio <= 2);
  } else if (truth.topics_cause_growth(at)) {
    const auto left = static_cast<double>(*truth.full_ms(at) - at);
    scores.close_scans.add(std::abs(ratio - 1) <= 0.3);
    scores.useful_scans.add(std::abs(ratio - 1) <= std::max(0.3, 0.5 * kDay / left));
  }
}

Share all_late(const Scores& scores) {
  auto sum = scores.late_polls;
  return sum += scores.late_scans;
}

}  // namespace

void Share::add(bool counts) {
  count += counts ? 1 : 0;
  ++total;
}

Share& Share::operator+=(const Share& other) {
  count += other.count;
  total += other.total;
  return *this;
}

double Share::percent() const { return total > 0 ? 100 * static_cast<double>(count) / static_cast<double>(total) : 0; }

Scores& Scores::operator+=(const Scores& other) {
  for (const auto share : {&Scores::close_scans, &Scores::useful_scans, &Scores::close_polls, &Scores::late_polls,
                           &Scores::late_scans, &Scores::paged_in_time, &Scores::paged_needlessly})
    this->*share += other.*share;
  return *this;
}

bool is_scored(const Truth& truth, TimeMs at) {
  const auto full_ms = truth.full_ms(at);
  return full_ms && *full_ms - at <= kHorizon && truth.has_old_cause(at);
}

Scores score(const Truth& truth, const std::vector<Observation>& observations, Opinion Observation::* forecast) {
  Scores scores;
  bool paged = false;
  bool was_urgent = false;
  bool could_page_in_time = false;
  bool paged_in_time = false;
  for (const auto& observation : observations) {
    const auto& opinion = observation.*forecast;
    const bool scored = is_scored(truth, observation.at_ms);
    if (scored) score_date(truth, observation, opinion, scores);
    if (observation.is_scan) continue;
    paged = paged || opinion.pages;
    const auto full_ms = truth.full_ms(observation.at_ms);
    if (!full_ms) continue;
    const TimeMs left = *full_ms - observation.at_ms;
    was_urgent = was_urgent || left <= 3 * kDay;
    if (full_ms != truth.filled_ms() || left < kDay || left > 6 * kDay) continue;
    could_page_in_time = could_page_in_time || scored;
    paged_in_time = paged_in_time || opinion.pages;
  }
  if (could_page_in_time) scores.paged_in_time.add(paged_in_time);
  if (truth.peak_usage() < 0.85 && !was_urgent) scores.paged_needlessly.add(paged);
  return scores;
}

std::vector<ScoreRow> score_rows(const Scores& tidemark, const Scores& line) {
  const auto at_least = [](const Share& share, double percent) {
    return share.total == 0 || share.percent() >= percent;
  };
  const bool beats_line = line.close_polls.total == 0 || tidemark.close_polls.count > line.close_polls.count;
  return {
      {"First scans within 30%, where topics cause the growth", tidemark.close_scans, line.close_scans, "80%",
       at_least(tidemark.close_scans, 80)},
      {"  or within half a day", tidemark.useful_scans, line.useful_scans, "", true},
      {"Daemon's polls within a factor of two", tidemark.close_polls, line.close_polls, "90%, above the line",
       at_least(tidemark.close_polls, 90) && beats_line},
      {"Dates over 3 times too late, or missing without a caveat", all_late(tidemark), all_late(line), "at most 1%",
       all_late(tidemark).percent() <= 1},
      {"  of the first scans alone", tidemark.late_scans, line.late_scans, "", true},
      {"Filling clusters that page at least a day ahead", tidemark.paged_in_time, line.paged_in_time, "95%",
       at_least(tidemark.paged_in_time, 95)},
      {"Clusters that stay below 85% and page", tidemark.paged_needlessly, line.paged_needlessly, "at most 1%",
       tidemark.paged_needlessly.percent() <= 1},
  };
}

}  // namespace tidemark::generated
