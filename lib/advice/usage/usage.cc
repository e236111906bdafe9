#include "advice/usage/usage.h"

#include <algorithm>
#include <map>
#include <ranges>
#include <set>
#include <span>
#include <utility>

#include "advice/usage/backlogs.h"
#include "base/lookup.h"
#include "detector/storage/outside_topics.h"

namespace tidemark::advice {
namespace {

constexpr double kMajorShare = 0.05;

Usage row_of(const results::OutsideBytes& data) {
  Usage row{.cause = data.cause, .object = data.bookie.empty() ? kTheBookies : data.bookie, .topic = data.topic};
  if (!data.topic.empty()) row.object = model::short_topic_name(data.topic);
  row.size.disk_bytes = data.disk_bytes;
  row.disk_bytes_per_day = data.disk_bytes_per_day;
  row.is_reported = data.is_reported;
  return row;
}

double expected_growth_per_day(const results::Evaluation& evaluation) {
  double sum = evaluation.extra_growth.unexplained_bytes_per_day.value_or(0);
  for (const results::GrowthSource& source : evaluation.growth.sources) {
    if (source.is_expected()) sum += std::max(0.0, source.bytes_per_day);
  }
  return sum;
}

// Adds up the topic data that no cursor with a row holds: by retention policy, by large topic, or for all small ones.
class TopicUsages {
 public:
  explicit TopicUsages(const Situation& situation) : snapshot_(situation.snapshot), evaluation_(situation.evaluation) {
    for (const results::StorageShare& topic : evaluation_.storage.largest_topics) large_topics_.insert(topic.name);
    for (const model::Finding& finding : evaluation_.findings) {
      if (finding.rule != model::RuleId::kHeldWithoutCursor) continue;
      if (finding.stored_as) reported_.emplace(*finding.stored_as, model::without_partition(finding.subject));
      if (finding.cause == model::FindingCause::kRetention)
        offloaded_[finding.subject] = finding.values().offloaded_bytes;
    }
  }

  void append_to(std::vector<Usage>& rows) && {
    for (const auto& [ns, all] : evaluation_.namespaces()) {
      const bool has_retention_rows = has_large_retention(ns, all.topics);
      evaluation_.for_each_topic(ns, [&](std::string_view name, const results::TopicTotals& totals) {
        for (const model::CauseDescriptor& one : model::kCauses | std::views::take(model::kTopicCauseCount)) {
          if (totals.stored[one.cause] == 0 || names_cursor(one.cause)) continue;
          const Size size{totals.stored[one.cause], totals.disk_bytes(one.cause)};
          const Cause cause = one.cause == Cause::kRetainedBacklog ? Cause::kRetention : one.cause;
          if (one.growth != model::FindingCause::kRetention) {
            add_topic_data(cause, model::without_partition(name), size);
          } else if (!has_retention_rows || !add_retained(cause, name, size)) {
            add_topic_data(cause, {}, size);
          }
        }
      });
    }
    for (const results::GrowthSource& source : evaluation_.growth.sources) add_retention_growth(source);
    for (Sum& sum : std::views::values(sums_)) rows.push_back(std::move(sum.row));
  }

 private:
  struct Sum {
    Usage row;
    std::int64_t largest_partition_bytes = 0;
  };

  // True if the namespace's retained data is over 1% of the topics' data, or over 5% of the growth.
  bool has_large_retention(std::string_view ns, const results::TopicTotals& totals) const {
    const auto is_major_growth = [&](const results::GrowthSource& source) {
      return source.cause == Cause::kRetention && source.bytes_per_day > kMajorShare * growth_per_day_ &&
             source.ns == ns;
    };
    // The sources are sorted, and at most 19 can be major.
    return !is_minor(totals.disk_bytes_of(totals.stored.retained()), evaluation_.totals().topics.disk_bytes()) ||
           std::ranges::any_of(evaluation_.growth.sources | std::views::take(20), is_major_growth);
  }

  void add_topic_data(Cause cause, std::string_view topic, const Size& size) {
    if (!large_topics_.contains(topic)) topic = {};
    const auto [entry, is_new] = sums_.try_emplace({cause, topic});
    Usage& row = entry->second.row;
    if (is_new) {
      row = {cause, topic.empty() ? "the smaller topics" : model::short_topic_name(topic), std::string(topic)};
      row.is_reported = reported_.contains({cause, topic});
    }
    row.size += size;
  }

  // Each topic with its own retention policy has a row, and the other topics of a namespace share one. Returns false if
  // the policy is unknown.
  bool add_retained(Cause cause, std::string_view partition, const Size& size) {
    const model::Policy<model::Retention> policy = model::effective_retention(snapshot_, partition);
    if (!policy.value) return false;
    const std::string_view topic = model::without_partition(partition);
    const std::string_view scope = policy.is_per_topic() ? topic : model::namespace_of(partition);
    auto& [row, largest_bytes] = sums_[{cause, scope}];
    if (!row.retained) {
      row = {cause, policy.is_per_topic() ? model::short_topic_name(topic) : std::string(scope)};
      row.retained = Retained{policy};
    }
    if (size.disk_bytes > largest_bytes) row.topic = topic;
    largest_bytes = std::max(largest_bytes, size.disk_bytes);
    row.size += size;
    if (const auto offloaded = offloaded_.extract(partition)) row.retained->offloaded_bytes += offloaded.mapped();
    return true;
  }

  // The growth goes to the larger of a policy's two possible rows.
  void add_retention_growth(const results::GrowthSource& source) {
    if (source.cause != Cause::kRetention || source.bytes_per_day <= 0) return;
    const std::string_view scope = source.topic.empty() ? source.ns : source.topic;
    Usage* larger = nullptr;
    for (const Cause cause : {Cause::kRetention, Cause::kOffloadFails}) {
      Sum* sum = find_value(sums_, std::pair(cause, scope));
      if (sum != nullptr && (larger == nullptr || sum->row.size.disk_bytes > larger->size.disk_bytes))
        larger = &sum->row;
    }
    if (larger == nullptr) return;
    larger->disk_bytes_per_day = source.bytes_per_day;
    larger->retained->growth = &source;
  }

  const model::Snapshot& snapshot_;
  const results::Evaluation& evaluation_;
  const double growth_per_day_ = expected_growth_per_day(evaluation_);
  std::set<std::string_view> large_topics_;
  std::set<std::pair<Cause, std::string_view>> reported_;  // the causes and topics that have a finding
  // What retention keeps in tiered storage. Omits the partitions with less than detect.held_min_bytes.
  std::map<std::string_view, std::int64_t> offloaded_;
  std::map<std::pair<Cause, std::string_view>, Sum> sums_;  // by topic or namespace, which is empty for small topics
};

// True if a row without cursors is about a topic of the listed owners, or if everything is listed.
bool is_listed_data(const Situation& situation, const Usage& row) {
  const model::NameSet& owners = situation.listed().listed_owners();
  if (situation.listed().lists_everything()) return true;
  if (row.topic.empty() || !situation.listed().listed_groups().empty()) return false;
  const results::Evaluation& evaluation = situation.evaluation;
  const std::vector<std::string_view> partitions = evaluation.partitions_of(row.topic);
  return !partitions.empty() && owners.contains(evaluation.find_topic(partitions.front())->owners.acknowledged);
}

void mark_major_rows(DiskUsage& usage) {
  std::map<Cause, Usage> sums;
  std::map<Cause, Usage*> largest;
  for (Usage& row : usage.rows) {
    if (!row.is_listed) continue;
    const std::int64_t pinned = row.cursors ? row.cursors->pinned.disk_bytes : 0;
    row.is_major = usage.is_major(std::max(row.size.disk_bytes, pinned), row.disk_bytes_per_day);
    sums[row.problem()].size += row.size;
    sums[row.problem()].disk_bytes_per_day += row.disk_bytes_per_day;
    Usage*& known = largest[row.problem()];
    if (known == nullptr || row.disk_bytes_in_two_weeks() > known->disk_bytes_in_two_weeks()) known = &row;
  }
  for (const auto& [cause, sum] : sums) {
    if (usage.is_major(sum.size.disk_bytes, sum.disk_bytes_per_day)) largest.at(cause)->is_major = true;
  }
}

}  // namespace

bool DiskUsage::is_major(std::int64_t disk_bytes, double disk_bytes_per_day) const {
  const bool is_large = static_cast<double>(disk_bytes) > kMajorShare * static_cast<double>(listed_disk_bytes);
  return is_large || disk_bytes_per_day > kMajorShare * total_disk_bytes_per_day;
}

DiskUsage list_disk_usage(const Situation& situation) {
  const results::Storage& storage = situation.evaluation.storage;
  DiskUsage usage;
  usage.rows = find_backlogs(situation);
  TopicUsages(situation).append_to(usage.rows);
  std::ranges::transform(storage.outside_topics, std::back_inserter(usage.rows), row_of);
  usage.covers_disks = storage.disks.has_value();
  for (Usage& row : usage.rows) {
    if (!row.cursors) row.is_listed = is_listed_data(situation, row);
    usage.total_disk_bytes += row.size.disk_bytes;
    if (row.is_listed) usage.listed_disk_bytes += row.size.disk_bytes;
  }
  usage.total_disk_bytes_per_day = expected_growth_per_day(situation.evaluation);
  mark_major_rows(usage);
  return usage;
}

std::optional<Usage> usage_of_finding(const model::Finding& finding) {
  if (const std::optional<results::OutsideBytes> data = detector::reported_outside_bytes(finding)) return row_of(*data);
  if (!finding.stored_as) return std::nullopt;
  const std::string topic(model::without_partition(finding.subject));
  return Usage{*finding.stored_as, model::short_topic_name(topic), topic, {finding.bytes.value_or(0)}};
}

std::vector<UsageBar> sum_by_category(const DiskUsage& usage) {
  std::map<Category, std::int64_t> sums;
  for (const Usage& row : usage.rows) sums[category_of(row.cause)] += row.size.disk_bytes;
  std::vector<UsageBar> bars;
  for (const auto& [category, bytes] : sums) {
    if (bytes > 0) bars.push_back({category, bytes});
  }
  std::ranges::stable_sort(bars, std::greater{}, &UsageBar::disk_bytes);
  return bars;
}

std::vector<UsageBar> main_usage_bars(const DiskUsage& usage) {
  const double min_bytes = kMajorShare * static_cast<double>(usage.total_disk_bytes);
  std::vector<UsageBar> bars;
  UsageBar other;
  for (const UsageBar& bar : sum_by_category(usage)) {
    if (bar.category == Category::kOther || static_cast<double>(bar.disk_bytes) < min_bytes) {
      other.disk_bytes += bar.disk_bytes;
    } else {
      bars.push_back(bar);
    }
  }
  if (!is_minor(other.disk_bytes, usage.total_disk_bytes)) bars.push_back(other);
  return bars;
}

}  // namespace tidemark::advice
