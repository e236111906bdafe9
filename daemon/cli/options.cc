#include "daemon/cli/options.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstdlib>
#include <filesystem>
#include <iostream>
#include <utility>

#include "base/log.h"
#include "base/small_file.h"
#include "base/text/escape.h"
#include "base/url.h"
#include "config/client_conf.h"
#include "config/load.h"
#include "config/string_checks.h"
#include "config/validation_errors.h"
#include "daemon/cli/environment.h"
#include "monitor/from_settings.h"
#include "report/text/display_text.h"

namespace tidemark::daemon {
namespace {

// Reads the URL, credentials and TLS settings from the file given as --client-conf.
Result<config::Cluster> load_client_conf(const std::string& path) {
  if (const auto valid = config::check_file_path(path); !valid) return valid.error().at("--client-conf");
  const auto text = read_small_file(path, "Pulsar client configuration");
  if (!text) return text.error();
  return config::parse_client_conf(*text, path);
}

// Applies the credential flags other than --client-conf, replacing configured values. Uses $PULSAR_TOKEN if the cluster
// has no credentials after that. Returns kConfig if the flags conflict, or if a secret was passed instead of a file
// name.
Result<void> apply_credentials(const CredentialArguments& arguments, config::Cluster& cluster) {
  const auto& oauth2 = arguments.oauth2;
  if (!arguments.token_file.empty() && oauth2 != config::OAuth2{})
    return Error{Errc::kConfig, "--token-file cannot be combined with the --oauth2 options; remove one"};
  for (const auto& [flag, file] : {std::pair{"--token-file", arguments.token_file},
                                   {"--ca-file", arguments.ca_file},
                                   {"--oauth2-key-file", oauth2.key_file}}) {
    if (const auto valid = config::check_file_path(file); !valid) return valid.error().at(flag);
  }
  auto& auth = cluster.auth;
  if (!arguments.token_file.empty()) {
    auth = {};
    auth.token_file = arguments.token_file;
  }
  // --oauth2-key-file replaces any other credentials, but keeps the configured OAuth2 issuer, audience and scope.
  if (!oauth2.key_file.empty()) auth.oauth2 = std::exchange(auth, {}).oauth2;
  using config::OAuth2;
  for (const auto field :
       {&OAuth2::key_file, &OAuth2::issuer_url, &OAuth2::audience, &OAuth2::scope, &OAuth2::ca_file}) {
    if (!(oauth2.*field).empty()) auth.oauth2.*field = oauth2.*field;
  }
  if (!arguments.ca_file.empty()) cluster.tls.ca_file = arguments.ca_file;

  const char* variable = std::getenv(config::kTokenVariable);  // NOLINT(concurrency-mt-unsafe): nothing calls setenv
  if (variable != nullptr && *variable != '\0' && auth == config::Auth{}) {
    auth.inline_secrets.token = decode_text_file(variable);  // It is usually set from a file.
    auth.inline_secrets.source = config::kTokenVariable;
  }
  return {};
}

// Replaces the configured URL with the one from the command line. Refuses a different server if the cluster has other
// settings, because its credentials would be sent to that server.
Result<void> override_url(config::Cluster& cluster, const std::string& url) {
  // Naming some of the configured hosts selects the cluster. Its URL stays, because that names its state file.
  if (urls::has_all_hosts(cluster.url, url)) return {};
  auto url_only = config::Cluster{};
  url_only.url = cluster.url;
  const bool may_add_hosts = urls::has_all_hosts(url, cluster.url) && !cluster.has_credentials();
  // An invalid URL is reported later, when the whole configuration is validated.
  if (cluster != url_only && !may_add_hosts && urls::parse_cluster_url(cluster.url) && urls::parse_cluster_url(url)) {
    return Error{Errc::kConfig, "the cluster's settings in the configuration belong to " + cluster.url +
                                    ". Omit the URL, or use --set clusters.0.url=URL to apply them to another server"};
  }
  cluster.url = url;
  return {};
}

bool matches_cluster_option(const config::Cluster& cluster, const ConfigArguments& common) {
  return common.cluster.empty() || cluster.name == common.cluster || cluster.url == common.cluster;
}

// Returns the cluster that receives the credentials from the command line and the environment. Returns nullptr if that
// is ambiguous, because credentials for one cluster must not be sent to the others.
config::Cluster* credentials_target(config::Settings& settings, const ConfigArguments& common) {
  if (settings.clusters.size() == 1) return &settings.clusters.front();
  for (auto& cluster : settings.clusters) {
    if (!common.cluster.empty() && matches_cluster_option(cluster, common)) return &cluster;
  }
  return nullptr;
}

Result<void> apply_client_conf(config::Settings& settings, const ConfigArguments& common) {
  const auto& path = common.credentials.client_conf;
  if (path.empty()) return {};
  const auto conf = load_client_conf(path);
  if (!conf) return conf.error();
  if (settings.clusters.empty()) settings.clusters.resize(1);
  auto* cluster = credentials_target(settings, common);
  if (cluster == nullptr) return {};  // apply_credential_flags() reports that no cluster is selected.
  // A URL on the command line overrides webServiceUrl, like --admin-url in pulsar-admin.
  // If webServiceUrl only adds hosts, but the configured credentials forbid that, the configured URL stays in use.
  if (common.url.empty() && !conf->url.empty() && !override_url(*cluster, conf->url) &&
      !urls::has_all_hosts(conf->url, cluster->url)) {
    return Error{Errc::kConfig, path + " is for " + conf->url + ", but " + common.config + " is for " +
                                    urls::redact(cluster->url) + "; pass only one of --client-conf and --config"};
  }
  if (conf->auth != config::Auth{}) cluster->auth = conf->auth;
  if (conf->tls != config::Tls{}) cluster->tls = conf->tls;
  return {};
}

Result<void> apply_credential_flags(config::Settings& settings, const ConfigArguments& common) {
  if (auto* cluster = credentials_target(settings, common)) return apply_credentials(common.credentials, *cluster);
  if (settings.clusters.empty() || common.credentials == CredentialArguments{}) return {};
  return Error{Errc::kConfig,
               "credential options apply to one cluster, but several are configured; set 'auth' and 'tls' for each "
               "cluster in the configuration file, or select one with --cluster (except in serve and check)"};
}

// Checks that the shard index can be derived from the host name for clusters that do not configure one.
template <class Add>
void validate_shards(const config::Settings& settings, const ConfigArguments& common,
                     const config::ValidationErrors& errors, const Add& add) {
  for (std::size_t i = 0; i < settings.clusters.size(); ++i) {
    const auto& cluster = settings.clusters[i];
    const auto key = "clusters." + std::to_string(i);
    const bool invalid = errors.has_error_related_to(key + ".shards") || errors.has_error_related_to(key + ".shard");
    if (!matches_cluster_option(cluster, common) || !cluster.shard.empty() || invalid) continue;
    if (auto shard = monitor::resolve_shard(cluster, monitor::host_name()); !shard)
      add(shard.error().at(key + ".shard"));
  }
}

// --set can move the credentials of a --config file to another server, because the user has then named both. A file
// that only the environment names must not surprise the user in that way.
Result<void> check_credentials_stay(const std::vector<config::Cluster>& in_file,
                                    const std::vector<config::Cluster>& clusters) {
  for (std::size_t i = 0; i < in_file.size(); ++i) {
    const config::Cluster& configured = in_file[i];
    if (!configured.has_credentials() || clusters[i].url.empty()) continue;
    if (configured.url.empty()) {
      return Error{Errc::kConfig,
                   "the file has credentials but no URL. Add the cluster's `url` to the file, or pass --config FILE"};
    }
    if (urls::has_all_hosts(configured.url, clusters[i].url)) continue;
    return Error{Errc::kConfig, "the configured credentials go only to " + urls::redact(configured.url) +
                                    ". To send them to another server, also pass --config FILE"};
  }
  return {};
}

Result<config::Settings> load_and_validate(const ConfigArguments& common, bool need_cluster) {
  config::Settings settings;
  config::ValidationErrors errors;
  if (!common.config.empty()) {
    auto loaded = config::load_file(common.config, errors);
    if (!loaded) return loaded.error();
    settings = std::move(*loaded);
  }
  const std::vector<config::Cluster> in_file = settings.clusters;
  if (!common.url.empty()) {
    if (settings.clusters.size() > 1) {
      return Error{Errc::kConfig,
                   "several clusters are configured; leave out the URL, or select one with --cluster (except in serve "
                   "and check)"};
    }
    // Validate the URL here, so that the error does not name a configuration key that the user never wrote.
    if (auto valid = config::check_broker_url(common.url); !valid) return valid.error();
    settings.clusters.resize(1);
    if (auto overridden = override_url(settings.clusters.front(), common.url); !overridden) return overridden.error();
  }
  if (auto applied = apply_client_conf(settings, common); !applied) return applied.error();
  if (!need_cluster && settings.clusters.empty()) {
    settings.clusters.resize(1);
    settings.clusters.front().url = "http://recording";
  }
  for (const auto& assignment : common.sets) {
    if (auto done = config::apply_set(settings, assignment); !done) {
      errors.add(done.error(), assignment.substr(0, assignment.find('=')));
    }
  }
  if (common.has_config_from_environment) {
    if (auto unmoved = check_credentials_stay(in_file, settings.clusters); !unmoved) return unmoved.error();
  }
  for (auto& cluster : settings.clusters) {
    if (!common.tenant.empty()) cluster.tenant = common.tenant;
    if (cluster.tenant.find('/') != std::string::npos)
      errors.add({Errc::kConfig, "tenant '" + cluster.tenant + "' has a slash; name a tenant, not a namespace"});
  }
  if (need_cluster) {
    if (auto applied = apply_credential_flags(settings, common); !applied) return applied.error();
  }
  if (!common.prometheus.empty()) {
    if (auto valid = config::check_prometheus_url(common.prometheus); !valid) return valid.error().at("--prometheus");
    settings.restore.prometheus_url = common.prometheus;
  }
  if (settings.clusters.empty() && !errors.has_error_related_to("clusters")) {
    const auto message =
        common.config.empty()
            ? "no cluster specified; pass a broker URL such as http://localhost:8080, or --config FILE. "
              "You can also set TIDEMARK_URL or TIDEMARK_CONFIG"
            : common.config +
                  ": no cluster is configured; add one under 'clusters', or pass a broker URL (with "
                  "--url for tidemark-cleanup)";
    errors.add({Errc::kConfig, message}, "clusters");
  }
  if (const auto& path = common.credentials.client_conf;
      !path.empty() && settings.clusters.size() == 1 && settings.clusters.front().url.empty()) {
    return Error{Errc::kConfig, path + ": webServiceUrl is not set; also pass a URL such as http://localhost:8080"};
  }
  const auto add = [&](const Error& error) {
    errors.add(common.config.empty() ? error : config::with_file_locations(error, common.config));
  };
  if (auto done = config::validate(settings, errors); !done) add(done.error());
  if (need_cluster && !common.is_for_other_host) validate_shards(settings, common, errors, add);
  if (!errors.empty()) return errors.all();
  log::set_level(settings.log.level);
  log::set_format(settings.log.format);
  return settings;
}

}  // namespace

bool ConfigArguments::overrides_config_key(std::string_view part) const {
  return std::ranges::any_of(sets,
                             [&](const auto& assignment) { return assignment.find(part) < assignment.find('='); });
}

bool has_default_config() {
  std::error_code ignored;
  return std::filesystem::symlink_status(kDefaultConfigFile, ignored).type() != std::filesystem::file_type::not_found;
}

ConfigArguments with_default_config(ConfigArguments common) {
  const bool has_url = !common.url.empty() || common.overrides_config_key("clusters.0.url");
  const bool has_file = !common.config.empty() || !common.credentials.client_conf.empty();
  if (!has_url && !has_file && has_default_config()) common.config = kDefaultConfigFile;
  return common;
}

Result<config::Settings> load_settings(const ConfigArguments& common, bool need_cluster) {
  Result<config::Settings> settings = load_and_validate(common, need_cluster);
  if (settings) return settings;
  // The command line does not show these values, so the user may not know where they come from.
  std::string text = settings.error().text();
  if (common.has_url_from_environment) text += fmt::format("\nThe URL is from ${}.", kUrlVariable);
  if (common.has_config_from_environment) text += fmt::format("\nThe configuration file is from ${}.", kConfigVariable);
  return Error{settings.error().code(), text};
}

Result<config::Cluster> chosen_cluster(const config::Settings& settings, const ConfigArguments& common) {
  if (common.cluster.empty() && settings.clusters.size() == 1) return settings.clusters.front();
  std::string names;
  for (const auto& cluster : settings.clusters) {
    const auto& name = cluster.name.empty() ? cluster.url : cluster.name;
    if (!common.cluster.empty() && matches_cluster_option(cluster, common)) return cluster;
    names += (names.empty() ? "" : ", ") + name;
  }
  const auto event = common.cluster.empty() ? std::string("several clusters are configured")
                                            : "no configured cluster is named '" + common.cluster + "'";
  return Error{Errc::kConfig, "--cluster: " + event + "; choose one of " + names};
}

Result<ClusterSettings> ClusterSettings::load(const ConfigArguments& given) {
  const ConfigArguments arguments = with_default_config(given);
  Result<config::Settings> all = load_settings(arguments);
  if (!all) return all.error();
  Result<config::Cluster> cluster = chosen_cluster(*all, arguments);
  if (!cluster) return cluster.error();
  return ClusterSettings{arguments, std::move(*all), std::move(*cluster)};
}

std::string connection_options(const ConfigArguments& common) {
  const auto& credentials = common.credentials;
  const auto& oauth2 = credentials.oauth2;
  std::string text;
  for (const auto& assignment : common.sets) {
    const bool is_for_bookies = assignment.find(".bookies.") < assignment.find('=');
    const bool is_for_connection = assignment.starts_with("clusters.") || assignment.starts_with("daemon.");
    if (is_for_connection && !is_for_bookies) text += " --set " + report::quote_for_shell(assignment);
  }
  for (const std::string& daemon : common.daemons) text += " --daemon " + report::quote_for_shell(daemon);
  for (const auto& [name, value] : {std::pair{" --client-conf ", credentials.client_conf},
                                    {" --token-file ", credentials.token_file},
                                    {" --ca-file ", credentials.ca_file},
                                    {" --oauth2-key-file ", oauth2.key_file},
                                    {" --oauth2-issuer-url ", oauth2.issuer_url},
                                    {" --oauth2-audience ", oauth2.audience},
                                    {" --oauth2-scope ", oauth2.scope},
                                    {" --oauth2-ca-file ", oauth2.ca_file}}) {
    if (!value.empty()) text += name + report::quote_for_shell(value);
  }
  return text;
}

void print_note(std::string_view text) { std::cerr << "tidemark: " << formats::escape_unprintable(text) << "\n"; }

int report_input_error(const Error& error) {
  fail(error);
  return kUsage;
}

int fail(const Error& error) {
  std::cerr << "tidemark: " << formats::escape_lines(error.text()) << std::endl;
  return exit_code_for_error(error);
}

int exit_code_for_error(const Error& error) {
  switch (error.code()) {
    case Errc::kConfig:
    case Errc::kIo:
    case Errc::kMalformed:
    case Errc::kBadHeader:
      return kUsage;
    default:
      return kUnreachable;
  }
}

}  // namespace tidemark::daemon
