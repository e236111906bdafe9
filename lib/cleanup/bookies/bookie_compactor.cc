#include "cleanup/bookies/bookie_compactor.h"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <utility>

#include "base/manual.h"
#include "base/units.h"

namespace tidemark::cleanup {
namespace {

using detector::CompactionVerdict;

constexpr const char* kRestartedDuringCompaction =
    "The bookie restarted during the compaction. Find the cause in its log before you compact any bookie again.";

// The guard for forcing or resuming a compaction.
GuardResult compaction_guard(const detector::CompactionCheck& check) {
  if (check.is_safe()) return GuardResult::safe();
  const bool is_unknown =
      check.verdict == CompactionVerdict::kUnreadable || check.verdict == CompactionVerdict::kUnknownRoom;
  return is_unknown ? GuardResult::unknown(check.advice) : GuardResult::unsafe(check.advice);
}

// The guard for removing subscriptions, which can make the bookie compact on its own.
GuardResult removal_guard(const detector::CompactionCheck& check) {
  if (check.verdict == CompactionVerdict::kUnreadable) return GuardResult::unknown(check.advice);
  if (check.compacts_automatically && check.risks_data_loss()) return compaction_guard(check);
  return GuardResult::safe();
}

bool has_compacted(const bookie::GarbageCollectorStatus& before, const bookie::GarbageCollectorStatus& now) {
  return now.major_compaction_count > before.major_compaction_count;
}

Result<std::vector<bookie::GarbageCollectorStatus>> read_gc_statuses(BookieApi& api, const std::string& name) {
  const std::string path = pulsar::fixed_path(pulsar::Endpoint::kBookieGcDetails);
  const Reply reply = api.wait_for(api.get_from_bookie(name, path));
  if (!reply.ok()) return reply.error;
  return bookie::decode_gc_details(reply.body);
}

std::string explain_skipped_compaction(const BookieReading& before, const BookieReading& now) {
  // The bookie counts one garbage collection per ledger directory, so a finished run adds one for each directory.
  const auto collections = now.view.logs.collections.value_or(0) - before.view.logs.collections.value_or(0);
  if (collections < std::ssize(now.collectors)) {
    return "Garbage collection did not finish, probably because of a damaged entry log. Check the bookie's log. "
           "Nothing repairs an entry log, so replace such a bookie; see " +
           manual_page("docs/bookie-recovery.md#a-damaged-entry-log") + ".";
  }
  return "The bookie skipped the major compaction. Set forceAllowCompaction=true and isForceGCAllowWhenNoSpace=true in "
         "bookkeeper.conf, and restart one bookie at a time.";
}

// Returns the bytes per second that the bookie accepted, or nullopt if the two readings do not show that.
std::optional<double> write_rate_between(const BookieReading& before, const BookieReading& now) {
  if (!before.read_ms || !now.read_ms) return std::nullopt;
  const std::chrono::duration<double> window = Duration{*now.read_ms - *before.read_ms};
  if (window < BookieCompactor::kWriteRateWindow) return std::nullopt;
  if (!before.view.logs.written_bytes || !now.view.logs.written_bytes) return std::nullopt;
  const std::int64_t bytes = *now.view.logs.written_bytes - *before.view.logs.written_bytes;
  return static_cast<double>(bytes) / window.count();
}

}  // namespace

Result<void> CompactionContext::pause(Duration length) const {
  if (sleep(length)) return {};
  return Error{Errc::kCancelled, "interrupted"};
}

BookieCompactor::BookieCompactor(const CompactionContext& context, std::string name, BookieRecord record)
    : context_(&context), name_(std::move(name)), audit_record_(std::move(record)) {}

Result<void> BookieCompactor::read() { return update(read_bookies(context_->api, {name_}).front()); }

Result<void> BookieCompactor::update(BookieReading reading) {
  const std::optional<double> rate = write_rate_between(latest_, reading);
  has_current_write_rate_ = rate.has_value();
  if (rate) written_bytes_per_second_ = *rate;
  latest_ = std::move(reading);
  best_access_ = std::max(best_access_, latest_.access);
  if (first_.view.dir_usage_ratio.empty()) first_ = latest_;
  // The safety check uses a directory's live (not deleted) bytes as a lower bound on its disk size. Removing
  // subscriptions lowers the live bytes but not the disk size, so keep the larger of the first and the latest value.
  for (const auto& [directory, bytes] : first_.view.dir_live_bytes)
    latest_.view.dir_live_bytes[directory] = std::max(latest_.view.dir_live_bytes[directory], bytes);
  if (has_pending_forced_gc()) {
    if (latest_.has_restarted_since(*reading_before_forced_run_)) failure_ = kRestartedDuringCompaction;
    // Record no full disk, which would demand a restart. Even a safe compaction can briefly leave the disk almost full.
    return {};
  }
  if (auto recorded = record_full_disk(); !recorded) return recorded;
  return record_bytes_outside_entry_logs();
}

bool BookieCompactor::needs_write_rate() const {
  if (!latest_.view.logs.written_bytes) return false;
  const detector::CompactionCheck check = safety_check();
  if (check.verdict == CompactionVerdict::kTooBusy || check.verdict == CompactionVerdict::kStaysReadOnly) return true;
  return check.max_bytes_per_second.has_value();
}

void BookieCompactor::predict_usage_after_removal(std::int64_t bytes) {
  expected_usage_ = detector::usage_after_compaction(latest_.view, bytes, audit_record_.other_bytes);
}

Result<void> BookieCompactor::record_bytes_outside_entry_logs() {
  const auto bytes = detector::bytes_outside_entry_logs(latest_.view);
  if (!bytes || audit_record_.other_bytes || !detector::has_low_water_mark(latest_.view)) return {};
  audit_record_.other_bytes = bytes;
  if (context_->is_dry_run) return {};
  const Result<AuditLog*> audit = context_->open_audit_log();
  if (!audit) return audit.error();
  return (*audit)->write_other_bytes(name_, *bytes);
}

Result<void> BookieCompactor::record_full_disk() {
  if (check_latest_view().verdict != CompactionVerdict::kDiskFull) return {};
  std::vector<OptionalTime>& start_times = audit_record_.start_times_with_full_disk;
  if (std::ranges::count(start_times, latest_.started_ms()) > 0) return {};
  start_times.push_back(latest_.started_ms());
  const Result<AuditLog*> audit = context_->open_audit_log();
  if (!audit) return audit.error();
  return (*audit)->write_full_disk(name_, latest_.started_ms());
}

bool BookieCompactor::was_full_since_start() const {
  if (context_->was_seen_full && context_->was_seen_full(name_, latest_.started_ms())) return true;
  const std::vector<OptionalTime>& start_times = audit_record_.start_times_with_full_disk;
  if (!latest_.started_ms()) return !start_times.empty();
  return std::ranges::count(start_times, latest_.started_ms()) > 0;
}

detector::EarlierBookieMeasurements BookieCompactor::earlier_measurements() const {
  return {was_full_since_start(), audit_record_.other_bytes, expected_usage_, written_bytes_per_second_};
}

detector::CompactionCheck BookieCompactor::check_latest_view() const {
  return detector::check_compaction(latest_.view, earlier_measurements());
}

detector::CompactionCheck BookieCompactor::safety_check() const {
  if (latest_.error.empty()) return check_latest_view();
  std::string advice = "A request to the bookie failed. Check its log, and try again.";
  if (best_access_ != BookieAccess::kAdminApi) advice = check_latest_view().advice;
  return {CompactionVerdict::kUnreadable, advice + " Error: " + latest_.error};
}

bool BookieCompactor::may_delete_unused_logs() const {
  return latest_.can_collect_without_compacting() && safety_check().may_delete_unused_logs();
}

std::string BookieCompactor::refusal_reason() const {
  if (!failure_.empty()) return failure_;
  return safety_check().advice;
}

std::string BookieCompactor::own_compaction_warning() const {
  const detector::CompactionCheck check = safety_check();
  if (!check.compacts_automatically) return {};
  return check.advice + check.caution;
}

GuardResult BookieCompactor::guard_for_other_bookies() const {
  if (!failure_.empty()) return GuardResult::unsafe("the compaction of " + name_ + " did not succeed");
  const detector::CompactionCheck check = safety_check();
  if (check.verdict == CompactionVerdict::kUnreadable) return GuardResult::unknown(name_ + " could not be checked");
  if (!was_compaction_requested_ || has_pending_forced_gc()) return GuardResult::safe();
  if (check.needs_restart()) return GuardResult::unsafe("the disk of " + name_ + " is full");
  if (became_read_only()) return GuardResult::unsafe(name_ + " has become read-only");
  if (!latest_.is_registered()) return GuardResult::unknown(name_ + " no longer reports that it is registered");
  return GuardResult::safe();
}

Result<void> BookieCompactor::wait_until_idle() {
  const auto ended = wait_for_gc_to_end(BookieReading(latest_), {}, WaitUntil::kCollectionEnds);
  if (!ended) return ended.error();
  return {};
}

Result<void> BookieCompactor::make_writable(const AllBookiesCheck& check_all_bookies) {
  return compact_until(WaitUntil::kWritable, check_all_bookies);
}

Result<void> BookieCompactor::compact(const AllBookiesCheck& check_all_bookies) {
  return compact_until(WaitUntil::kCollectionEnds, check_all_bookies);
}

Result<void> BookieCompactor::compact_until(WaitUntil goal, const AllBookiesCheck& check_all_bookies) {
  if (is_compacted_ || !failure_.empty()) return {};
  if (!has_pending_forced_gc()) {
    if (auto started = start_compaction_if_safe(goal, check_all_bookies); !started) return started;
    if (!has_pending_forced_gc()) return {};
  }
  if (auto waited = wait_for_forced_gc(CollectionKind::kMajor, goal); !waited) return waited;
  if (has_pending_forced_gc() || !failure_.empty()) return {};
  // A nearly full bookie suspends its scheduled compactions. Resume them only after the forced compaction has freed
  // space, or the bookie would suspend them again. A forced compaction runs even while they are suspended.
  const Decision permit = decide({compaction_guard(safety_check())});
  if (permit && latest_.may_have_suspended_compaction()) {
    if (auto resumed = resume_suspended_compaction(*permit); !resumed) return resumed;
  }
  is_compacted_ = failure_.empty();
  return {};
}

// Forces a major compaction if that is safe. If the disk has too little room, first lets the bookie delete the entry
// logs that have no live data, and checks again.
Result<void> BookieCompactor::start_compaction_if_safe(WaitUntil goal, const AllBookiesCheck& check_all_bookies) {
  if (auto done = read(); !done) return done;
  if (!guard_for(CollectionKind::kDeleteOnly).is_safe()) return {};
  // A bookie ignores a compaction request while a garbage collection is running, so wait until the bookie is idle.
  const Result<bool> is_idle = wait_for_gc_to_end(BookieReading(latest_), {}, goal);
  if (!is_idle) return is_idle.error();
  if (!*is_idle) return {};
  if (auto done = read(); !done) return done;
  if (may_delete_unused_logs() && !tried_deleting_unused_logs_) {
    tried_deleting_unused_logs_ = true;
    if (auto forced = force_gc_if_safe(CollectionKind::kDeleteOnly, check_all_bookies); !forced) return forced;
    if (!has_pending_forced_gc()) return {};
    if (auto waited = wait_for_forced_gc(CollectionKind::kDeleteOnly, WaitUntil::kCollectionEnds); !waited)
      return waited;
  }
  return force_gc_if_safe(CollectionKind::kMajor, check_all_bookies);
}

GuardResult BookieCompactor::guard_for(CollectionKind pass) const {
  const detector::CompactionCheck check = safety_check();
  if (pass == CollectionKind::kDeleteOnly && may_delete_unused_logs()) return GuardResult::safe();
  if (check.is_safe() && pass == CollectionKind::kMajor) return write_rate_guard();
  return compaction_guard(check);
}

GuardResult BookieCompactor::removal_guard() const {
  const detector::CompactionCheck check = safety_check();
  GuardResult guard = cleanup::removal_guard(check);
  if (guard.is_safe() && check.compacts_automatically) return write_rate_guard();
  return guard;
}

GuardResult BookieCompactor::write_rate_guard() const {
  if (has_current_write_rate_ || !needs_write_rate()) return GuardResult::safe();
  return GuardResult::unknown("The bookie's write rate could not be measured. Try again.");
}

Result<void> BookieCompactor::force_gc_if_safe(CollectionKind pass, const AllBookiesCheck& check_all_bookies) {
  Result<GuardResults> guards = check_all_bookies();
  if (!guards) return guards.error();
  guards->push_back(guard_for(pass));
  const Decision permit = decide(*guards);
  if (!permit) return {};
  if (pass == CollectionKind::kMajor) {
    was_compaction_requested_ = true;
    // With isForceGCAllowWhenNoSpace, the bookie may run its own garbage collection in place of the forced one. Its own
    // run does not compact while compaction is suspended, so resume compaction first.
    if (latest_.view.compaction.forced_when_full == true && latest_.has_suspended_compaction()) {
      if (auto resumed = resume_suspended_compaction(*permit); !resumed) return resumed;
      if (!failure_.empty()) return {};
    }
  }
  context_->report_progress(
      name_, pass == CollectionKind::kMajor ? "major compaction" : "deleting unused entry logs to make room");
  const auto json = fmt::format(R"({{"forceMajor":{0},"forceMinor":{0}}})", pass == CollectionKind::kMajor);
  // Mark the run as started before sending the request, because the bookie may start it even if the response is lost.
  reading_before_forced_run_ = latest_;
  const std::string_view event = pass == CollectionKind::kMajor ? kCompactEvent : "delete_unused_logs";
  auto sent = send_audited_put(*permit, event, "/api/v1/bookie/gc", json);
  if (!failure_.empty()) reading_before_forced_run_.reset();
  return sent;
}

Result<void> BookieCompactor::wait_for_forced_gc(CollectionKind pass, WaitUntil goal) {
  constexpr Duration kMaxCompactionStartDelay = std::chrono::minutes{10};
  constexpr Duration kMaxDiskCheckWait = std::chrono::minutes{1};
  const auto before = reading_before_forced_run_.value();
  // With isForceGCAllowWhenNoSpace, a bookie that becomes writable reports no activity until its garbage collection
  // reaches the compaction phase. An idle status then does not prove that the collection has ended.
  const bool may_look_idle = pass == CollectionKind::kMajor && before.view.compaction.forced_when_full == true;
  const auto has_ended = wait_for_gc_to_end(before, may_look_idle ? kMaxCompactionStartDelay : Duration{0}, goal);
  if (!has_ended) return has_ended.error();
  if (!*has_ended) {
    audit_record_.has_unconfirmed_compaction = false;  // During an outage, becoming writable counts as a success.
    return {};
  }
  const bool skipped =
      pass == CollectionKind::kMajor && !std::ranges::equal(before.collectors, latest_.collectors, has_compacted);

  // Wait for the bookie's next disk check, which updates its usage metrics and its read-only state.
  const auto disk_check = std::min(detector::disk_check_interval(before.view), kMaxDiskCheckWait);
  if (auto paused = context_->pause(disk_check + disk_check / 10); !paused) return paused;
  reading_before_forced_run_.reset();
  if (auto done = read(); !done) return done;
  if (latest_.has_restarted_since(before)) {
    failure_ = kRestartedDuringCompaction;
  } else if (!latest_.error.empty()) {
    failure_ = "The result of the compaction is unknown. Check the bookie's log. Error: " + latest_.error;
  } else if (skipped) {
    failure_ = explain_skipped_compaction(before, latest_);
  }
  if (!failure_.empty() || pass != CollectionKind::kMajor) return {};
  audit_record_.has_unconfirmed_compaction = false;
  const Result<AuditLog*> audit = context_->open_audit_log();
  if (!audit) return audit.error();
  return (*audit)->write(kCompactedEvent, name_, /*request=*/"");
}

// Waits for the bookie's garbage collection to end and returns true. With WaitUntil::kWritable, returns false early
// once the bookie is writable. If the bookie is idle and has not compacted after the reading `since`, waits up to
// `max_start_delay` for a compaction to begin.
Result<bool> BookieCompactor::wait_for_gc_to_end(const BookieReading& since, Duration max_start_delay, WaitUntil goal) {
  constexpr Duration kInterval{500};
  constexpr Duration kWritableCheckInterval{2000};
  constexpr Duration kProgressInterval{16'000};
  constexpr int kMaxFailures = 10;
  Duration waited{0};
  const auto has_ended = [&](const bookie::GarbageCollectorStatus& old, const bookie::GarbageCollectorStatus& now) {
    // With isForceGCAllowWhenNoSpace, a nearly full bookie compacts continuously and may never be seen idle. So also
    // stop waiting after two major compactions: the first may have begun before this wait, but the second did not.
    const bool ran_twice = now.major_compaction_count - old.major_compaction_count >= 2 * std::ssize(since.collectors);
    const bool may_yet_begin = !has_compacted(old, now) && waited < max_start_delay;
    return ran_twice || !(now.is_busy() || may_yet_begin);
  };
  for (int failures = 0;;) {
    const auto now = read_gc_statuses(context_->api, name_);
    if (now && (now->size() != since.collectors.size() || std::ranges::equal(since.collectors, *now, has_ended))) {
      latest_.collectors = *now;
      return true;
    }
    failures = now ? 0 : failures + 1;
    if (failures == kMaxFailures) return now.error();
    if (auto paused = context_->pause(kInterval); !paused) return paused.error();
    waited += kInterval;
    if (waited % (goal == WaitUntil::kWritable ? kWritableCheckInterval : kProgressInterval) != Duration{0}) continue;
    // Call read_bookies() instead of read(), which would record a full disk in the audit log and demand a bookie
    // restart. Even a safe compaction can briefly leave the disk almost full.
    const BookieReading current = read_bookies(context_->api, {name_}).front();
    if (!current.error.empty()) continue;
    // A restart ends the collection. The bookie then claims to be writable until its first disk check.
    if (current.has_restarted_since(since)) {
      failure_ = kRestartedDuringCompaction;
      return true;
    }
    if (goal == WaitUntil::kWritable && current.view.state() == model::BookieState::kWritable) {
      latest_ = current;
      context_->report_progress(name_, "writable again, and still compacting");
      return false;
    }
    if (waited % kProgressInterval == Duration{0} && context_->report_status)
      context_->report_status(name_, fmt::format("still compacting after {}, {:.0f}% full", format_duration(waited),
                                                 100 * current.disk_usage_ratio()));
  }
}

Result<void> BookieCompactor::resume_suspended_compaction(Permit permit) {
  context_->report_progress(name_, "resuming suspended compaction");
  return send_audited_put(permit, "resume_compaction", "/api/v1/bookie/gc/resume_compaction",
                          R"({"resumeMajor":true,"resumeMinor":true})");
}

Result<void> BookieCompactor::send_audited_put(Permit permit, std::string_view event, const std::string& path,
                                               const std::string& json) {
  if (auto running = context_->pause(Duration{1}); !running) return running;
  const Result<AuditLog*> audit = context_->open_audit_log();
  if (!audit) return audit.error();
  if (auto logged = (*audit)->write(event, name_, json); !logged) return logged;
  const auto reply = context_->api.put_to_bookie(permit, name_, path, json);
  if (reply.ok()) return {};
  const bool may_have_started = reply.status == 0 || reply.status >= 500;
  if (may_have_started) return reply.error;
  failure_ = reply.error.text() + ". Allow this request without credentials or a redirect.";
  return {};
}

}  // namespace tidemark::cleanup
