#pragma once
// All that an operator says about cursors by their names, compiled once for each configuration.

#include <utility>

#include "base/result.h"
#include "detect/naming/origin.h"
#include "detect/naming/owner.h"
#include "detect/naming/silences.h"
#include "detect/thresholds.h"

namespace tidemark::detect {

struct Patterns {
  OriginPatterns origins;
  Owners owners;
  Silences silences;

  // Origins alone: no owner but by property, nothing silenced but by property. Implicit, for who needs no more.
  Patterns(OriginPatterns only) : origins(std::move(only)) {}

  // An Error names the list and the pattern that is no regular expression.
  static Result<Patterns> compile(const Thresholds& limits) {
    auto origins = OriginPatterns::compile(limits.origins);
    if (!origins) return origins.error();
    auto owners = Owners::compile(limits.owners);
    if (!owners) return owners.error();
    auto silences = Silences::compile(limits.silences);
    if (!silences) return silences.error();
    Patterns patterns(std::move(*origins));
    patterns.owners = std::move(*owners);
    patterns.silences = std::move(*silences);
    return patterns;
  }
};

}  // namespace tidemark::detect
