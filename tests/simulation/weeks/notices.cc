// Runs `plan` and `tidemark-cleanup --notice` every night for generated months, and checks each removal against what
// the clients really did. The cleanup's own checks of the live cluster are left out, so the notices alone must be safe.
#include "model/notices.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <span>
#include <sstream>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/text.h"
#include "fault_injector.h"
#include "inventory_source.h"
#include "plan/approvals.h"
#include "plan/notice_schedule.h"
#include "plan/plan_formats.h"
#include "sim/clients/clients.h"
#include "sim/scenarios/scenario_builder.h"
#include "simulation/commands.h"
#include "support/evaluate.h"

namespace tidemark::weeks::notices {
namespace {

using std::chrono::days;
using std::chrono::hours;
using Name = std::pair<std::string, std::string>;  // topic and subscription
using Reached = std::map<std::string_view, int>;

constexpr TimeMs kFirstDay = 1'767'225'600'000;
constexpr Duration kPollInterval = hours{2};
constexpr Duration kThreshold = days{8};
constexpr Duration kNight = days{1};
constexpr std::array<const char*, 3> kNamespaces{"shop/plain", "shop/ttl", "shop/quiet"};

class Workload : sim::ScenarioBuilder {
 public:
  explicit Workload(sim::World& world) : ScenarioBuilder(world, world.seed()) {}

  void build() {
    world_.ns("shop/ttl").ttl_seconds = random_.between(1, 12) * kDay / 1000;
    for (const char* ns : kNamespaces) {
      const std::string orders = create_topic_with_traffic(ns, "orders", random_rate(0.1, 0.5));
      const std::string events = create_topic_with_traffic(ns, "events", random_rate(0.1, 0.5));
      add(sim::pod_deployment(orders, "storefront", /*replicas=*/1, days{random_.between(2, 9)}, random_.next()));
      add_job({events, "monthly"}, days{30}, std::nullopt);
      add_job({orders, "irregular"}, days{random_.between(9, 45)}, std::nullopt);
      add_job({events, "retired"}, days{random_.between(1, 7)}, random_time_on_day(random_.between(3, 30)));
      for (const std::string& topic : {orders, events})
        add(sim::one_shot_consumer({topic, "test"}, {.at = random_time_on_day(random_.between(0, 30))},
                                   random_.next()));
    }
    add(sim::stop_publishers("persistent://shop/quiet/events", random_time_on_day(random_.between(5, 40)), hours{5}));
    add(sim::cluster_operator(days{random_.between(6, 25)}, days{random_.between(1, 4)}, random_.next()));
  }

 private:
  void add_job(const sim::SubscriptionSpec& spec, Duration period, OptionalTime stops) {
    add(sim::periodic_job(spec, period, Duration{random_.between(0, period.count())}, hours{1}, stops, random_.next()));
  }
};

// The poller, the history and the detector of `serve` or `plan`.
class Program {
 public:
  Program(test::FaultyCluster& cluster, test::VirtualClock& clock, const history::SavedHistory& saved)
      : source_(cluster, clock, kPollInterval, kThreshold) {
    history_.restore(saved);
    source_.restore(saved);
  }

  void poll(TimeMs at) {
    snapshot_ = source_.poll(at, {}, no_faults_);
    result_ = testing::evaluate(*snapshot_, history_, patterns_, {});
    history_.evict_expired(at);
  }

  history::SavedHistory save() { return history_.save(); }
  const testing::Poll& snapshot() const { return *snapshot_; }
  const testing::Evaluated& result() const { return result_; }

 private:
  InventorySource source_;
  FaultInjector no_faults_{1};
  history::History history_;
  detector::Patterns patterns_ = *detector::Patterns::compile({});
  std::shared_ptr<const testing::Poll> snapshot_;
  testing::Evaluated result_;
};

// What really happened to one subscription.
struct Life {
  OptionalTime used_ms;
  OptionalTime kept_ms;
  OptionalTime abandoned_ms;  // since when the running daemon has reported it as abandoned or unused
  OptionalTime untold_ms;     // the last poll that showed no notice for it
  OptionalTime told_due_ms;   // the date that the last poll showed
};

class Months {
 public:
  Months(std::uint64_t seed, Reached& reached)
      : reached_(&reached),
        random_(seed),
        period_(days{std::array{3, 10, 30}.at(seed % 3)}),
        cluster_(cluster_options(seed), clock_) {
    cluster_.world().add_client([this](sim::World& world) {
      watch_clients(world);
      return world.now() + 1;
    });
    daemon_.emplace(cluster_, clock_, history::SavedHistory{});
  }

  // Returns the number of violations.
  std::size_t run() {
    const TimeMs end = kFirstDay + Duration{days{50} + 2 * period_}.count();
    for (TimeMs now = kFirstDay + kPollInterval.count(); now < end; now += kPollInterval.count()) {
      if (now >= stopped_until_ms_) poll(now);
      if ((now - kFirstDay) % kNight.count() != 0) continue;
      // A cleanup refuses if the daemon's last poll is more than a day old.
      if (now - last_poll_ms_ <= kNight.count()) clean_up(now + Duration{std::chrono::minutes{20}}.count());
      change_keeps();
      if (now >= stopped_until_ms_ && random_.fraction() < 0.03) stop_daemon(now);
    }
    return failed_.size();
  }

 private:
  static sim::ClusterOptions cluster_options(std::uint64_t seed) {
    sim::ClusterOptions options{.world = {.seed = seed, .start_ms = kFirstDay}, .scenarios = sim::Scenarios::none()};
    options.world.step = std::chrono::minutes{10};
    options.scenarios.add_more = [](sim::World& world) { Workload(world).build(); };
    return options;
  }

  std::map<std::string, std::string>& properties(std::string_view ns) {
    return cluster_.world().ns(std::string(ns)).properties;
  }

  void watch_clients(const sim::World& world) {
    for (const sim::Topic* topic : world.topics()) {
      for (const auto& subscription : topic->subscriptions()) {
        const bool is_kept = properties(topic->ns()).contains("tidemark.keep:*:" + subscription->name());
        if (subscription->consumers.empty() && !is_kept) continue;
        Life& life = lives_[{topic->name(), subscription->name()}];
        (is_kept ? life.kept_ms : life.used_ms) = world.now();
        if (life.told_due_ms) ++(*reached_)[is_kept ? "keep during a notice" : "use during a notice"];
        life.abandoned_ms = life.told_due_ms = std::nullopt;
      }
    }
  }

  void change_keeps() {
    if (random_.fraction() > 0.12) return;
    auto& stored = properties(kNamespaces.at(random_.next() % kNamespaces.size()));
    const std::string key = random_.fraction() < 0.5 ? "tidemark.keep:*:test" : "tidemark.keep:*:retired";
    if (stored.erase(key) == 0) stored[key] = "still needed";
  }

  void stop_daemon(TimeMs now) {
    stopped_until_ms_ = now + random_.between(1, 5 * kNight.count());
    history::SavedHistory saved = daemon_.value().save();
    if (random_.fraction() < 0.5) saved.mark_crash();
    daemon_.emplace(cluster_, clock_, saved);
    for (auto& [name, life] : lives_) life.abandoned_ms.reset();
    ++(*reached_)["stopped daemon"];
  }

  void poll(TimeMs now) {
    Program& daemon = daemon_.value();
    daemon.poll(now);
    last_poll_ms_ = now;
    for (const model::CursorVerdict& verdict : daemon.result().cursors) {
      const Name name{verdict.topic, verdict.cursor};
      Life& life = lives_[name];
      life.told_due_ms = verdict.notice_due_ms;
      if (!verdict.notice_due_ms) life.untold_ms = now;
      // No plan lists an unused subscription whose name a person chose, so nobody can approve one.
      if (may_be_scaled_to_zero(verdict)) life.abandoned_ms.reset();
      if (is_abandoned_or_unused(verdict.state) && is_reclaimable(verdict))
        life.abandoned_ms = life.abandoned_ms.or_else(now);
      if (is_before(life.abandoned_ms + 2 * (period_ + kNight) + kPollInterval, now))
        fail(name, "was not removed within two periods and two runs");
    }
  }

  plan::Plan write_plan(const Program& scan) const {
    plan::PlanOptions options;
    options.require_metadata = false;
    std::ostringstream file;
    write_plan_yaml(plan::make_plan(scan.snapshot().with_marks(), scan.result(), options), file);
    return plan::parse_plan(file.str(), "plan.yaml").value();
  }

  void clean_up(TimeMs now) {
    Program scan(cluster_, clock_, daemon_.value().save());
    scan.poll(now);
    scan.poll(now + Duration{std::chrono::minutes{10}}.count());
    const plan::Plan plan = write_plan(scan);
    const plan::NoticeSchedule schedule(plan, scan.snapshot(), period_);
    const plan::Approvals approvals =
        plan::Approvals().with(plan.removals(), plan::Answer::kApproved).with_waiting(schedule.not_due());
    std::set<const plan::PlannedRemoval*> gone;
    for (const plan::PlannedRemoval* member : approvals.approved_among(plan.removals())) {
      check_removal({member->topic, member->subscription}, scan.snapshot().at_ms);
      cluster_.world().unsubscribe_and_trim(*cluster_.world().find(member->topic), member->subscription);
      lives_.erase({member->topic, member->subscription});
      gone.insert(member);
    }
    for (const plan::MemberNotice& one : schedule.of(approvals))
      (*reached_)["later member"] += one.status == plan::NoticeStatus::kQueued ? 1 : 0;
    for (const plan::NoticeChange& change : schedule.changes(approvals, gone)) {
      properties(change.property.ns)[change.property.key] = change.after;
      if (change.after.empty()) properties(change.property.ns).erase(change.property.key);
      ++(*reached_)[change.after.empty() ? "deleted notice" : "written notice"];
    }
    for (const char* ns : kNamespaces) {
      if (properties(ns).size() > 7) fail({ns, ""}, "has more than one notice per group, and two keeps");
    }
  }

  void check_removal(const Name& name, TimeMs now) {
    const Life& life = lives_[name];
    const TimeMs notice_start = now - period_.count();
    if (is_after(life.used_ms, notice_start)) fail(name, "was used during its notice");
    if (is_after(life.kept_ms, notice_start)) fail(name, "was kept during its notice");
    if (is_after(life.untold_ms, notice_start)) fail(name, "had no notice for a part of the period");
    if (is_after(life.told_due_ms, now)) fail(name, "was removed before its date");
    ++(*reached_)["removal"];
  }

  void fail(const Name& name, std::string_view what) {
    if (!failed_.emplace(name, what).second) return;
    fmt::print("FAIL seed {} on day {}: {} {} {}\n", cluster_.world().seed(),
               (clock_.now() - kFirstDay) / kNight.count(), name.first, name.second, what);
  }

  Reached* reached_;
  sim::Random random_;
  Duration period_;
  test::VirtualClock clock_{kFirstDay};
  test::FaultyCluster cluster_;
  std::optional<Program> daemon_;
  TimeMs stopped_until_ms_ = 0;
  TimeMs last_poll_ms_ = kFirstDay;
  std::map<Name, Life> lives_;
  std::set<std::pair<Name, std::string_view>> failed_;
};

}  // namespace

int run_command(int count, char** argv) {
  const std::span<char*> words(argv, static_cast<std::size_t>(count));
  const auto seed_at = [&](std::size_t i) {
    return i < words.size() ? parse_number<std::uint64_t>(words[i]).value_or(0) : 0;
  };
  if (seed_at(1) == 0 || seed_at(2) < seed_at(1)) {
    fmt::print(stderr, "Usage: simulate notices FIRST_SEED LAST_SEED\n");
    return 2;
  }
  Reached reached;
  std::size_t violations = 0;
  for (std::uint64_t seed = seed_at(1); seed <= seed_at(2); ++seed) violations += Months(seed, reached).run();
  for (const std::string_view situation : {"written notice", "deleted notice", "removal", "later member",
                                           "use during a notice", "keep during a notice", "stopped daemon"}) {
    fmt::print("{}reached {}: {}\n", reached[situation] == 0 ? "FAIL never " : "", situation, reached[situation]);
    if (reached[situation] == 0) ++violations;
  }
  fmt::print("violations: {}\n", violations);
  return violations == 0 ? 0 : 1;
}

}  // namespace tidemark::weeks::notices
