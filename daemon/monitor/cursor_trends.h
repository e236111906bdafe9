#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "history/history.h"
#include "model/compact/packed.h"
#include "model/finding.h"

namespace tidemark::daemon {

// The values of a cursor in one poll.
struct CursorSample {
  TimeMs at_ms = 0;
  std::optional<model::Position> mark_delete;
  std::optional<model::Position> last_confirmed;
  std::optional<std::int64_t> backlog_entries;
  std::optional<std::int64_t> pinned_bytes;
  std::optional<int> consumers;
};

// The recent samples of a limited number of cursors, for charts. It takes about 2 MB at most, and is not saved in the
// state file. Immutable, so threads can share it.
class CursorTrends {
 public:
  static constexpr std::size_t kMaxCursors = 1000;
  static constexpr std::size_t kMaxSamples = 64;

  CursorTrends() = default;
  // Adds the poll in `evaluation` to `previous`. Cursors with a finding and the most pinned bytes are preferred. A
  // cursor that `previous` lacks starts with the few samples that `history` has.
  CursorTrends(const CursorTrends& previous, const model::Evaluation& evaluation, const history::History& history);

  // Returns the cursor's samples, oldest first. A cursor that is not tracked has only the one from `verdict`.
  std::vector<CursorSample> samples(const model::CursorVerdict& verdict, TimeMs now) const;

 private:
  struct Trend {
    std::string topic;
    std::string cursor;
    model::Packed<std::vector<CursorSample>> samples;
  };

  const Trend* find(const model::CursorVerdict& verdict) const;

  std::vector<Trend> trends_;  // sorted by topic and cursor
};

}  // namespace tidemark::daemon
