// Defines all options and help texts. Only this file includes CLI11, because that library is slow to compile.
#include "daemon/cli/command_line.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <CLI/CLI.hpp>
#include <algorithm>
#include <exception>
#include <initializer_list>
#include <iostream>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "base/manual.h"
#include "base/units.h"
#include "daemon/cli/commit.h"
#include "daemon/cli/environment.h"
#include "daemon/cli/output.h"
#include "daemon/commands/commands.h"
#include "report/text/table_layout.h"

namespace tidemark::daemon {
namespace {

constexpr std::size_t kHelpWidth = 80;
constexpr const char* kCommonGroup = "Common";
constexpr const char* kCredentialsGroup = "Credentials";

// Lists the options that most users need at the start of the command's help. The others follow under "More options".
void mark_as_common(CLI::App& command, std::initializer_list<const char*> names) {
  for (const char* name : names) command.get_option(name)->group(kCommonGroup);
}

// Formats one entry of a list in the help. A label that reaches `column` gets a line of its own.
std::string help_entry(const std::string& label, const std::string& description, std::size_t column) {
  const auto start = "  " + label;
  auto text = report::wrap(description, kHelpWidth, column);
  if (start.size() + 2 > column) return start + "\n" + text;
  return text.replace(0, start.size(), start);
}

// Returns a label such as "-c, --config FILE", or "URL" for a positional argument.
std::string help_label(const CLI::Option& option) {
  if (option.get_positional()) return option.get_type_name();
  std::string label;
  for (const auto& letter : option.get_snames()) label += fmt::format("-{}, ", letter);
  label += "--" + option.get_lnames().front();
  if (option.get_expected_max() > 0) label += " " + option.get_type_name();
  return label;
}

// Replaces CLI11's help, whose layout changes between versions. deploy/release/manual.py parses the result.
std::string help_text(const CLI::App& command) {
  constexpr std::size_t kCommandColumn = 12;
  constexpr std::size_t kOptionColumn = 27;
  std::string commands;
  for (const auto* subcommand : command.get_subcommands({}))
    commands += help_entry(subcommand->get_name(), subcommand->get_description(), kCommandColumn);

  auto usage = command.get_name();
  if (const auto* program = command.get_parent()) usage = program->get_name() + " " + usage;
  if (!commands.empty()) usage += " COMMAND";
  std::string arguments;
  std::string options;
  std::string credentials;
  std::string more_options;
  for (const auto* option : command.get_options()) {
    const auto label = help_label(*option);
    const auto entry = help_entry(label, option->get_description(), kOptionColumn);
    if (option->get_positional()) {
      arguments += entry;
      usage += option->get_required() ? fmt::format(" {}", label) : fmt::format(" [{}]", label);
    } else if (option->get_group() == kCredentialsGroup) {
      credentials += entry;
    } else {
      (option->get_group() == kCommonGroup ? options : more_options) += entry;
      if (option->get_required()) usage += fmt::format(" {} {}", option->get_name(), option->get_type_name());
    }
  }

  auto text = fmt::format("{}\nUsage: {} [OPTIONS]\n", report::wrap(command.get_description(), kHelpWidth), usage);
  const auto add_list = [&](std::string_view heading, const std::string& entries) {
    if (!entries.empty()) text += fmt::format("\n{}:\n{}", heading, entries);
  };
  add_list("Commands", commands);
  add_list("Arguments", arguments);
  add_list("Options", options);
  add_list(kCredentialsGroup, credentials);
  add_list("More options", more_options);
  return fmt::format("{}\n{}\n", text, command.get_footer());
}

// Adds --help and --version. Call it before adding subcommands, because they inherit the help flag and its formatter.
void add_help_and_version(CLI::App& program) {
  program.formatter_fn(
      [](const CLI::App* command, const std::string&, CLI::AppFormatMode) { return help_text(*command); });
  program.set_help_flag("-h,--help", "Print this help");
  program
      .set_version_flag("--version", fmt::format("{} {} (commit {})", program.get_name(), TIDEMARK_VERSION, kCommit))
      ->description("Print the version");
}

// Rejects an empty option value. Otherwise an unset shell variable would act as an omitted option, which can widen a
// cleanup plan, select another cluster, or skip the configured silences or the daemon's history.
std::string check_not_empty(const std::string& text) { return text.empty() ? "the value must not be empty" : ""; }

CLI::Option* add_nonempty_option(CLI::App& command, const char* name, const char* type, std::string& value,
                                 const char* help) {
  return command.add_option(name, value, help)->type_name(type)->check(check_not_empty);
}

// Takes one value per use of the option, so that a URL after it stays positional.
template <class Value>
CLI::Option* add_list_option(CLI::App& command, const char* name, const char* type, std::vector<Value>& values,
                             const char* help) {
  return command.add_option(name, values, help)->type_name(type)->allow_extra_args(false)->take_all();
}

CLI::Option* add_choice_option(CLI::App& command, const char* name, const std::vector<std::string>& choices,
                               std::string& value, const char* help) {
  return command.add_option(name, value, help)
      ->type_name(fmt::to_string(fmt::join(choices, "|")))
      ->check([choices](const std::string& text) -> std::string {
        if (std::ranges::find(choices, text) != choices.end()) return "";
        return fmt::format("'{}' is not one of {}", text, fmt::join(choices, ", "));
      });
}

// Adds --format. `choices` has either "text" or "table", and the other word is a synonym for it.
CLI::Option* add_format_option(CLI::App& command, const std::vector<std::string>& choices, std::string& value,
                               const char* help) {
  const std::string readable = std::ranges::find(choices, "table") != choices.end() ? "table" : "text";
  return add_choice_option(command, "--format", choices, value, help)->transform([readable](const std::string& text) {
    return text == "text" || text == "table" ? readable : text;
  });
}

void add_credential_options(CLI::App& command, CredentialArguments& credentials) {
  const auto add = [&](const char* name, const char* type, std::string& value, const char* help) {
    // If an option is repeated, use its last value. The user can then append the option that an error message suggests,
    // such as --ca-file, to the failed command.
    add_nonempty_option(command, name, type, value, help)->take_last()->group(kCredentialsGroup);
  };
  add("--token-file", "FILE", credentials.token_file,
      "File containing a Pulsar token (default: the token in $PULSAR_TOKEN)");
  add("--ca-file", "FILE", credentials.ca_file, "PEM file of the CA that signed the brokers' certificates");
  add("--client-conf", "FILE", credentials.client_conf, "Read the URL and credentials from Pulsar's client.conf");
  add("--oauth2-key-file", "FILE", credentials.oauth2.key_file, "OAuth2 key file with client_id and client_secret");
  add("--oauth2-issuer-url", "URL", credentials.oauth2.issuer_url, "OAuth2 issuer (default: from the key file)");
  add("--oauth2-audience", "TEXT", credentials.oauth2.audience, "Audience of the OAuth2 token");
  add("--oauth2-scope", "TEXT", credentials.oauth2.scope, "Scopes of the OAuth2 token");
  add("--oauth2-ca-file", "FILE", credentials.oauth2.ca_file, "PEM file of the issuer's CA (default: --ca-file)");
}

void add_url_argument(CLI::App& command, ConfigArguments& common) {
  add_nonempty_option(command, "url", "URL", common.url,
                      "Web service URL of a broker or proxy, e.g. http://localhost:8080 (default: $TIDEMARK_URL)");
  add_credential_options(command, common.credentials);
}

void add_cluster_option(CLI::App& command, ConfigArguments& common) {
  add_url_argument(command, common);
  add_nonempty_option(command, "--cluster", "NAME", common.cluster, "Select a configured cluster by name or URL");
}

void add_tenant_option(CLI::App& command, std::string& tenant) {
  add_nonempty_option(command, "--tenant", "TENANT", tenant, "Include only this tenant; required for a tenant admin");
}

CLI::Option* add_prometheus_option(CLI::App& command, ConfigArguments& common) {
  return add_nonempty_option(command, "--prometheus", "URL", common.prometheus,
                             "Read inactivity and trends from the Prometheus that scrapes the cluster");
}

// Adds an option that stands for `--set KEY=VALUE`. Call it after adding --set. CLI11 processes options in the order of
// their definition, and processing --set overwrites `common.sets`.
CLI::Option* add_key_option(CLI::App& command, const char* name, const char* type, const char* key,
                            ConfigArguments& common, const std::string& help) {
  const auto store = [&common, key](const std::string& value) {
    common.sets.push_back(fmt::format("{}={}", key, value));
  };
  return command.add_option_function<std::string>(name, store, help)->type_name(type);
}

void add_config_options(CLI::App& command, ConfigArguments& common) {
  add_nonempty_option(command, "--config,-c", "FILE", common.config,
                      "YAML configuration file (default: $TIDEMARK_CONFIG, or /etc/tidemark/tidemark.yml)");
  add_list_option(command, "--set", "KEY=VALUE", common.sets,
                  "Set a configuration key, e.g. detect.stuck_after=1h (repeatable)");
  command.add_flag_callback(
      "--verbose,-v", [&common] { common.sets.emplace_back("log.level=debug"); },
      "Log outgoing requests and state changes to standard error");
  add_key_option(command, "--log.level", "LEVEL", "log.level", common,
                 "Log only messages of this level or higher: debug, info, warning, error or off (default: info)")
      // The programs of Prometheus call this level "warn".
      ->transform([](const std::string& level) { return level == "warn" ? "warning" : level; });
  add_key_option(command, "--log.format", "text|json", "log.format", common, "Format of log messages (default: text)");
}

CLI::Option* add_name_list_option(CLI::App& command, const char* name, const char* type,
                                  std::vector<std::string>& values, const char* help) {
  return add_list_option(command, name, type, values, help)->check(check_not_empty);
}

void add_place_options(CLI::App& command, SelectionArguments& selection) {
  add_name_list_option(command, "--tenant", "TENANT", selection.tenants,
                       "Include only this tenant; required for a tenant admin (repeatable)");
  add_name_list_option(command, "--namespace", "TENANT/NS", selection.namespaces,
                       "Include only this namespace (repeatable)");
  add_name_list_option(
      command, "--topic", "TOPIC", selection.topics,
      "Include only this topic, e.g. shop/orders/created; start a scalable topic with topic:// (repeatable)");
}

void add_selection_options(CLI::App& command, SelectionArguments& selection) {
  add_place_options(command, selection);
  add_name_list_option(command, "--owner", "OWNER", selection.owners,
                       "Include only the subscriptions of this owner (repeatable)");
  add_name_list_option(command, "--group", "NAME", selection.groups,
                       "Include only this group, named as the scan prints it, e.g. 'web-*' (repeatable)");
}

// Call it after add_config_options(); see add_key_option().
void add_abandoned_after_option(CLI::App& command, ConfigArguments& common) {
  const auto store = [&common](const std::string& text) {
    if (const auto length = parse_duration(text); !length)
      throw CLI::ValidationError("--abandoned-after", length.error().text());
    common.sets.push_back("detect.abandoned_after=" + text);
  };
  command
      .add_option_function<std::string>("--abandoned-after", store, "Inactivity that counts as abandoned (default: 8d)")
      ->type_name("TIME");
}

CLI::Option* add_state_option(
    CLI::App& command, ConfigArguments& common,
    const char* help =
        "Use the history and settings that `tidemark serve` saves in this directory (default: "
        "./state or /var/lib/tidemark)") {
  return add_key_option(command, "--state", "DIR", "state.path", common, help)->check(check_not_empty);
}

CLI::Option* add_daemon_option(CLI::App& command, ConfigArguments& common) {
  return add_name_list_option(
      command, "--daemon", "URL", common.daemons,
      "Use the history and settings of this `tidemark serve`, or of none with `none`; repeat it for shards "
      "(default: $TIDEMARK_DAEMON, or port 10920 on this host)");
}

void add_listen_option(CLI::App& command, ConfigArguments& common, std::string_view default_address) {
  const auto help =
      fmt::format("Address of the web UI, metrics and API; :PORT means 0.0.0.0:PORT (default: {})", default_address);
  add_key_option(command, "--listen", "IP:PORT", "listen", common, help);
  add_key_option(command, "--web.listen-address", "IP:PORT", "listen", common, "Same as --listen")
      ->excludes("--listen");
}

void add_output_options(CLI::App& command, OutputArguments& output) {
  add_format_option(command, {"table", "json", "csv", "prometheus"}, output.format, "Output format (default: table)");
  add_choice_option(command, "--fail-on", {"info", "warning", "critical", "never"}, output.fail_on,
                    "Exit with 1 if a finding has at least this severity (default: warning)");
  command.add_flag("--all", output.all, "List everything in the table, instead of what fits on one screen");
  command.add_flag("--strict", output.strict,
                   "Exit with 4 if part of the cluster could not be evaluated, unless a finding causes status 1");
}

CLI::Option* add_until_option(CLI::App& command, Recording& recording) {
  const auto store = [&recording](const TimeMs& until) { recording.until = until; };
  return command
      .add_option_function<TimeMs>("--until", store, "Ignore polls recorded after this Unix time in milliseconds")
      ->type_name("MS");
}

void add_options(CLI::App& command, ServeArguments& serve) {
  add_url_argument(command, serve.common);
  add_abandoned_after_option(command, serve.common);
  add_tenant_option(command, serve.common.tenant);
  add_listen_option(command, serve.common, config::Settings{}.listen);
  add_state_option(command, serve.common, "Directory in which history is saved across restarts");
  command.add_flag("--enable-reload", serve.enable_reload, "Allow reloads with POST /-/reload");
  add_nonempty_option(command, "--web.config.file", "FILE", serve.web_config_file,
                      "Prometheus web configuration file that enables TLS or authentication");
  add_prometheus_option(command, serve.common);
}

void add_options(CLI::App& command, ScanArguments& scan) {
  add_cluster_option(command, scan.common);
  add_prometheus_option(command, scan.common);
  add_daemon_option(command, scan.common);
  add_state_option(command, scan.common);
  add_selection_options(command, scan.selection);
  add_abandoned_after_option(command, scan.common);
  add_output_options(command, scan.output);
}

void add_options(CLI::App& command, ExplainArguments& explain) {
  add_nonempty_option(command, "topic-name", "TOPIC", explain.topic,
                      "Topic, partition or namespace, e.g. shop/orders/created")
      ->required();
  // Do not use add_nonempty_option(), which rejects empty values: Pulsar allows an empty subscription name.
  command.add_option("subscription", explain.subscription, "Name of the subscription, or a pattern from the scan")
      ->type_name("SUBSCRIPTION")
      ->required();
  add_cluster_option(command, explain.common);
  add_prometheus_option(command, explain.common);
  add_daemon_option(command, explain.common);
  add_state_option(command, explain.common);
  add_abandoned_after_option(command, explain.common);
  add_format_option(command, {"text", "json"}, explain.format, "Output format (default: text)");
}

void add_options(CLI::App& command, CheckArguments& check) {
  add_url_argument(command, check.common);
  add_tenant_option(command, check.common.tenant);
  add_prometheus_option(command, check.common);
  command.add_flag("--offline", check.offline, "Only validate the configuration, without the cluster or secret files")
      ->excludes("--client-conf");
  add_format_option(command, {"text", "json"}, check.format, "Output format (default: text)");
}

void add_options(CLI::App& command, PlanArguments& plan) {
  add_cluster_option(command, plan.common);
  add_selection_options(command, plan.selection);
  add_abandoned_after_option(command, plan.common);
  add_nonempty_option(command, "--from", "FILE", plan.from.file, "Read a recording instead of a cluster")
      ->excludes("--cluster");
  add_until_option(command, plan.from)->needs("--from");
  add_prometheus_option(command, plan.common)->excludes("--from");
  add_daemon_option(command, plan.common)->excludes("--from");
  add_state_option(command, plan.common)->excludes("--from");
  add_list_option(command, "--include", "KIND,...", plan.include,
                  "Also list the subscriptions with these protections, for approval: dead_letter, maybe_replicated, or "
                  "replicated, which includes maybe_replicated (repeatable)")
      ->delimiter(',');
  add_nonempty_option(command, "--what-if", "expire=TIME", plan.what_if,
                      "List the subscriptions that this expiration time would delete")
      ->excludes("--include", "--owner", "--group");
  command
      .add_flag("--include-idle", plan.selection.includes_idle,
                "With --group, also list the members that are only idle, and not yet abandoned")
      ->needs("--group");
  add_list_option(command, "--subscription", "GLOB", plan.selection.subscriptions,
                  "List only the subscriptions with a matching name, even if they are only idle (repeatable)")
      ->excludes("--what-if");
  add_list_option(command, "--select", "PLACE GLOB", plan.selection.members,
                  "Like --subscription, but only on this topic or in this namespace (repeatable)")
      ->excludes("--subscription", "--tenant", "--namespace", "--topic", "--what-if");
  command.add_flag("--skip-in-use", plan.skip_in_use, "Skip a recently used subscription even if it is named exactly")
      ->needs("--subscription");
  add_nonempty_option(command, "--min-bytes", "SIZE", plan.min_bytes, "Leave out the groups that free less, e.g. 100MB")
      ->excludes("--what-if");
  add_format_option(command, {"yaml", "json", "text"}, plan.format,
                    "Output format; with one --owner, text is a message to that owner (default: a table on a "
                    "terminal or with --what-if, otherwise yaml)");
  add_nonempty_option(command, "--out,-o", "FILE", plan.out, "Output file (default: standard output)");
}

void add_options(CLI::App& command, RecordArguments& record) {
  add_cluster_option(command, record.common);
  add_place_options(command, record.selection);
  add_nonempty_option(command, "--out,-o", "FILE", record.out, "Output file, or - for standard output")->required();
  add_nonempty_option(command, "--for", "TIME", record.duration,
                      "Record for this long, e.g. 10m (default: one complete scan)");
}

void add_options(CLI::App& command, ReplayArguments& replay) {
  add_nonempty_option(command, "file", "FILE", replay.recording.file, "Recording made by `tidemark record`")
      ->required();
  add_until_option(command, replay.recording);
  command.add_flag("--each", replay.each, "Print the findings of every poll instead of only the last");
  add_place_options(command, replay.selection);
  add_abandoned_after_option(command, replay.common);
  add_output_options(command, replay.output);
}

void add_options(CLI::App& command, DemoArguments& demo) {
  command.add_flag("--serve", demo.serve, "Keep serving after the scan (the default on a terminal)");
  add_listen_option(command, demo.common, DemoArguments::kDefaultListen);
  add_nonempty_option(command, "--for", "TIME", demo.duration, "Serve for this long and then exit, e.g. 60s");
  command
      .add_option("--days-per-second", demo.days_per_second,
                  "Play the scenario at this speed, from 0.01 to 30, instead of fast-forwarding")
      ->type_name("NUMBER")
      ->check(CLI::Range(0.01, 30.0).description(""));
  command.add_option("--seed", demo.seed, "Random seed of the simulated cluster")->type_name("NUMBER");
}

// Collects the user's arguments for reuse in suggested commands: after `scan URL --token-file t`, the suggested `plan`
// command has the same URL and token file. Each subcommand gets only the options that it accepts. The arguments are
// safe to print, because secrets are passed in files and are rejected in --set and in URLs. Values from the environment
// become arguments, so that a suggested command also works in another shell.
advice::Invocation collect_reusable_arguments(const CLI::App& command, const ConfigArguments& common) {
  advice::Invocation invocation;
  for (const auto* other : command.get_parent()->get_subcommands({})) {
    auto& given = invocation.by_command[other->get_name()];
    if (common.has_url_from_environment && other->get_option_no_throw("url") != nullptr)
      given.push_back({"", common.url});
    if (common.has_config_from_environment) given.push_back({"--config", common.config});
    for (const auto* option : command.get_options()) {
      const auto name = option->get_name();
      const CLI::Option* same = other->get_option_no_throw(name);
      if (name == "--format" || same == nullptr) continue;
      // `serve` and `check` take only one --tenant.
      if (option->count() > 1 && same->get_multi_option_policy() == CLI::MultiOptionPolicy::Throw) continue;
      for (const auto& value : option->results()) {
        if (option->get_positional()) {
          given.insert(given.begin(), advice::GivenArgument{"", value});
        } else if (option->get_expected_max() == 0) {
          if (option->as<bool>()) given.push_back({name, ""});
        } else if (!value.empty()) {
          given.push_back({name, value});
        }
      }
    }
  }
  return invocation;
}

// Adds the examples and exit statuses that follow the options in the help.
void add_footers(CLI::App& app) {
  const auto add = [](CLI::App* command, const std::string& examples) {
    const auto notes = command->get_footer();
    command->footer(notes + (notes.empty() ? "" : "\n\n") + "Examples:" + examples);
  };
  add(&app, R"(
  tidemark demo
  tidemark scan http://localhost:8080
  tidemark help scan

Exit status:
  0  Success
  1  A finding has the --fail-on severity or higher, or check found a problem
  2  Invalid arguments, configuration or input file
  3  No broker responded or accepted the credentials, or the run stopped early
  4  The result is incomplete (status 1 takes precedence). For example:
     scan could not evaluate most topics, scan --strict missed at least one,
     or plan could not read a topic or finish a safety check)");
  app.footer(fmt::format("{}\n\nThe reference is {}.", app.get_footer(), manual_page("docs/reference/commands.md")));
  add(app.get_subcommand("scan"), R"(
  tidemark scan http://localhost:8080
  tidemark scan https://pulsar:8443 --token-file token --ca-file ca.pem
  tidemark scan http://localhost:8080 --tenant shop --abandoned-after 2d
  tidemark scan http://localhost:8080 --format json > findings.json

The largest backlogs are inspected first. Ctrl-C prints the results so far.)");
  add(app.get_subcommand("serve"), R"(
  tidemark serve http://localhost:8080 --state state
  tidemark serve --config tidemark.yml --listen 127.0.0.1:10920

The web UI is at http://localhost:10920/, and the metrics are at /metrics.)");
  add(app.get_subcommand("explain"), R"(
  tidemark explain shop/orders/created billing http://localhost:8080
  tidemark explain shop/orders 'cache-*' --config tidemark.yml)");
  add(app.get_subcommand("plan"), R"(
  tidemark plan http://localhost:8080 --out plan.yaml
  tidemark plan http://localhost:8080 --group 'cache-*' --out plan.yaml
  tidemark plan http://localhost:8080 --owner team-data --out plan.yaml
  tidemark plan http://localhost:8080 --owner team-data --format text
  tidemark plan http://localhost:8080 --what-if expire=7d

--group 'cache-*' selects only the group that the scan shows as cache-*.
In a GLOB, * matches any text, so 'cache-*' also matches cache-admin.
A plan skips a subscription that may be in use, such as a job between two runs.
To list it anyway, pass one --topic, and the exact name with --subscription.)");
  add(app.get_subcommand("check"), R"(
  tidemark check http://localhost:8080
  tidemark check --config tidemark.yml
  tidemark check --config tidemark.yml --offline)");
  add(app.get_subcommand("record"), R"(
  tidemark record http://localhost:8080 --out cluster.ndjson

A recording has only the fields that Tidemark reads, and no client addresses.
It contains the names of hosts, topics, subscriptions and clients.)");
  add(app.get_subcommand("replay"), R"(
  tidemark replay cluster.ndjson --abandoned-after 30d)");
  add(app.get_subcommand("demo"), R"(
  tidemark demo
  tidemark demo --serve --listen :10920

While the demo serves, the commands that it prints work in a second terminal.)");
}

void mark_common_options(CLI::App& app) {
  const auto mark = [&](const char* command, std::initializer_list<const char*> names) {
    mark_as_common(*app.get_subcommand(command), names);
  };
  mark_as_common(app, {"--help", "--version"});
  mark("serve", {"--config", "--listen", "--state", "--prometheus"});
  mark("scan", {"--config", "--namespace", "--owner", "--group", "--format", "--all"});
  mark("explain", {"--config", "--format"});
  mark("plan", {"--config", "--namespace", "--owner", "--group", "--out"});
  mark("check", {"--config", "--offline"});
  mark("record", {"--namespace", "--out", "--for"});
  mark("replay", {"--abandoned-after", "--format", "--all"});
  mark("demo", {"--serve", "--listen"});
}

// Returns the variables that apply to the command. A recording needs no URL, and the demo has its own cluster.
Environment environment_for(const CLI::App& command) {
  if (command.get_name() == "demo") return {};
  Environment environment = Environment::read();
  const CLI::Option* recording = command.get_option_no_throw("--from");
  if (command.get_name() == "replay" || (recording != nullptr && recording->count() > 0)) environment.url.clear();
  return environment;
}

// Registers a subcommand. If it is selected, parsing runs it and stores its exit code in `status`.
template <class Arguments>
void add_command(CLI::App& app, int& status, const char* name, const char* help, const Arguments& defaults = {}) {
  auto arguments = std::make_shared<Arguments>(defaults);
  auto& command = *app.add_subcommand(name, help);
  add_config_options(command, arguments->common);
  add_options(command, *arguments);
  command.callback([&, arguments] {
    arguments->common = with_environment(arguments->common, environment_for(command));
    if constexpr (requires { arguments->invocation; })
      arguments->invocation = collect_reusable_arguments(command, arguments->common);
    status = run(*arguments);
  });
}

// Returns `argv` with "help [COMMAND]" replaced by "[COMMAND] --help", and "version" by "--version".
std::vector<const char*> expand_help_and_version(int argc, const char* const* argv) {
  std::vector<const char*> words(argv, argv + argc);
  const std::string_view first = argc > 1 ? argv[1] : "";
  if (first == "version") {
    words[1] = "--version";
  } else if (first == "help") {
    // Drop the arguments after COMMAND. In "help scan --tenant", --tenant would take the appended "--help" as its
    // value.
    const bool names_command = argc > 2 && *argv[2] != '-';
    words = {argv[0], "--help"};
    if (names_command) words.insert(words.begin() + 1, argv[2]);
  }
  return words;
}

// Parses like CLI::App::parse(), but keeps secrets out of the errors that quote an argument.
void parse_without_echoing_secrets(CLI::App& app, const std::vector<const char*>& words) {
  for (std::size_t i = 1; i < words.size(); ++i) {
    // The header and the payload of a JWT both start with "eyJ", which is '{"' in base64.
    const std::string_view argument = words[i];
    if (argument.find(".eyJ", argument.find("eyJ")) != std::string_view::npos)
      throw CLI::ValidationError(
          "argument " + std::to_string(i) +
          " contains a token; save it to a file and pass --token-file FILE, or set PULSAR_TOKEN");
  }
  try {
    app.parse(static_cast<int>(words.size()), words.data());
  } catch (const CLI::ExtrasError&) {
    // Report only the name of an unknown option. CLI11 would also print its value, as in "--password secret".
    for (const auto& argument : app.remaining(/*recurse=*/true)) {
      if (!argument.starts_with('-') || argument == "--") continue;
      throw CLI::ValidationError("unknown option " +
                                 argument.substr(0, argument.starts_with("--") ? argument.find('=') : 2));
    }
    throw;
  }
}

}  // namespace

int run_command_line(int argc, const char* const* argv) { return run_command_line(argc, argv, DemoArguments{}); }

int run_command_line(int argc, const char* const* argv, const DemoArguments& demo_defaults) {
  const auto words = expand_help_and_version(argc, argv);
  if (words.size() > 1 && std::string_view(words[1]) == "cleanup") {
    return fail(Error{Errc::kConfig,
                      "cleanup is a separate program. Write a plan with `tidemark plan URL --out plan.yaml`, and then "
                      "run `tidemark-cleanup plan.yaml`"});
  }
  CLI::App app{"Finds abandoned Apache Pulsar subscriptions and the storage they pin. Sends only GET requests.",
               "tidemark"};
  add_help_and_version(app);
  app.require_subcommand(1);
  int status = kClean;
  add_command<ServeArguments>(app, status, "serve", "Monitor clusters, with a web UI and Prometheus metrics");
  add_command<ScanArguments>(app, status, "scan", "Scan a cluster once and print the findings");
  add_command<ExplainArguments>(app, status, "explain", "Explain the state of a subscription and what to do");
  add_command<PlanArguments>(app, status, "plan", "Write a cleanup plan for review; tidemark-cleanup applies it");
  add_command<CheckArguments>(app, status, "check", "Test the configuration, connectivity and permissions");
  add_command<RecordArguments>(app, status, "record", "Save a cluster's API responses for replay");
  add_command<ReplayArguments>(app, status, "replay", "Analyze a recording offline");
  add_command<DemoArguments>(app, status, "demo", "Try Tidemark on a simulated cluster", demo_defaults);
  mark_common_options(app);
  add_footers(app);
  try {
    parse_without_echoing_secrets(app, words);
  } catch (const CLI::Success& help) {
    return app.exit(help);
  } catch (const CLI::ParseError& error) {
    const bool unknown = app.parsed() && app.get_subcommands().empty() && argc > 1 && *argv[1] != '-';
    const auto message = unknown ? std::string("unknown command '") + argv[1] + "'" : error.what();
    const auto command = app.get_subcommands().empty() ? "" : app.get_subcommands().front()->get_name() + " ";
    return fail(Error{Errc::kConfig, message + "; see tidemark " + command + "--help"});
  } catch (const std::exception& error) {
    std::cerr << "tidemark: internal error: " << error.what() << std::endl;
    return kUnreachable;
  }
  return status;
}

std::optional<int> parse_cleanup_command_line(int argc, const char* const* argv, CleanupArguments& arguments) {
  CLI::App app{"Checks the subscriptions in a Tidemark plan again and, with --apply, removes them.",
               "tidemark-cleanup"};
  add_help_and_version(app);
  add_nonempty_option(app, "plan", "FILE", arguments.plan, "Plan written by `tidemark plan`; optional with --compact");
  auto* apply = app.add_flag(
      "--apply", arguments.apply,
      "Remove the approved subscriptions, which cannot be undone. On a terminal, first ask about each undecided group");
  app.add_flag("--dry-run")->description("Only show what would be removed (the default)")->excludes(apply);
  app.add_flag("--yes", arguments.yes,
               "With --apply, ask nothing, and remove only the groups with `approved: true`, or the matches of "
               "--approve. Skips subscriptions with a risk that the plan does not show, or whose messages cannot be "
               "inspected. Compacts nothing while a bookie is missing")
      ->needs(apply);
  add_list_option(app, "--approve", "GLOB", arguments.approve,
                  "Approve only the subscriptions that match GLOB, and ignore the approvals in the plan file. A "
                  "glob like a group's name, such as 'web-*', means only that group. Other wildcards match "
                  "only generated names, but a lone '*' matches all (repeatable)")
      ->needs("plan");
  add_nonempty_option(app, "--notice", "DURATION", arguments.notice,
                      "Announce the approved groups, and remove only the members that were announced at least this "
                      "long ago, such as 30d. Needs a daemon's history")
      ->needs("plan");
  add_format_option(app, {"text", "json"}, arguments.format,
                    "Output format; with json, the text goes to standard error (default: text)");
  app.add_option("--max-removals", arguments.max_removals, "Change nothing if more than N subscriptions are due")
      ->type_name("N")
      ->check(CLI::Range(0, INT32_MAX).description(""))
      ->needs("plan");
  auto* keep = add_list_option(app, "--keep", "NAME", arguments.keep,
                               "Keep the plan's subscriptions with this name, or in this group. With --apply, "
                               "store that in Pulsar, so that every later cleanup keeps them too (repeatable)")
                   ->needs("plan");
  auto* reason = add_nonempty_option(app, "--reason", "TEXT", arguments.reason,
                                     "Why --keep keeps them. To let the keeps end, start with 'until YYYY-MM-DD'");
  keep->needs(reason->needs(keep));
  app.add_flag("--keeps-only", arguments.keeps_only,
               "Only store the keeps of the plan and of --keep, whatever the plan's age. Remove nothing")
      ->needs("plan")
      ->excludes("--approve");
  add_selection_options(app, arguments.selection);
  for (const char* name : {"--tenant", "--namespace", "--topic", "--owner", "--group"})
    app.get_option(name)->needs("plan");
  app.get_option("--tenant")->description("Include only this tenant (repeatable)");
  app.add_flag("--compact", arguments.compact, "After the removals, compact each bookie where that is safe")
      ->excludes("--keeps-only");
  app.add_option("--rate", arguments.rate, "Maximum removals per second (default: 100)")->type_name("NUMBER");
  add_nonempty_option(app, "--max-age", "TIME", arguments.max_age, "Refuse an older plan (default: 7d)");
  add_nonempty_option(app, "--audit-log", "FILE", arguments.audit_log,
                      "Append to this audit log (default: the plan's name + .audit.jsonl)");
  add_nonempty_option(app, "--wait", "TIME", arguments.wait,
                      "How long to wait for the brokers to free storage (default: 30s, or 3m with --compact)");
  add_nonempty_option(app, "--url", "URL", arguments.common.url,
                      "Web service URL (default: from --config, or else the plan's, or else $TIDEMARK_URL)");
  add_nonempty_option(app, "--cluster", "NAME", arguments.common.cluster, "Select a configured cluster by name or URL");
  add_config_options(app, arguments.common);
  app.get_option("--config")->description("YAML configuration file (default: the plan's, or else $TIDEMARK_CONFIG)");
  auto* verbose = app.get_option("--verbose");
  verbose->description("Print every subscription and exact sizes, and log outgoing requests to standard error");
  add_daemon_option(app, arguments.common)
      ->description(
          "Check the history and settings of this `tidemark serve`; repeat it for shards. With `none`, remove without "
          "a daemon (default: $TIDEMARK_DAEMON, the plan's, or port 10920 on this host)");
  add_state_option(
      app, arguments.common,
      "Check the history and settings that `tidemark serve` saves in this directory (default: the plan's)");
  add_credential_options(app, arguments.common.credentials);
  mark_as_common(app, {"--apply", "--yes", "--approve", "--notice", "--max-removals", "--group", "--compact"});
  app.footer(R"(Examples:
  tidemark-cleanup plan.yaml
  tidemark-cleanup plan.yaml --apply --compact
  tidemark-cleanup plan.yaml --approve 'cache-*' --apply --yes
  tidemark-cleanup --url http://localhost:8080 --apply --compact

Exit status:
  0  Every approved subscription was removed, skipped or already gone,
     or there was nothing to do
  1  A removal, notice or compaction failed or was refused, a bookie is left
     read-only, or the run stopped early. For a dry run: the state of the
     bookies would prevent a removal or a compaction
  2  Nothing removed: wrong arguments, plan or cluster, or no confirmation
  3  Nothing removed: the cluster did not respond or rejected the credentials)");
  try {
    parse_without_echoing_secrets(app, expand_help_and_version(argc, argv));
  } catch (const CLI::Success& help) {
    return app.exit(help);
  } catch (const CLI::ParseError& error) {
    std::cerr << "tidemark-cleanup: " << error.what() << "; see tidemark-cleanup --help" << std::endl;
    return kUsage;
  }
  arguments.verbose = verbose->count() > 0;
  for (int i = 1; i < argc; ++i) arguments.as_given.emplace_back(argv[i]);
  return std::nullopt;
}

}  // namespace tidemark::daemon
