#include "daemon/sources/sources.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "base/units.h"
#include "config/add_rules.h"
#include "detector/compaction/full_disks.h"

namespace tidemark::daemon {

bool Sources::has_daemon() const {
  return std::ranges::any_of(found,
                             [](const Source& one) { return one.kind == Source::Kind::kDaemon && one.is_trusted(); });
}

bool Sources::has_history() const { return std::ranges::any_of(found, &Source::has_history); }

bool Sources::covers(std::string_view ns, TimeMs now) const {
  return std::ranges::any_of(found, [&](const Source& one) { return one.covers(ns, now); });
}

bool Sources::lacks_cluster_name(TimeMs now) const {
  return std::ranges::any_of(
      found, [&](const Source& one) { return one.is_current(now) && one.profile.cluster.name.empty(); });
}

bool Sources::has_seen_full(const std::string& bookie, OptionalTime started_ms) const {
  return std::ranges::any_of(
      found, [&](const Source& one) { return detector::has_been_full(one.profile.full_disks, bookie, started_ms); });
}

std::optional<Error> Sources::problem(SourceProblem::Kind kind) const {
  const auto first = std::ranges::find(problems, kind, &SourceProblem::kind);
  return first == problems.end() ? std::nullopt : std::optional(first->error);
}

std::vector<std::string> Sources::notes(TimeMs now) const {
  std::vector<std::string> lines;
  const auto covers_something = [&](const Source& one) { return one.is_current(now); };
  const bool has_current_source = std::ranges::any_of(found, covers_something);
  for (const auto& [kind, error] : problems) {
    const bool is_replaced = kind == SourceProblem::Kind::kNotUsed ? has_current_source : has_daemon();
    const bool is_daemon = kind != SourceProblem::Kind::kNotUsed && kind != SourceProblem::Kind::kUnusableFile;
    if (is_daemon || !is_replaced) lines.push_back(error.text());
  }
  for (const Source& source : found) {
    const bool is_config_file = source.kind == Source::Kind::kConfigFile;
    if (source.has_history() || has_current_source) continue;
    if (source.is_trusted()) {
      lines.push_back(source.location + ": using the daemon's silences, owners and thresholds");
    } else if (!is_config_file) {
      lines.push_back(fmt::format(
          "{}: the history is not used, because it may be of another cluster. If it is of this one, name it with {}",
          source.location, source.kind == Source::Kind::kDaemon ? "--daemon" : "--state"));
    }
  }
  return lines;
}

ClusterSettings Sources::add_rules_to(ClusterSettings own) const {
  std::vector<config::RuleSource> with_rules;
  for (const Source& source : found) {
    if (source.rules)
      with_rules.push_back({source.rules.get(), source.authority, source.kind == Source::Kind::kConfigFile});
  }
  config::add_rules(with_rules, own.arguments.sets, own.all, own.cluster.namespaces);
  return own;
}

std::string describe_history(const Source& source, TimeMs now) {
  const std::string age = format_duration(Duration{std::max<TimeMs>(0, now - source.poll_ms)});
  if (source.kind == Source::Kind::kDaemon)
    return fmt::format("{}: using the history and settings of the daemon, which polled {} ago", source.location, age);
  return fmt::format("{}: using the history {}that the daemon saved {} ago{}", source.location,
                     source.rules ? "and settings " : "", age, source.rules ? "" : ", without its settings");
}

std::string describe_namespaces(const std::vector<std::string>& namespaces) {
  if (namespaces.size() == 1) return namespaces.front();
  return fmt::format("{} and {}", namespaces.front(), counted(namespaces.size() - 1, "more namespace"));
}

}  // namespace tidemark::daemon
