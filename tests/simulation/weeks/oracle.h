#pragma once
// Compares Tidemark's results with the simulator's ground truth. It checks that:
// - Every topic appears in the snapshot soon after startup and stays in it.
// - A subscription whose client will return is never `abandoned`. A job whose period exceeds detect.abandoned_after is
// exempt until its third run, when Tidemark has learned the period.
// - An abandoned subscription that pins data is reported one poll after its idle threshold, or within a day if topic
// details are unavailable. The threshold is detect.abandoned_after, or 1.5 times a periodic job's longest pause.
// A monitoring gap that begins with an empty backlog restarts that time (see docs/detection.md).
// - A subscription is reported once Tidemark has watched its topic stay unloaded after a crash for the idle threshold.
// - A subscription that was never used is reported without history if its backlog and the topic load are old enough.
// - A confirmed age never exceeds the true age (see age_check.h).
// - Warnings do not flap between polls, which would keep their alerts from firing.

#include <array>
#include <cstdint>
#include <deque>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "base/time.h"
#include "model/finding.h"
#include "sim/clients/client.h"
#include "sim/world.h"
#include "simulation/age_check.h"
#include "support/evaluate.h"

namespace tidemark::weeks {

struct Violation {
  std::uint64_t seed = 0;
  TimeMs at = 0;
  std::string reason;
  sim::GroundTruth truth;
  std::string verdict;  // The state and evidence that Tidemark reported.
};

class Oracle {
 public:
  Oracle(const sim::World& world, Duration interval, Duration abandoned_after);

  // Checks the results of one poll and appends any errors to violations().
  void check(const testing::Poll& snapshot, const testing::Evaluated& evaluation, const testing::AgeCheck::Poll& poll);
  // Call when Tidemark restarts without history.
  void forget_history();

  struct ScenarioCounts {
    std::int64_t cursors = 0;
    std::int64_t reported = 0;        // Cursors that were reported as abandoned at least once.
    std::int64_t reported_early = 0;  // Periodic jobs that were reported before their period was known.
  };
  const std::map<std::string, ScenarioCounts>& scenarios() const { return scenarios_; }
  const std::array<std::int64_t, model::kStates.size()>& states() const { return states_; }
  const std::vector<Violation>& violations() const { return violations_; }
  std::int64_t cursors_evaluated() const { return cursors_evaluated_; }
  std::size_t max_cursors() const { return max_cursors_; }
  std::size_t max_topics() const { return max_topics_; }
  Duration slowest_detection() const { return slowest_; }
  testing::AgeCheck::NoTraceCounts no_trace_counts() const;
  // Returns the number of cursors that existed at any time during the last `keep`.
  std::size_t cursors_seen_within(Duration keep) const;

 private:
  struct CursorRecord {
    std::string scenario;            // Changes to pod_leftover when a pod is replaced.
    TimeMs first_inspection_ms = 0;  // First successful topic inspection after the client's last activity.
    TimeMs last_inspection_ms = 0;
    TimeMs last_activity_ms = 0;
    TimeMs seen_ms = 0;
    TimeMs empty_at_ms = 0;    // Last poll with fresh broker stats, if the backlog was empty then.
    int polls_connected = 0;   // Polls with fresh broker stats since the consumer connected.
    int polls_due = 0;         // Successful polls since the idle threshold passed.
    int polls_never_used = 0;  // Successful polls that missed a subscription that was never used.
    int runs_before = 0;       // Runs of a periodic job before Tidemark started.
    TimeMs unconfirmed_since_ms = 0;
    TimeMs unloaded_since_ms = 0;  // First poll that confirmed that the topic is unloaded after a crash.
    bool reported = false;
    bool reported_early = false;
    bool has_violation = false;  // Whether a violation was already recorded.
  };
  struct CursorCheck {
    const sim::GroundTruth& truth;
    const model::TopicView& view;
    const model::CursorVerdict* verdict;
    CursorRecord& record;
    bool fresh = false;  // Whether this poll confirmed that the topic is loaded or unloaded.
  };

  // The recent times at which a warning appeared after being absent.
  struct Appearances {
    TimeMs seen_ms = 0;  // Time of the last poll that contained the warning.
    std::deque<TimeMs> at = {};
  };

  void check_topics(const testing::Poll& snapshot);
  void check_flapping(const model::Finding& finding);
  bool has_unseen_crash(const CursorCheck& c) const;
  void check_cursor(CursorCheck& c);
  void check_false_positive(CursorCheck& c);
  void check_false_negative(CursorCheck& c);
  void check_unloaded_after_crash(CursorCheck& c);
  void check_never_used(CursorCheck& c);
  Duration idle_threshold(const sim::GroundTruth& truth) const;
  bool pins(const sim::GroundTruth& truth) const;
  void add_violation(CursorCheck& c, const std::string& reason);

  const sim::World& world_;
  Duration interval_;
  Duration abandoned_after_;
  TimeMs now_ = 0;  // Time on the cluster's clock.
  int polls_ = 0;
  std::map<std::string, bool> present_;  // Whether each discovered topic was in the previous snapshot.
  TimeMs poll_ms_ = 0;
  TimeMs poll_before_ms_ = 0;
  std::map<std::string, std::map<std::string, CursorRecord>> records_;
  std::map<std::pair<std::string, std::string>, Appearances> appearances_;  // Keyed by rule and subject.
  std::map<std::string, ScenarioCounts> scenarios_;
  std::array<std::int64_t, model::kStates.size()> states_{};
  testing::AgeCheck ages_;
  testing::AgeCheck::NoTraceCounts no_trace_before_{};  // Counts from before the last restart.
  std::vector<Violation> violations_;
  std::int64_t cursors_evaluated_ = 0;
  std::size_t max_cursors_ = 0;
  std::size_t max_topics_ = 0;
  Duration slowest_{0};
};

}  // namespace tidemark::weeks
