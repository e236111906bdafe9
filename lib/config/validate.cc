// Validates each configuration value, then the constraints between values.
#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "base/syntax.h"
#include "base/units.h"
#include "config/keys.h"
#include "config/load.h"
#include "config/string_checks.h"
#include "config/suggest.h"
#include "config/validation_errors.h"

namespace tidemark::config {
namespace {

// Collects validation errors, omitting those caused by an error that was already reported.
class Validator {
 public:
  explicit Validator(const ValidationErrors& before) : earlier_errors_(before) {}

  // Adds an error unless one of the keys in `depends_on` is already invalid. `message` must start with a key name.
  void reject(const std::vector<std::string>& depends_on, std::string message) {
    if (std::any_of(depends_on.begin(), depends_on.end(),
                    [&](const auto& key) { return earlier_errors_.has_error_related_to(key); }))
      return;
    found_.add(Error(Errc::kConfig, std::move(message)));
  }

  const ValidationErrors& found() const { return found_; }

 private:
  const ValidationErrors& earlier_errors_;
  ValidationErrors found_;
};

void check_credentials(const Auth& auth, const Tls& tls, const std::string& location, Validator& validator) {
  const auto user = location + ".auth.basic.user";
  const auto password = location + ".auth.basic.password_file";
  const auto& basic = auth.basic;
  if (basic.user.empty() != (basic.password_file.empty() && auth.inline_secrets.password.empty())) {
    validator.reject({user, password}, location + ".auth.basic: requires both 'user' and 'password_file'");
  }
  if (!basic.user.empty() && !auth.token_file.empty()) {
    validator.reject({user, location + ".auth.token_file"},
                     location + ".auth: 'token_file' and 'basic' are mutually exclusive; remove one");
  }
  const auto key = location + ".auth.oauth2.key_file";
  if (!auth.uses_oauth2() && auth.oauth2 != OAuth2{}) {
    validator.reject({key}, location + ".auth.oauth2: requires 'key_file' or --oauth2-key-file");
  }
  if (auth.uses_oauth2() && (!basic.user.empty() || !auth.token_file.empty())) {
    validator.reject({key}, location + ".auth: 'oauth2' cannot be combined with 'token_file' or 'basic'; remove one");
  }
  if (tls.cert_file.empty() != tls.key_file.empty()) {
    validator.reject({location + ".tls.cert_file", location + ".tls.key_file"},
                     location + ".tls: a client certificate requires both 'cert_file' and 'key_file'");
  }
}

std::string without_trailing_slashes(const std::string& url) { return url.substr(0, url.find_last_not_of('/') + 1); }

void check_shard(const Cluster& cluster, const std::string& location, Validator& validator) {
  if (check_shard_index(cluster.shard) && std::stoi(cluster.shard) >= cluster.shards) {
    validator.reject(
        {location + ".shard", location + ".shards"},
        fmt::format("{}.shard: must be between 0 and {}, got {}", location, cluster.shards - 1, cluster.shard));
  }
}

// Validates the `clusters` list. With several clusters, each needs a unique `name` in the configuration. Otherwise two
// clusters could report the same name, and their metrics would be mixed.
void check_clusters(const Settings& settings, Validator& validator) {
  if (settings.clusters.empty()) {
    return validator.reject({"clusters"},
                            "clusters: at least one cluster is required, e.g. clusters: [{url: http://HOST:8080}]");
  }
  std::map<std::string, std::string> names;
  std::map<std::string, std::string> urls;
  for (std::size_t i = 0; i < settings.clusters.size(); ++i) {
    const auto& cluster = settings.clusters[i];
    const auto location = fmt::format("clusters.{}", i);
    check_credentials(cluster.auth, cluster.tls, location, validator);
    check_shard(cluster, location, validator);
    const auto [same_url, new_url] = urls.emplace(without_trailing_slashes(cluster.url), location);
    if (!new_url && !cluster.url.empty()) {
      validator.reject({location + ".url"},
                       fmt::format("{}.url: duplicates the URL of {}", location, same_url->second));
    }
    if (cluster.name.empty() && settings.clusters.size() > 1) {
      validator.reject({location + ".name"},
                       location + ": 'name' is required when more than one cluster is configured");
    }
    const auto [same_name, new_name] = names.emplace(cluster.name, location);
    if (!new_name && !cluster.name.empty()) {
      validator.reject({location + ".name"}, fmt::format("{}.name: {} already uses the name {}", location,
                                                         same_name->second, in_quotes(cluster.name)));
    }
  }
}

}  // namespace

Result<void> validate(const Settings& settings, const ValidationErrors& before) {
  Validator validator(before);
  for (const auto& key : keys()) {
    for (const auto& [path, error] : key.check(settings)) validator.reject({path}, error.at(path).text());
  }
  check_credentials(settings.restore.auth, settings.restore.tls, "restore", validator);
  check_credentials(settings.daemon.auth, settings.daemon.tls, "daemon", validator);
  check_clusters(settings, validator);
  // Reject a namespace pattern that cannot match a slash, such as "shop". It would never match "tenant/namespace", so
  // an exclusion or override would silently have no effect.
  const auto check_namespace = [&](const NamePattern& pattern, const std::string& key) {
    static const Syntax single_names(R"([\w|()^$-]+)");
    if (single_names.matches(pattern.text()))
      validator.reject({key}, key + ": the pattern must match TENANT/NAMESPACE; for a whole tenant, write TENANT/.*");
  };
  for (std::size_t i = 0; i < settings.clusters.size(); ++i) {
    const auto& namespaces = settings.clusters[i].namespaces;
    for (const auto& pattern : namespaces.include)
      check_namespace(pattern, fmt::format("clusters.{}.namespaces.include", i));
    for (const auto& pattern : namespaces.exclude)
      check_namespace(pattern, fmt::format("clusters.{}.namespaces.exclude", i));
  }
  const auto check_selector = [&](const Selector& selector, const std::string& key) {
    check_namespace(selector.ns, key + ".namespace");
    if (selector.empty()) validator.reject({key}, key + ": requires 'namespace', 'topic', 'subscription' or 'group'");
  };
  for (std::size_t i = 0; i < settings.detect.overrides.size(); ++i) {
    const Override& entry = settings.detect.overrides[i];
    const bool covers_cluster = !entry.cluster.empty() && entry.selector.empty();
    if (!covers_cluster) check_selector(entry.selector, fmt::format("detect.overrides.{}", i));
  }
  for (std::size_t i = 0; i < settings.silences.size(); ++i) {
    const Silence& silence = settings.silences[i];
    const bool covers_rule_or_cluster = (!silence.rule.empty() || !silence.cluster.empty()) && silence.selector.empty();
    if (!covers_rule_or_cluster) check_selector(silence.selector, fmt::format("silences.{}", i));
  }
  for (std::size_t i = 0; i < settings.owners.size(); ++i) {
    const Owner& owner = settings.owners[i];
    const std::string key = fmt::format("owners.{}", i);
    check_namespace(owner.selector.ns, key + ".namespace");
    if (owner.selector.empty() && owner.consumer.empty())
      validator.reject({key}, key + ": requires 'namespace', 'topic', 'subscription', 'group' or 'consumer'");
  }
  if (settings.detect.disk_min_history > settings.detect.disk_window) {
    validator.reject({"detect.disk_min_history", "detect.disk_window"},
                     "detect.disk_min_history: must not exceed 'detect.disk_window'");
  }
  // Measuring disk growth needs about ten samples within disk_min_history. The sampling interval is proportional to
  // disk_window, and ten samples take about disk_window / 20.
  const auto minimum = settings.detect.disk_window / 20;
  if (settings.detect.disk_min_history < minimum) {
    validator.reject({"detect.disk_min_history", "detect.disk_window"},
                     fmt::format("detect.disk_min_history: must be at least {} (1/20 of 'detect.disk_window'); "
                                 "increase it or shorten the window",
                                 format_duration(minimum)));
  }
  if (!validator.found().empty()) return validator.found().all();
  return {};
}

}  // namespace tidemark::config
