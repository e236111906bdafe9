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

// Decides when a topic can keep its verdicts from the previous poll instead of being evaluated. That requires all of
// these:
//
//   - Its policies and the broker settings are unchanged, and no poll was missed.
//   - Its broker stats are unchanged, or only its traffic changed.
//   - Its last evaluation, under those same conditions, changed neither its cursor history nor its verdicts.
//   - It is healthy, and no timer is running on its cursors. See has_steady_cursors().
//
// If the traffic changed, the caller must still update the topic-level history and the row's `traffic`.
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

  // True if neither time nor traffic can change the verdicts of a topic without findings.
  bool has_steady_cursors(const model::TopicView& topic, std::span<const model::CursorVerdict> verdicts,
                          const history::Topic& history) const;

  // True if the topic's broker stats alone determine the traffic totals of its row. See traffic_of().
  bool has_plain_traffic(const model::TopicView& topic, const model::TopicRow& row) const;

  // True if the topic's storage grows in a way that the rules must check. This is the only finding that traffic alone
  // can cause on a topic with steady cursors.
  bool has_unexplained_growth(const history::TopicHistory& history) const {
    return history.growth.unexplained(growth_window_).has_value();
  }

  // Returns the time until which unchanged broker stats cannot change the topic-level history, or 0 if the next poll
  // can change it.
  TimeMs valid_until(const history::TopicHistory& history) const { return history.growth.steady_until(growth_window_); }

 private:
  void find_changed_namespaces(const model::Snapshot& before);

  const model::Snapshot& snapshot_;
  Duration growth_window_;
  std::span<const model::TopicRow> remaining_rows_;
  bool same_cluster_ = false;
  std::set<std::string, std::less<>> changed_namespaces_;
};

}  // namespace tidemark::detect
