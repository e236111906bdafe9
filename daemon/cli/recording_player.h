#pragma once
// A recording through the same survey, history and rules as a live cluster, on the recording's own clock.

#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "base/result.h"
#include "base/time.h"
#include "daemon/cli/options.h"
#include "detect/naming/patterns.h"
#include "detect/thresholds.h"
#include "history/history.h"
#include "inventory/inventory.h"
#include "inventory/options.h"
#include "model/finding.h"
#include "model/snapshot.h"
#include "recording/recording.h"
#include "settings/settings.h"

namespace tidemark::daemon {

// The last poll of a recording.
struct Played {
  std::shared_ptr<const model::Snapshot> snapshot;
  model::Evaluation evaluation;
  std::size_t polls = 0;  // judged so far
  bool damaged = false;   // a document in it could not be used, which was said on stderr

  bool partial() const { return damaged || evaluation.coverage.unknown > 0; }
};

// `each` is called after every poll. The error is of the file (kMalformed, kIo), of a filter that nothing in it bears
// (kConfig), or kNetwork when nobody answered while it was recorded.
Result<Played> play(const Recording& recording, const settings::Settings& settings, const inventory::Filter& filter,
                    const std::function<void(const Played&)>& each = {});

}  // namespace tidemark::daemon
