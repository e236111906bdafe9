#pragma once
// Arguments that several commands share, and their validation.

#include <optional>
#include <string>
#include <vector>

#include "base/result.h"
#include "base/time.h"
#include "config/settings.h"

namespace tidemark::daemon {

// Process exit codes. Internal errors also exit with kUnreachable.
enum Exit : int { kClean = 0, kFindings = 1, kUsage = 2, kUnreachable = 3, kPartial = 4 };

// The command-line flags that give the credentials for one cluster. An empty string means that a flag is absent.
struct CredentialArguments {
  bool operator==(const CredentialArguments&) const = default;

  std::string client_conf;
  std::string token_file;
  std::string ca_file;
  config::OAuth2 oauth2;
};

// The command-line arguments that select and override the configuration.
struct ConfigArguments {
  std::string tenant;  // Overrides clusters[].tenant of every cluster.
  std::string config;
  // The KEY=VALUE assignments from --set, and from shorthand options such as --state.
  std::vector<std::string> sets;
  std::string prometheus;  // Overrides restore.prometheus_url.
  std::string url;
  std::string cluster;  // Selects a configured cluster by name or URL.
  CredentialArguments credentials = {};
  std::vector<std::string> daemons = {};  // The values of --daemon.
  bool is_for_other_host = false;         // The settings are only validated, so this host's name selects no shard.
  bool has_url_from_environment = false;  // see with_environment()
  bool has_config_from_environment = false;

  // True if --set, or an option such as --state, assigns a configuration key whose name contains `part`.
  bool overrides_config_key(std::string_view part) const;
};

struct OutputArguments {
  std::string format = "table";
  std::string fail_on = "warning";  // The lowest severity of a finding that causes the exit code kFindings.
  // --strict: exit with kPartial if part of the cluster could not be evaluated.
  bool strict = false;
  bool all = false;  // The table lists everything, instead of what fits on one screen.
};

// A file written by `tidemark record`, and the options for replaying it.
struct Recording {
  std::string file;
  OptionalTime until;  // The replay ignores polls recorded after this time.
};

// The configuration of the daemon in the packages, the container image, the chart and the sidecar.
inline constexpr const char* kDefaultConfigFile = "/etc/tidemark/tidemark.yml";

// False only if kDefaultConfigFile is known not to exist.
bool has_default_config();

// Returns the arguments with kDefaultConfigFile as their configuration, if they name no cluster and that file exists.
ConfigArguments with_default_config(ConfigArguments common);

// Loads the configuration file, applies the URL, --client-conf, each --set and the credential flags in this order, and
// validates the result. Sets the log level and format. The error lists all invalid keys. Commands that read a recording
// pass false for `need_cluster`.
Result<config::Settings> load_settings(const ConfigArguments& common, bool need_cluster = true);

// Returns the cluster selected by --cluster, which is optional if only one cluster is configured.
Result<config::Cluster> chosen_cluster(const config::Settings& settings, const ConfigArguments& common);

// The settings of a command that reads one cluster.
struct ClusterSettings {
  // Fails like load_settings() and chosen_cluster().
  static Result<ClusterSettings> load(const ConfigArguments& given);

  ConfigArguments arguments;  // see with_default_config()
  config::Settings all;
  config::Cluster cluster;
};

// Returns the user's credential options, --daemon, `--set clusters.*` and `--set daemon.*`, such as " --token-file
// token", to append to a command that Tidemark suggests. The text is shell-quoted and contains no secrets. Bookie
// settings are omitted, because the plan file stores them.
std::string connection_options(const ConfigArguments& common);

// Returns kUsage for an error in the arguments or a local file, and kUnreachable for any other.
int exit_code_for_error(const Error& error);
// Prints "tidemark: TEXT" to stderr, with unprintable characters escaped.
void print_note(std::string_view text);

// Prints the error to stderr and returns the exit code for it.
int fail(const Error& error);
// Prints an error about an input file to stderr and returns kUsage.
int report_input_error(const Error& error);

}  // namespace tidemark::daemon
