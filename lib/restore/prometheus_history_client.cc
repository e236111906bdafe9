#include "restore/prometheus_history_client.h"

#include <algorithm>
#include <chrono>
#include <utility>

#include "collect/one_line.h"
#include "restore/history_query.h"

namespace tidemark::restore {
namespace {

namespace asio = boost::asio;

// Response size limit, enough for about 160,000 series.
constexpr std::size_t kMaxResponseBytes = std::size_t{64} << 20;

Error on_one_line(const Error& error) { return {error.code(), collect::one_line(error.text())}; }

Error with_hint(const Error& error) {
  if (error.code() == Errc::kTimeout) {
    return {error.code(), error.text() + "; reduce restore.lookback or increase restore.timeout"};
  }
  if (error.code() != Errc::kTooLarge) return error;
  return {error.code(), error.text() + "; reduce restore.lookback or metrics.max_cursor_series"};
}

Error status_error(const std::string& url, const http::Head& head) {
  const bool overloaded = head.status == 422 || head.status == 503;
  // The response body is left out of the error because it may echo the request's credentials.
  return Error{
      Errc::kHttpStatus,
      "GET " + url + ": status " + std::to_string(head.status) +
          (overloaded ? "; Prometheus is starting or the query exceeded its limits. Raise its query.max-samples and "
                        "query.timeout, or reduce restore.lookback"
                      : "; check the credentials and that restore.prometheus_url is the Prometheus base URL")};
}

}  // namespace

Result<std::unique_ptr<PrometheusHistoryClient>> PrometheusHistoryClient::create(asio::any_io_executor io,
                                                                                 ExportOptions options) {
  auto client = http::Client::create(std::move(io), options.tls);
  if (!client) return client.error().at("restore");
  return std::unique_ptr<PrometheusHistoryClient>(new PrometheusHistoryClient(std::move(options), std::move(*client)));
}

PrometheusHistoryClient::PrometheusHistoryClient(ExportOptions options, std::unique_ptr<http::Client> client)
    : options_(std::move(options)), path_(options_.base.path), client_(std::move(client)) {
  if (path_.ends_with('/')) path_.pop_back();
  path_ += "/api/v1/query";
}

asio::awaitable<Result<PrometheusHistoryClient::Response>> PrometheusHistoryClient::fetch(std::string cluster,
                                                                                          TimeMs now) {
  const Task task{std::move(cluster), now, std::chrono::steady_clock::now() + options_.timeout};
  auto result = co_await fetch_until(task, 0);
  if (!result && failed_ms_ == 0) failed_ms_ = now;
  if (!result || failed_ms_ == 0) co_return result;
  // An earlier fetch() failed, so also query Prometheus as of that time. The samples that this process has exported
  // since then have the same labels as those from before the restart, and hide them.
  auto missed = co_await fetch_until(task, failed_ms_);
  if (missed) {
    failed_ms_ = 0;
    result->exported.add(std::move(missed->exported));
  }
  if (!result->problem) result->problem = missed ? missed->problem : missed.error();
  co_return result;
}

asio::awaitable<Result<PrometheusHistoryClient::Response>> PrometheusHistoryClient::fetch_until(Task task,
                                                                                                TimeMs until) {
  auto exported = co_await fetch_at(task, until);
  if (!exported) co_return exported.error();
  Response result{std::move(*exported), {}};
  if (options_.lookback > kExportWindow) {
    const auto earlier = co_await fetch_earlier(task, until, &result.exported);
    if (!earlier) result.problem = earlier.error();
  }
  co_return result;
}

asio::awaitable<Result<void>> PrometheusHistoryClient::fetch_earlier(Task task, TimeMs until,
                                                                     history::ExportedCursors* exported) {
  auto exporters = co_await send_query(exporters_query(task.cluster, options_.lookback), until, task);
  if (!exporters) co_return exporters.error();
  const auto moments = parse_exporter_end_times("GET " + url(), *exporters, until != 0 ? until : task.now);
  if (!moments) co_return on_one_line(moments.error());
  for (const auto moment : *moments) {
    auto earlier = co_await fetch_at(task, moment);
    if (!earlier) co_return earlier.error();
    exported->add(std::move(*earlier));
  }
  co_return Result<void>{};
}

asio::awaitable<Result<history::ExportedCursors>> PrometheusHistoryClient::fetch_at(Task task, TimeMs moment) {
  ExportResponses responses;
  const auto queries = export_queries(task.cluster, std::min(options_.lookback, kExportWindow));
  for (std::size_t i = 0; i < queries.size(); ++i) {
    auto body = co_await send_query(queries[i], moment, task);
    if (!body) co_return body.error();
    const auto query = static_cast<ExportQuery>(i);
    if (auto ingested = responses.ingest(query, "GET " + url(), *body); !ingested)
      co_return on_one_line(ingested.error());
  }
  co_return responses.cursors(task.now);
}

asio::awaitable<Result<std::string>> PrometheusHistoryClient::send_query(std::string query, TimeMs moment, Task task) {
  auto authorization = co_await options_.credentials.authorization();
  if (!authorization) co_return authorization.error();
  http::GetOptions get;
  get.authorization = *authorization;
  get.max_body = kMaxResponseBytes;
  get.total = get.idle = std::chrono::duration_cast<Duration>(task.end - std::chrono::steady_clock::now());
  get.connect = std::min(get.connect, get.total);
  if (get.total.count() <= 0) co_return with_hint({Errc::kTimeout, "GET " + url() + ": timed out"});
  auto target = path_ + "?query=" + urls::percent_encode(query);
  if (moment != 0) target += "&time=" + std::to_string(moment / 1000);
  auto response = co_await client_->get(options_.base.origin, std::move(target), get);
  if (!response) co_return with_hint(response.error());
  if (response->head.status != 200) co_return status_error(url(), response->head);
  co_return std::move(response->body);
}

}  // namespace tidemark::restore
