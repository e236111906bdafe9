#include "detect/naming/owner.h"

#include <algorithm>

#include "model/consumer_identity.h"

namespace tidemark::detect {
namespace {

constexpr std::size_t kMaxOwnerLength = 200;  // longer `owner` properties are truncated

// Returns each reported field as FIELD=VALUE, with the field names of the JSON output.
std::vector<std::string> fields_of(const model::ConsumerIdentity& consumer) {
  std::vector<std::string> fields;
  const auto add = [&](const std::string& field, const std::string& value) {
    if (!value.empty()) fields.push_back(field + "=" + value);
  };
  add("name", consumer.name);
  add("address", consumer.address);
  add("client_version", consumer.client_version);
  add("role", consumer.role);
  for (const auto& [key, value] : consumer.metadata) add("metadata." + key, value);
  return fields;
}

}  // namespace

Result<Owners> Owners::compile(const std::vector<settings::Owner>& patterns) {
  Owners owners;
  for (const auto& [text, owner] : patterns) {
    auto pattern = CursorPattern::compile(text);
    if (!pattern) return pattern.error().at("owners");
    owners.patterns_.emplace_back(std::move(*pattern), owner);
  }
  return owners;
}

std::optional<std::string> Owners::by_property(const Properties* subscription, const Properties* ns) {
  for (const auto* properties : {subscription, ns}) {
    if (properties == nullptr) continue;
    const auto owner = properties->find("owner");
    if (owner != properties->end() && !owner->second.empty()) return owner->second.substr(0, kMaxOwnerLength);
  }
  return std::nullopt;
}

std::optional<std::string> Owners::by_pattern(const Subject& subject, const model::ConsumerIdentity* consumer) const {
  const auto fields = consumer != nullptr && !patterns_.empty() ? fields_of(*consumer) : std::vector<std::string>();
  for (const auto& rule : patterns_) {
    const auto matches = [&](const std::string& field) { return rule.first.found_in(field); };
    if (rule.first.matches(subject) || std::ranges::any_of(fields, matches)) return rule.second;
  }
  auto owner = consumer != nullptr ? owner_in_metadata(*consumer) : "";
  return owner.empty() ? std::nullopt : std::optional(std::move(owner));
}

}  // namespace tidemark::detect
