#include "daemon/sources/source.h"

#include "base/url.h"
#include "monitor/from_settings.h"

namespace tidemark::daemon {

ClusterMatch compare_clusters(const history::ClusterIdentity& one, const history::ClusterIdentity& other) {
  ClusterMatch match = ClusterMatch::kSame;
  for (const auto field : {&history::ClusterIdentity::name, &history::ClusterIdentity::metadata_store_id}) {
    if ((one.*field).empty() || (other.*field).empty()) {
      match = ClusterMatch::kUnknown;
    } else if (one.*field != other.*field) {
      return ClusterMatch::kDifferent;
    }
  }
  return match;
}

bool is_same_url(std::string_view one, std::string_view other) {
  return urls::has_all_hosts(one, other) || urls::has_all_hosts(other, one);
}

bool Source::is_current(TimeMs now) const {
  return has_history() && rules && is_within(kMaxSourceAge, profile.reached_ms, now);
}

bool Source::covers(std::string_view ns, TimeMs now) const {
  if (!is_current(now)) return false;
  const config::Cluster& cluster = rules->clusters.front();
  const bool is_in_tenant = cluster.tenant.empty() || ns.substr(0, ns.find('/')) == cluster.tenant;
  return is_in_tenant && shard().owns(ns) && cluster.namespaces.contains(ns);
}

model::Shard Source::shard() const {
  if (!rules) return {};
  const Result<model::Shard> resolved = monitor::resolve_shard(rules->clusters.front(), /*host=*/"");
  return resolved ? *resolved : model::Shard{.index = -1, .count = rules->clusters.front().shards};
}

config::Authority authority_of(const Source& source, const history::ClusterIdentity& cluster) {
  if (source.is_named) return config::Authority::kNamed;
  const bool is_same = compare_clusters(source.profile.cluster, cluster) == ClusterMatch::kSame ||
                       is_same_url(source.profile.cluster.url, cluster.url);
  return is_same ? config::Authority::kFound : config::Authority::kUnproven;
}

}  // namespace tidemark::daemon
