#pragma once
// Runs the daemon, first scans and a straight line on a generated cluster.

#include <vector>

#include "cluster_plan.h"
#include "opinion.h"
#include "truth.h"

namespace tidemark::generated {

// With less time than this left, a report must not reassure.
inline constexpr TimeMs kSoon = 3 * kDay;

// One poll of the daemon, or one first scan.
struct Observation {
  TimeMs at_ms = 0;
  bool is_scan = false;
  Opinion tidemark;
  // A least-squares line through the used bytes of each disk in the last 14 days, continued from the current usage. It
  // needs one day of samples, warns at ten days left, and pages at three. It has the daemon's samples even at a scan,
  // and loses none in a restart.
  Opinion line;
};

// Polls at an interval that is a multiple of kStep, until a disk is full or the run ends. While a disk has at most
// kHorizon left, it also makes a first scan about once a day. Throws std::runtime_error if the polled cluster departs
// from `truth`. Opinion::sentences is set only with `traces`. Thread-safe.
std::vector<Observation> observe(const ClusterPlan& plan, const Truth& truth, TimeMs interval_ms, bool traces);

}  // namespace tidemark::generated
