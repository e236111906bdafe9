#pragma once

#include <cstddef>
#include <functional>
#include <utility>
#include <vector>

#include "model/finding.h"

namespace tidemark::model {

// Reads the verdict of every cursor, ordered by topic and cursor, and unpacks one topic at a time. Not thread-safe.
class VerdictReader {
 public:
  // `evaluation` must outlive the reader. `wanted`, if set, selects the packed topics to read.
  explicit VerdictReader(const Evaluation& evaluation, std::function<bool(const TopicRow&)> wanted = {})
      : evaluation_(evaluation), wanted_(std::move(wanted)) {}

  // Returns the next verdict, which is valid until the next call, or nullptr after the last one.
  const CursorVerdict* next();

 private:
  const Evaluation& evaluation_;
  std::function<bool(const TopicRow&)> wanted_;
  std::vector<CursorVerdict> unpacked_;
  std::size_t next_unpacked_ = 0;
  std::size_t next_row_ = 0;
  std::size_t next_expanded_ = 0;  // index in Evaluation::cursors
};

}  // namespace tidemark::model
