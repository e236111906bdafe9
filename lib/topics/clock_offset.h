#pragma once
// Measures how far each broker's clock is ahead of the local clock, from HTTP Date headers. Changes within the
// measurement error are ignored, so that corrected timestamps stay stable.

#include <functional>
#include <map>
#include <optional>
#include <string>
#include <utility>

#include "base/time.h"
#include "model/topic_view.h"

namespace tidemark::topics {

class ClockOffset {
 public:
  // Adds a Date header. The broker generated it between the local times `sent` and `received`.
  void add_sample(const std::string& broker, TimeMs date, TimeMs sent, TimeMs received);
  bool has_measured_offset() const { return !offset_by_broker_.empty(); }
  // Whether any clock offset changed since the last call.
  bool take_changed_flag() { return std::exchange(changed_, false); }

  // Drops the brokers for which `keep` returns false.
  void retain(const std::function<bool(const std::string& broker)>& keep) {
    if (std::erase_if(offset_by_broker_, [&](const auto& item) { return !keep(item.first); }) > 0) changed_ = true;
  }

  // The median clock offset of all brokers.
  Duration median_offset() const;
  // The clock offset of one broker, or the median if that broker has not been measured.
  Duration broker_offset(const std::string& broker) const;

 private:
  std::map<std::string, Duration> offset_by_broker_;
  bool changed_ = false;
};

// Converts a topic's timestamps from the broker's clock to the local clock by subtracting `offset`.
void to_local_time(model::TopicView& view, Duration offset);

}  // namespace tidemark::topics
