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

void StorageMeter::observe(const std::string& topic, const std::optional<pulsar::InternalInfo>& stored) {
  const auto found = topics_.find(topic);
  if (found == topics_.end() || found->second.released.empty()) return;
  Topic& known = found->second;
  const auto remaining = stored ? model::Ledgers(stored->ledgers) : model::Ledgers();
  known.freed = {};
  for (const auto& [id, ledger] : known.released) {
    const auto bytes = ledger.bytes.value_or(0);
    if (remaining.find(id) == nullptr) known.freed += {bytes, ledger.offloaded ? bytes : 0, true};
  }
  if (known.freed.bytes >= known.predicted.bytes) known.released.clear();
}

void StorageMeter::measure_topic(ClusterReader& cluster, const std::string& name) {
  Topic& topic = topics_.at(name);
  if (topic.size_before) {
    const auto stats = cluster.api().read(pulsar::stats_path(name), pulsar::decode_topic_stats);
    topic.freed = stats ? model::FreedStorage{std::max<std::int64_t>(0, *topic.size_before - stats->storage_bytes)}
                        : model::kUnknownSize;
    if (topic.freed.bytes >= topic.predicted.bytes) topic.size_before.reset();
  }
  if (topic.released.empty()) return;
  if (const ClusterReader::TopicMetadata stored = cluster.read_topic_metadata(name)) {
    observe(name, *stored);
  } else {
    topic.freed = model::kUnknownSize;
    if (topic.freed.bytes >= topic.predicted.bytes) topic.released.clear();
  }
}

bool StorageMeter::measure(ClusterReader& cluster) {
  const auto is_complete = [&](const std::string& name) {
    return !topics_.at(name).size_before && topics_.at(name).released.empty();
  };
  std::vector<std::string> names;
  for (const auto& [name, topic] : topics_) {
    if (!is_complete(name)) names.push_back(name);
  }
  cluster.api().scheduler().for_each(names.size(), kTopicsAtOnce,
                                     [&](std::size_t i) { measure_topic(cluster, names[i]); });
  return std::ranges::all_of(names, is_complete);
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
