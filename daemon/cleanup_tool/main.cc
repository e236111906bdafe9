// tidemark-cleanup applies a plan. It is a separate program so that tidemark itself never changes a cluster.
#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <atomic>
#include <cctype>
#include <cerrno>
#include <chrono>
#include <csignal>
#include <exception>
#include <filesystem>
#include <fstream>
#include <functional>
#include <iostream>
#include <optional>
#include <set>
#include <sstream>
#include <string>
#include <string_view>
#include <system_error>
#include <thread>
#include <utility>

#include "base/units.h"
#include "cleanup/apply/executor.h"
#include "cleanup/plan_formats.h"
#include "daemon/cli/admin_session.h"
#include "daemon/cli/saved_state.h"
#include "daemon/monitor/from_settings.h"
#include "daemon/parser/command_line.h"
#include "formats/text/escape.h"
#include "storage/state_folder.h"

namespace tidemark::daemon {
namespace {

using SteadyClock = std::chrono::steady_clock;

constexpr int kIncomplete = 1;  // exit code: a check or removal failed, or the run stopped early

std::atomic<bool> interrupted{false};

// The first signal lets the current removal and its audit entry finish. The second one ends the process.
void on_signal(int number) {
  interrupted = true;
  static_cast<void>(std::signal(number, SIG_DFL));
}

// Returns false if the user has interrupted the run.
bool sleep_until(SteadyClock::time_point end) {
  while (!interrupted && SteadyClock::now() < end)
    std::this_thread::sleep_until(std::min(end, SteadyClock::now() + Duration{100}));
  return !interrupted;
}

Result<cleanup::Plan> load_plan(const CleanupArguments& arguments) {
  const auto max_age = parse_duration(arguments.max_age);
  if (!max_age) return max_age.error().at("--max-age");
  const std::ifstream file(arguments.plan);
  if (!file) return Error{Errc::kIo, arguments.plan + ": cannot be read: " + std::generic_category().message(errno)};
  std::ostringstream text;
  text << file.rdbuf();
  auto plan = cleanup::parse_plan(text.str(), arguments.plan);
  if (!plan) return plan;
  const Duration age{SystemClock{}.now() - plan->created_ms};
  if (age > *max_age) {
    return Error{Errc::kConfig,
                 fmt::format("{}: the plan is {} old, and the limit is {}. Write a new plan, or raise --max-age.",
                             arguments.plan, format_duration(age), format_duration(*max_age))};
  }
  if (age < -std::chrono::hours{1})
    return Error{Errc::kConfig,
                 arguments.plan + ": 'created' is in the future. Check this machine's clock, or write a new plan."};
  return plan;
}

// Uses the plan's URL only if no option names a cluster, so that configured credentials go only to the configured URL.
Result<settings::Settings> settings_for(ConfigArguments common, const cleanup::Plan& plan) {
  if (common.url.empty() && common.config.empty() && common.credentials.client_conf.empty()) {
    if (plan.url.empty()) return Error{Errc::kConfig, "the plan has no URL. Pass --url or --config."};
    common.url = plan.url;
  }
  return load_settings(common);
}

// The daemon's history of a plan's topics. It follows the state file, because a review or a cleanup can take hours.
class DaemonHistory {
 public:
  // An empty `path` means that there is no state file. `plan` must outlive this object.
  DaemonHistory(std::string path, const cleanup::Plan& plan) : path_(std::move(path)) {
    for (const auto& removal : plan.removals) {
      for (const auto& cursor : removal.cursors) topics_.insert(cursor.topic);
    }
  }

  // Reads the state file. If that fails, the history stays as it was.
  SavedState load() {
    loaded_version_ = version();
    history::History read;
    auto state = load_saved_state(path_, read, [&](std::string_view topic) { return topics_.contains(topic); });
    if (state.loaded) history_ = std::move(read);
    return state;
  }

  // Reads the file again if it has changed. The result is valid until the next call.
  const history::History& current() {
    if (!path_.empty() && version() != loaded_version_) load();
    return history_;
  }

 private:
  std::filesystem::file_time_type version() const {
    std::error_code ignored;
    return std::filesystem::last_write_time(path_, ignored);
  }

  std::string path_;
  std::set<std::string_view> topics_;
  std::filesystem::file_time_type loaded_version_;
  history::History history_;
};

// Returns an error if the user expects the daemon's history to be checked, but it cannot be read. A configuration
// file may also be used on a host that has no state files.
Result<void> report_history(const SavedState& state, const ConfigArguments& common) {
  const bool requested =
      std::ranges::any_of(common.sets, [](const auto& set) { return set.starts_with("state.path="); });
  if (!state.loaded && (requested || !state.folder_is_unused)) {
    return Error{Errc::kConfig,
                 fmt::format("{}. {}. To continue without the daemon's history, pass --set state.path= instead.",
                             state.outcome, state.advice)};
  }
  std::cout << formats::escape_unprintable(state.outcome)
            << (state.loaded ? "" : ", so the daemon's history is not checked") << "." << std::endl;
  return {};
}

std::function<bool()> rate_limiter(double per_second) {
  const auto interval =
      std::chrono::duration_cast<SteadyClock::duration>(std::chrono::duration<double>(1 / per_second));
  return [interval, next = SteadyClock::now()]() mutable {
    const bool proceed = sleep_until(next);
    next = SteadyClock::now() + interval;
    return proceed;
  };
}

// Returns the next line in lower case, or nullopt at the end of the input.
std::optional<std::string> read_answer(std::istream& in) {
  std::string line;
  if (!std::getline(in, line)) return std::nullopt;
  for (auto& c : line) c = static_cast<char>(std::tolower(static_cast<unsigned char>(c)));
  return line;
}

// Shows each unapproved removal on `out` with its evidence, size and risks, and approves it if the answer on `in` is
// "y" or "yes". Stops asking at "q" or at the end of the input. The plan file is not changed.
void review_removals(cleanup::Plan& plan, std::istream& in, std::ostream& out) {
  const auto total = plan.tally(false).subscriptions;
  if (total == 0) return;
  out << "\n"
      << counted(total, "subscription needs", "subscriptions need")
      << " approval. Answer y to approve one, Enter to keep it, or q to keep the rest.\n"
         "Nothing is removed until you confirm the list at the end.\n";
  const auto print = [&](const std::string& line) { out << formats::escape_unprintable(line) << "\n"; };
  std::size_t number = 0;
  for (auto& removal : plan.removals) {
    if (removal.approved) continue;
    out << "\n";
    print(fmt::format("[{}/{}] {} [{}]{}", ++number, total, removal.topic, removal.subscription,
                      removal.owner.empty() ? "" : ", owner " + removal.owner));
    print(fmt::format("    {} Frees {}.", removal.evidence, to_text(removal.frees())));
    if (!removal.last_consumer_text.empty()) print("    Last consumer: " + removal.last_consumer_text);
    for (const auto& risk : removal.risks) print("    Risk: " + risk);
    for (const auto& warning : removal.warnings) print("    Warning: " + warning);
    out << "Approve? [y/N/q] " << std::flush;
    const auto answer = read_answer(in);
    if (!answer || answer == "q") break;
    removal.approved = answer == "y" || answer == "yes";
  }
  out << "\n";
}

// Reads the answer to the final question. Returns true for `yes`, and asks again on `out` after `y`.
bool read_confirmation(std::istream& in, std::ostream& out) {
  auto answer = read_answer(in);
  // A `y` must not confirm, because it can be a stray answer to the review. It must not discard the review either.
  while (answer == "y") {
    out << "Type 'yes' in full to continue, or press Enter to cancel: " << std::flush;
    answer = read_answer(in);
  }
  if (!answer) out << "\n";
  return answer == "yes";
}

// Lists the approved removals with a dry run, and asks for confirmation. `options` must have no write access.
bool confirm(const cleanup::Plan& plan, cleanup::ClusterReader& cluster, const cleanup::ExecuteOptions& options) {
  auto approved = plan;
  std::erase_if(approved.removals, [](const auto& removal) { return !removal.approved; });
  const auto preview = cleanup::execute(approved, cluster, options, std::cout);
  std::cerr << "Remove " << counted(preview.removed, "subscription") << " and free "
            << to_text(preview.storage.predicted())
            << "? Unread messages cannot be recovered. Type 'yes' to continue: " << std::flush;
  return read_confirmation(std::cin, std::cerr);
}

void report_storage(cleanup::StorageMeter& storage, cleanup::ClusterReader& cluster, Duration wait) {
  const auto start = SteadyClock::now();
  for (Duration pause{100}; !storage.measure(cluster); pause *= 2) {
    const auto left = wait - std::chrono::duration_cast<Duration>(SteadyClock::now() - start);
    if (left.count() <= 0 || !sleep_until(SteadyClock::now() + std::min(pause, left))) break;
  }
  const auto predicted = storage.predicted();
  const auto freed = storage.freed();
  std::cout << fmt::format("Predicted: {} bytes, {}\nFreed:     {} bytes, {}\n", predicted.bytes, to_text(predicted),
                           freed.bytes, to_text(freed));
  if (freed.bytes < predicted.bytes)
    std::cout
        << "More can follow within minutes, once the brokers have persisted the other subscriptions' positions.\n";
  if (freed.bytes > 0)
    std::cout << "Sizes count one replica. Bookies release the disk space during garbage collection.\n";
}

int execute_and_report(const CleanupArguments& arguments, const cleanup::Plan& plan, cleanup::ClusterReader& cluster,
                       const cleanup::ExecuteOptions& options, Duration wait) {
  for (const int number : {SIGINT, SIGTERM, SIGHUP, SIGPIPE}) {
    if (std::signal(number, on_signal) == SIG_IGN) static_cast<void>(std::signal(number, SIG_IGN));  // as under nohup
  }
  auto summary = cleanup::execute(plan, cluster, options, std::cout);
  std::cout << fmt::format("\n{} of {} {}, {} skipped, {} already gone, {} failed", summary.removed,
                           plan.removals.size(), arguments.apply ? "removed" : "to be removed", summary.skipped,
                           summary.gone, summary.failed)
            << std::endl;
  std::cout << cleanup::approval_text({summary.removed, summary.storage.predicted()}, summary.waiting) << std::endl;
  if (arguments.apply) report_storage(summary.storage, cluster, wait);
  if (summary.waiting.subscriptions > 0)
    std::cout << "To approve a subscription, set `approved: true` in the plan, or run with --apply on a terminal.\n";
  if (!arguments.apply)
    std::cout << "Dry run: nothing was changed. Add --apply to remove the approved subscriptions.\n";
  if (summary.stopped)
    std::cerr << "tidemark-cleanup: " << formats::escape_unprintable(summary.stopped->text())
              << "\nRun the command again to continue.\n";
  return summary.stopped || summary.failed > 0 ? kIncomplete : static_cast<int>(kClean);
}

// Returns the exit code, or an error that stopped the program before any change.
Result<int> run_cleanup(const CleanupArguments& arguments) {
  if (!(arguments.rate >= 0.001)) return Error{Errc::kConfig, "--rate: must be at least 0.001"};  // also rejects NaN
  const auto wait = parse_duration(arguments.wait);
  if (!wait) return wait.error().at("--wait");
  auto plan = load_plan(arguments);
  if (!plan) return plan.error();
  const auto settings = settings_for(arguments.common, *plan);
  if (!settings) return settings.error();
  const auto target = chosen_cluster(*settings, arguments.common);
  if (!target) return target.error();
  const auto silences = detect::Silences::compile(thresholds_of(*settings).silences);
  if (!silences) return silences.error();
  const auto created = AdminSession::create(*settings, *target);
  if (!created) return created.error();
  auto& session = **created;
  cleanup::ClusterReader cluster(session);
  if (const auto connected = cluster.connect(*plan); !connected) return connected.error();

  std::cout << fmt::format("Plan for {}: {} to check.", session.url(), counted(plan->removals.size(), "subscription"))
            << std::endl;
  for (const auto protection : plan->include)
    std::cout << "The plan waives the protection " << descriptor_of(protection).name << "." << std::endl;
  if (arguments.common.config.empty())
    std::cout << "No configuration file was read, so its silences are not checked. Pass --config if you have one."
              << std::endl;
  const auto& folder = settings->state.path;
  const auto name = target->name.empty() ? session.authority() : target->name;
  DaemonHistory history(folder.empty() ? "" : storage::StateFolder::file_in(folder, name), *plan);
  if (folder.empty()) {
    std::cout << "The daemon's history is not checked. If you run `tidemark serve`, pass its --config or --state."
              << std::endl;
  } else if (const auto usable = report_history(history.load(), arguments.common); !usable) {
    return usable.error();
  }
  std::optional<cleanup::WriteAccess> access;
  cleanup::ExecuteOptions options{*silences, std::bind_front(&DaemonHistory::current, &history), nullptr,
                                  rate_limiter(arguments.rate)};
  if (arguments.apply && !plan->removals.empty()) {
    const auto path = arguments.audit_log.empty() ? arguments.plan + ".audit.jsonl" : arguments.audit_log;
    if (std::error_code ignored; std::filesystem::equivalent(path, arguments.plan, ignored))
      return Error{Errc::kConfig, "--audit-log: " + path + " is the plan. Choose another file."};
    auto audit = cleanup::AuditLog::open(path, session.url());
    if (!audit) return audit.error();
    std::cout << "Audit log: " << path << std::endl;
    if (!arguments.yes && isatty(STDIN_FILENO) != 0) review_removals(*plan, std::cin, std::cerr);
    if (!arguments.yes && plan->tally(true).subscriptions > 0 && !confirm(*plan, cluster, options))
      return Error{Errc::kConfig, "not confirmed, so nothing was changed. Pass --yes to run without a prompt."};
    access = cleanup::WriteAccess{
        [&session](const std::string& resource) { return session.send(http::Method::kDelete, resource); },
        std::move(*audit)};
    options.write = &*access;
  }
  return execute_and_report(arguments, *plan, cluster, options, *wait);
}

}  // namespace
}  // namespace tidemark::daemon

int main(int argc, char** argv) try {
  namespace program = tidemark::daemon;
  program::CleanupArguments arguments;
  if (const auto status = program::parse_cleanup_command_line(argc, argv, arguments)) return *status;
  const auto status = program::run_cleanup(arguments);
  if (status) return *status;
  std::cerr << "tidemark-cleanup: " << tidemark::formats::escape_lines(status.error().text()) << std::endl;
  return program::exit_code_of(status.error());
} catch (const std::exception& error) {
  std::cerr << "tidemark-cleanup: internal error: " << error.what() << std::endl;
  return tidemark::daemon::kIncomplete;
}
