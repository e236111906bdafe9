#include "cleanup/apply/topic_cleanup.h"

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

#include "base/units.h"
#include "base/url.h"
#include "cleanup/apply/execution_state.h"
#include "cleanup/apply/live_topic.h"
#include "cleanup/apply/observations.h"
#include "cleanup/apply/recheck.h"
#include "pulsar/internal_info.h"
#include "pulsar/paths.h"
#include "pulsar/retention/removal.h"

namespace tidemark::cleanup {
namespace {

// How long a DELETE may take to leave after its inputs were found fresh. It may need a connection and a redirect.
constexpr Duration kMaxSendDelay = std::chrono::seconds{5};
constexpr int kMaxRepeatedChecks = 3;
constexpr const char* kDelayedChecksError =
    "slow or failing requests keep delaying the check; repeat the command when the broker is stable";
constexpr const char* kSubscriptionStillExistsError = "the broker accepted the removal, but the subscription exists";

// Returns the admin API path that deletes a subscription. The name is percent-encoded twice, because the broker decodes
// it twice. Dots are encoded too, because ".." would address the topic itself.
std::string subscription_path(const std::string& topic, const std::string& subscription) {
  std::string once;
  for (const char c : urls::percent_encode(subscription)) once += c == '.' ? "%2E" : std::string(1, c);
  // For a scalable topic, use the topic-wide endpoint, which deletes the subscription from all segments. Deleting it
  // from only some segments would lose messages silently.
  return pulsar::topic_resource_path(
      topic, (model::is_scalable(topic) ? "subscriptions/" : "subscription/") + urls::percent_encode(once));
}

Outcome skipped_for(const GuardResult& refusal) {
  Outcome outcome{Outcome::kSkipped, refusal.reason};
  outcome.is_uninspected = refusal.blind_spot == BlindSpot::kMessages;
  outcome.has_unseen_caution = refusal.blind_spot == BlindSpot::kUnseenCaution;
  outcome.is_temporary = refusal.is_temporary;
  return outcome;
}

// Returns the outcome for a subscription that no longer exists after a DELETE. Another client may have removed it.
Outcome outcome_of_disappearance(const Reply& reply) {
  if (!reply.may_have_taken_effect()) return {Outcome::kGone};
  return {Outcome::kRemoved,
          reply.ok() ? "" : "no response confirms the request, but the subscription no longer exists"};
}

// Adds the side effects and the accepted blind spots of a permitted removal to its outcome.
void add_warnings(const Recheck& check, Outcome& outcome) {
  outcome.warnings = check.warnings;
  outcome.cautions = check.cautions;
  for (const GuardResult& guard : check.guards) {
    if (guard.blind_spot == BlindSpot::kUnloadedTopic) outcome.is_partly_checked = true;
    if (guard.blind_spot == BlindSpot::kUnseenCaution) outcome.has_unseen_caution = true;
    if (guard.blind_spot == BlindSpot::kMessages) outcome.is_uninspected = true;
  }
}

// Removes subscriptions from one topic in batches. Reading the topic between batches both confirms the previous
// deletions and provides fresh data for the next safety checks.
class TopicCleanup {
 public:
  TopicCleanup(ExecutionState& run, std::size_t number, LiveTopic& topic, const plan::Removals& removals,
               const ObservedTopic* observed)
      : run_(run),
        number_(number),
        topic_(topic),
        observed_(observed),
        removals_(removals),
        removal_tracker_(run.approvals) {
    if (observed != nullptr) read_error_ = observed->error;
    record_checked_views();
  }

  bool run() && {
    // Process the approved removals in a pass of their own, so that their safety checks assume that the unapproved
    // subscriptions will remain.
    const auto unapproved =
        std::ranges::partition_point(removals_, [&](const auto* one) { return run_.approvals.is_approved(*one); });
    process_all({removals_.begin(), unapproved});
    process_all({unapproved, removals_.end()});
    finish_last_batch();
    return !read_error_;
  }

 private:
  void process_all(std::span<const plan::PlannedRemoval* const> removals) {
    for (const auto* removal : removals) removal_tracker_.add_expected_removal(*removal);
    for (const auto* removal : removals) {
      if (!run_.wait_for_next_removal()) break;
      removal_tracker_.removed.insert(removal->subscription);
      std::optional<Outcome> outcome = process(*removal);
      if (!outcome || !outcome->passed_checks()) removal_tracker_.cancel_removal(removal->subscription);
      if (!outcome) break;
      if (run_.must_check(*removal)) run_.order.count_removal();
      batch_.emplace_back(removal, std::move(*outcome));
    }
  }

  void record_checked_views() {
    for (const auto& [name, partition] : topic_.partitions()) {
      checked_views_[name] = partition.view;
      for (const model::CursorView& cursor : partition.view->cursors) {
        if (cursor.consumers > 0) run_.summary.connected.insert(cursor.name);
      }
    }
  }

  bool must_stop() { return !(has_removed_partition_ ? run_.may_finish_removal() : run_.may_continue()); }

  // Makes the next removal read the topic again.
  void end_batch() {
    batch_freshness_.expire();
    slow_round_.expire();
  }

  // `cursors` is the freshness of the positions and consumers.
  bool has_fresh_inputs(const Freshness& cursors) const {
    const Moment now = run_.cluster.now();
    if (run_.is_reading_namesakes) return false;
    return slow_round_.is_fresh(now) || (cursors.is_fresh(now) && topic_.has_fresh_policies() &&
                                         run_.rules_freshness.is_fresh(now) && run_.has_fresh_namesakes());
  }

  // True if `latest_check_` still holds. It does not reflect the rules and namesakes that other topics have read since.
  bool has_fresh_check() const {
    const Moment now = run_.cluster.now();
    return has_fresh_inputs(batch_freshness_) &&
           (slow_round_.is_fresh(now) || (checked_rules_.is_fresh(now) && checked_namesakes_.is_fresh(now)));
  }

  // Reads the inputs of the checks that are not fresh, the slowest first. `read_cursors` reads the positions and
  // consumers, and records that in `cursors`.
  Result<void> read_stale_inputs(const Freshness& cursors, const std::function<Result<void>()>& read_cursors) {
    if (!run_.has_fresh_namesakes()) run_.refresh_namesakes();
    if (must_stop()) return *run_.summary.stopped;
    Result<void> read = topic_.refresh_topic_policies();
    if (read && !cursors.is_fresh(run_.cluster.now())) read = read_cursors();
    if (read) read = topic_.refresh_namespace_policies();
    if (!read) return read;
    if (!run_.rules_freshness.is_fresh(run_.cluster.now())) run_.read_rules();
    if (must_stop()) return *run_.summary.stopped;
    return {};
  }

  // A read that is too old to allow a removal still forbids it, if it has shown a use.
  void remember_use(const plan::PlannedRemoval& removal) {
    for (GuardResult& guard : check_unused_on_broker(run_.plan, removal, removal.cursors, topic_, topic_.snapshot())) {
      if (guard.safety == Safety::kUnsafe) earlier_uses_.try_emplace(&removal, std::move(guard));
    }
  }

  // Repeats read_stale_inputs() until all inputs are fresh at the same time, and sets `checked_at_`.
  Result<void> refresh_inputs(const plan::PlannedRemoval& removal, const Freshness& cursors,
                              const std::function<Result<void>()>& read_cursors) {
    Freshness round;
    for (int rounds = 0; rounds <= kMaxRepeatedChecks;) {
      const Moment start = run_.cluster.now();
      if (Result<void> read = topic_.check_functions(removal.subscription); !read) return read;
      if (!has_fresh_inputs(cursors)) {
        if (Result<void> read = read_stale_inputs(cursors, read_cursors); !read) return read;
      }
      checked_at_ = run_.cluster.now();
      const bool is_interrupted = checked_at_.interruptions != start.interruptions;
      if (!is_interrupted && has_fresh_inputs(cursors)) return {};
      remember_use(removal);
      if (is_interrupted) continue;
      // Several slow inputs can outlast each other in every round. From the third round on, they count as one read.
      round.record_read(start, checked_at_);
      if (++rounds > 2 && round.is_fresh(checked_at_) && !run_.is_reading_namesakes) {
        if (&cursors == &batch_freshness_) slow_round_ = round;
        return {};
      }
    }
    return Error{Errc::kTimeout, kDelayedChecksError};
  }

  // Reports the outcomes of the current batch, and starts the next one.
  Result<void> start_batch() {
    finish_batch();
    // finish_batch() may have just read the topic.
    if (!read_error_ && !batch_freshness_.is_fresh(run_.cluster.now())) read_topic();
    if (read_error_) return *read_error_;
    return {};
  }

  // Samples the messages before the topic's first check, so that a slow bookie neither ages the positions nor lengthens
  // the batch. Then waits until the DELETE could follow the check at once.
  void prepare_first_check() {
    if (const Result<void> sampled = topic_.sample(topic_.partition_names()); !sampled) {
      read_error_ = sampled.error();
      return;
    }
    run_.scheduler.wait_until([this] { return run_.order.may_begin_check(number_); });
    while (run_.api.now() < run_.order.next_check() && run_.may_continue()) run_.sleep_until(run_.order.next_check());
    run_.order.begin_check(number_, run_.api.now());
  }

  // Waits until the name is settled on all earlier topics, and then returns true. Returns false as soon as those topics
  // advance while the check has expired, so that all waiting topics repeat their checks at the same time.
  bool wait_for_earlier_namesakes(const plan::PlannedRemoval& removal) {
    const auto count_unsettled = [&] { return run_.order.count_unsettled_before(number_, removal); };
    const std::size_t at_first = count_unsettled();
    run_.order.set_waiting(number_, &removal);
    run_.scheduler.wait_until([&] {
      const std::size_t unsettled = count_unsettled();
      return unsettled == 0 || (unsettled < at_first && !has_fresh_inputs(batch_freshness_));
    });
    run_.order.set_waiting(number_, nullptr);
    return count_unsettled() == 0;
  }

  bool has_turn_to_delete(const plan::PlannedRemoval& removal) const {
    return run_.order.count_unsettled_before(number_, removal) == 0 && !run_.is_waiting_for_rate &&
           run_.api.now() >= run_.next_deletion;
  }

  // Makes all inputs fresh at a moment at which a DELETE may leave. The caller must not wait before it sends one.
  Result<void> prepare_checks(const plan::PlannedRemoval& removal) {
    if (observed_ != nullptr && observed_->function_errors.contains(removal.subscription))
      return observed_->function_errors.at(removal.subscription);
    if (observed_ == nullptr && !std::exchange(has_begun_checks_, true)) prepare_first_check();
    if (read_error_) return *read_error_;
    if (observed_ != nullptr) return {};
    // Check a scalable topic before every removal, because the broker removes its subscription even if a consumer is
    // connected.
    if (model::is_scalable(removal.topic)) end_batch();
    while (true) {
      if (Result<void> read = refresh_inputs(removal, batch_freshness_, [this] { return start_batch(); }); !read)
        return read;
      if (has_turn_to_delete(removal)) return {};
      remember_use(removal);
      if (!wait_for_earlier_namesakes(removal)) continue;
      const Scheduler::Section queue(run_.scheduler, run_.is_waiting_for_rate);
      run_.sleep_until(run_.next_deletion);
      if (must_stop()) return *run_.summary.stopped;
      checked_at_ = run_.cluster.now();
      if (has_fresh_inputs(batch_freshness_)) return {};
    }
  }

  // Sets `latest_check_` for the partitions of `cursors`. See add_guards_of_run() for the result.
  std::optional<Outcome> run_checks(const plan::PlannedRemoval& removal, Cursors cursors) {
    if (cursors.size() == removal.cursors.size()) {
      latest_check_ = recheck(run_.plan, removal, topic_, removal_tracker_, *run_.rules);
    } else {
      latest_check_ = recheck_partitions(run_.plan, removal, cursors, topic_, removal_tracker_, *run_.rules);
    }
    if (const auto use = earlier_uses_.find(&removal); use != earlier_uses_.end())
      latest_check_.guards.push_back(use->second);
    checked_rules_ = run_.rules_freshness;
    checked_namesakes_ = run_.namesakes_freshness;
    return add_guards_of_run(removal);
  }

  // Returns nullopt if the run has stopped before the removal began.
  std::optional<Outcome> process(const plan::PlannedRemoval& removal) {
    has_removed_partition_ = false;
    if (!run_.must_check(removal)) return Outcome{Outcome::kUnapproved};
    if (!topic_.has_subscription(removal)) return run_.audit_not_removed(removal, {Outcome::kGone});
    const Result<void> read = prepare_checks(removal);
    if (must_stop()) return std::nullopt;
    if (!read) return run_.audit_not_removed(removal, run_.to_failed_outcome(read.error()));
    if (!topic_.has_subscription(removal)) return run_.audit_not_removed(removal, {Outcome::kGone});
    if (std::optional<Outcome> failed = run_checks(removal, removal.cursors))
      return run_.audit_not_removed(removal, std::move(*failed));
    const Decision decision = decide_on(removal);
    if (!decision && asks_and_gets_confirmation(removal, decision.error())) return process(removal);
    run_.order.settle(number_, removal);
    if (!decision) return run_.audit_not_removed(removal, skipped_for(decision.error()));
    const Recheck check = latest_check_;
    Outcome outcome{run_.approvals.is_approved(removal) ? Outcome::kRemoved : Outcome::kUnapproved};
    if (!run_.is_dry_run()) outcome = remove_from_partitions(removal);
    if (!run_.is_dry_run() && outcome.kind == Outcome::kRemoved) run_.namesakes.record_removal(removal);
    if (outcome.passed_checks()) add_warnings(check, outcome);
    return outcome;
  }

  // Adds the guards of the namesakes and the bookies to `latest_check_`. Returns an outcome only if a namesake could
  // not be read, and no guard forbids the removal.
  std::optional<Outcome> add_guards_of_run(const plan::PlannedRemoval& removal) {
    GuardResults& guards = latest_check_.guards;
    if (run_.is_excluded(removal)) guards.push_back(GuardResult::unsafe(kExcludedNamespaceReason));
    const Result<GuardResult> namesakes = run_.namesakes.check(removal, run_.rules->history);
    const bool is_unsafe = std::ranges::count(guards, Safety::kUnsafe, &GuardResult::safety) > 0;
    guards.push_back(namesakes ? *namesakes : GuardResult::unknown(namesakes.error().text()));
    if (!namesakes && !is_unsafe) return run_.to_failed_outcome(namesakes.error());
    if (run_.is_dry_run()) return std::nullopt;
    for (const GuardResult& bookie : run_.options.write->bookies) guards.push_back(bookie);
    return std::nullopt;
  }

  Decision decide_on(const plan::PlannedRemoval& removal) const {
    std::set<BlindSpot> accepted{BlindSpot::kBookies};
    if (run_.is_dry_run()) {
      accepted.insert(BlindSpot::kUnloadedTopic);
      if (run_.options.predicts_confirmation) accepted.insert({BlindSpot::kMessages, BlindSpot::kUnseenCaution});
    }
    if (run_.approvals.confirmed(removal).is_uninspected || late_confirmation_ == true)
      accepted.insert(BlindSpot::kMessages);
    return decide(latest_check_.guards, accepted);
  }

  // The confirmation cannot warn about the messages of an unloaded topic, so ask once the topic has been loaded.
  bool asks_and_gets_confirmation(const plan::PlannedRemoval& removal, const GuardResult& refusal) {
    if (refusal.blind_spot != BlindSpot::kMessages || late_confirmation_.has_value()) return false;
    if (run_.is_dry_run() || !run_.options.write->confirm) return false;
    const auto warning = std::ranges::find(latest_check_.warnings, plan::Risk::kUninspected, &plan::Warning::risk);
    if (warning == latest_check_.warnings.end()) return false;
    run_.order.announce_question(number_);
    run_.scheduler.wait_until([this] { return run_.order.may_ask(number_); });
    if (must_stop()) return false;
    late_confirmation_ = run_.options.write->confirm(removal.topic, *warning);
    run_.cluster.record_question();
    return *late_confirmation_ && run_.wait_for_next_removal();
  }

  // Starts a batch. An error is kept in `read_error_` and fails the topic's remaining removals, because the client has
  // already retried the request.
  void read_topic() {
    read_error_.reset();
    end_batch();
    if (const Result<void> read = refresh_partitions(); !read) read_error_ = read.error();
  }

  // Refreshes the positions and consumers of the partitions.
  Result<void> refresh_partitions() {
    delay_count_at_last_check_ = run_.api.delayed_request_count(topic_.name());
    const Moment start = run_.cluster.now();
    if (Result<void> read = topic_.refresh_cursors(topic_.partition_names()); !read) return read;
    record_checked_views();
    run_.namesakes.observe(topic_);
    run_.order.end_check(number_);
    batch_freshness_.record_read(start, run_.cluster.now());
    return {};
  }

  // Confirms that the batch's subscriptions are gone, and reports each outcome with the bytes that it frees.
  void finish_batch() {
    const auto views_before = checked_views_;
    if (std::exchange(has_unconfirmed_deletions_, false)) confirm_deletions();
    const auto snapshot = topic_.snapshot();
    for (const auto& [name, view] : views_before) predict_freed_bytes(snapshot, *view);
    for (const auto& [removal, outcome] : std::exchange(batch_, {})) {
      const bool is_deleted = run_.approvals.is_approved(*removal) && !run_.is_dry_run();
      if (outcome.passed_checks() && !is_deleted) assumed_removed_.push_back(removal->subscription);
      run_.report(number_, *removal, outcome);
    }
  }

  // No check follows the last batch, so the metadata can confirm it. That also shows the ledgers that are already gone.
  void finish_last_batch() {
    const std::vector<std::string> names =
        has_unconfirmed_deletions_ ? topic_.partition_names() : std::vector<std::string>();
    std::set<std::string_view> removed;
    for (const auto& [removal, outcome] : batch_) {
      if (outcome.kind == Outcome::kRemoved) removed.insert(removal->subscription);
    }
    const auto is_removed = [&](const pulsar::InfoCursor& cursor) { return removed.contains(cursor.name); };
    std::map<std::string, std::optional<pulsar::InternalInfo>> confirmed;
    run_.scheduler.for_each(names.size(), kPartitionsAtOnce, [&](std::size_t i) {
      ClusterReader::TopicMetadata stored = run_.cluster.try_topic_metadata(names[i]);
      if (stored && (!*stored || std::ranges::none_of((*stored)->cursors, is_removed)))
        confirmed.emplace(names[i], std::move(*stored));
    });
    // Otherwise the topic's owner decides, because another broker may have answered from its cache.
    if (confirmed.size() == names.size()) has_unconfirmed_deletions_ = false;
    finish_batch();
    for (const auto& [name, stored] : confirmed) run_.summary.storage.observe(name, stored);
  }

  void confirm_deletions() {
    read_topic();
    // If the topic can no longer be read, trust the successful DELETE responses. The broker may have deleted the topic
    // after its last subscription was removed.
    if (read_error_) return;
    for (auto& [removal, outcome] : batch_) {
      if (outcome.kind != Outcome::kRemoved || !topic_.has_subscription(*removal)) continue;
      outcome = run_.audit_not_removed(*removal, {Outcome::kFailed, kSubscriptionStillExistsError});
      removal_tracker_.cancel_removal(removal->subscription);
    }
  }

  // The subscriptions that count as removed from one partition since it was read.
  struct RemovalOrder {
    std::vector<std::string_view> names;
    std::map<std::size_t, Outcome*> outcomes;  // of the current batch, by index in `names`
  };

  RemovalOrder removal_order(const model::TopicView& view) {
    RemovalOrder order;
    for (const auto name : assumed_removed_) {
      if (model::find_cursor(view, name) != nullptr) order.names.push_back(name);
    }
    for (auto& [removal, outcome] : batch_) {
      const auto* cursor = model::find_cursor(view, removal->subscription);
      if (cursor == nullptr || !outcome.passed_checks()) continue;
      order.outcomes[order.names.size()] = &outcome;
      order.names.push_back(removal->subscription);
    }
    return order;
  }

  // Computes the bytes that each removal of the batch frees on the partition `view`, and adds them to its outcome. The
  // sizes in the plan are out of date if a subscription was kept or the topic has grown.
  void predict_freed_bytes(const model::Snapshot& snapshot, const model::TopicView& view) {
    const auto [order, outcomes] = removal_order(view);
    const auto freed = retention::freed_by_removal(snapshot, view).in_order(retention::indices_of(view, order));
    std::set<std::string_view> removed;
    model::FreedStorage by_removed;
    for (const auto& [index, outcome] : outcomes) {
      outcome->frees += freed[index];
      if (outcome->kind != Outcome::kRemoved) continue;
      removed.insert(order[index]);
      by_removed += freed[index];
    }
    if (!removed.empty()) run_.summary.storage.add(snapshot, view, removed, by_removed);
  }

  // Deletes the subscription from every partition. The rate limit does not apply between partitions, because a consumer
  // that reconnected halfway through would lose part of its backlog.
  Outcome remove_from_partitions(const plan::PlannedRemoval& removal) {
    run_.next_deletion = run_.api.now() + run_.deletion_interval();
    std::size_t removed = 0;
    std::string detail;
    bool is_first_partition = true;
    for (Cursors remaining = removal.cursors; !remaining.empty(); remaining = remaining.subspan(1)) {
      const auto& cursor = remaining.front();
      if (topic_.find(cursor.topic, removal.subscription) == nullptr) continue;
      // A removal from many partitions can outlast its inputs. Each remaining partition is then checked again. After a
      // suspension, all of them are checked first.
      std::optional<Outcome> objection;
      if (!is_first_partition && has_fresh_check()) {
        checked_at_.time = run_.api.now();
      } else if (!is_first_partition) {
        objection = check_again(removal, was_interrupted() ? remaining : remaining.first(1));
      }
      is_first_partition = false;
      Outcome outcome = objection ? *objection : unsubscribe(removal, remaining);
      std::optional<model::FreedStorage> frees;
      if (outcome.kind == Outcome::kRemoved)
        frees = removal_tracker_.freed_by(removal.subscription, topic_.snapshot(), checked_views_.at(cursor.topic));
      run_.audit(outcome.event(), removal, cursor, outcome.detail, frees);
      if (outcome.kind == Outcome::kGone) continue;
      if (outcome.kind == Outcome::kSkipped) {
        for (const plan::PlannedCursor& other : remaining.subspan(1))
          run_.audit(outcome.event(), removal, other, outcome.detail);
      }
      if (outcome.kind != Outcome::kRemoved) {
        if (removed == 0) return outcome;
        return {Outcome::kFailed, outcome.detail + "; already removed from " + counted(removed, "partition")};
      }
      ++removed;
      has_removed_partition_ = true;
      if (!outcome.detail.empty()) detail = outcome.detail;
    }
    return {removed > 0 ? Outcome::kRemoved : Outcome::kGone, detail};
  }

  // Reads one partition in the middle of a removal.
  Result<void> refresh_partition(const std::string& name) {
    Result<void> read = topic_.refresh(name);
    if (!read) run_.namesakes.record_failure(topic_.name(), read.error());
    return read;
  }

  // Handles HTTP 412 for a DELETE. A consumer may have connected, or the topic may have had no owner.
  Outcome explain_refusal(const plan::PlannedRemoval& removal, Cursors remaining, const Reply& reply) {
    // Read the topic again before the next removal, because the consumers of its other subscriptions may be
    // reconnecting too.
    end_batch();
    if (!reply.is_refused_for_consumers)
      return check_again(removal, remaining.first(1)).value_or(Outcome{Outcome::kFailed, reply.error.text()});
    const std::string reason = "the broker refused (HTTP 412), because a consumer has just connected";
    run_.namesakes.record_use(removal, reason);
    return {Outcome::kSkipped, reason};
  }

  // Reads the partitions of `cursors` again and repeats their safety checks. Returns nullopt if the first cursor can
  // still be removed, and otherwise the outcome to report.
  std::optional<Outcome> check_again(const plan::PlannedRemoval& removal, Cursors cursors) {
    const auto read_cursors = [&]() -> Result<void> {
      const Moment start = run_.cluster.now();
      for (const auto& cursor : cursors) {
        if (topic_.find(cursor.topic, removal.subscription) == nullptr) continue;
        if (Result<void> read = refresh_partition(cursor.topic); !read) return read;
      }
      run_.namesakes.observe(topic_, cursors);
      partition_freshness_.record_read(start, run_.cluster.now());
      return {};
    };
    partition_freshness_.expire();
    slow_round_.expire();
    if (const Result<void> read = refresh_inputs(removal, partition_freshness_, read_cursors); !read)
      return run_.to_failed_outcome(read.error());
    if (std::optional<Outcome> failed = run_checks(removal, cursors)) return failed;
    if (const Decision decision = decide_on(removal); !decision) return skipped_for(decision.error());
    if (topic_.find(cursors.front().topic, removal.subscription) == nullptr) return Outcome{Outcome::kGone};
    return std::nullopt;
  }

  bool was_interrupted() const { return run_.cluster.now().interruptions != checked_at_.interruptions; }

  // False if a consumer may have come and gone since the last check: the process was suspended, or requests were
  // delayed. Also false if another topic has since shown a use of the name.
  bool may_send_delete(const plan::PlannedRemoval& removal) const {
    return !was_interrupted() && run_.api.now() - checked_at_.time < kMaxSendDelay &&
           delay_count_at_last_check_ == run_.api.delayed_request_count(topic_.name()) &&
           !run_.namesakes.has_found_use(removal);
  }

  // Sends one DELETE for `remaining.front()`. While may_send_delete() is false, checks all remaining partitions again.
  // Returns the outcome if the request was not sent.
  std::variant<Reply, Outcome> send_checked_delete(const plan::PlannedRemoval& removal, Cursors remaining) {
    const auto& cursor = remaining.front();
    for (int checks = 0;; ++checks) {
      if (!must_stop() && may_send_delete(removal)) {
        const Decision permit = decide_on(removal);
        if (!permit) return skipped_for(permit.error());
        run_.audit("removing", removal, cursor, {});
        if (must_stop()) return run_.to_failed_outcome(*run_.summary.stopped);
        bool is_withdrawn = false;
        const auto may_send = [&] { return !(is_withdrawn = must_stop() || !may_send_delete(removal)); };
        // Without force=true, the broker refuses if a consumer has connected since the check.
        ++run_.deletes_in_flight;
        Reply reply =
            run_.options.write->send_delete(*permit, subscription_path(cursor.topic, removal.subscription), may_send);
        --run_.deletes_in_flight;
        if (!is_withdrawn) return reply;
      }
      if (must_stop()) return run_.to_failed_outcome(*run_.summary.stopped);
      end_batch();
      if (checks == kMaxRepeatedChecks) return Outcome{Outcome::kFailed, kDelayedChecksError};
      delay_count_at_last_check_ = run_.api.delayed_request_count(topic_.name());
      if (std::optional<Outcome> outcome = check_again(removal, remaining)) return *outcome;
    }
  }

  // Deletes the subscription from the partition `remaining.front()`. `remaining` has the partitions not yet processed.
  Outcome unsubscribe(const plan::PlannedRemoval& removal, Cursors remaining) {
    const auto& cursor = remaining.front();
    std::variant<Reply, Outcome> sent = send_checked_delete(removal, remaining);
    if (const Outcome* outcome = std::get_if<Outcome>(&sent)) return *outcome;
    Reply& reply = std::get<Reply>(sent);
    if (reply.error.code() == Errc::kTimeout)
      reply.error = {Errc::kTimeout,
                     reply.error.text() +
                         "; the broker may still carry out the removal, so repeat the command to check the result"};
    if (reply.status == 412) return explain_refusal(removal, remaining, reply);
    // Stop if the removal is denied. Continuing would load every remaining topic without removing anything.
    if (reply.status == 401 || reply.status == 403)
      run_.summary.stopped = Error{
          reply.error.code(),
          "stopped, because the broker denied a removal. Repeat the command with credentials that may unsubscribe."};
    const bool is_scalable = model::is_scalable(cursor.topic);
    // Pulsar confirms a removal with 204. HTTP 200 can be the page of a proxy.
    if (reply.status == 204 && !is_scalable) {
      has_unconfirmed_deletions_ = true;
      return {Outcome::kRemoved};
    }
    // Read the topic to see whether the subscription is gone. A DELETE that timed out may have succeeded, and a
    // scalable topic returns 204 even if it has removed nothing.
    const auto read = refresh_partition(cursor.topic);
    if (!read) return run_.to_failed_outcome(reply.ok() ? read.error().at("cannot confirm the removal") : reply.error);
    run_.namesakes.observe(topic_, remaining.first(1));
    if (topic_.find(cursor.topic, removal.subscription) == nullptr) return outcome_of_disappearance(reply);
    if (reply.may_retry_delete) {
      auto outcome = unsubscribe(removal, remaining);
      if (outcome.kind == Outcome::kGone) return outcome_of_disappearance(reply);
      if (outcome.kind == Outcome::kSkipped && reply.error.code() == Errc::kTimeout)
        return {Outcome::kFailed, outcome.detail + ", after " + reply.error.text()};
      return outcome;
    }
    // With ZooKeeper, Pulsar 5.0 responds with HTTP 500 while a disconnected stream consumer is still registered.
    if (reply.status == 500 && is_scalable)
      return {Outcome::kFailed,
              reply.error.text() + "; if a consumer left in the last few minutes, apply the plan again later"};
    return reply.ok() ? Outcome{Outcome::kFailed, kSubscriptionStillExistsError} : run_.to_failed_outcome(reply.error);
  }

  ExecutionState& run_;
  std::size_t number_;
  LiveTopic& topic_;
  const ObservedTopic* observed_;
  const plan::Removals& removals_;
  RemovalTracker removal_tracker_;
  std::vector<std::pair<const plan::PlannedRemoval*, Outcome>> batch_;  // outcomes that are not reported yet
  // Subscriptions of earlier batches that passed the checks but were not deleted, as in a dry run. The size predictions
  // treat them as removed.
  std::vector<std::string_view> assumed_removed_;
  // The state of each partition at the last read_topic(), by partition name.
  std::map<std::string, std::shared_ptr<const model::TopicView>> checked_views_;
  bool has_begun_checks_ = false;
  bool has_removed_partition_ = false;  // for the subscription that is being processed
  Freshness batch_freshness_;           // of the last read_topic()
  Freshness partition_freshness_;       // of the last read by check_again()
  Freshness slow_round_;                // of all inputs together, if they are too slow to be fresh at the same time
  Freshness checked_rules_;             // of the rules that `latest_check_` has used
  Freshness checked_namesakes_;         // likewise
  Moment checked_at_;                   // when the inputs of `latest_check_` were last found fresh
  std::int64_t delay_count_at_last_check_ = 0;  // the count of delayed requests before the latest safety check
  std::optional<Error> read_error_;
  std::map<const plan::PlannedRemoval*, GuardResult> earlier_uses_;  // see remember_use()
  Recheck latest_check_;                                             // of the subscription that is being processed
  std::optional<bool> late_confirmation_;  // the answer to WriteAccess::confirm, once it was asked about this topic
  bool has_unconfirmed_deletions_ = false;
};

}  // namespace

bool clean_up_topic(ExecutionState& run, std::size_t number, LiveTopic& topic, const plan::Removals& removals,
                    const ObservedTopic* observed) {
  return TopicCleanup(run, number, topic, removals, observed).run();
}

}  // namespace tidemark::cleanup
