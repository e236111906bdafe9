#pragma once
// Parses Pulsar versions such as "2.10.5" or "4.1.0-SNAPSHOT", for version-dependent broker behavior.

#include <compare>
#include <optional>
#include <string_view>

namespace tidemark::model {

struct Version {
  int major = 0;
  int minor = 0;
  int patch = 0;

  auto operator<=>(const Version&) const = default;
};

// Parses a Pulsar version. A missing minor or patch number is 0. Returns nullopt unless the text starts with a number.
std::optional<Version> parse_version(std::string_view text);

}  // namespace tidemark::model
