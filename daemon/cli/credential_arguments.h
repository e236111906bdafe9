#pragma once

#include <string>

#include "base/result.h"
#include "settings/settings.h"

namespace tidemark::daemon {

// The command-line flags that give the credentials for one cluster. An empty string means that a flag is absent.
struct CredentialArguments {
  bool operator==(const CredentialArguments&) const = default;

  std::string client_conf;
  std::string token_file;
  std::string ca_file;
  settings::OAuth2 oauth2;
};

// Reads the URL, credentials and TLS settings from the file given as --client-conf. Returns kConfig on failure.
Result<settings::Cluster> load_client_conf(const std::string& path);

// Applies all flags except --client-conf, replacing configured values. Uses $PULSAR_TOKEN if the cluster has no
// credentials after that. Returns kConfig if the flags conflict, or if a secret was passed instead of a file name.
Result<void> apply_credentials(const CredentialArguments& arguments, settings::Cluster& cluster);

}  // namespace tidemark::daemon
