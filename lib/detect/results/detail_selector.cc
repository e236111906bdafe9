#include "detect/results/detail_selector.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include "model/names.h"

namespace tidemark::detect {
namespace {

// Estimated memory per object, including its strings, its evidence and the metrics that are built from it.
constexpr std::size_t kBytesPerVerdict = sizeof(model::CursorVerdict) + 250;
constexpr std::size_t kBytesPerFinding = sizeof(model::Finding) + 1300;

std::size_t memory_of(const model::TopicView& topic) {
  auto bytes = sizeof topic + 4 * topic.name.size() + topic.ledgers.list().size() * sizeof(model::Ledger);
  for (const auto& cursor : topic.cursors) {
    bytes += sizeof cursor + kBytesPerVerdict + 4 * cursor.name.size() + cursor.acked.size() * sizeof(model::AckRange) +
             cursor.consumer_list.size() * sizeof(model::Consumer);
  }
  return bytes;
}

template <class T>
void move_to_end(std::vector<T>& from, std::vector<T>& to) {
  to.insert(to.end(), std::make_move_iterator(from.begin()), std::make_move_iterator(from.end()));
  from.clear();
}

}  // namespace

// Ties are broken by name, so that every poll selects the same topics.
bool DetailSelector::ranks_higher(const Details& a, const Details& b) {
  return std::tie(a.critical, a.reclaimable_bytes, a.pinned_bytes, b.row) >
         std::tie(b.critical, b.reclaimable_bytes, b.pinned_bytes, a.row);
}

void DetailSelector::offer(std::shared_ptr<const model::TopicView> topic, const model::PinnedTotals& pinned) {
  auto& details = kept_.emplace_back();
  details.row = evaluation_.rows.size() - 1;
  move_to_end(evaluation_.cursors, details.verdicts);
  move_to_end(evaluation_.findings, details.findings);
  move_to_end(evaluation_.pauses, details.pauses);
  details.memory_bytes = memory_of(*topic) + details.findings.size() * kBytesPerFinding;
  details.critical = std::ranges::count(details.findings, model::Severity::kCritical, &model::Finding::severity) > 0;
  details.reclaimable_bytes = pinned.reclaimable_bytes.value_or(0);
  details.pinned_bytes = pinned.pinned_bytes.value_or(topic->backlog_bytes.value_or(0));
  details.topic = std::move(topic);
  // Reject a topic that exceeds the whole budget before it can evict other topics.
  if (details.memory_bytes > max_bytes_) {
    omit(details);
    return kept_.pop_back();
  }
  used_bytes_ += details.memory_bytes;
  std::ranges::push_heap(kept_, ranks_higher);
  while (used_bytes_ > max_bytes_) {
    std::ranges::pop_heap(kept_, ranks_higher);
    used_bytes_ -= kept_.back().memory_bytes;
    omit(kept_.back());
    kept_.pop_back();
  }
}

void DetailSelector::omit(const Details& details) {
  auto& omitted = evaluation_.omitted;
  ++omitted.topics;
  omitted.reclaimable_bytes += details.reclaimable_bytes;
  for (const auto& finding : details.findings) ++omitted.by_rule[{finding.rule, finding.severity}];
}

// Returns the rows of all partitions of the topic, or its own row if it is not partitioned.
std::vector<model::TopicRow*> DetailSelector::partitions_of(const Details& details) {
  auto& rows = evaluation_.rows;
  const std::string_view name = details.topic->name;
  const auto parent = model::without_partition(name);
  if (parent == name) return {&rows[details.row]};
  const auto prefix = name.substr(0, name.rfind('-') + 1);
  std::vector<model::TopicRow*> partitions;
  for (auto row = std::ranges::lower_bound(rows, prefix, {}, &model::TopicRow::name);
       row != rows.end() && row->name().starts_with(prefix); ++row) {
    if (model::without_partition(row->name()) == parent) partitions.push_back(&*row);
  }
  return partitions;
}

// Marks the partitions whose verdicts must be unpacked for the selected topics. Drops the topics that no longer fit in
// the budget with those verdicts. Returns the total number of verdicts.
std::size_t DetailSelector::mark_expanded_rows() {
  std::ranges::sort(kept_, ranks_higher);
  std::size_t bytes = 0;
  std::size_t all_verdicts = 0;
  model::TopicSummary summary;
  for (auto& details : kept_) {
    std::vector<model::TopicRow*> partitions;
    if (!evaluation_.rows[details.row].expanded) partitions = partitions_of(details);
    std::size_t verdicts = 0;
    for (const auto* row : partitions) {
      row->read_summary(summary);
      verdicts += summary.cursors.size();
    }
    const auto needed = details.memory_bytes + verdicts * kBytesPerVerdict - details.verdicts.size() * kBytesPerVerdict;
    if (needed > max_bytes_ - bytes) {
      omit(std::exchange(details, {}));
      continue;
    }
    bytes += needed;
    all_verdicts += verdicts;
    for (auto* row : partitions) row->expanded = true;
  }
  std::erase_if(kept_, [](const Details& details) { return !details.topic; });
  return all_verdicts;
}

std::vector<std::shared_ptr<const model::TopicView>> DetailSelector::finish() {
  evaluation_.cursors.reserve(mark_expanded_rows());
  std::ranges::sort(kept_, {}, &Details::row);
  std::vector<std::shared_ptr<const model::TopicView>> topics;
  auto next = kept_.begin();
  for (std::size_t i = 0; i < evaluation_.rows.size(); ++i) {
    if (next != kept_.end() && next->row == i) {
      auto details = std::move(*next++);
      move_to_end(details.verdicts, evaluation_.cursors);
      move_to_end(details.findings, evaluation_.findings);
      move_to_end(details.pauses, evaluation_.pauses);
      topics.push_back(std::move(details.topic));
    } else if (evaluation_.rows[i].expanded) {
      auto verdicts = evaluation_.rows[i].verdicts(evaluation_.at_ms);
      move_to_end(verdicts, evaluation_.cursors);
    }
  }
  return topics;
}

}  // namespace tidemark::detect
