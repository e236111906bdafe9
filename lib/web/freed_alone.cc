#include "web/freed_alone.h"

#include <cstdint>
#include <optional>
#include <string_view>

#include "model/finding.h"
#include "model/results/evaluation.h"
#include "model/results/subscription.h"
#include "model/results/topic.h"
#include "model/results/totals.h"

namespace tidemark::web {

std::optional<std::int64_t> bytes_freed_alone(const results::Evaluation& evaluation,
                                              const results::Subscription& subscription) {
  if (!results::lacks_consumer(subscription) || !subscription.reclaimable_bytes) return std::nullopt;
  if (!subscription.tie) return subscription.reclaimable_bytes.get();
  std::int64_t bytes = 0;
  if (subscription.partitions.count == 1) return bytes;
  for (const std::string_view name : evaluation.partitions_of(subscription.topic)) {
    const results::TopicPtr partition = evaluation.find_topic(name);
    const model::CursorVerdict* cursor = partition->find(subscription.cursor);
    if (cursor != nullptr && !cursor->tie) bytes += cursor->reclaimable_bytes.value_or(0);
  }
  return bytes;
}

}  // namespace tidemark::web
