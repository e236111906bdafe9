#include "cleanup/plan_script.h"

#include <fmt/format.h>

#include <algorithm>
#include <string_view>

#include "base/units.h"
#include "cleanup/plan_parts.h"
#include "cleanup/shell_text.h"
#include "formats/text/escape.h"

namespace tidemark::cleanup {
namespace {

constexpr std::int64_t kDayMinutes = 24LL * 60;

// Formats a one-line shell comment. Line breaks and other unprintable characters are escaped.
std::string comment(const std::string& text) { return "# " + formats::escape_unprintable(text) + "\n"; }

std::string bytes_of(const std::optional<std::int64_t>& bytes) {
  return bytes ? format_bytes(*bytes) : std::string("an unknown amount");
}

std::string header(const Plan& plan, const ScriptOptions& options) {
  std::string text = "#!/usr/bin/env bash\n";
  text += comment(fmt::format("Removes {} that tidemark {} found abandoned or unused on cluster {} at {}.",
                              counted(plan.removals, "subscription"), options.version,
                              plan.cluster.empty() ? "?" : plan.cluster, format_iso8601(plan.at_ms)));
  text += comment(fmt::format("Expected to free {}{} (logical bytes: one copy).",
                              plan.all_sizes_known ? "" : "at least ", format_bytes(plan.frees_bytes)));
  text += R"(#
#   bash FILE         dry run: check each subscription again and print the result
#   bash FILE --yes   remove the subscriptions
#
# Review this script first, and delete the lines of subscriptions that must stay. A removal cannot be undone: the
# broker deletes the backlog immediately. Subscriptions that have a consumer or have moved are skipped, so the script
# is safe to run again. The checks load unloaded topics. The exit status is 1 if a check or removal fails.
# Needs bash, python3 and )";
  text += options.use_curl ? "curl.\n" : "pulsar-admin.\n";
  return text;
}

std::string curl_setup(const Plan& plan, const ScriptOptions& options) {
  std::string text = "url=" + shell_quote(options.url) + "\nbrokers=(";
  for (const auto& broker : plan.brokers) text += (text.back() == '(' ? "" : " ") + shell_quote(broker);
  return text + ")\n" + std::string(kPlanByCurl);
}

std::string line_of(const PlannedRemoval& removal) {
  std::string text;
  const auto command = fmt::format("unsubscribe {} {} {} {}", shell_quote(removal.topic),
                                   shell_quote(removal.subscription), model::to_string(removal.mark_delete),
                                   removal.frees_bytes ? std::to_string(*removal.frees_bytes) : "-");
  auto reason =
      fmt::format("{}: {}; frees {}", model::name_of(removal.state), removal.reason, bytes_of(removal.frees_bytes));
  text += comment(reason);
  return text + command + "\n";
}

std::string section_of(const PlanSection& section) {
  std::int64_t frees = 0;
  bool all_sizes_known = true;
  for (const auto& removal : section.removals) {
    frees += removal.frees_bytes.value_or(0);
    all_sizes_known = all_sizes_known && removal.frees_bytes;
  }
  std::string text = "\n";
  text += comment(fmt::format("--- {}{}: {}, {}", section.group.empty() ? "" : section.group + ", ",
                              section.owner.empty() ? "no known owner" : "owner " + section.owner,
                              counted(section.removals.size(), "subscription"),
                              (all_sizes_known ? "" : "at least ") + format_bytes(frees)));
  for (const auto& removal : section.removals) text += line_of(removal);
  return text;
}

std::string skipped(const Plan& plan) {
  if (plan.skipped.empty()) return {};
  std::string text = "\n# --- Skipped subscriptions\n";
  for (const auto& entry : plan.skipped)
    text += comment(fmt::format("{} [{}]: {}", entry.topic, entry.subscription, entry.reason));
  return text;
}

std::string stale(const Plan& plan) {
  if (plan.stale.empty()) return {};
  std::string text = "\n# --- Stale topic metadata, not fixed by this script: see `stale_topic_metadata`\n";
  for (const auto& entry : plan.stale) text += comment(entry);
  return text;
}

// Returns the recommended subscription expiration time in minutes: the larger of `abandoned_after` and 1.5 times the
// longest absence after which a consumer returned, rounded up to whole days.
std::int64_t advised_minutes(const PlanNamespace& ns, Duration abandoned_after) {
  const auto pause = ns.longest_pause.value_or(Duration{0}).count();
  const auto minutes = std::max(std::max(abandoned_after.count(), pause + pause / 2) / 60000, kDayMinutes);
  return (minutes + kDayMinutes - 1) / kDayMinutes * kDayMinutes;
}

std::string expiration_text(const PlanNamespace& ns) {
  if (!ns.policies_known) return "the namespace policies could not be read";
  const auto text = [](std::int64_t minutes) {
    return minutes > 0 ? format_duration(Duration{minutes * 60000}) : std::string("never");
  };
  if (ns.expiration_minutes) return "expiration set to " + text(*ns.expiration_minutes);
  if (!ns.broker_expiration_minutes) return "no expiration policy, and the broker default is unknown";
  return "no expiration policy, and the broker default is " + text(*ns.broker_expiration_minutes);
}

// Lists the silenced subscriptions that an expiration policy would delete.
std::string silenced_warnings(const PlanNamespace& ns) {
  constexpr std::size_t kMaxListed = 3;
  std::string text;
  for (std::size_t i = 0; i < std::min(kMaxListed, ns.kept.size()); ++i) {
    const auto& entry = ns.kept[i];
    text += comment(fmt::format("  Do not set an expiration time: it would delete {} [{}] ({})", entry.topic,
                                entry.subscription, entry.reason));
  }
  if (ns.kept.size() > kMaxListed) text += comment(fmt::format("  and {} more", ns.kept.size() - kMaxListed));
  return text;
}

std::string prevention_of(const PlanNamespace& ns, const ScriptOptions& options) {
  const auto minutes = advised_minutes(ns, options.abandoned_after);
  const auto pause = ns.longest_pause
                         ? "the longest pause before a consumer returned was " + format_duration(*ns.longest_pause)
                         : std::string("no consumer was seen to return after a pause");
  auto text = comment(fmt::format("{}: {}; {}", ns.name, expiration_text(ns), pause));
  if (!ns.kept.empty()) return text + silenced_warnings(ns);
  if (ns.has_protected)
    return text + comment("  Do not set an expiration time: it could delete protected subscriptions.");
  const auto quoted_name = shell_quote(ns.name);
  const bool legacy_zero = ns.expiration_minutes == 0;
  if (!options.use_curl) {
    if (legacy_zero)
      text += "#   \"$pulsar_admin\" namespaces remove-subscription-expiration-time " + quoted_name + "\n";
    return text + fmt::format("#   \"$pulsar_admin\" namespaces set-subscription-expiration-time -t {} {}\n", minutes,
                              quoted_name);
  }
  const auto path = shell_quote("/admin/v2/namespaces/" + ns.name + "/subscriptionExpirationTime");
  if (legacy_zero) text += "#   curl -X DELETE --config <(credentials) \"$url\"" + path + "\n";
  return text +
         fmt::format("#   curl -X POST -H 'Content-Type: application/json' -d {} --config <(credentials) \"$url\"{}\n",
                     minutes, path);
}

std::string prevention(const Plan& plan, const ScriptOptions& options) {
  if (plan.namespaces.empty()) return {};
  std::string text = R"(
# --- Prevention (suggested commands, not run)
# An expiration policy deletes a subscription and its backlog after a period without consumers. Ask the application
# owners for their longest pause first, and preview the effect with `tidemark plan --what-if expire=TIME`.
# Replicated subscriptions and subscriptions of unloaded topics do not expire. A namespace value of 0 meant "use the
# broker default" before Pulsar 2.8.1 and means "never" in later versions, so remove it first.
)";
  for (const auto& ns : plan.namespaces) text += prevention_of(ns, options);
  text += "# Avoid `pulsar-admin topics truncate`: it also discards the backlog of every active subscription.\n";
  return text;
}

}  // namespace

std::string plan_script(const Plan& plan, const ScriptOptions& options) {
  auto text = header(plan, options) + std::string(kPlanStart);
  text += fmt::format("plan_ms={}\n", plan.broker_at_ms);
  text += "cluster=" + shell_quote(plan.pulsar_cluster) + "\n";
  text += options.use_curl ? curl_setup(plan, options) : std::string(kPlanByAdmin);
  text += kPlanCommon;
  for (const auto& section : plan.sections) text += section_of(section);
  text += skipped(plan);
  text += stale(plan);
  text += prevention(plan, options);
  text += kPlanEnd;
  return text;
}

}  // namespace tidemark::cleanup
