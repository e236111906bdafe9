#pragma once
// The endpoints of /api/v1/. docs/reference/openapi.yaml specifies them. They read only immutable poll results.
// All but get_status() run on the API thread.

#include <cstddef>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "advice/advice.h"
#include "base/json/json_writer.h"
#include "http/server/server.h"
#include "monitor/cluster_monitor.h"
#include "monitor/credential_paths.h"
#include "web/audience.h"
#include "web/query.h"

namespace tidemark::web {
struct PublishedCluster;
}

namespace tidemark::web {

// The default and the maximum of the `limit` parameter, which is the number of items per page.
inline constexpr std::size_t kDefaultLimit = 50;
inline constexpr std::size_t kMaxLimit = 1000;

// Each endpoint reads its parameters from `query`, and responds with 400 if one is invalid.
http::ServerResponse get_overview(const monitor::PollResult& poll, Query& query);
http::ServerResponse get_bookies(const monitor::PollResult& poll, Query& query);
http::ServerResponse get_subscriptions(const monitor::PollResult& poll, Query& query);
http::ServerResponse get_subscription(const monitor::PollResult& poll, Query& query);
http::ServerResponse get_topic(const monitor::PollResult& poll, Query& query);
http::ServerResponse search_findings(const monitor::PollResult& poll, Query& query);
http::ServerResponse get_findings(const monitor::PollResult& poll, Query& query);
http::ServerResponse get_cursors(const monitor::PollResult& poll, Query& query);
http::ServerResponse get_plan_command(const monitor::PollResult& poll, Query& query);
http::ServerResponse get_what_if(const monitor::PollResult& poll, Query& query);
http::ServerResponse get_unread_topics(const monitor::PollResult& poll, Query& query);
// Handles GET /api/v1/status. `pending` names the clusters whose first poll has not ended.
http::ServerResponse get_status(std::span<const PublishedCluster> clusters, const std::vector<std::string>& pending,
                                const Clock& clock, Audience audience, const monitor::CredentialPaths& paths);

// Returns the input from which advise() derives the recommended next steps.
inline advice::Situation make_advice_input(const monitor::PollResult& poll) {
  return {*poll.snapshot, *poll.evaluation, poll.details->invocation, !poll.problems.empty()};
}

// Writes the JSON fields of /api/v1/overview that describe disks and throughput.
void write_disk_trends(formats::JsonWriter& json, const monitor::PollResult& poll);

// Writes the field `removals` of /api/v1/overview: the removed and the announced subscriptions.
void write_removals(formats::JsonWriter& json, const results::Evaluation& evaluation);

http::ServerResponse json_response(std::string json);
http::ServerResponse error_response(int status, const std::string& message);
// Converts an error from Evaluation::not_found() to a response: 404 if `topic` or its subscription does not exist or is
// not monitored, and 503 if the poll could not determine whether it exists.
http::ServerResponse not_found_response(const monitor::PollResult& poll, std::string_view topic, const Error& error);

}  // namespace tidemark::web
