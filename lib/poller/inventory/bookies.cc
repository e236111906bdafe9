#include "poller/inventory/bookies.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cmath>
#include <ranges>
#include <utility>

#include "base/units.h"
#include "pulsar/bookie/compaction.h"
#include "pulsar/bookie/metrics.h"

namespace tidemark::inventory {
namespace {

using pulsar::Endpoint;

// How often the rarely changing parts of a bookie's admin API, such as its configuration, are requested.
constexpr Duration kAdminApiInterval{3600000};
// Time allowed for a bookie's first disk check after it starts. The default diskCheckInterval is 10 seconds.
constexpr Duration kFirstDiskCheckTimeout{60000};
// After a bookie times out reading the metadata store, bookie requests that read the store pause for this long.
constexpr Duration kStoreQueryPause = std::chrono::minutes{10};
// Values of the bookie_SERVER_STATUS metric.
constexpr int kWritable = 1;
constexpr int kUnregistered = -1;

// True if a directory's usage has changed by over a percentage point between two polls, as it does after a resize.
bool usage_has_jumped(const model::BookieView& before, const model::BookieView& now) {
  return std::ranges::any_of(now.dir_usage_ratio, [&](const auto& dir) {
    const auto earlier = before.dir_usage_ratio.find(dir.first);
    return earlier != before.dir_usage_ratio.end() && std::abs(dir.second - earlier->second) > 0.01;
  });
}
constexpr double kNearlyFullRatio = 0.8;

// Whether the bookie's compaction may be suspended: it was suspended when last checked, the bookie is read-only, or a
// disk is nearly full. Always false if the bookie has not reported its suspension state.
bool may_have_suspended_compaction(const model::BookieView& view) {
  const auto& major = view.compaction.major_suspended;
  const auto& minor = view.compaction.minor_suspended;
  if (!major && !minor) return false;
  if (major.value_or(false) || minor.value_or(false)) return true;
  const auto& dirs = view.dir_usage_ratio;
  return view.status == 0 ||
         std::any_of(dirs.begin(), dirs.end(), [](const auto& dir) { return dir.second >= kNearlyFullRatio; });
}

bool reports_unregistered(const model::BookieView& view) { return view.reachable && view.status == kUnregistered; }

// Describes a failed request for bookie metrics.
std::string describe_metrics_failure(const model::Exchange& exchange) {
  if (!exchange.error.empty()) return exchange.error;
  const bool denied = exchange.status == 401 || exchange.status == 403;
  return describe_failure(exchange) +
         (denied ? "; Tidemark sends no credentials to bookies, so allow anonymous access" : "");
}

// Returns an error if some of the bookie's metrics had to be ignored.
Result<void> check_metrics(const bookie::Metrics& metrics) {
  if (metrics.invalid_values > 0) {
    const auto others = metrics.invalid_values > 1 ? fmt::format(" ({} more ignored)", metrics.invalid_values - 1) : "";
    return Error{Errc::kMalformed,
                 fmt::format("{}, which is invalid and was ignored{}; check the bookie's log and disks",
                             metrics.first_invalid_sample, others)};
  }
  if (metrics.ignored_dirs == 0) return {};
  return Error{Errc::kTooLarge,
               fmt::format("ignoring {} above the limit of {}",
                           counted(metrics.ignored_dirs, "ledger directory", "ledger directories"), bookie::kMaxDirs)};
}

// The endpoints to request from each bookie, in order. The admin API is used only after valid metrics show that the
// server is a bookie.
constexpr std::array kBookieEndpoints{Endpoint::kBookieMetrics, Endpoint::kBookieConfiguration, Endpoint::kBookieInfo,
                                      Endpoint::kBookieCompactionSuspension, Endpoint::kBookieGcDetails};

}  // namespace

void Bookies::begin_poll(TimeMs now) {
  now_ = now;
  for (auto& [name, bookie] : bookies_) {
    bookie.view.reachable = false;
    bookie.unmeasured_dirs.clear();
  }
}

void Bookies::restore(const model::BookieView& saved) {
  bookies_[saved.name].view = saved;
  any_responded_ = true;
}

void Bookies::set_listed_bookies(const std::vector<std::string>& ids) {
  registrations_.add_known_bookies(ids);
  const auto before = std::exchange(listed_hosts_, {});
  for (const auto& id : ids) listed_hosts_.emplace(host_without_port(id));
  if (listed_hosts_ != before) registrations_requested_ms_.reset();
  std::erase_if(bookies_, [&](const auto& item) {
    return before.contains(host_without_port(item.first)) && !listed_hosts_.contains(host_without_port(item.first));
  });
}

std::int64_t Bookies::omitted_count() const {
  if (bookies_.empty()) return 0;
  const std::size_t registered = registrations_.registered_count().value_or(listed_hosts_.size());
  const std::size_t in_cluster = std::min(registered, listed_hosts_.size());
  // A lost bookie that is still configured must not stand in for its replacement.
  const auto is_registered = [&](const Bookie& bookie) { return !build_bookie_view(bookie).is_unregistered(); };
  const bool has_registered_count = registrations_.registered_count().has_value();
  const std::int64_t monitored =
      has_registered_count ? std::ranges::count_if(std::views::values(bookies_), is_registered) : std::ssize(bookies_);
  return std::max<std::int64_t>(0, static_cast<std::int64_t>(in_cluster) - monitored);
}

bool Bookies::may_query_metadata_store() const {
  const auto has_lost_store = [](const auto& item) {
    return item.second.blocked_by_store_query || reports_unregistered(item.second.view);
  };
  return store_outage_suspected_ms_ != now_ && !is_after(store_queries_resume_ms_, now_) &&
         std::ranges::none_of(bookies_, has_lost_store);
}

std::string Bookies::metadata_store_symptom() const {
  const auto all = std::views::values(bookies_);
  const auto responding = std::ranges::count_if(all, &model::BookieView::reachable, &Bookie::view);
  if (2 * std::ranges::count_if(all, reports_unregistered, &Bookie::view) > responding)
    return "running bookies are not registered in it";
  // Blame a bookie's timeout on the metadata store only until kStoreQueryPause has passed. If the bookie stays
  // unresponsive for longer, the bookie itself may have failed.
  if (is_after(store_queries_resume_ms_, now_) && std::ranges::any_of(all, &Bookie::blocked_by_store_query))
    return "a bookie timed out reading it";
  return {};
}

bool Bookies::has_unregistered_bookie() const {
  return std::ranges::any_of(std::views::values(bookies_), reports_unregistered, &Bookie::view);
}

bool Bookies::has_unwritable_bookie() const {
  return std::ranges::any_of(std::views::values(bookies_), [&](const Bookie& bookie) {
    return (bookie.unresponsive && any_responded_) || bookie.view.status.value_or(kWritable) != kWritable;
  });
}

void Bookies::forget_silence() {
  for (auto& [name, bookie] : bookies_) bookie.unresponsive_since_ms.reset();
}

bool Bookies::is_due(const Bookie& bookie, Endpoint endpoint) const {
  const auto requested = bookie.requested_ms.find(endpoint);
  if (requested == bookie.requested_ms.end()) return true;
  if (requested->second == now_) return false;
  // A bookie that has just started has no disk usage metrics yet. Until it has, read its free space from the admin API
  // in every poll.
  if (endpoint == Endpoint::kBookieInfo && bookie.info && !bookie.unmeasured_dirs.empty()) return true;
  // Repeat the request after the bookie's status changes: the operator may have raised the usage threshold or enlarged
  // the disk.
  if (is_before(requested->second, bookie.view.status_since_ms)) return true;
  if (endpoint == Endpoint::kBookieCompactionSuspension && may_have_suspended_compaction(bookie.view)) return true;
  // Read gc_details in every poll, because an outdated response would make a long compaction look like a stopped
  // garbage collector.
  if (endpoint == Endpoint::kBookieGcDetails && bookie.view.collector.compacted_ms) return true;
  return endpoint == Endpoint::kBookieMetrics || now_ - requested->second >= kAdminApiInterval.count();
}

std::vector<Request> Bookies::take_due_requests(const std::vector<std::string>& names) {
  std::vector<Request> requests;
  for (const auto& name : names) {
    auto& bookie = bookies_[name];
    bookie.view.name = name;
    for (const auto endpoint : kBookieEndpoints) {
      if (endpoint != Endpoint::kBookieMetrics && !bookie.view.reachable) break;
      if (!is_due(bookie, endpoint)) continue;
      bookie.requested_ms[endpoint] = now_;
      requests.push_back({{endpoint}, model::Target::kBookie, name, pulsar::fixed_path(endpoint)});
    }
  }
  if (requests.empty()) add_bookie_list_requests(requests, names);
  return requests;
}

// Asks a reachable bookie for the list of registered bookies. The request can block that bookie's HTTP server, so it is
// sent only while another bookie is unreachable and not known to be unregistered, and once an hour while the brokers
// list more bookies than `names`.
void Bookies::add_bookie_list_requests(std::vector<Request>& requests, const std::vector<std::string>& names) {
  if (registrations_requested_ms_ == now_) return;
  const auto is_unreachable = [&](const std::string& name) { return !bookies_.at(name).view.reachable; };
  const auto is_unexplained = [&](const std::string& name) {
    return is_unreachable(name) && !registrations_.missing_since_ms(name);
  };
  const bool is_count_old = !is_within(kAdminApiInterval, registrations_requested_ms_, now_);
  const bool needs_count = listed_hosts_.size() > names.size() && is_count_old;
  if (!needs_count && std::ranges::none_of(names, is_unexplained)) return;
  if (!may_query_metadata_store()) return;
  for (const auto& name : names) {
    if (is_unreachable(name) || !bookies_.at(name).info) continue;
    registrations_requested_ms_ = now_;
    for (const bool read_only : {false, true}) {
      requests.push_back(
          {{Endpoint::kRegisteredBookies}, model::Target::kBookie, name, pulsar::bookies_registered_path(read_only)});
    }
    return;
  }
}

Result<void> Bookies::ingest_registered_bookies(const model::Exchange& exchange) {
  if (exchange.status != 200) return {};
  const auto decoded = bookie::decode_registered_bookies(exchange.body);
  if (!decoded) return decoded.error();
  registrations_.ingest(now_, exchange.name, pulsar::requests_read_only_bookies(exchange.path), *decoded);
  return {};
}

Result<void> Bookies::ingest(const model::Exchange& exchange, Endpoint endpoint) {
  const bool queries_store = endpoint == Endpoint::kRegisteredBookies || endpoint == Endpoint::kLedgerList;
  if (queries_store && exchange.timed_out && bookies_.contains(exchange.name)) {
    bookies_.at(exchange.name).blocked_by_store_query = true;
    store_queries_resume_ms_ = now_ + kStoreQueryPause.count();
  }
  if (endpoint == Endpoint::kRegisteredBookies) return ingest_registered_bookies(exchange);
  if (std::ranges::count(kBookieEndpoints, endpoint) == 0) return {};
  auto& bookie = bookies_[exchange.name];
  bookie.view.name = exchange.name;
  if (endpoint == Endpoint::kBookieMetrics) return ingest_metrics(bookie, exchange);
  if (endpoint == Endpoint::kBookieInfo) return ingest_info(bookie, exchange);
  if (endpoint == Endpoint::kBookieCompactionSuspension) return ingest_compaction_suspension(bookie, exchange);
  if (exchange.status != 200) return {};
  if (endpoint == Endpoint::kBookieGcDetails) return ingest_gc_details(bookie, exchange);
  return ingest_configuration(bookie, exchange);
}

Result<void> Bookies::ingest_metrics(Bookie& bookie, const model::Exchange& exchange) {
  auto& before = bookie.view;
  // A service mesh responds with HTTP 502 to 504 in place of a bookie that is down.
  bookie.unresponsive = exchange.status == 0 || exchange.status >= 502;
  bookie.unresponsive_since_ms = true_since(bookie.unresponsive_since_ms, bookie.unresponsive, now_);
  // Any result but a timeout shows that the bookie's HTTP server is no longer blocked. A refused connection means that
  // the process has ended.
  if (!exchange.timed_out) bookie.blocked_by_store_query = false;
  before.refuses_connection = exchange.was_refused;
  if (exchange.status != 200) {
    before.reachable = false;
    before.problem = describe_metrics_failure(exchange);
    return {};
  }
  auto decoded = bookie::decode_metrics(exchange.body);
  if (!decoded) {
    before.problem = decoded.error().text();
    return decoded.error();
  }
  auto& view = decoded->view;
  if (view.status.value_or(kUnregistered) != kUnregistered) registrations_.mark_registered(exchange.name);
  // A restarted bookie claims to be writable until its first disk check, even on a full disk. Keep its old status.
  const bool before_disk_check =
      decoded->awaits_first_disk_check() && view.status == kWritable && before.status.value_or(kWritable) != kWritable;
  bookie.unchecked_since_ms = true_since(bookie.unchecked_since_ms, before_disk_check, now_);
  if (is_within(kFirstDiskCheckTimeout, bookie.unchecked_since_ms, now_)) {
    view.status = before.status;
    view.writable_dirs = before.writable_dirs;
    view.writable_index_dirs = before.writable_index_dirs;
  }
  if (!view.status) view.status = before.status;
  view.status_since_ms = view.status == before.status ? before.status_since_ms.or_else(now_) : now_;
  view.name = exchange.name;
  view.reachable = any_responded_ = true;
  view.read_ms = now_;
  view.has_settings = before.has_settings;
  view.usage_threshold = before.usage_threshold;
  view.when_full = before.when_full;
  view.compaction = before.compaction;
  view.collector = before.collector;
  bookie.default_write_cache_bytes = decoded->default_write_cache_bytes;
  // Remember the ledger directories whose usage the bookie has not measured yet. Skip this if any metric was invalid,
  // because the list of directories may then be incomplete.
  if (decoded->awaits_first_disk_check() && decoded->invalid_values == 0)
    bookie.unmeasured_dirs = std::move(decoded->unmeasured_dirs);
  // A jump in disk usage may mean that the disk was resized, so request the disk size again.
  if (bookie.info && usage_has_jumped(before, view)) bookie.requested_ms.erase(Endpoint::kBookieInfo);
  before = std::move(view);
  return check_metrics(*decoded);
}

Result<void> Bookies::ingest_configuration(Bookie& bookie, const model::Exchange& exchange) {
  const auto decoded = bookie::decode_configuration(exchange.body);
  if (!decoded) return decoded.error();
  bookie.view.has_settings = true;
  bookie.view.usage_threshold = decoded->disk_usage_threshold;
  bookie.view.when_full = {decoded->read_only_on_any_disk, decoded->read_only_mode, decoded->disk_usage_lwm_threshold};
  bookie.view.compaction.suspension_usage_ratio = decoded->disk_usage_warn_threshold;
  bookie.view.compaction.forced_when_full = decoded->forced_when_full;
  bookie.view.compaction.max_log_bytes = decoded->max_log_bytes;
  bookie.view.compaction.major_threshold = decoded->major_compaction_threshold;
  bookie.view.compaction.disk_check_interval = decoded->disk_check_interval;
  bookie.view.compaction.write_cache_bytes = decoded->write_cache_bytes;
  bookie.view.compaction.index_buffer_bytes = decoded->index_buffer_bytes;
  bookie.view.collector.pause = decoded->gc_wait_time;
  bookie.view.collector.minor_interval = decoded->minor_interval;
  return {};
}

Result<void> Bookies::ingest_gc_details(Bookie& bookie, const model::Exchange& exchange) {
  const auto dirs = bookie::decode_gc_details(exchange.body);
  if (!dirs) return dirs.error();
  auto& collector = bookie.view.collector;
  const auto compacted_ms = [](const bookie::GarbageCollectorStatus& dir) {
    return later_of(dir.last_major_compaction_ms, dir.last_minor_compaction_ms);
  };
  collector.compacted_ms = std::ranges::max(*dirs | std::views::transform(compacted_ms), is_newer);
  collector.compacting = std::ranges::any_of(*dirs, &bookie::GarbageCollectorStatus::is_compacting);
  collector.directories = dirs->size();
  return {};
}

Result<void> Bookies::ingest_compaction_suspension(Bookie& bookie, const model::Exchange& exchange) {
  auto& compaction = bookie.view.compaction;
  if (exchange.status == 404) compaction.major_suspended = compaction.minor_suspended = std::nullopt;
  if (exchange.status != 200) return {};
  const auto decoded = bookie::decode_suspension(exchange.body);
  if (!decoded) return decoded.error();
  compaction.major_suspended = decoded->major;
  compaction.minor_suspended = decoded->minor;
  return {};
}

Result<void> Bookies::ingest_info(Bookie& bookie, const model::Exchange& exchange) {
  // Keep the last known disk size on transient failures. HTTP 404 means that the admin API is disabled.
  if (exchange.status == 404) bookie.info.reset();
  if (exchange.status != 200) return {};
  const auto decoded = bookie::decode_info(exchange.body);
  if (!decoded) return decoded.error();
  bookie.info = *decoded;
  bookie.info_ms = now_;
  return {};
}

void Bookies::retain(const std::vector<std::string>& names) {
  std::erase_if(bookies_,
                [&](const auto& item) { return std::find(names.begin(), names.end(), item.first) == names.end(); });
}

bool Bookies::is_only_bookie_on_host(std::string_view name) const {
  const auto same = [&](const auto& item) { return host_without_port(item.first) == host_without_port(name); };
  return std::count_if(bookies_.begin(), bookies_.end(), same) == 1;
}

model::BookieView Bookies::build_bookie_view(const Bookie& bookie) const {
  auto view = bookie.view;
  if (!view.compaction.write_cache_bytes) view.compaction.write_cache_bytes = bookie.default_write_cache_bytes;
  view.down = bookie.unresponsive && any_responded_;
  if (view.down) view.down_since_ms = bookie.unresponsive_since_ms;
  const auto missing_since = registrations_.missing_since_ms(view.name);
  if (!view.reachable && missing_since && is_only_bookie_on_host(view.name)) {
    view.status = kUnregistered;
    view.status_since_ms = missing_since;
  }
  view.is_listed_as_writable =
      !view.reachable && registrations_.is_writable(view.name, now_) && is_only_bookie_on_host(view.name);
  if (!bookie.info) return view;
  view.capacity_bytes = bookie.info->total_bytes;
  if (bookie.info_ms == now_) view.free_bytes = bookie.info->free_bytes;
  // The bookie's admin API sums disk usage over all ledger directories, so use it only if there is just one directory.
  const auto usage = bookie.info->usage_ratio();
  if (bookie.unmeasured_dirs.size() == 1 && bookie.info_ms == now_ && usage > 0) {
    view.dir_usage_ratio.emplace(bookie.unmeasured_dirs.front(), usage);
  }
  return view;
}

std::vector<model::BookieView> Bookies::views() const {
  std::vector<model::BookieView> views;
  for (const auto& [name, bookie] : bookies_) views.push_back(build_bookie_view(bookie));
  return views;
}

}  // namespace tidemark::inventory
