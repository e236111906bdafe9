#include "cleanup/apply/executor.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>
#include <utility>
#include <vector>

#include "base/units.h"
#include "base/url.h"
#include "cleanup/apply/live_topic.h"
#include "cleanup/apply/recheck.h"
#include "formats/text/escape.h"
#include "pulsar/load_state.h"
#include "pulsar/paths.h"

namespace tidemark::cleanup {
namespace {

constexpr int kMaxFailedTopicsInARow = 10;

using Removals = std::vector<const PlannedRemoval*>;

struct Outcome {
  enum Kind { kRemoved, kSkipped, kGone, kFailed } kind;
  std::string detail;

  std::string_view event() const {
    constexpr std::string_view kEvents[] = {"removed", "skipped", "gone", "failed"};
    return kEvents[kind];
  }
};

Outcome failure(const Error& error) { return {Outcome::kFailed, error.text()}; }

// The broker decodes the subscription name twice. Dots are encoded too, because ".." would address the topic itself.
std::string subscription_path(const std::string& topic, const std::string& subscription) {
  std::string once;
  for (const char c : urls::percent_encode(subscription)) once += c == '.' ? "%2E" : std::string(1, c);
  return pulsar::topic_resource_path(topic, "subscription/" + urls::percent_encode(once));
}

// Groups the removals by topic, in the order in which the topics first appear.
std::vector<Removals> removals_by_topic(const Plan& plan) {
  std::vector<Removals> groups;
  std::map<std::string_view, std::size_t> index;
  for (const auto& removal : plan.removals) {
    const auto [found, is_new] = index.try_emplace(removal.topic, groups.size());
    if (is_new) groups.emplace_back();
    groups[found->second].push_back(&removal);
  }
  return groups;
}

class Executor {
 public:
  Executor(const Plan& plan, ClusterReader& cluster, const ExecuteOptions& options, std::ostream& progress)
      : plan_(plan), cluster_(cluster), options_(options), progress_(progress) {}

  ExecuteSummary run() && {
    int failed_in_a_row = 0;
    for (const auto& removals : removals_by_topic(plan_)) {
      if (failed_in_a_row == kMaxFailedTopicsInARow)
        summary_.stopped =
            Error{Errc::kNetwork, fmt::format("stopped because {} topics in a row failed", failed_in_a_row)};
      if (summary_.stopped) break;
      const auto failed_before = summary_.failed;
      process_topic(removals);
      failed_in_a_row = summary_.failed - failed_before == removals.size() ? failed_in_a_row + 1 : 0;
    }
    return std::move(summary_);
  }

 private:
  bool is_dry_run() const { return options_.write == nullptr; }

  bool wait_for_turn() {
    if (!summary_.stopped && !options_.wait_for_turn()) summary_.stopped = Error{Errc::kCancelled, "interrupted"};
    return !summary_.stopped;
  }

  void process_topic(const Removals& removals) {
    leaving_.clear();
    staying_.clear();
    for (const auto* removal : removals) leaving_.insert(removal->subscription);
    auto topic = LiveTopic::read(cluster_, removals);
    for (const auto* removal : removals) {
      if (!wait_for_turn()) return;
      if (topic && removals.size() > 1 && removal == removals.front()) find_staying(removals, *topic);
      auto outcome = topic ? check_all_partitions(*removal, *topic) : failure(topic.error());
      if (outcome) {
        for (const auto& cursor : removal->cursors) audit(outcome->event(), *removal, cursor, outcome->detail);
      } else {
        outcome = remove_from_partitions(*removal, *topic);
      }
      if (outcome->kind != Outcome::kRemoved) leaving_.erase(removal->subscription);
      print(*removal, *outcome);
    }
  }

  // Whether a removal frees anything depends on the topic's other removals, including those later in the plan.
  void find_staying(const Removals& removals, LiveTopic& topic) {
    if (!refresh_partitions(*removals.front(), topic)) return;  // the check of each removal reports the error
    for (const auto* removal : removals) {
      if (auto objection = objection_to(*removal, topic)) staying_.emplace(removal, std::move(*objection));
    }
    for (const auto& [removal, objection] : staying_) leaving_.erase(removal->subscription);
  }

  // Returns nullopt if the subscription can be removed.
  std::optional<Outcome> check_all_partitions(const PlannedRemoval& removal, LiveTopic& topic) const {
    const auto exists = [&](const PlannedCursor& cursor) {
      return topic.find(cursor.topic, removal.subscription) != nullptr;
    };
    if (std::ranges::none_of(removal.cursors, exists)) return Outcome{Outcome::kGone, {}};
    if (const auto found = staying_.find(&removal); found != staying_.end()) return found->second;
    if (const auto read = refresh_partitions(removal, topic); !read) return failure(read.error());
    return objection_to(removal, topic);
  }

  Result<void> refresh_partitions(const PlannedRemoval& removal, LiveTopic& topic) const {
    for (const auto& [name, partition] : topic.partitions()) {
      if (is_dry_run() && !is_loaded(removal, name, partition)) continue;
      if (auto read = topic.refresh(name, !plan_.include.contains(OptIn::kDeadLetter)); !read) return read;
    }
    return {};
  }

  // A topic counts as loaded only if the plan also saw it loaded, because a crashed broker's topics still look loaded.
  static bool is_loaded(const PlannedRemoval& removal, const std::string& name, const LiveTopic::Partition& partition) {
    const auto planned = std::ranges::find(removal.cursors, name, &PlannedCursor::topic);
    return planned != removal.cursors.end() && !planned->unloaded &&
           pulsar::infer_load_state(partition.stored) == pulsar::LoadHint::kLoaded;
  }

  std::optional<Outcome> objection_to(const PlannedRemoval& removal, const LiveTopic& topic) const {
    auto reason = recheck(plan_, removal, topic, leaving_, options_.silences);
    if (reason.empty()) return std::nullopt;
    return Outcome{Outcome::kSkipped, std::move(reason)};
  }

  Outcome remove_from_partitions(const PlannedRemoval& removal, LiveTopic& topic) {
    Freed frees;
    std::size_t removed = 0;
    bool metadata_only = false;
    for (const auto& cursor : removal.cursors) {
      const auto* current = topic.find(cursor.topic, removal.subscription);
      if (current == nullptr) continue;
      metadata_only = metadata_only || current->stats_at_ms == 0;
      const auto before = topic.snapshot();
      if (!is_dry_run()) {
        if (removed > 0 && !wait_for_turn())
          return {Outcome::kFailed, "stopped after " + counted(removed, "partition")};
        auto outcome = unsubscribe(removal, cursor, topic);
        audit(outcome.event(), removal, cursor, outcome.detail);
        if (outcome.kind == Outcome::kGone) continue;
        if (outcome.kind != Outcome::kRemoved) {
          if (removed == 0) return outcome;
          return {Outcome::kFailed, outcome.detail + "; already removed from " + counted(removed, "partition")};
        }
      }
      ++removed;
      frees += summary_.storage.add(before, cursor, removal.subscription);
    }
    if (removed == 0) return {Outcome::kGone, {}};
    return {Outcome::kRemoved,
            "frees " + to_text(frees) +
                (metadata_only ? "; the topic looks unloaded, so only its metadata was checked" : "")};
  }

  Outcome unsubscribe(const PlannedRemoval& removal, const PlannedCursor& cursor, LiveTopic& topic) {
    if (topic.partitions().size() > 1) {  // time has passed since this partition was checked
      if (const auto read = topic.refresh(cursor.topic, false); !read) return failure(read.error());
      if (topic.find(cursor.topic, removal.subscription) == nullptr) return {Outcome::kGone, {}};
      if (auto objection = objection_to(removal, topic)) return *objection;
    }
    audit("removing", removal, cursor, {});
    if (summary_.stopped) return failure(*summary_.stopped);
    // Without force=true, the broker refuses if a consumer has connected since the check.
    const auto reply = options_.write->send_delete(subscription_path(cursor.topic, removal.subscription));
    if (reply.status == 412)
      return {Outcome::kSkipped, "the broker refused (HTTP 412), which means that a consumer has just connected"};
    // A request that timed out may still have succeeded, so the topic's state decides.
    const auto read = topic.refresh(cursor.topic, false);
    if (read ? topic.find(cursor.topic, removal.subscription) == nullptr : reply.ok()) return {Outcome::kRemoved, {}};
    return {Outcome::kFailed,
            reply.ok() ? "the broker accepted the removal, but the subscription exists" : reply.error.text()};
  }

  void audit(std::string_view event, const PlannedRemoval& removal, const PlannedCursor& cursor,
             std::string_view reason) {
    if (is_dry_run()) return;
    if (const auto written = options_.write->audit.write(event, removal, cursor, reason); !written)
      summary_.stopped = written.error();
  }

  void print(const PlannedRemoval& removal, const Outcome& outcome) {
    std::size_t* const counters[] = {&summary_.removed, &summary_.skipped, &summary_.gone, &summary_.failed};
    ++*counters[outcome.kind];
    const auto event = is_dry_run() && outcome.kind == Outcome::kRemoved ? "would remove" : outcome.event();
    progress_ << formats::escape_unprintable(fmt::format("[{}/{}] {} {} [{}]{}{}", ++printed_, plan_.removals.size(),
                                                         event, removal.topic, removal.subscription,
                                                         outcome.detail.empty() ? "" : ": ", outcome.detail))
              << std::endl;
  }

  const Plan& plan_;
  ClusterReader& cluster_;
  const ExecuteOptions& options_;
  std::ostream& progress_;
  std::set<std::string_view> leaving_;  // the current topic's planned subscriptions that are not known to stay
  std::map<const PlannedRemoval*, Outcome> staying_;  // those that were rejected before the topic's first removal
  std::size_t printed_ = 0;
  ExecuteSummary summary_;
};

}  // namespace

ExecuteSummary execute(const Plan& plan, ClusterReader& cluster, const ExecuteOptions& options,
                       std::ostream& progress) {
  return Executor(plan, cluster, options, progress).run();
}

}  // namespace tidemark::cleanup
