#include "daemon/cli/lookup_queues.h"

#include <cmath>
#include <optional>
#include <set>
#include <utility>

#include "pulsar/paths.h"

namespace tidemark::daemon {
namespace {

// Answers with the replies that have arrived. Any other request fails, and the first such path is noted.
struct ReceivedReplies final : cleanup::AdminApi {
  cleanup::Reply get(const std::string& path) override {
    if (const auto found = replies.find(path); found != replies.end()) return found->second;
    missing = missing.value_or(path);
    return {};
  }
  std::string broker_metric(const std::string& /*broker*/, std::string_view /*name*/) override { return {}; }

  std::map<std::string, cleanup::Reply> replies;  // by path
  std::optional<std::string> missing;
};

// Brokers return HTTP 412 for a topic that cannot have policies, and 5xx if they run no function worker.
bool may_be_disabled_feature(const std::string& path, int status) {
  return status == 412 || (status >= 500 && pulsar::parse_path(path).endpoint == pulsar::Endpoint::kFunctions);
}

}  // namespace

boost::asio::awaitable<void> LookupQueues::run(std::vector<cleanup::Lookup> lookups) {
  std::set<collect::QueueId> ids;
  for (auto& lookup : lookups) {
    const collect::QueueId id{lookup.broker, collect::QueueKind::kMetadata};
    ids.insert(id);
    queues_[id].lookups.push_back(std::move(lookup));
  }
  return dispatcher_.run(std::move(ids), this);
}

boost::asio::awaitable<void> LookupQueues::next_job(const collect::QueueId& id) {
  auto& lookups = queues_.at(id).lookups;
  if (lookups.empty()) return {};
  auto job = complete(std::move(lookups.front()), id);
  lookups.pop_front();
  return job;
}

// tidemark-cleanup runs the same checks with blocking requests, so a lookup cannot wait for a response. It is instead
// repeated with one more reply each time, until it asks for nothing new.
boost::asio::awaitable<void> LookupQueues::complete(cleanup::Lookup lookup, collect::QueueId id) {
  ReceivedReplies api;
  lookup.run(api);
  while (api.missing) {
    const auto path = *std::exchange(api.missing, std::nullopt);
    auto reply = co_await send(path, id);
    const bool should_retry = reply.status == 429 && !dispatcher_.is_unresponsive(id);
    if (!should_retry) api.replies.emplace(path, std::move(reply));
    lookup.run(api);
  }
}

boost::asio::awaitable<cleanup::Reply> LookupQueues::send(std::string path, collect::QueueId id) {
  constexpr int kMaxTimeouts = 3;         // a hung broker must not cost one timeout per topic
  constexpr double kTimeoutDecay = 0.99;  // per request, so that rare timeouts do not add up in a large plan
  auto& queue = queues_.at(id);
  cleanup::Reply reply;
  reply.error = Error{Errc::kTimeout, "not checked, because earlier requests timed out"};
  if (std::round(queue.timeouts) >= kMaxTimeouts) co_return reply;
  reply.error = Error{Errc::kNetwork, "not checked, because earlier requests failed"};
  if (dispatcher_.is_unresponsive(id)) co_return reply;
  co_await dispatcher_.wait_for_slot(id);
  const auto sent_ms = collect::steady_ms();
  reply = co_await get_(path);
  const auto work = path.find("/entry/") != std::string::npos ? collect::Work::kStorage : collect::Work::kMemory;
  if (!may_be_disabled_feature(path, reply.status))
    dispatcher_.on_response(id, reply.status, sent_ms, Duration{collect::steady_ms() - sent_ms}, work);
  if (sent_ms < queue.timed_out_ms) co_return reply;
  queue.timeouts *= kTimeoutDecay;
  if (reply.error.code() == Errc::kTimeout) {
    ++queue.timeouts;
    queue.timed_out_ms = collect::steady_ms();
  }
  co_return reply;
}

}  // namespace tidemark::daemon
