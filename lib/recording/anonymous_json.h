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
  bool valid = true;  // false if the original response was not valid JSON; `text` is then invalid too
};

AnonymousJson anonymize_json(pulsar::Endpoint endpoint, std::string_view json, AnonymousNames& names);

// True if a JSON key of broker stats is a bundle range ("0x00000000_0x40000000") or a topic domain ("persistent"),
// respectively. Such keys need no anonymization.
bool is_bundle_range(std::string_view key);
bool is_topic_domain(std::string_view key);

}  // namespace tidemark::recording
