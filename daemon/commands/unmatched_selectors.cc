#include "daemon/commands/unmatched_selectors.h"

#include <fmt/format.h>

#include <algorithm>
#include <ranges>
#include <set>

#include "config/metadata_keys.h"
#include "config/selector_index.h"
#include "model/keeps.h"

namespace tidemark::daemon {
namespace {

// Returns, for each selector, whether it selects anything. The first `silences` are those of silences. Visits each
// topic once.
std::vector<bool> find_matches(const std::vector<const config::Selector*>& selectors, std::size_t silences,
                               const results::Evaluation& evaluation) {
  const config::SelectorIndex index(selectors);
  const auto names_subscriptions = [](const config::Selector* selector) {
    return !selector->subscription.empty() || !selector->group.empty();
  };
  const bool needs_subscriptions = std::ranges::any_of(selectors, names_subscriptions);
  const auto short_names = [&](std::size_t i) {
    return i < silences ? config::ShortTopicNames::kAlways : config::ShortTopicNames::kIfUnambiguous;
  };
  std::vector<bool> has_match(selectors.size());
  const auto visit = [&](std::string_view name, const results::TopicTotals& /*totals*/) {
    for (const std::size_t i : index.candidates(name, {})) {
      if (!has_match[i] && !names_subscriptions(selectors[i]))
        has_match[i] = selectors[i]->matches_topic(name, short_names(i));
    }
    if (!needs_subscriptions) return;
    const results::TopicPtr topic = evaluation.find_topic(name);
    for (const model::CursorVerdict& verdict : topic->cursors) {
      for (const std::size_t i : index.candidates(name, verdict.cursor)) {
        if (!has_match[i]) has_match[i] = selectors[i]->matches(name, verdict.cursor, verdict.group, short_names(i));
      }
    }
  };
  if (selectors.empty()) return has_match;
  for (const std::string& ns : std::views::keys(evaluation.namespaces())) evaluation.for_each_topic(ns, visit);
  return has_match;
}

// True if the poll has read every namespace in which the selector can match.
bool is_in_scope(const config::Selector& selector, const model::Snapshot& snapshot,
                 const results::Evaluation& evaluation) {
  const auto is_named = [&](const std::string& ns) { return selector.is_limited_to_namespace(ns); };
  return snapshot.covers_all_topics() || std::ranges::any_of(std::views::keys(evaluation.namespaces()), is_named);
}

// Ignores the keeps that have ended, and the namespaces of which the poll has no topic.
void add_unmatched_keeps(const model::Snapshot& snapshot, const results::Evaluation& evaluation,
                         std::vector<std::string>& warnings) {
  for (const std::string& ns : std::views::keys(evaluation.namespaces())) {
    const auto policies = snapshot.namespaces.find(ns);
    if (policies == snapshot.namespaces.end() || !policies->second.keeps) continue;
    std::set<const model::Keep*> matched;
    evaluation.for_each_topic(ns, [&](std::string_view name, const results::TopicTotals& /*totals*/) {
      const results::TopicPtr topic = evaluation.find_topic(name);
      for (const model::CursorVerdict& verdict : topic->cursors) {
        for (const auto& entry : model::find_keeps(snapshot, name, verdict.cursor).entries) matched.insert(entry.keep);
      }
    });
    for (const model::Keep& keep : policies->second.keeps->all()) {
      if (matched.contains(&keep) || keep.terms.has_ended(snapshot.at_ms)) continue;
      warnings.push_back(fmt::format(
          "The keep '{}' in {} matches nothing in the topics that were read. Its names are globs, such as 'web-*'.",
          keep.key, ns));
    }
  }
}

}  // namespace

std::vector<std::string> unmatched_selector_warnings(const config::Settings& settings, std::string_view cluster_name,
                                                     const model::Snapshot& snapshot,
                                                     const results::Evaluation& evaluation) {
  std::vector<const config::Selector*> selectors;
  for (const auto& silence : settings.silences) selectors.push_back(&silence.selector);
  for (const config::Override& entry : settings.detect.overrides) selectors.push_back(&entry.selector);
  const std::size_t silences = settings.silences.size();
  const std::vector<bool> has_match = find_matches(selectors, silences, evaluation);
  std::vector<std::string> warnings;
  for (std::size_t i = 0; i < selectors.size(); ++i) {
    const config::Selector& selector = *selectors[i];
    const std::string key =
        i < silences ? fmt::format("silences.{}", i) : fmt::format("detect.overrides.{}", i - silences);
    const std::string& cluster =
        i < silences ? settings.silences[i].cluster : settings.detect.overrides[i - silences].cluster;
    if (!cluster.empty() && std::ranges::count(settings.clusters, cluster, &config::Cluster::name) == 0) {
      warnings.push_back(fmt::format(
          "{} is for the cluster '{}', but no entry of `clusters` has that name. {}", key, cluster,
          cluster_name.empty() ? "Until you set clusters.0.name, it applies only if it protects a subscription."
                               : "Check the spelling."));
    }
    if (!cluster.empty() && cluster != cluster_name) continue;
    if (has_match[i] || selector.empty() || !is_in_scope(selector, snapshot, evaluation)) continue;
    warnings.push_back(fmt::format("{} matches nothing in the topics that were read: {}. {}", key, selector.text(),
                                   selector.group.empty() ? "Check that each regular expression matches a whole name."
                                                          : "Write the group's name as `tidemark scan` prints it."));
  }
  for (std::size_t i = 0; i < settings.owners.size(); ++i) {
    if (!config::has_wildcard_metadata_key(settings.owners[i])) continue;
    warnings.push_back(fmt::format(
        "owners.{}.consumer has a wildcard in a metadata key, but Tidemark keeps only the keys that a rule spells out. "
        "Write the keys, as in 'metadata\\.(app|service)=search'.",
        i));
  }
  add_unmatched_keeps(snapshot, evaluation, warnings);
  return warnings;
}

}  // namespace tidemark::daemon
