#include "advice/cursor_remedies.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <iterator>
#include <set>
#include <vector>

#include "advice/dispatch.h"
#include "advice/group_selection.h"
#include "advice/policy_commands.h"
#include "advice/topic_remedies.h"
#include "advice/usage/backlogs.h"
#include "base/text/display_text.h"
#include "base/text/escape.h"
#include "base/units.h"
#include "detector/naming/naming.h"
#include "model/consumer_identity.h"
#include "model/name_glob.h"

namespace tidemark::advice {
namespace {

using formats::quote_for_shell;

// True if the name of one subscription does not describe them all.
bool needs_group_name(const Cursors& cursors) {
  return cursors.has_several_names || !model::topics_of_group(cursors.largest.group).empty();
}

// Returns a --subscription pattern that matches the subscriptions.
std::string make_subscription_glob(const Cursors& cursors) {
  const results::Subscription& one = cursors.largest;
  return needs_group_name(cursors) ? model::group_name_to_glob(one.group) : model::escape_as_glob(one.cursor);
}

// Returns the subscriptions that the rows' labels name, such as "'cache-*' in shop/catalog".
model::Selection selection_of(CursorRows rows) {
  model::Selection::Members members;
  for (const Usage* row : rows) {
    const std::string_view place =
        row->cursors->has_several_topics ? model::namespace_of(row->topic) : std::string_view(row->topic);
    members[std::string(place)].add(make_subscription_glob(*row->cursors));
  }
  return model::Selection::of(std::move(members));
}

// The consumer of such a row never returns, because its client takes a new name at each start.
bool is_left_by_restarts(const Usage* row) {
  return detector::naming_of(row->cursors->largest) == detector::Naming::kNewEachStart;
}

bool is_of_replicas(const Usage* row) {
  return detector::naming_of(row->cursors->largest) == detector::Naming::kReplica;
}

std::size_t count_members(CursorRows rows) {
  std::size_t count = 0;
  for (const Usage* row : rows) count += row->cursors->members.size();
  return count;
}

// Returns the rows' owner, or "the owner" if it is unknown, or "the owners" if they differ.
std::string owner_of(CursorRows rows) {
  const auto name_of_owner = [](const Usage* row) { return row->cursors->largest.owner.value_or("the owner"); };
  const std::string first = name_of_owner(rows.front());
  const bool is_shared = std::ranges::all_of(rows, [&](const Usage* row) { return name_of_owner(row) == first; });
  return is_shared ? first : "the owners";
}

// Returns a sentence without its period.
std::string fix_client_clause(CursorRows rows) {
  return fmt::format("Make sure that the client of {} uses a fixed subscription name", label_of(rows));
}

// Returns the instruction to review subscriptions that the default plan lists.
std::string review_instruction(CursorRows rows) {
  const std::size_t count = count_members(rows);
  if (std::ranges::all_of(rows, is_left_by_restarts)) {
    const std::string leftovers = count > 1 ? counted(count, "leftover") : "the leftover";
    return fmt::format("{}, and review {} for removal.", fix_client_clause(rows), leftovers);
  }
  const Usage& first = *rows.front();
  if (count > 1)
    return fmt::format("Review {} subscriptions for removal, such as {}; some may still be needed.", count,
                       first.object);
  return fmt::format("Review {} for removal; it may still be needed.", first.object);
}

// Returns the instruction for idle subscriptions.
std::string start_or_remove_instruction(CursorRows rows, bool waits) {
  if (std::ranges::all_of(rows, is_left_by_restarts)) {
    return fmt::format("{}, and plan the removal of the leftovers{}.", fix_client_clause(rows),
                       waits ? " that have been unused for an hour" : "");
  }
  const std::string_view condition = waits ? "they are still gone in an hour" : "they are gone";
  std::vector<const Usage*> may_return;
  std::ranges::remove_copy_if(rows, std::back_inserter(may_return), is_left_by_restarts);
  if (may_return.size() == rows.size())
    return fmt::format("Start the consumers of {}, or plan the removal if {}.", label_of(rows), condition);
  return fmt::format("Review {} for removal{}; some may still be needed.", label_of(rows), waits ? " in an hour" : "");
}

std::string question_about(CursorRows rows) {
  if (std::ranges::all_of(rows, is_of_replicas)) {
    return fmt::format("Ask {} whether the StatefulSet of {} was scaled down for good.", owner_of(rows),
                       label_of(rows));
  }
  return fmt::format("Ask {} whether {} {} still needed.", owner_of(rows), label_of(rows),
                     rows.size() > 1 ? "are" : "is");
}

bool is_in_namespace_over_memory_limit(const Situation& situation, const results::Subscription& cursor) {
  const auto& namespaces = situation.snapshot.namespaces;
  const auto found = namespaces.find(std::string(model::namespace_of(cursor.topic)));
  return found != namespaces.end() && found->second.oversized_topics > 0;
}

Remedy raise_memory_limit(const Usage& row) {
  return {.instruction = "Raise memory.max_bytes and restart Tidemark.",
          .reason = fmt::format("The state of {} is unknown, and its namespace has subscriptions that are not "
                                "monitored.",
                                row.object)};
}

Remedy reach_brokers(const Situation& situation, const Usage& row) {
  const std::string_view known = is_consumerless(row.cursors->largest.state)
                                     ? "has no consumer on the partitions that were read, but a plan needs all of them"
                                     : "may have a backlog, but its broker could not be read";
  return {.instruction = "Check that every broker is running and reachable from here, or use the Pulsar proxy.",
          .command = situation.invocation.check(),
          .reason = fmt::format("{} {}.", row.object, known)};
}

// True if the acknowledgment hole already existed when the consumer connected. The margin excludes the first consumer
// of a new subscription, which connects moments after the cursor is created.
bool ack_hole_predates_connection(const Situation& situation, const results::Subscription& cursor,
                                  OptionalTime connected_ms) {
  constexpr Duration kMargin = std::chrono::minutes{1};
  if (cursor.state != model::State::kAckHole || !cursor.age.since_ms) return false;
  OptionalTime published_ms;
  if (cursor.backlog_age_ms > 0) published_ms = situation.evaluation.at_ms - *cursor.backlog_age_ms;
  const OptionalTime hole_since_ms = later_of(cursor.age.since_ms, published_ms);
  return is_after(connected_ms, hole_since_ms + kMargin);
}

Command peek_oldest_message(const results::Subscription& cursor) {
  const std::string peek =
      fmt::format("topics peek-messages\n--subscription {}\n--count 1", quote_for_shell(cursor.cursor));
  return pulsar_admin(peek, cursor.topic);
}

std::string holder_or_any_consumer(const results::Subscription& cursor) {
  return cursor.holder ? consumer_identity_text(*cursor.holder) : "the consumer";
}

// Returns the instruction for a cursor whose symptom does not name the cause. A restart does not help with a message
// that the consumer keeps rejecting, so every instruction for a hole also leads to the message.
std::string held_messages_instruction(const Situation& situation, const Usage& row) {
  const results::Subscription& cursor = row.cursors->largest;
  const Dispatch dispatch = collect_dispatch_stats(situation, cursor);
  const std::string consumer = holder_or_any_consumer(cursor);
  const bool has_no_holder = dispatch.is_shared && dispatch.unacked_messages == 0 && !cursor.holder;
  if (has_no_holder && dispatch.is_key_shared) {
    return fmt::format(
        "Check that the Key_Shared consumers of {} cover all hash ranges, because some keys may have no consumer.",
        row.object);
  }
  if (ack_hole_predates_connection(situation, cursor, dispatch.connected_since_ms))
    return fmt::format("Look at the oldest message of {}, and make {} handle it; a restart has not helped.", row.object,
                       consumer);
  if (has_no_holder && cursor.hole) {
    return fmt::format("Look at the oldest message of {}, which no consumer holds{}.", row.object,
                       is_reload_safe(situation, row.topic) ? ", and unload the topic to deliver it again" : "");
  }
  const std::string_view otherwise = cursor.hole ? "; if that does not help, look at the oldest message" : "";
  if (cursor.holder)
    return fmt::format("Restart or fix {}, which holds unacknowledged messages of {}{}.", consumer, row.object,
                       otherwise);
  return fmt::format("Find the consumer of {} that does not acknowledge, and fix or restart it{}.", row.object,
                     otherwise);
}

std::string acknowledgment_instruction(const Situation& situation, const Usage& row) {
  using model::Symptom;
  const results::Subscription& cursor = row.cursors->largest;
  const std::string consumer = holder_or_any_consumer(cursor);
  if (cursor.symptom == Symptom::kKeepsReconnecting)
    return fmt::format("Find out why the consumer of {} keeps disconnecting; it may crash on the oldest message.",
                       row.object);
  if (cursor.symptom == Symptom::kSentRepeatedly) {
    return fmt::format(
        "Find out why the consumer of {} does not acknowledge; it may exit before its acknowledgments are sent, or "
        "crash on the oldest message.",
        row.object);
  }
  if (cursor.symptom == Symptom::kRequestsNothing)
    return fmt::format("Resume or close the consumer of {}, which requests no messages.", row.object);
  if (cursor.symptom == Symptom::kNoSeek)
    return fmt::format("Find out why {} has stopped seeking; only its seeks advance {}.", consumer, row.object);
  if (cursor.symptom == Symptom::kNoAcknowledgment) {
    return fmt::format(
        "Check that {} acknowledges the messages of {}; a job that commits only at checkpoints, or by seek, looks "
        "the same until it commits.",
        consumer, row.object);
  }
  return held_messages_instruction(situation, row);
}

bool are_one_group(CursorRows rows) {
  std::set<std::pair<std::string_view, std::string_view>> groups;
  for (const Usage* row : rows) groups.emplace(model::namespace_of(row->topic), row->cursors->largest.group);
  return groups.size() == 1;
}

}  // namespace

Remedy review_default_plan(const Situation& situation, CursorRows rows) {
  return {review_instruction(rows), situation.invocation.plan({}), Effect::kRemoves, kRemovalLoses};
}

Remedy ask_about_consumer(const Situation& situation, CursorRows rows) {
  const Cursors& first = *rows.front()->cursors;
  const std::string_view topic = rows.front()->topic;
  const bool is_group = first.has_several_names || first.has_several_topics;
  const std::string_view scope = is_group ? model::namespace_of(topic) : topic;
  std::string name = is_group ? model::escape_as_glob(first.largest.cursor) : std::string(first.largest.cursor);
  if (needs_group_name(first)) name = first.largest.group;
  std::vector<const Usage*> left_by_restarts;
  std::vector<const Usage*> may_return;
  std::ranges::partition_copy(rows, std::back_inserter(left_by_restarts), std::back_inserter(may_return),
                              is_left_by_restarts);
  std::vector<std::string> sentences;
  if (!left_by_restarts.empty()) sentences.push_back(fix_client_clause(left_by_restarts) + ".");
  if (!may_return.empty()) sentences.push_back(question_about(may_return));
  return {fmt::to_string(fmt::join(sentences, " ")), situation.invocation.explain(scope, name)};
}

Remedy read_unknown_state(const Situation& situation, const Usage& row) {
  if (is_in_namespace_over_memory_limit(situation, row.cursors->largest)) return raise_memory_limit(row);
  return reach_brokers(situation, row);
}

Remedy wait_for_next_run(const Usage& row) {
  return {fmt::format("Wait for the next run of {}, which is within its usual pause.", row.object)};
}

Remedy ask_about_kept_backlog(const Usage& row) {
  const results::Subscription& cursor = row.cursors->largest;
  std::string reason =
      cursor.silence ? "kept or silenced on purpose" : "allowed to be idle this long (detect.overrides)";
  if (cursor.protection != model::Protection::kNone)
    reason = fmt::format("protected: {}", descriptor_of(cursor.protection).reason);
  return {fmt::format("{} {}, and ask its owner about the backlog; it is {}.", cursor.silence ? "Leave" : "Keep",
                      row.object, reason)};
}

Remedy subscribe_to_all_partitions(const Usage& row) {
  const results::Subscription& cursor = row.cursors->largest;
  const std::string instruction = fmt::format(
      "Make the consumers of {} subscribe to every partition; the subscription is {} on {} of {} partitions.",
      row.object, model::name_of(cursor.state), cursor.partitions.count_in_worst_state, cursor.partitions.count);
  return {instruction, {}, Effect::kReleases};
}

Remedy load_to_read_backlog(const Situation& situation, const Usage& row) {
  return {fmt::format("Load the topic of {} to read its backlog; that resets its activity timestamps.", row.object),
          situation.invocation.scan_and_load(row.topic)};
}

Remedy fix_acknowledgments(const Situation& situation, const Usage& row) {
  const results::Subscription& cursor = row.cursors->largest;
  const bool keeps_leaving =
      cursor.symptom == model::Symptom::kKeepsReconnecting || cursor.symptom == model::Symptom::kSentRepeatedly;
  Remedy remedy{.instruction = acknowledgment_instruction(situation, row), .effect = Effect::kReleases};
  if (cursor.hole || keeps_leaving) remedy.command = peek_oldest_message(cursor);
  if (cursor.symptom == model::Symptom::kNoAcknowledgment)
    remedy.details = "A Flink job acknowledges only at a checkpoint, so enable checkpointing.";
  return remedy;
}

Remedy end_stall(const Situation& situation, const Usage& row) {
  const results::Subscription& cursor = row.cursors->largest;
  const std::vector<model::BookieView>& bookies = situation.snapshot.bookies;
  const auto down = std::ranges::find_if(bookies, &model::BookieView::down);
  if (cursor.symptom == model::Symptom::kOpenTransaction)
    return {
        fmt::format("Make the producer end the open transaction that blocks {}.", row.object), {}, Effect::kReleases};
  if (cursor.symptom == model::Symptom::kBookiesDown && down != bookies.end())
    return {fmt::format("Start bookie {}, which may store the backlog of {}.", down->name, row.object),
            {},
            Effect::kInvestigates};
  const bool has_stopped_dispatching =
      cursor.kind == model::CursorKind::kSubscription && !collect_dispatch_stats(situation, cursor).is_throttled();
  if (has_stopped_dispatching && is_reload_safe(situation, row.topic)) {
    return {fmt::format("Unload the topic to restart the dispatch to {}; if that does not help, search the broker log "
                        "for failed reads.",
                        row.object),
            pulsar_admin("topics unload", cursor.topic), Effect::kReleases};
  }
  return {fmt::format("Search the broker log for why {} does not advance.", row.object), {}, Effect::kInvestigates};
}

Remedy catch_up(const Situation& situation, const Usage& row) {
  const results::Subscription& cursor = row.cursors->largest;
  const Dispatch dispatch = collect_dispatch_stats(situation, cursor);
  if (dispatch.is_throttled()) {
    const std::string limit = dispatch.reached_limit.empty() ? "" : " of " + dispatch.reached_limit;
    return {fmt::format("Raise the dispatch rate limit{} that throttles {}; more consumers would not help.", limit,
                        row.object),
            show_dispatch_rates(situation.snapshot, row.topic, cursor.cursor), Effect::kReleases};
  }
  const bool falls_behind = cursor.state == model::State::kLagging || cursor.growth_bytes_per_day > 0;
  if (!falls_behind && dispatch.rate_out >= dispatch.rate_in)
    return {fmt::format("Scan again later, to see whether {} catches up.", row.object)};
  return {fmt::format("Speed up the consumers of {} until they have caught up.", row.object), {}, Effect::kReleases};
}

Remedy separate_delayed_messages(const Usage& row) {
  Remedy remedy;
  remedy.instruction = fmt::format(
      "Give the delayed messages of {} a topic of their own, because they hold all later messages until they are "
      "due.",
      row.object);
  remedy.details = "If the topic has a message TTL, check that it is longer than the delay.";
  return remedy;
}

Remedy restore_replication(const Usage& row) {
  const results::Subscription& cursor = row.cursors->largest;
  const bool is_disconnected = cursor.symptom == model::Symptom::kDisconnected;
  const std::string_view state = is_disconnected ? "; the replicator is not connected" : "";
  return {fmt::format("Make sure that the remote cluster receives the backlog of {}{}.", row.object, state),
          cursor.state == model::State::kAckHole ? peek_oldest_message(cursor) : Command{}, Effect::kReleases};
}

Remedy inspect_topic_compaction(const Usage& row) {
  const results::Subscription& cursor = row.cursors->largest;
  const bool has_failed = cursor.symptom == model::Symptom::kCompactionFails;
  const std::string_view state = has_failed ? "; its last run failed" : "";
  return {fmt::format("Find out why topic compaction does not advance {}{}.", row.object, state),
          pulsar_admin("topics compaction-status", cursor.topic), Effect::kInvestigates};
}

// A topic compaction deletes messages, so the command only reads the policy.
Remedy compact_topic(const Situation& situation, const Usage& row) {
  return {.instruction = fmt::format(
              "Compact {} now or lower its compaction threshold, because it keeps every message until it is compacted.",
              model::short_topic_name(row.topic)),
          .command = show_policy(situation.snapshot, "get-compaction-threshold", row.topic),
          .effect = Effect::kInvestigates,
          .loses = "A topic compaction deletes the older values of each key for good."};
}

Remedy take_deduplication_snapshots(const Situation& situation, const Usage& row) {
  if (!honors_snapshot_interval(situation.snapshot)) {
    return {.instruction = fmt::format("To advance {}, lower brokerDeduplicationEntriesInterval in broker.conf and "
                                       "restart the brokers; new messages then cause a snapshot sooner.",
                                       row.object),
            .effect = Effect::kReleases,
            .reason = "This Pulsar version ignores a snapshot interval unless brokerDeduplicationEnabled=true."};
  }
  return {fmt::format("Take regular deduplication snapshots to advance {}.", row.object),
          set_snapshot_interval(situation.snapshot, row.topic), Effect::kReleases};
}

bool must_wait(const plan::Decision& decision, CursorRows rows) {
  return std::ranges::any_of(decision.skipped, [&](const plan::Member& member) {
    const auto has_member = [&](const Usage* row) {
      return row->cursors->members.contains({member.topic, member.name});
    };
    return member.skip->reason == plan::SkipReason::kRecentlyUsed && std::ranges::any_of(rows, has_member);
  });
}

Remedy removal_remedy(const Situation& situation, CursorRows rows) {
  Remedy remedy{
      .effect = Effect::kRemoves, .loses = kRemovalLoses, .selection = with_group_names(situation, selection_of(rows))};
  remedy.command = situation.invocation.plan(remedy.selection);
  remedy.instruction = rows.front()->problem() == Cause::kLeak
                           ? review_instruction(rows)
                           : start_or_remove_instruction(rows, must_wait(situation.decide(remedy.selection), rows));
  return remedy;
}

bool are_on_one_topic(CursorRows rows) {
  const std::string& topic = rows.front()->topic;
  return std::ranges::all_of(
      rows, [&](const Usage* row) { return !row->cursors->has_several_topics && row->topic == topic; });
}

CursorRows named_rows(CursorRows rows) {
  const bool names_both = rows.size() == 2 && !are_one_group(rows);
  return names_both ? rows : rows.first(1);
}

std::string label_of(CursorRows rows) {
  const CursorRows named = named_rows(rows);
  std::vector<std::string> parts;
  for (const Usage* row : named) parts.push_back(row->object);
  const model::Selection covered = selection_of(named);
  std::size_t others = 0;
  for (const Usage* row : rows.subspan(named.size())) {
    for (const auto& [topic, name] : row->cursors->members) {
      if (!covered.contains({topic, name, row->cursors->largest.group})) ++others;
    }
  }
  if (others > 0) parts.push_back(counted(others, "more subscription"));
  return fmt::format("{}", fmt::join(parts, " and "));
}

std::string consumer_identity_text(const model::ConsumerIdentity& consumer) {
  return "consumer " + consumer.name + (consumer.address.empty() ? "" : " at " + consumer.address);
}

}  // namespace tidemark::advice
