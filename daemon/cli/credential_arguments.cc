#include "daemon/cli/credential_arguments.h"

#include <cstdlib>
#include <utility>

#include "base/small_file.h"
#include "settings/client_conf.h"
#include "settings/string_checks.h"

namespace tidemark::daemon {

Result<settings::Cluster> load_client_conf(const std::string& path) {
  if (const auto valid = settings::is_file_name(path); !valid) return valid.error().at("--client-conf");
  const auto text = read_small_file(path, "Pulsar client configuration");
  if (!text) return text.error();
  return settings::parse_client_conf(*text, path);
}

Result<void> apply_credentials(const CredentialArguments& arguments, settings::Cluster& cluster) {
  const auto& oauth2 = arguments.oauth2;
  if (!arguments.token_file.empty() && oauth2 != settings::OAuth2{})
    return Error{Errc::kConfig, "--token-file cannot be combined with the --oauth2 options; remove one"};
  for (const auto& [flag, file] : {std::pair{"--token-file", arguments.token_file},
                                   {"--ca-file", arguments.ca_file},
                                   {"--oauth2-key-file", oauth2.key_file}}) {
    if (const auto valid = settings::is_file_name(file); !valid) return valid.error().at(flag);
  }
  auto& auth = cluster.auth;
  if (!arguments.token_file.empty()) {
    auth = {};
    auth.token_file = arguments.token_file;
  }
  // A new key replaces other credentials, but keeps the configured issuer, audience and scope.
  if (!oauth2.key_file.empty()) auth.oauth2 = std::exchange(auth, {}).oauth2;
  using settings::OAuth2;
  for (const auto field :
       {&OAuth2::key_file, &OAuth2::issuer_url, &OAuth2::audience, &OAuth2::scope, &OAuth2::ca_file}) {
    if (!(oauth2.*field).empty()) auth.oauth2.*field = oauth2.*field;
  }
  if (!arguments.ca_file.empty()) cluster.tls.ca_file = arguments.ca_file;

  const char* variable = std::getenv("PULSAR_TOKEN");  // NOLINT(concurrency-mt-unsafe): nothing calls setenv
  if (variable != nullptr && *variable != '\0' && auth == settings::Auth{}) {
    auth.inline_secrets.token = variable;
    auth.inline_secrets.source = "PULSAR_TOKEN";
  }
  return {};
}

}  // namespace tidemark::daemon
