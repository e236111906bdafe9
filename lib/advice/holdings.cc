#include "advice/holdings.h"

#include <algorithm>
#include <boost/pending/disjoint_sets.hpp>
#include <map>
#include <ranges>
#include <set>
#include <tuple>

#include "advice/disk_space.h"
#include "base/lookup.h"
#include "detector/forecast/topic_projection.h"

namespace tidemark::advice {
namespace {

using results::StorageCause;

// Data is "major", and so worth a recommendation, if it exceeds this share of the used space or of the growth.
constexpr double kMajorShare = 0.05;

bool is_leak_or_idle(const Backlog& backlog) {
  return backlog.cause == BacklogCause::kLeak || backlog.cause == BacklogCause::kIdle;
}

// Divides the backlogs of inactive subscriptions into sets that must be removed together. Two backlogs are in one set
// if they pin mostly the same ledgers, or if they have the same namespace and name pattern.
std::map<std::size_t, std::vector<const Backlog*>> sets_to_remove_together(const std::vector<Backlog>& backlogs) {
  boost::disjoint_sets_with_storage<> sets(backlogs.size());
  std::map<std::pair<std::string_view, std::string_view>, std::size_t> by_pattern;
  for (std::size_t i = 0; i < backlogs.size(); ++i) {
    const auto& backlog = backlogs[i];
    if (!is_leak_or_idle(backlog)) continue;
    const std::pair pattern(model::namespace_of(backlog.largest.topic), name_pattern_or_name(backlog.largest));
    sets.union_set(i, by_pattern.try_emplace(pattern, i).first->second);
    for (const auto& [other, bytes] : backlog.shared_bytes) {
      if (is_leak_or_idle(backlogs[other]) && 2 * bytes >= backlog.pinned_bytes) sets.union_set(i, other);
    }
  }
  std::map<std::size_t, std::vector<const Backlog*>> removals;
  for (std::size_t i = 0; i < backlogs.size(); ++i) {
    if (is_leak_or_idle(backlogs[i])) removals[sets.find_set(i)].push_back(&backlogs[i]);
  }
  return removals;
}

// Returns the daily growth of all disks that no topic accounts for.
double unexplained_bytes_per_day(const results::Evaluation& evaluation) {
  double sum = 0;
  for (const auto& disk : evaluation.disks) sum += disk.unexplained_per_day().value_or(0) * disk.size_bytes;
  return std::max(0.0, sum);
}

class HoldingFinder {
 public:
  HoldingFinder(const Situation& situation, const Backlogs& backlogs)
      : snapshot_(situation.snapshot), evaluation_(situation.evaluation), backlogs_(backlogs) {
    for (const auto& source : evaluation_.growth.sources | std::views::filter(is_expected_growth))
      growth_per_day_ += source.bytes_per_day;
  }

  std::vector<Holding> find() && {
    add_backlogs();
    add_idle_backlogs();
    for (const auto& ns : namespaces_with_large_retention()) add_retention(ns);
    for (const auto& topic : evaluation_.storage.largest_topics) add_topic(topic.name);
    add({Cause::kSmallTopics, evaluation_.totals().topics.disk_bytes() - assigned_bytes_});
    const auto disks = evaluation_.storage.known_disk_use();
    add({Cause::kDeleted, disks.deleted_bytes.value_or(0)});
    add({Cause::kUnreferenced, disks.unreferenced_bytes.value_or(0)});
    add({Cause::kOtherFiles,
         std::max<std::int64_t>(0, used_bytes_ - assigned_bytes_),
         {},
         unexplained_bytes_per_day(evaluation_)});
    mark_largest_of_major_causes();
    return std::move(holdings_);
  }

 private:
  bool is_major(std::int64_t bytes, double per_day) const {
    return static_cast<double>(bytes) > kMajorShare * static_cast<double>(used_bytes_) ||
           per_day > kMajorShare * growth_per_day_;
  }

  void add(Holding holding) {
    assigned_bytes_ += holding.bytes;
    if (is_major(holding.bytes, holding.bytes_per_day)) holding.is_major = true;
    holdings_.push_back(std::move(holding));
  }

  // Many small holdings with one cause, such as open ledgers, can exceed kMajorShare together. Marks the largest of
  // them as major, so that the operator gets a recommendation for that cause.
  void mark_largest_of_major_causes() {
    std::map<std::pair<Cause, BacklogCause>, std::vector<Holding*>> by_cause;
    for (auto& one : holdings_)
      by_cause[{one.cause, one.backlogs.empty() ? BacklogCause{} : one.backlogs.front()->cause}].push_back(&one);
    for (const auto& [cause, holdings] : by_cause) {
      std::int64_t bytes = 0;
      double per_day = 0;
      for (const auto* holding : holdings) {
        bytes += holding->bytes;
        per_day += holding->bytes_per_day;
      }
      const auto weight = [](const Holding* one) { return bytes_in_two_weeks(one->bytes, one->bytes_per_day); };
      if (is_major(bytes, per_day)) std::ranges::max(holdings, {}, weight)->is_major = true;
    }
  }

  Holding holding_of(BacklogCause cause, std::vector<const Backlog*> backlogs) const {
    std::ranges::stable_sort(backlogs, std::greater{}, [&](const Backlog* one) {
      return std::tuple(one->cause == cause, bytes_in_two_weeks(one->bytes_as_slowest_cursor, one->bytes_per_day),
                        one->pinned_bytes);
    });
    Holding holding{.cause = Cause::kBacklog, .backlogs = std::move(backlogs)};
    std::int64_t most_pinned = 0;
    for (const auto* backlog : holding.backlogs) {
      if (backlog->cause != cause) continue;
      holding.bytes += backlog->bytes_as_slowest_cursor;
      holding.bytes_per_day += backlog->bytes_per_day;
      most_pinned = std::max(most_pinned, backlog->pinned_bytes);
    }
    holding.is_major = is_major(std::max(holding.bytes, most_pinned), holding.bytes_per_day);
    return holding;
  }

  // Adds a Holding for each backlog that is not idle. Leaked subscriptions (kLeak) share one Holding, because one
  // cleanup plan removes them all. The backlogs on brokers that could not be read also share one.
  void add_backlogs() {
    std::map<BacklogCause, std::vector<const Backlog*>> joined;
    for (const auto& backlog : backlogs_.list) {
      if (backlog.cause == BacklogCause::kLeak || backlog.cause == BacklogCause::kUnread) {
        joined[backlog.cause].push_back(&backlog);
      } else if (backlog.cause != BacklogCause::kIdle) {
        add(holding_of(backlog.cause, {&backlog}));
      }
    }
    for (auto& [cause, backlogs] : joined) add(holding_of(cause, std::move(backlogs)));
  }

  // Adds the holdings of idle backlogs. Small backlogs share one holding, because together they can fill a disk.
  void add_idle_backlogs() {
    std::vector<const Backlog*> small;
    const auto is_idle = [](const Backlog* one) { return one->cause == BacklogCause::kIdle; };
    for (const auto& [root, backlogs] : sets_to_remove_together(backlogs_.list)) {
      auto idle = backlogs | std::views::filter(is_idle);
      if (idle.empty()) continue;
      auto holding = holding_of(BacklogCause::kIdle, backlogs);
      if (holding.is_major || std::ranges::any_of(idle, &Backlog::has_warning)) {
        add(std::move(holding));
      } else {
        std::ranges::copy(idle, std::back_inserter(small));
      }
    }
    if (!small.empty()) add(holding_of(BacklogCause::kIdle, std::move(small)));
  }

  // Returns the namespaces whose retained data is over 1% of the used space, or over 5% of the growth.
  std::set<std::string> namespaces_with_large_retention() const {
    std::map<std::string_view, std::int64_t> bytes;
    for (const auto& [name, ns] : evaluation_.namespaces())
      bytes[name] = ns.topics.disk_bytes(StorageCause::kRetention);
    for (const auto& [partition, held] : backlogs_.retained_bytes) bytes[model::namespace_of(partition)] += held;
    std::set<std::string> names;
    for (const auto& [name, held] : bytes) {
      if (!is_minor(held, used_bytes_)) names.emplace(name);
    }
    for (const auto& source : evaluation_.growth.sources) {
      if (source.cause == results::GrowthCause::kRetention && is_major(0, source.bytes_per_day))
        names.insert(source.ns);
    }
    return names;
  }

  // Adds the namespace's retained data: one Holding per topic with its own retention policy, and one for the others.
  void add_retention(const std::string& ns) {
    std::map<std::string_view, Holding> scopes;  // by topic name; "" for the topics without their own policy
    model::TopicView view;
    view.ns = ns;
    evaluation_.for_each_topic(ns, [&](std::string_view name, const results::TopicTotals& totals) {
      view.name = name;
      const auto policy = model::effective_retention(snapshot_, view);
      if (!policy.value || !detector::retains_acknowledged_data(*policy.value)) return;
      auto& scope = scopes[policy.is_per_topic() ? model::without_partition(name) : ""];
      const auto bytes = totals.disk_bytes(StorageCause::kRetention) + value_or_default(backlogs_.retained_bytes, name);
      scope.bytes += bytes;
      auto& retained = scope.retained;
      retained.policy = policy;
      retained.offloaded_bytes += value_or_default(offloaded_, name);
      if (bytes <= retained.largest_bytes) return;
      retained.largest_bytes = bytes;
      retained.largest_partition = name;
    });
    for (const auto& source : evaluation_.growth.sources | std::views::filter(is_expected_growth)) {
      if (source.cause != results::GrowthCause::kRetention || source.ns != ns || !scopes.contains(source.topic))
        continue;
      scopes.at(source.topic).bytes_per_day = source.bytes_per_day;
      scopes.at(source.topic).retained.growth = &source;
    }
    for (auto& [topic, scope] : scopes) {
      scope.cause = Cause::kRetention;
      scope.name = topic.empty() ? std::string_view(ns) : topic;
      add(std::move(scope));
    }
  }

  void add_topic(const std::string& topic) {
    std::map<Cause, std::int64_t> bytes;
    for (const auto name : evaluation_.partitions_of(topic)) {
      const auto totals = evaluation_.find_topic(name)->totals.topics;
      const auto& stored = totals.stored;
      bytes[Cause::kOpenLedger] += totals.disk_bytes(StorageCause::kOpenLedger);
      bytes[Cause::kAwaitingTrim] += totals.disk_bytes(StorageCause::kAwaitingTrim);
      bytes[Cause::kCompacted] += totals.disk_bytes(StorageCause::kCompacted);
      if (backlogs_.covered_partitions.contains(name)) continue;
      bytes[Cause::kUnknownUse] += totals.disk_bytes(StorageCause::kUnknown);
      bytes[Cause::kActiveBacklog] += disk_bytes(totals, backlog_bytes(stored) - stored[StorageCause::kUnknown]);
    }
    for (const auto& [cause, held] : bytes) {
      if (held > 0) add({cause, held, topic});
    }
  }

  // Returns the bytes that retention keeps in tiered storage. Omits partitions with less than detect.held_min_bytes.
  std::map<std::string_view, std::int64_t> offloaded_by_partition() const {
    std::map<std::string_view, std::int64_t> bytes;
    for (const auto& finding : evaluation_.findings) {
      if (finding.rule == "held_without_cursor" && finding.cause == "retention")
        bytes[finding.subject] = finding.details.get<std::int64_t>("offloaded_bytes").value_or(0);
    }
    return bytes;
  }

  const model::Snapshot& snapshot_;
  const results::Evaluation& evaluation_;
  const Backlogs& backlogs_;
  const std::map<std::string_view, std::int64_t> offloaded_ = offloaded_by_partition();
  const std::int64_t used_bytes_ = sum_share_bytes(disk_shares(evaluation_));
  double growth_per_day_ = unexplained_bytes_per_day(evaluation_);
  std::int64_t assigned_bytes_ = 0;  // the total size of `holdings_`
  std::vector<Holding> holdings_;
};

}  // namespace

std::vector<Holding> find_holdings(const Situation& situation, const Backlogs& backlogs) {
  return HoldingFinder(situation, backlogs).find();
}

}  // namespace tidemark::advice
