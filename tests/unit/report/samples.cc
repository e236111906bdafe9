#include "unit/report/samples.h"

#include <algorithm>
#include <memory>
#include <utility>

#include "detector/bookie/measure_disks.h"
#include "detector/forecast/growth.h"
#include "exporter/self_metrics.h"
#include "history/history.h"
#include "support/build_evaluation.h"

namespace tidemark::report_samples {
namespace {

using model::CursorVerdict;
using model::State;

const std::string kEvents = "persistent://acme/orders/events-partition-";
const std::string kAudit = "persistent://acme/orders/audit";
const std::string kOther = "persistent://acme/orders/other";

void add_partitioned(std::vector<CursorVerdict>& out) {
  auto stuck = cursor(kEvents + "0", "billing", State::kAbandoned);
  stuck.pinned_bytes = 5000;
  stuck.reclaimable_bytes = stuck.topic_reclaimable_bytes = 4000;
  stuck.owner = std::string("payments");
  auto moving = cursor(kEvents + "1", "billing", State::kOk);
  moving.pinned_bytes = 10;
  moving.topic_reclaimable_bytes = 0;
  out.push_back(std::move(stuck));
  out.push_back(std::move(moving));
}

// On `audit`, two of three workers share the slowest position. On `other`, the slowest cursor is in another group.
void add_groups(std::vector<CursorVerdict>& out) {
  for (const auto* name : {"worker-1", "worker-2", "worker-3"}) {
    auto leftover = cursor(kAudit, name, State::kAbandoned);
    leftover.group = "worker-*";
    leftover.origin = model::Origin::kPerInstance;
    leftover.connection = model::Connection::kIdle;
    leftover.pinned_bytes = 3000;
    leftover.reclaimable_bytes = 100;
    leftover.topic_reclaimable_bytes = 900;
    testing::set_passed_bytes(leftover, leftover.cursor == "worker-3" ? 100 : 0, 900);
    out.push_back(std::move(leftover));
  }
  out[out.size() - 3].tie = out[out.size() - 2].tie = tie({"worker-1", "worker-2"});
  out.back().reclaimable_bytes = 0;
  out.back().pinned_bytes = 1000;

  auto ahead = cursor(kOther, "worker-4", State::kUnused);
  ahead.group = "worker-*";
  ahead.pinned_bytes = 0;
  ahead.reclaimable_bytes = 0;
  ahead.topic_reclaimable_bytes = 700;
  auto slowest = cursor(kOther, "spark-7", State::kAbandoned);
  slowest.group = "spark-*";
  slowest.origin = model::Origin::kBatchJob;
  slowest.pinned_bytes = 800;
  slowest.reclaimable_bytes = slowest.topic_reclaimable_bytes = 700;
  testing::set_passed_bytes(slowest, 0, 700);
  testing::set_passed_bytes(ahead, 700, 700);
  slowest.drain = model::Drain::kTtl;
  out.push_back(std::move(ahead));
  out.push_back(std::move(slowest));
}

void add_edge_cases(std::vector<CursorVerdict>& out) {
  auto hostile = cursor(hostile_topic(), hostile_name(), State::kIdle);
  hostile.details.emplace_back("note", hostile_name());
  hostile.group = hostile_name();
  hostile.hole = model::AckHoleDetails{
      .first = {100, 15}, .last = {100, 19}, .entries = 5, .holes = 1, .acked_entries_behind = 90};
  out.push_back(std::move(hostile));

  const std::string kept_topic = "persistent://beta/jobs/kept";
  auto kept = cursor(kept_topic, "nightly", State::kUnknown);
  kept.last_state = State::kAbandoned;
  kept.consumer_gone = true;
  kept.stale = true;
  out.push_back(std::move(kept));
  CursorVerdict blank;
  blank.topic = testing::intern(kept_topic);
  blank.cursor = "blank";
  blank.group = "blank";
  out.push_back(std::move(blank));
  auto reader = cursor(kept_topic, "reader-1", State::kOk);
  reader.kind = model::CursorKind::kReader;
  reader.pinned_bytes = reader.reclaimable_bytes = 0;
  out.push_back(std::move(reader));
  auto replicator = cursor(kept_topic, "pulsar.repl.eu", State::kRewound);
  replicator.kind = model::CursorKind::kReplicator;
  replicator.pinned_bytes = 50;
  replicator.age.evidence_kind = model::EvidenceKind::kBounded;
  out.push_back(std::move(replicator));
}

// Adds a finding for each unhealthy cursor, as detector::evaluate() does, and one topic finding.
void add_findings(const std::vector<CursorVerdict>& verdicts, results::Evaluation& out) {
  for (const auto& verdict : verdicts) {
    const auto state = verdict.state == State::kUnknown ? verdict.last_state.value_or(State::kOk) : verdict.state;
    if (!model::descriptor_of(state).is_finding) continue;
    model::Finding finding;
    finding.state = state;
    finding.severity = verdict.severity;
    finding.topic = verdict.topic;
    finding.cursor = verdict.cursor;
    finding.ns = "acme/orders";
    finding.subject = *finding.topic + " [" + *finding.cursor + "]";
    finding.since_ms = verdict.age.since_ms;
    finding.summary = "summary of " + *finding.cursor;
    finding.details = {{"text", std::string("a \"b\"")},
                       {"count", std::int64_t{9007199254740993}},
                       {"ratio", 0.25},
                       {"flag", true},
                       {"none", nullptr}};
    out.findings.push_back(std::move(finding));
  }
  model::Finding held;
  held.rule = model::RuleId::kHeldWithoutCursor;
  held.level = model::Level::kTopic;
  held.topic = kEvents + "1";
  held.subject = *held.topic;
  held.summary = "2.0 GB in the open ledger";
  out.findings.push_back(std::move(held));
}

std::shared_ptr<const model::TopicView> topic(const std::string& name, const std::string& ns, model::Loaded loaded,
                                              std::optional<std::int64_t> bytes) {
  auto view = std::make_shared<model::TopicView>();
  view->name = name;
  view->ns = ns;
  view->listed = true;
  view->loaded = loaded;
  view->total_bytes = bytes;
  view->rate_in = 2.5;
  view->messages_in = 10;
  view->bytes_in = 4000;
  view->cursors.resize(name == kAudit ? 3 : 2);
  view->cursors[0].consumers = view->cursors[1].consumers = 3;
  view->cursors[1].kind = model::CursorKind::kReader;
  return view;
}

}  // namespace

std::string hostile_name() {
  return "evil\"'\n\t\x1b[2J<script>alert(1)</script>&\\ \xC3\xBC\xE2\x80\xAE\xE6\xBD\xAE\xFF";
}

std::string hostile_topic() { return "persistent://beta/jobs/a<b>\"c\n\\d"; }

model::CursorVerdict cursor(const std::string& topic, const std::string& name, State state) {
  model::CursorVerdict verdict;
  verdict.topic = testing::intern(topic);
  verdict.cursor = testing::intern(name);
  verdict.state = state;
  verdict.severity = model::descriptor_of(state).severity;
  verdict.consumer_gone = is_abandoned_or_unused(state);
  verdict.group = name;
  verdict.age.evidence_kind = model::EvidenceKind::kObserved;
  verdict.age.since_ms = kNow - 9 * kDay;
  verdict.inactivity = {*verdict.age.since_ms - 1500, *verdict.age.since_ms, *verdict.age.since_ms};
  verdict.state_since_ms = kNow - kDay;
  verdict.age.low_ms = 9 * kDay;
  verdict.age.high_ms = 9 * kDay + 1500;
  verdict.backlog_age_ms = 10 * kDay;
  verdict.mark_delete = model::Position{101, -1};
  verdict.last_confirmed = model::Position{107, 3};
  verdict.consumers = 0;
  verdict.backlog_entries = 42;
  verdict.pinned_entries = 42;
  verdict.pinned_bytes = 1000;
  verdict.reclaimable_bytes = 0;
  return verdict;
}

std::shared_ptr<const model::Tie> tie(const std::vector<std::string>& names) {
  auto result = std::make_shared<model::Tie>();
  for (const auto& name : names) result->cursors.push_back(testing::intern(name));
  result->count = names.size();
  return result;
}

std::vector<CursorVerdict> cursors() {
  std::vector<CursorVerdict> out;
  add_partitioned(out);
  add_groups(out);
  add_edge_cases(out);
  std::ranges::sort(out, {}, [](const CursorVerdict& verdict) { return std::pair{verdict.topic, verdict.cursor}; });
  return out;
}

results::Evaluation evaluation_of(const std::vector<CursorVerdict>& verdicts) {
  testing::Poll poll;
  poll.at_ms = kNow;
  return testing::build_evaluation(verdicts, poll);
}

results::Evaluation evaluation(const std::vector<CursorVerdict>& verdicts) {
  auto out = testing::build_evaluation(verdicts, snapshot());
  add_findings(verdicts, out);
  const history::History history;
  out.measured_disks = detector::measure_disks(snapshot(), history.series(), out);
  for (const auto& disk : out.measured_disks.of("bookie-0:8000").directories)
    static_cast<results::Disk&>(out.disks.emplace_back()) = disk;
  for (std::vector<double>& gained : out.growth.gained_bytes) gained.resize(detector::forecast_days().size());
  auto& filling = *std::ranges::find(out.disks, "/data/b", &results::Disk::dir);
  filling.trend_per_day = 0.025;
  filling.per_day = 0.025;
  filling.full_ms = kNow + 5 * kDay;
  filling.severity = model::Severity::kWarning;
  out.storage.disks = results::DiskUse{.capacity_bytes = 20000,
                                       .used_bytes = 15000,
                                       .topic_bytes = {10000, true},
                                       .deleted_bytes = 4000,
                                       .deleted_is_estimate = false,
                                       .unreferenced_bytes = {},
                                       .remainder_bytes = 1000};
  out.growth.sources = {{model::Cause::kLeak, results::Permanence::kLasting, "acme/orders", "billing", 1100}};
  out.coverage = {.listed = 7, .evaluated = 5, .unknown = 2};
  out.removed.push_back({.topic = "persistent://acme/orders/old",
                         .cursor = "a",
                         .state = State::kAbandoned,
                         .removed_ms = kNow - 5000,
                         .since_ms = {},
                         .pinned_bytes = 900});
  out.removed.push_back({.topic = "persistent://acme/orders/old",
                         .cursor = "b",
                         .state = State::kUnused,
                         .removed_ms = kNow - 5000,
                         .since_ms = {},
                         .pinned_bytes = 0});
  out.removed.push_back({.topic = "persistent://acme/orders/other",
                         .cursor = "c",
                         .state = State::kAbandoned,
                         .removed_ms = kNow,
                         .since_ms = {},
                         .pinned_bytes = 9});
  out.removed.push_back({.topic = "persistent://beta/jobs/x",
                         .cursor = "idle",
                         .state = State::kIdle,
                         .removed_ms = kNow,
                         .since_ms = {},
                         .pinned_bytes = 9});
  out.coverage_by_namespace = {{"acme/orders", {.listed = 5, .evaluated = 5, .unknown = 0}},
                               {"beta/jobs", {.listed = 2, .evaluated = 0, .unknown = 2}}};
  return out;
}

testing::Poll snapshot() {
  testing::Poll out;
  out.reached_ms = out.at_ms = kNow;
  out.cluster = "prod \"eu\"";
  out.version = "4.0.7";
  out.topics = {topic(kAudit, "acme/orders", model::Loaded::kYes, /*bytes=*/5000),
                topic(kEvents + "0", "acme/orders", model::Loaded::kYes, /*bytes=*/0),
                topic(kOther, "acme/orders", model::Loaded::kNo, std::nullopt),
                topic("persistent://gamma/quiet/t", "gamma/quiet", model::Loaded::kNo, std::nullopt)};
  model::BrokerView healthy;
  healthy.name = "broker-0:8080";
  healthy.reachable = true;
  model::BrokerView partial = healthy;
  partial.name = "broker-1:8080";
  partial.partial = true;
  partial.problem = "timed out";
  out.brokers = {healthy, partial};
  model::BookieView bookie;
  bookie.name = "bookie-0:8000";
  bookie.reachable = true;
  bookie.status = 1;
  bookie.dir_usage_ratio = {{"/data/a", 0.5}, {"/data/b", 0.8125}};
  model::BookieView read_only;
  read_only.name = "bookie-1:8000";
  read_only.status = 0;
  out.bookies = {bookie, read_only};
  out.inspection_queue_length = 17;
  out.failing_discovery_requests = {{"topics", 2}};
  return out;
}

std::string self_metrics() {
  const auto cluster = snapshot().cluster;
  exporter::SelfMetrics metrics("0.1.0", "0123456789ab");
  metrics.add_cluster(cluster);
  metrics.record_completed_poll(cluster, Duration{1500}, /*reached=*/true);
  metrics.record_http_response(cluster, "stats", 200, Duration{30});
  metrics.record_decode_failure(cluster, "stats", Errc::kMalformed);
  metrics.record_memory_usage(cluster, {.history_bytes = 4096, .untracked_topics = 1, .untracked_subscriptions = 2});
  metrics.record_state_write(cluster, kNow);
  metrics.record_state_damage(cluster, /*is_damaged=*/false);
  metrics.record_config_load(/*succeeded=*/true);
  return metrics.serialize();
}

}  // namespace tidemark::report_samples
