#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "history/history.h"
#include "model/compact/codecs.h"
#include "model/compact/packed.h"
#include "model/results/evaluation.h"

namespace tidemark::monitor {

// The recent samples of a limited number of cursors, for charts. It takes about 4 MB at most, and is not saved in the
// state file. Immutable, so threads can share it.
class CursorTrends {
 public:
  static constexpr std::size_t kMaxCursors = 1000;
  static constexpr std::size_t kMaxSamples = 64;

  // Pairs of a poll time and the cursor's values in that poll, oldest first. Only the charted fields are set:
  // positions, backlog, pinned bytes and consumers.
  using Samples = std::vector<std::pair<TimeMs, model::Packed<model::CursorVerdict>>>;

  CursorTrends() = default;
  // Copies the samples of `previous` and appends those of the new `evaluation`. Above kMaxCursors, prefers cursors with
  // a finding, and then those that pin the most. A newly tracked cursor with a finding starts with samples from
  // `history`.
  CursorTrends(const CursorTrends& previous, const results::Evaluation& evaluation, const history::History& history);

  // Returns the samples of the cursor that `verdict` describes. An untracked cursor has at most its current sample.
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

}  // namespace tidemark::monitor
