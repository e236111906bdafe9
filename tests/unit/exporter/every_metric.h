#pragma once
// The sample cursors, changed so that every metric family and label has a value.

#include <string>
#include <vector>

#include "model/finding.h"
#include "model/states.h"
#include "unit/report/samples.h"

namespace tidemark::report_samples {

inline std::vector<model::CursorVerdict> cursors_for_every_metric() {
  std::vector<model::CursorVerdict> all = cursors();
  for (model::CursorVerdict& one : all) {
    // The series for tiered storage exist only if something is offloaded.
    one.offloaded = model::OffloadedBytes{.pinned = 1, .reclaimable = 1, .topic_reclaimable = 1};
    // This leaves a partition of "billing" unread, so another group needs an owner.
    if (one.cursor == "billing" && one.state == model::State::kOk) one.connection = model::Connection::kConnected;
    if (one.cursor == "nightly") one.owner = std::string("jobs");
    if (one.cursor == "nightly") one.notice_due_ms = kNow + kDay;
  }
  return all;
}

}  // namespace tidemark::report_samples
