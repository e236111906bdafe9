#include "daemon/cli/environment.h"

#include <algorithm>
#include <cstdlib>
#include <filesystem>
#include <system_error>

#include "config/load.h"

namespace tidemark::daemon {
namespace {

std::string read_variable(const char* name) {
  const char* value = std::getenv(name);  // NOLINT(concurrency-mt-unsafe): nothing calls setenv
  return value != nullptr ? value : "";
}

// False only if the file is known to have no URL. A pipe can be read only once, so it is left to load_settings().
bool may_have_cluster_url(const std::string& config_file) {
  if (std::error_code ignored; !std::filesystem::is_regular_file(config_file, ignored)) return true;
  config::ValidationErrors errors;
  const Result<config::Settings> file = config::load_file(config_file, errors);
  return !file || !errors.empty() || !std::ranges::all_of(file->clusters, &std::string::empty, &config::Cluster::url);
}

bool chooses_cluster(const ConfigArguments& given) {
  return !given.url.empty() || !given.cluster.empty() || !given.credentials.client_conf.empty() ||
         given.overrides_config_key("clusters.0.url") || (!given.config.empty() && may_have_cluster_url(given.config));
}

}  // namespace

Environment Environment::read() {
  return {.url = read_variable(kUrlVariable), .config = read_variable(kConfigVariable)};
}

ConfigArguments with_environment(ConfigArguments given, const Environment& environment) {
  if (!environment.url.empty() && !chooses_cluster(given)) {
    given.url = environment.url;
    given.has_url_from_environment = true;
  }
  if (!environment.config.empty() && given.config.empty()) {
    given.config = environment.config;
    given.has_config_from_environment = true;
  }
  return given;
}

}  // namespace tidemark::daemon
