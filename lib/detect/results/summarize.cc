#include "detect/results/summarize.h"

#include <algorithm>
#include <map>
#include <string>
#include <vector>

#include "base/prefetch.h"
#include "detect/cursor/cursor_context.h"
#include "detect/rules/disk/stored.h"
#include "history/cursor/exported.h"
#include "model/names.h"

namespace tidemark::detect {
namespace {

// Returns the mean message size since the topic was loaded, or nullopt if nothing was published.
std::optional<double> bytes_per_message(const model::TopicView& topic) {
  if (topic.messages_in.value_or(0) <= 0 || topic.bytes_in.value_or(0) <= 0) return std::nullopt;
  return static_cast<double>(*topic.bytes_in) / static_cast<double>(*topic.messages_in);
}

// Converts messages per second to bytes per second. Returns 0 for negative or implausibly large rates.
double bytes_of(double rate, double message_size) {
  constexpr double kMaxRate = 1e15;
  const auto bytes = rate * message_size;
  return bytes > 0 && bytes < kMaxRate ? bytes : 0;
}

bool is_known_empty(const model::TopicView& topic) {
  if (topic.total_bytes) return *topic.total_bytes == 0;
  return !topic.ledgers.empty() &&
         std::ranges::all_of(topic.ledgers.list(), [](const auto& ledger) { return ledger.bytes == 0; });
}

void add_traffic(const model::TopicView& topic, model::TopicTotals& totals) {
  const auto message_size = bytes_per_message(topic).value_or(0);
  totals.published_messages_per_second = topic.rate_in;
  totals.published_bytes_per_second = bytes_of(topic.rate_in, message_size);
  for (const auto& cursor : topic.cursors) {
    totals.dispatched_bytes_per_second += bytes_of(cursor.rate_out, message_size);
    if (cursor.kind == model::CursorKind::kSubscription) totals.consumers += cursor.consumers.value_or(0);
  }
}

model::TopicTotals totals_of(const model::TopicView& topic, std::span<const model::CursorVerdict> verdicts) {
  model::TopicTotals totals;
  totals.topics = 1;
  totals.listed = topic.listed ? 1 : 0;
  totals.loaded = topic.loaded == model::Loaded::kYes ? 1 : 0;
  totals.empty = is_known_empty(topic) ? 1 : 0;
  const auto unknown = std::ranges::count(verdicts, model::State::kUnknown, &model::CursorVerdict::state);
  totals.evaluated = history::newest_list(topic) != 0 && unknown == 0 ? 1 : 0;
  const auto stored = stored_bytes_of(topic, verdicts);
  totals.unknown_size = stored ? 0 : 1;
  if (stored) totals.stored = *stored;
  if (topic.loaded == model::Loaded::kYes) add_traffic(topic, totals);
  return totals;
}

model::Connection connection_of(const model::Snapshot& snapshot, const model::TopicView& topic,
                                const model::CursorView& cursor) {
  if (!consumers_are_fresh(snapshot, topic, cursor)) return model::Connection::kUnknown;
  const bool connected = topic.loaded != model::Loaded::kNo && cursor.consumers.value_or(0) > 0;
  return connected ? model::Connection::kConnected : model::Connection::kIdle;
}

// Adds up the rows of one namespace. A subscription on a partitioned topic is counted once.
class NamespaceAdder {
 public:
  explicit NamespaceAdder(model::NamespaceTotals& totals) : totals_(totals) {}

  void add(const model::TopicRow& row) {
    row.read_summary(summary_);
    totals_.topics += summary_.totals;
    if (!row.expanded) totals_.packed_pinned += summary_.pinned;
    if (summary_.system) return;
    if (!totals_.connections) totals_.connections.emplace();
    auto* partitioned = partitioned_topic_of(row);
    for (const auto& cursor : summary_.cursors) {
      if (cursor.kind != model::CursorKind::kSubscription) continue;
      if (!row.expanded) ++count_of(cursor).cursors;
      if (partitioned == nullptr) {
        count(cursor, row.expanded);
      } else {
        merge(partitioned->subscriptions.try_emplace(cursor.name, cursor).first->second, cursor);
      }
    }
  }

  void finish() {
    while (!open_.empty()) close_partitioned_topic();
  }

 private:
  struct PartitionedTopic {
    std::string_view prefix;  // the name of a partition without its number
    bool expanded = false;    // TopicRow::expanded, which all partitions of a topic share
    std::map<std::string_view, model::CursorSummary> subscriptions;
  };

  // Rows are sorted by name, but other topics can sort between partitions: "a-partition-1-DLQ-partition-0" follows
  // "a-partition-1". The partitioned topics in progress therefore form a stack.
  PartitionedTopic* partitioned_topic_of(const model::TopicRow& row) {
    const auto name = row.name();
    while (!open_.empty() && !name.starts_with(open_.back().prefix)) close_partitioned_topic();
    if (model::without_partition(name).size() == name.size()) return nullptr;
    const auto prefix = name.substr(0, name.rfind('-') + 1);
    if (open_.empty() || open_.back().prefix.size() != prefix.size()) open_.push_back({prefix, row.expanded, {}});
    return &open_.back();
  }

  void close_partitioned_topic() {
    for (const auto& [name, subscription] : open_.back().subscriptions) count(subscription, open_.back().expanded);
    open_.pop_back();
  }

  static void merge(model::CursorSummary& merged, const model::CursorSummary& partition) {
    merged.connection = std::max(merged.connection, partition.connection);
    if (partition.state == merged.state) {
      merged.muted = merged.muted && partition.muted;
    } else if (model::is_worse(partition.state, merged.state)) {
      merged.state = partition.state;
      merged.muted = partition.muted;
    }
  }

  void count(const model::CursorSummary& subscription, bool expanded) {
    totals_.connections->add(subscription.connection);
    if (expanded) return;
    ++count_of(subscription).subscriptions;
    count_of(subscription).muted += subscription.muted ? 1 : 0;
  }

  model::StateCount& count_of(const model::CursorSummary& cursor) {
    return totals_.packed_states.at(static_cast<std::size_t>(cursor.state));
  }

  model::NamespaceTotals& totals_;
  model::TopicSummary summary_;
  std::vector<PartitionedTopic> open_;
};

}  // namespace

void summarize(const model::Snapshot& snapshot, const retention::Protections& protections,
               const model::TopicView& topic, std::span<const model::CursorVerdict> verdicts,
               std::span<const model::Pause> pauses, model::TopicSummary& summary) {
  summary.loaded = topic.loaded;
  summary.system = topic.system;
  summary.totals = totals_of(topic, verdicts);
  summary.totals.unsafe_expiration = protections.expiration_is_unsafe(topic) ? 1 : 0;
  summary.pinned = model::PinnedTotals::of_topic(verdicts);
  summary.cursors.clear();
  auto pause = pauses.begin();
  for (std::size_t i = 0; i < verdicts.size(); ++i) {
    const auto& cursor = topic.cursors[i];
    const bool has_pause = pause != pauses.end() && pause->cursor == cursor.name;
    summary.cursors.push_back({cursor.name, cursor.kind, counted_state(verdicts[i]),
                               connection_of(snapshot, topic, cursor), is_muted(verdicts[i]), cursor.replicated,
                               has_pause ? (pause++)->longest.count() : 0});
  }
}

model::TopicTraffic traffic_of(const model::TopicView& topic) {
  model::TopicTotals totals;
  add_traffic(topic, totals);
  return {topic.total_bytes.value_or(0), totals.published_messages_per_second, totals.published_bytes_per_second,
          totals.dispatched_bytes_per_second};
}

void add_totals(const model::Snapshot& snapshot, model::Evaluation& evaluation) {
  // The topics of a namespace need not be adjacent: "a/b/c/d" belongs to "a/b/c" and sorts among those of "a/b".
  const auto folder_of = [](std::string_view topic) { return topic.substr(0, topic.rfind('/')); };
  std::map<std::string_view, NamespaceAdder> adders;
  for (auto row = evaluation.rows.begin(); row != evaluation.rows.end();) {
    const auto ns = model::parse_topic(row->name()).value_or(model::TopicName{}).ns;
    auto& adder = adders.try_emplace(ns, evaluation.totals[std::string(ns)]).first->second;
    for (const auto folder = folder_of(row->name()); row != evaluation.rows.end() && folder_of(row->name()) == folder;
         ++row) {
      if (evaluation.rows.end() - row > std::ptrdiff_t{kPrefetchDistance}) row[kPrefetchDistance].prefetch();
      adder.add(*row);
    }
  }
  for (auto& [ns, adder] : adders) adder.finish();
  const auto add_coverage = [&](const std::string& ns, std::int64_t topics, std::int64_t evaluated) {
    const model::Coverage coverage{topics, evaluated, topics - evaluated};
    evaluation.coverage += coverage;
    evaluation.coverage_by_namespace[ns] += coverage;
  };
  for (const auto& [ns, totals] : evaluation.totals) add_coverage(ns, totals.topics.topics, totals.topics.evaluated);
  for (const auto& [name, ns] : snapshot.namespaces) {
    if (ns.untracked_topics != 0) add_coverage(name, ns.untracked_topics, 0);
  }
}

}  // namespace tidemark::detect
