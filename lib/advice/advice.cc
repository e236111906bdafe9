#include "advice/advice.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <ranges>
#include <tuple>

#include "advice/bookie_steps.h"
#include "advice/cursor_steps.h"
#include "advice/disk_space.h"
#include "advice/headline.h"
#include "advice/holdings.h"
#include "advice/policy_steps.h"
#include "advice/topic_steps.h"
#include "detector/compaction/compaction_safety.h"
#include "detector/forecast/disks.h"
#include "detector/forecast/rates.h"
#include "detector/forecast/topic_projection.h"

namespace tidemark::advice {
namespace {

// The maximum number of recommended actions of one kind. 40 covers all large backlogs: at most 19 can each exceed 5% of
// the used space, and at most 19 can each exceed 5% of the growth.
constexpr std::size_t kMaxActionsPerKind = 40;

// How much an action helps against a filling disk, best first. kFallback is adding disk space.
enum class ActionTier : std::uint8_t { kEndsRisk, kHelps, kFallback, kMinor };

ActionTier classify_action_tier(const Action& action, DiskHeadroom space) {
  if (ends_disk_risk(action)) return ActionTier::kEndsRisk;
  if (action.step == Step::kAddSpace) return ActionTier::kFallback;
  return action.is_major || space != DiskHeadroom::kAtRisk ? ActionTier::kHelps : ActionTier::kMinor;
}

double ranking_weight(const Action& action, DiskHeadroom space) {
  // Retained data is kept on purpose, so its size counts toward the ranking only while a disk is at risk.
  if (look_up_step_traits(action.step).loss == Loss::kRetainedData && space != DiskHeadroom::kAtRisk)
    return space == DiskHeadroom::kAmple ? 0 : bytes_in_two_weeks(0, action.bytes_per_day);
  return bytes_in_two_weeks(action.frees_bytes.value_or(action.held_bytes), action.bytes_per_day);
}

// Returns the action's sort key. Actions with lower keys are listed first.
auto action_sort_key(const Action& action, DiskHeadroom space) {
  // Among equally urgent actions, raising a quota comes first, because it unblocks the producers at once.
  return std::tuple(
      -static_cast<int>(action.urgency), action.step != Step::kRaiseQuota, classify_action_tier(action, space),
      ends_disk_risk(action) ? look_up_step_traits(action.step).loss : Loss::kNothing,
      action.outcome ? -action.outcome->days_gained : 0, -ranking_weight(action, space), -action.held_bytes);
}

Urgency quota_urgency(const Backlog& backlog) {
  if (backlog.quota == nullptr) return Urgency::kNone;
  if (blocks_producers(*backlog.quota)) return Urgency::kBlocksWrites;
  // Eviction from a leaked subscription is not urgent, because no consumer is waiting for those messages.
  return backlog.cause == BacklogCause::kLeak ? Urgency::kNone : Urgency::kLosesMessages;
}

const Backlog& most_urgent_backlog(const Holding& holding) {
  return *std::ranges::max(holding.backlogs, {}, [&](const Backlog* one) {
    return std::tuple(one->cause == holding.backlogs.front()->cause, quota_urgency(*one), one->severity);
  });
}

// Merges several parts of the used disk space into one Holding, so that one action can address them all.
Holding merge_holdings(const std::vector<const Holding*>& holdings) {
  Holding all{.cause = Cause::kBacklog, .is_major = true};
  for (const auto* holding : holdings) {
    all.bytes += holding->bytes;
    all.bytes_per_day += holding->bytes_per_day;
    std::ranges::copy(holding->backlogs, std::back_inserter(all.backlogs));
  }
  return all;
}

class Advisor {
 public:
  explicit Advisor(const Situation& situation) : situation_(situation) {}

  Advice advise() && {
    add_cluster_steps();
    for (const auto& holding : holdings_) add_step(holding);
    add_backlog_steps();
    add_fallback_steps();
    sort_and_mark_essential_actions();
    const auto is_warning = [](const model::Finding& finding) { return finding.severity > model::Severity::kInfo; };
    const bool is_healthy = !evaluation_.outage && std::ranges::none_of(evaluation_.findings, is_warning) &&
                            std::ranges::count(backlogs_.list, BacklogCause::kLeak, &Backlog::cause) == 0;
    return {is_healthy, build_headline(situation_, backlogs_, is_healthy), std::move(actions_)};
  }

 private:
  void add_cluster_steps() {
    const auto add_first = [&](const std::vector<Action>& steps) {
      std::ranges::copy(steps | std::views::take(kMaxActionsPerKind), std::back_inserter(actions_));
    };
    if (const auto& outage = evaluation_.outage) {
      actions_.push_back({Step::kEndOutage, "the cluster", fmt::format("First, {}. Then scan again.", outage->remedy),
                          invocation_.scan(), Urgency::kOutage});
    } else if (bookies_may_be_down(situation_.snapshot)) {
      // Unreachable bookies count as an outage only if other requests failed too. Otherwise the bookies probably just
      // use another HTTP port.
      actions_.push_back({Step::kCheckBookies, "the bookies",
                          fmt::format("Check that the bookies are running, starting with {}. If they use another HTTP "
                                      "port, scan with --set clusters.0.bookies.metrics_port=PORT.",
                                      situation_.snapshot.bookies.front().name),
                          invocation_.check(), situation_.requests_failed ? Urgency::kOutage : Urgency::kNone});
    }
    if (disk_headroom_ != DiskHeadroom::kAtRisk) add_first(quota_steps(situation_));
    add_first(ttl_steps(situation_));
  }

  // Adds the action for one part of the used disk space, if that part needs one. Backlogs are only collected here.
  void add_step(const Holding& holding) {
    const auto object = model::short_topic_name(holding.name);
    // If only some topics are monitored, a large share of their data may be a small share of the disks.
    const bool is_needed =
        holding.is_major && is_short_of_space(disk_headroom_) && situation_.snapshot.covers_all_topics();
    const bool may_be_needed = holding.is_major && disk_headroom_ != DiskHeadroom::kAmple;
    const auto is_reported = [&](std::string_view cause) {
      return holding.is_major && has_finding(evaluation_, holding.name, cause);
    };
    switch (holding.cause) {
      case Cause::kBacklog:
        if (needs_step(holding)) backlog_holdings_.push_back(&holding);
        break;
      case Cause::kRetention:
        if (may_be_needed || (holding.is_major && is_unlimited(holding.retained)))
          add(retention_step(situation_, holding), holding, {.stopped_retention = holding.retained.growth});
        break;
      case Cause::kActiveBacklog:
        if (is_needed) add_for_whole_holding(active_backlog_step(situation_, holding.name), holding);
        break;
      case Cause::kUnknownUse:
        if (is_needed)
          add_for_whole_holding({Step::kCheckAccess, object,
                                 fmt::format("Find out why the cursors or policies of {} could not be read.", object),
                                 invocation_.check()},
                                holding);
        break;
      case Cause::kOpenLedger:
        if (is_needed || is_reported("open_ledger") || is_reported("rollover_overdue"))
          add_for_whole_holding(open_ledger_step(situation_, holding.name), holding);
        break;
      case Cause::kAwaitingTrim:
        if (is_needed || is_reported("unloaded")) add_for_whole_holding(trim_step(situation_, holding.name), holding);
        break;
      case Cause::kCompacted:
        if (may_be_needed)
          add_for_whole_holding(
              {Step::kReviewCompactedKeys, object,
               fmt::format(
                   "Ask the owner of {} whether it has unused keys. Compaction keeps the newest message of every key.",
                   object)},
              holding);
        break;
      case Cause::kSmallTopics:
        // This data is spread over many small topics and no single change frees it, so the action predicts no freed
        // space.
        if (is_needed)
          add({Step::kListTopics, "the smaller topics",
               "Compare the namespaces and owners of the data that is spread over many smaller topics.",
               invocation_.scan_all()},
              holding, {});
        break;
      case Cause::kDeleted:
        add_steps_with_known_sizes(deleted_data_steps(situation_, holding, is_needed));
        break;
      case Cause::kUnreferenced:
        add_steps_with_known_sizes(unreferenced_data_steps(situation_, holding, may_be_needed));
        break;
      case Cause::kOtherFiles:
        if (may_be_needed) add(other_files_step(), holding, {.stops_unexplained = true});
        break;
    }
  }

  static bool is_unlimited(const RetainedData& retained) { return retained.policy.value == model::Retention{-1, -1}; }

  Action other_files_step() const {
    if (evaluation_.storage.may_omit_topics()) {
      return {Step::kCheckAccess, "the bookies",
              "Find out what else is on the disks. It may be the topics that were not read.", invocation_.check()};
    }
    return {Step::kFindOtherFiles, "the bookies",
            "Run du on the bookies' ledger disks to find the data that is in no topic. Do not delete BookKeeper's own "
            "files."};
  }

  bool needs_step(const Holding& holding) const {
    const auto& backlog = most_urgent_backlog(holding);
    if (backlog.cause == BacklogCause::kLeak || backlog.quota != nullptr) return true;
    if (backlog.cause == BacklogCause::kScheduledJob) return false;
    // Mention a backlog that is kept on purpose, such as a silenced or protected subscription's, only if it has a
    // warning or disk space may be short.
    const bool is_kept_and_harmless = backlog.cause == BacklogCause::kKept && disk_headroom_ == DiskHeadroom::kAmple;
    return backlog.has_warning() || (holding.is_major && !is_kept_and_harmless);
  }

  void add_backlog_steps() {
    std::ranges::stable_sort(backlog_holdings_, std::greater{}, [](const Holding* one) {
      const auto& backlog = most_urgent_backlog(*one);
      return std::tuple(backlog.cause == BacklogCause::kLeak, one->is_major, quota_urgency(backlog),
                        bytes_in_two_weeks(one->bytes, one->bytes_per_day), backlog.pinned_bytes);
    });
    backlog_holdings_.resize(std::min(backlog_holdings_.size(), kMaxActionsPerKind));
    std::vector<const Holding*> idle;
    for (const auto* holding : backlog_holdings_) {
      if (holding->backlogs.front()->cause == BacklogCause::kIdle) {
        idle.push_back(holding);
      } else {
        actions_.push_back(backlog_step(*holding, false));
      }
    }
    add_idle_steps(idle);
  }

  // True if an action that was already added keeps the disks from filling, with a less serious data loss than `loss`.
  bool ends_risk_with_loss_below(Loss loss) const {
    return std::ranges::any_of(actions_, [&](const Action& action) {
      return ends_disk_risk(action) && look_up_step_traits(action.step).loss < loss;
    });
  }

  // Adds the actions for idle subscriptions, which may belong to periodic jobs. Their removal is suggested in only two
  // cases: the backlog has a warning, or a disk has a warning that no less destructive action resolves.
  void add_idle_steps(const std::vector<const Holding*>& idle) {
    const bool needs_space = has_disk_warning(evaluation_) && !ends_risk_with_loss_below(Loss::kIdleBacklog);
    std::vector<Action> steps;
    for (const auto* holding : idle) {
      auto step = backlog_step(*holding, true);
      const bool would_help = ends_disk_risk(step) || !expects_jobs_to_return(evaluation_);
      if (!(needs_space && would_help) && !most_urgent_backlog(*holding).has_warning())
        step = backlog_step(*holding, false);
      if (!would_help) step.outcome.reset();
      steps.push_back(std::move(step));
    }
    if (needs_space && idle.size() > 1 && std::ranges::none_of(steps, ends_disk_risk)) {
      if (auto joint = backlog_step(merge_holdings(idle), true); ends_disk_risk(joint)) steps = {std::move(joint)};
    }
    std::ranges::move(steps, std::back_inserter(actions_));
  }

  Action backlog_step(const Holding& holding, bool offers_removal) const {
    auto action = cursor_step(situation_, holding.backlogs, offers_removal);
    const auto& urgent = most_urgent_backlog(holding);
    action.urgency = quota_urgency(urgent);
    if (action.urgency != Urgency::kNone) action.summary.insert(0, quota_text(evaluation_, urgent) + " ");
    if (action.urgency == Urgency::kBlocksWrites && disk_headroom_ == DiskHeadroom::kAtRisk)
      action.summary += " A higher quota would fill the disks sooner.";
    std::int64_t retained_bytes = 0;
    for (const auto* backlog : holding.backlogs) retained_bytes += backlog->retained_bytes;
    action.held_bytes = std::max(holding.bytes + retained_bytes, holding.backlogs.front()->pinned_bytes);
    CursorSet cursors;
    for (const auto* backlog : holding.backlogs) cursors.insert(backlog->members.begin(), backlog->members.end());
    action.format = size_format_for(situation_, cursors);
    const auto freed = bytes_freed_without_cursors(evaluation_, cursors);
    if (look_up_step_traits(action.step).effect == Effect::kFrees) action.frees_bytes = freed;
    return with_outcome(std::move(action), holding,
                        {[&](const model::CursorVerdict& cursor) { return contains(cursors, cursor); }, freed});
  }

  // Adds an action that affects all the disk space in `holding`.
  void add_for_whole_holding(Action action, const Holding& holding) {
    if (look_up_step_traits(action.step).effect == Effect::kFrees) action.frees_bytes = holding.bytes;
    add(std::move(action), holding, {.freed_bytes = holding.bytes});
  }

  // Adds actions whose `held_bytes` and `frees_bytes` are already set, and predicts their effect on the disks.
  void add_steps_with_known_sizes(std::vector<Action> steps) {
    const auto used_bytes = sum_share_bytes(disk_shares(evaluation_));
    for (auto& action : steps) {
      const auto bytes = action.frees_bytes.value_or(action.held_bytes);
      add(std::move(action), {.is_major = !is_minor(bytes, used_bytes)}, {.freed_bytes = bytes});
    }
  }

  void add(Action action, const Holding& holding, const detector::AssumedCleanup& assumed_cleanup) {
    actions_.push_back(with_outcome(std::move(action), holding, assumed_cleanup));
  }

  // True if a disk could fill sooner than `outcome` predicts, because Tidemark has not read a retention policy that may
  // keep new data.
  bool depends_on_unread_retention(const Outcome& outcome, const detector::AssumedCleanup& assumed_cleanup) const {
    if (!assumed_cleanup.is_removed || !has_partly_read_topics_) return false;
    auto worst_case = assumed_cleanup;
    worst_case.is_removed = [&](const model::CursorVerdict& cursor) {
      return assumed_cleanup.is_removed(cursor) && detector::has_known_retention(situation_.snapshot, cursor.topic);
    };
    return predict_disk_outcome(evaluation_, worst_case).value().days_left <
           std::min(outcome.days_left, detector::in_days(detector::kForecastHorizon));
  }

  // Returns `action` with the holding's size and growth, and with the disk forecast after `assumed_cleanup`.
  Action with_outcome(Action action, const Holding& holding, const detector::AssumedCleanup& assumed_cleanup) const {
    action.held_bytes = std::max(action.held_bytes, holding.bytes);
    action.bytes_per_day = holding.bytes_per_day;
    action.is_major = holding.is_major;
    const auto topic = holding.cause == Cause::kRetention ? holding.retained.largest_partition : holding.name;
    if (!topic.empty()) action.format = size_format_for(situation_, topic);
    if (disk_headroom_ == DiskHeadroom::kAtRisk) action.outcome = predict_disk_outcome(evaluation_, assumed_cleanup);
    if (action.outcome && depends_on_unread_retention(*action.outcome, assumed_cleanup))
      action.outcome->is_uncertain = true;
    if (is_removal(action.step) && action.outcome && action.frees_bytes > 0) {
      const detector::ClusterCompactionCheck compaction(situation_.snapshot.bookies, *action.frees_bytes);
      if (compaction.has_admin_api && !compaction.refusals.empty()) action.summary += " Compaction is not safe yet.";
    }
    if (has_read_only_bookie_ && ends_disk_risk(action)) action.urgency = Urgency::kBlocksWrites;
    return action;
  }

  // The step has a command only if no setting leaves out topics, because the command repeats the user's settings.
  Action scan_whole_cluster_step() const {
    std::string_view setting;
    if (situation_.snapshot.shard.count > 1) {
      setting = "clusters[].shards";
    } else if (situation_.snapshot.selection.has_patterns()) {
      setting = "clusters[].namespaces";
    }
    if (setting.empty()) {
      return {Step::kAddSpace, "the bookies", "Scan the whole cluster to see what fills the disks.",
              invocation_.scan_cluster()};
    }
    return {Step::kAddSpace, "the bookies",
            fmt::format("Scan the whole cluster without {} to see what fills the disks, or add disk space.", setting)};
  }

  // Adds general advice where the specific actions are not enough: add disk space, check access, or start monitoring.
  void add_fallback_steps() {
    const auto is_full_index = [&](const auto& disk) { return detector::is_index_disk(disk) && is_at_risk(disk); };
    // Deleting retained data does not count as a solution here, so that more disk space is suggested as an alternative.
    const bool is_solved = ends_risk_with_loss_below(Loss::kRetainedData);
    const bool is_full = disk_headroom_ == DiskHeadroom::kAtRisk || has_read_only_bookie_;
    const bool leaves_out_topics = situation_.snapshot.filtered || situation_.snapshot.shard.count > 1;
    if (leaves_out_topics && is_short_of_space(disk_headroom_)) {
      actions_.push_back(scan_whole_cluster_step());
    } else if ((is_full && !is_solved) || std::ranges::any_of(evaluation_.disks, is_full_index)) {
      actions_.push_back(
          {Step::kAddSpace, "the bookies",
           "If no other step is enough, add disk space. Restart a bookie after you enlarge its full disk."});
    }
    const auto is_about_access = [](const Action& one) {
      return one.step == Step::kEndOutage || one.step == Step::kReachBrokers || one.step == Step::kCheckBookies ||
             one.step == Step::kCheckAccess;
    };
    if (situation_.requests_failed && std::ranges::none_of(actions_, is_about_access)) {
      actions_.push_back(
          {Step::kCheckAccess, "the cluster", "Find out why the data is incomplete.", invocation_.check()});
      actions_.back().held_bytes = evaluation_.totals().topics.disk_bytes(results::StorageCause::kUnknown);
    }
    if (actions_.empty() && situation_.is_unmonitored) {
      actions_.push_back({Step::kMonitor, "the cluster", "Monitor the cluster, to get an alert for the next leak.",
                          invocation_.serve()});
    }
  }

  void sort_and_mark_essential_actions() {
    std::ranges::stable_sort(actions_, {},
                             [&](const Action& action) { return action_sort_key(action, disk_headroom_); });
    if (actions_.empty()) return;
    auto& first = actions_.front();
    first.is_essential = true;
    const auto mark_essential = [&](auto value, auto member) {
      if (const auto found = std::ranges::find(actions_, value, member); found != actions_.end())
        found->is_essential = true;
    };
    mark_essential(Step::kRemoveLeaks, &Action::step);
    mark_essential(Step::kCheckBookies, &Action::step);
    // An outage or an unsafe compaction must be resolved first, so the short list needs no further actions.
    if (first.step == Step::kEndOutage || first.step == Step::kPrepareCompaction) return;
    mark_essential(Step::kAddSpace, &Action::step);
    mark_essential(Step::kCheckAccess, &Action::step);
    // Urgent actions sort first, but may free little space. If the first action leaves the disks at risk, also show the
    // best action that is not urgent.
    if (disk_headroom_ == DiskHeadroom::kAtRisk && !ends_disk_risk(first))
      mark_essential(Urgency::kNone, &Action::urgency);
  }

  const Situation& situation_;
  const results::Evaluation& evaluation_ = situation_.evaluation;
  const Invocation& invocation_ = situation_.invocation;
  const DiskHeadroom disk_headroom_ = assess_disk_headroom(situation_);
  const bool has_read_only_bookie_ =
      std::ranges::count(situation_.snapshot.bookies, model::BookieState::kReadOnly, &model::BookieView::state) > 0;
  const bool has_partly_read_topics_ = detector::partly_read_bytes(situation_.snapshot, evaluation_) > 0;
  const Backlogs backlogs_ = find_backlogs(evaluation_);
  const std::vector<Holding> holdings_ = find_holdings(situation_, backlogs_);
  std::vector<const Holding*> backlog_holdings_;  // the backlog holdings that need a step
  std::vector<Action> actions_;
};

}  // namespace

Advice advise(const Situation& situation) { return Advisor(situation).advise(); }

Action action_for(const Situation& situation, const results::Group& group) {
  const auto backlog = make_unsized_backlog(situation.evaluation, group);
  if (backlog.cause == BacklogCause::kLeak) return single_removal_step(situation, backlog);
  auto action = cursor_step(situation, std::array{&backlog}, is_consumerless(group.worst.state));
  // Drop the suggested `tidemark explain` command, because the user is already reading its output.
  if (action.step == Step::kAskAboutConsumer) action.command = {};
  if (backlog.cause == BacklogCause::kJustUsed)
    action.summary +=
        " It was used recently, so its consumer may only be reconnecting. A plan skips it for up to an hour.";
  return action;
}

}  // namespace tidemark::advice
