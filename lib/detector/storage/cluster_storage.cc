#include "detector/storage/cluster_storage.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <numeric>
#include <optional>
#include <string>

#include "base/rounded.h"
#include "base/units.h"

namespace tidemark::detector {
namespace {

using results::StorageNote;

// For use when brokers cannot report topic sizes: adds a note with the largest topics according to the bookies' ledger
// list, or on how to enable that list. It is off by default, because listing can exhaust a small bookie's memory.
void add_ledger_ranking(const model::Snapshot& snapshot, results::Evaluation& evaluation) {
  auto& notes = evaluation.storage.notes;
  std::vector<std::string> topics;
  topics.reserve(snapshot.largest_topics_in_ledger_list.size());
  for (const auto& [topic, bytes] : snapshot.largest_topics_in_ledger_list)
    topics.push_back(topic + " " + format_bytes(bytes));
  const auto can_list = [](const auto& bookie) {
    return bookie.state() == model::BookieState::kReadOnly && bookie.capacity_bytes;
  };
  if (!topics.empty()) {
    notes.emplace_back(
        fmt::format("Largest topics by their closed ledgers on the bookies: {}.", fmt::join(topics, ", ")));
  } else if (std::ranges::any_of(snapshot.bookies, can_list)) {
    notes.emplace_back("To rank the topics by the bookies' ledger list, add --set poll.ledger_list_interval=1h.");
  }
}

void add_notes_on_unmeasured_topics(const model::Snapshot& snapshot, results::Evaluation& evaluation) {
  auto& storage = evaluation.storage;
  auto& notes = storage.notes;
  if (evaluation.outage) notes.emplace_back(evaluation.outage->cause, StorageNote::kOutage);
  if (storage.has_unread_lists) notes.emplace_back("Topics may be missing, because some could not be listed.");
  if (const auto brokers = std::ranges::count_if(snapshot.brokers, &model::BrokerView::partial)) {
    notes.emplace_back(fmt::format("Topic sizes may be missing or outdated: the statistics of {} of {} are incomplete.",
                                   brokers, counted(snapshot.brokers.size(), "broker")));
  }
  const auto& topics = evaluation.totals().topics;
  if (topics.pending > 0) notes.emplace_back(fmt::format("Not read yet: {}.", counted(topics.pending, "topic")));
  if (const auto failed = storage.unmeasured_topics - topics.topics_awaiting_size)
    notes.emplace_back(fmt::format("The size of {} could not be read.", counted(failed, "topic")));
  if (storage.may_omit_topics()) add_ledger_ranking(snapshot, evaluation);
  for (const std::string& note : snapshot.missing_data_notes) notes.emplace_back(note);
  for (const std::string& note : snapshot.scope_notes) notes.emplace_back(note, StorageNote::kScope);
  if (storage.unmeasured_last_ledgers > 0) {
    notes.emplace_back(fmt::format("The last ledger of {} is not counted: the stored metadata does not have its size.",
                                   counted(storage.unmeasured_last_ledgers, "topic")),
                       StorageNote::kRemainder);
  }
}

// Returns why the disks cannot be compared with the topics, or nullopt if they can. Ignores the disk sizes.
std::optional<std::string> why_not_comparable(const model::Snapshot& snapshot, const results::Evaluation& evaluation) {
  if (snapshot.is_standalone) return "Pulsar standalone reports no disk usage";
  if (snapshot.bookies.empty() && evaluation.outage) return "the list of bookies could not be read";
  if (snapshot.bookies.empty()) return "no bookie was found; set clusters[].bookies.urls";
  if (snapshot.omitted_bookies > 0)
    return fmt::format("clusters[].bookies.urls omits {}", counted(snapshot.omitted_bookies, "bookie"));
  for (const auto& bookie : snapshot.bookies) {
    if (!bookie.reachable) return fmt::format("the metrics of bookie {} could not be read", bookie.name);
    if (!evaluation.measured_disks.of(bookie.name).mean_usage)
      return fmt::format("bookie {} reports no disk usage", bookie.name);
  }
  for (const auto& share : evaluation.storage.namespaces) {
    const auto ns = snapshot.namespaces.find(share.name);
    const bool known = ns != snapshot.namespaces.end() && ns->second.policies_known &&
                       (ns->second.write_quorum || snapshot.defaults.write_quorum);
    if (!known) return fmt::format("the write quorum of namespace {} could not be read", share.name);
  }
  return std::nullopt;
}

// Returns a DiskUse with only `capacity_bytes` and `used_bytes` set. If a disk size is unknown, both are estimated from
// the bookies' live data.
results::DiskUse disk_space(const model::Snapshot& snapshot, const results::MeasuredDisks& measured) {
  constexpr double kMinUsage = 1e-6;
  const auto usage = measured.mean_usage.value_or(0);
  results::DiskUse disks;
  disks.capacity_bytes = measured.capacity_bytes;
  if (disks.capacity_bytes <= 0) {
    const auto live =
        std::transform_reduce(snapshot.bookies.begin(), snapshot.bookies.end(), 0.0, std::plus{},
                              [](const auto& bookie) { return static_cast<double>(bookie.live_bytes.value_or(0)); });
    disks.capacity_bytes = rounded(live / std::max(usage, kMinUsage));
  }
  disks.used_bytes = rounded(usage * static_cast<double>(disks.capacity_bytes));
  return disks;
}

results::DiskUse disk_use(const model::Snapshot& snapshot, results::Evaluation& evaluation) {
  auto& notes = evaluation.storage.notes;
  const results::MeasuredDisks& measured = evaluation.measured_disks;
  auto disks = disk_space(snapshot, measured);
  disks.topic_bytes = evaluation.storage.measured(evaluation.totals().topics.disk_bytes());
  std::size_t bookies_without_deleted_size = 0;
  double live = 0;
  for (const auto& bookie : snapshot.bookies) {
    const results::BookieDisks& bookie_disks = measured.of(bookie.name);
    std::optional<results::DeletedBytes> deleted = bookie_disks.deleted;
    std::int64_t live_bytes = bookie.live_bytes.value_or(0);
    if (const auto& collector = bookie_disks.stopped_collector) {
      deleted = {collector->deleted_bytes.value_or(0), true};
      live_bytes = std::min(live_bytes, collector->live_bytes);
    }
    live += static_cast<double>(live_bytes);
    bookies_without_deleted_size += deleted ? 0U : 1U;
    if (deleted) disks.deleted_bytes = disks.deleted_bytes.value_or(0) + deleted->bytes;
    disks.deleted_is_estimate = disks.deleted_is_estimate || !deleted || deleted->estimated;
  }
  if (evaluation.storage.may_omit_topics()) return disks;
  const std::int64_t topic_bytes = evaluation.totals().topics.disk_bytes();
  const bool shows_remainder = snapshot.covers_all_topics() && measured.capacity_bytes > 0;
  if (shows_remainder && bookies_without_deleted_size > 0) {
    notes.emplace_back(fmt::format("The remainder may include deleted data, because {} not measured it yet.",
                                   counted(bookies_without_deleted_size, "bookie has", "bookies have")),
                       StorageNote::kRemainder);
  }
  const auto unexplained = disks.used_bytes - topic_bytes - disks.deleted_bytes.value_or(0);
  const std::int64_t live_on_disks = std::min(rounded(live), disks.used_bytes);
  const std::int64_t excess_live = std::max<std::int64_t>(0, live_on_disks - topic_bytes);
  // Live data that may be the topics' entry headers is no evidence of orphan ledgers, so it stays in the remainder.
  const std::int64_t possible_headers = std::min(excess_live, evaluation.totals().topics.max_uncounted_header_bytes);
  const std::int64_t unreferenced = excess_live - possible_headers;
  if (shows_remainder && possible_headers > disks.used_bytes / 20) {
    const double percent = 100 * static_cast<double>(possible_headers) / static_cast<double>(disks.used_bytes);
    notes.emplace_back(
        fmt::format(
            "Up to {:.0f}% of the used space may be entry headers of uninspected topics, which count as remainder.",
            percent),
        StorageNote::kRemainder);
  }
  const bool all_measured =
      std::ranges::all_of(snapshot.bookies, [](const auto& one) { return one.live_bytes.has_value(); });
  // Do not report orphaned data if the topics' total size is 0, which more likely means that no broker was read.
  const bool has_topic_data = topic_bytes > 0 || evaluation.storage.unmeasured_last_ledgers > 0;
  if (snapshot.covers_all_topics() && has_topic_data)
    disks.unreferenced_bytes = results::MeasuredBytes(unreferenced, all_measured).at_least();
  disks.remainder_bytes = unexplained - disks.unreferenced_bytes.value_or(0);
  return disks;
}

}  // namespace

void track_first_pass(history::TimeSeriesStore& store, results::Evaluation& evaluation) {
  constexpr std::string_view kEnded = "first pass ended";
  auto& storage = evaluation.storage;
  storage.is_first_pass = evaluation.totals().topics.topics_awaiting_size > 0 && store.find(kEnded) == nullptr;
  if (!storage.is_first_pass && storage.stored.total() > 0) store.add(kEnded, evaluation.at_ms, 1, Duration{1});
}

void break_down_disk_usage(const model::Snapshot& snapshot, results::Evaluation& evaluation) {
  auto& storage = evaluation.storage;
  add_notes_on_unmeasured_topics(snapshot, evaluation);
  auto reason = why_not_comparable(snapshot, evaluation);
  const auto unsized = std::ranges::find_if(snapshot.bookies, [](const auto& one) { return one.capacity_bytes <= 0; });
  if (!reason && unsized != snapshot.bookies.end()) {
    reason = fmt::format("bookie {} needs httpServerEnabled=true to report its disk size", unsized->name);
    if (snapshot.covers_all_topics()) storage.disks_of_unknown_size = disk_use(snapshot, evaluation);
  }
  if (!snapshot.covers_all_topics()) {
    if (!reason) storage.shared_disks = disk_use(snapshot, evaluation);
    reason = "these results cover only part of the cluster's topics";
  }
  if (reason) {
    storage.notes.emplace_back(fmt::format("The shares cover only the topics, not the whole disks: {}.", *reason),
                               StorageNote::kNoDisks);
  } else {
    storage.disks = disk_use(snapshot, evaluation);
  }
}

}  // namespace tidemark::detector
