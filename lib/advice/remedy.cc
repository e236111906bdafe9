#include "advice/remedy.h"

#include <fmt/format.h>

#include "detector/naming/origin.h"
#include "detector/rules/registry.h"

namespace tidemark::advice {
namespace {

std::string_view general_advice_for_state(model::State state) {
  using enum model::State;
  switch (state) {
    case kAbandoned:
    case kUnused:
    case kSuspect:
      return "Remove the subscription if it is no longer needed, or add a silence to keep it.";
    case kIdle:
      return "Check whether the consumer is meant to be running.";
    case kUnackedBlocked:
      return "Make the client acknowledge the messages that it receives. A Flink job does that only at a checkpoint, "
             "so enable checkpointing.";
    case kAckHole:
      return "Make the client acknowledge or negatively acknowledge every message.";
    case kStalled:
      return "For a replicator, restore the connection to the remote cluster, unless that cluster was removed from "
             "replication. For a subscription, check the bookies, open transactions and dispatch rate limits.";
    case kLagging:
      return "Add consumers or speed up message processing. If the consumers have available permits, check the "
             "dispatch rate limits.";
    case kRewound:
      return "No action is needed if the seek or reset was intended.";
    case kDelayed:
      return "If the topic has a message TTL, check that it is longer than the delay.";
    case kUnknown:
      return "If the state stays unknown, run `tidemark check`.";
    case kOk:
      break;
  }
  return "Compare the backlog with that of a later scan.";
}

}  // namespace

std::vector<std::string> describe_remedy(const Action& action, const results::Group& group) {
  const auto& worst = group.worst;
  std::vector remedy{describe_action(action)};
  if (worst.owner && group.has_one_owner) remedy.push_back(fmt::format("Contact the owner, {}.", *worst.owner));
  if (worst.silence) {
    remedy.push_back(fmt::format("Its finding is silenced with the reason \"{}\".", worst.silence->reason));
  } else if (is_removal(action.step)) {
    remedy.push_back(
        fmt::format("A job that runs rarely, such as a monthly one, looks the same. To keep it, {}add a silence. To "
                    "give it more time, use detect.overrides.",
                    model::is_scalable(worst.topic) ? "" : "set its tidemark.keep property or "));
    remedy.emplace_back(detector::prevention_advice_for(worst.origin));
  } else if (!is_consumerless(worst.state)) {
    remedy.emplace_back(general_advice_for_state(worst.state));
  }
  if (worst.consumers > 0)
    remedy.emplace_back("Do not remove the subscription: it is in use, and its messages would be lost.");
  return remedy;
}

std::string describe_remedy(const model::Finding& finding) {
  if (finding.is_silenced) return "No action is needed, because the finding is silenced.";
  if (finding.is_protected) return "Keep the subscription while the reason for its protection applies.";
  if (const auto state = model::parse_state_name(finding.rule)) return std::string(general_advice_for_state(*state));
  const auto* found = detector::find_rule(finding.rule);
  return std::string(found != nullptr ? found->remedy : std::string_view());
}

}  // namespace tidemark::advice
