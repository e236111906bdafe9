#include "cleanup/apply/live_topic.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <ranges>
#include <set>
#include <utility>

#include "base/manual.h"
#include "base/rounded.h"
#include "base/text/metrics_reader.h"
#include "model/names.h"
#include "model/snapshot.h"
#include "pulsar/cluster_responses.h"
#include "pulsar/paths.h"
#include "topics/assemble.h"
#include "topics/merge_segments.h"

namespace tidemark::cleanup {
namespace {

Result<pulsar::InternalStats> read_internal_stats(AdminApi& api, const std::string& topic) {
  for (int retries = pulsar::kIncompleteStatsRetries;; --retries) {
    auto stats = api.read(pulsar::internal_stats_path(topic), pulsar::decode_internal_stats);
    if (stats || stats.error().code() != Errc::kTruncated || retries == 0) return stats;
    api.sleep_until(api.now() + pulsar::kIncompleteStatsRetryDelay);
  }
}

// Merges the responses of one partition. `internal` and `stats` are empty if only the metadata has been read.
std::shared_ptr<const model::TopicView> merge_partition_responses(const std::string& name,
                                                                  const std::string& shadow_source,
                                                                  const model::CursorNames& cursor_names,
                                                                  const pulsar::InternalInfo& stored,
                                                                  std::optional<pulsar::InternalStats> internal = {},
                                                                  std::optional<pulsar::TopicStats> stats = {}) {
  topics::FreshTopic topic{.name = name,
                           .parent_shadow_source = shadow_source,
                           .info = stored,
                           .internal = std::move(internal),
                           .stats = std::move(stats)};
  return topics::assemble(std::move(topic), {.now = SystemClock{}.now(), .cursor_names = cursor_names});
}

// Reads one segment of a scalable topic, and adds its broker to `owners`. If the segment is a migrated persistent
// topic, also reads that topic's stats, which add activity times and subscription properties.
Result<std::shared_ptr<const model::TopicView>> read_segment(AdminApi& api, const std::string& topic,
                                                             const pulsar::Segment& segment,
                                                             std::set<std::string>& owners) {
  const TimeMs now = SystemClock{}.now();
  const auto decode = [&](std::string_view body) {
    owners.insert(pulsar::decode_owner_broker(body));
    return pulsar::decode_broker_stats_topic("segment", body);
  };
  auto summary = api.read(pulsar::segment_stats_path(topic, segment.id), decode);
  if (!summary) return summary.error();
  topics::FreshTopic responses{.broker_stats = std::move(*summary)};
  if (!segment.legacy_topic.empty()) {
    auto stats = api.read(pulsar::stats_path(segment.legacy_topic), pulsar::decode_topic_stats);
    if (!stats) return stats.error();
    responses.stats = std::move(*stats);
  }
  return topics::assemble(std::move(responses), {.now = now});
}

// Sets `flow_ms` on the cursors of a scalable topic: the time when a consumer last requested messages. Only the
// broker's /metrics page reports that time for segments.
Result<void> add_flow_times(AdminApi& api, const std::string& broker, model::TopicView& topic) {
  const Result<std::string> text = api.broker_metric(broker, "pulsar_subscription_last_consumed_flow_timestamp{");
  if (!text) return text.error().at("cannot check when a consumer was last connected");
  formats::MetricsReader reader(*text);
  while (const auto sample = reader.next()) {
    const auto segment = model::parse_segment(formats::find_label_value(sample->labels, "topic").value_or(""));
    const auto cursor =
        std::ranges::find(topic.cursors, formats::find_label_value(sample->labels, "subscription").value_or(""),
                          &model::CursorView::name);
    if (!segment || segment->topic != topic.name || cursor == topic.cursors.end() || !(sample->value > 0)) continue;
    const auto own = std::ranges::find(cursor->segments, segment->id, &model::SegmentCursor::segment);
    if (own == cursor->segments.end()) continue;
    own->flow_ms = later_of(own->flow_ms, from_reported_ms(rounded(sample->value)));
    cursor->flow_ms = later_of(cursor->flow_ms, own->flow_ms);
  }
  return {};
}

}  // namespace

Result<LiveTopic> LiveTopic::read(ClusterReader& cluster, const plan::Removals& removals) {
  Result<LiveTopic> live = read_metadata(cluster, removals);
  if (!live) return live;
  if (const Result<void> read = live->refresh_policies(); !read) return read.error();
  return live;
}

Result<LiveTopic> LiveTopic::read_metadata(ClusterReader& cluster, const plan::Removals& removals) {
  LiveTopic live(cluster);
  const auto& topic = live.topic_ = removals.front()->topic;
  std::set<std::string> names;
  for (const auto* removal : removals) {
    live.subscriptions_.insert(removal->subscription);
    for (const auto& cursor : removal->cursors) {
      names.insert(cursor.topic);
      if (!cursor.unloaded) live.loaded_in_plan_.insert(cursor.topic);
    }
  }
  if (model::is_scalable(topic)) {
    if (const auto done = live.refresh_segments(); !done) return done.error();
    names.clear();
  } else if (names != std::set{topic}) {
    // Ask the broker for the partitions, because the plan may have been edited, or partitions added since it was
    // written.
    const auto reply = cluster.api().get(pulsar::partitions_path(topic));
    if (!reply.is_not_found_by_pulsar) {
      if (!reply.ok()) return reply.error;
      const auto metadata = pulsar::decode_partitions(reply.body);
      if (!metadata) return metadata.error();
      live.shadow_source_ = metadata->shadow_source;
      for (int i = 0; i < metadata->partitions; ++i) names.insert(fmt::format("{}-partition-{}", topic, i));
    }
  }
  const std::vector<std::string> ordered(names.begin(), names.end());
  const auto read_partition = [&](std::size_t i) -> Result<void> {
    ClusterReader::TopicMetadata stored = cluster.read_topic_metadata(ordered[i]);
    if (!stored) return stored.error();
    if (*stored) live.add_partition(ordered[i], std::move(**stored));
    return {};
  };
  const Result<void> read = cluster.api().scheduler().try_each(ordered.size(), kPartitionsAtOnce, read_partition);
  if (!read) return read.error();
  return live;
}

LiveTopic LiveTopic::of_partition(ClusterReader& cluster, const std::string& name, pulsar::InternalInfo stored) {
  LiveTopic live(cluster);
  live.topic_ = model::without_partition(name);
  live.add_partition(name, std::move(stored));
  return live;
}

void LiveTopic::add_partition(const std::string& name, pulsar::InternalInfo stored) {
  Partition& partition = partitions_[name];
  partition.stored = std::move(stored);
  partition.view = merge_partition_responses(name, shadow_source_, policies_.defaults.cursor_names, partition.stored);
  marks_.add(*partition.view);
}

bool LiveTopic::has_fresh_policies() const {
  const Moment now = cluster_->now();
  return topic_policies_.is_fresh(now) && namespace_policies_.is_fresh(now);
}

Result<void> LiveTopic::refresh_policies() {
  if (partitions_.empty()) return {};
  if (Result<void> read = refresh_namespace_policies(); !read) return read;
  return refresh_topic_policies();
}

Result<void> LiveTopic::refresh_namespace_policies() {
  const std::string ns(model::namespace_of(topic_));
  const Result<ClusterReader::Policies> read = cluster_->read_namespace_policies(ns);
  if (!read) return read.error();
  has_namespace_ = read->view != nullptr;
  if (const std::string outer(two_part_namespace_of(topic_)); outer != ns) {
    // A topic with a slash in its name has its keeps in the namespace of two parts. A V1 topic has no such namespace.
    const Result<ClusterReader::Policies> keeps = cluster_->read_namespace_policies(outer);
    if (!keeps) return keeps.error();
    namespaces_[outer] = keeps->view;
  } else if (!has_namespace_) {
    return Error{Errc::kHttpStatus, "the broker has the topic, but not its namespace " + ns};
  }
  namespaces_[ns] = read->view;
  namespace_policies_ = read->freshness;
  return {};
}

Result<void> LiveTopic::refresh_topic_policies() {
  Moment start = cluster_->now();
  if (topic_policies_.is_fresh(start)) return {};
  if (const std::optional<Moment> proven =
          cluster_->prove_no_topic_policies(std::string(model::namespace_of(topic_)))) {
    policies_.defaults = cluster_->settings().defaults;
    policies_.topic_policies.clear();
    topic_policies_.record_read(*proven, *proven);
    return {};
  }
  start = cluster_->now();
  if (Result<void> read = read_topic_policies(); !read) return read;
  topic_policies_.record_read(start, cluster_->now());
  return {};
}

Result<void> LiveTopic::read_topic_policies() {
  // The namespace of a topic with a slash in its name usually does not exist. The topic then cannot have policies, and
  // Pulsar 3.0 responds to a request for them with HTTP 500 after 15 seconds.
  if (!has_namespace_) return {};
  auto& api = cluster_->api();
  // Pulsar has no endpoint for the policies of a scalable topic, only for those of the topic it was migrated from.
  const auto& view = *partitions_.begin()->second.view;
  if (view.scalable && view.migrated_from.empty()) return {};
  const auto& name = view.scalable ? view.migrated_from : topic_;
  auto& own = policies_.topic_policies[name] = {};
  // The retention decides whether a connected reader would lose messages, and the backlog quota whether an eviction can
  // have moved a cursor.
  constexpr std::array kEndpoints{pulsar::Endpoint::kTopicRetention, pulsar::Endpoint::kTopicQuotas};
  constexpr std::size_t kReads = kEndpoints.size() + 1;
  return api.scheduler().try_each(kReads, kReads, [&](std::size_t i) {
    if (i < kEndpoints.size()) return api.wait_for(read_topic_policy(api.async_get(), name, kEndpoints.at(i), &own));
    return api.wait_for(read_protecting_policies(api.async_get(), name, &marks_, &own));
  });
}

Result<void> LiveTopic::refresh_segments() {
  auto layout = cluster_->read_segment_layout(topic_);
  if (!layout) return layout.error();
  std::vector<topics::SegmentView> parts;
  std::set<std::string> owners;
  for (const auto& segment : *layout) {
    auto view = read_segment(cluster_->api(), topic_, segment, owners);
    if (!view) return view.error();
    parts.push_back({segment, std::move(*view)});
  }
  auto view = topics::merge_segments(topic_, parts);
  const auto had_consumer = [&](const model::CursorView& cursor) {
    return subscriptions_.contains(cursor.name) &&
           std::ranges::any_of(cursor.segments, &model::SegmentCursor::had_consumer);
  };
  if (std::ranges::any_of(view.cursors, had_consumer)) {
    for (const auto& owner : owners) {
      if (auto added = add_flow_times(cluster_->api(), owner, view); !added) return added;
    }
  }
  // Read the whole topic's consumers once more, as close to the removal as possible. On a scalable topic, the broker
  // does not refuse to delete a subscription with a connected stream consumer: it deletes the cursors of all segments
  // except those being read.
  const auto stats = parts.empty() ? pulsar::TopicStats{}
                                   : cluster_->api().read(pulsar::stats_path(topic_), pulsar::decode_topic_stats);
  if (!stats) return stats.error();
  for (auto& cursor : view.cursors) {
    const auto found = std::ranges::find(stats->subscriptions, cursor.name, &pulsar::StatsSubscription::name);
    if (found != stats->subscriptions.end())
      cursor.consumers = std::max(cursor.consumers.value_or(0), static_cast<int>(found->consumers.size()));
  }
  auto& partition = partitions_[topic_];
  partition.view = std::make_shared<const model::TopicView>(std::move(view));
  marks_.add(*partition.view);
  partition.segments = std::move(*layout);
  partition.has_statistics = true;
  partition.sample = plan::MessageSample{.obstacle = "the admin API does not return the messages of a scalable topic"};
  return {};
}

Result<void> LiveTopic::sample(const std::vector<std::string>& names) {
  std::vector<std::string> unsampled = names;
  std::erase_if(unsampled, [&](const std::string& name) { return partitions_.at(name).sample.has_value(); });
  return cluster_->api().scheduler().try_each(unsampled.size(), kPartitionsAtOnce,
                                              [&](std::size_t i) { return sample_partition(unsampled[i]); });
}

Result<void> LiveTopic::sample_partition(const std::string& name) {
  Partition& partition = partitions_.at(name);
  AdminApi& api = cluster_->api();
  std::shared_ptr<const model::TopicView> positions = partition.view;
  if (!partition.has_statistics) {
    const Result<pulsar::InternalStats> internal = read_internal_stats(api, name);
    if (!internal) return internal.error();
    positions =
        merge_partition_responses(name, shadow_source_, policies_.defaults.cursor_names, partition.stored, *internal);
  }
  model::Position from = positions->last_confirmed.value_or(model::Position{});
  for (const model::CursorView& cursor : positions->cursors) {
    if (subscriptions_.contains(cursor.name)) from = std::min(from, cursor.mark_delete.value_or(from));
  }
  const Result<plan::MessageSample> found = api.wait_for(sample_messages(
      api.async_get(), positions.get(), from, policies_.version, &marks_, &cluster_->inspected_entries()));
  if (!found)
    return found.error().at("cannot check for dead letters and delayed messages (see " +
                            manual_page("docs/cleanup-checks.md") + " if this persists)");
  partition.sample = *found;
  if (partition.has_statistics) plan::add_counted_delayed_messages(*partition.view, *partition.sample);
  return {};
}

Result<void> LiveTopic::refresh(const std::string& name) {
  if (Result<void> sampled = sample({name}); !sampled) return sampled;
  return refresh_partition(name);
}

Result<void> LiveTopic::refresh_cursors(const std::vector<std::string>& names) {
  return cluster_->api().scheduler().try_each(names.size(), kPartitionsAtOnce,
                                              [&](std::size_t i) { return refresh_partition(names[i]); });
}

Result<void> LiveTopic::refresh_partition(const std::string& name) {
  if (model::is_scalable(name)) return refresh_segments();
  const Result<pulsar::InternalStats> internal = read_internal_stats(cluster_->api(), name);
  if (!internal) return internal.error();
  // Read the consumers last, as close to the removal as possible.
  const Result<pulsar::TopicStats> stats = cluster_->api().read(pulsar::stats_path(name), pulsar::decode_topic_stats);
  if (!stats) return stats.error();
  Partition& partition = partitions_.at(name);
  partition.view = merge_partition_responses(name, shadow_source_, policies_.defaults.cursor_names, partition.stored,
                                             *internal, *stats);
  partition.has_statistics = true;
  marks_.add(*partition.view);
  if (partition.sample) plan::add_counted_delayed_messages(*partition.view, *partition.sample);
  return {};
}

Result<void> LiveTopic::check_functions(const std::string& subscription) {
  SubscriptionOnTopic checked{subscription, topic_, {}};
  for (const auto& [name, partition] : partitions_) checked.partitions.push_back(name);
  return cluster_->protect_if_used_by_function(std::move(checked), marks_);
}

std::vector<std::string> LiveTopic::partition_names() const {
  const auto names = std::views::keys(partitions_);
  return {names.begin(), names.end()};
}

std::vector<std::string> LiveTopic::loaded_partitions() const {
  std::vector<std::string> names;
  for (const auto& [name, partition] : partitions_) {
    if (loaded_in_plan_.contains(name) && pulsar::infer_load_state(partition.stored) == pulsar::LoadHint::kLoaded)
      names.push_back(name);
  }
  return names;
}

bool LiveTopic::has_subscription(const plan::PlannedRemoval& removal) const {
  return std::ranges::any_of(removal.cursors, [&](const plan::PlannedCursor& cursor) {
    return find(cursor.topic, removal.subscription) != nullptr;
  });
}

const model::CursorView* LiveTopic::find(const std::string& partition, std::string_view subscription) const {
  const auto found = partitions_.find(partition);
  return found == partitions_.end() ? nullptr : model::find_cursor(*found->second.view, subscription);
}

model::Snapshot LiveTopic::snapshot() const {
  auto result = policies_;
  for (const auto& [name, view] : namespaces_) result.namespaces[name] = view ? *view : model::NamespaceView{};
  // Without a namespace, the broker's defaults apply.
  if (!has_namespace_) result.namespaces[std::string(model::namespace_of(topic_))].policies_known = true;
  result.at_ms = SystemClock{}.now();
  result.protection_marks = marks_;
  return result;
}

}  // namespace tidemark::cleanup
