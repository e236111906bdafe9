#pragma once
// The origin, owner and silence patterns of the configuration. Immutable once compiled.

#include <utility>

#include "base/result.h"
#include "detector/naming/origin.h"
#include "detector/naming/owner.h"
#include "detector/naming/silences.h"
#include "detector/thresholds.h"

namespace tidemark::detector {

struct Patterns {
  OriginPatterns origins;
  OwnerMatcher owners;
  Silences silences;

  // Compiles the configured regular expressions. If one is invalid, returns a kConfig error that names it and its key.
  static Result<Patterns> compile(const Thresholds& limits) {
    auto origins = OriginPatterns::compile(limits.origins);
    if (!origins) return origins.error();
    return Patterns{std::move(*origins), OwnerMatcher(limits.owners), Silences(limits.silences)};
  }
};

}  // namespace tidemark::detector
