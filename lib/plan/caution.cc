#include "plan/caution.h"

#include <algorithm>
#include <array>

namespace tidemark::plan {
namespace {

struct CautionDescriptor {
  std::string_view name;
  bool is_joint_effect;
};

// Indexed by the enum value.
constexpr std::array<CautionDescriptor, 8> kCautions{{
    {.name = "last_subscription", .is_joint_effect = true},
    {.name = "topic_deletion", .is_joint_effect = true},
    {.name = "tiered_storage", .is_joint_effect = true},
    {.name = "geo_replicated", .is_joint_effect = false},
    {.name = "replicated", .is_joint_effect = false},
    {.name = "dead_letter", .is_joint_effect = false},
    {.name = "unloaded_since_plan", .is_joint_effect = false},
    {.name = "shorter_retention", .is_joint_effect = false},
}};

}  // namespace

std::string_view name_of(Caution caution) { return kCautions.at(static_cast<std::size_t>(caution)).name; }

std::optional<Caution> parse_caution(std::string_view name) {
  const auto* found = std::ranges::find(kCautions, name, &CautionDescriptor::name);
  if (found == kCautions.end()) return std::nullopt;
  return static_cast<Caution>(found - kCautions.begin());
}

bool is_joint_effect(Caution caution) { return kCautions.at(static_cast<std::size_t>(caution)).is_joint_effect; }

// Protection::kMaybeReplicated needs no caution of its own, because it implies Caution::kGeoReplicated.
std::optional<Caution> caution_for_waiving(model::Protection protection) {
  if (protection == model::Protection::kReplicated) return Caution::kReplicated;
  if (protection == model::Protection::kDeadLetter) return Caution::kDeadLetter;
  return std::nullopt;
}

}  // namespace tidemark::plan
