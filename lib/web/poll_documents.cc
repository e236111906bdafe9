// GET /api/v1/findings, /api/v1/cursors and /api/v1/what-if. The JSON is built in lib/, which the commands share.
#include <array>
#include <limits>
#include <memory>
#include <utility>

#include "plan/what_if.h"
#include "report/json.h"
#include "web/endpoints.h"

namespace tidemark::web {
namespace {

constexpr std::size_t kMaxWhatIfEntries = 1000;

// Returns a response that sends its JSON in chunks, so that a large body is never in memory at once. The response keeps
// `poll.evaluation` alive, because `stream` reads from it.
http::ServerResponse streamed_response(const monitor::PollResult& poll, formats::JsonStream stream) {
  http::ServerResponse response;
  response.content_type = "application/json";
  response.next_piece = [owner = poll.evaluation, json = std::make_shared<formats::JsonStream>(std::move(stream))] {
    return json->next_piece();
  };
  return response;
}

}  // namespace

http::ServerResponse get_findings(const monitor::PollResult& poll, Query& query) {
  constexpr std::array<std::string_view, 1> kIncludes{"healthy"};
  const auto healthy =
      query.choice("include", kIncludes) ? report::HealthyCursors::kInclude : report::HealthyCursors::kOmit;
  if (const auto error = query.error()) return error_response(400, *error);
  return streamed_response(poll,
                           report::findings_stream(*poll.evaluation, healthy, advise(make_advice_input(poll)).actions));
}

http::ServerResponse get_cursors(const monitor::PollResult& poll, Query& query) {
  constexpr std::size_t kMaxCount = std::numeric_limits<std::int32_t>::max();
  const results::Filter filter{.tenant = query.text("tenant"),
                               .ns = query.ns(),
                               .topic = query.topic(),
                               .name = query.text("cursor"),
                               .states = query.states()};
  const auto limit = query.count("limit", kMaxLimit, kMaxCount);
  const auto offset = query.count("offset", 0, kMaxCount);
  if (const auto error = query.error()) return error_response(400, *error);
  return streamed_response(poll, report::cursors_stream(*poll.evaluation, filter, offset, limit));
}

http::ServerResponse get_what_if(const monitor::PollResult& poll, Query& query) {
  const auto text = query.text("expire");
  if (text.empty()) query.reject("expire", "is required, e.g. expire=7d");
  if (const auto error = query.error()) return error_response(400, *error);
  const auto expire = plan::parse_expiration(text);
  if (!expire) return error_response(400, expire.error().at("expire").text());
  return json_response(plan::what_if_json(plan::what_if(*poll.snapshot, *poll.evaluation, *expire, kMaxWhatIfEntries)));
}

}  // namespace tidemark::web
