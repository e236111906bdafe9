#pragma once
// Read access to the results of a poll. Topics are stored packed and are unpacked one at a time, so reading them needs
// the same amount of memory for any cluster size.

#include <array>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/result.h"
#include "model/finding.h"
#include "model/results/forecast.h"
#include "model/results/measured_disks.h"
#include "model/results/removals.h"
#include "model/results/subscription.h"
#include "model/results/topic.h"
#include "model/results/topic_rows.h"
#include "model/results/totals.h"

namespace tidemark::results {

// A failure of the cluster that must be repaired before a cleanup can work.
struct Outage {
  std::string cause;   // what has failed, in whole sentences
  std::string remedy;  // how to repair the failure; lowercase and without a final period
};

// The complete result of one poll. It is immutable once detector::evaluate() has returned it, so threads can share it.
// Returned string_views stay valid as long as the Evaluation or a copy of it exists.
class Evaluation : public model::Measurements {
 public:
  const Totals& totals() const { return totals_; }
  // The totals of each namespace that has topics.
  const std::map<std::string, Totals, std::less<>>& namespaces() const { return namespaces_; }

  // Unpacks a partition or non-partitioned topic. Returns nullptr if it is not monitored. Pointers to its verdicts are
  // valid only while the caller holds the result.
  TopicPtr find_topic(std::string_view name) const;
  // Unpacks the brokers' data about a topic, as of its last evaluation. Returns nullptr if it is not monitored.
  std::shared_ptr<const model::TopicView> find_view(std::string_view name) const;
  // Unpacks the topics whose flags `selects` accepts, in name order. Each topic is valid only during the call.
  void for_each_topic_where(const std::function<bool(const TopicFlags&)>& selects,
                            const std::function<void(const Topic&)>& visit) const;
  // Returns the sorted names of the topic's partitions, or its own name if it is not partitioned. `topic` may name any
  // one of the partitions.
  std::vector<std::string_view> partitions_of(std::string_view topic) const;
  // Calls `visit` with the name and the totals of each partition and non-partitioned topic of a namespace.
  void for_each_topic(const std::string& ns,
                      const std::function<void(std::string_view, const TopicTotals&)>& visit) const;
  // Returns up to `limit` "persistent://" topics of a namespace for which `counter` is positive. For example,
  // &TopicTotals::empty selects the empty topics.
  std::vector<std::string_view> find_topics_by_counter(const std::string& ns, std::int64_t TopicTotals::* counter,
                                                       std::size_t limit) const;

  // Calls `visit` once for each topic that has matching subscriptions or internal cursors. They are sorted by name, and
  // valid only during the call. Readers are left out unless `filter.name` asks for one.
  void subscriptions_by_topic(const Filter& filter,
                              const std::function<void(std::span<const Subscription>)>& visit) const;
  void for_each_subscription(const Filter& filter, const std::function<void(const Subscription&)>& visit) const;
  // Returns a subscription merged over all partitions, or only its cursor on one partition if `topic` names a
  // partition. If the subscription is not found, returns the error from not_found().
  Result<Subscription> find_subscription(std::string_view topic, std::string_view name) const;
  // Returns the entries of `removed` and `removed_subscriptions` that `matches` selects, as one entry for each
  // subscription and without a partition, the latest removal first. A subscription may have been created again since.
  std::vector<model::RemovedCursor> find_removed(const std::function<bool(const model::RemovedCursor&)>& matches) const;
  // Builds the error for a failed search for `object` in `topic` (in all topics if `topic` is empty). If the topics
  // were readable, returns Errc::kConfig with the message `not_found_message`. Otherwise returns Errc::kNetwork with a
  // message that the object may still exist.
  Error not_found(std::string_view topic, std::string_view object, std::string not_found_message) const;
  // Whether more than half of the topics could not be evaluated.
  bool is_mostly_unknown() const;
  // Returns a copy from which no output can get a consumer's address, role or metadata. It shares the packed topics.
  // Those values exist only in the topics, so a finding must never quote them.
  Evaluation without_private_consumer_fields() const;
  // Returns a copy that lists only the subscriptions and findings of these owners and groups, and the findings about
  // brokers and bookies. Topics, totals and disks stay whole, and so does find_subscription().
  Evaluation listing_only(model::NameSet owners, model::NameSet groups = {}) const;
  // The arguments of listing_only(). An empty set does not limit the listing.
  const model::NameSet& listed_owners() const { return listed_.owners; }
  const model::NameSet& listed_groups() const { return listed_.groups; }
  bool lists_everything() const { return listed_.owners.empty() && listed_.groups.empty(); }
  bool lists(const Subscription& subscription) const { return listed_.contains(subject_of(subscription)); }

  TimeMs at_ms = 0;
  Duration abandoned_after{0};           // the setting detect.abandoned_after of this evaluation
  std::vector<model::Finding> findings;  // highest severity first
  Storage storage;
  std::optional<Outage> outage;
  // The cursors that had a finding and were deleted within the last day. To look one up, use find_removed().
  std::vector<model::RemovedCursor> removed;
  // The abandoned, unused or suspect subscriptions that were removed in the last weeks; see history::RemovalLog. May be
  // null.
  std::shared_ptr<const std::vector<model::RemovedCursor>> removed_subscriptions;
  Removals removals;
  model::Coverage coverage;
  std::map<std::string, model::Coverage> coverage_by_namespace;
  MeasuredDisks measured_disks;
  Growth growth;
  std::vector<DiskForecast> disks;  // the disks whose usage is known, sorted by bookie and directory
  ExtraGrowth extra_growth;
  std::size_t carried_topics = 0;  // topics that were not evaluated again; see detector::HealthyTopics

 private:
  friend class Builder;
  friend class CursorReader;

  // Returns the rows whose names start with `prefix`.
  std::span<const TopicRow> rows(std::string_view prefix = {}) const;
  // Returns the rows that can match the topic or namespace of `filter`. There are two ranges, because a namespace's
  // "persistent://" and "topic://" names are not adjacent in name order.
  std::array<std::span<const TopicRow>, 2> candidates(const Filter& filter) const;
  // Merges each topic's cursors across its partitions, and visits the subscriptions that match `filter`.
  void merge_partitions(std::span<const TopicRow> candidates, const Filter& filter,
                        const std::function<void(std::span<const Subscription>)>& visit) const;

  std::shared_ptr<const TopicRows> rows_;  // one for each monitored topic
  model::Selection listed_;
  Totals totals_;
  std::map<std::string, Totals, std::less<>> namespaces_;
};

// Adds a deleted cursor to `merged`, which describes its subscription on all partitions and starts out empty.
void add_removed_partition(const model::RemovedCursor& partition, model::RemovedCursor& merged);

// Reads the verdicts of the matching cursors, ordered by topic and cursor. Does not merge partitions. Not thread-safe.
class CursorReader {
 public:
  // `evaluation` must outlive the reader.
  explicit CursorReader(const Evaluation& evaluation, Filter filter = {});

  // Returns the next verdict, which is valid until the next call, or nullptr after the last one.
  const model::CursorVerdict* next();

 private:
  const Evaluation& evaluation_;
  Filter filter_;
  std::array<std::span<const TopicRow>, 2> rows_;  // the rows that have not been read yet
  // The unpacked current topic. It is on the heap, so that `remaining_cursors_` stays valid if the reader is moved.
  std::shared_ptr<Topic> buffer_ = std::make_shared<Topic>();
  std::span<const model::CursorVerdict> remaining_cursors_;
};

}  // namespace tidemark::results
