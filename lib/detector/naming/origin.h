#pragma once
// Infers from a subscription's name what created it, such as a pod, a batch job or a developer. Names that differ only
// in generated parts share a group, so that reports can show them on one line.

#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/pattern.h"
#include "base/result.h"
#include "detector/thresholds.h"
#include "model/states.h"

namespace tidemark::detector {

// What a subscription's name reveals: the kind of client that created it, and the pattern of similar names.
struct NameOrigin {
  model::Origin origin = model::Origin::kNamed;
  std::string group;  // the name with generated parts replaced by '*', as a valid glob; see name_glob.h
};

// Classifies subscription names by the kind of client that created them, such as a pod or a batch job.
class OriginPatterns {
 public:
  // Compiles the patterns that identify what created a subscription. Returns a kConfig error if one is invalid.
  static Result<OriginPatterns> compile(const std::vector<OriginPattern>& configured);

  // Infers what created a cursor from its decoded name. Configured patterns override the built-in rules.
  NameOrigin infer_origin(std::string_view cursor) const;
  // The same for a subscription on `topic`, which is a full name. If only the topic's name is generated, as for the
  // reply queue of a JMS client, the group is a model::group_of_topics().
  NameOrigin infer_origin(std::string_view subscription, std::string_view topic) const;

  // Returns the origin of the first configured pattern that matches, if any.
  std::optional<model::Origin> configured_origin(std::string_view cursor) const;
  // True if the configuration puts the subscription in a group, or keeps it out of all groups.
  bool configures_group_of(std::string_view cursor) const;

 private:
  const OriginPattern* find_configured(std::string_view cursor) const;

  std::vector<std::pair<Pattern, OriginPattern>> patterns_;
};

}  // namespace tidemark::detector
