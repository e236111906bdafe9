#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "base/result.h"
#include "cleanup/apply/audit_log.h"
#include "cleanup/bookies/bookie_compactor.h"
#include "config/settings.h"
#include "detector/compaction/removal_outcome.h"

namespace tidemark::cleanup {

// A warning about the bookies that a confirmation must cover.
struct BookieCaution {
  enum Kind : std::uint8_t { kMissing, kNotWritable, kNeedsRestart, kCompactsOnItsOwn, kCompactionSideEffect } kind;
  std::string bookie = {};  // empty for kNotWritable

  auto operator<=>(const BookieCaution&) const = default;
};
using BookieCautions = std::set<BookieCaution>;

// Checks and compacts all bookies of a cluster for tidemark-cleanup. Returned strings are not escaped.
// Methods that return a Result fail if the audit log cannot be written. Not
// thread-safe.
class BookieSet {
 public:
  // Finds the bookies as a scan does, and reads them with GET requests. `context` must outlive
  // the result.
  static Result<BookieSet> find(const CompactionContext& context, const config::Cluster& cluster,
                                BookieRecords records);

  // Why no bookie was found, or nullopt if one was.
  const std::optional<Error>& discovery_error() const { return discovery_error_; }
  // True if the cluster is Pulsar standalone. all() is then empty, because its bookies have no HTTP port.
  bool is_standalone() const { return is_standalone_; }
  // The bookies, in the order of their compaction.
  const std::vector<BookieCompactor>& all() const { return bookies_; }
  // If several bookies share a host and only one of them is known, returns that problem and its fix. Otherwise empty.
  std::string shared_host_problem() const;
  // True if the bookie has not responded in this run, and is no longer registered.
  bool has_left(const BookieCompactor& bookie) const;
  // Returns the most recently read state of each bookie.
  std::vector<model::BookieView> views() const;
  // True if the admin API of at least one bookie has responded in this run.
  bool has_admin_api() const;

  // Reads the bookies' state again. Skips bookies that have never responded.
  Result<void> read_again();
  // Like read_again(), but also reads the write rates and registrations where a guard needs them. Can take seconds.
  Result<void> read_for_guards();
  // True if the safety verdict or the warning for any bookie depends on the size passed to
  // predict_usage_after_removal().
  bool depends_on_freed_bytes() const;
  // Tells each bookie's safety check its share of the `freed_bytes` that removing the subscriptions will free.
  // `freed_bytes` includes all replicas. compact() discards the prediction.
  void predict_usage_after_removal(const detector::ClusterSize& cluster, std::int64_t freed_bytes);

  // Returns the outcome of freeing this data, by the latest readings.
  detector::RemovalOutcome predict_removal(const detector::ClusterSize& cluster,
                                           const model::FreedStorage& freed) const;

  // Names the bookies that the configuration, the brokers or the audit logs know, but that are no longer in the
  // cluster. The others may hold the only copy of their data. Call read_for_guards() first.
  std::set<std::string> missing_bookies() const;
  // Not safe if the run is unattended, and a bookie is or may be missing. No compaction may then start.
  GuardResult missing_bookie_guard() const;
  // Return the cautions for removing subscriptions, and for compacting. Call read_for_guards() first.
  BookieCautions removal_cautions() const;
  BookieCautions compaction_cautions() const;
  // True if a bookie is read-only, down or missing. The C++ and Python clients close their connection after a failed
  // send. The broker then forgets the readers on it. Call read_for_guards() first.
  bool may_have_disconnected_readers() const;
  // Returns the guards for removing subscriptions. Call read_for_guards() first. `plan_had_admin_api` says whether
  // `tidemark plan` reached a bookie's admin API. May send GET requests.
  GuardResults removal_guards(bool plan_had_admin_api) const;
  // Fails if a guard forbids going on to compact another bookie.
  Result<void> check_may_continue() const;

  // Compacts each bookie that passes the safety check, fullest first. Returns true if all bookies were compacted and
  // none is read-only.
  bool compact();
  // Why compact() stopped early, if it did.
  const std::optional<Error>& early_stop() const { return early_stop_; }

 private:
  // The brokers' list of bookies.
  struct BookieList {
    Result<std::vector<std::string>> ids;
    bool is_offered = true;  // false if the brokers deny the request or do not have the endpoint
    bool has_response = true;
  };

  explicit BookieSet(const CompactionContext& context) : context_(&context) {}
  BookieList read_bookie_list() const;
  // Returns empty defaults if they cannot be read.
  model::BrokerDefaults read_broker_defaults() const;
  std::vector<std::string> discover(const config::Cluster& cluster);
  bool do_all_registered_bookies_respond() const;
  // Returns the IDs of the unregistered bookies in the brokers' list, if clusters[].bookies.urls is shorter.
  Result<std::set<std::string>> read_omitted_missing_bookies() const;
  // These two require has_admin_api().
  Result<std::set<std::string>> read_registered_ids() const;
  GuardResult check_no_bookie_is_omitted() const;
  GuardResults compaction_guards() const;
  // Not safe if `next` must wait for a bookie whose compaction in an earlier run is not known to have succeeded.
  GuardResult earlier_compaction_guard(const BookieCompactor& next) const;
  // Returns the check that `next` runs before each request to compact. It refers to this set and to `next`.
  AllBookiesCheck check_before_compacting(const BookieCompactor& next);
  void sort_for_compaction();
  bool may_lack_writable_bookies() const;
  Result<void> compact_all();

  const CompactionContext* context_;
  std::vector<BookieCompactor> bookies_;
  // The bookies that are not in `bookies_`, although an audit log has an unconfirmed compaction of theirs.
  std::set<std::string> lost_while_compacting_;
  // These two are as of the last read_for_guards(). The list is read only to verify clusters[].bookies.urls.
  std::optional<BookieList> brokers_list_;
  Result<std::set<std::string>> omitted_missing_bookies_;
  std::optional<Error> discovery_error_;
  bool has_discovery_failed_ = false;  // the request for the bookie list has failed, and was not merely denied
  bool is_standalone_ = false;
  bool all_registered_bookies_respond_ = false;
  bool has_every_bookie_ = false;  // `bookies_` has every bookie in the brokers' list
  std::string shared_host_;        // a host with several bookies, of which only one is in `bookies_`; or empty
  std::optional<Error> early_stop_;
};

}  // namespace tidemark::cleanup
