#include "poller/inventory/ledger_scan.h"

#include <algorithm>
#include <limits>
#include <utility>

#include "model/names.h"
#include "pulsar/bookie/ledger_list.h"
#include "pulsar/cluster_responses.h"
#include "pulsar/paths.h"

namespace tidemark::inventory {
namespace {

// The number of ledgers on one page of a bookie's ledger list. Each ledger costs one metadata store read, so a page
// counts as this many requests toward the metadata rate limit.
constexpr double kLedgersPerPage = 100;
// The scan is abandoned after this many consecutive failed page requests. A single failure is normal if a ledger is
// deleted while the bookie builds the page.
constexpr int kMaxPageFailures = 5;
// How long a scan waits for the admin API responses that show which ledgers are in use. Ledgers that could not be
// checked by then are reported as unproven.
constexpr Duration kPendingTimeout{2LL * 3600000};

}  // namespace

void LedgerScan::begin_poll(TimeMs now) {
  now_ = now;
  if (!running_) drop_responses_before(now);
  const auto seconds = static_cast<double>(options_.interval.count()) / 1000;
  const auto pages = static_cast<std::size_t>(options_.metadata_rate() * seconds / kLedgersPerPage);
  pages_left_ = options_.single_scan ? std::numeric_limits<std::size_t>::max() : std::max<std::size_t>(1, pages);
  // A ledger scan must know every topic, so it does not run on an instance that monitors only part of the cluster.
  const bool wanted = options_.ledger_list_interval.count() > 0 && options_.shard.count == 1 && !options_.replay;
  if (!wanted || running_) return;
  if (is_within(options_.ledger_list_interval, started_ms_, now)) return;
  started_ms_ = now;
  start_ledger_scan();
}

void LedgerScan::start_over() {
  running_ = false;
  started_ms_.reset();
  largest_topics_.clear();
  result_.reset();
  previous_result_.reset();
}

void LedgerScan::start_ledger_scan() {
  running_ = true;
  list_complete_ = false;
  next_page_ = 1;
  failures_ = 0;
  scan_ = {};
  scan_.at_ms = now_;
  drop_responses_before(now_);
}

void LedgerScan::drop_responses_before(TimeMs at) {
  const auto is_old = [at](const auto& item) { return item.second.at_ms < at; };
  std::erase_if(topics_not_found_, [at](const auto& item) { return item.second < at; });
  std::erase_if(schema_ledgers_, is_old);
  std::erase_if(early_pages_, is_old);
}

void LedgerScan::add_page(Page page) {
  list_complete_ = page.last;
  ++next_page_;
  scan_.ledger_count += page.ledgers.size();
  for (auto& ledger : page.ledgers) {
    auto& of_topic = scan_.by_topic[ledger.topic];
    of_topic.push_back(std::move(ledger));
  }
  if (!list_complete_) return;
  list_complete_ms_ = now_;
  find_largest_topics();
}

void LedgerScan::find_largest_topics() {
  constexpr std::size_t kMaxTopics = 5;
  constexpr std::int64_t kMaxBytes = std::int64_t{1} << 60;  // caps the sum, so that invalid sizes cannot overflow it
  std::map<std::string_view, std::int64_t> sizes;
  for (const auto& [topic, ledgers] : scan_.by_topic) {
    if (!options_.filter.matches_topic(topic)) continue;
    std::set<std::int64_t> seen;  // a ledger can appear on two pages of the list
    for (const auto& ledger : ledgers) {
      const bool has_data = ledger.use == model::LedgerUse::kData && ledger.bytes > 0;
      if (!has_data || !seen.insert(ledger.id).second) continue;
      auto& size = sizes[model::without_partition(topic)];
      size += std::min(*ledger.bytes, kMaxBytes - size);
    }
  }
  std::vector<model::TopicLedgers> topics;
  topics.reserve(sizes.size());
  for (const auto& [topic, bytes] : sizes) topics.push_back({std::string(topic), bytes});
  std::ranges::stable_sort(topics, std::greater{}, &model::TopicLedgers::bytes);
  topics.resize(std::min(topics.size(), kMaxTopics));
  largest_topics_ = topics;
}

std::optional<Request> LedgerScan::next_page(const std::vector<std::string>& bookies) {
  if (!running_ || list_complete_ || pages_left_ == 0 || bookies.empty()) return std::nullopt;
  --pages_left_;
  return Request{{pulsar::Endpoint::kLedgerList},
                 model::Target::kBookie,
                 bookies[bookie_index_ % bookies.size()],
                 pulsar::ledger_list_path(next_page_)};
}

// Schedules a retry of the page in the next poll, on another bookie.
void LedgerScan::on_page_failure() {
  if (options_.replay) return;
  pages_left_ = 0;
  ++bookie_index_;
  if (++failures_ >= kMaxPageFailures) running_ = false;
}

Result<bool> LedgerScan::ingest_page(const model::Exchange& exchange) {
  const auto page = pulsar::parse_ledger_page_number(exchange.path);
  if (exchange.status != 200) {
    on_page_failure();
    return false;
  }
  auto ledgers = bookie::decode_ledger_list(exchange.body);
  if (!ledgers) {
    on_page_failure();
    return ledgers.error();
  }
  failures_ = 0;
  const int number = page.value_or(1);
  Page read{now_, !page || ledgers->empty(), std::move(*ledgers)};
  if (number == 1) start_ledger_scan();
  if (!running_ || list_complete_ || number != next_page_) {
    if (options_.replay) early_pages_[number] = std::move(read);
    return false;
  }
  if (scan_.ledger_count + read.ledgers.size() > options_.memory.max_scanned_ledgers()) {
    running_ = false;
    scan_ = {};
    return Error{Errc::kTooLarge,
                 "the cluster has too many ledgers to search for orphans; raise memory.max_bytes, or set "
                 "poll.ledger_list_interval to 0"};
  }
  add_page(std::move(read));
  while (!list_complete_ && early_pages_.contains(next_page_))
    add_page(std::move(early_pages_.extract(next_page_).mapped()));
  return list_complete_;
}

void LedgerScan::on_topic_response(const pulsar::Route& route, int status) {
  const auto& topic = route.topic;
  if (running_ && route.endpoint == pulsar::Endpoint::kInternalStats) {
    const auto name = model::parse_topic(topic);
    if (scan_.pending.stats.erase(topic) > 0) last_response_ms_ = now_;
    if (name && scan_.pending.stats.erase(std::string(name->parent)) > 0) last_response_ms_ = now_;
  }
  if (route.endpoint != pulsar::Endpoint::kInternalInfo) return;
  // After a transient failure, keep the topic pending so that its internal-info is requested again.
  if (status == 0 || status == 429 || status == 503) return;
  if (scan_.pending.infos.erase(topic) > 0) last_response_ms_ = now_;
  if (status == 404 || status == 500) topics_not_found_[topic] = now_;
  if (status == 200) topics_not_found_.erase(topic);
}

Result<void> LedgerScan::ingest_schema(const std::string& topic, const model::Exchange& exchange) {
  if (scan_.pending.schemas.erase(topic) > 0) last_response_ms_ = now_;
  if (exchange.status != 200) return {};
  auto ledgers = pulsar::decode_schema_metadata(exchange.body);
  if (!ledgers) return ledgers.error();
  schema_ledgers_[topic] = {now_, std::move(*ledgers)};
  return {};
}

const std::vector<std::int64_t>* LedgerScan::schema_ledgers(const std::string& topic) const {
  const auto at = schema_ledgers_.find(topic);
  return at == schema_ledgers_.end() ? nullptr : &at->second.ledgers;
}

// A replay cannot request missing responses. Its ledger scan therefore ends as soon as one poll contains both the end
// of the ledger list and a response for a pending topic.
bool LedgerScan::is_complete() const {
  if (!has_complete_ledger_list()) return false;
  if (scan_.pending.infos.empty() && scan_.pending.schemas.empty() && scan_.pending.stats.empty()) return true;
  if (options_.replay && list_complete_ms_ == now_ && last_response_ms_ == now_) return true;
  return now_ - list_complete_ms_ >= kPendingTimeout.count();
}

}  // namespace tidemark::inventory
