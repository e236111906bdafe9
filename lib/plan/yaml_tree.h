#pragma once

#include <yaml-cpp/mark.h>

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

namespace tidemark::plan {

// A compact replacement for YAML::Node. A YAML::Node takes about 700 bytes, and a large plan has a million values.
struct YamlValue {
  enum class Kind : std::uint8_t { kNull, kScalar, kList, kMap, kTaken };

  Kind kind = Kind::kNull;
  YAML::Mark mark = YAML::Mark::null_mark();
  std::string text = {};              // the value of a scalar
  std::vector<YamlValue> items = {};  // in a map, keys and values alternate
};

inline constexpr const char* kNotAPlanError = "this is not a Tidemark plan, or it was not written with --format yaml";

// Is offered each map in a list named `cursors`, which are nearly all of a plan. If it returns true, the tree has only
// a value of the kind kTaken in that place. It must return false only for an invalid map. The tree has the first such
// map, and null in place of the others.
using CursorTaker = std::function<bool(const YamlValue&)>;

// Parses the first document in `text`. Throws YAML::Exception for a syntax error, for a document that is a list, and
// for aliases that are nested collections, and beyond the limits in docs/reference/limits.md. Thread-safe.
YamlValue parse_yaml(const std::string& text, const CursorTaker& take = {});

}  // namespace tidemark::plan
