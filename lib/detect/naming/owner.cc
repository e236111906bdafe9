#include "detect/naming/owner.h"

#include <algorithm>

#include "model/consumer_identity.h"

namespace tidemark::detect {
namespace {

constexpr std::size_t kMaxOwnerLength = 200;  // longer `owner` properties are truncated

}  // namespace

Result<OwnerMatcher> OwnerMatcher::compile(const std::vector<settings::Owner>& patterns) {
  OwnerMatcher owners;
  for (const auto& [text, owner] : patterns) {
    auto pattern = CursorPattern::compile(text);
    if (!pattern) return pattern.error().at("owners");
    owners.patterns_.emplace_back(std::move(*pattern), owner);
  }
  return owners;
}

std::optional<std::string> OwnerMatcher::find_owner_in_properties(const Properties* subscription,
                                                                  const Properties* ns) {
  for (const auto* properties : {subscription, ns}) {
    if (properties == nullptr) continue;
    const auto owner = properties->find("owner");
    if (owner != properties->end() && !owner->second.empty()) return owner->second.substr(0, kMaxOwnerLength);
  }
  return std::nullopt;
}

std::optional<std::string> OwnerMatcher::find_owner_by_pattern(const Subject& subject,
                                                               const model::ConsumerIdentity* consumer) const {
  const auto fields =
      consumer != nullptr && !patterns_.empty() ? format_consumer_fields(*consumer) : std::vector<std::string>();
  for (const auto& rule : patterns_) {
    const auto matches = [&](const std::string& field) { return rule.first.found_in(field); };
    if (rule.first.matches(subject) || std::ranges::any_of(fields, matches)) return rule.second;
  }
  auto owner = consumer != nullptr ? owner_in_metadata(*consumer) : "";
  return owner.empty() ? std::nullopt : std::optional(std::move(owner));
}

}  // namespace tidemark::detect
