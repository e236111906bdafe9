#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <map>
#include <set>
#include <string_view>
#include <utility>

#include "plan/plan.h"

namespace tidemark::cleanup {

// Decides how the cleanups of several topics may overlap. Topics are numbered from 0 in the order of the plan. A
// removal waits for the last check of its namesakes on earlier topics, because a use found there protects that name;
// see namesakes.h. It reads no clock, and is not thread-safe.
class TopicOrder {
 public:
  using Time = std::chrono::steady_clock::time_point;

  // `interval` is the time between two removals under the rate limit.
  explicit TopicOrder(Time::duration interval) : interval_(interval) {}

  // How many topics the rate limit can serve at once, without making a check wait long for its DELETE. At least 1.
  std::size_t max_topics() const;

  // `limit` is the number of requests that may be in flight. The first three removals overlap with no other topic, so
  // that a denied or refused DELETE is seen before the next one. Topics with many partitions leave room for fewer
  // others, so that their checks do not wait for each other's requests.
  bool may_start(std::size_t topic, std::size_t limit) const;
  // `removals` must outlive the call of finish().
  void start(std::size_t topic, const plan::Removals& removals);
  void finish(std::size_t topic) { running_.erase(topic); }
  // Counts a removal that has its outcome.
  void count_removal() { ++removals_; }

  // The first check of the positions and consumers begins once the earlier namesakes' checks have begun, and at the
  // pace of the rate limit. It then ends about when its DELETE may leave.
  bool may_begin_check(std::size_t topic) const;
  Time next_check() const;
  void begin_check(std::size_t topic, Time now);
  void end_check(std::size_t topic) { running_.at(topic).stage = Stage::kChecked; }

  // A check can expire and be repeated, so a name is settled on a topic only when its removal is sent or skipped.
  void settle(std::size_t topic, const plan::PlannedRemoval& removal);
  // Counts the earlier topics on which the name of `removal` is not settled. The removal may be sent if there is none.
  std::size_t count_unsettled_before(std::size_t topic, const plan::PlannedRemoval& removal) const;
  // Records for which of its removals the topic waits for earlier topics, or with nullptr that it no longer waits.
  void set_waiting(std::size_t topic, const plan::PlannedRemoval* removal) { running_.at(topic).waiting = removal; }

  // A question blocks all I/O, so it waits until the other topics have finished, have a question too, or wait for an
  // earlier topic. No topic starts until this one has finished.
  void announce_question(std::size_t topic) { running_.at(topic).has_question = true; }
  bool may_ask(std::size_t topic) const;

 private:
  enum class Stage : std::uint8_t { kPreparing, kChecking, kChecked };
  struct Topic {
    std::set<std::size_t> earlier_namesakes;  // the topics with one of its names that were running at its start
    std::set<std::pair<std::string_view, std::string_view>> names;  // those not yet settled, with their namespace
    std::size_t partitions = 1;
    Stage stage = Stage::kPreparing;
    Time check_began = {};
    bool has_question = false;
    const plan::PlannedRemoval* waiting = nullptr;
  };

  Time::duration interval_;
  std::map<std::size_t, Topic> running_;
  std::size_t next_ = 0;
  std::size_t removals_ = 0;
};

}  // namespace tidemark::cleanup
