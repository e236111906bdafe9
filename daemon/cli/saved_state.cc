#include "daemon/cli/saved_state.h"

#include <fmt/format.h>

#include <algorithm>
#include <string_view>

#include "base/units.h"
#include "storage/state.h"
#include "storage/state_folder.h"

namespace tidemark::daemon {
namespace {

storage::TopicFilter topic_predicate(const inventory::Filter& filter) {
  if (filter.tenant.empty() && filter.ns.empty() && filter.topic.empty()) return {};
  return [&filter](std::string_view topic) { return filter.matches_topic(std::string(topic)); };
}

std::string fallback_message(const settings::Settings& settings) {
  if (!settings.restore.prometheus_url.empty()) return "using idle times from the brokers and restore.prometheus_url";
  return "using idle times from the brokers. A broker restart resets these times. "
         "Run this command on the daemon's host as the daemon's user, or set restore.prometheus_url";
}

}  // namespace

std::string load_saved_state(const settings::Settings& settings, ClusterMonitor& monitor, TimeMs now) {
  if (settings.state.path.empty()) return {};
  storage::StateFile::Options options;
  options.path = storage::StateFolder::file_in(settings.state.path, monitor.name());
  options.version = TIDEMARK_VERSION;
  options.read_only = true;
  storage::StateFile file(options);
  const auto read = storage::restore(file, monitor.history(), topic_predicate(monitor.inventory().options().filter));
  if (!read) return read.error().text() + "; " + fallback_message(settings);
  const auto problem = read->problem ? *read->problem + "; " : std::string();
  if (read->written_ms == 0)
    return fmt::format("{}: {}{}", options.path, read->problem ? problem : "state file not found; ",
                       fallback_message(settings));
  const Duration ago{std::max<TimeMs>(0, now - read->written_ms)};
  return fmt::format("{}: {}using the history that the daemon saved {} ago", options.path, problem,
                     format_duration(ago));
}

}  // namespace tidemark::daemon
