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
#include "pulsar/internal_info.h"
#include "pulsar/paths.h"

namespace tidemark::cleanup {
namespace {

constexpr int kMaxFailedTopicsInARow = 10;

using Removals = std::vector<const PlannedRemoval*>;

struct Outcome {
  enum Kind { kRemoved, kSkipped, kGone, kFailed, kUnapproved } kind;
  std::string detail;
  std::set<std::string> warnings = {};

  std::string_view event() const {
    constexpr std::string_view kEvents[] = {"removed", "skipped", "gone", "failed", "needs approval"};
    return kEvents[kind];
  }
};

Outcome failure(const Error& error) { return {Outcome::kFailed, error.text()}; }

// The broker decodes the subscription name twice. Dots are encoded too, because ".." would address the topic itself.
std::string subscription_path(const std::string& topic, const std::string& subscription) {
  std::string once;
  for (const char c : urls::percent_encode(subscription)) once += c == '.' ? "%2E" : std::string(1, c);
  // On a scalable topic, this removes the cursors of all segments. Removing only some would lose messages silently.
  return pulsar::topic_resource_path(
      topic, (model::is_scalable(topic) ? "subscriptions/" : "subscription/") + urls::percent_encode(once));
}

// Groups the removals by topic, in the order in which the topics first appear. Within a topic, the automatically
// approved ones come first, because only a person can approve the removal that empties it. Unapproved ones come last.
std::vector<Removals> removals_by_topic(const Plan& plan) {
  std::vector<Removals> groups;
  std::map<std::string_view, std::size_t> index;
  for (const auto& removal : plan.removals) {
    const auto [found, is_new] = index.try_emplace(removal.topic, groups.size());
    if (is_new) groups.emplace_back();
    groups[found->second].push_back(&removal);
  }
  for (auto& group : groups)
    std::ranges::stable_sort(group, {},
                             [](const auto* removal) { return std::pair(!removal->approved, !removal->automatic); });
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
    if (!removals.front()->approved && !is_dry_run()) {  // Reading the topic could not change the result.
      for (const auto* removal : removals) print(*removal, wait_for_approval(removal->frees()));
      return;
    }
    removing_ = {};
    for (const auto* removal : removals) {
      if (removal->approved) removing_.leaving.insert(removal->subscription);
    }
    if (!wait_for_turn()) return;
    auto topic = LiveTopic::read(cluster_, removals, !plan_.include.contains(model::Protection::kDeadLetter));
    for (const auto* removal : removals) {
      if (removal != removals.front() && removal->approved && !wait_for_turn()) return;
      removing_.leaving.insert(removal->subscription);
      const auto outcome = topic ? process(*removal, *topic, removal->approved || removal == removals.front())
                                 : reject(*removal, failure(topic.error()));
      if (outcome.kind == Outcome::kRemoved || outcome.kind == Outcome::kUnapproved) {
        removing_.removed.push_back(removal->subscription);
      } else {
        removing_.leaving.erase(removal->subscription);
      }
      print(*removal, outcome);
    }
  }

  Outcome process(const PlannedRemoval& removal, LiveTopic& topic, bool refresh) {
    const auto exists = [&](const PlannedCursor& cursor) {
      return topic.find(cursor.topic, removal.subscription) != nullptr;
    };
    if (std::ranges::none_of(removal.cursors, exists)) return reject(removal, {Outcome::kGone, {}});
    history_ = &options_.history();  // This can take seconds, so it must precede the reading of the consumers.
    // A plan approves a removal automatically only if the subscription has a generated, single-use name. Pulsar
    // Functions do not use such names, so that removal can proceed even if the list of functions cannot be read.
    const auto functions = topic.check_functions(removal.subscription);
    if (!functions && !removal.automatic) return reject(removal, failure(functions.error()));
    if (const auto read = refresh ? refresh_partitions(removal, topic) : Result<void>{}; !read)
      return reject(removal, failure(read.error()));
    auto [skip_reason, warnings] = recheck(plan_, removal, topic, removing_, options_.silences, *history_);
    if (!skip_reason.empty()) return reject(removal, {Outcome::kSkipped, skip_reason});
    auto outcome = remove_from_partitions(removal, topic);
    if (!functions) warnings.insert(functions.error().text());
    if (outcome.kind == Outcome::kRemoved || outcome.kind == Outcome::kUnapproved)
      outcome.warnings = std::move(warnings);
    return outcome;
  }

  // Writes the outcome of a subscription that stays on all partitions to the audit log.
  Outcome reject(const PlannedRemoval& removal, Outcome outcome) {
    for (const auto& cursor : removal.cursors) audit(outcome.event(), removal, cursor, outcome.detail);
    return outcome;
  }

  Outcome wait_for_approval(const Freed& frees) {
    summary_.waiting.frees += frees;
    return {Outcome::kUnapproved, "would free " + to_text(frees)};
  }

  Result<void> refresh_partitions(const PlannedRemoval& removal, LiveTopic& topic) const {
    for (const auto& [name, partition] : topic.partitions()) {
      if (is_dry_run() && !is_loaded(removal, name, partition)) continue;
      if (auto read = topic.refresh(name); !read) return read;
    }
    return {};
  }

  // A topic counts as loaded only if the plan also saw it loaded, because a crashed broker's topics still look loaded.
  static bool is_loaded(const PlannedRemoval& removal, const std::string& name, const LiveTopic::Partition& partition) {
    const auto planned = std::ranges::find(removal.cursors, name, &PlannedCursor::topic);
    return planned != removal.cursors.end() && !planned->unloaded &&
           pulsar::infer_load_state(partition.stored) == pulsar::LoadHint::kLoaded;
  }

  // The plan's own size is out of date once an entry is approved, deleted or skipped, or the topic has grown.
  Freed predict(const model::Snapshot& snapshot, const LiveTopic& topic, const PlannedCursor& cursor,
                std::string_view subscription) const {
    auto order = removing_.removed;
    std::erase_if(order, [&](auto name) { return topic.find(cursor.topic, name) == nullptr; });
    order.push_back(subscription);
    const auto frees = freed_in_order(snapshot, topic.partitions().at(cursor.topic).view.get(), order).back();
    return frees.known ? frees : cursor.frees;
  }

  // Does not pause between partitions, because a consumer that returns meanwhile would lose part of its backlog.
  Outcome remove_from_partitions(const PlannedRemoval& removal, LiveTopic& topic) {
    Freed frees;
    std::size_t removed = 0;
    bool metadata_only = false;
    for (const auto& cursor : removal.cursors) {
      const auto* current = topic.find(cursor.topic, removal.subscription);
      if (current == nullptr) continue;
      metadata_only = metadata_only || !current->consumers;
      const auto before = topic.snapshot();
      const auto view_before = topic.partitions().at(cursor.topic).view;
      const auto predicted = predict(before, topic, cursor, removal.subscription);
      if (!is_dry_run() && removal.approved) {
        auto outcome = unsubscribe(removal, cursor, topic);
        audit(outcome.event(), removal, cursor, outcome.detail);
        if (outcome.kind == Outcome::kGone) continue;
        if (outcome.kind != Outcome::kRemoved) {
          if (removed == 0) return outcome;
          return {Outcome::kFailed, outcome.detail + "; already removed from " + counted(removed, "partition")};
        }
      }
      ++removed;
      frees += predicted;
      if (removal.approved) summary_.storage.add(before, *view_before, removal.subscription, predicted);
    }
    if (removed == 0) return {Outcome::kGone, {}};
    if (!removal.approved) return wait_for_approval(frees);
    return {Outcome::kRemoved,
            "frees " + to_text(frees) +
                (metadata_only ? "; the topic looks unloaded, so only its metadata was checked" : "")};
  }

  Outcome unsubscribe(const PlannedRemoval& removal, const PlannedCursor& cursor, LiveTopic& topic) {
    if (topic.partitions().size() > 1) {  // time has passed since this partition was checked
      if (const auto read = topic.refresh(cursor.topic); !read) return failure(read.error());
      if (topic.find(cursor.topic, removal.subscription) == nullptr) return {Outcome::kGone, {}};
      const auto reason = recheck(plan_, removal, topic, removing_, options_.silences, *history_).skip_reason;
      if (!reason.empty()) return {Outcome::kSkipped, reason};
    }
    audit("removing", removal, cursor, {});
    if (summary_.stopped) return failure(*summary_.stopped);
    // Without force=true, the broker refuses if a consumer has connected since the check.
    const auto reply = options_.write->send_delete(subscription_path(cursor.topic, removal.subscription));
    if (reply.status == 412)
      return {Outcome::kSkipped, "the broker refused (HTTP 412), which means that a consumer has just connected"};
    // A request that timed out may still have succeeded, so the topic's state decides.
    const auto read = topic.refresh(cursor.topic);
    if (!read && model::is_scalable(cursor.topic))  // its endpoint also returns 204 if it has removed nothing
      return failure(read.error().at("cannot confirm the removal"));
    if (read ? topic.find(cursor.topic, removal.subscription) == nullptr : reply.ok()) return {Outcome::kRemoved, {}};
    // With ZooKeeper, Pulsar 5.0 fails like this until the registration of a stream consumer that has left is gone.
    if (reply.status == 500 && model::is_scalable(cursor.topic))
      return {Outcome::kFailed,
              reply.error.text() + "; if a consumer left in the last few minutes, apply the plan again later"};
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
    std::size_t* const counters[] = {&summary_.removed, &summary_.skipped, &summary_.gone, &summary_.failed,
                                     &summary_.waiting.subscriptions};
    ++*counters[outcome.kind];
    const auto event = is_dry_run() && outcome.kind == Outcome::kRemoved ? "would remove" : outcome.event();
    progress_ << formats::escape_unprintable(fmt::format("[{}/{}] {} {} [{}]{}{}", ++printed_, plan_.removals.size(),
                                                         event, removal.topic, removal.subscription,
                                                         outcome.detail.empty() ? "" : ": ", outcome.detail))
              << std::endl;
    for (const auto& warning : outcome.warnings)
      progress_ << "    Warning: " << formats::escape_unprintable(warning) << std::endl;
  }

  const Plan& plan_;
  ClusterReader& cluster_;
  const ExecuteOptions& options_;
  std::ostream& progress_;
  Removing removing_;                          // of the current topic
  const history::History* history_ = nullptr;  // as of the current removal
  std::size_t printed_ = 0;
  ExecuteSummary summary_;
};

}  // namespace

ExecuteSummary execute(const Plan& plan, ClusterReader& cluster, const ExecuteOptions& options,
                       std::ostream& progress) {
  return Executor(plan, cluster, options, progress).run();
}

}  // namespace tidemark::cleanup
