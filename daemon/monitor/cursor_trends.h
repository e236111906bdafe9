#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "history/history.h"
#include "model/compact/packed.h"
#include "model/compact/verdict_codec.h"
#include "results/evaluation.h"

namespace tidemark::daemon {

// The recent samples of a limited number of cursors, for charts. It takes about 4 MB at most, and is not saved in the
// state file. Immutable, so threads can share it.
class CursorTrends {
 public:
  static constexpr std::size_t kMaxCursors = 1000;
  static constexpr std::size_t kMaxSamples = 64;

  // Poll times, oldest first, with verdicts that have only positions, backlog, pinned bytes and consumers.
  using Samples = std::vector<std::pair<TimeMs, model::Packed<model::CursorVerdict>>>;

  CursorTrends() = default;
  // Adds the poll in `evaluation` to `previous`. Cursors with a finding and the most pinned bytes are preferred. A
  // cursor that `previous` lacks starts with the few samples that `history` has.
  CursorTrends(const CursorTrends& previous, const results::Evaluation& evaluation, const history::History& history);

  // A cursor that is not tracked has only the sample from `verdict`.
  Samples samples(const model::CursorVerdict& verdict, TimeMs now) const;

 private:
  struct Trend {
    std::string topic;
    std::string cursor;
    Samples samples;
  };

  const Trend* find(const model::CursorVerdict& verdict) const;

  std::vector<Trend> trends_;  // sorted by topic and cursor
};

}  // namespace tidemark::daemon
