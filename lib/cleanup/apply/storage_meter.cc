#include "cleanup/apply/storage_meter.h"

#include <algorithm>

#include "pulsar/retention/view.h"
#include "pulsar/topic_stats.h"

namespace tidemark::cleanup {
namespace {

// Returns the closed ledgers that only `subscriptions` need, so that no cursor pins them after the removal.
std::vector<model::Ledger> released_ledgers(const model::Snapshot& snapshot, const model::TopicView& view,
                                            const std::set<std::string_view>& subscriptions) {
  retention::Topic topic;
  topic.behavior = retention::trim_behavior_for_version(snapshot.version);
  std::vector<std::size_t> cursor_of;
  if (!retention::fill_trim_inputs(snapshot, view, topic, cursor_of)) return {};
  std::vector<std::size_t> removed;
  for (std::size_t i = 0; i < cursor_of.size(); ++i) {
    if (subscriptions.contains(view.cursors[cursor_of[i]].name)) removed.push_back(i);
  }
  const auto from = retention::oldest_needed_ledger(topic);
  const auto to = retention::first_needed_ledger_without(topic, removed);
  auto ledgers = view.ledgers.list();
  ledgers.pop_back();
  std::erase_if(ledgers, [&](const auto& ledger) { return ledger.id < from || ledger.id >= to; });
  return ledgers;
}

}  // namespace

void StorageMeter::add(const model::Snapshot& before, const model::TopicView& topic,
                       const std::set<std::string_view>& subscriptions, const model::FreedStorage& frees) {
  auto& known = topics_[topic.name];
  known.predicted += frees;
  if (topic.scalable && !known.size_before) known.size_before = topic.total_bytes;
  for (const auto& ledger : released_ledgers(before, topic, subscriptions)) known.released[ledger.id] = ledger;
}

bool StorageMeter::measure(ClusterReader& cluster) {
  bool complete = true;
  for (auto& [name, topic] : topics_) {
    if (topic.size_before) {
      const auto stats = cluster.api().read(pulsar::stats_path(name), pulsar::decode_topic_stats);
      topic.freed = stats ? model::FreedStorage{std::max<std::int64_t>(0, *topic.size_before - stats->storage_bytes)}
                          : model::kUnknownSize;
      if (topic.freed.bytes >= topic.predicted.bytes) topic.size_before.reset();
      complete = complete && !topic.size_before;
    }
    if (topic.released.empty()) continue;
    const auto stored = cluster.read_topic_metadata(name);
    topic.freed = stored ? model::FreedStorage{} : model::kUnknownSize;
    if (stored) {
      const auto remaining = *stored ? model::Ledgers((*stored)->ledgers) : model::Ledgers();
      for (const auto& [id, ledger] : topic.released) {
        const auto bytes = ledger.bytes.value_or(0);
        if (remaining.find(id) == nullptr) topic.freed += {bytes, ledger.offloaded ? bytes : 0, true};
      }
    }
    if (topic.freed.bytes >= topic.predicted.bytes) topic.released.clear();
    complete = complete && topic.released.empty();
  }
  return complete;
}

model::FreedStorage StorageMeter::predicted() const {
  model::FreedStorage total;
  for (const auto& [name, topic] : topics_) total += topic.predicted;
  return total;
}

model::FreedStorage StorageMeter::freed() const {
  model::FreedStorage total;
  for (const auto& [name, topic] : topics_) total += topic.freed;
  return total;
}

}  // namespace tidemark::cleanup
