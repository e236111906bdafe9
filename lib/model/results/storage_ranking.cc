#include "model/results/storage_ranking.h"

#include <algorithm>
#include <utility>

namespace tidemark::results {
namespace {

std::int64_t total_share_bytes(const StorageShare& share) { return share.stored.total(); }

void sort_largest_first(std::vector<StorageShare>& shares) {
  std::erase_if(shares, [](const auto& share) { return total_share_bytes(share) == 0; });
  std::ranges::stable_sort(shares, std::greater{}, total_share_bytes);
}

}  // namespace

void StorageRanking::add_owners(const StorageOwners& owners, const StoredBytes& stored) {
  auto& of_topic = owners_[owners.acknowledged];
  of_topic += stored;
  if (owners.backlog == owners.acknowledged) return;
  for (const model::CauseDescriptor& descriptor : model::kCauses) {
    const model::Cause cause = descriptor.cause;
    if (!is_backlog(cause) || stored[cause] == 0) continue;
    of_topic[cause] -= stored[cause];
    owners_[owners.backlog][cause] += stored[cause];
  }
}

void StorageRanking::add_topic(std::string_view name, const StoredBytes& stored) {
  if (stored.total() <= min_topic_bytes_) return;
  topics_.insert(std::ranges::upper_bound(topics_, stored.total(), std::greater{}, total_share_bytes),
                 {std::string(name), stored});
  if (topics_.size() > kLargestTopics) topics_.pop_back();
  if (topics_.size() == kLargestTopics) min_topic_bytes_ = total_share_bytes(topics_.back());
}

Storage StorageRanking::finish(const Evaluation& evaluation) && {
  Storage storage;
  const auto& all = evaluation.totals().topics;
  storage.stored = all.stored;
  // Also count the topics that Pulsar lists but that have no result in this poll, because their size is unknown too.
  storage.unmeasured_topics = all.unknown_size + evaluation.coverage.listed - all.topics;
  storage.unmeasured_last_ledgers = all.unknown_last_ledger;
  for (const auto& [name, ns] : evaluation.namespaces()) storage.namespaces.push_back({name, ns.topics.stored});
  for (const auto& [name, stored] : owners_) storage.owners.push_back({name, stored});
  sort_largest_first(storage.namespaces);
  sort_largest_first(storage.owners);
  storage.largest_topics = std::move(topics_);
  return storage;
}

}  // namespace tidemark::results
