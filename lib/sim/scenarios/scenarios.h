#pragma once
// Selects the workloads of a simulated cluster. Each count is a number of topics. The defaults give a mostly healthy
// cluster with a few abandoned subscriptions.

#include <cstdint>
#include <functional>

#include "base/time.h"
#include "sim/world.h"

namespace tidemark::sim {

struct Scenarios {
  int healthy_topics = 24;  // Topics with one to three active subscriptions.
  int partitioned = 1;      // Healthy topics with three partitions.
  int pod_deployments = 2;  // Deployments that leak one subscription per pod.
  int spark_alive = 2;      // Spark jobs that commit by resetting the cursor and never connect a consumer.
  int spark_dead = 2;       // Spark jobs that stop after several weeks and abandon their subscription.
  int tests = 3;            // Test subscriptions that are used once.
  int nightly = 4;          // Batch jobs that run every night.
  // The number of batch jobs that run once a week.
  int weekly = 1;
  int nightly_ended = 1;  // Nightly jobs that are eventually switched off.
  int ttl = 2;            // Abandoned subscriptions whose backlog expires by TTL.
  int readers = 2;        // Number of topics with a reader (a non-durable subscription).
  int delayed = 1;        // Connected consumers of delayed messages.
  int archives = 4;       // Unloaded topics with an abandoned subscription.
  int unused = 2;         // Abandoned subscriptions without a backlog.
  int ci_jobs = 2;        // Jobs that create and delete a subscription every day.

  bool enabled = true;  // If false, the cluster has only the topics and clients of `add_more`.

  Duration restart_every{std::chrono::hours{24 * 30}};  // Rolling broker restart interval; 0 disables it.
  Duration unload_every{std::chrono::hours{24 * 9}};    // Bundle unload interval; 0 disables it.
  std::function<void(World&)> add_more = {};            // Adds further workloads.

  static Scenarios none() { return {.enabled = false}; }
};

struct ClusterOptions {
  WorldOptions world;
  Scenarios scenarios;
};

// Creates the topics and clients. Call once on an empty world.
void add_scenarios(World& world, const Scenarios& scenarios);

}  // namespace tidemark::sim
