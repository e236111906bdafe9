// GET /api/v1/unread-topics
#include <cstddef>
#include <cstdint>
#include <limits>
#include <string_view>
#include <vector>

#include "base/json/json_writer.h"
#include "http/server/server.h"
#include "model/results/evaluation.h"
#include "model/results/totals.h"
#include "monitor/cluster_monitor.h"
#include "web/endpoints.h"
#include "web/query.h"

namespace tidemark::web {
namespace {

struct UnreadCause {
  std::string_view reason;
  std::string_view remedy;
};

UnreadCause explain_unread_topic(const monitor::PollResult& poll, const model::TopicView& topic) {
  if (topic.has_too_large_stats) return {"Its stats are too large.", "Raise poll.max_response_bytes."};
  if (topic.has_untracked_cursors()) return {"Its subscriptions do not fit in memory.", "Raise memory.max_bytes."};
  if (topic.owner_unreachable || !poll.any_broker_responded())
    return {"It may be on a broker that sent no stats.", "Restore access to that broker."};
  if (topic.has_unseen_segments)
    return {"No broker reported all of its segments.", "To load and read them, set poll.load_topics."};
  if (topic.loaded == model::Loaded::kNo) {
    return {"It is unloaded, and its stored metadata could not be read or has no current positions.",
            "Run `tidemark check`. If the permissions are right, load it with `pulsar-admin topics stats TOPIC`."};
  }
  return {"The requests for its stats or cursor positions have not succeeded recently.",
          "Run `tidemark check`, and search the broker log for the topic."};
}

// True for the topics that tidemark_topics{state="unknown"} or tidemark_topics_stale counts, unless they are queued.
bool is_unread_topic(const results::Evaluation& evaluation, std::string_view name, const results::TopicTotals& totals) {
  if (totals.inconclusive > 0) return evaluation.find_topic(name)->totals.pinned.stale_topics > 0;
  return totals.unreadable() > 0;
}

}  // namespace

http::ServerResponse get_unread_topics(const monitor::PollResult& poll, Query& query) {
  const std::size_t limit = query.count("limit", kDefaultLimit, kMaxLimit);
  const std::size_t offset = query.count("offset", 0, std::numeric_limits<std::int32_t>::max());
  if (const auto error = query.error()) return error_response(400, *error);
  const results::Evaluation& evaluation = *poll.evaluation;
  std::vector<std::string_view> page;
  std::size_t total = 0;
  for (const auto& [ns, sums] : evaluation.namespaces()) {
    if (sums.topics.unreadable() == 0 && sums.pinned.stale_topics == 0) continue;
    evaluation.for_each_topic(ns, [&](std::string_view name, const results::TopicTotals& totals) {
      if (!is_unread_topic(evaluation, name, totals)) return;
      if (total >= offset && page.size() < limit) page.push_back(name);
      ++total;
    });
  }
  return json_response(formats::json_object([&](formats::JsonWriter& json) {
    json.member("at_ms", evaluation.at_ms);
    json.member("total", static_cast<std::int64_t>(total));
    json.member("offset", static_cast<std::int64_t>(offset));
    json.member("limit", static_cast<std::int64_t>(limit));
    json.objects("topics", page, [&](std::string_view name) {
      const UnreadCause cause = explain_unread_topic(poll, *evaluation.find_view(name));
      json.member("topic", name);
      json.member("reason", cause.reason);
      json.member("remedy", cause.remedy);
    });
  }));
}

}  // namespace tidemark::web
