#pragma once

#include <set>
#include <span>
#include <string>
#include <string_view>

#include "history/history.h"
#include "model/finding.h"
#include "model/snapshot.h"

namespace tidemark::detect {

// The result of an earlier poll of the same cluster, with the same history and settings. Both pointers are null if
// there is none.
struct PreviousPoll {
  const model::Snapshot* snapshot = nullptr;
  const model::Evaluation* evaluation = nullptr;
};

// Decides when a topic can keep its row from the previous poll instead of being evaluated. That requires all of these:
//
//   - Its broker stats, its policies and the broker settings are unchanged, and no poll was missed.
//   - Its last evaluation, on those same inputs, changed neither its history nor its row.
//   - No timer is running on the topic, so the passing of time alone cannot change the result. See valid_until().
//
// tests/simulation/compact compares the results with those of evaluating every topic in every poll.
class RowReuse {
 public:
  // The arguments must outlive this object.
  RowReuse(const model::Snapshot& snapshot, PreviousPoll previous, const history::HistoryOptions& options);

  // Returns the topic's row in the previous poll, or nullptr. Topics must be passed in ascending order.
  const model::TopicRow* previous_row(std::string_view topic);

  // True if no poll was missed, and neither the broker settings nor any policy in the topic's namespace has changed
  // since the previous poll.
  bool has_same_context(std::string_view topic) const;

  // Returns the time until which a healthy topic's row can be reused if its inputs do not change. Returns 0 if the
  // topic must be evaluated again in the next poll.
  TimeMs valid_until(const model::TopicView& topic, std::span<const model::CursorVerdict> verdicts,
                     const history::Topic& history) const;

 private:
  void find_changed_namespaces(const model::Snapshot& before);

  const model::Snapshot& snapshot_;
  Duration growth_window_;
  std::span<const model::TopicRow> remaining_rows_;
  bool same_cluster_ = false;
  std::set<std::string, std::less<>> changed_namespaces_;
};

}  // namespace tidemark::detect
