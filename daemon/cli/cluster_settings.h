#pragma once

#include "base/result.h"
#include "config/settings.h"
#include "daemon/cli/options.h"

namespace tidemark::daemon {

// The settings of a command that reads one cluster.
struct ClusterSettings {
  // Fails like load_settings() and chosen_cluster().
  static Result<ClusterSettings> load(const ConfigArguments& given);

  ConfigArguments arguments;  // see with_default_config()
  config::Settings all;
  config::Cluster cluster;
};

}  // namespace tidemark::daemon
