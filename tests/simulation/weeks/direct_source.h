#pragma once
// Builds snapshots directly from the simulator's state, without JSON or Inventory. This is much faster and tests
// detection on its own. It imitates Inventory's refresh intervals.

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "sim/random.h"
#include "sim/world.h"
#include "snapshot_source.h"

namespace tidemark::weeks {

class DirectSource final : public SnapshotSource {
 public:
  // `world` must outlive the source. Each poll modifies the topics of earlier snapshots in place.
  DirectSource(sim::World& world, Duration interval);
  std::shared_ptr<const testing::Poll> poll(TimeMs at, const InjectedFaults& injected,
                                            FaultInjector& injector) override;

  // Returns the number of simulated topic requests that failed.
  std::int64_t failed_requests() const { return failed_requests_; }

 private:
  struct TrackedTopic {
    std::shared_ptr<model::TopicView> view;
    TimeMs loaded_ms = 0;     // Topic load time as of the last broker stats.
    TimeMs inspected_ms = 0;  // Time of the last inspection, or 0 if the topic needs a new one.
    TimeMs info_ms = 0;       // Time of the last internal-info request.
    Duration refresh_interval{0};
    std::optional<TimeMs> missing_since;
  };
  struct Broker {
    bool has_stats = false;  // Whether the broker returned stats in this poll.
    int backoff_polls = 0;
    std::int64_t topics = 0;
    std::int64_t reloaded = 0;
  };

  void update_brokers(const InjectedFaults& injected);
  void update_topic(const sim::Topic& topic, TrackedTopic& tracked, Broker& broker);
  bool update_cursor(const sim::Topic& topic, const sim::SimSubscription& subscription, model::TopicView& view,
                     bool reloaded) const;
  void inspect(const sim::Topic& topic, TrackedTopic& tracked);
  void read_positions(const sim::Topic& topic, TrackedTopic& tracked);
  void read_stats(const sim::Topic& topic, model::TopicView& view) const;
  void read_stored(const sim::Topic& topic, TrackedTopic& tracked) const;
  void update_missing_topic(const sim::Topic& topic, TrackedTopic& tracked);
  bool request_fails();

  sim::World& world_;
  Duration interval_;
  sim::Random random_;
  InjectedFaults injected_;
  TimeMs now_ = 0;  // Poll time on Tidemark's skewed clock.
  TimeMs reached_ms_ = 0;
  bool conclusive_ = false;
  std::vector<Broker> brokers_;
  std::vector<TrackedTopic> topics_;  // In the order of World::topics().
  std::map<std::string, model::NamespaceView> namespaces_;
  std::size_t audit_ = 0;
  std::int64_t failed_requests_ = 0;
};

}  // namespace tidemark::weeks
