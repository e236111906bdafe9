#include "plan/expiration_advice.h"

#include <fmt/format.h>

#include <map>

#include "base/text/display_text.h"
#include "detector/cursor/expiration.h"
#include "model/policies.h"
#include "plan/safeguards.h"

namespace tidemark::plan {
namespace {

// Pulsar derives a namespace such as "a/b/c" from a topic name with an extra slash. It cannot have policies.
bool can_enable_expiration(const model::Snapshot& snapshot, const std::string& ns) {
  const auto policies = snapshot.namespaces.find(ns);
  if (policies == snapshot.namespaces.end() || is_three_part_namespace(ns)) return false;
  return model::effective_expiration_minutes(snapshot, policies->second).value == 0;
}

bool has_known_keep(const results::Evaluation& evaluation, const std::string& ns) {
  if (detector::expiration_is_unsafe(evaluation, ns)) return true;
  for (results::CursorReader cursors(evaluation, {.ns = ns}); const auto* cursor = cursors.next();) {
    if (cursor->allowed_pause_ms) return true;
  }
  return false;
}

// A connected subscription counts too, because its consumer may pause later.
bool may_have_to_stay(const model::CursorVerdict& cursor, const results::Evaluation& evaluation,
                      const detector::Silences& silences, const PlanOptions& options) {
  if (must_not_expire(cursor) || cursor.longest_pause_ms) return true;
  // An unloaded topic can hide the property tidemark.keep.
  const bool is_loaded = evaluation.find_topic(cursor.topic)->loaded == model::Loaded::kYes;
  if (!is_loaded || cursor.connection == model::Connection::kUnknown) return true;
  return silences.find_keep({}, {cursor.topic, cursor.cursor, cursor.group}, evaluation.at_ms).active ||
         find_override(options.overrides, cursor.topic, cursor.cursor, cursor.group);
}

}  // namespace

void suggest_expirations(std::span<PlannedGroup> groups, const model::Snapshot& snapshot,
                         const results::Evaluation& evaluation) {
  std::map<std::string, bool> by_namespace;
  for (PlannedGroup& group : groups) {
    if (!model::has_generated_names(group.members.front().group)) continue;
    const auto [entry, is_new] = by_namespace.try_emplace(group.ns);
    if (is_new) entry->second = can_enable_expiration(snapshot, group.ns) && !has_known_keep(evaluation, group.ns);
    group.suggests_expiration = entry->second;
  }
}

std::string expiration_advice(const std::string& ns, const model::Snapshot& snapshot,
                              const results::Evaluation& evaluation, const detector::Silences& silences,
                              const PlanOptions& options) {
  if (!can_enable_expiration(snapshot, ns)) return {};
  for (results::CursorReader cursors(evaluation, {.ns = ns}); const auto* cursor = cursors.next();) {
    if (cursor->kind != model::CursorKind::kSubscription) continue;
    if (may_have_to_stay(*cursor, evaluation, silences, options)) return {};
  }
  return fmt::format(
      "Then set an expiration time that is longer than every pause:\n"
      "  pulsar-admin namespaces set-subscription-expiration-time -t MINUTES {}\n",
      formats::quote_for_shell(ns));
}

}  // namespace tidemark::plan
