#include "cleanup/bookies/bookie_reader.h"

#include <algorithm>
#include <boost/asio/this_coro.hpp>
#include <set>

#include "detector/bookie/disks.h"
#include "detector/bookie/garbage.h"
#include "http/spawn.h"
#include "poller/inventory/bookies.h"
#include "pulsar/bookie/admin_api.h"

namespace tidemark::cleanup {
namespace {

// Reads one bookie. It has its own inventory::Bookies, because with several bookies that class may also request the
// list_bookies endpoint, which can block a bookie's HTTP server.
class BookieReader {
 public:
  BookieReader(BookieApi& api, std::string name) : api_(&api), name_(std::move(name)) {}

  boost::asio::awaitable<void> read() {
    using enum pulsar::Endpoint;
    reading_.read_ms = SystemClock{}.now();
    known_.begin_poll(*reading_.read_ms);
    co_await request(kBookieMetrics);
    // Try the admin API even if the metrics have failed, so that one failed request cannot hide that it exists.
    co_await request(kBookieInfo);
    if (reading_.access != BookieAccess::kAdminApi) co_return;
    co_await request(kBookieConfiguration);
    co_await request(kBookieCompactionSuspension);
    co_await request(kBookieGcDetails);
  }

  BookieReading result() const {
    BookieReading reading = reading_;
    reading.view = known_.views().front();
    model::BookieView& view = reading.view;
    // Prefer the admin API's disk usage, because the metrics are updated only at the bookie's periodic disk check. The
    // admin API reports one total for all ledger directories, so this works only with a single directory.
    if (view.has_admin_api() && view.free_bytes && view.dir_usage_ratio.size() == 1)
      view.dir_usage_ratio.begin()->second = bookie::Info{*view.free_bytes, *view.capacity_bytes}.usage_ratio();
    return reading;
  }

 private:
  boost::asio::awaitable<void> request(pulsar::Endpoint endpoint) {
    const Reply reply = co_await api_->get_from_bookie(name_, pulsar::fixed_path(endpoint));
    ingest(endpoint, reply);
  }

  void ingest(pulsar::Endpoint endpoint, const Reply& reply) {
    using enum pulsar::Endpoint;
    if (endpoint == kBookieCompactionSuspension && reply.status == 404) return;  // It exists since BookKeeper 4.16.
    const std::string path = pulsar::fixed_path(endpoint);
    Result<void> ingested =
        known_.ingest({*reading_.read_ms, model::Target::kBookie, name_, path, reply.status, reply.body}, endpoint);
    if (reply.status != 200)
      ingested = Error{Errc::kHttpStatus, reply.ok() ? path + ": empty response" : reply.error.text()};
    if (!ingested && reading_.error.empty()) reading_.error = ingested.error().text();
    if (endpoint == kBookieInfo) reading_.access = ingested ? BookieAccess::kAdminApi : access_after_failure(reply);
    // Keep the garbage collection status of each ledger directory, because BookieView has only a summary.
    if (endpoint == kBookieGcDetails && ingested) reading_.collectors = bookie::decode_gc_details(reply.body).value();
  }

  // `reply` is the failed or invalid response of the admin API.
  BookieAccess access_after_failure(const Reply& reply) const {
    if (reply.is_not_offered()) return BookieAccess::kNoAdminApi;
    const bool has_bookie_metrics = known_.views().front().reachable;
    if (has_bookie_metrics) return BookieAccess::kAdminApi;
    if (reply.status == 500 || reply.error.code() == Errc::kTruncated) return BookieAccess::kAdminApi;
    // A proxy or service mesh responds with HTTP 502 to 504 in place of a bookie that it cannot reach.
    if (reply.status == 0 || reply.status >= 502) return BookieAccess::kNoResponse;
    return BookieAccess::kNoAdminApi;  // Another program uses the port.
  }

  BookieApi* api_;
  std::string name_;
  inventory::Bookies known_;
  BookieReading reading_;
};

boost::asio::awaitable<void> read_concurrently(std::vector<BookieReader>* readers) {
  const auto executor = co_await boost::asio::this_coro::executor;
  async::Tasks tasks(executor);
  for (BookieReader& reader : *readers) tasks.spawn("read bookie", reader.read());
  co_await tasks.join();
}

}  // namespace

double BookieReading::disk_usage_ratio() const { return detector::highest_usage(view.dir_usage_ratio).value_or(0); }

bool BookieReading::has_suspended_compaction() const {
  return view.compaction.major_suspended == true || view.compaction.minor_suspended == true;
}

bool BookieReading::may_have_suspended_compaction() const {
  const bool can_resume = view.compaction.major_suspended.has_value();
  return has_suspended_compaction() || (can_resume && detector::has_several_ledger_directories(view));
}

// A bookie does not report its version. It exports the size of its write cache since 4.15, and reports a suspension
// since 4.16.
bool BookieReading::can_collect_without_compacting() const {
  return view.dir_write_cache_bytes.has_value() || view.compaction.major_suspended.has_value();
}

// If the JVM metrics give no start time, use the time of the last major compaction: until its first major compaction, a
// bookie reports its start time there.
OptionalTime BookieReading::started_ms() const {
  if (view.started_ms) return view.started_ms;
  if (collectors.empty() || collectors.front().major_compaction_count != 0) return std::nullopt;
  return collectors.front().last_major_compaction_ms;
}

bool BookieReading::has_restarted_since(const BookieReading& earlier) const {
  return started_ms() && started_ms() != earlier.started_ms();
}

std::vector<BookieReading> read_bookies(BookieApi& api, const std::vector<std::string>& names) {
  std::vector<BookieReader> readers;
  readers.reserve(names.size());
  for (const std::string& name : names) readers.emplace_back(api, name);
  api.wait_for_completion(read_concurrently(&readers));
  std::vector<BookieReading> readings(readers.size());
  std::ranges::transform(readers, readings.begin(), &BookieReader::result);
  return readings;
}

Result<std::set<std::string>> read_registered_bookies(BookieApi& api, const std::string& name) {
  std::set<std::string> registered;
  for (const bool read_only : {false, true}) {
    const std::string path = pulsar::bookies_registered_path(read_only);
    const Reply reply = api.wait_for(api.get_from_bookie(name, path));
    if (!reply.ok()) return reply.error;
    const Result<std::vector<std::string>> ids = bookie::decode_registered_bookies(reply.body);
    if (!ids) return ids.error();
    registered.insert(ids->begin(), ids->end());
  }
  return registered;
}

}  // namespace tidemark::cleanup
