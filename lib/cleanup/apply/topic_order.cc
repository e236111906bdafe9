#include "cleanup/apply/topic_order.h"

#include <algorithm>
#include <ranges>
#include <string_view>
#include <utility>

#include "cleanup/admin_api.h"

namespace tidemark::cleanup {
namespace {

std::pair<std::string_view, std::string_view> name_in_namespace(const plan::PlannedRemoval& removal) {
  return {two_part_namespace_of(removal.topic), removal.subscription};
}

}  // namespace

std::size_t TopicOrder::max_topics() const {
  constexpr std::chrono::milliseconds kMaxWaitForRate{200};
  if (interval_ <= Time::duration::zero()) return kTopicsAtOnce;
  return std::clamp<std::size_t>(static_cast<std::size_t>(kMaxWaitForRate / interval_), 1, kTopicsAtOnce);
}

bool TopicOrder::may_start(std::size_t topic, std::size_t limit) const {
  constexpr std::size_t kSingleRemovals = 3;
  constexpr std::size_t kTopicsPerRemoval = 4;
  constexpr std::size_t kPartitionsPerRequest = 3;
  if (topic != next_) return false;
  if (running_.empty()) return true;
  if (removals_ < kSingleRemovals || std::ranges::any_of(std::views::values(running_), &Topic::has_question))
    return false;
  std::size_t partitions = 0;
  for (const Topic& running : std::views::values(running_)) partitions += running.partitions;
  if (partitions >= kPartitionsPerRequest * limit) return false;
  return running_.size() < std::min({limit, max_topics(), kTopicsPerRemoval * (removals_ - kSingleRemovals + 1)});
}

void TopicOrder::start(std::size_t topic, const plan::Removals& removals) {
  Topic started;
  for (const plan::PlannedRemoval* removal : removals) {
    started.names.insert(name_in_namespace(*removal));
    started.partitions = std::max(started.partitions, removal->cursors.size());
  }
  const auto is_shared = [&](const auto& name) { return started.names.contains(name); };
  for (const auto& [index, earlier] : running_) {
    if (std::ranges::any_of(earlier.names, is_shared)) started.earlier_namesakes.insert(index);
  }
  running_.emplace(topic, std::move(started));
  next_ = topic + 1;
}

TopicOrder::Time TopicOrder::next_check() const {
  Time next;
  for (const Topic& topic : std::views::values(running_)) {
    if (topic.stage == Stage::kChecking) next = std::max(next, topic.check_began + interval_);
  }
  return next;
}

void TopicOrder::begin_check(std::size_t topic, Time now) {
  running_.at(topic).stage = Stage::kChecking;
  running_.at(topic).check_began = now;
}

bool TopicOrder::may_ask(std::size_t topic) const {
  return running_.begin()->first == topic && std::ranges::all_of(running_, [&](const auto& entry) {
           const auto& [number, other] = entry;
           return other.has_question ||
                  (other.waiting != nullptr && count_unsettled_before(number, *other.waiting) > 0);
         });
}

void TopicOrder::settle(std::size_t topic, const plan::PlannedRemoval& removal) {
  running_.at(topic).names.erase(name_in_namespace(removal));
}

std::size_t TopicOrder::count_unsettled_before(std::size_t topic, const plan::PlannedRemoval& removal) const {
  const auto name = name_in_namespace(removal);
  const auto has_name = [&](const auto& earlier) { return earlier.second.names.contains(name); };
  return static_cast<std::size_t>(std::count_if(running_.begin(), running_.find(topic), has_name));
}

bool TopicOrder::may_begin_check(std::size_t topic) const {
  return std::ranges::none_of(running_.at(topic).earlier_namesakes, [&](std::size_t earlier) {
    const auto found = running_.find(earlier);
    return found != running_.end() && found->second.stage == Stage::kPreparing;
  });
}

}  // namespace tidemark::cleanup
