#pragma once
// The part of a cluster that this process monitors. Work is divided by namespace name or by owning broker, so Tidemark
// instances need no coordination.

#include <string>
#include <string_view>

namespace tidemark::model {

// One of `count` processes that divide a cluster by namespace. Adding a shard moves namespaces only to the new shard.
// Do not change the hash: different versions must agree during a rolling upgrade.
struct Shard {
  int index = 0;
  int count = 1;

  // True if this shard monitors the namespace `ns`, given as "tenant/namespace".
  bool owns(std::string_view ns) const;
  bool operator==(const Shard&) const = default;
};

enum class DeploymentMode {
  kCluster,           // monitors all brokers, optionally sharded by namespace
  kSidecar,           // runs next to one broker and monitors that broker and its loaded topics
  kSidecarCompanion,  // runs alongside per-broker sidecars to cover unloaded topics and cluster-wide checks
};

struct MonitoringScope {
  DeploymentMode mode = DeploymentMode::kCluster;
  Shard shard;
  std::string broker;  // "host:port" of the monitored broker in sidecar mode

  // True unless sharding or sidecars divide the cluster among several processes.
  bool is_whole_cluster() const { return *this == MonitoringScope{}; }
  bool owns_namespace(std::string_view ns) const { return shard.owns(ns); }
  // True if this process monitors loaded topics. A sidecar companion leaves them to the per-broker sidecars.
  bool sees_loaded_topics() const { return mode != DeploymentMode::kSidecarCompanion; }
  // True if this process lists the cluster's brokers, namespaces and topics. A sidecar knows only its own broker.
  bool discovers_topology() const { return mode != DeploymentMode::kSidecar; }
  // True if this process reports on bookies and other cluster-wide objects.
  bool reports_cluster() const { return discovers_topology() && shard.index == 0; }
  // True if this process reports on broker health.
  bool reports_brokers() const { return sees_loaded_topics() && shard.index == 0; }
  // True if this process reports findings about policies. Per-broker sidecars do not.
  bool reports_policies() const { return discovers_topology(); }
  // True if this process can conclude that `topic` was deleted when it disappears. False if another Tidemark instance
  // could be monitoring the topic instead.
  bool can_confirm_deletion(std::string_view topic) const;

  // Describes the part of a namespace that this process monitors, such as "on broker-0:8080". Returns an empty string
  // if it monitors all of it.
  std::string part_of_namespace() const;

  bool operator==(const MonitoringScope&) const = default;
};

}  // namespace tidemark::model
