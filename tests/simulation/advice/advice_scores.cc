// Scores the advice of first scans on generated clusters. See tests/simulation/README.md.
#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <iomanip>
#include <sstream>
#include <string>

#include "advice/advice.h"
#include "advice/risk.h"
#include "base/text.h"
#include "detector/evaluate.h"
#include "plan/plan.h"
#include "simulation/commands.h"
#include "simulation/forecast/generator.h"
#include "simulation/forecast/scores.h"
#include "simulation/weeks/inventory_source.h"

namespace tidemark::generated::advice_scores {
namespace {

struct AdviceScores {
  // The step names the main cause or ends the risk. Steps for failing writes and lost messages must precede it.
  Share first_disk_step;
  Share first_step;     // counts those urgent steps as misses
  Share largest_topic;  // the baseline: the largest topic is that of the main cause
  Share kept_promise;
  Share promised_usage;  // steps after which the fullest disk is at most ten points above the promised usage
  Share enough;          // removals that hide the other steps, and after which no disk fills
  Share harmless;
  Share rows_add_up;
};

struct Scan {
  std::shared_ptr<const model::Snapshot> snapshot;
  results::Evaluation evaluation;
};

using Cursors = std::vector<std::pair<std::string, std::string>>;  // by partition and name

// Reads the options of one `tidemark plan` from `words`, and adds the cursors that it lists.
void add_planned(const Scan& scan, std::istream& words, Cursors& cursors) {
  plan::PlanOptions options;
  options.require_metadata = false;
  model::Selection& selection = options.selection;
  const auto next = [&words] {
    std::string value;
    words >> std::quoted(value, '\'');
    return value;
  };
  for (std::string word; words >> word;) {
    if (word == "--topic") selection.topics.insert(next());
    if (word == "--namespace") selection.namespaces.insert(next());
    if (word == "--group") selection.groups.insert(next());
    if (word == "--include-idle") selection.includes_idle = true;
    if (word == "--subscription") selection.names.add(next());
    if (word == "--skip-in-use") options.skips_in_use = true;
    if (word != "--select") continue;
    const std::string place = next();
    selection.members[std::ranges::count(place, '/') == 1 ? place : model::full_topic_name(place)].add(next());
  }
  const auto plan = plan::make_plan(*scan.snapshot, scan.evaluation, options);
  for (const auto& group : plan.groups) {
    for (const auto& member : group.members) {
      for (const auto& cursor : member.cursors) cursors.emplace_back(cursor.topic, member.subscription);
    }
  }
}

bool is_removal(const advice::Action& action) { return action.remedy.effect == advice::Effect::kRemoves; }

bool catches_up(const advice::Action& action) {
  return action.cause == "lagging" && action.remedy.effect == advice::Effect::kReleases;
}

// For the disks, a consumer that catches up is the same as a removal.
Cursors cursors_to_remove(const Scan& scan, const advice::Action& action) {
  Cursors cursors;
  if (catches_up(action)) {
    results::CursorReader reader(scan.evaluation);
    while (const auto* one = reader.next()) {
      if (action.object == fmt::format("'{}' on {}", one->cursor, model::short_topic_name(results::topic_of(*one))))
        cursors.emplace_back(one->topic, one->cursor);
    }
    return cursors;
  }
  std::istringstream words(action.remedy.command.text());
  add_planned(scan, words, cursors);
  return cursors;
}

// The advice promises disk space, so the bookies must store entry headers, which the regular family omits.
ClusterPlan generate_with_headers(std::uint64_t seed, Family family) {
  ClusterPlan plan = generate(seed, family);
  plan.entry_header_bytes = sim::WorldOptions{}.entry_header_bytes;
  return plan;
}

class ClusterScorer {
 public:
  ClusterScorer(std::uint64_t seed, Family family, AdviceScores& scores)
      : plan_(generate_with_headers(seed, family)), scores_(scores) {}

  // Scans about once a day while a disk fills, and otherwise about once a week.
  void run() {
    constexpr TimeMs kScanDelay = 240'000;  // A restarted broker first computes its statistics.
    test::VirtualClock clock(plan_.created_ms);
    test::FaultyCluster cluster({world_options(plan_), sim::Scenarios::none()}, clock);
    populate(cluster.world(), plan_);
    sim::Random random(plan_.seed);
    inventory::Options options;
    options.single_scan = true;
    const auto patterns = *detector::Patterns::compile({});
    const TimeMs end_ms = truth_.filled_ms().value_or(plan_.end_ms());
    for (TimeMs step = plan_.daemon_start_ms; step < end_ms; step += kStep * random.between(24, 72)) {
      if (!is_scored(truth_, step) && random.between(1, 7) > 1) continue;
      now_ = step + kScanDelay;
      weeks::InventorySource source(cluster, clock, options);
      const auto snapshot = source.poll_with_bookies(now_, true);
      score({snapshot, detector::evaluate(*snapshot, source.inventory().topics(), source.history(), patterns, {}, {})});
    }
  }

 private:
  struct Removal {
    double freed_bytes = 0;
    bool ends_disk_risk = false;
    double usage = 0;  // of the fullest disk, after a compaction
  };

  void score(const Scan& scan) {
    const advice::Situation situation{*scan.snapshot, scan.evaluation};
    const auto result = advise(situation);
    const auto& actions = result.actions;
    const auto count = [&](Share& share, bool passes, const std::string& fault) {
      share.add(passes);
      if (passes) return;
      fmt::print("Seed {}, day {:.1f}: {}.\n    {}\n", plan_.seed, plan_.day_of(now_), fault, result.headline.front());
      if (!actions.empty()) fmt::print("    {}\n", describe(actions.front().remedy));
    };
    const std::int64_t used_bytes = scan.evaluation.storage.disks.value().used_bytes;
    const std::int64_t difference = std::abs(result.usage.total_disk_bytes - used_bytes);
    count(scores_.rows_add_up, difference < used_bytes / 100, "the rows of disk usage do not add up");
    for (const advice::Action& action : actions) {
      if (!action.is_essential || !action.disk_after) continue;
      const bool hides_others = action.leaves_no_risk;
      const Removal removal = carry_out(scan, action, now_ + (hides_others ? kHorizon : 2 * kStep));
      const double promised =
          std::ranges::max(action.outcome->disks, {}, &detector::DiskOutcome::usage_after).usage_after;
      count(scores_.promised_usage, removal.usage <= promised + 0.1,
            fmt::format("the step for {} leaves {:.2f} instead of {:.2f}", action.object, removal.usage, promised));
      if (hides_others)
        count(scores_.enough, removal.ends_disk_risk, "the step for " + action.object + " is not enough");
    }
    if (is_healthy()) {
      const auto loses_data = [](const auto& action) { return action.is_essential && !action.remedy.loses.empty(); };
      count(scores_.harmless, std::ranges::none_of(actions, loses_data), "a step on a healthy cluster loses data");
    }
    if (!actions.empty() && is_removal(actions.front())) {
      const auto promised = static_cast<double>(actions.front().frees_bytes.value_or(0));
      const auto freed = carry_out(scan, actions.front(), now_).freed_bytes;
      count(scores_.kept_promise, std::abs(freed - promised) <= 0.1 * promised,
            fmt::format("the removal frees {:.1f} GB", freed / 1e9));
    }
    const auto* cause = main_cause();
    if (cause == nullptr) return;
    const auto solves = [&](auto action) { return action != actions.end() && addresses(scan, *action, *cause); };
    const auto for_disks = std::ranges::find(actions, advice::Urgency::kNone, &advice::Action::urgency);
    const bool first_solves = solves(actions.begin());
    scores_.first_step.add(first_solves);
    count(scores_.first_disk_step,
          std::ranges::any_of(actions.begin(), for_disks,
                              [&](const auto& urgent) { return addresses(scan, urgent, *cause); }) ||
              solves(for_disks),
          fmt::format("step 1 misses the cause ({} {})", cause->kind, cause->ns));
    scores_.largest_topic.add(model::namespace_of(scan.evaluation.storage.largest_topics.front().name) == cause->ns);
  }

  // True if no fault has begun, and no disk fills within kHorizon.
  bool is_healthy() const {
    const TimeMs left_ms = truth_.full_ms(now_).value_or(sim::kNever) - now_;
    const auto is_present_fault = [&](const Cause& cause) {
      return cause.kind != "backfill" && cause.start_ms <= now_;
    };
    return left_ms > kHorizon && std::ranges::none_of(truth_.causes(), is_present_fault);
  }

  // Returns the cause of at least two thirds of a filling disk's growth, or nullptr.
  const Cause* main_cause() const {
    if (!is_scored(truth_, now_) || truth_.causes().empty()) return nullptr;
    const TimeMs full_ms = *truth_.full_ms(now_);
    const auto growth_of = [&](const Cause& cause) { return std::max(0.0, cause.growth(now_, full_ms)); };
    double of_causes = 0;
    for (const auto& cause : truth_.causes()) of_causes += growth_of(cause);
    // Other data can shrink meanwhile, so the causes can exceed the net growth.
    const auto total = std::max(of_causes, data_.total_at(full_ms) - data_.total_at(now_));
    const auto& largest = *std::ranges::max_element(truth_.causes(), {}, growth_of);
    return total > 0 && 3 * growth_of(largest) >= 2 * total ? &largest : nullptr;
  }

  // The simulation can only remove subscriptions and speed up consumers, so any other step must name the cause.
  bool addresses(const Scan& scan, const advice::Action& action, const Cause& cause) const {
    const bool is_outside_topics = action.cause == "remainder" || action.cause == "unreferenced";
    if (cause.ns.empty() ? is_outside_topics : (action.object + "/").find(cause.ns + "/") != std::string::npos)
      return true;
    const TimeMs safe_until = now_ + std::max(14 * kDay, 2 * (*truth_.full_ms(now_) - now_));
    return (is_removal(action) || catches_up(action)) && carry_out(scan, action, safe_until).ends_disk_risk;
  }

  std::int64_t bytes_with_headers(const sim::Topic& topic) const {
    return topic.ledger().total_bytes() + plan_.entry_header_bytes * topic.ledger().total_entries();
  }

  // Repeats the simulation with the removal. The risk has ended if no disk fills before `until`. A disk is not enlarged
  // later, and no further fault or burst begins.
  Removal carry_out(const Scan& scan, const advice::Action& action, TimeMs until) const {
    auto plan = plan_;
    if (plan.enlargement && plan.enlargement->at_ms > now_) plan.enlargement.reset();
    for (auto& topic : plan.topics) {
      if (topic.subscription && is_after(topic.subscription->fails_ms, now_)) topic.subscription->fails_ms.reset();
      if (topic.offloader && is_after(topic.offloader->fails_ms, now_)) topic.offloader->fails_ms.reset();
      if (topic.delayed && topic.delayed->start_ms > now_) topic.delayed.reset();
      if (topic.backfill && topic.backfill->start_ms > now_) topic.backfill.reset();
    }
    if (plan.outside && plan.outside->start_ms > now_) plan.outside.reset();
    sim::World world(world_options(plan));
    populate(world, plan);
    world.advance_to(now_);
    Removal removal{.ends_disk_risk = true};
    for (const auto& [partition, name] : cursors_to_remove(scan, action)) {
      auto& topic = *world.find(partition);
      const std::int64_t before = bytes_with_headers(topic);
      topic.unsubscribe(name, now_);
      topic.trim(world.effective_topic_policies(topic), now_);
      const auto copies =
          world.ns(std::string(model::namespace_of(partition))).write_quorum.value_or(world.settings().write_quorum);
      removal.freed_bytes += static_cast<double>(copies * (before - bytes_with_headers(topic)));
    }
    const auto is_full = [](const sim::SimBookie& bookie) { return bookie.usage_percent() >= 100 * kDiskLimit; };
    for (TimeMs at = now_ + kStep; at < until && removal.ends_disk_risk; at += kStep) {
      world.advance_to(at);
      if (at == now_ + kStep) {
        for (sim::SimBookie& bookie : world.bookies().list()) {
          bookie.force_compaction();
          removal.usage = std::max(removal.usage, bookie.usage_percent() / 100);
        }
      }
      removal.ends_disk_risk = std::ranges::none_of(world.bookies().list(), is_full);
    }
    return removal;
  }

  const ClusterPlan plan_;
  const Truth truth_{plan_};
  const DiskData data_ = measure_data(plan_);
  AdviceScores& scores_;
  TimeMs now_ = 0;
};

// Returns true if every required score is reached.
bool print_scores(const AdviceScores& scores, Family family) {
  bool passes = true;
  const auto print = [&](std::string_view name, const Share& share, int required) {
    const bool is_reached = share.percent() >= required;
    fmt::print("{:<62} {:5.1f}% ({}/{}){}{}\n", name, share.percent(), share.count, share.total,
               required > 0 ? fmt::format(", required {}%", required) : "", is_reached ? "" : ": MISSED");
    passes = passes && is_reached;
  };
  print("Step 1 for the disk names the main cause or ends the risk", scores.first_disk_step,
        family == Family::kRegular ? 95 : 90);
  print("  if an earlier step for a reached quota counts as a miss", scores.first_step, 0);
  print("  baseline: the largest topic has the main cause", scores.largest_topic, 0);
  print("Removals that free the promised bytes, within 10%", scores.kept_promise, 95);
  print("Steps that leave the promised usage, within 10 points", scores.promised_usage, 95);
  print("Promised steps that hide the others, and prevent a full disk", scores.enough, 0);
  print("Healthy scans without a step that loses data", scores.harmless, 0);
  print("Scans whose rows of disk usage add up to the used space", scores.rows_add_up, 100);
  return passes;
}

}  // namespace

int run_command(int argc, char** argv) {
  const bool is_irregular = argc == 4 && std::string_view(argv[3]) == "--irregular";
  const Family family = is_irregular ? Family::kIrregular : Family::kRegular;
  const bool has_seeds = argc == 3 || is_irregular;
  const auto seed_at = [&](int index) { return parse_number<std::uint64_t>(has_seeds ? argv[index] : ""); };
  const auto first = seed_at(1);
  const auto last = seed_at(2);
  if (!first || !last) {
    fmt::print(stderr, "Usage: simulate advice_scores FIRST_SEED LAST_SEED [--irregular]\n");
    return 2;
  }
  AdviceScores scores;
  for (auto seed = *first; seed <= *last; ++seed) ClusterScorer(seed, family, scores).run();
  return print_scores(scores, family) ? 0 : 1;
}

}  // namespace tidemark::generated::advice_scores
