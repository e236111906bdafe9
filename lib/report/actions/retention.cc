// The actions for retention policies.
#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <utility>

#include "base/units.h"
#include "model/policies.h"
#include "report/actions/sources.h"
#include "report/disk_space.h"
#include "report/text/display_text.h"

namespace tidemark::report {
namespace {

// The data that one policy keeps: that of a topic with its own policy, or of the rest of a namespace.
struct PolicyScope {
  model::Policy<model::Retention> policy;
  std::int64_t bookie_bytes = 0;  // one copy
  std::int64_t disk_bytes = 0;    // all copies
  std::int64_t offloaded_bytes = 0;
  std::pair<std::int64_t, std::string_view> largest_partition;  // its `bookie_bytes` and its name
};

using BytesByPartition = std::map<std::string_view, std::int64_t>;

// Returns what retention keeps in tiered storage. It lacks the partitions that keep less than detect.held_min_bytes.
BytesByPartition offloaded_by_partition(const results::Evaluation& evaluation) {
  BytesByPartition bytes;
  for (const auto& finding : evaluation.findings) {
    if (finding.rule == "held_without_cursor" && finding.cause == "retention")
      bytes[finding.topic.value()] = finding.evidence.get<std::int64_t>("offloaded_bytes").value_or(0);
  }
  return bytes;
}

std::map<std::string, PolicyScope> policy_scopes(const Situation& situation, const std::string& ns,
                                                 const BytesByPartition& offloaded) {
  std::map<std::string, PolicyScope> scopes;
  model::TopicView view;
  view.ns = ns;
  situation.evaluation.for_each_topic(ns, [&](std::string_view name, const results::TopicTotals& totals) {
    view.name = name;
    const auto retained = totals.stored[results::StorageCause::kRetention];
    const auto policy = model::retention_of(situation.snapshot, view);
    if (!policy.value) return;
    auto& scope =
        scopes[policy.source == model::PolicySource::kTopic ? std::string(model::without_partition(name)) : ns];
    scope.policy = policy;
    scope.bookie_bytes += retained;
    scope.disk_bytes += disk_bytes(totals, retained);
    if (offloaded.contains(name)) scope.offloaded_bytes += offloaded.at(name);
    scope.largest_partition = std::max(scope.largest_partition, {retained, name});
  });
  std::erase_if(scopes, [](const auto& entry) { return entry.second.bookie_bytes == 0; });
  return scopes;
}

// Such as "7d, unlimited size, set on the namespace".
std::string policy_text(const model::Policy<model::Retention>& policy) {
  const auto [minutes, megabytes] = *policy.value;
  const std::chrono::minutes time{std::min<std::int64_t>(minutes, INT32_MAX)};
  return fmt::format("{}, {}, set on the {}", minutes < 0 ? "unlimited time" : format_duration(time),
                     megabytes < 0 ? "unlimited size" : fmt::format("{} MiB", megabytes),
                     model::name_of(policy.source));
}

Action retention_action(const Situation& situation, const std::string& name, const PolicyScope& scope) {
  const auto kept = format_stored_bytes(scope.bookie_bytes + scope.offloaded_bytes, scope.offloaded_bytes);
  const Subject subject{.object = short_topic_name(name),
                        .detail = fmt::format("({}), which keeps about {}", policy_text(scope.policy), kept),
                        .target = std::string(model::without_partition(scope.largest_partition.second))};
  ActionSize size{scope.disk_bytes};
  // On disks that are known to have room, intended retention must not rank above a leak.
  if (disks_have_room(situation.evaluation)) size.frees_bytes = 0;
  return make_action(steps::kInspectRetention, subject, size, situation.invocation);
}

}  // namespace

void add_retention_actions(const Situation& situation, std::vector<Action>& out) {
  const auto& storage = situation.evaluation.storage;
  const auto retained = [](const results::StorageShare& ns) { return ns.stored[results::StorageCause::kRetention]; };
  if (is_minor(storage.stored[results::StorageCause::kRetention], storage.stored.total())) return;
  std::vector<results::StorageShare> largest(std::min(storage.namespaces.size(), kMaxActions));
  std::ranges::partial_sort_copy(storage.namespaces, largest, std::greater{}, retained, retained);
  const auto offloaded = offloaded_by_partition(situation.evaluation);
  for (const auto& ns : largest) {
    for (const auto& [name, scope] : policy_scopes(situation, ns.name, offloaded))
      out.push_back(retention_action(situation, name, scope));
  }
}

}  // namespace tidemark::report
