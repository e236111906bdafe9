#include "daemon/cleanup/bookie_set.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <functional>
#include <set>

#include "base/formats/text/display_text.h"
#include "base/formats/text/escape.h"
#include "base/rounded.h"
#include "base/units.h"
#include "detector/rules/bookie/outage.h"
#include "poller/inventory/topology.h"
#include "pulsar/cluster_responses.h"

namespace tidemark::daemon {
namespace {

using cleanup::GuardResult;

std::string format_disk_usage(double ratio) { return ratio > 0 ? fmt::format("{:.0f}%", 100 * ratio) : "unknown"; }

// Returns the warning to show before compacting this bookie, or the reason why it may be skipped.
std::string note_before_compaction(const BookieCompactor& bookie) {
  const auto check = bookie.safety_check();
  if (check.is_safe()) return check.caution;
  if (!check.may_delete_unused_logs()) return "Will not be compacted. " + bookie.refusal_reason();
  return "Will be compacted only if deleting unused entry logs frees enough space first. " + bookie.refusal_reason();
}

std::string compaction_threshold_advice(const BookieReading& bookie) {
  constexpr double kMinUsageForAdvice = 0.8;
  const double threshold = bookie.view.compaction.major_threshold.value_or(detector::kAdvisedCompactionThreshold);
  if (bookie.disk_usage_ratio() < kMinUsageForAdvice || threshold >= detector::kAdvisedCompactionThreshold) return {};
  if (!detector::can_raise_compaction_threshold(bookie.view)) return {};
  return fmt::format(
      "Compaction skips entry logs with at least {:.0f}% live data. If you expected more space, set "
      "majorCompactionThreshold={} in bookkeeper.conf, restart one bookie at a time, and compact again.",
      100 * threshold, detector::kAdvisedCompactionThreshold);
}

// Returns what the operator must still know or do about this bookie, or an empty string.
std::string note_after_compaction(const BookieCompactor& bookie) {
  if (bookie.has_pending_forced_gc()) {
    if (bookie.guard_for_other_bookies().is_safe()) return "Its compaction continues on its own.";
    return bookie.refusal_reason();
  }
  const auto& latest = bookie.latest();
  if (!bookie.is_compacted() && !bookie.refusal_reason().empty())
    return (latest.has_suspended_compaction() ? "Not compacted, and compaction stays suspended. " : "Not compacted. ") +
           bookie.refusal_reason();
  if (bookie.safety_check().needs_restart() || !latest.error.empty()) return bookie.refusal_reason();
  std::vector<std::string> steps;
  if (!bookie.is_compacted()) steps.emplace_back("Not compacted yet.");
  // Explain how to make the bookie writable if it became read-only during this run, or if it is still read-only after
  // its compaction.
  if (latest.is_read_only() && (bookie.is_compacted() || bookie.became_read_only()))
    steps.push_back(detector::read_only_advice(latest.view));
  if (latest.has_suspended_compaction() && !bookie.safety_check().is_safe())
    steps.push_back("Compaction stays suspended. " + bookie.refusal_reason());
  if (bookie.is_compacted()) steps.push_back(compaction_threshold_advice(latest));
  std::erase(steps, "");
  return fmt::to_string(fmt::join(steps, " "));
}

std::string format_disk_changes(const BookieCompactor& bookie) {
  auto before = bookie.first_reading().view.dir_usage_ratio;
  auto after = bookie.latest().view.dir_usage_ratio;
  auto dirs = before;
  dirs.insert(after.begin(), after.end());
  if (bookie.has_pending_forced_gc()) after.clear();
  std::string text;
  for (const auto& [dir, unused] : dirs) {
    const auto disk = dirs.size() > 1 ? bookie.name() + " " + dir : bookie.name();
    text += fmt::format("  {}: {} -> {}{}\n", formats::escape_for_log(disk), format_disk_usage(before[dir]),
                        format_disk_usage(after[dir]), bookie.latest().is_read_only() ? ", read-only" : "");
  }
  return text;
}

// The brokers' list of bookies.
struct BookieList {
  Result<std::vector<std::string>> ids;
  bool is_offered = true;  // false if the brokers deny the request or do not have the endpoint
};

BookieList read_bookie_list(AdminSession& session) {
  const cleanup::Reply reply = session.get(pulsar::fixed_path(pulsar::Endpoint::kBookies));
  if (!reply.ok()) return {.ids = reply.error, .is_offered = !reply.is_not_offered()};
  return {.ids = pulsar::decode_bookies(reply.body)};
}

std::string shared_host_text(const std::string& host) {
  return fmt::format("Several bookies run on {}, but only one port is known. List all in clusters[].bookies.urls.",
                     host);
}

}  // namespace

Result<BookieSet> BookieSet::find(const CompactionContext& context, const config::Cluster& cluster,
                                  cleanup::BookieRecords records) {
  BookieSet set(context);
  for (const std::string& name : set.discover(cluster))
    set.bookies_.emplace_back(context, name, std::move(records[name]));
  if (const auto read = set.read_again(); !read) return read.error();
  set.sort_for_compaction();
  return set;
}

std::vector<std::string> BookieSet::discover(const config::Cluster& cluster) {
  AdminSession& session = context_->session;
  if (!session.configured_bookies().empty()) return session.configured_bookies();
  const BookieList list = read_bookie_list(session);
  if (!list.ids) {
    discovery_error_ = list.ids.error().at("cannot list the bookies, and clusters[].bookies.urls is not set");
    has_discovery_failed_ = list.is_offered;
    return {};
  }
  if (list.ids->empty())
    discovery_error_ =
        Error{Errc::kConfig, session.url() + " lists no bookies. Set clusters[].bookies.urls, or omit --compact."};
  inventory::Options options;
  options.bookie_metrics_port = cluster.bookies.metrics_port;
  inventory::Topology topology(options);
  topology.ingest_bookies(*list.ids);
  shared_host_ = topology.shared_bookie_host();
  has_every_bookie_ = shared_host_.empty();
  return topology.bookies();
}

std::string BookieSet::unlisted_bookies_note() const {
  if (shared_host_.empty()) return {};
  return formats::escape_for_log(shared_host_text(shared_host_)) + "\n";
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
    const bool was_tried = bookie.latest().read_ms != 0;
    if (was_tried && bookie.best_access() == BookieAccess::kNoResponse) continue;
    wanted.push_back(&bookie);
    names.push_back(bookie.name());
  }
  std::vector<BookieReading> readings = read_bookies(context_->session, names);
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
  return {};
}

// Compares numbers instead of names, because a bookie's ID need not resemble its HTTP address.
bool BookieSet::do_all_registered_bookies_respond() const {
  std::vector<std::string> responding;
  for (const BookieCompactor& bookie : bookies_) {
    if (bookie.best_access() == BookieAccess::kNoResponse) continue;
    // An unregistered bookie that is running suggests that the metadata store is down, so do not query the store.
    if (!bookie.latest().is_registered()) return false;
    responding.push_back(bookie.name());
  }
  if (responding.size() == bookies_.size()) return true;
  if (!has_admin_api()) return false;
  const Result<std::size_t> registered = count_registered_bookies(context_->session, responding.front());
  return registered && *registered == responding.size();
}

bool BookieSet::has_left(const BookieCompactor& bookie) const {
  return bookie.best_access() == BookieAccess::kNoResponse && all_registered_bookies_respond_;
}

std::string BookieSet::departed_bookies_note() const {
  std::string text;
  for (const BookieCompactor& bookie : bookies_) {
    if (!has_left(bookie)) continue;
    text += fmt::format(
        "Bookie {} was not checked, because it is unreachable and no longer registered. The other bookies may hold the "
        "only copy of its data.\n",
        formats::escape_for_log(bookie.name()));
  }
  return text;
}

std::string BookieSet::format_notes(const std::function<std::string(const BookieCompactor&)>& note_of) const {
  std::vector<detector::BookieNote> notes;
  for (const BookieCompactor& bookie : bookies_) {
    if (!has_left(bookie)) notes.push_back({bookie.name(), note_of(bookie)});
  }
  std::string text;
  for (const std::string& line : detector::merge_bookie_notes(notes)) text += formats::escape_unprintable(line) + "\n";
  return text;
}

bool BookieSet::depends_on_freed_bytes() const {
  return std::ranges::any_of(bookies_, [](const BookieCompactor& bookie) {
    const auto check = bookie.safety_check();
    return check.verdict == detector::CompactionVerdict::kStaysReadOnly || check.compacts_automatically;
  });
}

void BookieSet::predict_usage_after_removal(std::int64_t freed_bytes) {
  const auto cluster = views();
  for (auto& bookie : bookies_)
    bookie.predict_usage_after_removal(detector::bytes_freed_on_bookie(bookie.latest().view, cluster, freed_bytes));
}

std::string BookieSet::removal_warning() const {
  const auto note_of = [](const BookieCompactor& bookie) {
    const auto check = bookie.safety_check();
    return check.compacts_automatically ? check.advice + check.caution : "";
  };
  const auto notes = format_notes(note_of);
  if (notes.empty()) return {};
  auto text =
      "Warning: After the removal, these bookies compact on their own, because of isForceGCAllowWhenNoSpace.\n" + notes;
  std::string commands;
  for (const auto& bookie : bookies_) {
    if (note_of(bookie).empty()) continue;
    if (!bookie.latest().view.compaction.major_suspended)  // bookies before 4.16 cannot suspend compaction
      return text + "To prevent that, first set isForceGCAllowWhenNoSpace=false, and restart one bookie at a time.\n";
    commands += fmt::format(
        "  {} --fail -X PUT -d '{{\"suspendMajor\":true,\"suspendMinor\":true}}' {}\n", context_->curl_command,
        formats::quote_for_shell(context_->session.bookie_url(bookie.name()) + "/api/v1/bookie/gc/suspend_compaction"));
  }
  return text + "To prevent that, suspend their compaction first:\n" + commands +
         "To resume it, run tidemark-cleanup with --compact, which does so once it is safe. A restart also resumes "
         "it.\n";
}

// clusters[].bookies.urls can be out of date, and a removal also affects the bookies that it omits.
GuardResult BookieSet::check_no_bookie_is_omitted() const {
  AdminSession& session = context_->session;
  if (session.configured_bookies().empty()) return GuardResult::safe();
  const BookieList list = read_bookie_list(session);
  if (list.is_offered) {
    if (!list.ids) return GuardResult::unknown(list.ids.error().at("cannot list the bookies").text());
    if (list.ids->size() <= bookies_.size()) return GuardResult::safe();
  }

  // The brokers deny their list to a tenant admin, and it includes bookies that no longer run. So ask a bookie.
  const auto with_api = std::ranges::find(bookies_, BookieAccess::kAdminApi, &BookieCompactor::best_access);
  const Result<std::size_t> registered = count_registered_bookies(session, with_api->name());
  if (!registered) return GuardResult::unknown(registered.error().at("cannot list the registered bookies").text());
  if (*registered <= bookies_.size()) return GuardResult::safe();
  return GuardResult::unknown(
      fmt::format("{} bookies are registered, but clusters[].bookies.urls lists {}. Add the other bookies.",
                  *registered, bookies_.size()));
}

cleanup::GuardResults BookieSet::removal_guards(bool plan_had_admin_api) const {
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
                             "messages; see docs/disk-full.md#with-the-helm-charts-settings.",
                             cleanup::BlindSpot::kBookies)};
  }
  cleanup::GuardResults guards{check_no_bookie_is_omitted()};
  if (!shared_host_.empty()) guards.push_back(GuardResult::unknown(shared_host_text(shared_host_)));
  for (const BookieCompactor& bookie : bookies_) {
    if (has_left(bookie)) continue;
    GuardResult guard = bookie.removal_guard();
    guard.reason.insert(0, bookie.name() + ": ");
    guards.push_back(std::move(guard));
  }
  return guards;
}

cleanup::GuardResults BookieSet::compaction_guards() const {
  cleanup::GuardResults guards;
  if (!shared_host_.empty())
    guards.push_back(GuardResult::unknown("a bookie on " + shared_host_ + " could not be checked"));
  for (const BookieCompactor& bookie : bookies_) {
    if (!has_left(bookie)) guards.push_back(bookie.guard_for_other_bookies());
  }
  return guards;
}

Result<void> BookieSet::check_may_continue() const {
  const cleanup::Decision decision = cleanup::decide(compaction_guards());
  if (!decision) return Error{Errc::kIo, decision.error().reason};
  return {};
}

// A bookie that crashed while compacting may have lost its copy of the data, so the other copies must stay untouched.
GuardResult BookieSet::earlier_compaction_guard(const BookieCompactor& next) const {
  if (next.has_unconfirmed_earlier_compaction()) return GuardResult::safe();
  const auto unconfirmed = std::ranges::find_if(bookies_, &BookieCompactor::has_unconfirmed_earlier_compaction);
  if (unconfirmed == bookies_.end()) return GuardResult::safe();
  return GuardResult::unknown("the last compaction of " + unconfirmed->name() +
                              " is not known to have succeeded; see docs/disk-full.md#compact-the-bookies");
}

AllBookiesCheck BookieSet::check_before_compacting(const BookieCompactor& next) {
  return [this, &next]() -> Result<cleanup::GuardResults> {
    if (const auto read = read_for_guards(); !read) return read.error();
    cleanup::GuardResults guards = compaction_guards();
    guards.push_back(earlier_compaction_guard(next));
    return guards;
  };
}

std::string BookieSet::preview() const {
  std::string text = "Bookies to compact:\n";
  for (const auto& bookie : bookies_) {
    if (has_left(bookie)) continue;
    const bool resumes = bookie.latest().has_suspended_compaction() && bookie.safety_check().is_safe();
    text += fmt::format("  {}: disk usage {}{}\n", formats::escape_for_log(bookie.name()),
                        format_disk_usage(bookie.latest().disk_usage_ratio()),
                        resumes ? "; its suspended compaction will be resumed" : "");
  }
  text += format_notes(note_before_compaction) + unlisted_bookies_note();
  for (const BookieCompactor& bookie : bookies_) {
    if (!bookie.has_unconfirmed_earlier_compaction()) continue;
    text += fmt::format(
        "The last compaction of {} is not known to have succeeded. The other bookies are compacted only after it "
        "has.\n",
        formats::escape_for_log(bookie.name()));
  }
  if (const Result<void> allowed = check_may_continue(); !allowed)
    return text + "No bookie will be compacted, because " + formats::escape_for_log(allowed.error().text()) + ".\n";
  std::set<double> max_rates;
  for (const auto& bookie : bookies_) {
    if (const auto rate = bookie.safety_check().max_bytes_per_second) max_rates.insert(*rate);
  }
  if (!max_rates.empty()) {
    text +=
        fmt::format("If producers write more than {}/s to one bookie, pause them first, or they can fill its disk.\n",
                    format_bytes(rounded(*max_rates.begin())));
  }
  return text +
         "A compaction cannot be stopped, and can take hours. The bookie setting compactionRateByEntries limits its "
         "rate.\n"
         "First restart any bookie that has logged \"No space left on device\", or the compaction can destroy "
         "messages.\n";
}

std::string BookieSet::refusal_reasons() const { return format_notes(&BookieCompactor::refusal_reason); }

// The C++ and Python clients close their connection after a failed send. The broker then forgets the readers on it.
std::string BookieSet::reader_warning() const {
  const auto is_writable = [](const BookieCompactor& bookie) {
    return bookie.latest().view.state() == model::BookieState::kWritable;
  };
  const auto has_known_state = [](const BookieCompactor& bookie) {
    return bookie.latest().view.state() != model::BookieState::kUnknown;
  };
  if (std::ranges::none_of(bookies_, has_known_state) || std::ranges::all_of(bookies_, is_writable)) return {};
  return "Warning: A bookie is read-only or does not respond, and failing writes can disconnect readers. Only "
         "connected readers are protected, so a removal can delete messages that a reader still needs. Ask the owners "
         "whether these topics have readers.\n";
}

std::string BookieSet::restart_advice() const {
  return format_notes([](const BookieCompactor& bookie) {
    return bookie.safety_check().needs_restart() ? bookie.refusal_reason() : "";
  });
}

std::string BookieSet::newly_read_only_advice() const {
  return format_notes([](const BookieCompactor& bookie) {
    return bookie.became_read_only() ? detector::read_only_advice(bookie.latest().view) : "";
  });
}

bool BookieSet::compact() {
  if (const auto done = compact_all(); !done) {
    early_stop_message_ = fmt::format("Compaction stopped: {}. No further bookie was started.\n",
                                      formats::escape_for_log(done.error().text()));
  }
  // Read all bookies again for the summary, because even those that were not compacted may have changed.
  const Result<void> read = read_again();
  if (!read || !early_stop_message_.empty()) return false;
  return std::ranges::all_of(bookies_, [&](const BookieCompactor& bookie) {
    if (has_left(bookie)) return true;
    return bookie.is_compacted() && bookie.latest().view.state() == model::BookieState::kWritable;
  });
}

// True if too few bookies are writable to create a ledger, or if that is unknown.
bool BookieSet::may_lack_writable_bookies() const {
  model::Snapshot snapshot;
  snapshot.bookies = views();
  snapshot.has_all_bookies = has_every_bookie_;
  const auto path = pulsar::fixed_path(pulsar::Endpoint::kRuntimeConfiguration);
  if (auto defaults = context_->session.read(path, pulsar::decode_runtime_configuration))
    snapshot.defaults = std::move(*defaults);
  const auto spare = detector::WriteCapacity(snapshot).spare_count();
  return !spare || *spare < 0;
}

Result<void> BookieSet::compact_all() {
  // Give the brokers time to delete the freed ledgers before compacting. A broker removes a ledger from the topic's
  // metadata first, and deletes it from BookKeeper in the background.
  constexpr Duration kLedgerDeletionWait{2000};
  if (auto paused = context_->pause(kLedgerDeletionWait); !paused) return paused;
  if (auto read = read_again(); !read) return read;
  context_->out << "Compacting the bookies\n" << std::flush;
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
    const cleanup::Decision turn = cleanup::decide({earlier_compaction_guard(bookie)});
    if (!turn) return Error{Errc::kIo, turn.error().reason};
    if (auto done = bookie.compact(check_before_compacting(bookie)); !done) return done;
    if (auto allowed = check_may_continue(); !allowed) return allowed;
  }
  return {};
}

std::string BookieSet::summary() const {
  std::string disks;
  for (const auto& bookie : bookies_) disks += format_disk_changes(bookie);
  if (!disks.empty()) disks.insert(0, "Disk usage before and after:\n");
  return early_stop_message_ + format_notes(note_after_compaction) + unlisted_bookies_note() + disks;
}

}  // namespace tidemark::daemon
