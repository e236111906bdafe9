#pragma once
// The allowlist of JSON fields in anonymized recordings, with the rule for each field's value.

#include <string_view>

#include "recording/anonymous_names.h"

namespace tidemark::inventory {

// The meaning of the keys of a JSON object.
enum class Shape {
  kMembers,  // field names defined by Pulsar
  kProperties,
  kConfiguration,
  kNamespaces,
  kBundles,
  kDomains,
  kTopics,
  kCursors,
  kEncodedCursors,
  kClusters,
  kHosts,
};

enum class Texts { kLeaveOut, kCopy, kCopyFigures, kFlag, kReplace };

// How to anonymize a JSON value. `shape` applies to objects; `strings` and `kind` apply to strings.
struct Use {
  bool kept = false;
  Shape shape = Shape::kMembers;
  Texts texts = Texts::kLeaveOut;
  NameKind kind = NameKind::kCursor;
};

inline constexpr Use kDropped{};
inline constexpr Use kAsItIs{true, Shape::kMembers, Texts::kCopy, {}};

constexpr Use map_of(Shape shape) { return {true, shape, Texts::kLeaveOut, {}}; }
constexpr Use named(NameKind kind, Shape shape = Shape::kMembers) { return {true, shape, Texts::kReplace, kind}; }

Use use_of_member(std::string_view name);
Use use_of_property(std::string_view name);
Use use_of_setting(std::string_view name);

}  // namespace tidemark::inventory
