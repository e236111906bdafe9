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
#include "daemon/shared/monitor/cluster_monitor.h"
#include "daemon/shared/monitor/credential_paths.h"
#include "daemon/tidemark/web/audience.h"
#include "daemon/tidemark/web/query.h"
#include "http/server/server.h"

namespace tidemark::daemon {
struct PublishedCluster;
}

namespace tidemark::daemon::web {

// The default and the maximum of the `limit` parameter, which is the number of items per page.
inline constexpr std::size_t kDefaultLimit = 50;
inline constexpr std::size_t kMaxLimit = 1000;

// Each endpoint reads its parameters from `query`, and responds with 400 if one is invalid.
http::ServerResponse get_overview(const PollResult& poll, Query& query);
http::ServerResponse get_bookies(const PollResult& poll, Query& query);
http::ServerResponse get_subscriptions(const PollResult& poll, Query& query);
http::ServerResponse get_subscription(const PollResult& poll, Query& query);
http::ServerResponse get_topic(const PollResult& poll, Query& query);
http::ServerResponse search_findings(const PollResult& poll, Query& query);
http::ServerResponse get_findings(const PollResult& poll, Query& query);
http::ServerResponse get_cursors(const PollResult& poll, Query& query);
http::ServerResponse get_plan_command(const PollResult& poll, Query& query);
http::ServerResponse get_what_if(const PollResult& poll, Query& query);
http::ServerResponse get_unread_topics(const PollResult& poll, Query& query);
// Handles GET /api/v1/status. `pending` names the clusters whose first poll has not ended.
http::ServerResponse get_status(std::span<const PublishedCluster> clusters, const std::vector<std::string>& pending,
                                const Clock& clock, Audience audience, const CredentialPaths& paths);

// Returns the input from which advise() derives the recommended next steps.
inline advice::Situation make_advice_input(const PollResult& poll) {
  return {*poll.snapshot, *poll.evaluation, poll.details->invocation, !poll.problems.empty()};
}

// Writes the JSON fields of /api/v1/overview that describe disks and throughput.
void write_disk_trends(formats::JsonWriter& json, const PollResult& poll);

http::ServerResponse json_response(std::string json);
http::ServerResponse error_response(int status, const std::string& message);
// Converts an error from Evaluation::not_found() to a response: 404 if `topic` or its subscription does not exist or is
// not monitored, and 503 if the poll could not determine whether it exists.
http::ServerResponse not_found_response(const PollResult& poll, std::string_view topic, const Error& error);

}  // namespace tidemark::daemon::web
