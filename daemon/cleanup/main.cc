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
#include <optional>
#include <set>
#include <string>
#include <thread>
#include <utility>

#include "base/text/display_text.h"
#include "base/text/escape.h"
#include "base/units.h"
#include "cleanup/apply/executor.h"
#include "cleanup/bookies/bookie_set.h"
#include "daemon/cleanup/approve_option.h"
#include "daemon/cleanup/bookie_steps.h"
#include "daemon/cleanup/cleanup_settings.h"
#include "daemon/cleanup/consent.h"
#include "daemon/cleanup/console.h"
#include "daemon/cleanup/keep_steps.h"
#include "daemon/cleanup/notice_steps.h"
#include "daemon/cleanup/notice_text.h"
#include "daemon/cleanup/prevention_advice.h"
#include "daemon/cleanup/removal_text.h"
#include "daemon/cleanup/review.h"
#include "daemon/cleanup/rule_watcher.h"
#include "daemon/cleanup/run_record.h"
#include "daemon/cli/admin_session.h"
#include "daemon/cli/command_line.h"
#include "daemon/cli/output.h"
#include "daemon/cli/progress_line.h"
#include "monitor/from_settings.h"

namespace tidemark::daemon {
namespace {

using cleanup::BookieSet;
using cleanup::Outcome;
using SteadyClock = std::chrono::steady_clock;

// The exit code if a check, removal or compaction failed or was refused, or if the run stopped early.
constexpr int kExitIncomplete = 1;

std::atomic<bool> interrupted{false};

// The first signal lets the current removals and their audit entries finish. Repeating that signal ends the process.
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

void print_last_command(std::string_view introduction, const std::string& command) {
  print_escaped(fmt::format("\n{}\n  {}\n", introduction, command));
}

std::string bookie_activity_line(const std::string& bookie, const std::string& activity) {
  return fmt::format("Bookie {}: {}", formats::escape_for_log(bookie), activity);
}

void print_bookie_activity(const std::string& bookie, const std::string& activity) {
  print_line(bookie_activity_line(bookie, activity));
}

// One run of tidemark-cleanup. The constructor's arguments must outlive this object.
class Cleanup {
 public:
  Cleanup(const CleanupArguments& arguments, const CleanupSettings& settings, const PlanFile& file,
          plan::Approvals given, AdminSession& session, RuleWatcher& rules, Duration notice)
      : arguments_(arguments),
        settings_(settings),
        file_(file),
        plan_(file.plan()),
        approvals_(std::move(given)),
        session_(session),
        cluster_(session),
        rules_(rules),
        options_{std::bind_front(&RuleWatcher::current, &rules_), [] { return interrupted.load(); }},
        context_{.api = session,
                 .is_dry_run = !arguments.apply,
                 .is_unattended = arguments.yes,
                 .open_audit_log = std::bind_front(&Cleanup::open_audit_log, this),
                 .sleep = sleep_for,
                 .report_progress = print_bookie_activity,
                 .report_status = std::bind_front(&Cleanup::show_bookie_status, this),
                 .was_seen_full = std::bind_front(&Sources::has_seen_full, &rules_.sources())},
        risks_(/*names_all_topics=*/arguments.verbose),
        notices_(session, plan_, notice) {}

  // Stores the keeps before anything else is checked, so that no refusal of the removals loses them.
  Result<void> store_keeps(const GivenKeeps& keeps) {
    if (keeps.empty()) {
      if (arguments_.keeps_only) print_line("The plan has no keeps.");
      return {};
    }
    if (!arguments_.apply) {
      print_line(fmt::format("With --apply, {} would be stored in Pulsar, unless already there.",
                             counted(keeps.requests.size(), "keep")));
      return {};
    }
    if (auto connected = cluster_.connect(plan_, settings_.cluster.namespaces); !connected) return connected;
    return keeps_.store(keeps);
  }

  bool has_failed_keep() const { return keeps_.has_failed(); }

  RunRecord record() const {
    const std::vector<plan::MemberNotice> notices =
        arguments_.apply ? notices_.remaining() : notices_.members(approvals_);
    return {!arguments_.apply, plan_.removals(), approvals_, outcomes_, notices, freed_};
  }

  // Runs the cleanup and returns the exit code. `wait` is the longest time to wait for the brokers to delete ledgers.
  // An error means that nothing was removed or compacted.
  Result<int> run(Duration wait) {
    if (has_plan()) {
      if (const auto connected = connect(); !connected) return connected.error();
      Result<std::set<std::string>> watched;
      if (notices_.waits_for_notices()) watched = watched_notice_namespaces(arguments_, plan_, approvals_, rules_);
      if (!watched) return watched.error();
      const Result<bool> has_consent = get_consent(arguments_, settings_, plan_, approvals_, rules_);
      if (!has_consent) return has_consent.error();
      if (!*has_consent) return kUsage;
      if (notices_.waits_for_notices())
        approvals_ = approvals_.with_waiting(notices_.read(defaults_for_notices(), std::move(*watched)));
    } else {
      // Full disks can take the brokers down, so they are not asked. A bookie's start time identifies it.
      rules_.find_sources();
      for (const SourceProblem& problem : rules_.sources().problems) print_line(problem.error.text());
    }
    if (arguments_.apply) {
      if (const auto audit = open_audit_log(); !audit) return audit.error();
    }
    if (const auto found = find_bookies(); !found) return found.error();
    if (!arguments_.apply) return dry_run();
    if (report_too_many_removals()) return kExitIncomplete;
    const Result<void> confirmed = arguments_.yes ? check_without_asking() : review();
    if (!arguments_.yes) rules_.expire();
    if (confirmed) return report_too_many_removals() ? kExitIncomplete : apply(wait);
    if (!bookies_->is_removal_refused() && !has_unseen_bookie_caution_) return confirmed.error();
    print_error(confirmed.error());
    if (has_unseen_bookie_caution_ || !bookies_->bookies().missing_bookie_guard().is_safe()) {
      print_last_command(kDecideAndRun, repeat_command(/*with_yes=*/false));
    } else {
      print_last_command(kFixAndRun, repeat_command(arguments_.yes));
    }
    return kExitIncomplete;
  }

 private:
  static constexpr std::string_view kFixAndRun = "The cleanup is not finished. Fix the problems above, and then run:";
  static constexpr std::string_view kTryAgain = "Not every subscription could be checked. To try again, run:";

  bool has_plan() const { return !arguments_.plan.empty(); }
  RemovalStage stage() const { return arguments_.apply ? RemovalStage::kApplied : RemovalStage::kDryRun; }

  void show_bookie_status(const std::string& bookie, const std::string& status) const {
    if (arguments_.verbose) print_bookie_activity(bookie, status);
    show_progress_line(bookie_activity_line(bookie, status));
  }

  std::string audit_log_path() const {
    if (!arguments_.audit_log.empty()) return arguments_.audit_log;
    return (has_plan() ? arguments_.plan : "tidemark-cleanup") + ".audit.jsonl";
  }

  Result<int> dry_run() {
    handle_signals();
    cleanup::ExecuteSummary summary;
    if (has_plan()) {
      std::ranges::for_each(notice_lines(notices_.members(approvals_), stage()), print_line);
      summary = execute_removals();
      std::ranges::for_each(dry_run_notes(plan_, approvals_, outcomes_, summary), print_line);
    }
    if (report_early_stop(summary)) return kExitIncomplete;
    // Without --approve, --apply can still ask about the groups that are not approved.
    const std::size_t removable = summary.removed + (arguments_.approve.empty() ? summary.waiting.subscriptions : 0);
    const Result<std::string> effects = bookies_->describe({removable, summary.storage.predicted()});
    if (!effects) return effects.error();
    std::ranges::for_each(prediction_lines(outcomes_, bookies_->predict_removal(summary.storage.predicted()), stage()),
                          print_line);
    print_escaped(*effects);
    if (bookies_->is_removal_refused()) {
      print_line(
          "Dry run: nothing was changed. With --apply, the removal would be refused, because of the warning above.");
      return kExitIncomplete;
    }
    if (report_too_many_removals()) return kExitIncomplete;
    const bool is_compaction_refused = bookies_->would_refuse_compaction();
    const bool would_announce = std::ranges::count(notices_.members(approvals_), plan::NoticeStatus::kToAnnounce,
                                                   &plan::MemberNotice::status) > 0;
    if (is_compaction_refused) {
      print_line("Dry run: nothing was changed. Not every bookie can be compacted yet.");
    } else if (summary.removed > 0 || would_announce || bookies_->should_compact()) {
      print_line("Dry run: nothing was changed. Add --apply to make these changes.");
    } else {
      print_line("Dry run: nothing was changed.");
    }
    if (summary.skipped_temporarily > 0) print_last_command(kTryAgain, repeat_command(arguments_.yes));
    return summary.failed > 0 || is_compaction_refused || notices_.has_failed() ? kExitIncomplete
                                                                                : static_cast<int>(kClean);
  }

  // True in a dry run of a plan that has no approval or refusal yet.
  bool previews_whole_plan() const {
    if (arguments_.apply || !arguments_.approve.empty()) return false;
    return approvals_.with_waiting({}).approved_among(plan_.removals()).empty();
  }

  // If the run would remove more than --max-removals, says so and returns true.
  bool report_too_many_removals() const {
    const std::size_t due = approvals_.approved_among(plan_.removals()).size();
    if (due <= arguments_.max_removals.value_or(due)) return false;
    print_error(
        {Errc::kConfig,
         fmt::format("nothing {} removed, because {} due and --max-removals is {}. Check the plan, "
                     "and raise --max-removals if they should all go.",
                     arguments_.apply ? "was" : "would be", counted(due, "subscription is", "subscriptions are"),
                     arguments_.max_removals.value_or(due))});
    return true;
  }

  Result<int> apply(Duration wait) {
    handle_signals();
    if (const Result<void> logged = notices_.report_due(approvals_, audit_.value()); !logged) return logged.error();
    write_access_.send_delete = std::bind_front(&AdminSession::send_delete, &session_);
    write_access_.audit = &audit_.value();
    write_access_.deletions_per_second = arguments_.rate;
    write_access_.bookies = bookies_->removal_guards();
    if (!arguments_.yes) {
      write_access_.confirm = [this](const std::string& topic, const plan::Warning& risk) {
        risks_.add(topic, risk);
        rules_.expire();
        return confirm_despite_warning(topic, risk);
      };
    }
    options_.write = &write_access_;
    cleanup::ExecuteSummary summary;
    if (has_plan()) summary = execute_removals();
    if (!interrupted && !summary.stopped) {
      const Result<void> logged = notices_.finish(defaults_for_notices(), approvals_, outcomes_, audit_.value());
      if (!logged) summary.stopped = logged.error();
    }
    if (summary.removed > 0) wait_for_ledger_deletion(summary.storage, wait);
    freed_ = summary.storage.freed();
    if (interrupted || summary.stopped) print_freed_storage(summary);
    if (report_early_stop(summary)) return kExitIncomplete;
    print_escaped(prevention_advice(plan_, approvals_, outcomes_, settings_));
    BookieOutcome bookies;
    if (arguments_.compact) {
      bookies = bookies_->compact();
    } else if (summary.removed > 0 || summary.failed > 0) {  // A failed removal may have reached some partitions.
      bookies = bookies_->report_after_removal();
    }
    print_freed_storage(summary);
    print_finishing_command(summary, bookies);
    const bool is_complete = bookies.is_complete && summary.failed == 0 && !notices_.has_failed();
    return is_complete ? static_cast<int>(kClean) : kExitIncomplete;
  }

  void print_freed_storage(const cleanup::ExecuteSummary& summary) const {
    if (summary.removed == 0) return;
    std::ranges::for_each(freed_storage_lines(summary.storage.predicted(), summary.storage.freed(), confirmed_frees_,
                                              /*has_exact_sizes=*/arguments_.verbose),
                          print_line);
  }

  // The last line is the one command that finishes everything. It needs the plan as long as a removal is left.
  void print_finishing_command(const cleanup::ExecuteSummary& summary, const BookieOutcome& bookies) const {
    // Without --yes, the user has already been asked about the messages that could not be inspected.
    const bool has_unanswered_question = arguments_.yes && summary.uninspected > 0;
    const bool is_compaction_refused =
        bookies_->should_compact() && !bookies_->bookies().missing_bookie_guard().is_safe();
    const bool may_repeat_yes = arguments_.yes && !is_compaction_refused;
    if (has_unanswered_question || summary.with_unseen_caution > 0) {
      print_last_command(kDecideAndRun, repeat_command(/*with_yes=*/false));
    } else if (summary.failed > 0 || notices_.has_failed()) {
      print_last_command(kFixAndRun, repeat_command(may_repeat_yes));
    } else if (summary.skipped_temporarily > 0) {
      print_last_command(kTryAgain, repeat_command(may_repeat_yes));
    } else if (!bookies.compaction_hint.empty()) {
      print_last_command(bookies.compaction_hint, compact_command());
    }
  }

  // The daemon alerts the owners, so a notice counts only if the daemon can find it with what it knows of the cluster.
  model::BrokerDefaults defaults_for_notices() const {
    model::BrokerDefaults defaults = cluster_.settings().defaults;
    if (notices_.waits_for_notices() && rules_.sources().lacks_cluster_name(SystemClock{}.now()))
      defaults.cluster.clear();
    return defaults;
  }

  // If the removals have stopped early, prints why and how to continue, and returns true.
  bool report_early_stop(const cleanup::ExecuteSummary& summary) const {
    if (!interrupted && !summary.stopped) return false;
    print_error(interrupted ? Error{Errc::kCancelled, "interrupted"} : *summary.stopped);
    print_last_command(interrupted ? "Run the command again to continue:" : kFixAndRun, repeat_command(arguments_.yes));
    return true;
  }

  // Finds and reads the bookies, even without --compact: removing subscriptions can make a bookie compact on its own.
  Result<void> find_bookies() {
    Result<cleanup::BookieRecords> records = cleanup::read_bookie_records(audit_log_path());
    if (!records) return records.error();
    Result<BookieSet> found = BookieSet::find(context_, settings_.cluster, std::move(*records));
    if (!found) return found.error();
    bookies_.emplace(BookieSteps::Run{&arguments_, &settings_, &plan_, &cluster_, &session_}, std::move(*found));
    const std::optional<Error>& error = bookies_->bookies().discovery_error();
    if (bookies_->should_compact() && error) return *error;
    return {};
  }

  // Asks the user what to remove. Checks the bookies before the first question, so that no answer is wasted, and again
  // after the confirmation, which can take hours.
  Result<void> review() {
    PromptMode questions = PromptMode::kOnlyConfirmation;
    if (arguments_.approve.empty() && isatty(STDIN_FILENO) != 0) questions = PromptMode::kEachGroup;
    if (questions == PromptMode::kEachGroup && has_plan()) {
      if (const auto checked = bookies_->check({plan_.removals().size(), {}}); !checked) return checked.error();
    }
    plan::RemovalTotals shown;
    const auto check_for_confirmation = [&](const plan::RemovalTotals& removal) {
      shown = removal;
      return bookies_->check(removal);
    };
    const auto describe_notices = [this](const plan::Approvals& answers) {
      return notice_lines(notices_.members(answers), RemovalStage::kConfirmation);
    };
    Preview preview(plan_, cluster_, options_);
    const Result<plan::Approvals> confirmed =
        review_and_confirm(file_, approvals_, preview, questions,
                           {check_for_confirmation, std::bind_front(&BookieSteps::predict_removal, &*bookies_),
                            describe_notices, notices_.waits_for_notices()},
                           risks_, std::bind_front(&KeepSteps::store_from_prompt, &keeps_));
    if (!confirmed) return confirmed.error();
    approvals_ = *confirmed;
    confirmed_frees_ = shown.frees;
    const cleanup::BookieCautions confirmed_cautions = bookies_->cautions(shown);
    const Result<std::string> text = bookies_->check(shown);
    if (!text) return text.error();
    has_unseen_bookie_caution_ = !std::ranges::includes(confirmed_cautions, bookies_->cautions(shown));
    if (!has_unseen_bookie_caution_) return {};
    print_escaped(*text);
    return Error{Errc::kConfig,
                 "nothing was removed, because a warning about the bookies appeared after the confirmation."};
  }

  // Replaces the review under --yes: prints how the cleanup affects the bookies. Fails if the removal is refused.
  Result<void> check_without_asking() {
    plan::RemovalTotals removal{approvals_.approved_among(plan_.removals()).size(), {}};
    // Predicting the freed bytes reads each topic's positions once more, so do it only if a bookie's check needs them.
    if (bookies_->bookies().depends_on_freed_bytes()) {
      cleanup::ExecuteOptions options = options_;
      options.predicts_confirmation = false;
      const Result<Preview::Effects> effects = Preview(plan_, cluster_, options).predict_approved_removals(approvals_);
      if (!effects) return effects.error();
      removal.frees = effects->removed.frees;
    }
    const Result<std::string> text = bookies_->check(removal);
    if (!text) return text.error();
    print_escaped(*text);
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

  // Checks that the URL leads to the plan's cluster, and finds the daemons of that cluster.
  Result<void> connect() {
    cluster_.functions().on_unchecked_tenants([] { print_line(std::string(cleanup::kUncheckedTenantsNote)); });
    if (auto connected = cluster_.connect(plan_, settings_.cluster.namespaces); !connected) return connected;
    rules_.set_cluster(identity_of(cluster_.settings().defaults));
    if (const auto rules = rules_.current(); !rules) return rules.error();
    print_line(fmt::format("Plan for {}: {} in {}.", session_.url(), counted(plan_.removals().size(), "subscription"),
                           counted(plan_.groups.size(), "group")));
    if (!plan_.unselected.empty())
      print_line(
          fmt::format("The options leave out {} of the plan.", counted(plan_.unselected.size(), "other subscription")));
    for (const auto protection : plan_.include)
      print_line(fmt::format("The plan waives the protection {}.", descriptor_of(protection).name));
    std::ranges::for_each(rules_.describe(), print_line);
    return {};
  }

  Result<cleanup::AuditLog*> open_audit_log() {
    if (audit_) return &*audit_;
    const std::string path = audit_log_path();
    if (std::error_code ignored; std::filesystem::equivalent(path, arguments_.plan, ignored))
      return Error{Errc::kConfig, "--audit-log: " + path + " is the plan. Choose another file."};
    print_line("Audit log: " + path);
    Result<cleanup::AuditLog> opened = cleanup::AuditLog::open(path, session_.url());
    if (!opened) return opened.error();
    audit_ = std::move(*opened);
    return &*audit_;
  }

  // Checks or removes the plan's subscriptions, records `outcomes_`, and prints them.
  cleanup::ExecuteSummary execute_removals() {
    plan::Removals removals = plan_.removals();
    std::erase_if(removals,
                  [&](const auto* one) { return approvals_.is_declined(*one) || approvals_.is_waiting(*one); });
    cleanup::ExecuteSummary summary = execute_with_progress(removals);
    // A confirmation has already shown the groups.
    if (!arguments_.apply || arguments_.yes)
      print_escaped(approved_groups_table(plan_, approvals_, outcomes_, stage(), terminal_options().width));
    for (const std::string& risk : risks_.new_lines(outcomes_)) print_line("Risk: " + risk);
    print_line(outcome_totals(summary, plan_, approvals_, stage()));
    return summary;
  }

  cleanup::ExecuteSummary execute_with_progress(const plan::Removals& removals) {
    const auto is_checked = [&](const auto* removal) { return approvals_.is_approved(*removal) || !arguments_.apply; };
    print_line("");
    SubscriptionProgress progress(arguments_.apply ? "Removing subscriptions" : "Checking subscriptions",
                                  static_cast<std::size_t>(std::ranges::count_if(removals, is_checked)));
    const bool is_preview = previews_whole_plan();
    auto options = options_;
    options.report = [&](const plan::PlannedRemoval& removal, const Outcome& outcome) {
      if (approvals_.is_approved(removal) || is_preview) outcomes_.emplace(&removal, outcome);
      const bool needs_attention = outcome.kind == Outcome::kSkipped || outcome.kind == Outcome::kFailed;
      const bool was_shown = approvals_.confirmed(removal).skip_reason.has_value();
      if ((needs_attention && !was_shown) || arguments_.verbose) print_line(outcome_line(removal, outcome, stage()));
    };
    options.advance_progress = [&] { progress.advance(); };
    cleanup::Observations observations(plan_);
    return cleanup::execute(plan_, approvals_, removals, cluster_, options, observations);
  }

  void wait_for_ledger_deletion(cleanup::StorageMeter& storage, Duration wait) {
    constexpr Duration kFirstPause{100};
    constexpr Duration kMaxPause{3000};
    const auto end = SteadyClock::now() + wait;
    for (auto pause = kFirstPause; !storage.measure(cluster_); pause = std::min(2 * pause, kMaxPause)) {
      const auto left = std::chrono::duration_cast<Duration>(end - SteadyClock::now());
      if (left.count() <= 0 || !sleep_for(std::min(pause, left))) break;
      show_progress_line(fmt::format("Waiting up to {} for the brokers to delete the ledgers", format_duration(wait)));
    }
  }

  const CleanupArguments& arguments_;
  const CleanupSettings& settings_;
  const PlanFile& file_;
  const plan::Plan& plan_;
  plan::Approvals approvals_;
  AdminSession& session_;
  cleanup::ClusterReader cluster_;
  RuleWatcher& rules_;
  cleanup::ExecuteOptions options_;
  std::optional<cleanup::AuditLog> audit_;
  cleanup::WriteAccess write_access_;  // `options_` points to it only after the confirmation
  cleanup::CompactionContext context_;
  ShownRisks risks_;
  NoticeSteps notices_;
  std::optional<model::FreedStorage> freed_;
  std::optional<model::FreedStorage> confirmed_frees_;  // what the confirmation has predicted
  std::optional<BookieSteps> bookies_;                  // set by find_bookies()
  bool has_unseen_bookie_caution_ = false;
  KeepSteps keeps_{session_, std::bind_front(&Cleanup::open_audit_log, this)};
  Outcomes outcomes_;  // of the approved removals, or of all if previews_whole_plan()
};

// Prints the error, if any, and with --format json the result. Returns the exit code.
int report_result(const CleanupArguments& arguments, const Result<int>& status, const RunRecord& record) {
  if (!status) print_error(status.error());
  const int exit_code = status ? *status : exit_code_for_error(status.error());
  if (arguments.format == "json")
    std::cout << run_record_json(record, exit_code, exit_code == kClean ? "" : last_printed_error()) << std::endl;
  return exit_code;
}

// Runs tidemark-cleanup and returns its exit code. An error means that nothing was removed or compacted, and that no
// result was reported yet.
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
  const Result<Duration> notice = arguments.notice.empty() ? Duration{0} : parse_duration(arguments.notice);
  if (!notice) return notice.error().at("--notice");
  if (!arguments.notice.empty() && (*notice <= Duration{0} || *notice > std::chrono::years{100}))
    return Error{Errc::kConfig, "--notice: must be positive, and at most 100 years. Omit --notice to remove at once."};
  const Result<model::Selection> selection = parse_selection_for_removal(arguments.selection);
  if (!selection) return selection.error();
  const auto file = arguments.plan.empty() ? Result<PlanFile>() : PlanFile::load(arguments.plan, *selection);
  if (!file) return file.error();
  const Result<GivenKeeps> keeps = find_given_keeps(arguments, *selection, file->plan());
  if (!keeps) return keeps.error();
  const GivenApprovals given = approve_matching(arguments.approve, file->plan());
  const plan::Approvals approvals = given.approvals.with_keeps(keeps->named_members);
  const Result<void> is_fresh = arguments.plan.empty() || arguments.keeps_only
                                    ? Result<void>()
                                    : check_plan_age(file->plan(), arguments.plan, *max_age);
  if (!is_fresh && keeps->empty()) return is_fresh.error();
  const auto settings = CleanupSettings::load(arguments.common, file->plan().source);
  if (!settings) return settings.error();
  const auto session = AdminSession::create(settings->all, settings->cluster);
  if (!session) return session.error();
  Result<RuleWatcher> rules = RuleWatcher::create(*settings, *file);
  if (!rules) return rules.error();
  print_escaped(given.text);
  Cleanup run(arguments, *settings, *file, approvals, **session, *rules, *notice);
  if (const Result<void> stored = run.store_keeps(*keeps); !stored) return stored.error();
  Result<int> status = static_cast<int>(kClean);
  // The plan's age does not matter to a run that has --keep, and nothing that is approved or to be compacted.
  const bool asks_only_for_keeps =
      !arguments.keep.empty() && !arguments.compact && approvals.approved_among(file->plan().removals()).empty();
  if (!is_fresh && !asks_only_for_keeps) status = is_fresh.error();
  if (is_fresh && !arguments.keeps_only) status = run.run(*wait);
  if (!run.has_failed_keep()) return report_result(arguments, status, run.record());
  if (!status) print_error(status.error());
  print_error({Errc::kIo, "not every keep was stored in Pulsar, so a later cleanup can remove those subscriptions"});
  return report_result(arguments, kExitIncomplete, run.record());
}

}  // namespace
}  // namespace tidemark::daemon

int main(int argc, char** argv) try {
  namespace program = tidemark::daemon;
  program::CleanupArguments arguments;
  if (const auto status = program::parse_cleanup_command_line(argc, argv, arguments)) return *status;
  if (arguments.format == "json") program::reserve_standard_output();
  const auto status = program::run_cleanup(arguments);
  return status ? *status : program::report_result(arguments, status, {.is_dry_run = !arguments.apply});
} catch (const std::exception& error) {
  std::cerr << "tidemark-cleanup: internal error: " << error.what() << std::endl;
  return tidemark::daemon::kExitIncomplete;
}
