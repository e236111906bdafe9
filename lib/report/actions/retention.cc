// The actions for retention policies.
#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <ranges>

#include "base/units.h"
#include "cleanup/disk_estimate.h"
#include "model/policies.h"
#include "report/actions/sources.h"
#include "report/disk_space.h"
#include "report/text/display_text.h"

namespace tidemark::report {
namespace {

constexpr std::int64_t kMebibyte = 1 << 20;

// The partitions whose retention one command changes: those of a topic with its own policy, or the rest of a namespace.
struct PolicyScope {
  struct Partition {
    std::int64_t retained_bytes = 0;
    std::int64_t total_bytes = 0;
    std::int64_t copies = 1;
    std::string_view name;
  };

  // Returns the disk bytes that a size limit frees. The broker applies it to each partition, including its backlog,
  // and deletes only whole ledgers, so it can free up to one ledger less on each.
  std::int64_t freed_by(std::int64_t limit_bytes) const {
    std::int64_t bytes = 0;
    for (const auto& one : partitions)
      bytes += one.copies * std::clamp<std::int64_t>(one.total_bytes - limit_bytes, 0, one.retained_bytes);
    return bytes;
  }

  model::Policy<model::Retention> policy;
  std::int64_t quota_bytes = 0;
  std::vector<Partition> partitions;
};

std::map<std::string, PolicyScope> policy_scopes(const Situation& situation, const std::string& ns) {
  std::map<std::string, PolicyScope> scopes;
  model::TopicView view;
  view.ns = ns;
  situation.evaluation.for_each_topic(ns, [&](std::string_view name, const results::TopicTotals& totals) {
    view.name = name;
    const auto retained = totals.stored[results::StorageCause::kRetention];
    const auto policy = model::retention_of(situation.snapshot, view);
    if (retained == 0 || !policy.value) return;
    auto& scope =
        scopes[policy.source == model::PolicySource::kTopic ? std::string(model::without_partition(name)) : ns];
    scope.policy = policy;
    scope.quota_bytes = std::max(scope.quota_bytes, model::quota_of(situation.snapshot, view).limits.bytes.value_or(0));
    scope.partitions.push_back({retained, totals.stored.total(), disk_bytes(totals, 1), name});
  });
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

// The actions that are not about retention.
struct Alternatives {
  // True if the actions that each free more than `bytes` make enough room together. Freeing a quarter of the used space
  // takes even a full disk out of the range of is_disk_at_risk().
  bool suffice_without(std::int64_t bytes) const {
    std::int64_t freed = 0;
    for (const auto& action : actions) {
      if (action.size.frees_bytes > bytes) freed += *action.size.frees_bytes;
    }
    return freed > used_bytes / 4;
  }

  std::vector<Action> actions;
  std::int64_t used_bytes = 0;
};

// The limit is a size, because the age of the data is known only for the topics that were inspected. A broker's
// default cannot be changed without a restart, so a namespace policy overrides it.
Action retention_action(const Situation& situation, const std::string& name, const PolicyScope& scope,
                        const Alternatives& others) {
  const auto held = scope.freed_by(0);
  const auto& largest = *std::ranges::max_element(scope.partitions, {}, &PolicyScope::Partition::retained_bytes);
  // Keeps about a quarter. The broker rejects a limit that does not exceed the backlog quota.
  const auto megabytes = std::max(largest.retained_bytes / 4, scope.quota_bytes) / kMebibyte + 1;
  const auto frees = scope.freed_by(megabytes * kMebibyte);
  const auto& current = *scope.policy.value;
  const bool is_lower = current.megabytes < 0 || megabytes < current.megabytes;
  // A partial view can miss a larger cause, and topics that the new limit would also truncate.
  const auto& snapshot = situation.snapshot;
  const bool sees_all =
      !snapshot.filtered && snapshot.scope.is_whole_cluster() && !situation.evaluation.storage.lacks_topics();
  const bool is_useful = is_lower && frees > 0 && sees_all;
  Subject subject{short_topic_name(name), policy_text(scope.policy), name};
  const bool at_risk = is_disk_at_risk(snapshot, situation.evaluation) && !others.suffice_without(frees);
  if (is_useful && at_risk) {
    subject.detail = fmt::format("{} MiB per partition (now {})", megabytes, subject.detail);
    subject.options = fmt::format("{} set-retention\n--time {}\n--size {}M",
                                  scope.policy.source == model::PolicySource::kTopic ? "topicPolicies" : "namespaces",
                                  current.minutes < 0 ? "-1" : fmt::format("{}m", current.minutes), megabytes);
    return make_action(steps::kLowerRetention, subject, {held, frees}, situation.invocation);
  }
  subject.target = model::without_partition(largest.name);
  // On disks that are known to have room, intended retention must not rank above a leak.
  ActionSize size{held};
  if (!at_risk && cleanup::fullest_disk(situation.snapshot.bookies)) size.frees_bytes = 0;
  return make_action(steps::kInspectRetention, subject, size, situation.invocation);
}

}  // namespace

void add_retention_actions(const Situation& situation, std::vector<Action>& out) {
  const auto& storage = situation.evaluation.storage;
  const auto retained = [](const results::StorageShare& ns) { return ns.stored[results::StorageCause::kRetention]; };
  if (is_minor(storage.stored[results::StorageCause::kRetention], storage.stored.total())) return;
  std::vector<results::StorageShare> largest(std::min(storage.namespaces.size(), kMaxActions));
  std::ranges::partial_sort_copy(storage.namespaces, largest, std::greater{}, retained, retained);
  const Alternatives others{out, total_of(disk_shares(situation.evaluation))};
  for (const auto& ns : largest) {
    for (const auto& [name, scope] : policy_scopes(situation, ns.name))
      out.push_back(retention_action(situation, name, scope, others));
  }
}

}  // namespace tidemark::report
