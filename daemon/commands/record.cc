// A tee on the live stream: the cluster's answers into a file that `replay` judges later, here or elsewhere. With
// --from the stream is a recording that is there already, so that names can be taken out of it afterwards.
#include <boost/asio/io_context.hpp>
#include <boost/asio/thread_pool.hpp>
#include <iostream>
#include <memory>

#include "async/spawn.h"
#include "base/log.h"
#include "base/units.h"
#include "daemon/cli/options.h"
#include "daemon/cli/output_file.h"
#include "daemon/cli/run_blocking.h"
#include "daemon/commands/commands.h"
#include "daemon/monitor/cluster_monitor.h"
#include "recording/anonymizer.h"
#include "recording/recording.h"

namespace tidemark::daemon {
namespace {

namespace asio = boost::asio;

class Tee final : public collect::Observer {
 public:
  Tee(std::ostream& out, recording::Anonymizer* anonymizer) : writer_(out, anonymizer) {}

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

struct Job {
  ClusterMonitor* watch = nullptr;
  std::ostream* out = nullptr;
  async::Timers* timers = nullptr;
  Duration interval{0};
  Duration duration{0};
  bool reached = false;
};

// Polls until the time is over; at least once.
asio::awaitable<int> record(std::shared_ptr<Job> job) {
  const SystemClock clock;
  const auto start = clock.now();
  int polls = 0;
  while (true) {
    const auto at = clock.now();
    const auto outcome = co_await job->watch->poll(at);
    ++polls;
    job->reached = job->reached || outcome.reached();
    job->out->flush();
    const auto next = at + job->interval.count();
    if (!*job->out || next - start > job->duration.count()) break;
    const bool whole = co_await job->timers->sleep_for(Duration{std::max<std::int64_t>(0, next - clock.now())});
    if (!whole) break;
  }
  co_return polls;
}

struct Introduction {
  std::string name;
  std::string version;
  std::string problem;  // the first; empty: none
  bool reached = false;
};

// Asks once for name and version, so that the head of the file can be written before the first line.
asio::awaitable<Introduction> introduce(ClusterMonitor* watch) {
  inventory::Inventory& inventory = watch->inventory();
  Introduction made;
  inventory.begin_poll(0);
  for (const auto& ask : inventory.scheduler().topology_requests()) {
    auto response = co_await watch->fetcher().get(ask);
    if (!response && made.problem.empty()) made.problem = response.error().text();
    if (!response) continue;
    made.reached = true;
    model::Exchange exchange{0, ask.target, ask.name, ask.path, response->head.status, std::move(response->body)};
    (void)inventory.ingest(exchange);
  }
  made.name = inventory.state().topology.cluster();
  made.version = inventory.state().topology.version();
  co_return made;
}

int copy(const RecordArguments& options) {
  if (auto writable = OutputFile::check(options.out, {options.from}); !writable) return fail(writable.error());
  OutputFile file;
  std::unique_ptr<recording::RecordingWriter> writer;
  recording::Anonymizer anonymizer;
  std::int64_t lines = 0;
  auto done = recording::RecordingReader::read_file(
      options.from,
      [&](const recording::RecordingHead& head) -> Result<void> {
        // Only now is it known to be a recording, so that a slip of the pen costs no file.
        if (auto opened = file.open(options.out, OutputFile::Way::kWhole); !opened) return opened.error();
        writer = std::make_unique<recording::RecordingWriter>(file.stream(), options.anonymize ? &anonymizer : nullptr);
        writer->head(head.cluster, head.version);
        return {};
      },
      [&](const model::Exchange& exchange) -> Result<bool> {
        writer->write(exchange);
        ++lines;
        return true;
      });
  if (!done && done.error().code() == Errc::kTruncated)
    done = Error{Errc::kTruncated, done.error().text() + "; take its last line away to copy what is whole"};
  if (done) done = file.finish();
  if (!done) return fail_input(done.error());
  std::cerr << "copied " << counted(lines, "answer") << " of " << options.from << std::endl;
  return kClean;
}

}  // namespace

int run(const RecordArguments& record_options) {
  if (!record_options.from.empty()) return copy(record_options);
  auto settings = load_settings(record_options.common);
  if (!settings) return fail(settings.error());
  auto cluster = chosen_cluster(*settings, record_options.common);
  if (!cluster) return fail(cluster.error());
  auto filter = parse_filter(record_options.filter);
  if (!filter) return fail(filter.error());
  auto duration = parse_duration(record_options.duration);
  if (!duration) return fail(duration.error().at("--for"));
  log::set_level(settings->log.level);
  if (auto writable = OutputFile::check(record_options.out, {record_options.common.config}); !writable)
    return fail(writable.error());

  asio::io_context io(1);
  asio::thread_pool pool(1);
  report::SelfMetrics metrics(TIDEMARK_VERSION, "");
  auto introduction = ClusterMonitor::create(io.get_executor(), pool, *settings, *cluster, metrics, WatchOptions{});
  if (!introduction) return fail(introduction.error());
  bool interrupted = false;
  const auto known = run_to_end(io, introduce(introduction->get()), [&] {
    interrupted = true;
    (*introduction)->stop();
  });
  if (interrupted) return fail(Error{Errc::kCancelled, "interrupted; nothing was recorded"});
  // Only now, so that a cluster that is down costs no recording that is there.
  if (!known.reached) return fail(Error{Errc::kNetwork, known.problem});
  OutputFile file;
  if (auto opened = file.open(record_options.out, OutputFile::Way::kAsItComes); !opened) return fail(opened.error());
  io.restart();

  recording::Anonymizer anonymizer;
  Tee tee(file.stream(), record_options.anonymize ? &anonymizer : nullptr);
  WatchOptions options;
  options.filter = *filter;
  options.tee = &tee;
  options.one_pass = duration->count() == 0;
  auto watch = ClusterMonitor::create(io.get_executor(), pool, *settings, *cluster, metrics, options);
  if (!watch) return fail(watch.error());
  tee.writer().head(known.name, known.version);

  async::Timers timers(io.get_executor());
  auto job = std::make_shared<Job>();
  job->watch = watch->get();
  job->out = &file.stream();
  job->timers = &timers;
  job->interval = settings->poll.interval;
  job->duration = *duration;
  const int polls = run_to_end(io, record(job), [&] {
    timers.close();
    job->watch->stop();
  });
  if (auto done = file.finish(); !done) return fail(done.error());
  if (!job->reached) return fail(Error{Errc::kNetwork, cluster->url + ": no broker answered"});
  std::cerr << "recorded " << counted(polls, "poll") << " of " << known.name << " (" << known.version << ")"
            << std::endl;
  return kClean;
}

}  // namespace tidemark::daemon
