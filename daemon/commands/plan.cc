// The `plan` command. It evaluates a cluster or a recording and prints a cleanup plan without running it.
#include <fmt/format.h>

#include <iostream>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>

#include "base/units.h"
#include "cleanup/plan_formats.h"
#include "cleanup/what_if.h"
#include "daemon/cli/admin_session.h"
#include "daemon/cli/options.h"
#include "daemon/cli/output.h"
#include "daemon/cli/output_file.h"
#include "daemon/cli/recording_player.h"
#include "daemon/cli/single_scan.h"
#include "daemon/commands/commands.h"
#include "daemon/monitor/from_settings.h"
#include "report/text/display_text.h"

namespace tidemark::daemon {
namespace {

// The result of scanning a cluster or replaying a recording.
struct PlanInput {
  std::shared_ptr<const model::Snapshot> snapshot;
  std::shared_ptr<const results::Evaluation> evaluation;
};

Result<PlanInput> scan_cluster(const PlanArguments& command, const settings::Settings& settings,
                               const inventory::Filter& filter) {
  const auto cluster = chosen_cluster(settings, command.common);
  if (!cluster) return cluster.error();
  if (cluster->mode != settings::Mode::kCluster) {
    return Error{Errc::kConfig,
                 "plan must check every partition, but the configured mode monitors only some topics. "
                 "Add --set clusters.0.mode=cluster"};
  }
  if (cluster->shards > 1) std::cerr << "tidemark: The plan covers only the namespaces of this shard.\n";
  auto result = scan_once(settings, *cluster, filter);
  if (!result) return result.error();
  drop_bookie_problems(*result);
  for (const auto& line : result->problem_lines()) print_note(line);
  for (const auto& line : result->snapshot->not_seen) print_note(line);
  return PlanInput{result->snapshot, result->evaluation};
}

Result<PlanInput> replay_recording(const PlanArguments& command, const settings::Settings& settings,
                                   const inventory::Filter& filter) {
  auto played = play(command.from, settings, filter);
  if (!played) return played.error();
  return PlanInput{played->snapshot, std::make_shared<const results::Evaluation>(std::move(played->evaluation))};
}

Result<cleanup::PlanOptions> plan_options(const PlanArguments& command, const settings::Settings& settings) {
  cleanup::PlanOptions options;
  for (const auto& name : command.include) {
    if (const auto added = cleanup::add_included(name, options.include); !added) return added.error().at("--include");
  }
  if (!command.subscription.empty()) options.released = command.subscription;
  auto silences = detect::Silences::compile(thresholds_of(settings).silences);
  if (!silences) return silences.error();
  options.silences = std::move(*silences);
  options.require_metadata = command.from.file.empty();
  if (command.filter.topic.empty()) options.min_expiration = settings.detect.abandoned_after;
  return options;
}

// Adds the cluster's URL and the evidence for protections that a scan does not read.
Result<void> add_lookups(const PlanArguments& command, const settings::Settings& settings, PlanInput& input,
                         cleanup::PlanOptions& options) {
  const auto session = AdminSession::create(settings, chosen_cluster(settings, command.common).value());
  if (!session) return session.error();
  options.url = (*session)->url();
  auto snapshot = std::make_shared<model::Snapshot>(*input.snapshot);
  cleanup::look_up_topics(**session, *snapshot, *input.evaluation, options);
  input.snapshot = std::move(snapshot);
  return {};
}

std::string plan_text(const cleanup::Plan& plan, const std::string& format) {
  if (format == "json") return cleanup::plan_json(plan) + "\n";
  return format == "markdown" ? cleanup::plan_markdown(plan) : cleanup::plan_yaml(plan);
}

Result<void> write(const std::string& text, const std::string& file) {
  OutputFile out;
  if (auto opened = out.open(file, OutputFile::Mode::kAtomic); !opened) return opened;
  out.stream() << text;
  return out.finish();
}

std::string plan_summary(const cleanup::Plan& plan) {
  std::set<std::pair<std::string_view, std::string_view>> skipped;  // counts all partitions of a subscription as one
  for (const auto& entry : plan.skipped) skipped.emplace(model::without_partition(entry.topic), entry.subscription);
  return fmt::format("{} Skipped: {}.", cleanup::approval_text(plan.tally(true), plan.tally(false)), skipped.size());
}

// Prints how many idle and unknown subscriptions the cleanup plan omits.
void print_omitted(const results::Evaluation& evaluation, Duration abandoned_after, bool has_history) {
  const auto& by_state = evaluation.totals().subscriptions.by_state;
  if (const auto idle = by_state[model::State::kIdle]) {
    print_note(fmt::format("{} not included, because {} of inactivity is not proven{}",
                           counted(idle, "idle subscription"), report::duration_words(abandoned_after),
                           has_history ? "" : fmt::format(". {}", kHistoryHint)));
  }
  if (const auto unknown = by_state[model::State::kUnknown])
    print_note(counted(unknown, "subscription") + " could not be evaluated. See `tidemark scan`");
}

// Parses --what-if, such as "expire=7d". Returns an empty value if the option is not given.
Result<std::optional<Duration>> what_if_expiration(const PlanArguments& command) {
  if (command.what_if.empty() && command.format == "text")
    return Error{Errc::kConfig, "--format text needs --what-if; for a plan, use yaml, json or markdown"};
  if (command.what_if.empty()) return std::optional<Duration>{};
  if (command.format == "markdown") return Error{Errc::kConfig, "--what-if: use --format text or --format json"};
  constexpr std::string_view kExpire = "expire=";
  if (!command.what_if.starts_with(kExpire)) {
    return Error{Errc::kConfig, "--what-if: '" + command.what_if + "' is not expire=TIME, e.g. expire=7d"};
  }
  const auto length = cleanup::parse_expiration(std::string_view(command.what_if).substr(kExpire.size()));
  if (!length) return length.error().at("--what-if");
  return std::optional(*length);
}

}  // namespace

int run(const PlanArguments& command) {
  const bool recorded = !command.from.file.empty();
  if (recorded && !command.common.url.empty()) {
    return fail(Error{Errc::kConfig, "--from: pass either a recording or a cluster URL, not both"});
  }
  const auto expire = what_if_expiration(command);
  if (!expire) return fail(expire.error());
  auto settings = load_settings(command.common, !recorded);
  if (!settings) return fail(settings.error());
  auto filter = parse_filter(command.filter);
  if (!filter) return fail(filter.error());
  auto options = plan_options(command, *settings);
  if (!options) return fail(options.error());
  if (auto writable = OutputFile::check(command.out, {command.from.file, command.common.config}); !writable)
    return fail(writable.error());
  auto input = recorded ? replay_recording(command, *settings, *filter) : scan_cluster(command, *settings, *filter);
  if (!input) return recorded ? fail_recording(input.error()) : fail(input.error());

  const bool json = command.format == "json";
  if (*expire) {
    const auto result = cleanup::what_if(*input->snapshot, *input->evaluation, **expire);
    const auto written =
        write(json ? cleanup::what_if_json(result) + "\n" : cleanup::what_if_text(result), command.out);
    return written ? static_cast<int>(kClean) : fail(written.error());
  }
  if (!recorded) {
    if (const auto added = add_lookups(command, *settings, *input, *options); !added) return fail(added.error());
  }
  const auto plan = cleanup::make_plan(*input->snapshot, *input->evaluation, *options);
  if (options->released && plan.removals.empty() && plan.skipped.empty()) {
    return fail(
        Error{Errc::kConfig,
              fmt::format("--subscription: {} {} durable subscription '{}'. Check both names with `tidemark scan`.",
                          filter->topic,
                          input->snapshot->not_seen.empty() ? "has no" : "was read only in part, and showed no",
                          report::escape_unprintable(command.subscription))});
  }
  if (const auto written = write(plan_text(plan, command.format), command.out); !written) return fail(written.error());
  std::cerr << "tidemark: " << plan_summary(plan) << "\n";
  if (options->released) {
    for (const auto& entry : plan.skipped) print_note("Skipped: " + entry.reason);
    for (const auto& removal : plan.removals) {
      for (const auto& risk : removal.risks) print_note("Risk: " + risk);
    }
  } else {
    print_omitted(*input->evaluation, settings->detect.abandoned_after, recorded || has_history_source(*settings));
  }
  return kClean;
}

}  // namespace tidemark::daemon
