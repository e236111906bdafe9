#pragma once
// Factories for simulated clients. Pass the result to World::add_client(). A client records the true state of its
// subscriptions in GroundTruth, and stops if its topic is deleted. `seed` determines its generated names and jitter.

#include "sim/broker/subscription.h"
#include "sim/clients/client.h"

namespace tidemark::sim {

struct SubscriptionSpec {
  std::string topic;
  std::string subscription = {};
  std::string scenario = {};  // Label of the simulated workload that uses the subscription.
  SubscriptionType type = SubscriptionType::kExclusive;
  std::string team = {};  // The "team" metadata of the subscription's consumers; empty for none.
};

// When and how a one_shot_consumer() uses its subscription.
struct OneShotSchedule {
  TimeMs at = 0;  // When the consumer first connects.
  // How long the consumer stays connected.
  Duration duration{std::chrono::minutes{10}};
  std::int64_t entries_per_minute = 5;  // The consumer's acknowledgment rate; 0 means unlimited.
  bool unsubscribes = false;
  // If set, the consumer returns at this interval, with a new subscription each time.
  std::optional<Duration> repeat_every = {};
};

// Runs `action` once at the given time.
Client run_once(TimeMs at, const std::function<void(World&)>& action);

// A service that is always connected except during short restarts. If `durable` is false, it is a reader whose
// subscription gets a new random suffix on every connection.
Client steady_service(const SubscriptionSpec& spec, int consumers, Duration restart_every, std::uint64_t seed,
                      bool durable);

// A Kubernetes Deployment with one subscription per pod. Each rollout abandons the subscriptions of the old pods.
Client pod_deployment(const std::string& topic, const std::string& app, int replicas, Duration deploy_every,
                      std::uint64_t seed);

// Simulates a Spark or Flink job that connects no consumer and saves its progress by resetting the cursor. The job ends
// at the time `stops`.
Client cursor_resetting_job(const SubscriptionSpec& spec, Duration every, OptionalTime stops, std::uint64_t seed);

// A batch job that connects for `duration` once per period and consumes the backlog, until the time `stops`.
Client periodic_job(const SubscriptionSpec& spec, Duration period, Duration offset, Duration duration,
                    OptionalTime stops, std::uint64_t seed);

// A consumer that subscribes, reads for a while and never uses that subscription again.
Client one_shot_consumer(const SubscriptionSpec& spec, const OneShotSchedule& plan, std::uint64_t seed);

// Removes the topic's publishers at time `at`, and optionally unloads the topic later.
Client stop_publishers(const std::string& topic, TimeMs at, std::optional<Duration> unload_after);

// Performs rolling broker restarts and unloads random bundles. An interval of 0 disables that operation.
Client cluster_operator(Duration restart_every, Duration unload_every, std::uint64_t seed);

}  // namespace tidemark::sim
