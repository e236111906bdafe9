#pragma once
// Passes hand-written topic views to a history::History or to the detector, in place of an inventory.

#include <cstddef>
#include <stdexcept>
#include <string_view>
#include <unordered_set>
#include <utility>
#include <vector>

#include "history/history.h"
#include "support/poll.h"

namespace tidemark::testing {

// Its records have no broker stats, so every poll evaluates every topic.
class TopicList final : public topics::TopicSource {
 public:
  // Adds the records of `topics` to `table` and erases all others, as an inventory does. So no inventory may use
  // `table`. Both arguments must outlive the list.
  TopicList(const model::TopicViewList& topics, topics::TopicTable& table) : topics_(topics) {
    std::unordered_set<std::string_view> names;
    for (const auto& topic : topics) {
      topics::TopicRecord* found = table.find(topic->name);
      if (found == nullptr) found = &table.add(topic->name);
      records_.push_back(found);
      names.insert(topic->name);
    }
    table.erase_if([&](const topics::TopicRecord& known) { return !names.contains(known.name); });
  }

  std::size_t size() const override { return topics_.size(); }
  topics::TopicRecord& record(std::size_t index) override { return *records_[index]; }
  void take_view(std::size_t index, model::TopicView& view) override { view = *topics_[index]; }
  void peek_view(std::size_t index, model::TopicView& view) override { view = *topics_[index]; }

 private:
  const model::TopicViewList& topics_;
  std::vector<topics::TopicRecord*> records_;  // one for each of `topics_`
};

// Updates a history from one poll without the detector. The constructor arguments must outlive the walk.
class HistoryWalk {
 public:
  HistoryWalk(history::History& history, const Poll& poll)
      : table_(history.table()), topics_(poll.topics, table_), updater_(history, poll, topics_) {}
  ~HistoryWalk() { store(); }

  // Returns the updated history of `topic`. The next call or the destructor stores it, with the caller's changes.
  // Throws std::logic_error if the poll has no topic of that name.
  history::History::OpenTopic observe(const model::TopicView& topic) {
    store();
    current_ = table_.find(topic.name);
    if (current_ == nullptr) throw std::logic_error("the poll lacks the topic " + topic.name);
    return updater_.observe(*current_, topic);
  }

 private:
  void store() {
    if (current_ != nullptr) updater_.store(*std::exchange(current_, nullptr));
  }

  topics::TopicTable& table_;
  TopicList topics_;
  history::History::PollUpdater updater_;
  topics::TopicRecord* current_ = nullptr;
};

inline HistoryWalk start_walk(history::History& history, const Poll& poll) { return HistoryWalk(history, poll); }

// Adds every topic of `poll` to `history`.
inline void observe_poll(history::History& history, const Poll& poll) {
  HistoryWalk walk(history, poll);
  for (const auto& topic : poll.topics) walk.observe(*topic);
}

}  // namespace tidemark::testing
