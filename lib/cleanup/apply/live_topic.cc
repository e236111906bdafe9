#include "cleanup/apply/live_topic.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <thread>
#include <utility>

#include "inventory/topics/assemble.h"
#include "model/lookup.h"
#include "model/names.h"
#include "pulsar/cluster_responses.h"
#include "pulsar/paths.h"
#include "report/logical.h"

namespace tidemark::cleanup {
namespace {

Result<pulsar::InternalStats> read_internal_stats(AdminApi& api, const std::string& topic) {
  for (int retries = pulsar::kIncompleteStatsRetries;; --retries) {
    auto stats = api.read(pulsar::internal_stats_path(topic), pulsar::decode_internal_stats);
    if (stats || stats.error().code() != Errc::kTruncated || retries == 0) return stats;
    std::this_thread::sleep_for(pulsar::kIncompleteStatsRetryDelay);
  }
}

// Merges the responses of one partition. `internal` and `stats` are null if only the metadata has been read.
std::shared_ptr<const model::TopicView> merged_view(const std::string& name, const std::string& shadow_source,
                                                    const model::CursorNames& cursor_names,
                                                    const pulsar::InternalInfo& stored,
                                                    const pulsar::InternalStats* internal,
                                                    const pulsar::TopicStats* stats) {
  inventory::AssembleContext context;
  context.now = SystemClock{}.now();
  context.cursor_names = cursor_names;
  const auto parts = model::parse_topic(name).value();
  inventory::TopicCacheEntry entry;
  entry.name = name;
  entry.ns = parts.ns;
  entry.system = model::is_system_topic(parts);
  entry.mutable_rare().parent_shadow_source = shadow_source;
  entry.ingest_info(stored, context.now - 1);  // older, so that the statistics take precedence
  if (internal != nullptr) entry.ingest_internal(*internal, context.now);
  if (stats != nullptr) entry.ingest_stats(*stats, context.now);
  return inventory::assemble(entry, context);
}

// Pulsar's clients add the property REAL_TOPIC to every message that they send to a dead-letter or retry topic. Nothing
// else identifies such a topic if it has a custom name and no producer.
Result<bool> newest_message_is_dead_letter(AdminApi& api, const std::string& topic,
                                           const pulsar::InternalStats& internal) {
  if (internal.entries == 0) return false;
  auto newest = internal.last_confirmed.value_or(model::Position{});
  if (newest.entry_id < 0) {
    for (const auto& ledger : internal.ledgers) {
      if (ledger.entries > 0) newest = {ledger.id, *ledger.entries - 1};
    }
  }
  const auto reply =
      api.get(pulsar::topic_resource_path(topic, fmt::format("ledger/{}/entry/{}", newest.ledger_id, newest.entry_id)));
  if (reply.status == 404) return false;
  if (!reply.ok())
    return reply.error.at("cannot check for dead letters (`plan --include dead-letter` omits this check)");
  // The properties of a batched message are in the body.
  return (reply.message_headers + reply.body).find("REAL_TOPIC") != std::string::npos;
}

}  // namespace

Result<LiveTopic> LiveTopic::read(ClusterReader& cluster, const std::vector<const PlannedRemoval*>& removals) {
  LiveTopic live(cluster);
  const auto& topic = removals.front()->topic;
  std::set<std::string> names;
  for (const auto* removal : removals) {
    for (const auto& cursor : removal->cursors) names.insert(cursor.topic);
  }
  if (names != std::set{topic}) {
    // The plan may have been edited, and partitions may have been added since it was written.
    const auto reply = cluster.api().get(pulsar::partitions_path(topic));
    if (reply.status != 404) {
      if (!reply.ok()) return reply.error;
      const auto metadata = pulsar::decode_partitions(reply.body);
      if (!metadata) return metadata.error();
      live.shadow_source_ = metadata->shadow_source;
      for (int i = 0; i < metadata->partitions; ++i) names.insert(fmt::format("{}-partition-{}", topic, i));
    }
  }
  for (const auto& name : names) {
    auto stored = cluster.metadata(name);
    if (!stored) return stored.error();
    if (!*stored) continue;
    auto& partition = live.partitions_[name];
    partition.stored = std::move(**stored);
    partition.view = merged_view(name, live.shadow_source_, live.policies_.defaults.cursor_names, partition.stored,
                                 nullptr, nullptr);
  }
  if (live.partitions_.empty()) return live;
  if (const auto done = live.read_policies(topic); !done) return done.error();
  return live;
}

Result<void> LiveTopic::read_policies(const std::string& topic) {
  const std::string ns(report::location_of(topic).ns);
  const auto reply = api_->get(pulsar::policies_path(ns));
  const bool exists = reply.status != 404 && reply.status != 412;
  // The namespace of a topic with a slash in its name usually does not exist. The topic then cannot have policies, and
  // Pulsar 3.0 responds to a request for them with HTTP 500 after 15 seconds.
  if (!exists && has_three_parts(ns)) return {};
  if (exists) {
    if (!reply.ok()) return reply.error;
    auto inherited = pulsar::decode_policies(reply.body);
    if (!inherited) return inherited.error();
    policies_.namespaces[ns] = std::move(*inherited);
  }
  const auto is_source = has_shadow_topics(*api_, topic);
  if (!is_source) return is_source.error();
  is_shadow_source_ = *is_source;
  // Request the global topic policy too, because the applied policy ignores it. A failure is not an error, because the
  // policy affects only the predicted size.
  using pulsar::PolicyQuery;
  constexpr auto kRetention = pulsar::Endpoint::kTopicRetention;
  auto& own = policies_.topic_policies[topic];
  for (const auto query : {PolicyQuery::kLocal, PolicyQuery::kGlobal, PolicyQuery::kApplied}) {
    const auto policy = api_->get(pulsar::topic_policy_path(topic, kRetention, query));
    if (policy.status == 404 || policy.status == 405) break;  // topic-level policies are disabled
    own.retention_unknown = !policy.ok() || !pulsar::decode_topic_policy(kRetention, policy.body, own);
    if (own.retention || own.retention_unknown) break;
  }
  return {};
}

Result<void> LiveTopic::refresh(const std::string& name, bool read_message) {
  auto& partition = partitions_.at(name);
  const auto internal = read_internal_stats(*api_, name);
  if (!internal) return internal.error();
  if (read_message && !partition.holds_dead_letters) {
    const auto found = newest_message_is_dead_letter(*api_, name, *internal);
    if (!found) return found.error();
    partition.holds_dead_letters = *found;
  }
  // Read the consumers last, as close to the removal as possible.
  const auto stats = api_->read(pulsar::stats_path(name), pulsar::decode_topic_stats);
  if (!stats) return stats.error();
  partition.view =
      merged_view(name, shadow_source_, policies_.defaults.cursor_names, partition.stored, &*internal, &*stats);
  return {};
}

const model::CursorView* LiveTopic::find(const std::string& partition, std::string_view subscription) const {
  const auto found = partitions_.find(partition);
  return found == partitions_.end() ? nullptr : model::find_cursor(*found->second.view, subscription);
}

model::Snapshot LiveTopic::snapshot() const {
  auto result = policies_;
  result.at_ms = SystemClock{}.now();
  for (const auto& [name, partition] : partitions_) result.topics.push_back(partition.view);
  return result;
}

}  // namespace tidemark::cleanup
