#include "poller/prometheus_reader/prometheus_history_client.h"

#include <fmt/format.h>

#include <algorithm>
#include <boost/algorithm/string/replace.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/this_coro.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <chrono>
#include <utility>

#include "base/small_file.h"
#include "base/text.h"
#include "base/text/escape.h"
#include "base/tokens.h"
#include "poller/prometheus_reader/history_query.h"

namespace tidemark::prometheus_reader {
namespace {

namespace asio = boost::asio;

// Response size limit, enough for about 160,000 series.
constexpr std::size_t kMaxResponseBytes = std::size_t{64} << 20;

Result<http::Headers> read_headers(const config::HttpHeaders& configured) {
  http::Headers headers;
  for (const auto& [name, header] : configured) {
    for (const auto& value : header.values) headers.emplace_back(name, value);
    for (const auto& value : header.secrets) headers.emplace_back(name, value);
    for (const auto& file : header.files) {
      auto value = read_small_file(file, "file for header " + name);
      if (!value) return value.error();
      *value = std::string(trimmed(*value));
      if (value->empty() || has_control_character(*value))
        return Error{Errc::kConfig, fmt::format("{}: the file for header {} must be one line", file, name)};
      headers.emplace_back(name, std::move(*value));
    }
  }
  return headers;
}

Reloadable<http::Headers> make_reloadable_headers(const config::HttpHeaders& configured) {
  std::vector<std::string> files;
  for (const auto& [name, header] : configured) files.insert(files.end(), header.files.begin(), header.files.end());
  return {std::move(files), [configured] { return read_headers(configured); }};
}

Error with_settings_advice(const Error& error) {
  if (error.code() == Errc::kTimeout) {
    return {error.code(), error.text() + "; increase restore.timeout"};
  }
  if (error.code() != Errc::kTooLarge) return error;
  return {error.code(), error.text() + "; reduce metrics.max_cursor_series"};
}

const char* query_api_path(const Query& request) {
  return request.step.count() > 0 ? "/api/v1/query_range" : "/api/v1/query";
}

std::string encode_query_string(const Query& request) {
  const auto text = "?query=" + urls::percent_encode(request.promql);
  if (request.step.count() > 0) {
    return fmt::format("{}&start={}&end={}&step={}", text, request.start / 1000, *request.end / 1000,
                       promql_duration(request.step));
  }
  return request.end ? fmt::format("{}&time={}", text, *request.end / 1000) : text;
}

bool is_busy_or_failing(int status) { return status == 408 || status == 429 || status >= 500; }

std::string_view advice_for_status(int status) {
  switch (status) {
    case 400:
      return "check restore.prometheus_url, and that clusters[].prometheus_selector has the form label=\"value\"";
    case 401:
    case 403:
      return "check the credentials in restore.auth.token_file or restore.auth.basic, and any tenant header in "
             "restore.http_headers";
    case 422:
    case 503:
      return "Prometheus is starting or the query exceeded its limits. Raise its query.max-samples and query.timeout";
    default:
      if (is_busy_or_failing(status)) return "the server or its gateway is busy or failing; check its load and logs";
      return "check that restore.prometheus_url is the Prometheus base URL";
  }
}

// The response body is left out of the error because it may echo the request's credentials.
Error status_error(const std::string& url, const http::Head& head) {
  return {Errc::kHttpStatus, fmt::format("GET {}: status {}; {}", url, head.status, advice_for_status(head.status))};
}

}  // namespace

Result<std::unique_ptr<PrometheusHistoryClient>> PrometheusHistoryClient::create(asio::any_io_executor io,
                                                                                 PrometheusClientOptions options) {
  auto client = http::Client::create(std::move(io), options.tls, options.proxy);
  if (!client) return client.error().at("restore");
  return std::unique_ptr<PrometheusHistoryClient>(new PrometheusHistoryClient(std::move(options), std::move(*client)));
}

PrometheusHistoryClient::PrometheusHistoryClient(PrometheusClientOptions options, std::unique_ptr<http::Client> client)
    : options_(std::move(options)),
      configured_headers_(make_reloadable_headers(options_.headers)),
      base_path_(options_.base.path),
      client_(std::move(client)) {
  if (base_path_.ends_with('/')) base_path_.pop_back();
}

std::string PrometheusHistoryClient::url(const Query& request) const { return base_url() + query_api_path(request); }

Error PrometheusHistoryClient::sanitize_error(const Error& error) const {
  auto text = error.text();
  for (const auto& [name, value] : headers_) {
    if (!value.empty()) boost::replace_all(text, value, "<secret>");
  }
  return {error.code(), formats::escape_for_log(text)};
}

asio::awaitable<Result<QueryResult>> PrometheusHistoryClient::query(Query request, Deadline deadline) {
  constexpr std::chrono::milliseconds kRetryDelay{500};
  for (bool is_retry = false;; is_retry = true) {
    const Result<http::Response> response = co_await send_query(request, deadline);
    if (!response) co_return response.error();
    Result<QueryResult> result = decode(request, *response);
    if (result) co_return result;
    const bool is_temporary = is_busy_or_failing(response->head.status) || result.error().code() == Errc::kTruncated;
    const bool has_time = std::chrono::steady_clock::now() + 2 * kRetryDelay < deadline;
    if (is_retry || !is_temporary || !has_time) co_return result;
    const auto io = co_await asio::this_coro::executor;
    asio::steady_timer timer(io, kRetryDelay);
    co_await timer.async_wait(asio::use_awaitable);
  }
}

Result<QueryResult> PrometheusHistoryClient::decode(const Query& request, const http::Response& response) const {
  if (response.head.status != 200) return status_error(url(request), response.head);
  auto result = parse_query_result("GET " + url(request), response.body);
  if (!result) return sanitize_error(result.error());
  return result;
}

asio::awaitable<Result<PrometheusHistoryClient::Response>> PrometheusHistoryClient::fetch(std::string cluster,
                                                                                          TimeMs now,
                                                                                          Deadline deadline) {
  const FetchContext task{std::move(cluster), now, deadline};
  auto result = co_await fetch_until(task, std::nullopt);
  if (!first_failure_ms_) {
    if (!result || result->problem) first_failure_ms_ = now;
    co_return result;
  }
  if (!result) co_return result;
  // An earlier fetch() failed, so also query the metrics as of that failure. By now, this process has exported its own
  // samples, which hide the previous process's samples that are to be restored.
  auto missed = co_await fetch_until(task, first_failure_ms_);
  if (missed) result->exported.add(std::move(missed->exported));
  if (!result->problem) result->problem = missed ? missed->problem : missed.error();
  if (!result->problem) first_failure_ms_.reset();
  co_return result;
}

asio::awaitable<Result<PrometheusHistoryClient::Response>> PrometheusHistoryClient::fetch_until(FetchContext task,
                                                                                                OptionalTime until) {
  auto exported = co_await fetch_at(task, until);
  if (!exported) co_return exported.error();
  Response result{std::move(*exported), {}};
  const auto earlier = co_await fetch_stopped_instances(task, until, &result.exported);
  if (!earlier) result.problem = earlier.error();
  co_return result;
}

asio::awaitable<Result<void>> PrometheusHistoryClient::fetch_stopped_instances(FetchContext task, OptionalTime until,
                                                                               history::ExportedCursors* exported) {
  const Query request{.promql = exporters_query(task.cluster, kLookback), .end = until};
  const Result<QueryResult> exporters = co_await query(request, task.end);
  if (!exporters) co_return exporters.error();
  const std::vector<TimeMs> moments = exporter_end_times(*exporters, until.value_or(task.now));
  for (const auto moment : moments) {
    auto earlier = co_await fetch_at(task, moment);
    if (!earlier) co_return earlier.error();
    exported->add(std::move(*earlier));
  }
  co_return Result<void>{};
}

asio::awaitable<Result<history::ExportedCursors>> PrometheusHistoryClient::fetch_at(FetchContext task,
                                                                                    OptionalTime moment) {
  ExportResponses responses;
  const auto queries = export_queries(task.cluster, kExportWindow);
  for (std::size_t i = 0; i < queries.size(); ++i) {
    const Query request{.promql = queries[i], .end = moment};
    const Result<QueryResult> result = co_await query(request, task.end);
    if (!result) co_return result.error();
    responses.ingest(static_cast<ExportQuery>(i), *result);
  }
  co_return responses.cursors(task.now);
}

asio::awaitable<Result<http::Response>> PrometheusHistoryClient::send_query(Query request, Deadline deadline) {
  auto authorization = co_await options_.credentials.authorization();
  if (!authorization) co_return authorization.error();
  auto headers = configured_headers_.get();
  if (!headers) co_return headers.error();
  http::GetOptions get;
  get.headers = headers_ = std::move(*headers);
  get.authorization = *authorization;
  get.max_body = kMaxResponseBytes;
  get.total = get.idle = std::chrono::duration_cast<Duration>(deadline - std::chrono::steady_clock::now());
  get.connect = std::min(get.connect, get.total);
  if (get.total.count() <= 0) co_return with_settings_advice({Errc::kTimeout, "GET " + url(request) + ": timed out"});
  auto target = base_path_ + query_api_path(request) + encode_query_string(request);
  auto response = co_await client_->get(options_.base.origin, std::move(target), get);
  if (!response) co_return with_settings_advice(response.error());
  co_return response;
}

}  // namespace tidemark::prometheus_reader
