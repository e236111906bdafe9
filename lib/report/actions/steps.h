#pragma once
// The text and the command of every kind of action. tests/e2e runs each command on a real cluster.
// Operators paste these commands, so none may delete messages. Only tidemark-cleanup does that, after an approval.

#include <string>
#include <string_view>

#include "report/actions/action.h"

namespace tidemark::report {

// `summary` and `command` are format strings. They can use the members of Subject, and a command can use the
// arguments that make_action() takes from the Invocation.
struct Step {
  std::string_view cause;
  std::string_view summary;
  std::string_view command;
  std::string_view loses = {};
};

// The values for a Step.
struct Subject {
  std::string object;
  std::string detail = {};   // text for the summary
  std::string target = {};   // the topic, namespace or URL that the command addresses; quoted by make_action()
  std::string options = {};  // quoted words for the command
};

// Thread-safe.
Action make_action(const Step& step, const Subject& subject, ActionSize size, const Invocation& invocation);

namespace steps {

// Subscriptions without a consumer.
inline constexpr std::string_view kUnreadLost = "A removal deletes unread messages for good.";
inline constexpr std::string_view kPlanGroup = "tidemark plan{plan_unfiltered}\n{options}\n--out plan.yaml";
inline constexpr Step kRemoveListed{"no_consumer",
                                    "Plan the removal of {object}{detail}; you approve each group later.",
                                    "tidemark plan{plan}\n--out plan.yaml", kUnreadLost};
inline constexpr Step kRemoveGroup{"no_consumer", "If {object} is no longer needed, plan its removal.", kPlanGroup,
                                   kUnreadLost};
inline constexpr Step kStartOrRemove{
    "idle", "Start the consumer of {object} if it is still needed. Otherwise plan its removal.", kPlanGroup,
    kUnreadLost};

// Subscriptions that must not be removed, or not on this evidence.
inline constexpr std::string_view kStats = "pulsar-admin {options}\n{target}";
inline constexpr Step kInspectKept{"protected", "Keep {object}, and ask its owner about the backlog.", kStats};
inline constexpr Step kInspectUnverified{
    "unverified", "Check whether {object} has a consumer, from a host that reaches all brokers.", kStats};
inline constexpr Step kSubscribeEverywhere{"partly_consumed",
                                           "Make the consumers of {object} subscribe to every partition.", kStats};
inline constexpr Step kRestartHolder{
    "unacknowledged", "Restart or fix {detail}, which holds unacknowledged messages of {object}.", kStats};
inline constexpr Step kFindHolder{
    "unacknowledged", "Find the consumer of {object} that does not acknowledge, and fix or restart it.", kStats};
inline constexpr Step kStartBookie{"stalled", "Start bookie {detail}, which may store the backlog of {object}.",
                                   kStats};
inline constexpr Step kEndTransaction{"stalled", "Commit or abort the open transaction that blocks {object}.", kStats};
inline constexpr Step kInspectStalled{"stalled", "Search the broker log for why {object} does not advance.", kStats};
inline constexpr Step kInspectBacklog{"lagging", "Check that the backlog of {object} is being consumed.", kStats};
inline constexpr Step kAwaitDelayed{"delayed",
                                    "Check that the delayed messages of {object} are due before any TTL ends.", kStats};
inline constexpr Step kRestoreReplication{"replication",
                                          "Check that the remote cluster receives the backlog of {object}.", kStats};
inline constexpr Step kInspectTopicCompaction{
    "topic_compaction", "Find out why topic compaction does not advance {object}. See docs/runbooks/stuck.md#stalled.",
    kStats};
inline constexpr Step kSnapshotDeduplication{
    "deduplication", "Take regular deduplication snapshots to advance {object}.",
    "pulsar-admin topicPolicies set-deduplication-snapshot-interval\n--interval 60\n{target}"};
inline constexpr Step kLoadTopic{"unknown",
                                 "The position of {object} is unknown, as after a broker restart. Load the topic.",
                                 "tidemark scan{scan_unfiltered}\n--topic {target}\n--set poll.load_topics=true",
                                 "This resets the topic's activity timestamps."};

// Acknowledged data.
inline constexpr Step kInspectRetention{"retention",
                                        "Check that {object} needs its retention {detail}. A lower retention deletes "
                                        "messages for good, also from tiered storage.",
                                        "pulsar-admin topicPolicies get-retention --applied\n{target}"};
// Only a loaded topic is trimmed, and a topic without clients stays unloaded until its statistics are requested.
inline constexpr Step kCloseLedger{"open_ledger", "Reload {object} to close its open ledger.",
                                   "pulsar-admin topics unload\n{target}\n&& pulsar-admin {options}\n{target}",
                                   "Its clients reconnect, and its activity timestamps are reset."};
inline constexpr Step kAwaitRollover{
    "open_ledger", "Wait until the open ledger of {object} rolls over, by default within four hours.", kStats};
inline constexpr Step kTrim{"awaiting_trim",
                            "Make sure that {object} is loaded. The broker then trims it within two minutes.",
                            "pulsar-admin\n{options}\n{target}"};
inline constexpr Step kInspectCompacted{
    "compacted", "{object} keeps the newest message of every key. Ask its owner to delete unused keys.", kStats};

// Bookies. Unlike a plain request to a bookie, tidemark-cleanup checks that a compaction has enough free space.
inline constexpr std::string_view kCompact = "tidemark-cleanup{cleanup}\n--apply --compact";
// In these steps, the detail has the reasons for which bookies are refused, each with a space in front.
inline constexpr Step kCompactBookies{"deleted", "Compact {object} to free deleted data.{detail}", kCompact};
inline constexpr Step kCollectGarbage{
    "deleted", "Compact {object}. The data that is in no topic was probably just deleted.{detail}", kCompact};
inline constexpr Step kPrepareCompaction{
    "deleted", "Only a compaction frees deleted data, and it is not safe yet.{detail} Then compact.", kCompact};
inline constexpr Step kEnableCompaction{
    "deleted", "A compaction would free deleted data, but cannot be forced.{detail} Then scan again.",
    "tidemark scan{scan}"};
inline constexpr std::string_view kRestartRisk =
    "If too few other bookies are writable, writes fail during the restart.";
inline constexpr Step kRestartAndCompact{"collector_stopped",
                                         "Restart bookie {object}, whose garbage collector has stopped. Then compact.",
                                         kCompact, kRestartRisk};
inline constexpr Step kRestartBookie{"collector_stopped",
                                     "Restart bookie {object}, whose garbage collector has stopped. Then scan again.",
                                     "tidemark scan{scan}", kRestartRisk};
inline constexpr Step kResumeCompaction{"compaction_suspended", "Resume the suspended compaction on bookie {object}.",
                                        "{options}"};
inline constexpr Step kListLedgers{"unreferenced", "List the ledgers on {object} to find those that are in no topic.",
                                   "tidemark scan{scan}\n--set poll.ledger_list_interval=1h"};
inline constexpr Step kInspectOrphans{
    "orphan_ledgers", "List the orphan ledgers, and check them as in docs/runbooks/storage.md#orphan_ledgers.",
    "tidemark scan{scan}\n--set poll.ledger_list_interval=1h\n--format json\n"
    "| jq '.findings[] | select(.rule == \"orphan_ledgers\")'"};

// The cluster.
inline constexpr Step kEndOutage{"outage", "First, {detail}. Then scan again.", "tidemark scan{scan}"};
inline constexpr Step kAddSpace{"capacity",
                                "Either add disk space, or run du on the bookies to find data that is in no topic. "
                                "Restart a bookie after you enlarge its full disk. Then scan again.",
                                "tidemark scan{scan}"};
inline constexpr Step kScanCluster{"capacity", "Scan the whole cluster to see what fills the disks.",
                                   "tidemark scan{scan_cluster}"};
inline constexpr Step kCheck{"incomplete", "Find out why the data is incomplete.", "tidemark check{check}"};
inline constexpr Step kMonitor{"none", "Monitor the cluster, to get an alert for the next leak.",
                               "tidemark serve{serve}\n--state state"};

}  // namespace steps
}  // namespace tidemark::report
