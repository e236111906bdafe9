#pragma once
// Evaluates a recording with the same code as a live cluster, using the recorded timestamps as the clock.

#include <functional>
#include <memory>

#include "base/result.h"
#include "base/time.h"
#include "config/settings.h"
#include "daemon/cli/options.h"
#include "detector/naming/patterns.h"
#include "detector/thresholds.h"
#include "history/history.h"
#include "model/results/evaluation.h"
#include "model/snapshot.h"
#include "poller/inventory/inventory.h"
#include "poller/inventory/options.h"
#include "poller/recording.h"

namespace tidemark::daemon {

// The result of the most recently replayed poll.
struct ReplayResult {
  std::shared_ptr<const model::Snapshot> snapshot;
  results::Evaluation evaluation;
  std::size_t polls = 0;  // Number of polls evaluated so far.
  bool damaged = false;   // A recorded response could not be decoded. The error has been printed to stderr.

  bool partial() const { return damaged || evaluation.coverage.unknown > 0; }
};

// Replays the recording and calls `on_poll` after every poll. Returns kIo, kMalformed or kTruncated for a bad file,
// kConfig if no topic matches the filter, and kNetwork if no recorded request succeeded.
Result<ReplayResult> play_recording(const Recording& recording, const config::Settings& settings,
                                    const inventory::Filter& filter,
                                    const std::function<void(const ReplayResult&)>& on_poll = {});

}  // namespace tidemark::daemon
