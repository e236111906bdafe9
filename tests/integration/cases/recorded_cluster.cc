#include "recorded_cluster.h"

#include <algorithm>
#include <iterator>
#include <limits>
#include <span>
#include <utility>

#include "derived_broker_stats.h"
#include "model/names.h"
#include "poller/recording.h"
#include "pulsar/broker_stats_reader.h"
#include "pulsar/internal_info.h"

namespace tidemark::cases {
namespace {

using model::Target;
using pulsar::Endpoint;

constexpr const char* kDefaultBroker = "recording:8080";
constexpr std::size_t kNoCap = std::numeric_limits<std::size_t>::max();

// Returns a lookup key that ignores differences in percent-encoding and query parameters.
std::string key_of(Target target, std::string_view path) {
  const auto route = pulsar::parse_path(path);
  const std::string front = std::string(model::name_of(target)) + '\n';
  // Pages of the ledger list differ only in their query, so it is kept.
  if (route.endpoint == Endpoint::kOther || route.endpoint == Endpoint::kLedgerList) return front + std::string(path);
  return front + pulsar::name_of(route.endpoint) + '\n' + route.tenant + '\n' + route.ns + '\n' + route.topic;
}

bool is_topic_request(Endpoint endpoint) {
  return endpoint == Endpoint::kStats || endpoint == Endpoint::kInternalStats || endpoint == Endpoint::kInternalInfo;
}

bool is_topic_request(const std::string& key) {
  return key.starts_with("broker\nstats\n") || key.starts_with("broker\ninternal_");
}

// Whether a response from an earlier poll is still served when the current poll has none.
bool persists_across_polls(Endpoint endpoint) {
  return !is_topic_request(endpoint) && endpoint != Endpoint::kBrokerStats && endpoint != Endpoint::kBookieMetrics &&
         endpoint != Endpoint::kOther;
}

// Adds health check topics, which detection ignores. Without them, unloading the few topics of a case would look like a
// broker shutdown.
void add_filler_topics(const std::string& broker, std::map<std::string, std::string>& topics) {
  constexpr int kFillerTopics = 1000;
  for (int i = 0; i < kFillerTopics; ++i) {
    topics["persistent://pulsar/" + broker + "/healthcheck-" + std::to_string(i)] =
        R"({"publishers":[],"replication":{},"subscriptions":{},"producerCount":0,"msgInCount":0,"storageSize":0})";
  }
}

template <class Names>
std::string json_list(const Names& names) {
  std::string list = "[";
  for (const auto& name : names) list += (list.size() > 1 ? "," : "") + json_text(name);
  return list + "]";
}

}  // namespace

Result<RecordedCluster> RecordedCluster::load(const std::string& file, OptionalTime until) {
  RecordedCluster result;
  auto done = recording::RecordingReader::read_file(
      file,
      [&](const auto& head) -> Result<void> {
        result.cluster_ = head.cluster;
        result.version_ = head.version;
        return {};
      },
      [&](model::Exchange exchange) -> Result<bool> {
        if (!until || exchange.at_ms <= *until) result.add(std::move(exchange));
        return true;
      });
  if (!done) return done.error();
  if (result.polls_.empty()) return Error{Errc::kMalformed, file + ": the recording is empty"};
  result.now_ = result.polls_.front();
  return result;
}

void RecordedCluster::add(model::Exchange exchange) {
  const auto at = exchange.at_ms;
  if (polls_.empty() || polls_.back() != at) polls_.push_back(at);
  if (exchange.target == Target::kBookie) {
    bookies_.insert(exchange.name);
  } else {
    brokers_at_[at].insert(exchange.name);
  }
  const auto route = pulsar::parse_path(exchange.path);
  if (is_topic_request(route.endpoint)) {
    if (exchange.status == 200) note_topic(route.topic, at);
    if (auto known = topics_.find(route.topic); known != topics_.end()) {
      known->second.exists[at] = known->second.exists[at] || exchange.status == 200;
    }
  } else if (!route.ns.empty() && exchange.status == 200) {
    namespaces_[route.tenant].insert(route.ns);
  } else if (route.endpoint == Endpoint::kBrokerStats && exchange.status == 200) {
    pulsar::BrokerStatsReader reader(kNoCap,
                                     [&](const pulsar::BrokerStatsTopic& topic) { note_topic(topic.name, at); });
    if (reader.feed(exchange.body)) (void)reader.finish();
  }
  responses_[key_of(exchange.target, exchange.path)].push_back(
      {at, exchange.name, exchange.status, std::move(exchange.body)});
}

void RecordedCluster::note_topic(const std::string& name, TimeMs at) {
  const auto parsed = model::parse_topic(name);
  if (!parsed) return;
  auto& topic = topics_[name];
  topic.tenant = parsed->tenant;
  topic.ns = parsed->ns;
  topic.exists[at] = true;
}

std::vector<std::string> RecordedCluster::brokers() const {
  std::set<std::string> names;
  for (const auto& [at, in_poll] : brokers_at_) names.insert(in_poll.begin(), in_poll.end());
  if (names.empty()) names.insert(kDefaultBroker);
  return {names.begin(), names.end()};
}

std::vector<std::string> RecordedCluster::bookies() const { return {bookies_.begin(), bookies_.end()}; }

// Returns every broker seen so far. A broker that is missing from a poll stays listed but does not respond.
std::vector<std::string> RecordedCluster::brokers_now() const {
  std::set<std::string> names;
  for (const auto& [at, in_poll] : brokers_at_) {
    if (at <= now_) names.insert(in_poll.begin(), in_poll.end());
  }
  if (names.empty()) return brokers();
  return {names.begin(), names.end()};
}

// Returns the newest response since `from_ms`, or nullptr. Within a poll it prefers HTTP 200, then the broker `name`.
const RecordedCluster::RecordedResponse* RecordedCluster::find(const std::string& key, const std::string& name,
                                                               TimeMs from_ms) const {
  const auto all = responses_.find(key);
  if (all == responses_.end()) return nullptr;
  const RecordedResponse* found = nullptr;
  const auto rank = [&](const RecordedResponse& response) {
    return 2 * (response.status == 200) + (response.name == name);
  };
  for (const auto& response : all->second) {
    if (response.at_ms > now_ || response.at_ms < from_ms) continue;
    const bool newer = found == nullptr || response.at_ms > found->at_ms;
    if (newer || rank(response) > rank(*found)) found = &response;
  }
  return found;
}

model::Exchange RecordedCluster::respond(Target target, const std::string& name, std::string_view path) const {
  model::Exchange exchange{now_, target, name, std::string(path), 404, {}};
  if (target == Target::kBroker) {
    auto reply = broker_reply(name == kService ? brokers_now().front() : name, path);
    exchange.status = reply.status;
    exchange.body = std::move(reply.body);
    return exchange;
  }
  const auto all = responses_.find(key_of(target, path));
  if (all == responses_.end()) return exchange;
  for (const auto& response : all->second) {
    if (response.at_ms != now_ || response.name != name) continue;
    exchange.status = response.status;
    exchange.body = response.body;
  }
  return exchange;
}

RecordedCluster::Reply RecordedCluster::broker_reply(const std::string& name, std::string_view path) const {
  const auto route = pulsar::parse_path(path);
  if (route.endpoint == Endpoint::kBrokerStats) return broker_stats_of(name);
  // The recorded lists contain addresses that are unreachable in a test.
  if (route.endpoint == Endpoint::kBrokers || route.endpoint == Endpoint::kBookies) return synthesize(route);
  const auto* response = find(key_of(Target::kBroker, path), name, persists_across_polls(route.endpoint) ? 0 : now_);
  if (response != nullptr) return {response->status, response->body};
  return synthesize(route);
}

// Adds the topics of a recorded broker stats response to `topics`. Returns false if it is malformed.
bool RecordedCluster::read_broker_stats(const RecordedResponse& recorded, std::map<std::string, std::string>& topics) {
  pulsar::BrokerStatsReader reader(
      kNoCap, [](const auto&) {},
      [&](std::span<const std::string>, std::string_view object, const std::string& name) {
        topics[name] = std::string(object);
      });
  return reader.feed(recorded.body).has_value() && reader.finish().has_value();
}

// Whether the current poll's metadata shows a clean unload: no cursor has a cursor ledger.
bool RecordedCluster::is_closed(const std::string& topic) const {
  const auto* response = find(key_of(Target::kBroker, pulsar::internal_info_path(topic)), {}, now_);
  const auto info = pulsar::decode_internal_info(response == nullptr ? "" : response->body);
  return info && std::all_of(info->cursors.begin(), info->cursors.end(),
                             [](const auto& cursor) { return cursor.cursor_ledger == -1; });
}

// Updates `topics` from the broker's per-topic responses in the current poll, which are newer than its broker stats.
// Returns false if the poll has no per-topic data for this broker.
bool RecordedCluster::merge_topic_stats(const std::string& broker, std::map<std::string, std::string>& topics) const {
  bool any = false;
  std::map<std::string, std::string> derived;
  for (const auto& [key, responses] : responses_) {
    if (!is_topic_request(key)) continue;
    const auto topic = key.substr(key.rfind('\n') + 1);
    const bool stats = key.starts_with("broker\nstats\n");
    bool had_stats = false;
    bool has_now = false;
    for (const auto& response : responses) {
      if (response.name != broker || response.at_ms > now_) continue;
      has_now = has_now || response.at_ms == now_;
      if (!stats) continue;
      had_stats = had_stats || response.status == 200;
      if (response.at_ms == now_) topics.erase(topic);
      if (response.at_ms == now_ && response.status == 200) derived[topic] = to_broker_stats_topic(response.body);
    }
    const bool unloaded = had_stats && !has_now && is_closed(topic);
    if (unloaded) topics.erase(topic);
    any = any || has_now || unloaded;
  }
  std::erase_if(derived, [](const auto& item) { return item.second.empty(); });
  topics.merge(derived);
  return any;
}

RecordedCluster::Reply RecordedCluster::broker_stats_of(const std::string& broker) const {
  std::map<std::string, std::string> topics;
  const RecordedResponse* recorded = nullptr;
  const auto responses = responses_.find(key_of(Target::kBroker, pulsar::fixed_path(pulsar::Endpoint::kBrokerStats)));
  if (responses != responses_.end()) {
    for (const auto& response : responses->second) {
      if (response.at_ms <= now_ && response.name == broker) recorded = &response;
    }
  }
  const bool is_new = recorded != nullptr && recorded->at_ms == now_;
  if (is_new && recorded->status != 200) return {recorded->status, recorded->body};
  if (recorded != nullptr && recorded->status == 200 && !read_broker_stats(*recorded, topics) && is_new)
    return {recorded->status, recorded->body};
  const bool blank = topics.empty();
  const bool has_topic_data = merge_topic_stats(broker, topics);
  // Empty broker stats stay empty, as after a broker start. A broker without any data in this poll does not respond.
  if (!has_topic_data && is_new && blank) return {recorded->status, recorded->body};
  if (!has_topic_data && !is_new) return {0, {}};
  add_filler_topics(broker, topics);
  return {200, broker_stats_response(topics)};
}

RecordedCluster::Reply RecordedCluster::synthesize(const pulsar::Route& route) const {
  std::set<std::string> names;
  switch (route.endpoint) {
    case Endpoint::kVersion:
      return {200, version_};
    case Endpoint::kClusters:
      return {200, json_list(std::vector<std::string>{cluster_})};
    case Endpoint::kBrokers:
      for (const auto& name : brokers_now()) {
        const auto address = addresses_.find(name);
        names.insert(address == addresses_.end() ? name : address->second);
      }
      break;
    case Endpoint::kBookies:
      return {200, R"({"bookies":[]})"};
    case Endpoint::kTenants:
      for (const auto& [tenant, all] : namespaces_) names.insert(tenant);
      for (const auto& [name, topic] : topics_) names.insert(topic.tenant);
      break;
    case Endpoint::kNamespaces:
      if (const auto own = namespaces_.find(route.tenant); own != namespaces_.end()) names = own->second;
      for (const auto& [name, topic] : topics_) {
        if (topic.tenant == route.tenant) names.insert(topic.ns);
      }
      break;
    case Endpoint::kTopics:
      for (const auto& [name, topic] : topics_) {
        const auto after = topic.exists.upper_bound(now_);
        const bool exists = after != topic.exists.begin() && std::prev(after)->second;
        if (topic.ns == route.ns && exists) names.insert(name);
      }
      break;
    default:
      return {};
  }
  return {200, json_list(names)};
}

}  // namespace tidemark::cases
