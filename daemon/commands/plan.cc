// The `plan` command. It evaluates a cluster or a recording and prints a cleanup plan without running it.
#include <fmt/format.h>
#include <unistd.h>

#include <filesystem>
#include <iostream>
#include <map>
#include <memory>
#include <optional>
#include <ranges>
#include <set>
#include <string>
#include <string_view>
#include <utility>

#include "advice/advice.h"
#include "advice/young_subscriptions.h"
#include "base/tokens.h"
#include "base/units.h"
#include "cleanup/function_registry.h"
#include "config/cluster_rules.h"
#include "config/rule_list.h"
#include "daemon/cli/admin_session.h"
#include "daemon/cli/options.h"
#include "daemon/cli/output.h"
#include "daemon/cli/single_scan.h"
#include "daemon/commands/commands.h"
#include "daemon/commands/output_file.h"
#include "daemon/commands/plan_message.h"
#include "daemon/commands/plan_output.h"
#include "daemon/commands/plan_summary.h"
#include "daemon/commands/recording_player.h"
#include "daemon/commands/unmatched_selectors.h"
#include "daemon/commands/what_if_text.h"
#include "monitor/from_settings.h"
#include "plan/expiration_advice.h"
#include "plan/plan_formats.h"
#include "plan/what_if.h"
#include "report/text/display_text.h"

namespace tidemark::daemon {
namespace {

// The result of scanning a cluster or replaying a recording.
struct PlanInput {
  std::shared_ptr<const model::Snapshot> snapshot;
  std::shared_ptr<const results::Evaluation> evaluation;
  bool has_failed_reads = false;  // a selected topic could not be read from the cluster
  // The errors of the safety checks that could not be completed, by topic or namespace.
  std::map<std::string, Error> failed_checks = {};
};

bool has_topics_that_were_not_read(const results::Evaluation& evaluation) {
  return evaluation.coverage.unknown > evaluation.totals().topics.inconclusive || evaluation.storage.may_omit_topics();
}

// True if the plan may lack subscriptions or policies because a request failed. An unevaluated topic alone does not
// prove a failure, because a broker may simply have loaded that topic during the scan.
bool has_failed_reads(const monitor::PollResult& result) {
  const auto affects_plan = [&](const auto& problem) {
    const auto& key = problem.first;
    if (key == collect::kMissedTopicsProblem || (key.endpoint && inventory::reads_subscriptions(*key.endpoint)))
      return true;
    if (key.endpoint == pulsar::Endpoint::kPolicies) return true;  // the cleanup cannot check a topic without them
    return key != monitor::kPrometheusHistoryProblem && has_topics_that_were_not_read(*result.evaluation);
  };
  // If a topic's size is missing and the snapshot gives no reason, assume that a request failed. `result.problems` is
  // not enough: it omits an HTTP 500 with no error message, because brokers also respond that way for a deleted topic.
  const bool has_unexplained_gap =
      result.evaluation->storage.may_omit_topics() && result.snapshot->missing_data_notes.empty();
  return has_unexplained_gap || std::ranges::any_of(result.problems, affects_plan);
}

// A recording has no daemon, so only the options apply to it.
Result<ClusterSettings> load_plan_settings(const PlanArguments& command) {
  if (command.from.file.empty()) return ClusterSettings::load(command.common);
  Result<config::Settings> all = load_settings(command.common, false);
  if (!all) return all.error();
  return ClusterSettings{command.common, std::move(*all), {}};
}

Result<PlanInput> scan_cluster(ScanSources& sources, const inventory::Filter& filter) {
  auto result = scan_once(sources, filter, {.omits_state_details = true});
  if (!result) return result.error();
  drop_bookie_problems(*result);
  for (const auto& line : result->problem_lines()) print_note(line);
  for (const auto& line : result->snapshot->missing_data_notes) print_note(line);
  return PlanInput{result->snapshot, result->evaluation, has_failed_reads(*result)};
}

Result<PlanInput> replay_recording(const PlanArguments& command, const config::Settings& settings,
                                   const inventory::Filter& filter) {
  auto played = play_recording(command.from, settings, filter);
  if (!played) return played.error();
  return PlanInput{played->snapshot, std::make_shared<const results::Evaluation>(std::move(played->evaluation))};
}

// Returns the options that decide which subscriptions the plan lists. They hold no secret.
std::vector<std::string> selecting_words(const PlanArguments& command) {
  std::vector<std::string> words;
  const auto add_each = [&](const char* option, const std::vector<std::string>& values) {
    for (const std::string& value : values) words.push_back(fmt::format("{}={}", option, value));
  };
  add_each("--tenant", command.selection.tenants);
  add_each("--namespace", command.selection.namespaces);
  add_each("--topic", command.selection.topics);
  add_each("--owner", command.selection.owners);
  add_each("--group", command.selection.groups);
  if (command.selection.includes_idle) words.emplace_back("--include-idle");
  add_each("--subscription", command.selection.subscriptions);
  for (const auto& [place, glob] : command.selection.members) words.insert(words.end(), {"--select", place, glob});
  add_each("--include", command.include);
  if (command.skip_in_use) words.emplace_back("--skip-in-use");
  if (command.min_bytes != "0") add_each("--min-bytes", {command.min_bytes});
  for (const std::string& assignment : command.common.sets) {
    if (config::assigns_rule(assignment)) add_each("--set", {assignment});
  }
  return words;
}

Result<plan::PlanOptions> plan_options(const PlanArguments& command) {
  plan::PlanOptions options;
  options.source.selected_by = selecting_words(command);
  for (const auto& name : command.include) {
    if (const auto added = plan::add_waived_protections(trimmed(name), options.include); !added)
      return added.error().at("--include");
  }
  auto selection = parse_selection_for_removal(command.selection);
  if (!selection) return selection.error();
  options.selection = std::move(*selection);
  options.skips_in_use = command.skip_in_use;
  const auto min_bytes = parse_size(command.min_bytes);
  if (!min_bytes) return min_bytes.error().at("--min-bytes");
  options.min_bytes = *min_bytes;
  options.require_metadata = command.from.file.empty();
  return options;
}

// Records the daemons and the state folder whose history counts, so that the cleanup asks them too.
void record_sources(const ScanSources& sources, plan::PlanSource& recorded) {
  for (const SourceName& folder : sources.names().state_folders) {
    if (folder.named_by == NamedBy::kUser) recorded.state = std::filesystem::absolute(folder.location);
  }
  for (const Source& source : sources.sources().found) {
    if (!source.has_history()) continue;
    if (source.kind == Source::Kind::kDaemon) {
      recorded.daemons.push_back(source.location);
    } else if (recorded.state.empty()) {
      recorded.state = std::filesystem::absolute(source.location).parent_path();
    }
  }
}

// Says which part of the cluster the plan or the daemons leave out. The lines are not escaped.
std::vector<std::string> scope_notes(const ScanSources& sources, const plan::Plan& plan,
                                     const results::Evaluation& evaluation) {
  std::vector<std::string> notes;
  if (sources.settings().cluster.shards > 1)
    notes.emplace_back("The plan covers only the namespaces of this shard. Name every shard with --daemon URL.");
  std::optional<std::string> uncovered = partial_coverage_note(sources, evaluation);
  if (!uncovered) uncovered = sources.coverage_note(plan::namespaces_of(plan.removals()));
  if (uncovered) notes.push_back(std::move(*uncovered));
  return notes;
}

// Records the cluster's addresses and the sources in `options`. Then requests what a scan does not read but the plan's
// safety checks need, such as Pulsar Functions, dead-letter topics and shadow topics.
Result<void> add_source_and_run_lookups(const ScanSources& sources, PlanInput& input, plan::PlanOptions& options) {
  const ClusterSettings& given = sources.settings();
  const config::Settings& settings = given.all;
  const config::Cluster& cluster = given.cluster;
  const auto session = AdminSession::create(settings, cluster);
  if (!session) return session.error();
  options.source.url = (*session)->url();
  options.source.bookies = cluster.bookies;
  if (std::ranges::count(given.arguments.sets, "clusters.0.proxy_url=" + cluster.proxy_url) > 0)
    options.source.proxy_url = cluster.proxy_url;
  record_sources(sources, options.source);
  auto snapshot = std::make_shared<model::Snapshot>(*input.snapshot);
  input.failed_checks = (*session)->run_lookups(cleanup::plan_lookups(*snapshot, *input.evaluation, options));
  input.snapshot = std::move(snapshot);
  return {};
}

// Returns an error if a glob of --subscription or --select matches no durable subscription.
Result<void> check_each_glob_matches(const model::Selection& selection, const PlanInput& input) {
  std::set<std::string_view> unmatched(selection.names.all().begin(), selection.names.all().end());
  for (const model::NameGlobs& globs : std::views::values(selection.members))
    unmatched.insert(globs.all().begin(), globs.all().end());
  results::CursorReader cursors(*input.evaluation);
  while (const auto* cursor = unmatched.empty() ? nullptr : cursors.next()) {
    if (cursor->kind != model::CursorKind::kSubscription) continue;
    for (const std::string_view glob : selection.matching_globs(results::subject_of(*cursor))) unmatched.erase(glob);
  }
  if (unmatched.empty()) return {};
  const std::string_view glob = *unmatched.begin();
  return input.evaluation
      ->not_found({}, fmt::format("a match for '{}'", glob),
                  fmt::format("'{}' matches no subscription. Check the name with `tidemark scan`.", glob))
      .at(selection.members.empty() ? "--subscription" : "--select");
}

// Describes what could not be read, so that an empty plan is not mistaken for a cluster without leaks, or an unchecked
// subscription for a safe one. The lines are not escaped.
std::vector<std::string> incomplete_plan_notes(const PlanInput& input) {
  constexpr std::size_t kMaxChecks = 5;
  std::vector<std::string> notes;
  if (input.has_failed_reads) {
    notes.emplace_back("The plan is incomplete, because some topics could not be read.");
  } else if (has_topics_that_were_not_read(*input.evaluation)) {
    notes.emplace_back(
        "Some topics have no current statistics, so the plan may omit their subscriptions. If a topic was just "
        "created, loaded or unloaded, plan again in a minute.");
  }
  const auto& checks = input.failed_checks;
  if (checks.empty()) return notes;
  notes.push_back(fmt::format(
      "The plan is incomplete, because {} failed. tidemark-cleanup keeps any subscription that it cannot check.",
      counted(checks.size(), "safety check")));
  for (const auto& [subject, error] : checks | std::views::take(kMaxChecks))
    notes.push_back(fmt::format("  {}: {}", subject, error.text()));
  if (checks.size() > kMaxChecks) notes.push_back(fmt::format("  and {} more", checks.size() - kMaxChecks));
  return notes;
}

// For a plan with nothing to remove, prints the top recommended action. Omits the advice to remove leaks,
// because the plan found none. If the user selected subscriptions, omits all advice to remove any.
void print_next_step_after_empty_plan(const advice::Situation& situation, bool has_selection) {
  std::vector<advice::Action> actions = advise(situation).actions;
  std::erase_if(actions, [&](const advice::Action& action) {
    const bool is_removal = action.remedy.effect == advice::Effect::kRemoves;
    return is_removal && (has_selection || action.loss == advice::Loss::kAbandonedBacklog);
  });
  report::TableOptions options;
  options.width = terminal_options().width;
  if (!actions.empty()) std::cerr << report::next_steps_text({actions.data(), 1}, options);
}

// Says which subscriptions a plan without names leaves out. `listed` has those of the selected owners.
std::string default_plan_notes(const plan::Plan& plan, const results::Evaluation& listed, bool has_owners,
                               const std::string& wait_note) {
  std::string text = wait_note.empty() ? "" : wait_note + "\n";
  if (!has_owners) text += reclaimable_shortfall(plan, listed, !wait_note.empty());
  text += omitted_subscription_counts(listed);
  const std::string note = advice::abandonment_note(listed);
  return note.empty() ? text : text + note + "\n";
}

// True if the plan would otherwise be printed as YAML to a person who has not asked for that.
bool shows_table_by_default(const PlanArguments& command) {
  return command.format.empty() && command.out.empty() && isatty(STDOUT_FILENO) != 0;
}

// Writes the message to the owner. What only the operator can use goes to standard error.
Result<void> write_owner_message(const PlanOutput& output, const OwnerMessageInput& input, const std::string& notes,
                                 const std::vector<std::string>& missed) {
  if (Result<void> written = output.write(owner_message(input)); !written) return written;
  std::cerr << skipped_subscription_lines(input.plan, SIZE_MAX) << notes;
  std::ranges::for_each(missed, print_note);
  return {};
}

// Writes the plan in the requested format, and describes it on standard error. `notes` follow the table of groups. A
// list in the format `text` is read without standard error, so it repeats the `missed` parts of the cluster.
Result<void> write_and_describe_plan(const PlanArguments& command, const PlanOutput& output, const plan::Plan& plan,
                                     const std::string& notes, const std::vector<std::string>& missed) {
  if (command.format == "text" || shows_table_by_default(command)) {
    const std::size_t width = command.out.empty() ? width_if_terminal(STDOUT_FILENO) : 0;
    std::string text = plan_overview(plan, {.width = width}) + notes;
    for (const std::string& line : missed) text += report::escape_unprintable(line) + "\n";
    return output.write(text);
  }
  const Result<void> written =
      command.format == "json" ? output.write(plan::plan_json(plan) + "\n") : output.write(plan);
  if (!written) return written;
  std::cerr << plan_overview(plan, {.width = width_if_terminal(STDERR_FILENO), .lists_all = false}) << notes;
  std::ranges::for_each(missed, print_note);
  return {};
}

void print_next_step_after_plan(const PlanArguments& command, const plan::Plan& plan) {
  if (shows_table_by_default(command)) std::cerr << "To write this plan for tidemark-cleanup, add --out plan.yaml.\n";
  const bool is_yaml = command.format.empty() || command.format == "yaml";
  if (std::error_code ignored; !is_yaml || !std::filesystem::is_regular_file(command.out, ignored)) return;
  if (!plan.source.daemons.empty())
    std::cerr << "To give the owners 30 days to answer before a removal, add --notice 30d to the command below.\n";
  std::cerr << "Nothing is approved yet. Next, decide on each group; nothing is removed until you confirm:\n"
            << "  tidemark-cleanup " << report::quote_for_shell(command.out) << " --apply"
            << (plan.reached_bookie_admin_api ? " --compact" : "") << connection_options(command.common) << "\n";
}

// Parses --what-if, such as "expire=7d". Returns an empty value if the option is not given.
Result<std::optional<Duration>> parse_what_if_expiration(const PlanArguments& command) {
  if (command.what_if.empty()) return std::optional<Duration>{};
  constexpr std::string_view kExpire = "expire=";
  if (!command.what_if.starts_with(kExpire)) {
    return Error{Errc::kConfig, "--what-if: '" + command.what_if + "' is not expire=TIME, e.g. expire=7d"};
  }
  const auto length = plan::parse_expiration(std::string_view(command.what_if).substr(kExpire.size()));
  if (!length) return length.error().at("--what-if");
  return std::optional(*length);
}

// Returns the output of --what-if. It suggests a command only if all of one namespace was just read.
std::string expiration_preview(const PlanArguments& command, const config::Settings& settings, const PlanInput& input,
                               const plan::PlanOptions& options, Duration expire) {
  const plan::ExpirationPreview preview = plan::what_if(*input.snapshot, *input.evaluation, expire);
  if (command.format == "json") return plan::what_if_json(preview) + "\n";
  std::string text = what_if_text(preview, command.out.empty() ? width_if_terminal(STDOUT_FILENO) : 0);
  const bool is_one_namespace = command.selection.namespaces.size() == 1 && command.selection.topics.empty();
  const bool is_complete = !input.has_failed_reads && preview.not_evaluated.empty();
  if (!is_one_namespace || !is_complete || !command.from.file.empty()) return text;
  const detector::Silences silences(monitor::thresholds_from_settings(settings).silences);
  return text + plan::expiration_advice(command.selection.namespaces.front(), *input.snapshot, *input.evaluation,
                                        silences, options);
}

}  // namespace

int run(const PlanArguments& command) {
  const bool recorded = !command.from.file.empty();
  if (recorded && !command.common.url.empty()) {
    return fail(Error{Errc::kConfig, "--from: pass either a recording or a cluster URL, not both"});
  }
  const auto expire = parse_what_if_expiration(command);
  if (!expire) return fail(expire.error());
  const Result<ClusterSettings> given = load_plan_settings(command);
  if (!given) return fail(given.error());
  const std::string& config_file = given->arguments.config;
  auto options = plan_options(command);
  if (!options) return fail(options.error());
  const model::Selection& selection = options->selection;
  inventory::Filter filter = inventory::Filter::covering(selection);
  filter.current_consumers = expire->has_value();
  if (!config_file.empty()) options->source.config = std::filesystem::absolute(config_file);
  if (auto writable = OutputFile::check(command.out, {command.from.file, config_file}); !writable)
    return fail(writable.error());
  const PlanOutput output(command.out, recorded ? nullptr : &*given);
  if (const auto checked = output.check(); !checked) return fail(checked.error());
  std::optional<ScanSources> sources;
  if (!recorded) {
    Result<ScanSources> found = ScanSources::find(*given, filter);
    if (!found) return fail(found.error());
    sources.emplace(std::move(*found));
  }
  const config::Settings& settings = sources ? sources->settings().all : given->all;
  auto input = sources ? scan_cluster(*sources, filter) : replay_recording(command, settings, filter);
  if (!input) return recorded ? report_replay_error(input.error()) : fail(input.error());
  if (!input->snapshot->untracked.is_empty()) {
    return fail(Error{Errc::kConfig,
                      "the topics do not fit in memory.max_bytes, so no plan was written. Raise it with --set "
                      "memory.max_bytes=SIZE, or select fewer topics with --tenant or --namespace"});
  }

  const std::string& cluster_name = recorded ? input->snapshot->cluster : given->cluster.name;
  const config::Settings rules = config::with_rules_for_cluster(settings, cluster_name);
  options->overrides = rules.detect.overrides;
  const auto status = [&]() -> int {
    return input->has_failed_reads || !input->failed_checks.empty() ? kPartial : kClean;
  };
  if (const auto& note = input->snapshot->selection_note; !note.empty()) print_note(note);
  // One topic does not show whether a silence matches elsewhere in its namespace.
  if (filter.only_topics.empty()) {
    for (const std::string& warning :
         unmatched_selector_warnings(settings, cluster_name, *input->snapshot, *input->evaluation))
      print_note("Warning: " + warning);
  }
  if (*expire) {
    const auto written = output.write(expiration_preview(command, rules, *input, *options, **expire));
    return written ? status() : fail(written.error());
  }
  if (const auto matched = check_each_glob_matches(selection, *input); !matched) return fail(matched.error());
  if (sources) {
    if (const auto added = add_source_and_run_lookups(*sources, *input, *options); !added) return fail(added.error());
  }
  auto plan = plan::make_plan(*input->snapshot, *input->evaluation, *options);
  auto missed = incomplete_plan_notes(*input);
  const bool is_incomplete = !missed.empty() || (sources && sources->settings().cluster.shards > 1);
  if (options->has_unchecked_tenants) missed.emplace_back(cleanup::kUncheckedTenantsNote);
  if (sources) std::ranges::move(scope_notes(*sources, plan, *input->evaluation), std::back_inserter(missed));
  plan.notes.comments.insert(plan.notes.comments.end(), missed.begin(), missed.end());
  const std::vector<std::string> unknown_names = unknown_name_notes(selection, *input->evaluation);
  missed.insert(missed.end(), unknown_names.begin(), unknown_names.end());
  const auto listing = make_listing(*input->evaluation, selection);
  const results::Evaluation& listed = listing ? *listing : *input->evaluation;
  const std::string wait_note = selection.has_names() ? "" : plan::reconnect_wait_note(*input->snapshot, listed);
  if (!wait_note.empty()) plan.notes.comments.push_back(wait_note);
  if (const auto& outage = input->evaluation->outage)
    missed.push_back(fmt::format("{} First, {}.", outage->cause, outage->remedy));
  const std::string notes =
      selection.has_names() ? "" : default_plan_notes(plan, listed, listing != nullptr, wait_note);
  const bool is_for_owner = command.format == "text" && selection.owners.size() == 1 && unknown_names.empty();
  const Result<void> written =
      is_for_owner ? write_owner_message(output,
                                         {*input->snapshot, *input->evaluation, plan, *selection.owners.begin(),
                                          is_incomplete || !wait_note.empty()},
                                         notes, missed)
                   : write_and_describe_plan(command, output, plan, notes, missed);
  if (!written) return fail(written.error());
  if (plan.groups.empty()) {
    const advice::Invocation no_connection;
    print_next_step_after_empty_plan({.snapshot = *input->snapshot,
                                      .evaluation = *input->evaluation,
                                      .invocation = recorded ? no_connection : command.invocation,
                                      .listing = listing.get()},
                                     selection.has_names());
    const bool is_inconclusive = input->evaluation->outage && input->evaluation->is_mostly_unknown();
    return is_inconclusive ? kPartial : status();
  }
  print_next_step_after_plan(command, plan);
  return status();
}

}  // namespace tidemark::daemon
