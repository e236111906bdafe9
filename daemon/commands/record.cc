// `tidemark record` saves a cluster's API responses for `tidemark replay`.
#include <boost/asio/io_context.hpp>
#include <boost/asio/thread_pool.hpp>
#include <iostream>

#include "base/units.h"
#include "daemon/cli/options.h"
#include "daemon/cli/progress_bar.h"
#include "daemon/cli/run_blocking.h"
#include "daemon/cli/single_scan.h"
#include "daemon/commands/commands.h"
#include "daemon/commands/output_file.h"
#include "http/spawn.h"
#include "monitor/cluster_monitor.h"
#include "poller/recording.h"

namespace tidemark::daemon {
namespace {

namespace asio = boost::asio;

// Writes each API response to the recording, in addition to showing the progress.
class RecordingObserver final : public ProgressBar {
 public:
  RecordingObserver(asio::io_context& io, std::ostream& out) : ProgressBar(io), writer_(out) {}

  recording::RecordingWriter& writer() { return writer_; }

  void on_exchange(const model::Exchange& exchange) override { writer_.write(exchange); }
  void on_broker_stats_start(const model::Exchange& exchange) override { writer_.begin_broker_stats(exchange); }
  void on_broker_stats_topic(std::span<const std::string> path, std::string_view object) override {
    writer_.write_topic(path, object);
  }
  void on_broker_stats_end() override { writer_.end_broker_stats(); }
  bool is_recording() const override { return true; }

 private:
  recording::RecordingWriter writer_;
};

struct RecordingJob {
  monitor::ClusterMonitor* monitor = nullptr;
  std::ostream* out = nullptr;
  async::Timers* timers = nullptr;
  Duration interval{0};
  Duration duration{0};
  bool reached = false;
  std::string problem = {};  // Why the last poll failed, if `reached` is false.
};

// Polls at least once, and repeats until the recording duration is over. Returns the number of polls.
asio::awaitable<int> record(RecordingJob* job) {
  const SystemClock clock;
  const auto start = clock.now();
  int polls = 0;
  while (true) {
    const auto at = clock.now();
    const auto result = co_await job->monitor->poll(at);
    ++polls;
    job->reached = job->reached || result.any_broker_responded();
    if (!job->reached) job->problem = unreachable_cluster_reason(result);
    job->out->flush();
    const auto next = at + job->interval.count();
    if (!*job->out || next - start > job->duration.count()) break;
    const bool elapsed = co_await job->timers->sleep_for(Duration{std::max<std::int64_t>(0, next - clock.now())});
    if (!elapsed) break;
  }
  co_return polls;
}

struct ClusterIdentity {
  std::string name;
  std::string version;
  std::string problem;  // The first request error, if any.
  bool reached = false;
};

// Fetches the cluster name and Pulsar version for the recording's header line.
asio::awaitable<ClusterIdentity> fetch_identity(monitor::ClusterMonitor* monitor) {
  inventory::Inventory& inventory = monitor->inventory();
  ClusterIdentity identity;
  inventory.begin_poll(0);
  for (const auto& request : inventory.scheduler().topology_requests()) {
    std::string body;
    const collect::Call call{request, {request.name}, http::append_to(body), [&body] { body.clear(); }};
    const auto sent = co_await monitor->admin_client().send(call);
    const auto& response = sent.attempt.head;
    if (!response && identity.problem.empty()) identity.problem = response.error().text();
    if (!response) continue;
    identity.reached = true;
    model::Exchange exchange{0, request.target, request.name, request.path, response->status, std::move(body)};
    (void)inventory.ingest(exchange);
  }
  identity.name = inventory.state().topology.cluster();
  identity.version = inventory.state().topology.version();
  co_return identity;
}

}  // namespace

int run(const RecordArguments& arguments) {
  auto settings = load_settings(with_default_config(arguments.common));
  if (!settings) return fail(settings.error());
  auto cluster = chosen_cluster(*settings, arguments.common);
  if (!cluster) return fail(cluster.error());
  const auto selection = parse_selection(arguments.selection);
  if (!selection) return fail(selection.error());
  auto duration = parse_duration(arguments.duration);
  if (!duration) return fail(duration.error().at("--for"));
  if (auto writable = OutputFile::check(arguments.out, {arguments.common.config}); !writable)
    return fail(writable.error());

  asio::io_context io(1);
  asio::thread_pool pool(1);
  exporter::SelfMetrics metrics(TIDEMARK_VERSION);
  auto probe =
      monitor::ClusterMonitor::create(io.get_executor(), pool, *settings, *cluster, metrics, monitor::MonitorOptions{});
  if (!probe) return fail(probe.error());
  bool interrupted = false;
  const auto identity = run_blocking(io, fetch_identity(probe->get()), [&] {
    interrupted = true;
    (*probe)->stop();
  });
  if (interrupted) return fail(Error{Errc::kCancelled, "interrupted; nothing was recorded"});
  // Do not overwrite an existing recording if the cluster is unreachable.
  if (!identity.reached) return fail(Error{Errc::kNetwork, identity.problem});
  OutputFile file;
  if (auto opened = file.open(arguments.out, OutputFile::Mode::kStreaming); !opened) return fail(opened.error());
  io.restart();

  RecordingObserver observer(io, file.stream());
  monitor::MonitorOptions options;
  options.filter = inventory::Filter::covering(*selection);
  options.observer = &observer;
  options.single_scan = duration->count() == 0;
  auto monitor = monitor::ClusterMonitor::create(io.get_executor(), pool, *settings, *cluster, metrics, options);
  if (!monitor) return fail(monitor.error());
  const inventory::Options& recorded = (*monitor)->inventory().options();
  const bool has_only_some_topics = recorded.filter.is_set() || recorded.shard.count > 1;
  observer.writer().write_head(identity.name, identity.version, has_only_some_topics);

  async::Timers timers(io.get_executor());
  RecordingJob job{monitor->get(), &file.stream(), &timers, settings->poll.interval, *duration};
  if (options.single_scan && arguments.out != "-") observer.show();
  const int polls = run_blocking(io, record(&job), [&] {
    interrupted = true;
    timers.close();
    job.monitor->stop();
  });
  observer.hide();
  if (auto done = file.finish(); !done) return fail(done.error());
  if (interrupted && options.single_scan) return fail(Error{Errc::kCancelled, "interrupted; the recording is partial"});
  if (!job.reached) return fail(Error{Errc::kNetwork, job.problem});
  std::cerr << "recorded " << counted(polls, "poll") << " of " << identity.name << " (" << identity.version << ")"
            << std::endl;
  print_note(
      "the recording contains the names of hosts, topics, subscriptions and clients; review it before you share it");
  return kClean;
}

}  // namespace tidemark::daemon
