// Between the steps that end the risk and the rest, the ranking has those that are at least half as large as the
// largest, and then adding disk space. From the smallest loss to the largest, the order is: nothing, an abandoned
// backlog, an idle backlog, data that is silenced, protected or retained, and unknown data.
#include "advice/advice.h"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <map>
#include <ranges>
#include <tuple>

#include "advice/cluster_steps.h"
#include "advice/headline.h"
#include "advice/risk.h"
#include "advice/usage_steps.h"
#include "detector/bookie/disks.h"
#include "detector/forecast/forecast_text.h"
#include "model/name_glob.h"

namespace tidemark::advice {
namespace {

// How many actions that are not urgent a shortened list has at most.
constexpr std::size_t kMaxOtherSteps = 3;

void append_first(const std::vector<Action>& steps, std::vector<Action>& actions) {
  std::ranges::copy(steps | std::views::take(kMaxActionsPerKind), std::back_inserter(actions));
}

bool needs_more_space(const Situation& situation, const std::vector<Action>& actions) {
  if (has_full_bookie(situation)) return true;
  for (const results::DiskForecast& disk : situation.evaluation.disks) {
    if (detector::is_index_disk(disk) && is_at_risk(disk)) return true;
  }
  if (assess_disk_headroom(situation) != DiskHeadroom::kAtRisk) return false;
  // A repair takes time and can fail, so it is enough only while no disk has a warning.
  const bool has_time = !has_disk_warning(situation.evaluation);
  return std::ranges::none_of(actions, [&](const Action& action) {
    const bool ends_risk = action.category() && action.benefit == Benefit::kEndsRisk;
    const bool keeps_wanted_data = action.loss < Loss::kKeptData;
    const bool is_reliable_enough = has_time || action.is_reliable;
    return ends_risk && keeps_wanted_data && is_reliable_enough;
  });
}

// Adds general advice where the specific actions are not enough: add disk space, check access, or start monitoring.
void add_fallback_steps(const Situation& situation, std::vector<Action>& actions) {
  const bool leaves_out_topics =
      situation.snapshot.filtered || situation.snapshot.shard.count > 1 || situation.listing != nullptr;
  if (leaves_out_topics && is_short_of_space(assess_disk_headroom(situation))) {
    actions.push_back(scan_whole_cluster_step(situation));
  } else if (needs_more_space(situation, actions)) {
    actions.push_back(add_space_step(situation));
  }
  const Command check = situation.invocation.check();
  const auto checks_access = [&](const Action& action) {
    return action.urgency == Urgency::kOutage || action.remedy.command == check;
  };
  if (situation.requests_failed && std::ranges::none_of(actions, checks_access))
    actions.push_back(incomplete_data_step(situation));
  if (actions.empty() && situation.is_unmonitored) {
    const Remedy monitor{"Monitor the cluster, to get an alert for the next leak.", situation.invocation.serve()};
    actions.push_back({"none", "the cluster", monitor});
  }
}

bool ranks_before(const Action& a, const Action& b) {
  if (a.urgency != b.urgency) return a.urgency > b.urgency;
  if (a.benefit != b.benefit) return a.benefit > b.benefit;
  // A small loss does not make up for a smaller benefit, if neither benefit is large.
  if (a.benefit != Benefit::kSmall && a.loss != b.loss) return a.loss < b.loss;
  return a.held_bytes_in_two_weeks > b.held_bytes_in_two_weeks;
}

// True if the operator need not look at later steps: this one must succeed first, or is known to end the risk.
bool is_enough(const Action& action) {
  if (action.urgency == Urgency::kOutage) return true;
  // If adding space is urgent, it ranks before the steps for the data that fills the disks.
  if (action.benefit == Benefit::kAddsSpace) return action.urgency == Urgency::kNone;
  return action.leaves_no_risk && action.is_reliable;
}

// Chooses the actions that a shortened list shows: the urgent ones, and then a few more until one is enough. `actions`
// must be ranked.
void mark_essential_actions(std::vector<Action>& actions) {
  std::size_t others_left = kMaxOtherSteps;
  for (Action& action : actions) {
    // advise() offers to add space only if no other step is enough, so that step must not be hidden.
    const bool is_always_shown = action.urgency != Urgency::kNone || action.benefit == Benefit::kAddsSpace;
    if (!is_always_shown && others_left == 0) continue;
    action.is_essential = true;
    if (!is_always_shown) --others_left;
    if (is_enough(action)) others_left = 0;
  }
}

// Returns the bar that the headline describes: that of the first step for a filling disk, or else the largest. A leak
// can be what fills a disk, although retention holds more.
std::optional<MainCause> main_cause_of_cluster(const Situation& situation, const Advice& advice) {
  std::vector<Category> candidates;
  if (is_short_of_space(assess_disk_headroom(situation))) {
    for (const Action& action : advice.actions) {
      const bool explains_nothing = action.category() == Category::kOther && action.held_bytes_per_day <= 0;
      if (explains_nothing) continue;
      if (action.category() && action.benefit >= Benefit::kLarge) candidates.push_back(*action.category());
    }
  }
  for (const UsageBar& bar : sum_by_category(advice.usage)) candidates.push_back(bar.category);
  const std::vector<UsageBar> bars = main_usage_bars(advice.usage);
  for (const Category category : candidates) {
    const auto bar = std::ranges::find(bars, category, &UsageBar::category);
    if (bar != bars.end()) return MainCause{*bar};
  }
  return std::nullopt;
}

// Returns the category in which the listed owners' subscriptions hold the most data. A ledger that several cursors pin
// is in the row of the slowest, which may be another owner's, so a row that pins more than all listed rows hold counts
// with what it pins.
std::optional<MainCause> main_cause_of_owners(const DiskUsage& usage) {
  std::map<Category, Size> held;
  Size total;
  for (const Usage& row : usage.rows) {
    if (!row.is_listed || !row.cursors) continue;
    held[category_of(row.cause)] += row.size;
    total += row.size;
  }
  for (const Usage& row : usage.rows) {
    if (!row.is_listed || !row.cursors || row.cursors->pinned.disk_bytes <= total.disk_bytes) continue;
    Size& size = held[category_of(row.cause)];
    if (row.cursors->pinned.disk_bytes > size.disk_bytes) size = row.cursors->pinned;
  }
  const auto largest = std::ranges::max_element(held, {}, [](const auto& entry) { return entry.second.disk_bytes; });
  if (largest == held.end() || largest->second.topic_bytes == 0) return std::nullopt;
  return MainCause{.bar = {largest->first, largest->second.disk_bytes}, .owner_bytes = largest->second.topic_bytes};
}

// The outcome that the headline promises.
struct HeadlinePromise {
  detector::RemovalOutcome outcome;
  const Action* step = nullptr;  // the step that has this outcome, if any
};

// Returns the outcome of removing the listed subscriptions without a consumer, if a plan can free nearly all that
// they hold. If a step removes some, it is that step's outcome. A report thus never has two figures for one removal.
std::optional<HeadlinePromise> promise_of_headline(const Situation& situation, const Advice& advice) {
  constexpr double kNearlyAll = 0.9;
  CursorSet cursors;
  for (const Usage& row : advice.usage.rows) {
    if (category_of(row.problem()) != Category::kNoConsumer || !row.cursors || !row.is_listed) continue;
    cursors.insert(row.cursors->members.begin(), row.cursors->members.end());
  }
  const auto size_of = [](const auto& freed) { return static_cast<double>(freed.bytes + freed.after_rollover_bytes); };
  const model::FreedStorage all = freed_without(situation, cursors);
  if (size_of(all) == 0) return std::nullopt;
  const auto step = std::ranges::find_if(
      advice.actions, [](const Action& one) { return one.is_essential && one.remedy.effect == Effect::kRemoves; });
  if (step == advice.actions.end()) {
    model::Selection selection;
    for (const auto& [topic, name] : cursors) selection.members[std::string(topic)].add(model::escape_as_glob(name));
    const model::FreedStorage planned = situation.decide(std::move(selection)).frees;
    if (size_of(planned) < kNearlyAll * size_of(all)) return std::nullopt;
    return HeadlinePromise{outcome_of(situation, planned)};
  }
  if (!step->outcome || size_of(step->outcome->freed) < kNearlyAll * size_of(all)) return std::nullopt;
  return HeadlinePromise{*step->outcome, &*step};
}

bool has_essential_step(const model::Finding& finding, const std::vector<Action>& actions) {
  const std::optional<Usage> row = usage_of_finding(finding);
  if (!row) return false;
  return std::ranges::any_of(actions, [&](const Action& action) {
    if (!action.is_essential || !action.data) return false;
    if (needs_compaction(row->cause)) return needs_compaction(*action.data);
    return action.data == row->cause && (action.object == row->object || action.object == kTheBookies);
  });
}

std::vector<Warning> other_warnings(const Situation& situation, const std::vector<Action>& actions) {
  std::map<std::tuple<std::string_view, model::Severity, model::FindingCause, bool>, Warning> similar;
  for (const model::Finding& finding : situation.listed().findings) {
    if (finding.severity == model::Severity::kInfo) continue;
    // The table of subscriptions shows the states, but does not say that one is critical.
    if (finding.is_state() && finding.severity != model::Severity::kCritical) continue;
    if (is_in_headline(situation, finding) || has_essential_step(finding, actions)) continue;
    Warning& warning = similar[{finding.rule_name(), finding.severity, finding.cause, finding.has_stopped}];
    if (warning.largest != nullptr) ++warning.others;
    if (warning.largest == nullptr || is_listed_before(finding, *warning.largest)) warning.largest = &finding;
  }
  std::vector<Warning> warnings;
  std::ranges::copy(std::views::values(similar), std::back_inserter(warnings));
  std::ranges::stable_sort(warnings,
                           [](const Warning& a, const Warning& b) { return is_listed_before(*a.largest, *b.largest); });
  return warnings;
}

// Adds the groups that the essential actions name, and those on which the dates of the most urgent disk depend.
void add_named_groups(const results::Evaluation& evaluation, Advice& advice) {
  for (const Action& action : advice.actions) {
    if (action.is_essential) advice.named_groups.insert(action.named_groups.begin(), action.named_groups.end());
  }
  const results::DiskForecast* disk = detector::most_urgent_disk(evaluation);
  if (disk == nullptr) return;
  for (const results::Estimate& estimate : disk->estimates) {
    const detector::ConditionalBacklogs backlogs = detector::find_conditional_backlogs(evaluation, estimate.assumption);
    for (const std::string_view group : backlogs.named_groups) advice.named_groups.emplace(group);
  }
}

// True if there is no warning, and the default plan is empty.
bool is_healthy(const results::Evaluation& evaluation, const DiskUsage& usage) {
  const auto is_warning = [](const model::Finding& finding) { return finding.severity > model::Severity::kInfo; };
  if (evaluation.outage || std::ranges::any_of(evaluation.findings, is_warning)) return false;
  return std::ranges::count(usage.rows, Cause::kLeak, &Usage::problem) == 0;
}

}  // namespace

std::string Warning::subject() const {
  std::string name = largest->ns.value_or(largest->subject);
  if (largest->topic) name = model::short_topic_name(*largest->topic);
  return others > 0 ? fmt::format("{} (and {} similar)", name, others) : name;
}

bool is_listed_before(const model::Finding& a, const model::Finding& b) {
  if (a.severity != b.severity) return a.severity > b.severity;
  // Bookie findings matter most when a disk is filling.
  const bool a_is_bookie = a.level == model::Level::kBookie;
  const bool b_is_bookie = b.level == model::Level::kBookie;
  if (a_is_bookie != b_is_bookie) return a_is_bookie;
  if (a.has_stopped != b.has_stopped) return b.has_stopped;
  if (a.bytes != b.bytes) return a.bytes > b.bytes;
  return a.usage_percent > b.usage_percent;
}

Advice advise(const Situation& situation) {
  Advice advice;
  advice.usage = list_disk_usage(situation);
  std::vector<Action>& actions = advice.actions;
  if (std::optional<Action> outage = outage_step(situation)) actions.push_back(std::move(*outage));
  if (std::optional<Action> read_only = read_only_step(situation)) actions.push_back(std::move(*read_only));
  // A higher quota would fill the disks sooner.
  if (!has_disk_warning(situation.evaluation)) append_first(quota_steps(situation), actions);
  append_first(ttl_steps(situation), actions);
  append_first(expiration_steps(situation), actions);
  if (std::optional<Action> untracked = untracked_topic_step(situation)) actions.push_back(std::move(*untracked));
  std::ranges::move(usage_steps(situation, advice.usage), std::back_inserter(actions));
  add_fallback_steps(situation, actions);
  std::ranges::stable_sort(actions, ranks_before);
  // An owner's own steps come before the one for the whole cluster, however little they free.
  if (situation.listing != nullptr)
    std::ranges::stable_partition(actions, [](const Action& action) { return action.benefit != Benefit::kAddsSpace; });
  mark_essential_actions(actions);
  // A step has the same number in the short list and in the full one.
  std::ranges::stable_partition(actions, &Action::is_essential);

  const bool healthy = is_healthy(situation.evaluation, advice.usage);
  std::optional<MainCause> main =
      situation.listing != nullptr ? main_cause_of_owners(advice.usage) : main_cause_of_cluster(situation, advice);
  std::optional<HeadlinePromise> promise;
  if (main && main->bar.category == Category::kNoConsumer && !healthy) promise = promise_of_headline(situation, advice);
  if (promise) main->removal = promise->outcome;
  for (Action& action : actions) {
    const bool is_in_headline = promise && promise->step == &action;
    if (!action.outcome || !action.remedy.reason.empty() || is_in_headline) continue;
    const bool is_removal = action.remedy.effect == Effect::kRemoves;
    action.remedy.reason = outcome_sentence(is_removal ? "This removal" : "That", *action.outcome);
  }
  advice.headline = build_headline(situation, advice.usage, main, healthy);
  advice.warnings = other_warnings(situation, actions);
  add_named_groups(situation.evaluation, advice);
  return advice;
}

}  // namespace tidemark::advice
