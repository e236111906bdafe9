#include "cleanup/bookies/bookie_set.h"

#include <fmt/format.h>

#include <algorithm>
#include <functional>

#include "base/manual.h"
#include "detector/bookie/outage.h"
#include "detector/constants.h"
#include "poller/inventory/topology.h"
#include "pulsar/cluster_responses.h"

namespace tidemark::cleanup {

BookieSet::BookieList BookieSet::read_bookie_list() const {
  const Reply reply = context_->api.get(pulsar::fixed_path(pulsar::Endpoint::kBookies));
  if (!reply.ok())
    return {.ids = reply.error, .is_offered = !reply.is_not_offered(), .has_response = reply.status != 0};
  return {.ids = pulsar::decode_bookies(reply.body)};
}

model::BrokerDefaults BookieSet::read_broker_defaults() const {
  const std::string path = pulsar::fixed_path(pulsar::Endpoint::kRuntimeConfiguration);
  Result<model::BrokerDefaults> defaults = context_->api.read(path, pulsar::decode_runtime_configuration);
  if (!defaults) return {};
  return std::move(*defaults);
}

std::string BookieSet::shared_host_problem() const {
  if (shared_host_.empty()) return {};
  return fmt::format("Several bookies run on {}, but only one port is known. List all in clusters[].bookies.urls.",
                     shared_host_);
}

Result<BookieSet> BookieSet::find(const CompactionContext& context, const config::Cluster& cluster,
                                  BookieRecords records) {
  BookieSet set(context);
  for (const std::string& name : set.discover(cluster)) {
    set.bookies_.emplace_back(context, name, std::move(records[name]));
    records.erase(name);
  }
  for (const auto& [name, record] : records) {
    if (record.has_unconfirmed_compaction) set.lost_while_compacting_.insert(name);
  }
  if (const auto read = set.read_again(); !read) return read.error();
  set.sort_for_compaction();
  return set;
}

std::vector<std::string> BookieSet::discover(const config::Cluster& cluster) {
  BookieApi& api = context_->api;
  if (!api.configured_bookies().empty()) return api.configured_bookies();
  const BookieList list = read_bookie_list();
  if (!list.ids) {
    discovery_error_ = list.ids.error().at("cannot list the bookies, and clusters[].bookies.urls is not set");
    has_discovery_failed_ = list.is_offered;
    return {};
  }
  if (list.ids->empty())
    discovery_error_ =
        Error{Errc::kConfig, api.url() + " lists no bookies. Set clusters[].bookies.urls, or omit --compact."};
  inventory::Options options;
  options.bookie_metrics_port = cluster.bookies.metrics_port;
  inventory::Topology topology(options);
  topology.ingest_defaults(read_broker_defaults());
  topology.ingest_bookies(*list.ids);
  is_standalone_ = topology.is_standalone();
  if (is_standalone_) return {};
  shared_host_ = topology.shared_bookie_host();
  has_every_bookie_ = shared_host_.empty();
  return topology.bookies();
}

// Bookies with an unconfirmed compaction come first, because the others must wait for them.
void BookieSet::sort_for_compaction() {
  std::ranges::stable_sort(bookies_, std::greater{},
                           [](const auto& bookie) { return bookie.first_reading().disk_usage_ratio(); });
  std::ranges::stable_partition(bookies_, &BookieCompactor::has_unconfirmed_earlier_compaction);
}

std::vector<model::BookieView> BookieSet::views() const {
  std::vector<model::BookieView> views(bookies_.size());
  std::ranges::transform(bookies_, views.begin(), [](const auto& bookie) { return bookie.latest().view; });
  return views;
}

bool BookieSet::has_admin_api() const {
  return std::ranges::count(bookies_, BookieAccess::kAdminApi, &BookieCompactor::best_access) > 0;
}

Result<void> BookieSet::read_again() {
  std::vector<BookieCompactor*> wanted;
  std::vector<std::string> names;
  for (BookieCompactor& bookie : bookies_) {
    const bool was_tried = bookie.latest().read_ms.has_value();
    if (was_tried && bookie.best_access() == BookieAccess::kNoResponse) continue;
    wanted.push_back(&bookie);
    names.push_back(bookie.name());
  }
  std::vector<BookieReading> readings = read_bookies(context_->api, names);
  for (std::size_t i = 0; i < wanted.size(); ++i) {
    if (auto updated = wanted[i]->update(std::move(readings[i])); !updated) return updated;
  }
  return {};
}

Result<void> BookieSet::read_for_guards() {
  if (auto read = read_again(); !read) return read;
  if (std::ranges::any_of(bookies_, &BookieCompactor::needs_write_rate)) {
    if (auto paused = context_->pause(BookieCompactor::kWriteRateWindow); !paused) return paused;
    if (auto read = read_again(); !read) return read;
  }
  all_registered_bookies_respond_ = do_all_registered_bookies_respond();
  const bool has_configured_bookies = !context_->api.configured_bookies().empty();
  if (has_configured_bookies && has_admin_api()) brokers_list_ = read_bookie_list();
  omitted_missing_bookies_ = read_omitted_missing_bookies();
  return {};
}

// Compares numbers instead of names, because a bookie's ID need not resemble its HTTP address.
bool BookieSet::do_all_registered_bookies_respond() const {
  std::size_t responding = 0;
  for (const BookieCompactor& bookie : bookies_) {
    if (bookie.best_access() == BookieAccess::kNoResponse) continue;
    // An unregistered bookie that is running suggests that the metadata store is down, so do not query the store.
    if (!bookie.latest().is_registered()) return false;
    ++responding;
  }
  if (responding == bookies_.size()) return true;
  if (!has_admin_api()) return false;
  const Result<std::set<std::string>> registered = read_registered_ids();
  return registered && registered->size() == responding;
}

bool BookieSet::has_left(const BookieCompactor& bookie) const {
  return bookie.best_access() == BookieAccess::kNoResponse && all_registered_bookies_respond_;
}

Result<std::set<std::string>> BookieSet::read_registered_ids() const {
  const auto with_api = std::ranges::find(bookies_, BookieAccess::kAdminApi, &BookieCompactor::best_access);
  return read_registered_bookies(context_->api, with_api->name());
}

Result<std::set<std::string>> BookieSet::read_omitted_missing_bookies() const {
  std::set<std::string> missing;
  if (!brokers_list_) return missing;
  const BookieList& list = *brokers_list_;
  // Full disks can take the brokers down, so a compaction must not depend on them.
  if (!list.is_offered || !list.has_response) return missing;
  if (!list.ids) return list.ids.error();
  if (list.ids->size() <= bookies_.size()) return missing;
  const Result<std::set<std::string>> registered = read_registered_ids();
  if (!registered) return registered.error();
  for (const std::string& id : *list.ids) {
    if (!registered->contains(id)) missing.insert(id);
  }
  return missing;
}

std::set<std::string> BookieSet::missing_bookies() const {
  std::set<std::string> names = lost_while_compacting_;
  if (omitted_missing_bookies_) names.insert(omitted_missing_bookies_->begin(), omitted_missing_bookies_->end());
  for (const BookieCompactor& bookie : bookies_) {
    const bool runs_unregistered = bookie.latest().view.state() == model::BookieState::kUnregistered;
    if (has_left(bookie) || runs_unregistered) names.insert(bookie.name());
  }
  return names;
}

GuardResult BookieSet::missing_bookie_guard() const {
  if (!context_->is_unattended) return GuardResult::safe();
  if (!missing_bookies().empty()) return GuardResult::unknown("--yes allows no compaction while a bookie is missing");
  if (omitted_missing_bookies_) return GuardResult::safe();
  return GuardResult::unknown("a bookie may be missing: " + omitted_missing_bookies_.error().text());
}

BookieCautions BookieSet::removal_cautions() const {
  BookieCautions cautions;
  for (const std::string& name : missing_bookies()) cautions.insert({BookieCaution::kMissing, name});
  if (may_have_disconnected_readers()) cautions.insert({BookieCaution::kNotWritable});
  for (const BookieCompactor& bookie : bookies_) {
    if (bookie.safety_check().needs_restart()) cautions.insert({BookieCaution::kNeedsRestart, bookie.name()});
    if (!bookie.own_compaction_warning().empty()) cautions.insert({BookieCaution::kCompactsOnItsOwn, bookie.name()});
  }
  return cautions;
}

BookieCautions BookieSet::compaction_cautions() const {
  BookieCautions cautions;
  for (const std::string& name : missing_bookies()) cautions.insert({BookieCaution::kMissing, name});
  for (const BookieCompactor& bookie : bookies_) {
    if (!bookie.safety_check().caution.empty()) cautions.insert({BookieCaution::kCompactionSideEffect, bookie.name()});
  }
  return cautions;
}

bool BookieSet::depends_on_freed_bytes() const {
  return std::ranges::any_of(bookies_, [](const BookieCompactor& bookie) {
    const auto check = bookie.safety_check();
    return check.verdict == detector::CompactionVerdict::kStaysReadOnly || check.compacts_automatically;
  });
}

void BookieSet::predict_usage_after_removal(const detector::ClusterSize& cluster, std::int64_t freed_bytes) {
  const detector::FreedByBookie freed = detector::divide_freed_bytes(views(), cluster, freed_bytes);
  for (BookieCompactor& bookie : bookies_) {
    const std::int64_t bytes = freed.at(bookie.latest().view.name);
    bookie.predict_usage_after_removal(bytes);
  }
}

detector::RemovalOutcome BookieSet::predict_removal(const detector::ClusterSize& cluster,
                                                    const model::FreedStorage& freed) const {
  std::vector<model::BookieView> bookies;
  detector::EarlierByBookie earlier;
  for (const BookieCompactor& bookie : bookies_) {
    model::BookieView& view = bookies.emplace_back(bookie.latest().view);
    if (has_left(bookie)) view.status = detector::kUnregistered;
    view.has_settings = view.has_settings && bookie.latest().error.empty();
    earlier[view.name] = bookie.earlier_measurements();
  }
  return detector::predict_removal({bookies, cluster, std::move(earlier)}, freed);
}

// clusters[].bookies.urls can be out of date, and a removal also affects the bookies that it omits.
GuardResult BookieSet::check_no_bookie_is_omitted() const {
  if (context_->api.configured_bookies().empty()) return GuardResult::safe();
  if (!brokers_list_) return GuardResult::unknown("the brokers' list of bookies was not read");
  const BookieList& list = *brokers_list_;
  if (list.is_offered) {
    if (!list.ids) return GuardResult::unknown(list.ids.error().at("cannot list the bookies").text());
    if (list.ids->size() <= bookies_.size()) return GuardResult::safe();
  }

  // The brokers deny their list to a tenant admin, and it includes bookies that no longer run. So ask a bookie.
  const Result<std::set<std::string>> registered = read_registered_ids();
  if (!registered) return GuardResult::unknown(registered.error().at("cannot list the registered bookies").text());
  if (registered->size() <= bookies_.size()) return GuardResult::safe();
  return GuardResult::unknown(
      fmt::format("{} bookies are registered, but clusters[].bookies.urls lists {}. Add the other bookies.",
                  registered->size(), bookies_.size()));
}

GuardResults BookieSet::removal_guards(bool plan_had_admin_api) const {
  if (is_standalone_) return {GuardResult::safe()};
  if (has_discovery_failed_) return {GuardResult::unknown(discovery_error_->text())};
  if (!has_admin_api() && plan_had_admin_api) {
    return {
        GuardResult::unknown("The plan reached the bookies' admin API, but this run does not. Check that the bookies "
                             "are running, and run the cleanup where you wrote the plan.")};
  }
  if (!has_admin_api()) {
    return {
        GuardResult::unknown("The bookies were not checked, because their admin API is disabled or unreachable. If a "
                             "disk is over 90% full, a removal can start a compaction that stops writes or destroys "
                             "messages; see " +
                                 manual_page("docs/disk-full.md#with-the-helm-charts-settings") + ".",
                             BlindSpot::kBookies)};
  }
  GuardResults guards{check_no_bookie_is_omitted()};
  if (!shared_host_.empty()) guards.push_back(GuardResult::unknown(shared_host_problem()));
  for (const BookieCompactor& bookie : bookies_) {
    if (has_left(bookie)) continue;
    GuardResult guard = bookie.removal_guard();
    if (guard.is_safe() && bookie.safety_check().compacts_automatically) {
      guard = missing_bookie_guard();
      guard.reason.insert(0, "A removal would make it compact on its own, but ");
    }
    guard.reason.insert(0, bookie.name() + ": ");
    guards.push_back(std::move(guard));
  }
  return guards;
}

GuardResults BookieSet::compaction_guards() const {
  GuardResults guards;
  if (!shared_host_.empty())
    guards.push_back(GuardResult::unknown("a bookie on " + shared_host_ + " could not be checked"));
  for (const BookieCompactor& bookie : bookies_) {
    if (!has_left(bookie)) guards.push_back(bookie.guard_for_other_bookies());
  }
  guards.push_back(missing_bookie_guard());
  return guards;
}

Result<void> BookieSet::check_may_continue() const {
  const Decision decision = decide(compaction_guards());
  if (!decision) return Error{Errc::kIo, decision.error().reason};
  return {};
}

// A bookie that crashed while compacting may have lost its copy of the data, so the other copies must stay untouched.
GuardResult BookieSet::earlier_compaction_guard(const BookieCompactor& next) const {
  if (next.has_unconfirmed_earlier_compaction()) return GuardResult::safe();
  const auto unconfirmed = std::ranges::find_if(bookies_, &BookieCompactor::has_unconfirmed_earlier_compaction);
  if (unconfirmed == bookies_.end()) return GuardResult::safe();
  return GuardResult::unknown("the last compaction of " + unconfirmed->name() +
                              " is not known to have succeeded; see " +
                              manual_page("docs/disk-full.md#compact-the-bookies"));
}

AllBookiesCheck BookieSet::check_before_compacting(const BookieCompactor& next) {
  return [this, &next]() -> Result<GuardResults> {
    if (const auto read = read_for_guards(); !read) return read.error();
    GuardResults guards = compaction_guards();
    guards.push_back(earlier_compaction_guard(next));
    return guards;
  };
}

bool BookieSet::compact() {
  if (const Result<void> done = compact_all(); !done) early_stop_ = done.error();
  // Read all bookies again for the summary, because even those that were not compacted may have changed.
  const Result<void> read = read_again();
  if (!read || early_stop_) return false;
  return std::ranges::all_of(bookies_, [&](const BookieCompactor& bookie) {
    if (has_left(bookie)) return true;
    return bookie.is_compacted() && bookie.latest().view.state() == model::BookieState::kWritable;
  });
}

bool BookieSet::may_have_disconnected_readers() const {
  if (!missing_bookies().empty()) return true;
  const auto is_writable = [](const BookieCompactor& bookie) {
    return bookie.latest().view.state() == model::BookieState::kWritable;
  };
  const auto has_known_state = [](const BookieCompactor& bookie) {
    return bookie.latest().view.state() != model::BookieState::kUnknown;
  };
  return std::ranges::any_of(bookies_, has_known_state) && !std::ranges::all_of(bookies_, is_writable);
}

// True if too few bookies are writable to create a ledger, or if that is unknown.
bool BookieSet::may_lack_writable_bookies() const {
  model::Snapshot snapshot;
  snapshot.bookies = views();
  snapshot.has_all_bookies = has_every_bookie_;
  snapshot.defaults = read_broker_defaults();
  const auto spare = detector::WriteCapacity(snapshot).spare_count();
  return !spare || *spare < 0;
}

Result<void> BookieSet::compact_all() {
  // Give the brokers time to delete the freed ledgers before compacting. A broker removes a ledger from the topic's
  // metadata first, and deletes it from BookKeeper in the background.
  constexpr Duration kLedgerDeletionWait{2000};
  if (auto paused = context_->pause(kLedgerDeletionWait); !paused) return paused;
  if (auto read = read_again(); !read) return read;
  // A bookie can lose far less than predicted: it may hold little of the removed data, or removals may have been
  // skipped. If its live bytes are out of date, BookieCompactor renews them by deleting unused entry logs.
  for (BookieCompactor& bookie : bookies_) bookie.discard_predicted_usage();
  // Restore writes first: compact each read-only bookie only until it is writable. A whole compaction can take hours.
  for (auto& bookie : bookies_) {
    if (!bookie.latest().is_read_only() || !may_lack_writable_bookies()) continue;
    if (!earlier_compaction_guard(bookie).is_safe()) continue;
    if (auto done = bookie.make_writable(check_before_compacting(bookie)); !done) return done;
    if (auto allowed = check_may_continue(); !allowed) return allowed;
  }
  // Wait for running compactions before starting another. An earlier, interrupted cleanup may also have started one.
  for (auto& bookie : bookies_) {
    if (bookie.has_pending_forced_gc()) {
      if (auto done = bookie.compact(check_before_compacting(bookie)); !done) return done;
      if (auto allowed = check_may_continue(); !allowed) return allowed;
    } else if (bookie.safety_check().is_safe() &&
               std::ranges::any_of(bookie.latest().collectors, &bookie::GarbageCollectorStatus::forced)) {
      if (auto idle = bookie.wait_until_idle(); !idle) return idle;
    }
  }
  for (auto& bookie : bookies_) {
    if (has_left(bookie)) continue;
    const Decision turn = decide({earlier_compaction_guard(bookie)});
    if (!turn) return Error{Errc::kIo, turn.error().reason};
    if (auto done = bookie.compact(check_before_compacting(bookie)); !done) return done;
    if (auto allowed = check_may_continue(); !allowed) return allowed;
  }
  return {};
}

}  // namespace tidemark::cleanup
