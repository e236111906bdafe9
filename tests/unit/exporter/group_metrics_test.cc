#include <map>
#include <optional>
#include <string>
#include <vector>

#include "exporter/cluster_metrics.h"
#include "support/catch.h"
#include "unit/exporter/metrics_text.h"
#include "unit/report/samples.h"

namespace group_metrics_test {

using namespace tidemark;
using model::State;
using BytesByGroup = std::map<std::string, double>;

// Returns a subscription whose group is its name. `topic` is "tenant/namespace/topic".
model::CursorVerdict backlog(const std::string& topic, const std::string& name, std::int64_t bytes,
                             State state = State::kAbandoned) {
  auto cursor = report_samples::cursor("persistent://" + topic, name, state);
  cursor.pinned_bytes = bytes;
  return cursor;
}

// Returns the samples of a metric by their `group` label, which is "" if it is missing.
BytesByGroup exported(const std::string& metric, const std::vector<model::CursorVerdict>& cursors,
                      exporter::MetricLimits limits = {}) {
  const results::Evaluation evaluation = report_samples::evaluation_of(cursors);
  const model::Snapshot snapshot{};
  exporter::CardinalityLimiter limiter;
  const std::string text = exporter::render_cluster_metrics({{&snapshot, &evaluation, &limiter}}, limits);
  const std::string prefix = "group=\"";
  BytesByGroup found;
  for (const auto& [labels, bytes] : report_samples::MetricsText(text).series_of(metric)) {
    std::string group;
    if (const std::size_t at = labels.find(prefix); at != std::string::npos) {
      const std::size_t begin = at + prefix.size();
      group = labels.substr(begin, labels.find('"', begin) - begin);
    }
    found[group] = bytes;
  }
  return found;
}

const std::string kCumulative = "tidemark_group_cumulative_pinned_bytes";
const std::string kLargest = "tidemark_largest_backlog_bytes";

TEST_CASE("a group's cumulative size includes the smaller groups in all namespaces of its tenant") {
  CHECK(
      exported(kCumulative, {backlog("shop/eu/a", "large", /*bytes=*/900), backlog("shop/eu/b", "small", /*bytes=*/10),
                             backlog("shop/us/c", "medium", /*bytes=*/40, State::kSuspect)}) ==
      BytesByGroup{{"small", 10}, {"medium", 50}, {"large", 950}});
}

TEST_CASE("a group's cumulative size counts each topic once") {
  CHECK(exported(kCumulative,
                 {backlog("shop/eu/a", "first", /*bytes=*/30), backlog("shop/eu/a", "second", /*bytes=*/40),
                  backlog("shop/eu/b", "second", /*bytes=*/5)}) == BytesByGroup{{"first", 30}, {"second", 45}});
}

TEST_CASE("a group's cumulative size leaves out other tenants, other owners, and idle or silenced subscriptions") {
  auto owned = backlog("shop/eu/b", "owned", /*bytes=*/2);
  owned.owner = std::string("payments");
  auto silenced = backlog("shop/eu/c", "silenced", /*bytes=*/4);
  silenced.silence = model::Silence{.reason = "kept", .until_ms = {}};
  CHECK(exported(kCumulative, {backlog("iot/eu/a", "foreign", /*bytes=*/1), owned, silenced,
                               backlog("shop/eu/d", "idle", /*bytes=*/8, State::kIdle),
                               backlog("shop/eu/e", "leak", /*bytes=*/100)}) ==
        BytesByGroup{{"foreign", 1}, {"owned", 2}, {"leak", 100}});
}

TEST_CASE("a group has a cumulative size only if a lower bound is known") {
  auto unknown = backlog("shop/eu/a", "unknown", /*bytes=*/0);
  unknown.pinned_bytes = std::nullopt;
  auto unloaded = backlog("shop/eu/b", "unloaded", /*bytes=*/0);
  unloaded.pinned_bytes = std::nullopt;
  unloaded.min_pinned_bytes = 70;
  CHECK(exported(kCumulative, {unknown, unloaded}) == BytesByGroup{{"unloaded", 70}});
}

TEST_CASE("groups beyond the series limit share one cumulative size") {
  CHECK(exported(kCumulative,
                 {backlog("shop/eu/a", "large", /*bytes=*/900), backlog("shop/eu/b", "small", /*bytes=*/10),
                  backlog("shop/eu/c", "medium", /*bytes=*/40)},
                 {.max_cursor_series = 1}) == BytesByGroup{{"", 50}, {"large", 950}});
}

TEST_CASE("the largest backlog can belong to a cursor that is in use, summed over its topics") {
  CHECK(exported(kLargest, {backlog("shop/eu/a", "leak", /*bytes=*/50),
                            backlog("shop/eu/b", "stuck", /*bytes=*/30, State::kStalled),
                            backlog("shop/eu/c", "stuck", /*bytes=*/30, State::kStalled)}) ==
        BytesByGroup{{"stuck", 60}});
}

TEST_CASE("the largest backlog leaves out tiered storage") {
  auto offloaded = backlog("shop/eu/a", "offloaded", /*bytes=*/900);
  offloaded.offloaded = model::OffloadedBytes{.pinned = 890, .reclaimable = 0, .topic_reclaimable = 0};
  CHECK(exported(kLargest, {offloaded, backlog("shop/eu/b", "leak", /*bytes=*/50)}) == BytesByGroup{{"leak", 50}});
}

}  // namespace group_metrics_test
