#include "daemon/cleanup/cleanup_settings.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <filesystem>
#include <iostream>
#include <system_error>
#include <utility>

#include "base/text/escape.h"
#include "base/url.h"
#include "config/load.h"
#include "daemon/cli/environment.h"
#include "report/text/display_text.h"

namespace tidemark::daemon {
namespace {

// Unless --config is given, makes `arguments` use the configuration file that the plan was created with. Returns that
// file's settings for the plan's cluster, or empty settings if the file is not used or lists no clusters.
Result<config::Cluster> use_recorded_config(const plan::PlanSource& source, ConfigArguments& arguments) {
  if (!arguments.config.empty() || source.config.empty()) return config::Cluster{};
  config::ValidationErrors reported_later;
  auto file = config::load_file(source.config, reported_later);
  if (!file && arguments.has_config_from_environment) return file.error().at(kConfigVariable);
  if (!file) {
    return Error{
        Errc::kConfig,
        file.error().text() + ". The plan was written with this configuration. Pass --config FILE if it is elsewhere."};
  }
  arguments.config = source.config;
  if (file->clusters.empty()) return config::Cluster{};
  for (const auto& cluster : file->clusters) {
    const bool is_ambiguous = file->clusters.size() > 1 && arguments.cluster.empty();
    if (is_ambiguous && urls::has_all_hosts(cluster.url, source.url)) arguments.cluster = cluster.url;
  }
  return chosen_cluster(*file, arguments);
}

// The variables only supply what both the options and the plan omit, so they cannot send a cleanup to another cluster,
// or replace the silences of the plan's configuration. Prints a note for a variable that contradicts the plan.
void use_environment(const Environment& environment, plan::PlanSource& source, ConfigArguments& arguments) {
  const auto print_ignored = [](std::string_view variable, const std::string& of_plan, std::string_view option) {
    std::cerr << fmt::format(
        "tidemark-cleanup: ${} is ignored, because the plan was written with {}. To override that, pass {}.\n",
        variable, formats::escape_unprintable(of_plan), option);
  };
  const ConfigArguments filled = with_environment(arguments, environment);
  if (source.url.empty() && source.config.empty()) {
    arguments = filled;
    return;
  }
  if (filled.has_url_from_environment && !source.url.empty() && !urls::has_all_hosts(source.url, filled.url))
    print_ignored(kUrlVariable, urls::redact(source.url), "--url");
  if (!filled.has_config_from_environment) return;
  if (source.config.empty()) {
    source.config = filled.config;
    arguments.has_config_from_environment = true;
  } else if (std::error_code ignored; !std::filesystem::equivalent(source.config, filled.config, ignored)) {
    print_ignored(kConfigVariable, source.config, "--config");
  }
}

// Returns " OPTION VALUE" for a shell, or an empty string for an empty value.
std::string option_text(std::string_view option, const std::string& value) {
  return value.empty() ? "" : fmt::format(" {} {}", option, report::quote_for_shell(value));
}

// Returns `tidemark plan` with the options that choose the cluster, the state folder and the rules.
std::string plan_command_for(const ConfigArguments& arguments) {
  std::string command = "tidemark plan";
  if (!arguments.url.empty()) command += " " + report::quote_for_shell(arguments.url);
  command += option_text("--config", arguments.config) + option_text("--cluster", arguments.cluster);
  for (const std::string& assignment : arguments.sets) {
    const auto has_prefix = [&](std::string_view prefix) { return assignment.starts_with(prefix); };
    if (std::ranges::any_of(std::array{"state.", "silences.", "detect.", "origins."}, has_prefix))
      command += option_text("--set", assignment);
  }
  return command + connection_options(arguments);
}

}  // namespace

Result<CleanupSettings> CleanupSettings::load(const ConfigArguments& options, const plan::PlanSource& of_plan) {
  ConfigArguments given = options;
  plan::PlanSource source = of_plan;
  use_environment(Environment::read(), source, given);
  const std::string file_name =
      given.has_config_from_environment ? fmt::format("the file in ${}", kConfigVariable) : "the plan's configuration";
  auto arguments = given;
  const auto recorded = use_recorded_config(source, arguments);
  if (!recorded) return recorded.error();
  // Use the URL from the plan only if no option selects a cluster. Otherwise the credentials of the selected cluster
  // could be sent to a different server.
  const bool has_client_conf = !given.credentials.client_conf.empty();
  const bool names_cluster =
      !given.url.empty() || !given.config.empty() || !arguments.cluster.empty() || has_client_conf;
  if (!names_cluster) arguments.url = source.url;
  arguments = with_default_config(std::move(arguments));
  if (arguments.url.empty() && arguments.config.empty() && !has_client_conf)
    return Error{Errc::kConfig, "no cluster is given, and no plan has a URL. Pass --url or --config."};
  const bool has_credentials = recorded->has_credentials();
  Error other_server{Errc::kConfig, fmt::format("{}: {} has credentials, which go only to its own URL. To use another "
                                                "server, pass --config FILE and --url URL.",
                                                source.config, file_name)};
  if (has_credentials && !arguments.url.empty() && !urls::has_all_hosts(recorded->url, arguments.url))
    return other_server;
  if (!source.proxy_url.empty() && arguments.url == source.url && !given.overrides_config_key("clusters.0.proxy_url") &&
      given.config.empty()) {
    // Do not send configured credentials through a proxy that only the plan names, because a plan can be edited.
    if (has_credentials) {
      return Error{Errc::kConfig, fmt::format("{}: {} has credentials, but the proxy is only in the plan. To "
                                              "use it, pass --set {}",
                                              source.config, file_name,
                                              report::quote_for_shell("clusters.0.proxy_url=" + source.proxy_url))};
    }
    arguments.sets.push_back("clusters.0.proxy_url=" + source.proxy_url);
  }
  Result<ClusterSettings> settings = ClusterSettings::load(arguments);
  if (!settings) return settings.error();
  config::Cluster& cluster = settings->cluster;
  // Check again that the credentials go to their configured server, because --set may have changed the URL.
  if (has_credentials && !urls::has_all_hosts(recorded->url, cluster.url)) return other_server;
  const bool has_own_bookies =
      given.overrides_config_key(".bookies.") || (!given.config.empty() && cluster.bookies != config::Bookies{});
  if (!has_own_bookies && !source.url.empty()) cluster.bookies = source.bookies;
  return CleanupSettings{std::move(*settings), of_plan};
}

std::string CleanupSettings::compact_command(const std::string& audit_log) const {
  std::string command = "tidemark-cleanup";
  const auto add = [&](std::string_view option, const std::string& value) { command += option_text(option, value); };
  add("--url", arguments.url);
  add("--config", arguments.config);
  add("--cluster", arguments.cluster);
  const auto configured = std::ranges::find(all.clusters, cluster.url, &config::Cluster::url);
  const auto key = fmt::format("clusters.{}.bookies", configured - all.clusters.begin());
  command += connection_options(arguments);
  const bool bookies_are_from_plan = cluster.bookies != configured->bookies;
  if (bookies_are_from_plan || arguments.overrides_config_key(".bookies.")) {
    add("--set", fmt::format("{}.metrics_port={}", key, cluster.bookies.metrics_port));
    for (std::size_t i = 0; i < cluster.bookies.urls.size(); ++i)
      add("--set", fmt::format("{}.urls.{}={}", key, i, cluster.bookies.urls[i]));
  }
  if (arguments.overrides_config_key("state.path")) add("--state", all.state.path);
  add("--audit-log", audit_log);
  return command + " --apply --compact";
}

std::string CleanupSettings::expiration_preview_command(const std::string& ns) const {
  // The preview must know every subscription that is to stay.
  ConfigArguments with_plan_sources = arguments;
  if (arguments.daemons.empty()) with_plan_sources.daemons = plan_source.daemons;
  const std::string state = arguments.overrides_config_key("state.path") ? "" : plan_source.state;
  return plan_command_for(with_plan_sources) + option_text("--state", state) + option_text("--namespace", ns) +
         " --what-if expire=7d";
}

std::string CleanupSettings::plan_command(const std::string& file) const {
  ConfigArguments without_daemons = arguments;
  without_daemons.daemons.clear();
  std::string command = plan_command_for(without_daemons);
  for (const std::string& word : plan_source.selected_by.value_or(std::vector<std::string>{"OPTIONS_OF_THE_OLD_PLAN"}))
    command += " " + report::quote_for_shell(word);
  return command + option_text("--out", file);
}

}  // namespace tidemark::daemon
