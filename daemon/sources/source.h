#pragma once
// A source tells a command what a daemon knows: its port, its state file or its configuration file. This file decides
// how far a command can rely on one. docs/reference/commands.md has the rules for users. Thread-safe.

#include <chrono>
#include <cstddef>
#include <memory>
#include <string>
#include <string_view>

#include "base/time.h"
#include "config/add_rules.h"
#include "history/state/daemon_profile.h"
#include "model/namespace_view.h"
#include "model/shard.h"

namespace tidemark::daemon {

// A daemon that has not polled for this long covers nothing, and its state file supplies no rules.
inline constexpr Duration kMaxSourceAge = std::chrono::days{1};

enum class ClusterMatch { kSame, kDifferent, kUnknown };

// Returns the identity, without a URL, that the brokers' settings give.
inline history::ClusterIdentity identity_of(const model::BrokerDefaults& defaults) {
  return {.url = {}, .name = defaults.cluster, .metadata_store_id = defaults.metadata_store_id};
}

// Compares the names and the metadata stores. The URLs are not compared, because a cluster has many.
ClusterMatch compare_clusters(const history::ClusterIdentity& one, const history::ClusterIdentity& other);

// True if one of the cluster URLs has all hosts of the other.
bool is_same_url(std::string_view one, std::string_view other);

struct Source {
  enum class Kind { kDaemon, kStateFile, kConfigFile };

  // True if the history counts, and the rules apply beyond what protects a subscription.
  bool is_trusted() const { return authority != config::Authority::kUnproven; }
  bool has_history() const { return kind != Kind::kConfigFile && is_trusted(); }
  // True if the source has history and settings, and its daemon has reached the cluster within kMaxSourceAge.
  bool is_current(TimeMs now) const;
  // True if the source is current, and its daemon monitors the namespace.
  bool covers(std::string_view ns, TimeMs now) const;
  model::Shard shard() const;

  Kind kind = Kind::kDaemon;
  std::string location = {};    // the daemon's URL or the file's path
  std::size_t position = 0;     // of the cluster in the daemon's configuration
  bool is_named = false;        // the user has named the location, and it can only mean this cluster
  std::string label = {};       // the cluster's name in the daemon's metrics
  TimeMs poll_ms = 0;           // the last poll in the history
  bool may_lack_polls = false;  // a state file of a daemon that runs or has crashed
  std::string damage = {};      // why a state file's latest snapshot or its rules are not used; empty if they are
  history::DaemonProfile profile = {};
  std::shared_ptr<const config::Settings> rules = nullptr;  // has one cluster; null if the source supplies none
  config::Authority authority = config::Authority::kUnproven;
};

// Returns the authority of a source that is not known to be for another cluster than `cluster`.
config::Authority authority_of(const Source& source, const history::ClusterIdentity& cluster);

}  // namespace tidemark::daemon
