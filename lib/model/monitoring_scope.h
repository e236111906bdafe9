#pragma once
// Which part of a cluster this process judges where others judge the rest, and what it therefore speaks of. Parts are
// told by what every process sees alike, so that none asks another: who has a topic loaded, and a namespace's name.

#include <string>
#include <string_view>

namespace tidemark::model {

// One of `count` processes that split a cluster by namespaces. A namespace falls to the same one as long as `count` is
// the same; with one more of them only those move that fall to it. Never to be changed: processes of two versions would
// split differently.
struct Shard {
  int index = 0;
  int count = 1;

  bool owns(std::string_view ns) const;  // "tenant/namespace"
  bool operator==(const Shard&) const = default;
};

enum class DeploymentMode {
  kCluster,           // every broker, or of all that a shard
  kSidecar,           // one broker and what it has loaded
  kSidecarCompanion,  // what no broker has loaded, and the cluster as a whole
};

struct MonitoringScope {
  DeploymentMode mode = DeploymentMode::kCluster;
  Shard shard;
  std::string broker;  // of a sidecar, "host:port"

  bool owns_namespace(std::string_view ns) const { return shard.owns(ns); }
  bool sees_loaded_topics() const { return mode != DeploymentMode::kSidecarCompanion; }
  bool discovers() const { return mode != DeploymentMode::kSidecar; }
  // Bookies, tenants' and namespaces' lists, the cluster.
  bool reports_cluster() const { return discovers() && shard.index == 0; }
  // How the brokers themselves are.
  bool reports_brokers() const { return sees_loaded_topics() && shard.index == 0; }
  bool reports_policies() const { return discovers(); }
  // Whether a topic that it does not have any more is nowhere: others may have it now.
  bool can_confirm_deletion(std::string_view topic) const;

  // What it calls its part of a namespace or of a tenant; empty: it has the whole.
  std::string part_of_namespace() const;
  std::string part_of_tenant() const;

  bool operator==(const MonitoringScope&) const = default;
};

}  // namespace tidemark::model
