#pragma once
// Decides whether the disks are at risk, and predicts how a step changes that. The functions are thread-safe.

#include <cstdint>
#include <optional>

#include "advice/situation.h"
#include "detector/forecast/forecast.h"

namespace tidemark::advice {

// How much room the worst ledger disk has left.
enum class DiskHeadroom : std::uint8_t {
  kAmple,
  kUnknown,  // no bookie reports its usage, or the disk is half full and much of its growth is unknown
  kTight,    // not at risk, but within 15 percentage points of its limit
  kAtRisk,
};

DiskHeadroom assess_disk_headroom(const Situation& situation);

inline bool is_short_of_space(DiskHeadroom space) {
  return space == DiskHeadroom::kTight || space == DiskHeadroom::kAtRisk;
}

// True if the disk's usage is within detector::kNearLimitMargin of its limit, or above the limit.
bool is_near_limit(const results::Disk& disk);

// True if the disk is near its limit or is forecast to fill within 30 days. If the forecast assumes that disconnected
// consumers never return, the disk must fill soon enough for a warning.
bool is_at_risk(const results::DiskForecast& disk);

// True if a ledger disk is near its limit, or is forecast to fill soon enough for a warning.
bool has_disk_warning(const results::Evaluation& evaluation);

// True if the forecast for the most urgent disk assumes that the consumers of idle subscriptions return.
bool expects_jobs_to_return(const results::Evaluation& evaluation);

// True if the cluster may be Pulsar standalone, whose bookie has no HTTP port: its only bookie has never responded.
bool may_be_standalone(const model::Snapshot& snapshot);

// True if every bookie refuses HTTP connections. False if the cluster may be Pulsar standalone, whose bookie has no
// HTTP port.
bool bookies_may_be_down(const model::Snapshot& snapshot);

// The predicted state of the ledger disks after an action and a bookie compaction.
struct Outcome {
  double usage = 0;                        // usage of the fullest disk, from 0 to 1
  double room = 1;                         // the usage limit minus the usage, on the disk where that is smallest
  double days_left = results::kUnlimited;  // days until the first disk is full
  bool is_conditional = false;             // `days_left` assumes that the remaining recent backlogs keep growing
  bool is_uncertain = false;               // much of the growth is unknown
  double days_gained = 0;                  // how much later the first disk fills; 0 if negligible
  // The days left in the headline's scenario. Set only if `days_left` is earlier than the headline's date because it
  // assumes that more backlogs keep growing.
  std::optional<double> comparable_days_left = {};
  // True if the action keeps the disks from filling soon: at least 14 days must be left afterwards. If a disk was
  // forecast to fill within 30 days, the time left must also double. Otherwise every disk must end up well below its
  // limit. If the growth is uncertain, `room` must double too.
  bool ends_disk_risk = false;
  results::DiskForecast urgent_disk = {};  // the new forecast for the disk that is currently the most urgent
};

// Predicts the state of the disks after the given cleanup. Returns nullopt if the size of a ledger disk is unknown.
std::optional<Outcome> predict_disk_outcome(const results::Evaluation& evaluation,
                                            const detector::AssumedCleanup& assumed_cleanup);

}  // namespace tidemark::advice
