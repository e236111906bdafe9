#pragma once
// Schedules bookie requests and keeps each bookie's latest status. Metrics and gc_details are read in every poll, and
// the rest of the optional admin API normally once an hour.
//
// A bookie's HTTP server handles one request at a time. list_bookies and ledger/list wait for the metadata store, so
// during its outage they block the bookie's metrics and liveness probe. All other requests read only local data.

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "base/result.h"
#include "base/time.h"
#include "model/bookie_view.h"
#include "model/exchange.h"
#include "poller/inventory/registrations.h"
#include "poller/inventory/schedule/request.h"
#include "pulsar/bookie/admin_api.h"
#include "pulsar/paths.h"

namespace tidemark::inventory {

class Bookies {
 public:
  void begin_poll(TimeMs now);

  // Restores a bookie from saved state. Its status and disks hold until valid metrics arrive.
  void restore(const model::BookieView& saved);

  // Stores the bookie `ids` that the brokers list. Drops the state of bookies that are no longer listed.
  void set_listed_bookies(const std::vector<std::string>& ids);
  // Returns how many bookies the brokers list, or 0 if their list was not read.
  std::int64_t listed_count() const { return std::ssize(listed_hosts_); }
  // Whether views() has one entry for each bookie that the brokers list.
  bool has_all_listed_bookies() const { return !bookies_.empty() && bookies_.size() == listed_hosts_.size(); }
  // Returns how many more bookies the cluster has than views(). The brokers' list includes bookies that no longer run,
  // so a bookie's list of the registered ones takes precedence.
  std::int64_t omitted_count() const;

  // Call after begin_poll() if the brokers cannot read the metadata store.
  void suspect_metadata_store_outage() { store_outage_suspected_ms_ = now_; }
  // Whether it is safe to send a bookie a request that reads the metadata store. False if the store may be down. Call
  // after this poll's bookie metrics are ingested.
  bool may_query_metadata_store() const;
  // Returns the sign of a metadata store outage that the bookies show, such as "a bookie timed out reading it", or an
  // empty string if there is none.
  std::string metadata_store_symptom() const;
  // Whether a bookie is read-only, unregistered or down.
  bool has_unwritable_bookie() const;
  // Whether a running bookie says that it is not registered in the metadata store.
  bool has_unregistered_bookie() const;
  // Call after a poll in which Tidemark may have had no network. A bookie's silence then counts only from the next
  // poll.
  void forget_silence();

  // Returns the metrics and admin API requests to send now to the bookies in `names` ("host:port"). A request is
  // returned at most once per poll.
  std::vector<Request> take_due_requests(const std::vector<std::string>& names);

  // Ingests a bookie response with any status. Returns an error if some or all of the body is invalid.
  Result<void> ingest(const model::Exchange& exchange, pulsar::Endpoint endpoint);

  // Discards the status of bookies that are not in `names`.
  void retain(const std::vector<std::string>& names);

  std::vector<model::BookieView> views() const;

 private:
  struct Bookie {
    model::BookieView view;
    bool unresponsive = false;           // the last request for its metrics got no response from the bookie itself
    OptionalTime unresponsive_since_ms;  // empty unless `unresponsive` is set
    // A query of the metadata store timed out, and the bookie has not responded since.
    bool blocked_by_store_query = false;
    std::map<pulsar::Endpoint, TimeMs> requested_ms;
    // When the restarted bookie was first seen to report "writable" without having checked its disks. Empty if it is
    // not in that state.
    OptionalTime unchecked_since_ms;
    // The ledger directories of a bookie that has not measured its disk usage yet.
    std::vector<std::string> unmeasured_dirs;
    std::optional<std::int64_t> default_write_cache_bytes;  // see bookie::Metrics

    // Disk space reported by the bookie's admin API. Empty if that API is disabled.
    std::optional<bookie::Info> info;
    OptionalTime info_ms;  // start time of the poll that last read the bookie's disk space
  };

  bool is_due(const Bookie& bookie, pulsar::Endpoint endpoint) const;
  void add_bookie_list_requests(std::vector<Request>& requests, const std::vector<std::string>& names);
  bool is_only_bookie_on_host(std::string_view name) const;
  Result<void> ingest_registered_bookies(const model::Exchange& exchange);
  Result<void> ingest_metrics(Bookie& bookie, const model::Exchange& exchange);
  Result<void> ingest_info(Bookie& bookie, const model::Exchange& exchange);
  static Result<void> ingest_configuration(Bookie& bookie, const model::Exchange& exchange);
  static Result<void> ingest_gc_details(Bookie& bookie, const model::Exchange& exchange);
  static Result<void> ingest_compaction_suspension(Bookie& bookie, const model::Exchange& exchange);
  model::BookieView build_bookie_view(const Bookie& bookie) const;

  TimeMs now_ = 0;
  std::map<std::string, Bookie> bookies_;
  BookieRegistrations registrations_;
  OptionalTime registrations_requested_ms_;
  std::multiset<std::string, std::less<>> listed_hosts_;
  bool any_responded_ = false;  // some bookie has responded, in this run or according to the state file
  OptionalTime store_outage_suspected_ms_;
  // After a timeout, no request that reads the metadata store is sent until this time.
  OptionalTime store_queries_resume_ms_;
};

}  // namespace tidemark::inventory
