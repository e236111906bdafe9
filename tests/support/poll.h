#pragma once
// A poll with all of its topics in memory. Functions that need another module are templates, so that this header
// depends only on lib/model.

#include <algorithm>
#include <cstddef>
#include <memory>
#include <optional>
#include <string_view>

#include "model/snapshot.h"
#include "model/topic_view.h"

namespace tidemark::testing {

struct Poll : model::Snapshot {
  // Returns the snapshot with the protection marks of `topics`.
  model::Snapshot with_marks() const {
    model::Snapshot snapshot = *this;
    if (has_marks) return snapshot;
    for (const auto& topic : topics) snapshot.protection_marks.add(*topic);
    return snapshot;
  }

  model::TopicViewList topics;
  bool has_marks = false;  // true if an inventory has collected `protection_marks`
};

// Sorts the topics and their cursors by name, as an inventory does.
inline model::TopicViewList sorted(model::TopicViewList topics) {
  for (auto& topic : topics) {
    if (std::ranges::is_sorted(topic->cursors, {}, &model::CursorView::name)) continue;
    auto copy = std::make_shared<model::TopicView>(*topic);
    std::ranges::stable_sort(copy->cursors, {}, &model::CursorView::name);
    topic = copy;
  }
  if (!std::ranges::is_sorted(topics, {}, &model::TopicView::name))
    std::ranges::sort(topics, {}, &model::TopicView::name);
  return topics;
}

// Returns a topic of a poll whose topics are sorted, or nullptr.
inline const model::TopicView* find_topic(const Poll& poll, std::string_view name) {
  const auto found = std::ranges::lower_bound(poll.topics, name, std::less<>{}, &model::TopicView::name);
  return found != poll.topics.end() && (*found)->name == name ? found->get() : nullptr;
}

// Removes the next metadata request of an inventory::Inventory from the first queue that has one.
template <class Inventory>
auto next_metadata_request(Inventory& inventory) {
  auto requests = inventory.scheduler().next_metadata_requests(inventory.options().seed);
  for (const auto& broker : inventory.scheduler().direct_brokers()) {
    if (requests.empty()) requests = inventory.scheduler().next_metadata_requests(broker);
  }
  return requests.empty() ? std::nullopt : std::optional(requests.front());
}

// Returns the views of all topics; see topics::TopicSource::take_view().
template <class TopicSource>
model::TopicViewList take_views(TopicSource& topics) {
  model::TopicViewList views;
  for (std::size_t i = 0; i < topics.size(); ++i) {
    const auto view = std::make_shared<model::TopicView>();
    topics.take_view(i, *view);
    views.push_back(view);
  }
  return views;
}

// Ends the poll of an inventory::Inventory and builds the views of all topics.
template <class Inventory>
std::shared_ptr<const Poll> end_poll(Inventory& inventory) {
  auto poll = std::make_shared<Poll>(Poll{*inventory.end_poll(), {}, true});
  poll->topics = take_views(inventory.topics());
  return poll;
}

}  // namespace tidemark::testing
