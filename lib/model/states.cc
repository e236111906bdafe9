#include "model/states.h"

#include <cstddef>

namespace tidemark::model {

const char* name_of(Severity severity) {
  switch (severity) {
    case Severity::kCritical:
      return "critical";
    case Severity::kWarning:
      return "warning";
    case Severity::kInfo:
      break;
  }
  return "info";
}

const char* name_of(Level level) {
  switch (level) {
    case Level::kCursor:
      return "cursor";
    case Level::kSubscription:
      return "subscription";
    case Level::kTopic:
      return "topic";
    case Level::kNamespace:
      return "namespace";
    case Level::kBookie:
      return "bookie";
    case Level::kBroker:
      return "broker";
    case Level::kCluster:
      break;
  }
  return "cluster";
}

const char* name_of(Drain drain) {
  switch (drain) {
    case Drain::kTtl:
      return "ttl";
    case Drain::kEviction:
      return "eviction";
    case Drain::kNone:
      break;
  }
  return "none";
}

const char* name_of(EvidenceKind kind) {
  switch (kind) {
    case EvidenceKind::kObserved:
      return "observed";
    case EvidenceKind::kBounded:
      break;
  }
  return "bounded";
}

const char* name_of(Origin origin) {
  switch (origin) {
    case Origin::kPerInstance:
      return "per_instance";
    case Origin::kBatchJob:
      return "batch_job";
    case Origin::kTestOrDev:
      return "test_or_dev";
    case Origin::kFunctionOrSink:
      return "function_or_sink";
    case Origin::kReaderLike:
      return "reader_like";
    case Origin::kNamed:
      break;
  }
  return "named";
}

std::optional<Severity> parse_severity_name(std::string_view name) {
  for (const auto severity : {Severity::kInfo, Severity::kWarning, Severity::kCritical}) {
    if (name == name_of(severity)) return severity;
  }
  return std::nullopt;
}

std::optional<Origin> parse_origin_name(std::string_view name) {
  for (const auto origin : {Origin::kPerInstance, Origin::kBatchJob, Origin::kTestOrDev, Origin::kFunctionOrSink,
                            Origin::kReaderLike, Origin::kNamed}) {
    if (name == name_of(origin)) return origin;
  }
  return std::nullopt;
}

std::optional<State> parse_state_name(std::string_view name) {
  for (const auto& descriptor : kStates) {
    if (descriptor.name == name) return descriptor.state;
  }
  return std::nullopt;
}

const StateDescriptor& descriptor_of(State state) { return kStates[static_cast<std::size_t>(state)]; }

namespace {

// Returns a key for sorting cursor states by severity, most severe first.
int severity_sort_key(State state) {
  const auto& descriptor = descriptor_of(state);
  constexpr int kRanksPerSeverity = 100;
  if (!descriptor.is_finding) return state == State::kOk ? 5 * kRanksPerSeverity : 4 * kRanksPerSeverity;
  return (static_cast<int>(Severity::kCritical) - static_cast<int>(descriptor.severity)) * kRanksPerSeverity +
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

bool is_worse(State a, State b) { return severity_sort_key(a) < severity_sort_key(b); }

}  // namespace tidemark::model
