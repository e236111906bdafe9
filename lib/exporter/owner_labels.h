#pragma once
// Limits the values of the label `subscription_owner`. An owner can come from a subscription property or from consumer
// metadata, so clients can create any number of owners. Not thread-safe.

#include <cstddef>
#include <functional>
#include <set>
#include <string>
#include <string_view>

namespace tidemark::exporter {

class OwnerLabels {
 public:
  static constexpr std::size_t kMaxOwners = 1000;

  // Returns `owner` if it is among the first kMaxOwners that were passed, and otherwise an empty string.
  std::string_view label_for(std::string_view owner) {
    if (owners_.size() < kMaxOwners) owners_.emplace(owner);
    return owners_.contains(owner) ? owner : std::string_view();
  }

 private:
  std::set<std::string, std::less<>> owners_;
};

}  // namespace tidemark::exporter
