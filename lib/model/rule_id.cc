#include "model/rule_id.h"

#include <algorithm>
#include <array>
#include <cstddef>
#include <optional>
#include <string_view>

namespace tidemark::model {
namespace {

#define TIDEMARK_RULE_NAME(id, name) #name,
constexpr auto kRuleNames = std::to_array<std::string_view>({TIDEMARK_RULES(TIDEMARK_RULE_NAME)});
#undef TIDEMARK_RULE_NAME

#define TIDEMARK_CAUSE_NAME(id, name) name,
constexpr auto kCauseNames = std::to_array<std::string_view>({TIDEMARK_CAUSES(TIDEMARK_CAUSE_NAME)});
#undef TIDEMARK_CAUSE_NAME

}  // namespace

std::string_view name_of(RuleId rule) { return kRuleNames.at(static_cast<std::size_t>(rule)); }

std::optional<RuleId> parse_rule_name(std::string_view name) {
  const auto* found = std::ranges::find(kRuleNames, name);
  if (found == kRuleNames.end()) return std::nullopt;
  return static_cast<RuleId>(found - kRuleNames.begin());
}

std::string_view name_of(FindingCause cause) { return kCauseNames.at(static_cast<std::size_t>(cause)); }

}  // namespace tidemark::model
