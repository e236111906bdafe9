#pragma once
// The compact form of per-topic results. Rows of a finished Evaluation may be read from several threads.

#include <functional>
#include <span>
#include <string_view>
#include <vector>

#include "base/time.h"
#include "model/compact/shared_bytes.h"
#include "model/snapshot.h"
#include "model/topics/totals.h"

namespace tidemark::model {

struct CursorVerdict;
struct Evaluation;

struct CursorSummary {
  std::string_view name;
  CursorKind kind = CursorKind::kSubscription;
  State state = State::kUnknown;  // see counted_state()
  Connection connection = Connection::kUnknown;
  bool muted = false;
  bool replicated = false;
  std::int64_t longest_pause_ms = 0;  // see Pause; 0 if unknown
};

// What a topic contributes to the totals of its namespace. It does not own the cursor names.
struct TopicSummary {
  Loaded loaded = Loaded::kUnknown;
  bool system = false;
  TopicTotals totals;
  PinnedTotals pinned;
  std::vector<CursorSummary> cursors;
};

// The members of TopicTotals that change in every poll while a healthy topic has traffic.
struct TopicTraffic {
  std::int64_t acknowledged_bytes = 0;  // see StorageCategory::kAcknowledged
  double published_messages_per_second = 0;
  double published_bytes_per_second = 0;
  double dispatched_bytes_per_second = 0;
};

// The result of evaluating one topic, packed into about 70 bytes per cursor. Times are stored in a form that does not
// depend on the poll time, so consecutive polls share the bytes while only `traffic` changes.
class TopicRow {
 public:
  // `verdicts` has the order of `summary.cursors`, or is empty if verdicts() will not be called. `now` is the poll
  // time. `previous` is the topic's row from the previous poll, or null.
  TopicRow(std::string_view topic, const TopicSummary& summary, std::span<const CursorVerdict> verdicts, TimeMs now,
           const TopicRow* previous);

  // The returned names are valid as long as the row or a copy of it exists.
  std::string_view name() const;
  void read_summary(TopicSummary& summary) const;

  // Unpacks the verdicts, without their `evidence`. `now` is Evaluation::at_ms.
  std::vector<CursorVerdict> verdicts(TimeMs now) const;

  // Ignores `traffic`.
  bool has_same_result(const TopicRow& other) const { return bytes_.view() == other.bytes_.view(); }
  // Prefetches the name and the summary.
  void prefetch() const { bytes_.prefetch(kTypicalSummaryBytes); }

  TopicTraffic traffic;  // read_summary() includes it
  // Until this time, the topic need not be evaluated again unless its inputs change. 0 if it must be.
  TimeMs valid_until_ms = 0;
  ConnectionCounts connections;
  bool expanded = false;  // the topic's verdicts are in Evaluation::cursors
  bool steady = false;    // the verdicts stay the same while only the topic's traffic changes

 private:
  static constexpr std::size_t kTypicalSummaryBytes = 192;

  SharedBytes bytes_;
};

// Returns a topic's row, or nullptr if the topic is not monitored.
const TopicRow* find_row(const Evaluation& evaluation, std::string_view topic);

// Returns a copy of one topic's verdicts, whether or not they are in Evaluation::cursors.
std::vector<CursorVerdict> verdicts_of(const Evaluation& evaluation, std::string_view topic);

}  // namespace tidemark::model
