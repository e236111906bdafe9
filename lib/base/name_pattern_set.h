#pragma once

#include <cstddef>
#include <memory>
#include <string_view>
#include <vector>

#include "base/name_pattern.h"

namespace tidemark {

// Matches a name against many patterns in one pass. Immutable and thread-safe.
class NamePatternSet {
 public:
  struct Entry {
    NamePattern pattern;  // must not be empty
    std::size_t id = 0;
  };

  NamePatternSet() = default;
  explicit NamePatternSet(const std::vector<Entry>& entries);

  // Appends the ids of the patterns that match `name`, in any order. If the patterns together exceed RE2's memory
  // limit, none can be ruled out, and it appends all ids.
  void append_candidates(std::string_view name, std::vector<std::size_t>& out) const;

 private:
  struct Automaton;

  std::shared_ptr<const Automaton> automaton_;  // null if it could not be compiled
  std::vector<std::size_t> ids_;
};

}  // namespace tidemark
