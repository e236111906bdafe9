#include "model/topics/verdict_reader.h"

namespace tidemark::model {

const CursorVerdict* VerdictReader::next() {
  const auto& rows = evaluation_.rows;
  const auto& expanded = evaluation_.cursors;
  while (next_unpacked_ == unpacked_.size()) {
    const bool rows_ended = next_row_ == rows.size();
    if (next_expanded_ < expanded.size() &&
        (rows_ended || expanded[next_expanded_].topic.view() < rows[next_row_].name())) {
      return &expanded[next_expanded_++];
    }
    if (rows_ended) return nullptr;
    const auto& row = rows[next_row_++];
    if (row.expanded || (wanted_ && !wanted_(row))) continue;
    unpacked_ = row.verdicts(evaluation_.at_ms);
    next_unpacked_ = 0;
  }
  return &unpacked_[next_unpacked_++];
}

}  // namespace tidemark::model
