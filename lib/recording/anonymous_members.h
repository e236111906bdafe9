#pragma once
// The allowlist of JSON fields in anonymized recordings, with the rule for each field's value.

#include <string_view>

#include "recording/anonymous_names.h"

namespace tidemark::recording {

// What the keys of a JSON object are, such as field names or namespace names. Determines how they are anonymized.
enum class Shape {
  kMembers,  // fixed field names of the Pulsar API, such as "storageSize"
  kProperties,
  kConfiguration,
  kNamespaces,
  kBundles,
  kDomains,
  kSegments,
  kNames,  // names of the kind FieldRule::kind, such as topics or cursors
};

// How to anonymize a JSON string. kCopyNumbers keeps it only if it is a number or a boolean, kReduceToBoolean reduces
// it to "true" or "false", and kReplace substitutes an alias such as "topic-3".
enum class StringAction { kOmit, kCopy, kCopyNumbers, kReduceToBoolean, kReplace };

// How to anonymize a JSON value. The value is omitted unless `kept` is true. `shape` applies to the keys of an object,
// and `strings` to a string value. `kind` is the type of name to replace, such as a topic or a cursor.
struct FieldRule {
  bool kept = false;
  Shape shape = Shape::kMembers;
  StringAction strings = StringAction::kOmit;
  NameKind kind = NameKind::kCursor;
};

inline constexpr FieldRule kDropped{};
inline constexpr FieldRule kUnchanged{true, Shape::kMembers, StringAction::kCopy, {}};

// These functions return the rule for a JSON object that is kept. The arguments say what its keys are.
constexpr FieldRule rule_for_object(Shape shape) { return {true, shape, StringAction::kOmit, {}}; }
constexpr FieldRule rule_for_object(NameKind keys, Shape shape = Shape::kNames) {
  return {true, shape, StringAction::kOmit, keys};
}
// Returns the rule for a string value that is a name of this kind and must be replaced.
constexpr FieldRule rule_for_name(NameKind kind) { return {true, Shape::kMembers, StringAction::kReplace, kind}; }

// These functions return how to anonymize the JSON field, the property or the setting with this name.
FieldRule rule_for_field(std::string_view name);
FieldRule rule_for_property(std::string_view name);
FieldRule rule_for_setting(std::string_view name);

}  // namespace tidemark::recording
