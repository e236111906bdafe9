#include "daemon/monitor/cluster_monitor.h"

#include <fmt/format.h>

#include <algorithm>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <chrono>
#include <utility>
#include <vector>

#include "detect/rules/bookie/bookie_status.h"

namespace tidemark::daemon {
namespace {

namespace asio = boost::asio;

struct EvaluationInput {
  EvaluationInput(std::shared_ptr<const model::Snapshot> s, history::History& h, const detect::Patterns& p,
                  const detect::Thresholds& l)
      : snapshot(std::move(s)), history(&h), patterns(&p), limits(&l) {}

  std::shared_ptr<const model::Snapshot> snapshot;
  history::History* history;
  const detect::Patterns* patterns;
  const detect::Thresholds* limits;
};

// Runs on the pool.
asio::awaitable<std::shared_ptr<const model::Evaluation>> evaluate(EvaluationInput input) {
  auto evaluation = detect::evaluate(*input.snapshot, *input.history, *input.patterns, *input.limits);
  input.history->evict_expired(input.snapshot->at_ms);
  co_return std::make_shared<const model::Evaluation>(std::move(evaluation));
}

// Those that were there in the last poll, or within `lately` of it: a poll may be torn. Runs on the pool.
asio::awaitable<std::vector<inventory::RestoredTopic>> former_topics(history::History* history, Duration lately) {
  std::vector<inventory::RestoredTopic> topics;
  TimeMs newest_ms = 0;
  history->for_each_packed(
      [&](const history::PackedTopic& topic) { newest_ms = std::max(newest_ms, topic.seen_ms()); });
  history::Topic open;
  history->for_each_packed([&](const history::PackedTopic& topic) {
    if (newest_ms - topic.seen_ms() > lately.count() || !topic.unpack(open)) return;
    auto& former = topics.emplace_back();
    former.name = topic.name();
    former.seen_ms = topic.seen_ms();
    former.epoch = open.whole.epoch();
    former.messages_in = open.whole.messages_in();
    former.last_ledger = open.whole.last_ledger();
    for (auto& [name, cursor] : open.cursors) {
      if (cursor.removed_ms) continue;
      former.has_delayed_messages = former.has_delayed_messages || cursor.delayed_entries.value_or(0) > 0;
      former.cursors.push_back(std::move(name));
    }
  });
  co_return topics;
}

report::HistoryUse use_of(history::History& history) {
  const auto overflow = history.release_overflow();
  report::HistoryUse use;
  use.bytes = static_cast<std::int64_t>(history.bytes() + history.series().bytes());
  use.refused_topics = static_cast<std::int64_t>(overflow.topics);
  use.refused_cursors = static_cast<std::int64_t>(overflow.cursors);
  use.refused_figures = static_cast<std::int64_t>(overflow.series);
  use.forgotten = static_cast<std::int64_t>(overflow.evicted);
  return use;
}

inventory::Options stretched(inventory::Options options, const WatchOptions& watch) {
  options.one_pass = watch.one_pass;
  options.filter = watch.filter;
  const auto stretch = [&](Duration length) {
    return Duration{static_cast<std::int64_t>(static_cast<double>(length.count()) * watch.time_scale)};
  };
  options.interval = stretch(options.interval);
  options.topology_interval = stretch(options.topology_interval);
  return options;
}

collect::PollOptions hurried(collect::PollOptions options, const WatchOptions& watch) {
  options.time_scale = watch.time_scale;
  if (watch.time_scale > 1) options.topic_requests_per_second = options.metadata_requests_per_second = 0;
  return options;
}

}  // namespace

bool PollResult::reached() const {
  for (const auto& broker : snapshot->brokers) {
    if (broker.reachable) return true;
  }
  return false;
}

bool PollResult::partial() const {
  for (const auto& broker : snapshot->brokers) {
    if (broker.partial || !broker.reachable) return true;
  }
  return evaluation->coverage.unknown > 0;
}

std::vector<std::string> PollResult::problem_lines() const {
  std::vector<std::string> lines;
  for (const auto& [key, text] : problems) lines.push_back(text);
  for (const auto& broker : snapshot->brokers) {
    if (broker.reachable && broker.partial && !broker.problem.empty() &&
        !problems.contains(broker.name + " " + pulsar::name_of(pulsar::Endpoint::kBrokerStats))) {
      lines.push_back(broker.name + ": " + broker.problem);
    }
  }
  return lines;
}

Result<std::unique_ptr<ClusterMonitor>> ClusterMonitor::create(asio::any_io_executor io, asio::thread_pool& pool,
                                                               const settings::Settings& settings,
                                                               const settings::Cluster& cluster,
                                                               report::SelfMetrics& metrics,
                                                               const WatchOptions& options) {
  auto connection = connection_of(settings, cluster);
  if (!connection) return connection.error();
  if (options.need_credentials) {
    if (auto readable = connection->credentials.authorization(); !readable) return readable.error();
  }
  auto client = http::Client::create(io, connection->tls);
  if (!client) return client.error();
  auto exports = export_source_of(io, settings.restore);
  if (!exports) return exports.error();
  auto patterns = detect::Patterns::compile(limits_of(settings));
  if (!patterns) return patterns.error();
  Parts parts{std::move(*client), std::move(*exports)};
  return std::unique_ptr<ClusterMonitor>(new ClusterMonitor(
      io, pool, settings, cluster, metrics, options, std::move(*connection), std::move(parts), std::move(*patterns)));
}

ClusterMonitor::ClusterMonitor(asio::any_io_executor io, asio::thread_pool& pool, const settings::Settings& settings,
                               const settings::Cluster& cluster, report::SelfMetrics& metrics,
                               const WatchOptions& options, Connection connection, Parts parts,
                               detect::Patterns patterns)
    : pool_(pool),
      address_(connection.seed.authority()),
      limits_(limits_of(settings)),
      tuning_(tuning_of(settings)),
      patterns_(std::move(patterns)),
      history_(tuning_),
      client_(std::move(parts.client)),
      exports_(std::move(parts.exports)),
      export_interval_(settings.restore.interval),
      fetcher_(*client_, connection.credentials, connection.seed, connection.bookies, connection.fetch),
      inventory_(stretched(survey_options_of(settings, cluster, connection), options)),
      observer_(metrics, options.tee),
      poller_(io, fetcher_, inventory_, observer_, hurried(poll_options_of(settings, cluster), options)) {
  if (!cluster.name.empty()) observer_.name_cluster(cluster.name);
}

void ClusterMonitor::add_bookies_problem(std::map<std::string, std::string>& problems) const {
  const auto& host = inventory_.state().topology.shared_bookie_host();
  if (host.empty()) return;
  problems[kBookiesProblem] = fmt::format(
      "several bookies run at {}, and only the one with its metrics at port {} is watched: name all bookies in "
      "clusters[].bookies.urls",
      host, inventory_.options().bookie_metrics_port);
}

asio::awaitable<void> ClusterMonitor::restore(const model::Snapshot& snapshot,
                                              std::map<std::string, std::string>& problems) {
  const auto at = snapshot.at_ms;
  const bool due = !asked_exports_ms_ || at - *asked_exports_ms_ >= export_interval_.count();
  if (exports_ && strangers_ && due) {
    auto answer = co_await exports_->fetch(observer_.cluster(), at + snapshot.clock_offset.count());
    // An answer says nothing of who comes later: while there is nobody it lets the first ones not wait for another.
    if (!answer || !snapshot.topics.empty()) asked_exports_ms_ = at;
    const auto problem = answer ? answer->problem : answer.error();
    exports_problem_ = problem ? problem->text() : "";
    // A failed question is put again, whoever comes meanwhile.
    strangers_ = !answer;
    if (answer) {
      exported_cursors_ = answer->exported.cursors();
      answer->exported.shift(-snapshot.clock_offset);
      history_.expect(std::move(answer->exported));
    }
  }
  if (!exports_problem_.empty()) problems[kRestoreProblem] = exports_problem_;
}

asio::awaitable<void> ClusterMonitor::recall() {
  auto job = former_topics(&history_, 2 * inventory_.options().interval);
  auto topics = co_await asio::co_spawn(pool_, std::move(job), asio::use_awaitable);
  for (auto& topic : topics) inventory_.restore_topic(std::move(topic));
  for (const auto& one : detect::known_bookies(history_.series())) {
    inventory_.restore_bookie(one.name, one.status, one.since_ms);
  }
}

asio::awaitable<PollResult> ClusterMonitor::poll(TimeMs at) {
  const auto before = std::chrono::steady_clock::now();
  PollResult outcome;
  outcome.snapshot = co_await poller_.poll(at);
  observer_.name_cluster(outcome.snapshot->cluster);
  outcome.problems = poller_.problems();
  add_bookies_problem(outcome.problems);
  if (inventory_.release_new_topic_count() > 0) strangers_ = true;
  co_await restore(*outcome.snapshot, outcome.problems);
  EvaluationInput input(outcome.snapshot, history_, patterns_, limits_);
  outcome.evaluation = co_await asio::co_spawn(pool_, evaluate(std::move(input)), asio::use_awaitable);
  if (history_.release_unrestored_count() > 0) strangers_ = true;
  history_use_ = use_of(history_);
  outcome.clock_shift = history_.release_clock_shift();
  outcome.took = std::chrono::duration_cast<Duration>(std::chrono::steady_clock::now() - before);
  co_return outcome;
}

void ClusterMonitor::stop() {
  poller_.stop();
  client_->close();
  if (exports_) exports_->stop();
}

}  // namespace tidemark::daemon
