#pragma once
// Finds the owner of a cursor or topic from subscription properties, namespace properties, configured patterns or the
// metadata of the last consumer, in that order.

#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "base/result.h"
#include "detect/naming/cursor_pattern.h"
#include "detect/thresholds.h"

namespace tidemark::detect {

using Properties = std::map<std::string, std::string>;

class OwnerMatcher {
 public:
  // Compiles the patterns that assign owners to cursors and topics. Returns a kConfig error if one is invalid.
  static Result<OwnerMatcher> compile(const std::vector<settings::Owner>& patterns);

  // Returns the first non-empty `owner` property. Either argument may be null.
  static std::optional<std::string> find_owner_in_properties(const Properties* subscription, const Properties* ns);

  // Returns the owner assigned by the first pattern that matches `subject` or a field of `consumer`, or else the owner
  // in the consumer's metadata. `consumer` may be null. Matching is expensive, so avoid it for healthy cursors.
  std::optional<std::string> find_owner_by_pattern(const Subject& subject,
                                                   const model::ConsumerIdentity* consumer = nullptr) const;
  // True if no pattern is configured.
  bool empty() const { return patterns_.empty(); }

 private:
  std::vector<std::pair<CursorPattern, std::string>> patterns_;
};

}  // namespace tidemark::detect
