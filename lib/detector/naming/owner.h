#pragma once
// Finds the owner of a cursor or topic from subscription properties, namespace properties, configured patterns or the
// metadata of the last consumer, in that order.

#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "config/selector_index.h"
#include "detector/thresholds.h"
#include "history/state/daemon_profile.h"

namespace tidemark::detector {

using Properties = std::map<std::string, std::string>;

class OwnerMatcher {
 public:
  OwnerMatcher() = default;
  explicit OwnerMatcher(std::vector<config::Owner> rules);

  // Adds the owners that a daemon has resolved with its own rules. They apply where no rule of this matcher does.
  void set_resolved(std::shared_ptr<const history::OwnersByTopic> owners) { resolved_ = std::move(owners); }

  // True if a rule needs the group of a subscription.
  bool selects_by_group() const { return selects_by_group_; }

  // Returns the `owner` property, or an empty string.
  static std::string find_owner_in_properties(const Properties& properties);

  // Returns the owner assigned by the first matching rule, or else the owner in the consumer's metadata. `cursor` is
  // empty for the topic itself, and `consumer` may be null.
  std::optional<std::string> find_owner_by_pattern(std::string_view topic, std::string_view cursor,
                                                   std::string_view group,
                                                   const model::ConsumerIdentity* consumer = nullptr) const;

 private:
  std::vector<config::Owner> rules_;
  config::SelectorIndex index_;
  bool selects_by_group_ = false;
  std::shared_ptr<const history::OwnersByTopic> resolved_;  // may be null
};

}  // namespace tidemark::detector
