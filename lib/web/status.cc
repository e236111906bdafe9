// GET /api/v1/status
#include <algorithm>
#include <chrono>

#include "web/endpoints.h"
#include "web/json_values.h"
#include "web/monitoring_problems.h"
#include "web/page_cache.h"

namespace tidemark::web {
namespace {

void write_problems(JsonWriter& json, const PublishedCluster& cluster, bool is_overdue,
                    const monitor::CredentialPaths& hidden) {
  const auto& poll = cluster.result;
  auto errors = poll.details->errors;
  if (!cluster.state_file_error.empty())
    errors.insert(errors.begin(),
                  {cluster.state_file_error, cluster.state_file_error_since_ms.value_or(poll.snapshot->at_ms),
                   poll.snapshot->at_ms});
  json.objects("brokers", poll.snapshot->brokers, [&](const model::BrokerView& broker) {
    json.member("name", broker.name);
    json.member("reachable", broker.reachable);
    json.member("partial", broker.partial);
    json.member("topics", broker.topics);
    json.member("problem", or_null(hidden.hide_in(broker.problem)));
  });
  json.objects("errors", errors, [&](const monitor::RecentError& error) {
    json.member("message", hidden.hide_in(error.message));
    json.member("first_ms", error.first_ms);
    json.member("last_ms", error.last_ms);
    json.member("active", error.last_ms == poll.snapshot->at_ms);
  });
  json.objects("problems", list_monitoring_problems(cluster, is_overdue), [&](MonitoringProblem problem) {
    for (std::string& line : problem.details) line = hidden.hide_in(std::move(line));
    json.member("kind", name_of(problem.kind));
    json.member("summary", problem.summary);
    json.values("details", problem.details);
    json.member("remedy", problem.remedy);
  });
}

// True if the latest poll ended more than three poll intervals ago, or three times its duration if that is longer.
bool is_next_poll_overdue(const PublishedCluster& cluster, const Clock& clock) {
  constexpr int kPeriodsUntilOverdue = 3;
  const Duration period = std::max(cluster.result.snapshot->interval, cluster.result.took);
  return Duration{clock.steady() - cluster.poll_end_ms} > kPeriodsUntilOverdue * period;
}

void write_poll(JsonWriter& json, const PublishedCluster& cluster, const Clock& clock, Audience audience,
                const monitor::CredentialPaths& paths) {
  using Seconds = std::chrono::duration<double>;
  const auto& poll = cluster.result;
  const auto& snapshot = *poll.snapshot;
  const bool is_overdue = is_next_poll_overdue(cluster, clock);
  json.member("at_ms", snapshot.at_ms);
  json.member("duration_seconds", Seconds(poll.took).count());
  json.member("interval_seconds", Seconds(snapshot.interval).count());
  json.member("stale", is_overdue || !poll.any_broker_responded());
  json.member("reached_ms", snapshot.reached_ms);
  json.member("name_may_change", !cluster.has_configured_name && !snapshot.reached_ms);
  json.member("pulsar_version", or_null(snapshot.version));
  json.object("shard", [&] {
    json.member("index", snapshot.shard.index);
    json.member("count", snapshot.shard.count);
  });
  json.values("not_monitored", snapshot.scope_notes);
  json.object("access", [&] {
    json.member("mode", name_of(poll.access));
    json.member("description", poll.details->access_description);
    std::vector<std::string> not_visible = poll.details->not_visible;
    if (audience == Audience::kAnyone) not_visible.emplace_back(kWithheldConsumerFields);
    json.values("not_visible", not_visible);
  });
  json.object("coverage", [&] {
    json.member("listed", poll.evaluation->coverage.listed);
    json.member("evaluated", poll.evaluation->coverage.evaluated);
    json.member("unknown", poll.evaluation->coverage.unknown);
  });
  json.member("inspection_queue_length", snapshot.inspection_queue_length);
  json.member("pending_topics", poll.evaluation->totals().topics.pending);
  json.member("pending_time_left_ms", snapshot.pending_time_left_ms);
  json.member("untracked_topics", snapshot.untracked.topics);
  json.member("untracked_subscriptions", snapshot.untracked.subscriptions);
  write_problems(json, cluster, is_overdue, audience == Audience::kAnyone ? paths : monitor::CredentialPaths());
}

}  // namespace

http::ServerResponse get_status(std::span<const PublishedCluster> clusters, const std::vector<std::string>& pending,
                                const Clock& clock, Audience audience, const monitor::CredentialPaths& paths) {
  std::vector<std::pair<std::string_view, const PublishedCluster*>> configured;
  for (const auto& name : pending) configured.emplace_back(name, nullptr);
  for (std::size_t i = 0; i < clusters.size(); ++i) {
    const auto position = static_cast<std::ptrdiff_t>(i + clusters[i].pending_before);
    configured.emplace(configured.begin() + position, clusters[i].result.snapshot->cluster, &clusters[i]);
  }
  return json_response(formats::json_object([&](JsonWriter& json) {
    json.member("version", TIDEMARK_VERSION);
    json.member("now_ms", clock.now());
    json.objects("clusters", configured, [&](const auto& entry) {
      json.member("name", entry.first);
      json.object_or_null("poll", entry.second, [&] { write_poll(json, *entry.second, clock, audience, paths); });
    });
  }));
}

}  // namespace tidemark::web
