#include "cleanup/apply/cluster_reader.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <utility>

#include "cleanup/namespace_properties.h"
#include "model/version.h"
#include "pulsar/cluster_responses.h"
#include "pulsar/internal_stats.h"
#include "pulsar/paths.h"

namespace tidemark::cleanup {
namespace {

std::string change_events_of(const std::string& ns) { return "persistent://" + ns + "/__change_events"; }

}  // namespace

Result<void> ClusterReader::read_broker_settings() {
  // Test the URL and the credentials by requesting the cluster list and the version. Only one of them must succeed,
  // because Pulsar 5 denies the cluster list to a tenant admin. The names in the list are not used to identify this
  // cluster, because they include its replication peers.
  const auto clusters = api_.read(pulsar::fixed_path(pulsar::Endpoint::kClusters), pulsar::decode_string_list);
  const Reply version = api_.get(pulsar::fixed_path(pulsar::Endpoint::kVersion));
  if (version.ok()) settings_.version = pulsar::decode_version(version.body);
  if (!clusters && !model::parse_version(settings_.version)) return clusters.error();
  if (!version.ok() && !version.is_not_offered()) return version.error;

  // The guards need the cluster's name, the names of internal cursors and the default policies. A tenant admin may not
  // read them here, and relies on each topic's creation time and applied policies instead.
  const Reply configuration = api_.get(pulsar::fixed_path(pulsar::Endpoint::kRuntimeConfiguration));
  if (configuration.is_not_offered()) return {};
  if (!configuration.ok()) return configuration.error;
  Result<model::BrokerDefaults> defaults = pulsar::decode_runtime_configuration(configuration.body);
  if (!defaults) return defaults.error();
  settings_.defaults = std::move(*defaults);
  return {};
}

Result<void> ClusterReader::connect(const plan::Plan& plan, const NamespaceSelection& namespaces) {
  if (auto read = read_broker_settings(); !read) return read;
  for (const plan::PlannedRemoval* removal : plan.removals()) functions_.add_tenant_of(removal->topic);
  const auto& name = settings_.defaults.cluster;
  const bool names_known = !name.empty() && !plan.cluster.empty();
  if (names_known && name != plan.cluster) {
    return Error{
        Errc::kConfig,
        fmt::format(
            "the plan was written for cluster '{}', but this is cluster '{}'. Pass the right --url or --config.",
            plan.cluster, name)};
  }
  return verify_cluster_by_topic_creation(plan, namespaces, names_known);
}

// Verifies that this is the plan's cluster by finding one planned topic with the same creation time, to the
// millisecond. The cluster name is not enough: a tenant admin cannot read it, and clusters often share a default name.
Result<void> ClusterReader::verify_cluster_by_topic_creation(const plan::Plan& plan,
                                                             const NamespaceSelection& namespaces, bool name_matches) {
  std::set<std::string_view> seen;
  std::optional<Error> verification_error;
  for (const auto* removal : plan.removals()) {
    const auto& cursor = removal->cursors.front();
    if (!namespaces.contains(model::namespace_of(cursor.topic)) || !seen.insert(cursor.topic).second) continue;
    if (!cursor.topic_created_ms) {
      if (!name_matches)
        verification_error =
            Error{Errc::kConfig,
                  "cannot verify that the plan was written for this cluster. Write and apply it with super-user "
                  "credentials."};
      continue;
    }
    const auto stored = read_creation_times(cursor.topic);
    if (!stored) verification_error = stored.error();
    if (!stored || stored->empty()) continue;
    if (std::ranges::count(*stored, cursor.topic_created_ms) > 0) {
      is_proven_plan_cluster_ = true;
      return {};
    }
    verification_error =
        Error{Errc::kConfig,
              "the plan was written for another cluster: " + cursor.topic +
                  " has a different creation time here. Pass the right --url or --config, or write a new plan."};
  }
  if (verification_error) return *verification_error;
  return {};
}

// Returns the topic's creation time, or one time per segment for a scalable topic. Empty if the topic does not exist.
Result<std::vector<OptionalTime>> ClusterReader::read_creation_times(const std::string& topic) {
  std::vector<OptionalTime> times;
  if (model::is_scalable(topic)) {
    const auto layout = read_segment_layout(topic);
    if (!layout) return layout.error();
    for (const auto& segment : *layout) times.push_back(segment.created_ms);
    return times;
  }
  const auto stored = read_topic_metadata(topic);
  if (!stored) return stored.error();
  if (*stored) times.push_back((*stored)->created_ms);
  return times;
}

Result<std::vector<pulsar::Segment>> ClusterReader::read_segment_layout(const std::string& topic) {
  const auto reply = api_.get(pulsar::topic_path(topic, pulsar::Endpoint::kSegmentLayout));
  if (reply.is_not_found_by_pulsar) return std::vector<pulsar::Segment>();
  if (!reply.ok()) return reply.error;
  return pulsar::decode_segment_layout(reply.body);
}

void ClusterReader::remember_closed_cursors(const std::string& topic, const pulsar::InternalInfo& stored) {
  for (const pulsar::InfoCursor& cursor : stored.cursors) {
    if (cursor.cursor_ledger == -1) closed_cursors_.try_emplace({topic, cursor.name}, cursor);
  }
}

// A cursor that is closed again keeps its new metadata, which shows that the topic was unloaded.
void ClusterReader::restore_closed_cursors(const std::string& topic, pulsar::InternalInfo& stored) const {
  for (pulsar::InfoCursor& cursor : stored.cursors) {
    const auto closed = closed_cursors_.find({topic, cursor.name});
    if (closed == closed_cursors_.end() || cursor.cursor_ledger == -1) continue;
    if (cursor.created_ms == closed->second.created_ms) cursor = closed->second;
  }
}

Result<void> ClusterReader::protect_if_used_by_function(SubscriptionOnTopic subscription,
                                                        model::ProtectionMarks& marks) {
  const Scheduler::Section section(api_.scheduler(), is_reading_functions_);
  const std::int64_t interruptions = now().interruptions;
  if (std::exchange(interruptions_before_functions_, interruptions) != interruptions) functions_.expire_cache();
  return api_.wait_for(functions_.protect_if_used_by_function(std::move(subscription), &marks));
}

Result<ClusterReader::Policies> ClusterReader::read_namespace_policies(const std::string& ns) {
  Namespace& known = namespaces_[ns];
  const Scheduler::Section section(api_.scheduler(), known.is_reading_policies);
  const Moment start = now();
  if (known.policies.freshness.is_fresh(start)) return known.policies;
  Result<std::optional<NamespacePolicies>> read = cleanup::read_namespace_policies(api_, ns);
  if (!read) return read.error();
  known.policies.view = *read ? std::make_shared<const model::NamespaceView>(std::move((*read)->view)) : nullptr;
  known.policies.freshness.record_read(start, now());
  return known.policies;
}

std::optional<Moment> ClusterReader::prove_no_topic_policies(const std::string& ns) {
  // A tenant admin cannot read the broker's defaults. Only the applied policies of each topic then show them.
  if (settings_.defaults.cluster.empty() || plan::is_three_part_namespace(ns)) return std::nullopt;
  Namespace& known = namespaces_[ns];
  const Scheduler::Section section(api_.scheduler(), known.is_reading_change_events);
  if (!known.may_have_topic_policies.has_value()) known.may_have_topic_policies = !has_unpartitioned_change_events(ns);
  const Moment start = now();
  if (!*known.may_have_topic_policies && !known.without_topic_policies.is_fresh(start)) {
    known.may_have_topic_policies = !read_lack_of_topic_policies(ns);
    known.without_topic_policies_at = start;
    known.without_topic_policies.record_read(start, now());
  }
  if (*known.may_have_topic_policies) return std::nullopt;
  return known.without_topic_policies_at;
}

bool ClusterReader::has_unpartitioned_change_events(const std::string& ns) {
  if (!topics_by_namespace_.contains(ns) && !read_topic_list(ns)) return false;
  const std::string name = change_events_of(ns);
  const std::set<std::string>& topics = topics_by_namespace_.at(ns);
  const auto is_partition = [&](const std::string& topic) {
    return topic != name && model::without_partition(topic) == name;
  };
  return topics.contains(name) && std::ranges::none_of(topics, is_partition);
}

// Pulsar stores all topic policies of a namespace in __change_events. This also reads the broker's defaults again,
// because an operator can change them while the broker runs.
bool ClusterReader::read_lack_of_topic_policies(const std::string& ns) {
  const std::array paths{pulsar::internal_stats_path(change_events_of(ns)),
                         pulsar::fixed_path(pulsar::Endpoint::kRuntimeConfiguration)};
  std::array<Reply, 2> replies;
  api_.scheduler().for_each(paths.size(), paths.size(), [&](std::size_t i) { replies.at(i) = api_.get(paths.at(i)); });
  if (!std::ranges::all_of(replies, &Reply::ok)) return false;
  const Result<pulsar::InternalStats> stats = pulsar::decode_internal_stats(replies.front().body);
  Result<model::BrokerDefaults> defaults = pulsar::decode_runtime_configuration(replies.back().body);
  if (!stats || !pulsar::is_empty(*stats) || !defaults || defaults->cluster != settings_.defaults.cluster) return false;
  settings_.defaults = std::move(*defaults);
  return true;
}

Result<std::set<std::string>> ClusterReader::read_topic_list(const std::string& ns) {
  const Reply reply = api_.get(pulsar::topics_path(ns));
  if (reply.is_not_found_by_pulsar) return topics_by_namespace_[ns] = {};
  if (!reply.ok()) return reply.error;
  const auto listed = pulsar::decode_string_list(reply.body);
  if (!listed) return listed.error();
  return topics_by_namespace_[ns] = std::set<std::string>(listed->begin(), listed->end());
}

ClusterReader::TopicMetadata ClusterReader::read_topic_metadata(const std::string& topic) {
  load_change_events(std::string(model::namespace_of(topic)));
  return to_topic_metadata(topic, api_.get(pulsar::internal_info_path(topic)));
}

ClusterReader::TopicMetadata ClusterReader::try_topic_metadata(const std::string& topic) {
  return to_topic_metadata(topic, api_.get_optional(pulsar::internal_info_path(topic)));
}

// Loads the namespace's __change_events topic, by listing its subscriptions. Otherwise, on Pulsar 4, an internal-info
// request would load every topic of a bundle (see inventory::NamespaceLoads). The response is ignored, because
// __change_events may not exist.
void ClusterReader::load_change_events(const std::string& ns) {
  Namespace& known = namespaces_[ns];
  if (known.has_loaded_change_events) return;
  const Scheduler::Section section(api_.scheduler(), known.is_reading_change_events);
  if (!known.has_loaded_change_events) api_.get(pulsar::topic_resource_path(change_events_of(ns), "subscriptions"));
  known.has_loaded_change_events = true;
}

ClusterReader::TopicMetadata ClusterReader::to_topic_metadata(const std::string& topic, const Reply& reply) {
  std::optional<pulsar::InternalInfo> absent;
  if (reply.ok()) {
    auto info = pulsar::decode_internal_info(reply.body);
    if (!info) return info.error();
    restore_closed_cursors(topic, *info);
    return std::optional(std::move(*info));
  }
  const std::string ns(model::namespace_of(topic));
  // No list has a topic with a slash in its name.
  if (plan::is_three_part_namespace(ns) && reply.is_not_found_by_pulsar) return absent;
  if (reply.status != 500 && !reply.is_not_found_by_pulsar) return reply.error;
  // Brokers also respond with HTTP 500 for a topic that does not exist. The topic list tells the two cases apart.
  const auto cached = topics_by_namespace_.find(ns);
  if (cached == topics_by_namespace_.end() || cached->second.contains(topic)) {
    const Result<std::set<std::string>> listed = read_topic_list(ns);
    if (!listed) return listed.error();
    if (listed->contains(topic) || (listed->empty() && plan::is_three_part_namespace(ns))) {
      topics_by_namespace_.erase(ns);
      return reply.error;
    }
  }
  return absent;
}

}  // namespace tidemark::cleanup
