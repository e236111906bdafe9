#include "cleanup/apply/observations.h"

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "model/names.h"

namespace tidemark::cleanup {

void Observations::read_topic(ClusterReader& cluster, const plan::Removals& removals) {
  ObservedTopic& observed = topics_[removals.front()->topic];
  const std::size_t known = observed.removals.size();
  observed.removals.insert(removals.begin(), removals.end());
  if (observed.removals.size() == known) return;
  observed.topic.reset();
  observed.error.reset();
  observed.function_errors.clear();

  const plan::Removals all(observed.removals.begin(), observed.removals.end());
  Result<LiveTopic> read = LiveTopic::read(cluster, all);
  if (!read) {
    observed.error = read.error();
    return;
  }
  LiveTopic& topic = observed.topic.emplace(std::move(*read));
  bool has_subscription = false;
  for (const plan::PlannedRemoval* removal : all) {
    if (!topic.has_subscription(*removal)) continue;
    has_subscription = true;
    if (const Result<void> checked = topic.check_functions(removal->subscription); !checked)
      observed.function_errors.emplace(removal->subscription, checked.error());
  }
  if (!has_subscription) return;

  // LiveTopic::read() has already read all of a scalable topic.
  std::vector<std::string> loaded;
  if (!model::is_scalable(topic.name())) loaded = topic.loaded_partitions();
  Result<void> result = topic.refresh_cursors(loaded);
  if (result) {
    namesakes_.observe(topic);
    namesakes_.count_as_read(topic.name(), observed.removals);
    result = topic.sample(loaded);
  }
  if (!result) observed.error = result.error();
}

}  // namespace tidemark::cleanup
