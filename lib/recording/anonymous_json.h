#pragma once
// Anonymizes a JSON response. Only the fields listed in anonymous_members.cc are copied, so fields added by later
// Pulsar versions cannot leak names.

#include <string>
#include <string_view>

#include "pulsar/paths.h"
#include "recording/anonymous_names.h"

namespace tidemark::recording {

struct AnonymousJson {
  std::string text;
  bool valid = true;  // false if the input is malformed; `text` is then malformed too
};

AnonymousJson anonymous_json(pulsar::Endpoint endpoint, std::string_view json, AnonymousNames& names);

// Recognize the broker stats keys that contain no names: bundles ("0x00000000_0x40000000") and domains ("persistent").
bool is_bundle(std::string_view key);
bool is_domain(std::string_view key);

}  // namespace tidemark::recording
