#include "cleanup/admin_api.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/this_coro.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <cctype>
#include <numeric>
#include <set>
#include <utility>
#include <vector>

#include "base/units.h"
#include "cleanup/function_registry.h"
#include "http/spawn.h"
#include "model/version.h"
#include "pulsar/cluster_responses.h"

namespace tidemark::cleanup {
namespace {

// Coroutines return this constant instead of `Result<void>{}`, which g++ 12 with ASan wrongly reports as uninitialized.
const Result<void> kDone;

// True if the response means that the topic cannot have the requested policy. Brokers respond with 404 or 405 if they
// predate the policy or have topic-level policies disabled, and with 404 or 412 if the topic's name has a slash or a
// partition suffix. For any other name, 412 means that the topic has no owner, as while its bundle is unloaded.
bool has_no_policies(const Reply& reply, std::string_view topic) {
  if (reply.status != 412) return reply.status == 404 || reply.status == 405;
  return plan::is_three_part_namespace(model::namespace_of(topic)) || model::without_partition(topic) != topic;
}

// Requests a policy of `topic`, and waits briefly for a topic without an owner.
boost::asio::awaitable<Reply> get_topic_policy(Get get, std::string topic, std::string path) {
  constexpr int kMaxAttempts = 3;
  constexpr Duration kPause{200};
  const auto executor = co_await boost::asio::this_coro::executor;
  for (int attempts = 1;; ++attempts) {
    Reply reply = co_await get(path);
    if (reply.status != 412 || has_no_policies(reply, topic) || attempts == kMaxAttempts) co_return reply;
    boost::asio::steady_timer timer(executor, attempts * kPause);
    co_await timer.async_wait(boost::asio::use_awaitable);
  }
}

// Returns the value of a message's header, or an empty string. `name` must be in lower case.
std::string message_header(const Reply& entry, std::string_view name) {
  const std::string headers = "\n" + entry.message_headers;
  const std::string line_start = fmt::format("\n{}: ", name);
  const auto found = std::ranges::search(headers, line_start, {}, [](unsigned char c) { return std::tolower(c); });
  return {found.end(), std::find(found.end(), headers.end(), '\n')};
}

// True if a message of the entry has the property REAL_TOPIC, which Pulsar's clients add to every message that they
// send to a dead-letter or retry topic.
bool has_dead_letter_property(const Reply& entry) {
  // The properties of batched messages are in the body, between the payloads. Protobuf puts the field's tag (0x0a) and
  // the length (10) before the key, and the tag of the value (0x12) after it; see KeyValue in PulsarApi.proto.
  constexpr std::string_view kEncodedKey = "\x0a\x0aREAL_TOPIC\x12";
  // Newer brokers send all properties as JSON in one header. Older ones send one header per property.
  return entry.message_headers.find(R"("REAL_TOPIC":)") != std::string::npos ||
         !message_header(entry, "x-pulsar-property-real_topic").empty() ||
         entry.body.find(kEncodedKey) != std::string::npos;
}

// Chooses the entries to sample: up to five spread over the backlog after `from`, and the topic's newest entry. Except
// for that entry, skips offloaded ledgers, which are slow to read. The result is sorted.
std::vector<model::Position> sample_positions(const model::Ledgers& ledgers, model::Position from) {
  constexpr std::size_t kSamples = 5;
  from = ledgers.normalise(from);
  std::vector<model::Position> all;  // the first, middle and last backlog entry of each ledger
  std::optional<model::Position> newest;
  for (const auto& ledger : ledgers.list()) {
    const auto last = ledger.entries.value_or(0) - 1;
    const auto first = ledger.id == from.ledger_id ? from.entry_id + 1 : 0;
    if (last >= 0) newest = {ledger.id, last};
    if (ledger.id < from.ledger_id || ledger.offloaded || first > last) continue;
    for (const auto entry : {first, std::midpoint(first, last), last}) all.push_back({ledger.id, entry});
  }
  std::set<model::Position> chosen;
  for (std::size_t i = 0; i < kSamples && !all.empty(); ++i) chosen.insert(all[(all.size() - 1) * i / (kSamples - 1)]);
  if (newest) chosen.insert(*newest);
  return {chosen.begin(), chosen.end()};
}

std::string entry_path(const model::TopicView& topic, model::Position position) {
  const std::string entry = fmt::format("ledger/{}/entry/{}", position.ledger_id, position.entry_id);
  return pulsar::topic_resource_path(topic.name, entry);
}

// Like entry_path(), for the endpoint that selects an entry by its number in the topic, starting at 1.
std::string numbered_entry_path(const model::TopicView& topic, model::Position position) {
  std::int64_t number = position.entry_id + 1;
  for (const auto& ledger : topic.ledgers.list()) {
    if (ledger.id < position.ledger_id) number += ledger.entries.value_or(0);
  }
  const std::string path = pulsar::topic_resource_path(topic.name, "examinemessage");
  return fmt::format("{}?initialPosition=earliest&messagePosition={}", path, number);
}

bool omits_delay_and_encryption_headers(std::string_view pulsar_version) {
  const auto version = model::parse_version(pulsar_version);
  return version && *version < model::Version{2, 8, 1};
}

// True if the entry is delayed beyond the present. A time that cannot be parsed counts as delayed.
bool may_be_delayed(const InspectedEntry& entry) {
  if (entry.deliver_at.empty()) return false;
  const OptionalTime due_ms = parse_iso8601(entry.deliver_at);
  return !due_ms || *due_ms > SystemClock{}.now();
}

// What the requests for one topic's sample share.
struct SampleRequests {
  const model::TopicView* topic = nullptr;
  InspectedEntries* entries = nullptr;
  std::map<model::Position, InspectedEntry> found = {};
  std::map<model::Position, Error> errors = {};
  bool reads_by_number = false;
};

boost::asio::awaitable<void> inspect_entry(Get get, model::Position position, SampleRequests* requests) {
  const std::string by_position = entry_path(*requests->topic, position);
  const std::string by_number = numbered_entry_path(*requests->topic, position);
  const bool reads_by_number = requests->reads_by_number;
  const std::string& path = reads_by_number ? by_number : by_position;
  Reply reply = co_await get(path);
  // A broker that cannot decompress an entry, such as one chunk of a message, never responds to a request by
  // position. A request by number returns that error, which tells it apart from a bookie that hangs.
  if (reply.error.code() == Errc::kTimeout && !reads_by_number) {
    Reply second_reply = co_await get(by_number);
    if (second_reply.failed_on_message_format) {
      requests->reads_by_number = true;
      reply = std::move(second_reply);
    }
  }
  if (reply.status == 404) co_return;  // The broker has deleted the ledger since it was listed.
  if (reply.failed_on_message_format) {
    requests->found[position].has_unreadable_format = true;
  } else if (reply.ok()) {
    InspectedEntry& entry = requests->found[position];
    entry.is_encrypted = message_header(reply, "x-pulsar-is-encrypted") == "true";
    entry.is_dead_letter = has_dead_letter_property(reply);
    entry.deliver_at = message_header(reply, "x-pulsar-deliver-at-time");
    // An entry's number changes when the broker deletes a ledger.
    if (requests->entries != nullptr && !reads_by_number) requests->entries->emplace(by_position, entry);
  } else {
    requests->errors.emplace(position, reply.error);
  }
}

}  // namespace

void AdminApi::sleep_until(std::chrono::steady_clock::time_point time) {
  if (time > now()) wait_for_completion(async::sleep_for(std::chrono::ceil<Duration>(time - now())));
}

Reply AdminApi::wait_for(boost::asio::awaitable<Reply> work) { return wait_for<Reply>(std::move(work)); }

boost::asio::awaitable<Result<plan::MessageSample>> sample_messages(Get get, const model::TopicView* topic,
                                                                    model::Position from, std::string pulsar_version,
                                                                    model::ProtectionMarks* marks,
                                                                    InspectedEntries* known) {
  const auto executor = co_await boost::asio::this_coro::executor;
  async::Tasks tasks(executor);
  SampleRequests requests{.topic = topic, .entries = known};
  // The first request goes alone, so that a bookie that hangs gets only one.
  bool may_overlap = false;
  for (const auto& position : sample_positions(topic->ledgers, from)) {
    const std::string path = entry_path(*topic, position);
    if (known != nullptr && known->contains(path)) {
      requests.found.emplace(position, known->at(path));
    } else if (may_overlap) {
      tasks.spawn("request", inspect_entry(get, position, &requests));
    } else {
      co_await inspect_entry(get, position, &requests);
      if (!requests.errors.empty()) break;
      may_overlap = known != nullptr;
    }
  }
  co_await tasks.join();

  const bool omits_headers = omits_delay_and_encryption_headers(pulsar_version);
  plan::MessageSample sample;
  for (const auto& [position, entry] : requests.found) {
    if (entry.has_unreadable_format) {
      sample.obstacle = "the admin API cannot return messages of their format";
      continue;
    }
    if (omits_headers) sample.obstacle = "Pulsar 2.8.0 does not report whether they are delayed or encrypted";
    if (entry.is_encrypted) sample.obstacle = "they are encrypted";
    if (may_be_delayed(entry)) sample.newest_delayed = position;
    if (entry.is_dead_letter)
      marks->all.emplace(model::without_partition(topic->name), model::Protection::kDeadLetter, "");
  }
  if (!requests.errors.empty()) co_return requests.errors.begin()->second;
  co_return sample;
}

boost::asio::awaitable<Result<void>> read_topic_policy(Get get, std::string topic, pulsar::Endpoint endpoint,
                                                       model::TopicPolicies* policies) {
  using pulsar::PolicyQuery;
  // Query the global topic policy separately, because applied=true ignores it.
  static constexpr std::array kQueries{PolicyQuery::kLocal, PolicyQuery::kGlobal, PolicyQuery::kApplied};
  for (const auto query : kQueries) {
    const auto reply = co_await get_topic_policy(get, topic, pulsar::topic_path(topic, endpoint, query));
    if (has_no_policies(reply, topic)) break;
    if (!reply.ok()) co_return reply.error;
    if (!reply.body.empty() && reply.body != "null")
      co_return pulsar::decode_topic_policy(endpoint, reply.body, *policies);
  }
  co_return kDone;
}

boost::asio::awaitable<Result<void>> read_protecting_policies(Get get, std::string topic, model::ProtectionMarks* marks,
                                                              model::TopicPolicies* policies) {
  // While a topic is unloaded, only its shadowTopics policy shows that it is the source of a shadow topic.
  const auto reply = co_await get_topic_policy(get, topic, pulsar::topic_resource_path(topic, "shadowTopics"));
  if (!reply.ok() && !has_no_policies(reply, topic))
    co_return reply.error.at("the topic may be the source of a shadow topic");
  if (reply.ok() && !reply.body.empty()) {
    const auto shadows = pulsar::decode_string_list(reply.body);
    if (!shadows) co_return shadows.error().at("shadowTopics");
    if (!shadows->empty()) marks->all.emplace(topic, model::Protection::kShadowSource, "");
  }
  // A topic with an extra slash in its name cannot have policies. Skip the request, which fails only after 15 seconds
  // on Pulsar 3.0.
  if (plan::is_three_part_namespace(model::namespace_of(topic))) co_return kDone;
  co_return co_await read_topic_policy(get, topic, pulsar::Endpoint::kTopicInactivity, policies);
}

namespace {

boost::asio::awaitable<Result<void>> look_up_policies(std::string topic, model::Snapshot* snapshot,
                                                      plan::PlanOptions* options, Get get) {
  const auto read =
      co_await read_protecting_policies(get, topic, &snapshot->protection_marks, &snapshot->topic_policies[topic]);
  options->lookups[topic] = read ? "" : read.error().text();
  co_return read;
}

// If look_up_functions() or look_up_messages() fails, the subscription stays in the plan, because tidemark-cleanup
// repeats both checks before the removal.
boost::asio::awaitable<Result<void>> look_up_functions(std::vector<SubscriptionOnTopic> subscriptions,
                                                       model::ProtectionMarks* marks, plan::PlanOptions* options,
                                                       Get get) {
  FunctionRegistry functions(get);
  functions.on_unchecked_tenants([options] { options->has_unchecked_tenants = true; });
  for (const SubscriptionOnTopic& subscription : subscriptions) functions.add_tenant_of(subscription.topic);
  auto result = kDone;
  for (const SubscriptionOnTopic& subscription : subscriptions) {
    const auto marked = co_await functions.protect_if_used_by_function(subscription, marks);
    if (!marked) result = marked;
  }
  co_return result;
}

boost::asio::awaitable<Result<void>> look_up_messages(std::string name, const results::Evaluation* evaluation,
                                                      model::Position from, model::Snapshot* snapshot,
                                                      plan::PlanOptions* options, Get get) {
  const std::shared_ptr<const model::TopicView> topic = evaluation->find_view(name);
  const Result<plan::MessageSample> sample =
      co_await sample_messages(get, topic.get(), from, snapshot->version, &snapshot->protection_marks);
  if (!sample) co_return sample.error().at("cannot check for dead letters and delayed messages");
  plan::MessageSample& stored = options->message_samples[topic->name];
  stored = *sample;
  plan::add_counted_delayed_messages(*topic, stored);
  co_return kDone;
}

}  // namespace

std::vector<Lookup> plan_lookups(model::Snapshot& snapshot, const results::Evaluation& evaluation,
                                 plan::PlanOptions& options) {
  auto draft_options = options;
  // Build a draft plan to learn which topics need lookups. Turn off `require_metadata` for the draft, because it would
  // exclude the topics that have not been looked up yet.
  draft_options.require_metadata = false;
  const auto draft = plan::make_plan(snapshot, evaluation, draft_options);
  std::vector<Lookup> lookups;
  std::vector<SubscriptionOnTopic> subscriptions;
  std::set<std::string_view> namespaces;
  std::map<std::string_view, model::Position> slowest;  // the slowest planned cursor of each loaded partition
  for (const auto* removal : draft.removals()) {
    const auto ns = model::namespace_of(removal->topic);
    namespaces.insert(ns);
    subscriptions.push_back({removal->subscription, removal->topic, {}});
    for (const auto& cursor : removal->cursors) {
      subscriptions.back().partitions.push_back(cursor.topic);
      if (!cursor.unloaded) {
        auto& position = slowest.try_emplace(cursor.topic, cursor.mark_delete).first->second;
        position = std::min(position, cursor.mark_delete);
      } else if (options.lookups.try_emplace(removal->topic).second && !snapshot.without_topic_policies.contains(ns)) {
        lookups.push_back({"", removal->topic, std::bind_front(look_up_policies, removal->topic, &snapshot, &options)});
      }
    }
  }
  auto& marks = snapshot.protection_marks;
  if (!namespaces.empty()) {
    const std::string subject =
        namespaces.size() == 1 ? std::string(*namespaces.begin()) : counted(namespaces.size(), "namespace");
    lookups.push_back({"", subject, std::bind_front(look_up_functions, std::move(subscriptions), &marks, &options)});
  }
  for (const auto& [topic, from] : slowest) {
    const std::shared_ptr<const model::TopicView> view = evaluation.find_view(topic);
    lookups.push_back({view->owner, view->name,
                       std::bind_front(look_up_messages, view->name, &evaluation, from, &snapshot, &options)});
  }
  return lookups;
}

}  // namespace tidemark::cleanup
