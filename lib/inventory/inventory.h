#pragma once
// Exchange -> Snapshot, and what to ask next. Pure: no socket, no clock; the same for a live cluster, a recording and
// the simulator. One poll is begin_poll, answers in any order, end_poll. Not thread safe; it lives on the io thread.

#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/result.h"
#include "inventory/bookies.h"
#include "inventory/call_times.h"
#include "inventory/clock_offset.h"
#include "inventory/ledgers/ledger_owners.h"
#include "inventory/ledgers/ledger_scan.h"
#include "inventory/options.h"
#include "inventory/schedule/request.h"
#include "inventory/schedule/schedule.h"
#include "inventory/topics/assemble.h"
#include "inventory/topics/list_check.h"
#include "inventory/topics/topic_cache_entry.h"
#include "inventory/topology.h"
#include "model/exchange.h"
#include "model/snapshot.h"

namespace tidemark::inventory {

class Inventory {
 public:
  explicit Inventory(Options options);

  // Before the first poll. The topic counts as there until a list or the sweeps say otherwise, and so do its cursors
  // until a document that could show them lacks them.
  void remember(RestoredTopic topic);
  // Likewise a bookie, by the name that its views have; with its last status, and since when.
  void remember_bookie(const std::string& name, int status, TimeMs since_ms);

  void begin_poll(TimeMs now);

  // Topology questions that follow from what is known; repeat until empty, then sweeps, then suspects.
  std::vector<Request> topology() { return topology_.due(); }
  std::vector<Request> sweeps() const;
  // Repeat until empty: what a bookie says may bring up a question.
  std::vector<Request> bookies() { return bookies_.due(topology_.bookies()); }

  // The next page of the list of all ledgers, one at a time; before the suspects, whom it may add to. Empty when none
  // is due.
  std::optional<Request> next_ledger_page();

  // The next questions for one topic that `broker` has loaded: internalStats and stats, in this order. Empty when none
  // is due or the broker is to be left alone.
  std::vector<Request> next_suspect(const std::string& broker);
  // The next question about metadata that any broker answers: internal-info, a schema's, or how many partitions a topic
  // has. Empty when none is due.
  std::optional<Request> next_info();
  std::size_t inspection_queue_length() const;
  std::size_t infos_waiting() const { return infos_.size() + schemas_.size() + partitions_.size(); }

  // A whole answer. Failures (status 0 or not 200) are taken too. An Error means the document was no good; it has been
  // noted where it matters and is returned for the log and a counter.
  Result<void> take(const model::Exchange& exchange);

  // A question about a topic is sent now, by our clock: only a load after that can be of our making.
  void asks(const Request& ask, TimeMs sent);

  // The Date of an answer, between the times of ours when it was asked for and had.
  void saw_clock(const std::string& broker, TimeMs date, TimeMs sent, TimeMs received) {
    clocks_.saw(broker, date, sent, received);
  }

  // A streamed document got no answer in time. take() notes what the others took.
  void saw_timeout(const std::string& broker);

  // How a question of topology ended: `usable` = with a document that could be read. take() does it by itself.
  void topology_answered(const std::string& path, int status, bool usable);

  // A sweep as it is decoded; `end_sweep` without an error makes it whole.
  void begin_sweep(const std::string& broker);
  void sweep_topic(const std::string& broker, pulsar::BrokerStatsTopic topic);
  void end_sweep(const std::string& broker, std::optional<Error> problem, const pulsar::SkippedTopics& left_out = {});

  // A topic list as it arrives, name by name; `whole` = it came to its end.
  void list_topic(const std::string& topic);
  void end_list(const std::string& ns, bool whole);

  // After all sweeps of this poll: decides what is due. Called by end_poll too if it was not.
  void end_sweeps();

  std::shared_ptr<const model::Snapshot> end_poll();

  // Topics with subscriptions that nobody is connected to (of a sidecar: all), which came to us since the last call:
  // somebody else may know their past.
  std::size_t take_newcomers() { return std::exchange(newcomers_, 0); }

  const Topology& known() const { return topology_; }
  const Options& options() const { return options_; }

 private:
  static constexpr int kQuietPolls = 2;
  static constexpr int kMostFailures = 2;

  struct Broker {
    bool swept = false;    // to its end in this poll
    bool partial = false;  // without some that could not be used
    bool reachable = false;
    std::string problem;
    std::int64_t topics = 0;  // in the sweep of this poll so far
    std::int64_t topics_before = 0;
    std::int64_t reloaded = 0;             // topics of this sweep that were loaded anew
    int failed = 0;                        // topics that answered 5xx in this poll and not when asked before, ...
    int answered = 0;                      // ... and those that answered
    bool shrunk = false;                   // it lost many since the sweep before
    std::optional<TimeMs> blank_since_ms;  // lost most of its topics at once
    bool plausible = false;                // neither failed nor blank
    bool conclusive = false;               // and it names all that are there: absence from it means something
    TimeMs degraded_since_ms = 0;          // model::BrokerView
    int quiet_polls = 0;                   // no suspect calls in so many polls, this one included
    std::deque<std::string> suspects;
    CallTimes calls;
  };

  // New topics of a namespace that Options::max_tracked_objects had no place for.
  struct Refused {
    std::int64_t swept = 0;    // in this poll
    std::int64_t listed = 0;   // in the newest whole list
    std::int64_t listing = 0;  // in the one that arrives
  };

  // A listing by a broker that lost the topic, as far as was known: of this poll, until all its sweeps came.
  struct Held {
    TopicCacheEntry* facts;
    std::string broker;
    pulsar::BrokerStatsTopic topic;
  };

  std::int64_t refused_in(const std::string& ns) const;
  void take_held();
  void believe(TopicCacheEntry& facts, const std::string& broker, pulsar::BrokerStatsTopic topic);
  void note_call(const model::Exchange& exchange, pulsar::Endpoint endpoint);
  // Null for who is not to be judged, and for who has no place, which `refused` counts.
  TopicCacheEntry* facts_for(const std::string& topic, std::int64_t Refused::* refused = nullptr);
  // Whether a document with so many subscriptions may be kept; else the topic stays as it was known.
  bool has_place(TopicCacheEntry& facts, std::size_t subscriptions);
  Result<void> take_sweep_body(const model::Exchange& exchange);
  Result<void> take_list_body(const model::Exchange& exchange, const pulsar::Route& route);
  Result<void> take_cluster_document(const model::Exchange& exchange, const pulsar::Route& route);
  Result<void> take_topic_policy(const model::Exchange& exchange, const pulsar::Route& route);
  bool note_for_census(const model::Exchange& exchange, const pulsar::Route& route);
  Result<void> take_topic_document(const model::Exchange& exchange, const pulsar::Route& route);
  Result<void> take_stats(TopicCacheEntry& facts, const model::Exchange& exchange);
  Result<void> take_internal(TopicCacheEntry& facts, const model::Exchange& exchange);
  Result<void> take_info(TopicCacheEntry& facts, const model::Exchange& exchange);
  Result<void> take_ledger_page(const model::Exchange& exchange);
  void refused(TopicCacheEntry& facts, const model::Exchange& exchange, pulsar::Endpoint endpoint);
  static void failed(TopicCacheEntry& facts, Broker& broker);
  void judge_sweep(Broker& broker, bool names_all);
  void mark_missing();
  bool has_list(const TopicCacheEntry& facts) const;
  bool left_for_good(const TopicCacheEntry& facts) const;
  bool has_left(const TopicCacheEntry& facts) const;
  void drop_gone();
  Duration hand_over_time() const;
  void hand_over();
  void queue_suspects();
  void queue_audits();
  void queue_infos();
  std::vector<const TopicCacheEntry*> facts_of(const std::string& topic) const;
  bool is_gone(const std::string& topic, const std::vector<const TopicCacheEntry*>& facts) const;
  LedgerReferences papers_of(const std::string& topic) const;
  bool asks_about(const std::string& topic) const;
  void want_references();
  void queue_references();
  void queue_partitions();
  bool is_unknown(const TopicCacheEntry& facts) const;
  void compare_lists();
  Result<void> take_partitions(const model::Exchange& exchange, const pulsar::Route& route);
  void conclude_ledgers();
  bool wants_earliest(const TopicCacheEntry& facts) const;
  void follow_clocks();
  AssembleContext context() const;
  Duration stats_period() const;

  Options options_;
  RefreshIntervals times_;
  Topology topology_;
  TimeMs now_ = 0;
  TimeMs reached_ms_ = 0;        // newest poll with an answer
  TimeMs metadata_read_ms_ = 0;  // newest poll in which the metadata store could be read
  TimeMs before_ = 0;            // start of the previous poll
  bool sweeps_exist_ = false;    // a sweep was ever seen
  bool sweeps_ended_ = false;
  std::map<std::string, Broker> brokers_;
  std::map<std::string, TopicCacheEntry> topics_;
  // In documents of all of them: lists come first, and would leave no place for any subscription.
  std::size_t names_ = 0;
  std::map<std::string, Refused> refused_;  // by namespace
  std::vector<Held> held_;
  std::map<std::string, TimeMs> listed_ms_;  // newest whole topic list of each namespace
  std::map<std::string, model::TopicPolicies, std::less<>> topic_policies_;
  Bookies bookies_;
  std::deque<std::string> infos_;
  std::deque<std::string> schemas_;
  std::deque<std::string> partitions_;
  ListCheck lists_;
  LedgerScan census_;
  std::shared_ptr<const model::LedgerPass> ledgers_;
  std::shared_ptr<const model::LedgerPass> ledgers_before_;
  std::string audit_after_;        // the rotating audit goes on behind this topic
  std::uint64_t fresh_epoch_ = 0;  // of a topic that comes: above those of all that left, for it may have been one
  std::int64_t loaded_by_us_ = 0;
  std::size_t newcomers_ = 0;
  ClockOffset clocks_;
};

}  // namespace tidemark::inventory
