#include "daemon/cli/cluster_settings.h"

#include <utility>

namespace tidemark::daemon {

Result<ClusterSettings> ClusterSettings::load(const ConfigArguments& given) {
  const ConfigArguments arguments = with_default_config(given);
  Result<config::Settings> all = load_settings(arguments);
  if (!all) return all.error();
  Result<config::Cluster> cluster = chosen_cluster(*all, arguments);
  if (!cluster) return cluster.error();
  return ClusterSettings{arguments, std::move(*all), std::move(*cluster)};
}

}  // namespace tidemark::daemon
