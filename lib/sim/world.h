#pragma once
// The state of a simulated cluster: namespaces, topics, brokers, bookies and clients. Time advances in fixed steps, so
// results do not depend on how often advance_to() is called. Not thread-safe.

#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <queue>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/time.h"
#include "sim/broker/bookies.h"
#include "sim/broker/broker.h"
#include "sim/broker/broker_settings.h"
#include "sim/broker/topic.h"
#include "sim/clients/client.h"

namespace tidemark::sim {

struct WorldOptions {
  std::uint64_t seed = 1;
  TimeMs start_ms = 0;
  // The simulated time that passes in one simulation step.
  Duration step{std::chrono::minutes{1}};
  BrokerSettings settings;
  int brokers = 2;
  std::vector<BookieOptions> bookies{3};
  BookieSettings bookie_settings;
  bool stripes_ledgers = false;          // If true, each ledger is spread over all writable bookies.
  std::int64_t entry_header_bytes = 40;  // see Storage::entry_header_bytes
  // Caches broker stats for one stats period, like a real broker. Turn it off to speed up runs that send no requests.
  bool cache_broker_stats = true;
};

// The whole state of a simulated Pulsar cluster and its clients.
class World {
 public:
  explicit World(const WorldOptions& options);
  World(const World&) = delete;
  World& operator=(const World&) = delete;

  TimeMs now() const { return now_; }
  std::uint64_t seed() const { return options_.seed; }
  const BrokerSettings& settings() const { return options_.settings; }
  Duration step_length() const { return options_.step; }

  void advance_to(TimeMs now);

  // Returns the policies of "tenant/namespace", creating the namespace if needed.
  NamespacePolicies& ns(const std::string& name) { return namespaces_[name]; }
  const std::map<std::string, NamespacePolicies>& namespaces() const { return namespaces_; }

  Topic& create_topic(const std::string& name);
  // Creates a partitioned topic and its partitions.
  void create_partitioned(const std::string& parent, int partitions);
  void delete_topic(const std::string& name);
  Topic* find(std::string_view name) const;
  std::vector<const Topic*> topics() const;  // Returns all topics, sorted by name.
  // Returns the number of partitions of each partitioned topic, by topic name.
  const std::map<std::string, int>& partitioned() const { return partition_counts_; }
  EffectivePolicies effective_topic_policies(const Topic& topic) const;

  // Returns the timestamp to use for an operation on `topic` now. It is up to a quarter of a simulation step before
  // now(), by a different amount for each topic, so that topics do not all share the same timestamps.
  TimeMs operation_time(const Topic& topic) const;

  std::vector<SimBroker>& brokers() { return brokers_; }
  const std::vector<SimBroker>& brokers() const { return brokers_; }
  // Returns the index in brokers() of the broker that owns the topic's bundle.
  std::size_t owner_of(const Topic& topic);
  void stop_broker(std::size_t broker, bool graceful = true);
  void start_broker(std::size_t broker);
  void unload(Topic& topic);
  // Deletes a subscription and the ledgers that only it needed, without waiting for the next simulation step.
  void unsubscribe_and_trim(Topic& topic, std::string_view subscription);
  // Unloads all topics in the bundle that contains `topic`, and assigns the bundle to `broker`.
  void move_bundle(const Topic& topic, std::size_t broker);
  // Returns the body of the broker's /admin/v2/broker-stats/topics response.
  std::string broker_stats(std::size_t broker);

  // Loads a topic as the side effect of a GET request and counts the load.
  void load_for_get(Topic& topic, TimeMs now);
  // Returns how many GET requests have loaded an unloaded topic.
  std::int64_t loads_by_get() const { return loads_by_get_; }
  // Returns how many GET requests loaded a topic that had been unloaded for more than one stats period. These loads
  // were avoidable, because the broker stats no longer listed the topic.
  std::int64_t avoidable_topic_loads() const { return avoidable_topic_loads_; }

  Bookies& bookies() { return bookies_; }
  const Bookies& bookies() const { return bookies_; }
  const Storage& storage() const { return storage_; }

  void add_client(Client client);

  // Returns the record of a subscription's true state, creating it if needed. Simulated clients keep it up to date.
  GroundTruth& find_or_add_ground_truth(const std::string& topic, const std::string& name) {
    return ground_truths_[{topic, name}];
  }
  // Returns the true state of every subscription, including deleted ones, keyed by topic and subscription name.
  const std::map<std::pair<std::string, std::string>, GroundTruth>& ground_truths() const { return ground_truths_; }

 private:
  // A simulated topic, with its namespace's policies and the time up to which it has been simulated.
  struct TopicSlot {
    std::unique_ptr<Topic> topic;
    const NamespacePolicies* policies = nullptr;
    TimeMs simulated_until_ms = 0;  // When the topic was last simulated or loaded.
  };
  struct ScheduledClientRun {
    TimeMs at;
    std::size_t client;
    bool operator>(const ScheduledClientRun& other) const {
      return at != other.at ? at > other.at : client > other.client;
    }
  };

  void step();
  void run_due_clients();
  void step_topic(TopicSlot& slot, double daily_traffic_level);
  // Like operation_time(const Topic&): returns the timestamp to use for an operation on the slot's topic now.
  TimeMs operation_time(const TopicSlot& slot) const;
  void cache_stats(std::size_t broker, TimeMs refreshed_ms);
  // Caches the stats of each broker whose last refresh up to `target` is just before the step at time `before`.
  void cache_stats_before_step(TimeMs target, TimeMs before);
  void cache_current_stats();

  WorldOptions options_;
  TimeMs now_;
  TimeMs last_step_ms_;
  Storage storage_;
  std::map<std::string, NamespacePolicies> namespaces_;
  std::map<std::string, TopicSlot, std::less<>> topics_;
  std::map<std::string, int> partition_counts_;
  std::vector<SimBroker> brokers_;
  BundleOwnership ownership_;
  Bookies bookies_;
  // A deque is used so that a running client callback can add a client without invalidating itself.
  std::deque<Client> clients_;
  std::priority_queue<ScheduledClientRun, std::vector<ScheduledClientRun>, std::greater<>> scheduled_runs_;
  std::map<std::pair<std::string, std::string>, GroundTruth> ground_truths_;
  std::int64_t loads_by_get_ = 0;
  std::int64_t avoidable_topic_loads_ = 0;
};

}  // namespace tidemark::sim
