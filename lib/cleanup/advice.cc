#include "cleanup/advice.h"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <map>

#include "base/units.h"
#include "cleanup/admin_api.h"
#include "model/policies.h"

namespace tidemark::cleanup {
namespace {

struct NamespaceUsage {
  Duration longest_pause{0};  // longest inactivity after which a consumer returned
  // One silenced or protected subscription that must not expire, as "topic [subscription]". Empty if there is none.
  std::string kept;
};

// Returns the largest of `minimum`, 1.5 times the longest pause, and the time that a weekly job needs.
std::chrono::days advised_expiration(Duration longest_pause, Duration minimum) {
  constexpr Duration kWeeklyJob = std::chrono::days{8};
  return std::chrono::ceil<std::chrono::days>(std::max({minimum, longest_pause * 3 / 2, kWeeklyJob}));
}

std::string current_expiration(const model::Snapshot& snapshot, std::string_view name) {
  const auto ns = snapshot.namespaces.find(std::string(name));
  if (ns == snapshot.namespaces.end()) return "unknown";
  const auto minutes = model::expiration_minutes_of(snapshot, ns->second).value;
  if (!minutes) return "unknown";
  return *minutes > 0 ? counted(*minutes, "minute") : "off";
}

}  // namespace

std::vector<std::string> expiration_advice(const Plan& plan, const model::Snapshot& snapshot,
                                           const results::Evaluation& evaluation, Duration minimum) {
  std::map<std::string_view, NamespaceUsage> usage;
  for (const auto& removal : plan.removals) usage.try_emplace(model::namespace_of(removal.topic));
  // Give no advice for three-part namespaces. Pulsar parses "persistent://a/b/c/d" as a V1 topic in the namespace
  // "a/b/c". That namespace usually does not exist, so an expiration time cannot be set on it.
  std::erase_if(usage, [](const auto& entry) { return has_three_parts(entry.first); });
  if (usage.empty()) return {};
  for (auto& [name, ns] : usage) {
    for (results::CursorReader cursors(evaluation, {.ns = std::string(name)}); const auto* cursor = cursors.next();) {
      ns.longest_pause = std::max(ns.longest_pause, Duration{cursor->longest_pause_ms.value_or(0)});
      if (ns.kept.empty() && must_not_expire(*cursor)) ns.kept = fmt::format("{} [{}]", cursor->topic, cursor->cursor);
    }
  }

  std::vector<std::string> lines{
      "A subscription expiration time prevents new leaks. Preview it with `tidemark plan --what-if expire=TIME`."};
  for (const auto& [name, ns] : usage) {
    lines.push_back(fmt::format("{}: expiration is {}", name, current_expiration(snapshot, name)));
    if (ns.longest_pause.count() > 0)
      lines.back() += "; the longest pause before a consumer returned was " + format_duration(ns.longest_pause);
    if (!ns.kept.empty()) {
      lines.push_back("  Do not set an expiration time: it could delete " + ns.kept);
    } else if (name.find('\'') == std::string_view::npos) {
      const auto days = advised_expiration(ns.longest_pause, minimum);
      lines.push_back(
          fmt::format("  pulsar-admin namespaces set-subscription-expiration-time -t {} '{}'  # {}, in minutes",
                      std::chrono::minutes{days}.count(), name, counted(days.count(), "day")));
    }
  }
  return lines;
}

}  // namespace tidemark::cleanup
