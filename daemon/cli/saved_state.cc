#include "daemon/cli/saved_state.h"

#include <fmt/format.h>

#include <algorithm>
#include <string_view>

#include "base/units.h"
#include "storage/state.h"
#include "storage/state_folder.h"

namespace tidemark::daemon {
namespace {

storage::Wanted wanted_by(const inventory::Filter& filter) {
  if (filter.tenant.empty() && filter.ns.empty() && filter.topic.empty()) return {};
  return [&filter](std::string_view topic) { return filter.matches_topic(std::string(topic)); };
}

std::string without_it(const settings::Settings& settings) {
  if (!settings.restore.prometheus_url.empty()) return "ages are what the cluster and restore.prometheus_url tell";
  return "ages are what the cluster tells, and shorter after a broker's restart; run this where the daemon runs and as "
         "its user, or set restore.prometheus_url";
}

}  // namespace

std::string take_up_state(const settings::Settings& settings, ClusterMonitor& watch, TimeMs now) {
  if (settings.state.path.empty()) return {};
  storage::StateFile::Options options;
  options.path = storage::StateFolder::file_in(settings.state.path, watch.name());
  options.version = TIDEMARK_VERSION;
  options.read_only = true;
  storage::StateFile file(options);
  const auto read = storage::restore(file, watch.history(), wanted_by(watch.inventory().options().filter));
  if (!read) return read.error().text() + "; " + without_it(settings);
  const auto problem = read->problem ? *read->problem + "; " : std::string();
  if (read->written_ms == 0)
    return fmt::format("{}: {}{}", options.path, read->problem ? problem : "there is none; ", without_it(settings));
  const Duration ago{std::max<TimeMs>(0, now - read->written_ms)};
  return fmt::format("{}: {}ages go on from what the daemon knew {} ago", options.path, problem, format_duration(ago));
}

}  // namespace tidemark::daemon
