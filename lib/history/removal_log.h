#pragma once
// What Tidemark remembers about the abandoned, unused or suspect subscriptions that were removed. It outlasts the
// history of their cursors and topics, and its size is bounded. Not thread-safe, but copies are independent.

#include <chrono>
#include <cstddef>
#include <memory>
#include <string>
#include <vector>

#include "base/time.h"
#include "model/finding.h"
#include "model/results/removals.h"

namespace tidemark::history {

class RemovalLog {
 public:
  using Subscriptions = std::vector<model::RemovedCursor>;

  // Clients can set any owner name.
  static constexpr std::size_t kMaxOwners = 1000;
  // The owner of a monthly job learns of a removal at the job's next run.
  static constexpr Duration kRememberFor = std::chrono::days{35};
  // Enough for about 20,000 subscriptions with usual names.
  static constexpr std::size_t kMaxBytes = 5'000'000;

  const results::Removals& totals() const { return totals_; }
  // One entry for each remembered subscription, oldest first. Never null. The list never changes, so it can be shared.
  const std::shared_ptr<const Subscriptions>& subscriptions() const { return subscriptions_; }

  // Sets the start of the totals, unless they have one.
  void start(TimeMs now);
  void count(const std::string& owner, const results::RemovalCount& count);
  // Adds subscriptions in any order. Forgets the oldest ones that exceed kMaxBytes.
  void remember(Subscriptions removed);
  // Forgets the subscriptions that were removed kRememberFor or longer before `now`.
  void forget_expired(TimeMs now);
  // Adds `by` to all times.
  void shift(Duration by);

 private:
  results::Removals totals_;
  std::shared_ptr<const Subscriptions> subscriptions_ = std::make_shared<const Subscriptions>();
};

}  // namespace tidemark::history
