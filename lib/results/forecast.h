#pragma once
// The expected growth of the topics and of the bookies' disks. docs/detection.md explains the model, and
// lib/detect/forecast computes it. All types are plain values that may be read from several threads.

#include <array>
#include <cstddef>
#include <cstdint>
#include <limits>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/time.h"
#include "model/states.h"

namespace tidemark::results {

inline constexpr double kUnlimited = std::numeric_limits<double>::infinity();

// Why disk usage grows while the publish rate is constant.
enum class GrowthCause : std::uint8_t {
  kPinned,       // old backlogs of inactive or stuck cursors
  kIdle,         // young backlogs of subscriptions without a consumer, and those of periodic jobs
  kLagging,      // backlogs of slow consumers, and young ones of stuck consumers
  kReplication,  // backlogs of geo-replication
  kRetention,    // acknowledged data under a retention policy
  kUnexplained,  // measured growth that no topic explains
};
inline constexpr std::array kGrowthCauses{GrowthCause::kPinned,    GrowthCause::kIdle,
                                          GrowthCause::kLagging,   GrowthCause::kReplication,
                                          GrowthCause::kRetention, GrowthCause::kUnexplained};

// Returns the name used in JSON and metric labels.
inline std::string_view name_of(GrowthCause cause) {
  switch (cause) {
    case GrowthCause::kPinned:
      return "pinned";
    case GrowthCause::kIdle:
      return "idle";
    case GrowthCause::kLagging:
      return "lagging";
    case GrowthCause::kReplication:
      return "replication";
    case GrowthCause::kRetention:
      return "retention";
    case GrowthCause::kUnexplained:
      break;
  }
  return "unexplained";
}

// How sure it is that a backlog keeps growing. One scan cannot tell a periodic job from a new leak.
enum class Permanence : std::uint8_t {
  kLasting,  // older than detect.abandoned_after, or belongs to a job with a known schedule
  kYoung,    // younger than detect.abandoned_after, so it may belong to a weekly job
  kSameDay,  // at most about a day old, so it may belong to a nightly job
};

// What a forecast assumes about the backlogs that are not Permanence::kLasting. They are in the order of how fast
// they fill the disks.
enum class Scenario : std::uint8_t {
  kNone,           // they keep their size, and so do the jobs whose schedule is known
  kJobsReturn,     // they belong to weekly and nightly jobs
  kYoungLevelOff,  // the young ones grow until they are as old as detect.abandoned_after
  kYoungContinue,  // the young ones keep growing
  kAllContinue,    // those of the same day also keep growing
};
inline constexpr std::array kScenarios{Scenario::kNone, Scenario::kJobsReturn, Scenario::kYoungLevelOff,
                                       Scenario::kYoungContinue, Scenario::kAllContinue};

// The backlog of one durable cursor. Sizes are logical (one replica).
struct BacklogProjection {
  std::size_t cursor = 0;  // index in Topic::cursors
  GrowthCause cause = GrowthCause::kLagging;
  Permanence permanence = Permanence::kLasting;
  double bytes = 0;
  double bytes_per_day = 0;
  double max_bytes = kUnlimited;  // where a backlog quota stops it
  double max_days = kUnlimited;   // the age at which a TTL or backlog quota drops its messages
  double days_until_old = 0;      // until it is as old as detect.abandoned_after
  // The time between two runs of a job, and until the next one. For Permanence::kLasting, this is the learned schedule.
  // Otherwise it is the nightly or weekly one that fits the age. It is 0 if the backlog cannot be that of a job.
  double period_days = 0;
  double days_until_run = 0;
};

// What a topic has published and is expected to publish; see detect::published_by(). Sizes are logical.
struct Traffic {
  // Both values count from the time when the ledgers were read, so neither is positive.
  struct Point {
    double day = 0;
    double bytes = 0;
  };

  double bytes_per_day = 0;  // the expected mean publish rate
  double age_days = 0;       // since the ledgers were read, which is also when the first cycle starts
  double cycle_days = 0;
  // The bytes by which the traffic is ahead of its mean, in equal steps from the start of a cycle to its end. Empty if
  // the rate is constant.
  std::vector<float> cycle = {};
  std::vector<Point> past = {};  // oldest first; empty unless data expires by age
};

// What determines the future size of one topic or partition. Sizes are logical and include tiered storage.
struct TopicProjection {
  double copies = 1;
  Traffic traffic;
  double offloaded_bytes = 0;
  // The data that retention alone would keep now, and the limits that the broker enforces on it.
  double retained_bytes = 0;
  double max_retained_bytes = 0;
  double retention_days = kUnlimited;
  std::vector<BacklogProjection> backlogs;
  bool has_own_retention = false;  // the policy is set on the topic
};

// The subscriptions of one name pattern, or the retained data, in one namespace.
struct GrowthSource {
  GrowthCause cause = GrowthCause::kRetention;
  Permanence permanence = Permanence::kLasting;
  std::string ns;
  std::string group;           // the name or name pattern of the cursors; empty for retained data
  double bytes_per_day = 0;    // the mean of the next ten days, with all copies; negative if data expires
  std::string topic = {};      // set for the retained data of a topic that has its own policy
  double bytes_in_a_year = 0;  // the whole growth of retained data, which its policy may end sooner
};

// The expected growth of all monitored topics at their current publish rates. Sizes count all copies.
struct Growth {
  // For each Scenario, the bytes gained by each of detect::forecast_days().
  std::array<std::vector<double>, kScenarios.size()> gained_bytes;
  std::vector<GrowthSource> sources;  // fastest first
  double projected_bytes = 0;         // the present size of the data whose growth is projected above
  double unknown_bytes = 0;           // topic data whose growth is unknown, and therefore missing above
  double fluctuation_bytes = 0;       // about how far the topics that do not grow can rise for a moment
  // Sentences on growth that the dates omit. Empty if little is missing.
  std::string caveat;
};

// How topic data affects one ledger or index directory. Usage is a fraction of the disk size, from 0 to 1.
struct Disk {
  std::string bookie;
  std::string dir;
  double usage = 0;
  double limit = 0;  // the usage above which the directory counts as full
  // The usage that one byte of the cluster's topic data, counting all copies, adds when it is written or frees when
  // it is deleted. These differ if a bookie is newer than the data. Both are 0 for an index disk or an unknown size.
  double usage_per_new_byte = 0;
  double usage_per_old_byte = 0;
  double size_bytes = 0;        // 0 if unknown
  bool size_estimated = false;  // the size assumes that the bookie's emptiest disk holds only topic data
};

struct DiskForecast : Disk {
  // The measured growth per day that no topic explains. Empty while the history is too short.
  std::optional<double> unexplained_per_day;
  // For each of detect::forecast_days(), how far the measured daily cycle is above the projection. May be empty.
  std::vector<double> peaks = {};
  // When the disk reaches its limit. Empty if it does not, or if that is far off and much of the growth is unknown.
  std::optional<TimeMs> full_ms = {};
  Scenario scenario = Scenario::kJobsReturn;  // what `full_ms` assumes; other scenarios make it conditional
  // Set if a further condition gives a noticeably earlier date than `full_ms`.
  std::optional<TimeMs> earlier_ms = {};
  Scenario earlier_scenario = Scenario::kYoungContinue;
  // Set if `full_ms` is conditional, but the disk fills within 30 days even if those backlogs stop growing.
  std::optional<TimeMs> later_ms = {};
  bool rises_fast = false;  // `full_ms` extrapolates the last hours, not the topics' projections
  double per_day = 0;       // the mean growth until `full_ms`, or else in the next ten days
  model::Severity severity = model::Severity::kInfo;  // how urgent `full_ms` is; all outputs and alerts use it

  // False if neither the topics nor the history say anything about this disk.
  bool is_known() const { return usage_per_new_byte > 0 || unexplained_per_day || rises_fast; }
};

}  // namespace tidemark::results
