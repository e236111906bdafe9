#pragma once
// The state of a cluster at the end of one poll, merged from responses of different ages. A published snapshot is
// immutable and can be shared between threads.
//
// An empty optional means that the value was not reported. Timestamps are Unix milliseconds on the local clock.
// "Broker stats" is the per-broker response that covers all loaded topics; "topic stats" is the per-topic one.

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "base/name_pattern.h"
#include "base/time.h"
#include "model/bookie_view.h"
#include "model/namespace_view.h"
#include "model/policy_values.h"
#include "model/protection_marks.h"
#include "model/shard.h"
#include "model/stored_ledgers.h"

namespace tidemark::model {

// What is not monitored because memory.max_bytes is reached.
struct Untracked {
  bool is_empty() const { return topics == 0 && subscriptions == 0; }

  std::int64_t topics = 0;  // topics and partitions of which nothing is kept; their subscriptions are not counted
  // All subscriptions of the topics with TopicView::has_untracked_cursors, and of those whose inspection did not fit.
  std::int64_t subscriptions = 0;
};

struct BrokerView {
  std::string name;  // "host:port" of the broker
  bool reachable = false;
  bool partial = false;     // the broker stats request failed, was truncated or lacked most topics
  std::string problem;      // one-line error message; empty if the broker is healthy
  std::int64_t topics = 0;  // topic count in the last complete broker stats
  // 90th percentile latency of requests for a single object, such as a topic, over the last five minutes. Empty if
  // there are too few samples.
  std::optional<std::int64_t> latency_p90_ms = {};
  std::int64_t request_timeouts = 0;    // requests of any kind that timed out in this poll
  Duration clock_offset{0};             // broker clock minus local clock
  OptionalTime degraded_since_ms = {};  // when the broker's stats became missing or incomplete; empty if healthy
  std::optional<std::int64_t> poll_latency_ms = {};  // median latency in this poll; empty without a sample
};

// What the statistics of some topics show about writes to the bookies. A time is empty if no such write was seen.
struct WriteActivity {
  OptionalTime stored_after_ms;  // a topic has stored a new entry after this time, so enough bookies were writable
  OptionalTime failed_after_ms;  // a topic has received messages after this time, and stored none of them
};

// The cluster's state without its topics, which are too large to hold at once. A TopicSource provides the topics.
struct Snapshot {
  // False if the bookies also store topics that this process does not monitor.
  bool covers_all_topics() const { return !filtered && shard.count == 1 && untracked.is_empty(); }

  TimeMs at_ms = 0;         // start time of the poll that produced this snapshot
  OptionalTime reached_ms;  // start of the last poll in which any broker responded
  // The poll interval. When replaying a recording, it is at least the time between the last two polls.
  Duration interval{60000};
  std::string cluster;
  Shard shard;
  // The prefix of the curl commands that Tidemark suggests to the operator, including any proxy options.
  std::string curl_command = "curl";
  // The command that compacts the bookies, with the operator's connection options. Unknown for a recording.
  std::optional<std::string> compact_command = {};
  bool filtered = false;  // the snapshot covers only some tenants, namespaces or topics
  // True for a one-time scan, or the first poll of a recording. Rules must then decide from this poll alone, instead of
  // waiting for a later poll to confirm a problem.
  bool is_scan = false;
  NamespaceSelection selection;  // the namespaces that the configuration selects for monitoring
  std::string selection_note;    // tells the operator which namespaces `selection` excludes; empty if none
  // Sentences for the operator that say which topics are not monitored. Empty if covers_all_topics().
  std::vector<std::string> scope_notes;
  std::string version;  // Pulsar version, such as "4.0.7"; empty if unknown
  ProtectionMarks protection_marks;
  std::map<std::string, NamespaceView> namespaces;
  // Topic-level policies, keyed by topic name without "-partition-N".
  std::map<std::string, TopicPolicies, std::less<>> topic_policies;
  // Namespaces that have no topic-level policies, because their __change_events topic is empty.
  std::set<std::string, std::less<>> without_topic_policies;
  bool was_topic_policy_rejected = false;  // a broker has responded that topic-level policies are disabled
  // Topics in the broker stats that Tidemark cannot analyze, such as those of an unknown domain, counted by namespace.
  std::map<std::string, std::int64_t> unanalyzed_topics;
  std::vector<std::string>
      missing_data_notes;  // one sentence for each kind of topic that could not be read, with the reason
  BrokerDefaults defaults;
  std::vector<BrokerView> brokers;
  std::vector<BookieView> bookies;
  bool is_standalone = false;        // `bookies` is empty, because those of Pulsar standalone have no HTTP port
  bool has_all_bookies = false;      // `bookies` has one entry for each bookie in the brokers' list
  std::int64_t omitted_bookies = 0;  // how many of the cluster's bookies clusters[].bookies.urls leaves out
  // How many bookies the brokers list, including stopped ones that are not decommissioned. 0 if unknown.
  std::int64_t listed_bookies = 0;
  // The latest writes to the namespaces with each ensemble size.
  std::map<std::int64_t, WriteActivity> writes_by_ensemble;
  bool has_unread_lists = false;  // a list of tenants, namespaces or topics could not be read
  // How many requests for the cluster's servers, namespaces, topics and settings failed at their latest attempt, by the
  // name of the endpoint. Omits the endpoints that the access mode does without.
  std::map<std::string, std::int64_t> failing_discovery_requests;
  // Text for the operator that says why the metadata store appears to be down. Empty if it appears to work.
  std::string metadata_store_symptom;
  // The largest topics according to BookKeeper's ledger list, largest first. Empty if no list has been read.
  std::vector<TopicLedgers> largest_topics_in_ledger_list;
  std::shared_ptr<const LedgerScanResult> ledgers;               // latest scan of all BookKeeper ledgers; may be null
  std::shared_ptr<const LedgerScanResult> previous_ledger_scan;  // previous ledger scan; may be null

  Duration clock_offset{0};     // median broker clock minus local clock
  bool clock_measured = false;  // true if the brokers' clock offset has been measured since Tidemark started

  // Values for Tidemark's self-monitoring metrics.
  std::int64_t triggered_topic_loads = 0;    // topic loads caused by Tidemark's requests since it started
  std::int64_t inspection_queue_length = 0;  // topics that wait for their stats and internalStats requests
  // The estimated time until every topic has been read once, at the speed of this poll. Empty if this poll read no
  // topic for the first time.
  std::optional<std::int64_t> pending_time_left_ms;
  Untracked untracked;
};

}  // namespace tidemark::model
