#include "daemon/sources/daemon_client.h"

#include <fmt/format.h>

#include <algorithm>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/use_future.hpp>
#include <chrono>
#include <future>
#include <thread>
#include <utility>

#include "base/lookup.h"
#include "history/state_file/snapshot_file.h"
#include "monitor/from_settings.h"

namespace tidemark::daemon {
namespace {

// docs/reference/limits.md states these limits.
constexpr std::size_t kMaxSummaryBytes = std::size_t{16} << 20;
constexpr std::size_t kMaxAnswerBytes = std::size_t{256} << 20;
constexpr std::size_t kMaxUnpackedBytes = std::size_t{1} << 30;

std::string query_parameters(std::string_view name, const model::NameSet& values) {
  std::string query;
  for (const std::string& value : values) query += fmt::format("&{}={}", name, urls::percent_encode(value));
  return query;
}

// A proxy may refuse a long URL, so many places are widened to their tenants, and many tenants to the whole cluster.
std::string query_for_places(const inventory::Filter& places) {
  constexpr std::size_t kMaxQueryBytes = 4000;
  std::string query = query_parameters("tenant", places.only_tenants) +
                      query_parameters("namespace", places.only_namespaces) +
                      query_parameters("topic", places.only_topics);
  if (query.size() > kMaxQueryBytes) query = query_parameters("tenant", places.tenant_names());
  return query.size() > kMaxQueryBytes ? "" : query;
}

Error daemon_status_error(int status) {
  if (equals_any(status, {401, 403})) {
    return {Errc::kUnauthorized,
            fmt::format("the daemon requires a login (HTTP {}). Name it with --daemon, and set daemon.auth.basic.user "
                        "and daemon.auth.basic.password_file",
                        status)};
  }
  if (status == 400)
    return {Errc::kHttpStatus, "the daemon responded with HTTP 400. If it uses TLS, pass --daemon https://HOST:PORT"};
  if (status == 404) return {Errc::kHttpStatus, "this is not a daemon, or it must be upgraded (HTTP 404)"};
  if (status == 503) return {Errc::kHttpStatus, "the daemon is busy, or has not completed its first poll (HTTP 503)"};
  return {Errc::kHttpStatus, fmt::format("the daemon responded with HTTP {}", status)};
}

}  // namespace

Result<std::unique_ptr<DaemonClient>> DaemonClient::create(const config::DaemonAccess& access,
                                                           std::size_t max_summary_bytes) {
  auto self = std::make_unique<DaemonClient>();
  const std::optional<urls::Proxy> proxy = monitor::parse_optional_proxy(access.proxy_url);
  http::TlsOptions tls = monitor::make_tls_options(access.tls);
  tls.ca_advice = "pass --set daemon.tls.ca_file=ca.crt";
  tls.hostname_advice = ", or for a port forward pass --set daemon.tls.verify_hostname=false";
  Result<std::unique_ptr<http::Client>> client = http::Client::create(self->io_.get_executor(), tls, proxy);
  if (!client) return client.error().at("daemon");
  self->client_ = std::move(*client);
  self->credentials_ = monitor::make_http_credentials(access.auth, access.tls, proxy);
  self->max_summary_bytes_ = max_summary_bytes;
  return self;
}

Result<history::StateSnapshot> DaemonClient::read_summary(const std::string& url, std::size_t position) {
  http::GetOptions options;
  options.connect = std::chrono::seconds{5};
  options.idle = options.total = std::chrono::seconds{10};
  options.max_body = kMaxSummaryBytes;
  return read(url, fmt::format("position={}&history=false", position), options, {}, max_summary_bytes_);
}

Result<history::StateSnapshot> DaemonClient::read_history(const std::string& url, std::size_t position,
                                                          const inventory::Filter& places,
                                                          const history::TopicFilter& wanted, std::size_t max_bytes) {
  http::GetOptions options;
  options.idle = std::chrono::minutes{1};
  options.total = std::chrono::minutes{5};
  options.max_body = std::min(kMaxAnswerBytes, max_bytes / 2);
  return read(url, fmt::format("position={}{}", position, query_for_places(places)), options, wanted, max_bytes);
}

Result<history::StateSnapshot> DaemonClient::read(const std::string& url, const std::string& query,
                                                  http::GetOptions options, const history::TopicFilter& wanted,
                                                  std::size_t max_bytes) {
  constexpr int kRetriesWhileBusy = 3;
  Result<urls::Url> address = urls::parse_url(url);
  if (!address) return address.error();
  address->path.erase(address->path.find_last_not_of('/') + 1);
  address->path += "/api/v1/state?" + query;
  bool was_refused = false;
  options.on_refusal = [&was_refused] { was_refused = true; };
  Result<http::Response> response = get_blocking(*address, options);
  for (int retry = 0; retry < kRetriesWhileBusy; ++retry) {
    if (!response || !equals_any(response->head.status, {429, 503})) break;
    std::this_thread::sleep_for(std::chrono::seconds{1});
    response = get_blocking(*address, options);
  }
  if (!response) {
    if (was_refused) return Error{Errc::kNetwork, url + ": no daemon listens there"};
    const Errc code = response.error().code();
    if (code == Errc::kTooLarge)
      return Error{code, fmt::format("{}; {}", response.error().text(), kLargeHistoryAdvice)};
    if (code == Errc::kTruncated) return Error{Errc::kMalformed, response.error().text()};
    return Error{code == Errc::kNetwork ? Errc::kHttpStatus : code, response.error().text()};
  }
  if (response->head.status != 200) return daemon_status_error(response->head.status).at(url);
  Result<history::StateSnapshot> answer =
      state_file::read_answer(response->body, wanted, std::min(max_bytes, kMaxUnpackedBytes));
  if (answer) return answer;
  std::string text = fmt::format("{}: the daemon's answer {}", url, answer.error().text());
  if (answer.error().code() == Errc::kTooLarge) text += fmt::format("; {}", kLargeHistoryAdvice);
  return Error{answer.error().code(), std::move(text)};
}

// This does not use run_blocking(), which would replace the signal handlers of tidemark-cleanup.
Result<http::Response> DaemonClient::get_blocking(const urls::Url& url, const http::GetOptions& options) {
  Result<http::Response> response;
  std::future<void> done = boost::asio::co_spawn(io_, get(url, options, &response), boost::asio::use_future);
  io_.restart();
  while (done.wait_for(Duration{0}) != std::future_status::ready) io_.run_one();
  done.get();
  return response;
}

boost::asio::awaitable<void> DaemonClient::get(urls::Url url, http::GetOptions options,
                                               Result<http::Response>* response) {
  Result<std::string> authorization = co_await credentials_.authorization();
  if (!authorization) {
    *response = authorization.error();
    co_return;
  }
  options.authorization = std::move(*authorization);
  Result<http::Response> received = co_await client_->get(url.origin, url.path, options);
  *response = std::move(received);
}

}  // namespace tidemark::daemon
