// Reports replicator cursors for clusters that the namespace no longer replicates to. A replicator that was connected
// within the last day is assumed to come from a topic-level replication policy, which Tidemark does not fetch.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "detector/constants.h"
#include "detector/rules/rule.h"

namespace tidemark::detector::rules::leftover_replicator {
namespace {

// Returns the remote cluster in a replicator's cursor name, or an empty string for a shadow topic replicator.
std::string_view parse_remote_cluster(std::string_view cursor, std::string_view prefix) {
  const bool to_cluster = cursor.starts_with(std::string(prefix) + '.');
  return to_cluster ? cursor.substr(prefix.size() + 1) : std::string_view{};
}

// Returns true if the broker still runs the replicator and it was connected within the last day.
bool may_reconnect(const CursorContext& context) {
  if (!context.cursor.connected) return false;
  const auto since = context.history.dispatch.disconnected_since_ms;
  return *context.cursor.connected || !since || context.now - *since < kOneDay.count();
}

void check(const TopicContext& c, RuleOutput& out) {
  if (std::ranges::count(c.verdicts, model::CursorKind::kReplicator, &model::CursorVerdict::kind) == 0) return;
  const auto ns = c.snapshot.namespaces.find(c.topic.ns);
  if (c.topic.system || ns == c.snapshot.namespaces.end() || ns->second.replication_clusters.empty()) return;
  const auto& clusters = ns->second.replication_clusters;
  for (const auto& context : c.cursors) {
    const auto& cursor = context.cursor;
    if (cursor.kind != model::CursorKind::kReplicator || may_reconnect(context)) continue;
    // Skip a replicator that appeared after the namespace policies were fetched: they may not list its remote cluster
    // yet.
    if (!is_at_or_before(context.history.position.first_read_ms, ns->second.policies_at_ms)) continue;
    const auto cluster = parse_remote_cluster(cursor.name, c.snapshot.defaults.cursor_names.replicator_prefix);
    if (cluster.empty() || std::find(clusters.begin(), clusters.end(), cluster) != clusters.end()) continue;
    auto& finding = out.add_cursor(c.topic, cursor);
    finding.summary =
        fmt::format("Replicator cursor remains although the namespace no longer replicates to cluster {}.", cluster);
    finding.details = {{"cluster", std::string(cluster)},
                       {"replication_clusters", fmt::format("{}", fmt::join(clusters, ", "))}};
    finding.pinned_bytes = context.pin.bytes.value_or(0);
    finding.details.add_if_known("pinned_bytes", context.pin.bytes);
  }
}

}  // namespace

extern constexpr Rule kRule{
    .id = model::RuleId::kLeftoverReplicator,
    .level = model::Level::kCursor,
    .severity = model::Severity::kWarning,
    .reads_internal_stats = true,
    .description = "A replicator cursor remains for a cluster that the namespace no longer replicates to.",
    .needs = "One poll, or a day if the broker still runs the replicator.",
    .remedy =
        "Confirm that no topic policy replicates to that cluster, then unload and load the topic so that the broker "
        "deletes the cursor.",
    .check_topic = check,
};

}  // namespace tidemark::detector::rules::leftover_replicator
