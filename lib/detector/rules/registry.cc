#include "detector/rules/registry.h"

#include <algorithm>
#include <array>

namespace tidemark::detector {

#define TIDEMARK_DECLARE_RULE(id, name) \
  namespace rules::name {               \
  extern const Rule kRule;              \
  }
#define TIDEMARK_RULE_ADDRESS(id, name) &rules::name::kRule,

TIDEMARK_RULES(TIDEMARK_DECLARE_RULE)

std::span<const Rule* const> all_rules() {
  static constexpr std::array kRules{TIDEMARK_RULES(TIDEMARK_RULE_ADDRESS)};
  return kRules;
}

const Rule& rule_with(model::RuleId id) { return *all_rules()[static_cast<std::size_t>(id)]; }

}  // namespace tidemark::detector
