#pragma once
// Chooses the network, clock and broker faults for each poll. They depend only on the seed.

#include <array>
#include <cstdint>
#include <optional>
#include <string_view>

#include "base/time.h"
#include "sim/random.h"
#include "sim/world.h"

namespace tidemark::weeks {

enum class Fault {
  kOutage,       // Tidemark is down for several polls.
  kLostPoll,     // No request gets a response.
  kBrokerError,  // One broker returns HTTP 503 for every request.
  kErrors,       // Some topic requests return HTTP 500.
  kTruncated,    // Some responses are truncated.
  kClockJump,    // Tidemark's clock is adjusted.
  kUnloadStorm,  // All topics of one broker are unloaded at once.
  kBundleMove,   // A bundle changes owner between two broker stats requests.
  kCrash,        // A broker is killed and restarts before the next poll.
};
inline constexpr std::size_t kFaults = 9;
std::string_view name_of(Fault fault);

struct InjectedFaults {
  bool outage = false;
  bool lost = false;
  std::optional<std::size_t> failing_broker;
  double errors = 0;     // Fraction of topic requests that fail.
  double truncated = 0;  // Fraction of responses that are truncated.
  bool moves_bundle = false;
  Duration skew{0};   // Tidemark's time minus the cluster's time.
  Duration phase{0};  // Delay of the poll after its scheduled time.

  bool fails_requests() const { return lost || failing_broker || errors > 0 || truncated > 0; }
};

// The probability of each fault per poll.
struct FaultRates {
  double outage = 0.0003;
  int min_outage_polls = 6;
  int max_outage_polls = 150;
  double lost_poll = 0.01;
  double broker_error = 0.005;
  double errors = 0.02;
  double truncated = 0.01;
  double clock_jump = 0.0005;
  double bundle_move = 0.01;
  double unload_storm = 0.001;
  double crash = 0.0005;
};

class FaultInjector {
 public:
  explicit FaultInjector(std::uint64_t seed, const FaultRates& rates = {});

  // Returns the faults for the next poll, and applies broker crashes and topic unloads to `world`.
  InjectedFaults next(sim::World& world);

  // Moves the bundle of a random topic to another broker.
  void move_random_bundle(sim::World& world);

  const std::array<std::int64_t, kFaults>& counts() const { return counts_; }

 private:
  bool happens(double probability, Fault fault);
  void restart_crashed(sim::World& world);

  FaultRates rates_;
  sim::Random random_;
  sim::Random moves_;
  std::array<std::int64_t, kFaults> counts_{};
  Duration skew_{0};
  int outage_polls_ = 0;  // Remaining polls of the current outage.
  std::optional<std::size_t> crashed_;
};

}  // namespace tidemark::weeks
