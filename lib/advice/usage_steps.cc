#include "advice/usage_steps.h"

#include <fmt/format.h>

#include <algorithm>
#include <boost/pending/disjoint_sets.hpp>
#include <iterator>
#include <map>
#include <ranges>
#include <set>
#include <utility>

#include "advice/cursor_remedies.h"
#include "advice/remedy.h"
#include "advice/risk.h"
#include "advice/usage/backlogs.h"
#include "base/units.h"

namespace tidemark::advice {
namespace {

using Rows = std::vector<const Usage*>;

Urgency quota_urgency(const Usage& row) {
  if (!row.cursors || row.cursors->quota == nullptr) return Urgency::kNone;
  if (blocks_producers(*row.cursors->quota)) return Urgency::kBlocksWrites;
  // Eviction from a leaked subscription is not urgent, because no consumer is waiting for those messages.
  return row.problem() == Cause::kLeak ? Urgency::kNone : Urgency::kLosesMessages;
}

bool matters_more(const Usage* a, const Usage* b) {
  // A removal of idle subscriptions can include leaks, but its remedy is that of the idle ones.
  if (a->problem() != b->problem() && (a->problem() == Cause::kLeak || b->problem() == Cause::kLeak))
    return b->problem() == Cause::kLeak;
  if (a->is_major != b->is_major) return a->is_major;
  if (quota_urgency(*a) != quota_urgency(*b)) return quota_urgency(*a) > quota_urgency(*b);
  if (a->disk_bytes_in_two_weeks() != b->disk_bytes_in_two_weeks())
    return a->disk_bytes_in_two_weeks() > b->disk_bytes_in_two_weeks();
  return a->cursors->pinned.disk_bytes > b->cursors->pinned.disk_bytes;
}

// The groups whose client keeps leaving subscriptions behind, as pairs of namespace and name pattern.
using GrowingGroups = std::set<std::pair<std::string_view, std::string_view>>;

GrowingGroups find_growing_groups(const results::Evaluation& evaluation) {
  GrowingGroups groups;
  for (const model::Finding& finding : evaluation.findings) {
    const bool is_warning = finding.severity > model::Severity::kInfo;
    if (finding.rule == model::RuleId::kSubscriptionCountGrowth && finding.ns && is_warning)
      groups.emplace(*finding.ns, finding.group);
  }
  return groups;
}

// Returns the namespace and the name pattern that the row's subscriptions share.
std::pair<std::string_view, std::string_view> group_of_row(const Usage& row) {
  return {model::namespace_of(row.topic), row.cursors->largest.group};
}

// True if one of the rows that the default plan does not list has a warning.
bool any_has_warning(const Rows& rows, const GrowingGroups& growing) {
  return std::ranges::any_of(rows, [&](const Usage* row) {
    if (row->problem() == Cause::kLeak) return false;
    return row->cursors->has_warning() || growing.contains(group_of_row(*row));
  });
}

bool has_abandoned_backlog(const Usage* row) {
  return row->problem() == Cause::kLeak && row->cursors->largest.state != model::State::kUnused;
}

bool is_leak(const Usage* row) { return row->problem() == Cause::kLeak; }

// Returns the rows of the first groups. A command names each group, and must stay short enough to paste.
Rows first_groups(const Rows& rows) {
  constexpr std::size_t kMaxGroups = 200;
  std::set<std::pair<std::string_view, std::string_view>> groups;
  Rows first;
  for (const Usage* row : rows) {
    if (groups.size() < kMaxGroups) groups.insert(group_of_row(*row));
    if (groups.contains(group_of_row(*row))) first.push_back(row);
  }
  return first;
}

bool are_idle_rows_major(const DiskUsage& usage, const Rows& rows) {
  std::int64_t bytes = 0;
  std::int64_t most_pinned_bytes = 0;
  double bytes_per_day = 0;
  for (const Usage* row : rows) {
    if (row->problem() != Cause::kIdle) continue;
    bytes += row->size.disk_bytes;
    most_pinned_bytes = std::max(most_pinned_bytes, row->cursors->pinned.disk_bytes);
    bytes_per_day += row->disk_bytes_per_day;
  }
  return usage.is_major(std::max(bytes, most_pinned_bytes), bytes_per_day);
}

// Which rows a removal of idle subscriptions may include.
enum class IdleScope : bool { kWithoutLeakingGroups, kWithLeaks };

// Divides the idle subscriptions into sets that must be removed together. Two rows are in one set if they pin mostly
// the same ledgers, or if they have the same namespace and name pattern. All leaks are in one set, as in one plan.
std::vector<Rows> idle_sets(const DiskUsage& usage, const GrowingGroups& growing, IdleScope scope) {
  const std::vector<Usage>& rows = usage.rows;
  std::set<std::pair<std::string_view, std::string_view>> excluded;
  for (const Usage& row : rows) {
    if (scope == IdleScope::kWithoutLeakingGroups && is_leak(&row)) excluded.insert(group_of_row(row));
  }
  const auto takes_part = [&](const Usage& row) {
    if (!is_leak(&row) && row.problem() != Cause::kIdle) return false;
    return row.is_listed && !excluded.contains(group_of_row(row));
  };

  boost::disjoint_sets_with_storage<> sets(rows.size());
  std::map<std::pair<std::string_view, std::string_view>, std::size_t> by_pattern;
  std::optional<std::size_t> last_leak;
  for (std::size_t i = 0; i < rows.size(); ++i) {
    if (!takes_part(rows[i])) continue;
    const Cursors& cursors = *rows[i].cursors;
    sets.union_set(i, by_pattern.try_emplace(group_of_row(rows[i]), i).first->second);
    if (is_leak(&rows[i])) sets.union_set(i, std::exchange(last_leak, i).value_or(i));
    for (const auto& [other, bytes] : cursors.shared_bytes) {
      if (takes_part(rows[other]) && 2 * bytes >= cursors.pinned.disk_bytes) sets.union_set(i, other);
    }
  }
  std::map<std::size_t, Rows> members;
  for (std::size_t i = 0; i < rows.size(); ++i) {
    if (takes_part(rows[i])) members[sets.find_set(i)].push_back(&rows[i]);
  }

  // Small sets share one step, because together they can fill a disk.
  std::vector<Rows> result;
  Rows small;
  for (Rows& set : std::views::values(members)) {
    std::ranges::stable_sort(set, matters_more);
    if (set.front()->problem() != Cause::kIdle) continue;
    if (are_idle_rows_major(usage, set) || any_has_warning(set, growing)) {
      result.push_back(std::move(set));
    } else {
      std::ranges::copy(set, std::back_inserter(small));
    }
  }
  std::ranges::stable_sort(result, matters_more, [](const Rows& set) { return set.front(); });
  result.resize(std::min(result.size(), kMaxActionsPerKind));
  std::ranges::stable_sort(small, matters_more);
  if (are_idle_rows_major(usage, small)) result.push_back(std::move(small));
  std::ranges::transform(result, result.begin(), first_groups);
  return result;
}

class StepBuilder {
 public:
  StepBuilder(const Situation& situation, const DiskUsage& usage) : situation_(situation), usage_(usage) {}

  std::vector<Action> build() && {
    Rows leaks;
    Rows unread;
    Rows single_backlogs;
    Usage deleted{.cause = Cause::kDeleted, .object = kTheBookies};
    for (const Usage& row : usage_.rows) {
      if (!row.is_listed) continue;
      if (needs_compaction(row.cause)) add_deleted_data(row, deleted);
      if (needs_compaction(row.cause) || row.problem() == Cause::kIdle || !needs_step(row)) continue;
      if (!row.cursors) {
        actions_.push_back(data_step(row));
      } else if (is_leak(&row)) {
        leaks.push_back(&row);
      } else {
        (row.problem() == Cause::kBrokerUnread ? unread : single_backlogs).push_back(&row);
      }
    }
    // One compaction frees all deleted data, one scan reads all brokers, and one plan removes all leaks.
    if ((deleted.size.disk_bytes > 0 || deleted.is_reported) && needs_step(deleted))
      actions_.push_back(data_step(deleted));
    for (Rows* rows : {&leaks, &unread, &single_backlogs}) std::ranges::stable_sort(*rows, matters_more);
    if (!unread.empty()) actions_.push_back(backlog_step(unread, remedy_for(situation_, unread)));
    for (const Usage* row : single_backlogs | std::views::take(kMaxActionsPerKind))
      actions_.push_back(backlog_step({row}, remedy_for(situation_, *row)));
    add_removal_steps(leaks);
    mark_large_steps();
    return std::move(actions_);
  }

 private:
  void add_deleted_data(const Usage& row, Usage& sum) const {
    if (row.cause == Cause::kMaybeDeleted) sum.cause = row.cause;
    sum.size += row.size;
    sum.is_major = usage_.is_major(sum.size.disk_bytes, /*disk_bytes_per_day=*/0);
    sum.is_reported = sum.is_reported || row.is_reported;
  }

  // True if the row is large, and the disks are known to be short of space.
  bool is_space_needed(const Usage& row) const {
    // If only some topics are monitored, a large share of their data may be a small share of the disks.
    if (!situation_.snapshot.covers_all_topics()) return false;
    return row.is_major && is_short_of_space(headroom_);
  }

  // True if the row is large, and the disks are not known to have ample room.
  bool may_space_be_needed(const Usage& row) const { return row.is_major && headroom_ != DiskHeadroom::kAmple; }

  bool needs_step(const Usage& row) const {
    if (row.is_sum_of_small_topics()) return row.cause != Cause::kPartialLedger && is_space_needed(row);
    if (row.cursors && row.cursors->quota != nullptr) return true;
    switch (row.problem()) {
      case Cause::kLeak:
        return true;
      case Cause::kScheduledJob:
      case Cause::kPartialLedger:
        return false;
      case Cause::kKept:
      case Cause::kKeptIdle:
        return row.cursors->has_warning() || may_space_be_needed(row);
      case Cause::kReconnecting:
      case Cause::kIdle:
      case Cause::kJustUsed:
      case Cause::kPartlyConsumed:
      case Cause::kBrokerUnread:
      case Cause::kUnloaded:
      case Cause::kUnacknowledged:
      case Cause::kStalled:
      case Cause::kLagging:
      case Cause::kDelayed:
      case Cause::kReplication:
      case Cause::kTopicCompaction:
      case Cause::kDeduplication:
        return row.cursors->has_warning() || row.is_major;
      case Cause::kRetainedBacklog:
      case Cause::kRetention: {
        const bool is_unlimited = row.retained->policy.value == model::Retention{-1, -1};
        if (is_unlimited) return row.is_major;
        return may_space_be_needed(row);
      }
      case Cause::kOffloadFails:
        return row.is_major;
      case Cause::kCompacted:
      case Cause::kOtherFiles:
        return may_space_be_needed(row);
      case Cause::kOpenLedger:
      case Cause::kAwaitingTrim:
        if (row.is_reported) return row.is_major;
        return is_space_needed(row);
      case Cause::kDeleted:
      case Cause::kUncollected:
        if (row.is_reported) return row.is_major || is_short_of_space(headroom_);
        return is_space_needed(row);
      case Cause::kAwaitingCompaction:
      case Cause::kMaybeDeleted:
        return is_space_needed(row);
      case Cause::kCompactionSuspended:
        return !is_short_of_space(headroom_);
      case Cause::kUnreferenced:
        // The step lists the ledgers.
        if (situation_.snapshot.ledgers) return false;
        return row.is_reported || may_space_be_needed(row);
      case Cause::kActiveBacklog:
      case Cause::kActiveReplication:
      case Cause::kUnread:
      case Cause::kUnreadSpace:
      case Cause::kCollectorStopped:
      case Cause::kMarkedOffloaded:
      case Cause::kOrphans:
        break;
    }
    return row.is_reported || is_space_needed(row);
  }

  // True for a removal that is known to free nothing, unless it ends another problem or an abandoned backlog.
  bool is_useless_removal(const Action& step, const Rows& rows) const {
    if (std::ranges::any_of(rows, has_abandoned_backlog)) return false;
    if (step.remedy.effect != Effect::kRemoves || (step.outcome && step.outcome->freed.has_data())) return false;
    if (step.urgency != Urgency::kNone || step.benefit == Benefit::kEndsRisk) return false;
    const auto has_no_backlog = [](const Usage* row) { return row->cursors->largest.state == model::State::kUnused; };
    const bool frees_nothing = step.frees_bytes ? *step.frees_bytes == 0 : std::ranges::all_of(rows, has_no_backlog);
    if (!frees_nothing) return false;
    return growing_groups_.empty();
  }

  // Adds the steps for subscriptions without a consumer. No two of them list the same subscription. The default plan is
  // preferred, because it needs no judgment about idle ones.
  void add_removal_steps(const Rows& leaks) {
    std::optional<Action> default_plan;
    if (!leaks.empty() && situation_.snapshot.untracked.is_empty()) {
      default_plan = backlog_step(leaks, remedy_for(situation_, leaks));
    } else if (!leaks.empty()) {
      // A plan for all topics would be refused, because they do not fit in memory.max_bytes.
      const Rows named = first_groups(leaks);
      default_plan = backlog_step(named, removal_remedy(situation_, named));
    }
    const auto idle_fills_quota = [](const Usage& row) {
      return row.problem() == Cause::kIdle && quota_urgency(row) != Urgency::kNone;
    };
    const auto falls_short = [&](const Action& plan) {
      const bool leaves_disk_warning = has_disk_warning(evaluation_) && plan.benefit != Benefit::kEndsRisk;
      return leaves_disk_warning || std::ranges::any_of(usage_.rows, idle_fills_quota);
    };
    if (default_plan && falls_short(*default_plan)) {
      IdleSteps wider = idle_steps(IdleScope::kWithLeaks);
      if (wider.removes_leaks) {
        std::ranges::move(wider.steps, std::back_inserter(actions_));
        return;
      }
    }
    if (default_plan && !is_useless_removal(*default_plan, leaks)) actions_.push_back(std::move(*default_plan));
    std::ranges::move(idle_steps(IdleScope::kWithoutLeakingGroups).steps, std::back_inserter(actions_));
  }

  struct IdleSteps {
    std::vector<Action> steps;
    bool removes_leaks = false;  // a step includes the leaks, and achieves notably more than the default plan
  };

  // Returns the actions for idle subscriptions, which may belong to periodic jobs. Their removal is suggested only if
  // they or a disk have a warning.
  IdleSteps idle_steps(IdleScope scope) const {
    const bool disk_has_warning = has_disk_warning(evaluation_);
    const auto replaces_default_plan = [&](const Action& step, const Rows& rows) {
      if (step.remedy.effect != Effect::kRemoves || std::ranges::none_of(rows, is_leak)) return false;
      return step.benefit == Benefit::kEndsRisk || step.urgency != Urgency::kNone || are_idle_rows_major(usage_, rows);
    };
    IdleSteps result;
    Rows all;
    for (const Rows& rows : idle_sets(usage_, growing_groups_, scope)) {
      const bool offers_removal = disk_has_warning || any_has_warning(rows, growing_groups_);
      const Action& step = result.steps.emplace_back(idle_step(rows, offers_removal));
      result.removes_leaks = result.removes_leaks || replaces_default_plan(step, rows);
      std::ranges::copy(rows, std::back_inserter(all));
    }
    // Sets that free enough space only together share one step.
    const bool is_one_enough = std::ranges::count(result.steps, Benefit::kEndsRisk, &Action::benefit) > 0;
    if (!disk_has_warning || result.steps.size() < 2 || is_one_enough) return result;
    all = first_groups(all);
    Action joint = backlog_step(all, removal_remedy(situation_, all));
    if (joint.benefit != Benefit::kEndsRisk) return result;
    const bool removes_leaks = replaces_default_plan(joint, all);
    return {{std::move(joint)}, removes_leaks};
  }

  Action idle_step(const Rows& rows, bool offers_removal) const {
    if (offers_removal) {
      Action removal = backlog_step(rows, removal_remedy(situation_, rows));
      if (!is_useless_removal(removal, rows)) return removal;
    }
    return backlog_step(rows, remedy_for(situation_, rows));
  }

  static Action start_step(const Usage& row, Remedy remedy) {
    const model::CauseDescriptor& cause = descriptor_of(row.problem());
    Action step{.cause = cause.step_name, .object = row.object, .remedy = std::move(remedy), .data = cause.cause};
    // A step that only waits or asks does not say how the data can be freed.
    step.loss = step.remedy.effect == Effect::kUnknown ? Loss::kUnknown : cause.loss;
    return step;
  }

  // Sets what the step frees and achieves. For a removal, that is the result of its command's plan.
  void predict_backlog_step(const Rows& rows, CursorSet cursors, Action& step) const {
    const bool removes = step.remedy.effect == Effect::kRemoves;
    const plan::Decision decision = removes ? situation_.decide(step.remedy.selection) : plan::Decision{};
    const bool is_planned = !decision.listed.empty() && (decision.frees.has_data() || !must_wait(decision, rows));
    if (is_planned) {
      cursors.clear();
      for (const plan::Member& member : decision.listed) cursors.emplace(member.topic, member.name);
    }
    const model::FreedStorage freed = is_planned ? decision.frees : freed_without(situation_, cursors);
    detector::AssumedCleanup cleanup;
    cleanup.is_removed = [&](const model::CursorVerdict& cursor) { return contains(cursors, cursor); };
    if (freed != model::kUnknownSize) cleanup.freed_bytes = freed.disk_bytes;
    if (cleanup.freed_bytes && removes) step.outcome = outcome_of(situation_, freed);
    predict_benefit(cleanup, step);
    if (!removes || is_planned) return;
    // A removal that no plan can make yet is ranked by its later effect, but promises nothing.
    step.outcome.reset();
    step.frees_bytes.reset();
    step.disk_after.reset();
  }

  Action backlog_step(const Rows& rows, Remedy remedy) const {
    Action step = start_step(*rows.front(), std::move(remedy));
    step.object = label_of(rows);
    for (const Usage* row : named_rows(rows)) step.named_groups.emplace_back(row->cursors->largest.group);
    CursorSet cursors;
    Size pinned = rows.front()->cursors->pinned;
    Size held;
    const Usage* at_quota = rows.front();
    for (const Usage* row : rows) {
      cursors.insert(row->cursors->members.begin(), row->cursors->members.end());
      held += row->size;
      if (row->cursors->pinned.disk_bytes > pinned.disk_bytes) pinned = row->cursors->pinned;
      step.held_bytes_in_two_weeks += row->disk_bytes_in_two_weeks();
      step.held_bytes_per_day += row->disk_bytes_per_day;
      if (quota_urgency(*row) > quota_urgency(*at_quota)) at_quota = row;
    }
    // Backlogs on one topic overlap, so the largest one is their total.
    const bool spans_topics = rows.size() > 1 && !are_on_one_topic(rows);
    if (spans_topics && held.disk_bytes > pinned.disk_bytes) pinned = held;
    step.held_bytes = std::max(held.disk_bytes, pinned.disk_bytes);
    step.urgency = quota_urgency(*at_quota);

    predict_backlog_step(rows, std::move(cursors), step);

    if (step.urgency != Urgency::kNone && at_quota->cursors->quota != nullptr) {
      step.remedy.reason = quota_reason(*at_quota);
      step.named_groups.emplace_back(at_quota->cursors->largest.group);
    } else if (step.outcome && !step.outcome->freed.has_data() && step.benefit == Benefit::kEndsRisk) {
      step.remedy.reason = "This removal frees no space yet, but stops the growth.";
    } else if (!step.outcome && step.remedy.reason.empty() && pinned.topic_bytes > 0) {
      const std::string_view one_row = rows.front()->cursors->has_several_names ? "The subscriptions pin" : "It pins";
      step.remedy.reason = fmt::format("{} {}.", rows.size() > 1 ? "The subscriptions hold about" : one_row,
                                       format_bytes(pinned.topic_bytes));
    }
    return step;
  }

  static std::string quota_reason(const Usage& row) {
    const Cursors& cursors = *row.cursors;
    const std::string_view name = cursors.has_several_names ? cursors.largest.group : cursors.largest.cursor;
    if (blocks_producers(*cursors.quota)) return fmt::format("The backlog of '{}' blocks producers.", name);
    return fmt::format("A backlog quota drops unread messages of '{}'.", name);
  }

  Action data_step(const Usage& row) const {
    Action step = start_step(row, remedy_for(situation_, row));
    step.held_bytes = row.size.disk_bytes;
    step.held_bytes_per_day = row.disk_bytes_per_day;
    // Retained data is kept on purpose, so its size counts toward the ranking only while it fills the disks.
    const bool causes_growth = usage_.is_major(/*disk_bytes=*/0, row.disk_bytes_per_day);
    const bool size_counts = row.problem() != Cause::kRetention || (is_short_of_space(headroom_) && causes_growth);
    if (size_counts) step.held_bytes_in_two_weeks = row.disk_bytes_in_two_weeks();

    detector::AssumedCleanup cleanup;
    if (step.remedy.effect != Effect::kStopsGrowth) cleanup.freed_bytes = row.size.disk_bytes;
    if (row.retained) cleanup.stopped_retention = row.retained->growth;
    cleanup.stops_unexplained = row.problem() == Cause::kOtherFiles;
    if (step.remedy.effect == Effect::kCompacts) step.outcome = outcome_of_compaction(situation_);
    predict_benefit(cleanup, step);
    const bool is_deleted_data = step.category() == Category::kDeleted || row.problem() == Cause::kMaybeDeleted;
    if (is_deleted_data) {
      // How much a compaction frees is unknown unless it is promised.
      if (step.remedy.effect != Effect::kCompacts) step.frees_bytes.reset();
      const bool is_large_and_reported = row.is_major && row.is_reported;
      if (is_large_and_reported && has_full_bookie_) step.urgency = Urgency::kBlocksWrites;
    }
    if (!step.outcome && step.remedy.reason.empty()) step.remedy.reason = data_reason(row);
    return step;
  }

  std::string data_reason(const Usage& row) const {
    const std::int64_t bytes = row.size.disk_bytes;
    if (bytes == 0) return {};
    const std::string share = share_text(bytes, usage_.total_disk_bytes);
    const std::string size = row.size.topic_bytes > 0 ? fmt::format(" ({})", format_bytes(row.size.topic_bytes)) : "";
    return fmt::format("This step concerns {} of the {}{}.", share, usage_.total_name(), size);
  }

  // Sets what the step frees, and whether it ends the risk, if `cleanup` is its result.
  void predict_benefit(const detector::AssumedCleanup& cleanup, Action& step) const {
    const Effect effect = step.remedy.effect;
    const std::optional<detector::RemovalOutcome>& outcome = step.outcome;
    step.is_reliable = outcome && !outcome->stays_on_disks() && outcome->obstacle != detector::Obstacle::kUnevenData;
    const bool needs_broker_to_write = effect == Effect::kReleases && step.category() != Category::kDeleted;
    if (effect == Effect::kUnknown || (needs_broker_to_write && writes_fail_)) return;
    if (effect != Effect::kInvestigates) step.frees_bytes = cleanup.freed_bytes;
    if (!is_short_of_space(headroom_)) return;

    const std::vector<results::DiskForecast> disks = detector::forecast_after_cleanup(evaluation_, cleanup);
    const results::DiskForecast* urgent_before = detector::most_urgent_disk(evaluation_);
    const auto urgent_index = static_cast<std::size_t>(urgent_before - evaluation_.disks.data());
    if (step.outcome && step.outcome->is_promised()) step.disk_after = disks[urgent_index];
    if (!ends_disk_risk(evaluation_, disks)) return;
    step.benefit = Benefit::kEndsRisk;
    step.leaves_no_risk = leaves_no_disk_risk(evaluation_, disks);
    if (has_full_bookie_) step.urgency = Urgency::kBlocksWrites;
  }

  // True if space is short, and the step's data is not tiny and causes most of the growth.
  bool fills_disks(const Action& step) const {
    if (!is_short_of_space(headroom_)) return false;
    const bool is_notable = usage_.is_major(step.held_bytes, /*disk_bytes_per_day=*/0);
    return is_notable && step.held_bytes_per_day > usage_.total_disk_bytes_per_day / 2;
  }

  void mark_large_steps() {
    double largest = 0;
    for (const Action& step : actions_) largest = std::max(largest, step.held_bytes_in_two_weeks);
    for (Action& step : actions_) {
      const bool is_large = step.held_bytes_in_two_weeks >= largest / 2;
      if (is_large || fills_disks(step)) step.benefit = std::max(step.benefit, Benefit::kLarge);
    }
  }

  const Situation& situation_;
  const DiskUsage& usage_;
  const results::Evaluation& evaluation_ = situation_.evaluation;
  const DiskHeadroom headroom_ = assess_disk_headroom(situation_);
  const bool has_full_bookie_ = has_full_bookie(situation_);
  const bool writes_fail_ = writes_fail(evaluation_);
  const GrowingGroups growing_groups_ = find_growing_groups(evaluation_);
  std::vector<Action> actions_;
};

}  // namespace

std::vector<Action> usage_steps(const Situation& situation, const DiskUsage& usage) {
  return StepBuilder(situation, usage).build();
}

}  // namespace tidemark::advice
