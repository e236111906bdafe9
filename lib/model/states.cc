#include "model/states.h"

#include <cstddef>

namespace tidemark::model {
namespace {

constexpr std::array<const char*, 3> kSeverities{"info", "warning", "critical"};
constexpr std::array<const char*, 7> kLevels{"cursor", "subscription", "topic",  "namespace",
                                             "bookie", "broker",       "cluster"};
constexpr std::array<const char*, 3> kDrains{"none", "ttl", "eviction"};
constexpr std::array<const char*, 2> kEvidence{"observed", "bounded"};
constexpr std::array<const char*, 6> kOrigins{"per_instance",     "batch_job",   "test_or_dev",
                                              "function_or_sink", "reader_like", "named"};

template <class Enum, std::size_t N>
std::optional<Enum> named(const std::array<const char*, N>& names, std::string_view name) {
  for (std::size_t i = 0; i < N; ++i) {
    if (name == names[i]) return static_cast<Enum>(i);
  }
  return std::nullopt;
}

}  // namespace

const char* name_of(Severity severity) { return kSeverities[static_cast<std::size_t>(severity)]; }
const char* name_of(Level level) { return kLevels[static_cast<std::size_t>(level)]; }
const char* name_of(Drain drain) { return kDrains[static_cast<std::size_t>(drain)]; }
const char* name_of(EvidenceKind kind) { return kEvidence[static_cast<std::size_t>(kind)]; }
const char* name_of(Origin origin) { return kOrigins[static_cast<std::size_t>(origin)]; }

std::optional<Severity> severity_named(std::string_view name) { return named<Severity>(kSeverities, name); }
std::optional<Origin> origin_named(std::string_view name) { return named<Origin>(kOrigins, name); }

std::optional<State> state_named(std::string_view name) {
  for (const auto& descriptor : kStates) {
    if (descriptor.name == name) return descriptor.state;
  }
  return std::nullopt;
}

const StateDescriptor& descriptor_of(State state) { return kStates[static_cast<std::size_t>(state)]; }

namespace {

// Returns a key for sorting cursor states by severity, most severe first.
int rank_of(State state) {
  const auto& descriptor = descriptor_of(state);
  constexpr int kStep = 100;
  if (!descriptor.is_finding) return state == State::kOk ? 5 * kStep : 4 * kStep;
  return (static_cast<int>(Severity::kCritical) - static_cast<int>(descriptor.severity)) * kStep +
         static_cast<int>(state);
}

}  // namespace

StateSet StateSet::where(bool (*holds)(State)) {
  StateSet states;
  for (const auto& descriptor : kStates) {
    if (holds(descriptor.state)) states.add(descriptor.state);
  }
  return states;
}

bool is_worse(State a, State b) { return rank_of(a) < rank_of(b); }

}  // namespace tidemark::model
