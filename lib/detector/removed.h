#pragma once
// Lists the deleted cursors, and counts the removals of abandoned, unused or suspect subscriptions. The caller must
// have exclusive access to the history.

#include <map>
#include <set>
#include <string>
#include <string_view>

#include "base/time.h"
#include "history/history.h"
#include "history/removal_log.h"
#include "history/topic/topic.h"
#include "model/results/evaluation.h"
#include "model/results/topic.h"
#include "model/snapshot.h"

namespace tidemark::detector {

// Saves what RemovalFinder needs to know about a topic's cursors once they are gone. By then, the broker may have
// deleted their ledgers, or the whole topic.
void prepare_for_removals(const results::Topic& topic, const history::History::OpenTopic& unpacked);

// Finds the removals of one poll. The constructor arguments must outlive it.
class RemovalFinder {
 public:
  RemovalFinder(const model::Snapshot& snapshot, history::History& history, results::Evaluation& out)
      : snapshot_(snapshot), history_(history), out_(out) {}

  // Call it for each topic that is evaluated, before prepare_for_removals() replaces the sizes of the last poll.
  void add_topic(std::string_view topic, const history::Topic& topic_history);
  // Call it once the evaluation has all topics. Adds the deleted topics, and completes the evaluation's removals.
  void finish() &&;

 private:
  // A deleted subscription, merged over the partitions on which it was abandoned, unused or suspect.
  struct Leftover {
    model::RemovedCursor cursor;
    std::string owner;
  };
  // The deleted cursors of a topic and its partitions.
  struct Deleted {
    std::map<std::string, Leftover> leftovers;  // by name; also those of earlier polls
    std::set<std::string> in_this_poll;
  };

  void add_missing_topic(std::string_view topic, history::Topic& topic_history);
  void count_freed_bytes(const history::Topic& topic_history);
  // Counts the subscriptions whose last cursor was deleted in this poll, and appends them to `removed`.
  void count_subscriptions(const std::string& topic, Deleted& deleted, history::RemovalLog::Subscriptions& removed);

  const model::Snapshot& snapshot_;
  history::History& history_;
  results::Evaluation& out_;
  std::map<std::string, Deleted> deleted_;  // by the topic's name without a partition
};

}  // namespace tidemark::detector
