// tidemark-cleanup applies a plan and compacts bookies. It is a separate program so that tidemark itself never changes
// a cluster.
#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <atomic>
#include <chrono>
#include <csignal>
#include <exception>
#include <filesystem>
#include <functional>
#include <iostream>
#include <iterator>
#include <optional>
#include <string>
#include <thread>
#include <utility>

#include "base/formats/text/display_text.h"
#include "base/formats/text/escape.h"
#include "base/units.h"
#include "cleanup/apply/executor.h"
#include "cleanup/bookies/bookie_set.h"
#include "cleanup/narrow_plan.h"
#include "cleanup/risks.h"
#include "daemon/cleanup/approve_option.h"
#include "daemon/cleanup/bookie_text.h"
#include "daemon/cleanup/cleanup_settings.h"
#include "daemon/cleanup/daemon_history.h"
#include "daemon/cleanup/prevention_advice.h"
#include "daemon/cleanup/progress_lines.h"
#include "daemon/cleanup/review.h"
#include "daemon/shared/cli/admin_session.h"
#include "daemon/shared/monitor/from_settings.h"
#include "daemon/shared/parser/command_line.h"

namespace tidemark::daemon {
namespace {

using cleanup::BookieSet;
using cleanup::Outcome;
using SteadyClock = std::chrono::steady_clock;

// The exit code if a check, removal or compaction failed or was refused, or if the run stopped early.
constexpr int kExitIncomplete = 1;

std::atomic<bool> interrupted{false};

// The first signal lets the current removal and its audit entry finish. Repeating that signal ends the process.
void on_signal(int number) {
  interrupted = true;
  static_cast<void>(std::signal(number, SIG_DFL));
}

void handle_signals() {
  for (const int number : {SIGINT, SIGTERM, SIGHUP, SIGPIPE}) {
    // Keep ignoring a signal that was ignored at startup, such as SIGHUP under nohup.
    if (std::signal(number, on_signal) == SIG_IGN) static_cast<void>(std::signal(number, SIG_IGN));
  }
}

// Sleeps for `length`. Returns false early if a signal has interrupted the cleanup.
bool sleep_for(Duration length) {
  const auto end = SteadyClock::now() + length;
  while (!interrupted && SteadyClock::now() < end)
    std::this_thread::sleep_until(std::min(end, SteadyClock::now() + Duration{100}));
  return !interrupted;
}

void print(const std::string& line) { std::cout << formats::escape_unprintable(line) << std::endl; }

void print_error(const Error& error) {
  std::cerr << "tidemark-cleanup: " << formats::escape_lines(error.text()) << std::endl;
}

void print_last_command(std::string_view introduction, const std::string& command) {
  std::cout << "\n" << introduction << "\n  " << command << std::endl;
}

void print_bookie_progress(const std::string& bookie, const std::string& activity) {
  std::cout << "  " << formats::escape_for_log(bookie) << ": " << activity << std::endl;
}

// What a run has achieved on the bookies.
struct BookieOutcome {
  bool is_complete = true;  // false if a requested compaction is missing, or a bookie has become read-only
  std::string_view compaction_hint = {};  // introduces the command that compacts them; empty if none is needed
};

// One run of tidemark-cleanup. The constructor's arguments must outlive this object.
class Cleanup {
 public:
  Cleanup(const CleanupArguments& arguments, const CleanupSettings& settings, PlanFile& file, AdminSession& session)
      : arguments_(arguments),
        settings_(settings),
        file_(file),
        plan_(file.plan),
        session_(session),
        cluster_(session),
        history_(settings.state_file, settings.needs_history, settings.daemon_poll_interval, plan_),
        options_{{}, std::bind_front(&DaemonHistory::current, &history_), sleep_for},
        context_{session,   !arguments.apply,     arguments.yes, std::bind_front(&Cleanup::open_audit_log, this),
                 sleep_for, print_bookie_progress} {}

  // Runs the cleanup and returns the exit code. `wait` is the longest time to wait for the brokers to delete ledgers.
  // An error means that nothing in the cluster was changed.
  Result<int> run(Duration wait) {
    if (has_plan()) {
      if (const auto connected = connect(); !connected) return connected.error();
    }
    if (arguments_.apply) {
      if (const auto audit = open_audit_log(); !audit) return audit.error();
    }
    if (const auto found = find_bookies(); !found) return found.error();
    if (!arguments_.apply) return dry_run();
    const Result<void> confirmed = arguments_.yes ? check_without_asking() : review();
    if (confirmed) return apply(wait);
    if (!is_removal_refused_ && !has_unseen_bookie_caution_) return confirmed.error();
    print_error(confirmed.error());
    if (has_unseen_bookie_caution_ || !bookies_->missing_bookie_guard().is_safe()) {
      print_last_command(kDecideAndRun, repeat_command(/*with_yes=*/false));
    } else {
      print_last_command(kFixAndRun, repeat_command(arguments_.yes));
    }
    return kExitIncomplete;
  }

 private:
  static constexpr std::string_view kFixAndRun = "The cleanup is not finished. Fix the problems above, and then run:";
  static constexpr std::string_view kDecideAndRun = "To decide on the warnings above and finish the cleanup, run:";
  static constexpr std::string_view kTryAgain = "Not every subscription could be checked. To try again, run:";
  static constexpr std::string_view kRemovalRefused =
      "A removal can make a nearly full bookie compact on its own, which could destroy messages.";
  static constexpr std::string_view kClusterUnproven =
      "No bookie is compacted. None of the plan's topics was recognized here, so this may not be the plan's cluster.\n";
  static constexpr std::string_view kStandaloneNotCompacted =
      "Pulsar standalone cannot be compacted on request; its bookie frees the disk space on its own schedule.\n";

  bool has_plan() const { return !arguments_.plan.empty(); }
  bool should_compact_bookies() const {
    if (bookies_ && bookies_->is_standalone()) return false;
    return arguments_.compact && (!has_plan() || cluster_.is_proven_plan_cluster());
  }

  std::string audit_log_path() const {
    if (!arguments_.audit_log.empty()) return arguments_.audit_log;
    return (has_plan() ? arguments_.plan : "tidemark-cleanup") + ".audit.jsonl";
  }

  Result<int> dry_run() {
    handle_signals();
    cleanup::ExecuteSummary summary;
    if (has_plan()) summary = execute_removals();
    if (report_early_stop(summary)) return kExitIncomplete;
    const std::size_t removable = summary.removed + summary.waiting.subscriptions;
    if (removable > 0) print(std::string(cleanup::kSamplingCaution));
    if (summary.uninspected > 0)
      print(fmt::format("--yes would skip {} whose messages could not be inspected.",
                        counted(summary.uninspected, "subscription")));
    if (summary.with_unseen_caution > 0)
      print(fmt::format("--yes would skip {} with a warning that the plan does not show.",
                        counted(summary.with_unseen_caution, "subscription")));
    const Result<std::string> effects = describe_bookies({removable, summary.storage.predicted()});
    if (!effects) return effects.error();
    if (summary.removed > 0)
      print(outcome_sentence("The approved removals", predict_removal(summary.storage.predicted())));
    std::cout << *effects;
    if (arguments_.compact && bookies_->is_standalone()) std::cout << kStandaloneNotCompacted;
    if (is_removal_refused_) {
      print("With --apply, the removal would be refused. " + std::string(kRemovalRefused));
      print("Dry run: nothing was changed in the cluster.");
      return kExitIncomplete;
    }
    print("Dry run: nothing was changed. Add --apply to make these changes.");
    if (summary.skipped_temporarily > 0) print_last_command(kTryAgain, repeat_command(arguments_.yes));
    return summary.failed > 0 ? kExitIncomplete : static_cast<int>(kClean);
  }

  int apply(Duration wait) {
    handle_signals();
    write_access_.send_delete = std::bind_front(&AdminSession::send_delete, &session_);
    write_access_.audit = &audit_.value();
    write_access_.deletions_per_second = arguments_.rate;
    if (!arguments_.yes) write_access_.confirm = confirm_despite_warning;
    options_.write = &write_access_;
    cleanup::ExecuteSummary summary;
    if (has_plan()) {
      summary = execute_removals();
      wait_for_ledger_deletion(summary.storage, wait);
    }
    if (report_early_stop(summary)) return kExitIncomplete;
    if (should_compact_bookies()) print("Compacting the bookies");
    const bool compacted = should_compact_bookies() && bookies_->compact();
    if (!interrupted) prevention_.print(plan_, settings_);
    const BookieOutcome bookies = arguments_.compact ? report_compaction(compacted) : report_bookies();
    print_finishing_command(summary, bookies);
    return bookies.is_complete && summary.failed == 0 ? static_cast<int>(kClean) : kExitIncomplete;
  }

  // The last line is the one command that finishes everything. It needs the plan as long as a removal is left.
  void print_finishing_command(const cleanup::ExecuteSummary& summary, const BookieOutcome& bookies) const {
    // Without --yes, the user has already been asked about the messages that could not be inspected.
    const bool has_unanswered_question = arguments_.yes && summary.uninspected > 0;
    const bool is_compaction_refused = should_compact_bookies() && !bookies_->missing_bookie_guard().is_safe();
    const bool may_repeat_yes = arguments_.yes && !is_compaction_refused;
    if (has_unanswered_question || summary.with_unseen_caution > 0) {
      print_last_command(kDecideAndRun, repeat_command(/*with_yes=*/false));
    } else if (summary.failed > 0) {
      print_last_command(kFixAndRun, repeat_command(may_repeat_yes));
    } else if (summary.skipped_temporarily > 0 || confirmation_.has_temporary_skips) {
      print_last_command(kTryAgain, repeat_command(may_repeat_yes));
    } else if (!bookies.compaction_hint.empty()) {
      print_last_command(bookies.compaction_hint, compact_command());
    }
  }

  // If the removals have stopped early, prints why and how to continue, and returns true.
  bool report_early_stop(const cleanup::ExecuteSummary& summary) const {
    if (!interrupted && !summary.stopped) return false;
    const std::string reason = interrupted ? "interrupted" : summary.stopped->text();
    std::cerr << "tidemark-cleanup: " << formats::escape_unprintable(reason) << "\n";
    print_last_command("Run the command again to continue:", repeat_command(arguments_.yes));
    return true;
  }

  detector::ClusterSize cluster_size() const { return {.listed_bookies = plan_.listed_bookies}; }

  detector::RemovalOutcome predict_removal(const detector::FreedStorage& freed) const {
    return bookies_->predict_removal(cluster_size(), freed);
  }

  // Finds and reads the bookies, even without --compact: removing subscriptions can make a bookie compact on its own.
  Result<void> find_bookies() {
    Result<cleanup::BookieRecords> records = cleanup::read_bookie_records(audit_log_path());
    if (!records) return records.error();
    Result<BookieSet> found = BookieSet::find(context_, settings_.cluster, std::move(*records));
    if (!found) return found.error();
    if (should_compact_bookies() && found->discovery_error()) return *found->discovery_error();
    bookies_.emplace(std::move(*found));
    return {};
  }

  // Reads the bookies again, and returns lines that describe how `removal` and --compact affect them. Updates the
  // bookies' guards in `write_access_`, and `is_removal_refused_`.
  Result<std::string> describe_bookies(const cleanup::RemovalTotals& removal) {
    if (bookies_->is_standalone()) {
      write_access_.bookies = bookies_->removal_guards(plan_.reached_bookie_admin_api);
      return std::string();
    }
    if (!should_compact_bookies() && removal.subscriptions == 0) return std::string();
    if (const auto read = bookies_->read_for_guards(); !read) return read.error();
    bookies_->predict_usage_after_removal(cluster_size(), removal.frees.disk_bytes);
    std::string text = missing_bookies_note(*bookies_);
    if (arguments_.compact)
      text += should_compact_bookies() ? compaction_preview(*bookies_) : std::string(kClusterUnproven);
    if (removal.subscriptions == 0) return text;
    if (!should_compact_bookies()) text += restart_advice(*bookies_);
    text += removal_warning(*bookies_, session_, make_curl_command(settings_.cluster));
    text += reader_warning(*bookies_);
    write_access_.bookies = bookies_->removal_guards(plan_.reached_bookie_admin_api);
    is_removal_refused_ = !cleanup::decide(write_access_.bookies, {cleanup::BlindSpot::kBookies});
    for (const cleanup::GuardResult& guard : write_access_.bookies) {
      if (guard.safety == cleanup::Safety::kUnknown)
        text += "Warning: " + formats::escape_unprintable(guard.reason) + "\n";
    }
    return text;
  }

  // Like describe_bookies(), but prints the lines and fails if the removal is refused.
  Result<std::string> check_bookies(const cleanup::RemovalTotals& removal) {
    Result<std::string> text = describe_bookies(removal);
    if (!text || !is_removal_refused_) return text;
    std::cout << *text << std::flush;
    return Error{Errc::kConfig, "nothing was removed, because of the warning above. " + std::string(kRemovalRefused)};
  }

  // Returns the cautions among the lines of the last describe_bookies().
  cleanup::BookieCautions bookie_cautions(const cleanup::RemovalTotals& removal) const {
    cleanup::BookieCautions cautions;
    if (removal.subscriptions > 0) cautions.merge(bookies_->removal_cautions());
    if (should_compact_bookies()) cautions.merge(bookies_->compaction_cautions());
    return cautions;
  }

  // Asks the user what to remove. Checks the bookies before the first question, so that no answer is wasted, and again
  // after the confirmation, which can take hours.
  Result<void> review() {
    PromptMode questions = PromptMode::kOnlyConfirmation;
    if (arguments_.approve.empty() && isatty(STDIN_FILENO) != 0) questions = PromptMode::kEachGroup;
    if (questions == PromptMode::kEachGroup && has_plan()) {
      if (const auto checked = check_bookies({plan_.removals().size(), {}}); !checked) return checked.error();
    }
    cleanup::RemovalTotals shown;
    const auto check_for_confirmation = [&](const cleanup::RemovalTotals& removal) {
      shown = removal;
      return check_bookies(removal);
    };
    Preview preview(plan_, cluster_, options_);
    const Result<Confirmation> confirmed = review_and_confirm(
        file_, preview, questions, {check_for_confirmation, std::bind_front(&Cleanup::predict_removal, this)});
    if (!confirmed) return confirmed.error();
    confirmation_ = *confirmed;
    const cleanup::BookieCautions confirmed_cautions = bookie_cautions(shown);
    const Result<std::string> text = check_bookies(shown);
    if (!text) return text.error();
    has_unseen_bookie_caution_ = !std::ranges::includes(confirmed_cautions, bookie_cautions(shown));
    if (!has_unseen_bookie_caution_) return {};
    std::cout << *text << std::flush;
    return Error{Errc::kConfig,
                 "nothing was changed, because a warning about the bookies appeared after the confirmation."};
  }

  // Replaces the review under --yes: prints how the cleanup affects the bookies. Fails if the removal is refused.
  Result<void> check_without_asking() {
    cleanup::RemovalTotals removal;
    removal.subscriptions =
        static_cast<std::size_t>(std::ranges::count_if(plan_.removals(), &cleanup::PlannedRemoval::approved));
    // Predicting the freed bytes doubles the requests, so skip it unless a bookie's safety check needs the number.
    if (bookies_->depends_on_freed_bytes()) {
      cleanup::ExecuteOptions options = options_;
      options.predicts_confirmation = false;
      const Result<Preview::Effects> effects = Preview(plan_, cluster_, options).predict_approved_removals();
      if (!effects) return effects.error();
      removal.frees = effects->removed.frees;
    }
    const Result<std::string> text = check_bookies(removal);
    if (!text) return text.error();
    std::cout << *text << std::flush;
    return {};
  }

  // Returns this run's command line. It has no secrets, because the options only name the files that hold them.
  std::string repeat_command(bool with_yes) const {
    std::string command = "tidemark-cleanup";
    for (const std::string& word : arguments_.as_given) {
      if (with_yes || word != "--yes") command += " " + formats::quote_for_shell(word);
    }
    return command;
  }

  // Returns the shell command with which the user can compact the bookies later. That command needs this run's audit
  // log to know which bookies must be restarted first, so a non-default log path is passed with --audit-log.
  std::string compact_command() const {
    const bool is_found = arguments_.audit_log.empty() && !std::filesystem::path(arguments_.plan).has_parent_path();
    return settings_.compact_command(is_found ? "" : audit_log_path());
  }

  // Prints the outcome of --compact.
  BookieOutcome report_compaction(bool compacted) const {
    if (bookies_->is_standalone()) {
      std::cout << "\n" << kStandaloneNotCompacted;
      return {};
    }
    if (has_plan() && plan_.groups.empty()) {
      std::cout << "\nNo bookie is compacted, because the plan lists no subscription.\n";
      return {.compaction_hint = "To compact the bookies anyway, run:"};
    }
    if (!should_compact_bookies()) {
      std::cout << "\n" << kClusterUnproven;
      return {.is_complete = false, .compaction_hint = "If this is the right cluster, compact without the plan:"};
    }
    std::cout << "\n" << compaction_summary(*bookies_);
    if (compacted) return {};
    if (!bookies_->missing_bookie_guard().is_safe()) return {.is_complete = false, .compaction_hint = kDecideAndRun};
    return {.is_complete = false,
            .compaction_hint = "Not every bookie is compacted and writable. Fix the problems above, and then run:"};
  }

  // Prints the state of the bookies after a removal without --compact.
  BookieOutcome report_bookies() {
    std::cout << "\nBookies keep deleted data on their disks until they compact it.";
    if (!bookies_->has_admin_api()) {
      if (!bookies_->is_standalone()) std::cout << " To force that, see docs/disk-full.md#compact-the-bookies.";
      std::cout << "\n";
      return {};
    }
    std::cout << "\n";
    const Result<void> read = bookies_->read_again();
    if (!read) print_error(read.error());
    const std::string read_only = newly_read_only_advice(*bookies_);
    const std::string problems = read_only + refusal_reasons(*bookies_);
    std::cout << problems;
    BookieOutcome outcome;
    outcome.is_complete = read && read_only.empty();
    outcome.compaction_hint = problems.empty() ? "To force a compaction:" : "Then force a compaction:";
    return outcome;
  }

  // Checks that the URL leads to the plan's cluster, and loads the configured silences and the daemon's history.
  Result<void> connect() {
    if (const std::optional<Error>& error = settings_.daemon_config_error) {
      return Error{Errc::kConfig, error->text() +
                                      ". That file may have silences for this cluster. Correct it, run the cleanup as "
                                      "a user who can read it, or pass --config FILE."};
    }
    options_.silences = detector::Silences(thresholds_from_settings(settings_.all).silences);
    options_.overrides = settings_.all.detect.overrides;
    cluster_.functions().on_unchecked_tenants([] { print(std::string(cleanup::kUncheckedTenantsNote)); });
    options_.namespaces = settings_.cluster.namespaces;
    if (auto connected = cluster_.connect(plan_, options_.namespaces); !connected) return connected;
    const auto history = history_.load();
    if (!history) return history.error();
    print(fmt::format("Plan for {}: {} in {}.", session_.url(), counted(plan_.removals().size(), "subscription"),
                      counted(plan_.groups.size(), "group")));
    if (!plan_.unselected.empty())
      print(
          fmt::format("The options leave out {} of the plan.", counted(plan_.unselected.size(), "other subscription")));
    for (const auto protection : plan_.include)
      print(fmt::format("The plan waives the protection {}.", descriptor_of(protection).name));
    const std::string config = settings_.has_daemon_rules ? kDefaultConfigFile : settings_.arguments.config;
    print(config.empty() ? "No configuration file was found for this URL, so no configured silence applies."
                         : "Configuration: " + config);
    if (!settings_.unused_state_file.empty()) print(daemon_file_notes(settings_).back() + ".");
    print(*history);
    return {};
  }

  Result<cleanup::AuditLog*> open_audit_log() {
    if (audit_) return &*audit_;
    const std::string path = audit_log_path();
    if (std::error_code ignored; std::filesystem::equivalent(path, arguments_.plan, ignored))
      return Error{Errc::kConfig, "--audit-log: " + path + " is the plan. Choose another file."};
    print("Audit log: " + path);
    Result<cleanup::AuditLog> opened = cleanup::AuditLog::open(path, session_.url());
    if (!opened) return opened.error();
    audit_ = std::move(*opened);
    return &*audit_;
  }

  cleanup::ExecuteSummary execute_removals() {
    cleanup::Removals declined;
    cleanup::Removals removals;
    std::ranges::partition_copy(plan_.removals(), std::back_inserter(declined), std::back_inserter(removals),
                                &cleanup::PlannedRemoval::declined);
    for (const auto* removal : declined) prevention_.add(*removal, Outcome::kUnapproved);
    const auto is_checked = [&](const auto* removal) { return removal->approved || !arguments_.apply; };
    const auto total = static_cast<std::size_t>(std::ranges::count_if(removals, is_checked));
    ProgressLines progress(total);
    std::size_t number = 0;
    auto options = options_;
    options.report = [&](const cleanup::PlannedRemoval& removal, const Outcome& outcome) {
      prevention_.add(removal, outcome.kind);
      if (!is_checked(&removal)) return;
      print(fmt::format("[{}/{}] {}", ++number, total, outcome_text(removal, outcome)));
      for (const auto& warning : outcome.warnings) print("    Warning: " + warning);
      progress.advance();
    };
    auto summary = cleanup::execute(plan_, removals, cluster_, options);
    std::cout << fmt::format("\n{}{} of {} {}, {} skipped, {} already gone, {} failed",
                             summary.partly_checked > 0 ? "At most " : "", summary.removed,
                             removals.size() + declined.size(), arguments_.apply ? "removed" : "to be removed",
                             summary.skipped, summary.gone, summary.failed);
    if (const auto unapproved = summary.waiting.subscriptions + declined.size(); unapproved > 0)
      std::cout << fmt::format(", {} not approved", unapproved);
    std::cout << "\n";
    const auto approved = static_cast<std::size_t>(std::ranges::count_if(removals, &cleanup::PlannedRemoval::approved));
    if (!arguments_.apply)
      print(cleanup::approval_text({approved, summary.storage.predicted()}, summary.waiting, declined.size()));
    if (summary.partly_checked > 0) print("--apply makes further checks, which may keep some of these subscriptions.");
    if (summary.waiting.subscriptions > 0 && approved == 0)
      print("To approve a group, set `approved: true` in the plan, pass --approve GLOB, or use --apply on a terminal.");
    return summary;
  }

  std::string outcome_text(const cleanup::PlannedRemoval& removal, const Outcome& outcome) const {
    const std::string_view prediction = outcome.is_partly_checked ? "may remove" : "would remove";
    const auto event = !arguments_.apply && outcome.kind == Outcome::kRemoved ? prediction : outcome.event();
    auto text = fmt::format("{} {} [{}]", event, removal.topic, removal.subscription);
    if (outcome.passed_checks()) text += ": frees " + to_text(outcome.frees);
    if (!outcome.detail.empty()) text += ": " + outcome.detail;
    if (outcome.is_partly_checked) {
      text +=
          "; the topic looks unloaded, so only its metadata was checked. --apply also checks for consumers, dead "
          "letters and delayed messages";
    }
    return text;
  }

  void wait_for_ledger_deletion(cleanup::StorageMeter& storage, Duration wait) {
    constexpr Duration kFirstPause{100};
    constexpr Duration kMaxPause{3000};
    const auto end = SteadyClock::now() + wait;
    for (auto pause = kFirstPause; !storage.measure(cluster_); pause = std::min(2 * pause, kMaxPause)) {
      const auto left = std::chrono::duration_cast<Duration>(end - SteadyClock::now());
      if (left.count() <= 0 || !sleep_for(std::min(pause, left))) break;
      if (pause == kFirstPause)
        print(fmt::format("Waiting up to {} for the brokers to delete the ledgers.", format_duration(wait)));
    }
    detector::FreedStorage predicted = storage.predicted();
    const std::int64_t after_rollover_bytes = std::exchange(predicted.after_rollover_bytes, 0);
    const auto freed = storage.freed();
    const std::string_view when = after_rollover_bytes > 0 ? " at once" : "";
    print(fmt::format("Predicted: {} bytes, {}{}", predicted.bytes, to_text(predicted), when));
    print(fmt::format("Freed:     {} bytes, {}{}", freed.bytes, to_text(freed), when));
    if (freed.bytes < predicted.bytes)
      print(
          "More can follow within minutes, once the brokers have persisted the other subscriptions' positions. Only a "
          "later compaction frees that part.");
    if (after_rollover_bytes > 0)
      print(fmt::format("Later:     {} after the next ledger rollover, by default within four hours",
                        format_bytes(after_rollover_bytes)));
  }

  const CleanupArguments& arguments_;
  const CleanupSettings& settings_;
  PlanFile& file_;
  cleanup::Plan& plan_;
  AdminSession& session_;
  cleanup::ClusterReader cluster_;
  DaemonHistory history_;
  cleanup::ExecuteOptions options_;
  std::optional<cleanup::AuditLog> audit_;
  cleanup::WriteAccess write_access_;  // `options_` points to it only after the confirmation
  cleanup::CompactionContext context_;
  std::optional<BookieSet> bookies_;  // set by find_bookies()
  bool is_removal_refused_ = false;
  bool has_unseen_bookie_caution_ = false;
  Confirmation confirmation_;
  PreventionAdvice prevention_;
};

// Runs tidemark-cleanup and returns its exit code. An error means that nothing in the cluster was changed.
Result<int> run_cleanup(const CleanupArguments& arguments) {
  if (arguments.plan.empty() && !arguments.compact)
    return Error{Errc::kConfig, "a plan or --compact is required; see tidemark-cleanup --help"};
  if (!(arguments.rate >= 0.001)) return Error{Errc::kConfig, "--rate: must be at least 0.001"};  // also rejects NaN
  // By default, --compact waits longer for ledger deletion: a broker that does not delete the ledgers at once does so
  // at its next retention check, within two minutes.
  const auto* default_wait = arguments.compact ? "3m" : "30s";
  const auto wait = parse_duration(arguments.wait.empty() ? default_wait : arguments.wait);
  if (!wait) return wait.error().at("--wait");
  const auto max_age = parse_duration(arguments.max_age);
  if (!max_age) return max_age.error().at("--max-age");
  auto file = arguments.plan.empty() ? Result<PlanFile>() : PlanFile::load(arguments.plan, *max_age);
  if (!file) return file.error();
  const Result<model::Selection> selection = parse_selection(arguments.selection);
  if (!selection) return selection.error();
  if (const Result<void> narrowed = cleanup::narrow_plan(file->plan, *selection); !narrowed) return narrowed.error();
  const std::string matches = approve_matching(arguments.approve, file->plan);
  const auto settings = CleanupSettings::load(arguments.common, file->plan.source);
  if (!settings) return settings.error();
  const auto session = AdminSession::create(settings->all, settings->cluster);
  if (!session) return session.error();
  std::cout << matches;
  return Cleanup(arguments, *settings, *file, **session).run(*wait);
}

}  // namespace
}  // namespace tidemark::daemon

int main(int argc, char** argv) try {
  namespace program = tidemark::daemon;
  program::CleanupArguments arguments;
  if (const auto status = program::parse_cleanup_command_line(argc, argv, arguments)) return *status;
  const auto status = program::run_cleanup(arguments);
  if (status) return *status;
  program::print_error(status.error());
  return program::exit_code_for_error(status.error());
} catch (const std::exception& error) {
  std::cerr << "tidemark-cleanup: internal error: " << error.what() << std::endl;
  return tidemark::daemon::kExitIncomplete;
}
