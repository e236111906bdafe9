// The `plan` command. It evaluates a cluster or a recording and prints a cleanup plan without running it.
#include <fmt/format.h>

#include <algorithm>
#include <iostream>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "base/log.h"
#include "base/units.h"
#include "cleanup/plan_script.h"
#include "cleanup/what_if.h"
#include "daemon/cli/options.h"
#include "daemon/cli/output.h"
#include "daemon/cli/output_file.h"
#include "daemon/cli/recording_player.h"
#include "daemon/cli/single_scan.h"
#include "daemon/commands/commands.h"
#include "daemon/monitor/from_settings.h"
#include "http/url.h"
#include "report/text/display_text.h"

namespace tidemark::daemon {
namespace {

struct PlanCommand {
  Common common;
  FilterText filter;
  Recording from;
  std::string via = "pulsar-admin";
  std::string what_if;
  std::string format = "text";
  std::string out;
};

// The result of scanning a cluster or replaying a recording.
struct Known {
  std::shared_ptr<const model::Snapshot> snapshot;
  std::shared_ptr<const model::Evaluation> evaluation;
};

Result<Known> known_by_asking(const PlanCommand& command, const settings::Settings& settings,
                              const inventory::Filter& filter) {
  const auto cluster = chosen_cluster(settings, command.common);
  if (!cluster) return cluster.error();
  const auto outcome = one_pass(settings, *cluster, filter);
  if (!outcome) return outcome.error();
  for (const auto& line : outcome->problem_lines())
    std::cerr << "tidemark: " << report::escape_unprintable(line) << "\n";
  return Known{outcome->snapshot, outcome->evaluation};
}

Result<Known> known_by_recording(const PlanCommand& command, const settings::Settings& settings,
                                 const inventory::Filter& filter) {
  auto played = play(command.from, settings, filter);
  if (!played) return played.error();
  return Known{played->snapshot, std::make_shared<const model::Evaluation>(std::move(played->evaluation))};
}

// Returns the cluster's URL without credentials, because the script may be shared.
std::string web_service(const PlanCommand& command, const settings::Settings& settings) {
  const auto cluster = chosen_cluster(settings, command.common);
  if (!cluster) return {};
  const auto url = http::parse_url(cluster->url);
  return url ? url->origin.url() : std::string();
}

Result<void> write(const std::string& script, const std::string& file) {
  OutputFile out;
  if (auto opened = out.open(file, OutputFile::Way::kWhole); !opened) return opened;
  out.stream() << script;
  return out.finish();
}

std::string told(const report::Plan& plan) {
  return fmt::format("{} to remove, expected to free {}{}; {} skipped", plan.removals, plan.all_told ? "" : "at least ",
                     format_bytes(plan.frees_bytes), plan.left_out.size());
}

// Describes the idle subscriptions. With saved history, some of them might turn out to be abandoned.
std::string told_of_idle(const model::Evaluation& evaluation, bool remembers) {
  const auto idle = std::count_if(evaluation.cursors.begin(), evaluation.cursors.end(),
                                  [](const auto& one) { return one.state == model::State::kIdle; });
  if (idle == 0) return {};
  return fmt::format("; {} idle subscription(s) not included{}", idle,
                     remembers ? "" : ": pass the daemon's --config to use the history in its state.path");
}

// Parses --what-if, such as "expire=7d". Returns an empty value if the option is not given.
Result<std::optional<Duration>> asked_expiration(const PlanCommand& command) {
  if (command.what_if.empty()) return std::optional<Duration>{};
  constexpr std::string_view kExpire = "expire=";
  if (!command.what_if.starts_with(kExpire)) {
    return Error{Errc::kConfig, "--what-if: '" + command.what_if + "' is not expire=TIME, e.g. expire=7d"};
  }
  const auto length = report::parse_expiration(std::string_view(command.what_if).substr(kExpire.size()));
  if (!length) return length.error().at("--what-if");
  return std::optional(*length);
}

int run(const PlanCommand& command) {
  const bool recorded = !command.from.file.empty();
  if (recorded && !command.common.url.empty()) {
    return fail(Error{Errc::kConfig, "--from: pass either a recording or a cluster URL, not both"});
  }
  const auto expire = asked_expiration(command);
  if (!expire) return fail(expire.error());
  auto settings = load_settings(command.common, !recorded);
  if (!settings) return fail(settings.error());
  auto filter = parse_filter(command.filter);
  if (!filter) return fail(filter.error());
  if (auto writable = OutputFile::check(command.out, {command.from.file, command.common.config}); !writable)
    return fail(writable.error());
  log::set_level(settings->log.level);
  const auto known =
      recorded ? known_by_recording(command, *settings, *filter) : known_by_asking(command, *settings, *filter);
  if (!known) return recorded ? fail_recording(known.error()) : fail(known.error());

  const bool json = command.format == "json";
  if (*expire) {
    const auto what = report::what_if(*known->snapshot, *known->evaluation, **expire);
    const auto written = write(json ? report::what_if_json(what) + "\n" : report::what_if_text(what), command.out);
    return written ? static_cast<int>(kClean) : fail(written.error());
  }
  const auto plan = report::plan_of(*known->snapshot, *known->evaluation, json || command.via == "curl");
  report::ScriptOptions options;
  options.by_curl = command.via == "curl";
  options.url = recorded ? std::string() : web_service(command, *settings);
  options.version = TIDEMARK_VERSION;
  options.abandoned_after = settings->detect.abandoned_after;
  const auto text = json ? report::plan_json(plan) + "\n" : report::plan_script(plan, options);
  if (const auto written = write(text, command.out); !written) return fail(written.error());
  const bool remembers = recorded || !settings->state.path.empty();
  std::cerr << "tidemark: " << told(plan) << told_of_idle(*known->evaluation, remembers) << "\n";
  return kClean;
}

}  // namespace

void add_plan(CLI::App& app, int& status) {
  auto plan = std::make_shared<PlanCommand>();
  auto* command = app.add_subcommand("plan", "Write a script that removes abandoned subscriptions, without running it");
  add_url(*command, plan->common);
  auto* from = command->add_option("--from", plan->from.file, "Read a recording instead of scanning a cluster")
                   ->type_name("FILE");
  command->add_option("--until", plan->from.until, "Ignore recorded polls after this time, in Unix milliseconds")
      ->type_name("MS")
      ->needs("--from");
  auto* via = command->add_option("--via", plan->via, "Tool that the script uses to call the admin API")
                  ->check(CLI::IsMember({"pulsar-admin", "curl"}));
  command->add_option("--what-if", plan->what_if, "List the subscriptions that an expiration policy would delete")
      ->type_name("expire=TIME")
      ->excludes(via);
  auto* format =
      command->add_option("--format", plan->format, "Output format; the text form of a plan is a Bash script")
          ->check(CLI::IsMember({"text", "json"}));
  command->add_flag_callback("--json", [plan] { plan->format = "json"; }, "Same as --format json")->excludes(format);
  command->add_option("--out,-o", plan->out, "Output file, or - for standard output")->type_name("FILE");
  add_common(*command, plan->common);
  from->excludes(add_cluster(*command, plan->common));
  add_filter(*command, plan->filter);
  command->callback([plan, &status] { status = run(*plan); });
}

}  // namespace tidemark::daemon
