#pragma once
// Compares forecasts with the truth. An observation is scored if a disk has at most 14 days left and
// Truth::has_old_cause() holds. Errors are ratios of the predicted to the true time left.

#include <cstdint>
#include <string>
#include <vector>

#include "generator.h"
#include "observations.h"

namespace tidemark::generated {

// How many of the scored cases meet a condition.
struct Share {
  std::int64_t count = 0;
  std::int64_t total = 0;

  void add(bool counts);
  Share& operator+=(const Share& other);
  double percent() const;  // 0 without cases
};

struct Scores {
  // Scans with an error of at most 30%, of those for which Truth::topics_cause_growth() holds.
  Share close_scans;
  // The same, but half a day is also close enough, as in the tests on recordings of real clusters.
  Share useful_scans;
  // Polls within a factor of two. A missing date is not within it.
  Share close_polls;
  // Polls and scans whose date is more than three times too late, or is missing without a caveat.
  Share late_polls;
  Share late_scans;
  // The same for both, but missing disk history also excuses a missing date.
  Share late_with_history;
  // Polls and scans for which Opinion::reassures holds, of those with less than kSoon left.
  Share reassuring;
  // Surges with a page at least four hours before the disk is full, and with an alert in every later poll.
  Share paged_surges;
  // Clusters that page between one and six days before a disk is full, of those that fill during the run and have a
  // scored poll in that time. An earlier page is a false alarm, because a page announces at most three days.
  Share paged_in_time;
  // Clusters that page, of those that stay below 85%. A cluster is left out if it ever has at most three days left,
  // which can happen before an enlargement or at the end of the run.
  Share paged_needlessly;
  // Clusters that warn, of those that stay below 85% and never have at most kHorizon left.
  Share warned_needlessly;
  // Polls that warn, in the same clusters.
  Share false_warning_polls;

  Scores& operator+=(const Scores& other);
};

bool is_scored(const Truth& truth, TimeMs at);

// Scores one forecast on one cluster. `forecast` is &Observation::tidemark or &Observation::line.
Scores score(const Truth& truth, const std::vector<Observation>& observations, Opinion Observation::* forecast);

// One line of the score table.
struct ScoreRow {
  std::string name;
  Share tidemark;
  Share line;
  std::string required;  // empty if the row is only informative
  bool passes = true;    // A row without cases passes.
};

std::vector<ScoreRow> score_rows(const Scores& tidemark, const Scores& line, Family family);

}  // namespace tidemark::generated
