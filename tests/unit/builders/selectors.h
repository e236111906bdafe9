#pragma once
// Builds the selectors of silences, overrides and owners.

#include <string_view>

#include "config/selector.h"

namespace tidemark::testing {

inline config::Selector by_topic(std::string_view pattern) { return {.topic = NamePattern::compile(pattern).value()}; }

inline config::Selector by_subscription(std::string_view pattern) {
  return {.subscription = NamePattern::compile(pattern).value()};
}

}  // namespace tidemark::testing
