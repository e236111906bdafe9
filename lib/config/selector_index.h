#pragma once

#include <cstddef>
#include <string_view>
#include <vector>

#include "base/name_pattern_set.h"
#include "config/selector.h"

namespace tidemark::config {

// Narrows a long list of selectors to those that may match, in a time that does not depend on the list's length.
// Immutable and thread-safe.
class SelectorIndex {
 public:
  SelectorIndex() = default;
  // Keeps no reference to `selectors`.
  explicit SelectorIndex(const std::vector<const Selector*>& selectors);

  // Returns ascending positions in the list. They include all selectors for which Selector::matches() can be true.
  std::vector<std::size_t> candidates(std::string_view topic, std::string_view subscription) const;

 private:
  // Each selector is in the first of these for which it has a pattern.
  NamePatternSet by_topic_;
  NamePatternSet by_subscription_;
  NamePatternSet by_namespace_;
  std::vector<std::size_t> without_pattern_;
};

}  // namespace tidemark::config
