#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <string>
#include <vector>

#include "base/units.h"
#include "detector/constants.h"
#include "detector/rules/rule.h"

namespace tidemark::detector::rules::admin_api_stall {
namespace {

constexpr std::int64_t kMinSlowPolls = 3;  // a single slow poll may be a JVM garbage collection pause
// A broker is slow if its latency reaches both kMinLatencyMs and kSlowdownFactor times its normal latency.
constexpr std::int64_t kMinLatencyMs = 1000;
constexpr std::int64_t kSlowdownFactor = 3;
constexpr std::int64_t kSlowThresholdWithoutBaselineMs = 5000;

struct BrokerLatencyState : RuleState {
  std::optional<std::int64_t> baseline_ms;  // normal p90 latency, kept across monitoring gaps
  std::int64_t timeouts = 0;                // request timeouts in the last poll that updated `slow_polls`
  std::int64_t slow_polls = 0;              // number of consecutive slow polls
  OptionalTime slow_since;

  auto fields() { return std::tie(baseline_ms, timeouts, slow_polls, slow_since); }
};
constexpr StateTable<BrokerLatencyState> kState{"admin_api_stall"};
constexpr SeriesTable kP90LatencySeries{"calls p90"};

struct MetadataStoreState : RuleState {
  OptionalTime down_since;

  auto fields() { return std::tie(down_since); }
};
constexpr StateTable<MetadataStoreState> kMetadataStoreState{"metadata_store"};

// Returns the median latency of the last day, or nullopt if the samples cover less than half of the day.
std::optional<std::int64_t> daily_median(std::vector<history::Point> points, const model::Snapshot& snapshot) {
  const auto max_gap = std::max<Duration>(2 * snapshot.interval, kOneDay / history::Series::kSlots);
  Duration covered{0};
  for (std::size_t i = 0; i < points.size(); ++i) {
    const auto next = i + 1 < points.size() ? points[i + 1].at : snapshot.at_ms;
    covered += std::min(Duration{next - points[i].at}, max_gap);
  }
  if (covered < kOneDay / 2) return std::nullopt;
  const auto median = points.begin() + std::ssize(points) / 2;
  std::nth_element(points.begin(), median, points.end(),
                   [](const auto& a, const auto& b) { return a.value < b.value; });
  return median->value;
}

std::int64_t slow_threshold_ms(const BrokerLatencyState& state) {
  return state.baseline_ms ? std::max(kMinLatencyMs, kSlowdownFactor * *state.baseline_ms)
                           : kSlowThresholdWithoutBaselineMs;
}

// Returns the latency to compare with the threshold. Without a baseline, it uses only this poll's median, because the
// 90th percentile may just reflect large topics.
std::optional<std::int64_t> latency_to_compare_ms(const model::BrokerView& broker, const BrokerLatencyState& state) {
  return state.baseline_ms ? std::max(broker.latency_p90_ms, broker.poll_latency_ms) : broker.poll_latency_ms;
}

void track_metadata_store_outage(const UpdateContext& c) {
  auto state = kMetadataStoreState.load(c.store, "");
  const bool is_down = !c.snapshot.metadata_store_symptom.empty();
  if (!is_down && !state.down_since) return;
  state.down_since = true_since(state.down_since, is_down, c.snapshot.at_ms);
  kMetadataStoreState.save(c.store, "", c.snapshot.at_ms, state);
}

void update(const UpdateContext& c) {
  track_metadata_store_outage(c);
  const auto now = c.snapshot.at_ms;
  for (const auto& broker : c.snapshot.brokers) {
    auto state = kState.load(c.store, broker.name);
    const auto& p90 = broker.latency_p90_ms;
    if (const auto median = daily_median(points_in(c.store, kP90LatencySeries.name(broker.name)), c.snapshot))
      state.baseline_ms = median;
    if (p90) c.store.add(kP90LatencySeries.name(broker.name), now, *p90, kOneDay);
    const auto latency_ms = latency_to_compare_ms(broker, state);
    // A poll without latency samples or timeouts says nothing about the broker's speed. It leaves `slow_polls`
    // unchanged, unless the broker has just recovered from timeouts.
    if (latency_ms || broker.request_timeouts > 0 || (state.timeouts > 0 && broker.reachable)) {
      state.timeouts = broker.request_timeouts;
      const bool slow = state.timeouts > 0 || latency_ms >= slow_threshold_ms(state);
      state.slow_polls = slow ? state.slow_polls + 1 : 0;
      state.slow_since = true_since(state.slow_since, slow, now);
    }
    kState.save(c.store, broker.name, now, state);
  }
}

std::string summarize_slow_broker(const model::BrokerView& broker, const BrokerLatencyState& state) {
  if (broker.request_timeouts > 0)
    return counted(broker.request_timeouts, "admin API request") + " timed out in the last poll.";
  if (state.baseline_ms && broker.latency_p90_ms >= slow_threshold_ms(state)) {
    return fmt::format("Admin API p90 latency is {}; it is normally {}.",
                       format_duration(Duration{*broker.latency_p90_ms}),
                       format_duration(Duration{*state.baseline_ms}));
  }
  if (!broker.poll_latency_ms) return "The most recent admin API requests were slow.";
  return fmt::format("Admin API median latency is {}. Check the broker's CPU and JVM pauses, and the metadata store.",
                     format_duration(Duration{*broker.poll_latency_ms}));
}

// Reports a metadata store outage once it has lasted two polls, because in a single poll one broken topic can look like
// an outage. `tidemark scan` reports the outage in its headline instead.
void check_metadata_store(const ClusterContext& c, RuleOutput& out) {
  const auto since_ms = kMetadataStoreState.load(c.store, "").down_since;
  const bool was_down_in_earlier_poll = since_ms && since_ms != c.snapshot.at_ms;
  if (c.snapshot.is_scan || !c.evaluation.outage || !was_down_in_earlier_poll) return;
  auto& finding = out.add(c.snapshot.cluster);
  finding.level = model::Level::kCluster;
  finding.since_ms = since_ms;
  finding.cause = model::FindingCause::kMetadataStore;
  finding.summary = fmt::format("{} First, {}.", c.evaluation.outage->cause, c.evaluation.outage->remedy);
  finding.details = {{"cause", name_of(finding.cause)}};
}

void check(const ClusterContext& c, RuleOutput& out) {
  check_metadata_store(c, out);
  for (const auto& broker : c.snapshot.brokers) {
    const auto state = kState.load(c.store, broker.name);
    const bool slowed_scan = c.snapshot.is_scan && broker.poll_latency_ms >= std::max(kSlowThresholdWithoutBaselineMs,
                                                                                      slow_threshold_ms(state));
    if (state.slow_polls < kMinSlowPolls && !slowed_scan) continue;
    auto& finding = out.add(broker.name);
    if (state.slow_since.has_value()) finding.since_ms = state.slow_since;
    finding.summary = summarize_slow_broker(broker, state);
    finding.details = {{"p90_ms", value_or_null(broker.latency_p90_ms)},
                       {"usual_p90_ms", value_or_null(state.baseline_ms)},
                       {"median_ms", value_or_null(broker.poll_latency_ms)},
                       {"timed_out", broker.request_timeouts},
                       {"polls", state.slow_polls}};
  }
}

}  // namespace

extern constexpr Rule kRule{
    .id = model::RuleId::kAdminApiStall,
    .level = model::Level::kBroker,
    .severity = model::Severity::kWarning,
    .description = "A broker's admin API times out or is slow, or the metadata store appears to be down.",
    .needs =
        "The daemon reports a broker after three consecutive slow polls, but a scan needs only one. "
        "A latency below 5 seconds counts as slow only after 12 hours of "
        "history have shown the broker's normal latency. "
        "A metadata store outage is found within about four minutes if any topic other than a system topic is loaded.",
    .remedy = "Check the broker's CPU, JVM garbage collection and metadata store latency.",
    .update = update,
    .check_cluster = check,
};

}  // namespace tidemark::detector::rules::admin_api_stall
