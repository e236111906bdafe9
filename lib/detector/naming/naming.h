#pragma once
// How a client names its subscriptions, and what therefore prevents leftovers. The functions are thread-safe.

#include <cstdint>
#include <string_view>

#include "model/finding.h"

namespace tidemark::detector {

enum class Naming : std::uint8_t {
  kFixed,         // as far as the name shows, the consumer uses it again when it returns
  kReplica,       // ends in an ordinal, like the pod of a StatefulSet, which returns if that is scaled up
  kNewEachStart,  // has a part that is never used again, such as the suffix of a Deployment's pod, a UUID or a time
};

// Judges by the subscription's name, group and origin.
Naming naming_of(const model::CursorVerdict& subscription);

// Returns one sentence on how to prevent further leftovers like this subscription.
std::string_view prevention_advice_for(const model::CursorVerdict& subscription);

}  // namespace tidemark::detector
