#include "monitor/access_text.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/manual.h"
#include "base/units.h"

namespace tidemark::monitor {

std::string describe_access(const inventory::ClusterState& state) {
  const auto mode = state.access.mode();
  if (mode == inventory::AccessMode::kDirect) return "direct (reading the stats of each broker)";
  const std::string tenant = fmt::to_string(fmt::join(state.options.filter.tenant_names(), ", "));
  const auto* reason = mode == inventory::AccessMode::kProxy ? "no broker is reachable at its advertised address"
                                                             : "the role may not read broker stats";
  if (mode == inventory::AccessMode::kRestarted) reason = "the brokers report no loaded topics yet";
  return fmt::format("{} ({}; reading each topic{} through {})", name_of(mode), reason,
                     tenant.empty() ? "" : " of tenant " + tenant, state.options.seed);
}

std::vector<std::string> list_unavailable_data(const inventory::ClusterState& state) {
  std::vector<std::string> limits;
  if (const model::NameSet tenants = state.options.filter.tenant_names(); !tenants.empty())
    limits.push_back(fmt::format("tenants other than {}", fmt::join(tenants, ", ")));
  if (state.options.skip_unloaded_namespaces)
    limits.emplace_back("namespaces without a loaded topic, because poll.skip_unloaded_namespaces is set");
  if (!state.access.is_per_topic()) return limits;
  limits.emplace_back("the health of individual brokers");
  limits.emplace_back("whether a topic is loaded; this is inferred, so the topics of a crashed broker get loaded");
  limits.emplace_back("producers and readers of topics that have no subscription");
  if (!state.topology.defaults().retention)
    limits.emplace_back("the broker configuration, including the default subscription expiration");
  if (state.topology.bookies().empty()) limits.emplace_back("bookie disks, unless clusters[].bookies.urls is set");
  return limits;
}

std::optional<std::string> version_warning(std::string_view version) {
  constexpr model::Version kNewestTested{5, 0, 0};
  const auto parsed = model::parse_version(version);
  if (!parsed || model::Version{parsed->major, parsed->minor, 0} <= kNewestTested) return std::nullopt;
  return fmt::format(
      "Pulsar {} is newer than {}.{}, the newest tested version. Results may be incomplete; check for a "
      "newer Tidemark.",
      version, kNewestTested.major, kNewestTested.minor);
}

std::vector<std::string> access_notices(const inventory::ClusterState& state) {
  std::vector<std::string> notices;
  if (const auto warning = version_warning(state.topology.version())) notices.push_back(*warning);
  if (state.access.is_per_topic())
    notices.push_back("access mode: " + describe_access(state) + "; `tidemark check` lists what it cannot see");
  // An admin API request can make a broker load an unloaded topic. Report such loads unless the user asked for them.
  if (state.triggered_topic_loads > 0 && !state.options.load_topics) {
    notices.push_back("this run made the brokers load " + counted(state.triggered_topic_loads, "topic") +
                      ", including system topics; see " + manual_page("docs/reference/limits.md#topic-loads"));
  }
  return notices;
}

}  // namespace tidemark::monitor
