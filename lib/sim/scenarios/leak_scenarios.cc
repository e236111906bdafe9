// Subscription leaks: a load test that creates many subscriptions at once, and a job that creates one per run. Each has
// a counterpart that unsubscribes correctly.
#include <string>
#include <utility>

#include "sim/scenarios/scenario_builder.h"

namespace tidemark::sim {
namespace {

using std::chrono::hours;
using std::chrono::minutes;

constexpr int kClients = 8;

class LeakScenarios : private ScenarioBuilder {
 public:
  explicit LeakScenarios(World& world) : ScenarioBuilder(world, mix(world.seed() + 2)) {}

  void build() {
    for (const bool clean : {false, true}) {
      burst(clean);
      per_run(clean);
    }
  }

 private:
  void burst(bool clean) {
    const auto name = busy_topic("shop/loadtest", clean ? "checkout-clean-0" : "checkout-0", random_rate(5, 20));
    const std::string run = "load-test-" + random_.letters(10, kPodLetters) + '-';
    const OneShotPlan plan{.at = day(12), .unsubscribes = clean};
    for (int client = 0; client < kClients; ++client) {
      add(one_shot_consumer({name, run + random_.letters(5, kPodLetters), clean ? "burst_clean" : "burst"}, plan,
                            random_.next()));
    }
  }

  void per_run(bool clean) {
    const auto name = busy_topic("analytics/reports", clean ? "sales-clean-0" : "sales-0", random_rate(2, 10));
    const OneShotPlan plan{.at = day(1),
                           .duration = minutes{20},
                           .entries_per_minute = 0,
                           .unsubscribes = clean,
                           .repeat_every = hours{24}};
    add(one_shot_consumer({name, "report", clean ? "per_run_clean" : "per_run"}, plan, random_.next()));
  }
};

}  // namespace

void add_leak_scenarios(World& world) { LeakScenarios(world).build(); }

}  // namespace tidemark::sim
