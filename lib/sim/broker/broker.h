#pragma once
// Simulated broker processes, their cached broker stats, and the assignment of namespace bundles to brokers.

#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "base/time.h"
#include "sim/broker/broker_settings.h"

namespace tidemark::sim {

// Returns the bundle that contains `topic`, such as "0x40000000_0x80000000", given `bundles` equal hash ranges.
// Pulsar hashes the name with CRC-32.
std::string compute_topic_bundle(std::string_view topic, int bundles);

class SimBroker {
 public:
  SimBroker(std::string address, TimeMs started_ms) : address_(std::move(address)), started_ms_(started_ms) {}

  const std::string& address() const { return address_; }  // Returns "host:port".
  void set_address(std::string address) { address_ = std::move(address); }
  bool up() const { return up_; }
  // True if the broker accepts requests but never responds, as during a long GC pause.
  bool hangs() const { return hangs_; }
  void set_hanging(bool hangs) { hangs_ = hangs; }
  TimeMs started_ms() const { return started_ms_; }
  void stop() { up_ = false; }
  void start(TimeMs now) {
    up_ = true;
    started_ms_ = now;
    cached_stats = {};
  }

  // Returns the time of the last broker stats refresh, or 0 before the first refresh.
  TimeMs last_stats_refresh(const BrokerSettings& settings, TimeMs now) const;

  // The broker stats response, which the broker caches between refreshes.
  struct CachedStats {
    std::string response;
    TimeMs refreshed_ms = 0;
  };
  CachedStats cached_stats;

 private:
  std::string address_;
  TimeMs started_ms_;
  bool up_ = true;
  bool hangs_ = false;
};

// Maps bundles to brokers. The first lookup of an unowned bundle assigns it to a running broker by hash.
class BundleOwnership {
 public:
  std::size_t owner_of(const std::string& ns, const std::string& bundle, const std::vector<SimBroker>& brokers);
  void assign(const std::string& ns, const std::string& bundle, std::size_t broker) { owners_[{ns, bundle}] = broker; }
  // Makes all bundles of `broker` unowned.
  void drop_broker(std::size_t broker);

 private:
  std::map<std::pair<std::string, std::string>, std::size_t> owners_;
};

}  // namespace tidemark::sim
