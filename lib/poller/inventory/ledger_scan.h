#pragma once
// Tracks the progress of a scan of all ledgers in the cluster. The scan reads the ledger list from a bookie page by
// page, then waits for the responses that ledger_audit.h needs. It runs every Options::ledger_list_interval.

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "base/result.h"
#include "base/time.h"
#include "model/exchange.h"
#include "model/stored_ledgers.h"
#include "poller/inventory/options.h"
#include "poller/inventory/schedule/request.h"

namespace tidemark::inventory {

class LedgerScan {
 public:
  explicit LedgerScan(const Options& options) : options_(options) {}

  // Starts a ledger scan if one is due.
  void begin_poll(TimeMs now);
  // Discards the running scan and the results, which depend on the selected topics. The next poll starts a new scan.
  void start_over();

  // The request for the next page. Empty if no list is being read or this poll's page budget is used up.
  std::optional<Request> next_page(const std::vector<std::string>& bookies);
  // Ingests one page of the ledger list. Returns true if the list is now complete, or an error for an invalid body.
  // A list that exceeds the memory limit ends the scan with kTooLarge.
  Result<bool> ingest_page(const model::Exchange& exchange);

  // Whether a running scan has read the complete ledger list.
  bool has_complete_ledger_list() const { return running_ && list_complete_; }
  TimeMs began_ms() const { return scan_.at_ms; }
  // The listed ledgers by topic. Ledgers whose metadata names no topic have the key "".
  const std::map<std::string, std::vector<model::StoredLedger>>& ledgers() const { return scan_.by_topic; }
  // The largest monitored topics in the latest complete ledger list, largest first.
  const std::vector<model::TopicLedgers>& largest_topics() const { return largest_topics_; }

  // The topics for which the scan still needs an internal-info, schema or internalStats response.
  struct Pending {
    std::set<std::string> infos;
    std::set<std::string> schemas;
    std::set<std::string> stats;
  };
  Pending& pending() { return scan_.pending; }

  // These two methods record a response that the ledger scan is waiting for and remove its topic from pending().
  void on_topic_response(const pulsar::Route& route, int status);
  Result<void> ingest_schema(const std::string& topic, const model::Exchange& exchange);

  // Whether internal-info reported the topic as not found during this scan.
  bool was_not_found(const std::string& topic) const { return topics_not_found_.contains(topic); }
  // The IDs of the topic's schema ledgers, or nullptr if they were not read.
  const std::vector<std::int64_t>* schema_ledgers(const std::string& topic) const;

  // Whether the ledger list has been read and the responses for all topics in pending() have arrived or timed out.
  bool is_complete() const;
  void finish(std::shared_ptr<const model::LedgerScanResult> pass) {
    previous_result_ = std::exchange(result_, std::move(pass));
    running_ = false;
    scan_.by_topic.clear();
  }

  // The results of the latest finished ledger scan and of the one before it. nullptr if there is no such scan.
  std::shared_ptr<const model::LedgerScanResult> result() const { return result_; }
  std::shared_ptr<const model::LedgerScanResult> previous_result() const { return previous_result_; }

 private:
  struct ScanState {
    TimeMs at_ms = 0;
    std::map<std::string, std::vector<model::StoredLedger>> by_topic;
    std::size_t ledger_count = 0;  // of `by_topic`
    Pending pending;
  };
  struct SchemaLedgers {
    TimeMs at_ms = 0;
    std::vector<std::int64_t> ledgers;
  };
  struct Page {
    TimeMs at_ms = 0;
    bool last = false;
    std::vector<model::StoredLedger> ledgers;
  };

  void start_ledger_scan();
  void drop_responses_before(TimeMs at);
  void add_page(Page page);
  void find_largest_topics();
  void on_page_failure();

  const Options& options_;
  TimeMs now_ = 0;
  OptionalTime started_ms_;     // start of the latest ledger scan
  std::size_t pages_left_ = 0;  // pages that may still be requested in this poll
  bool running_ = false;
  bool list_complete_ = false;
  TimeMs list_complete_ms_ = 0;
  TimeMs last_response_ms_ = 0;  // last poll with a response for a topic in pending()
  int next_page_ = 1;
  int failures_ = 0;              // consecutive failed page requests
  std::size_t bookie_index_ = 0;  // index of the bookie that serves the ledger list
  ScanState scan_;
  std::vector<model::TopicLedgers> largest_topics_;
  std::shared_ptr<const model::LedgerScanResult> result_;
  std::shared_ptr<const model::LedgerScanResult> previous_result_;
  // The next three members are kept outside `scan_`, because `scan_` is reset when the first page of the ledger list
  // arrives. A replay can fill these members before that page.
  std::map<std::string, TimeMs> topics_not_found_;
  std::map<std::string, SchemaLedgers> schema_ledgers_;
  std::map<int, Page> early_pages_;  // pages that a recording holds out of order, by page number
};

}  // namespace tidemark::inventory
