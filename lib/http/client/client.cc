#include "http/client/client.h"

#include <fmt/format.h>

#include <algorithm>
#include <atomic>
#include <boost/asio/experimental/channel.hpp>
#include <boost/asio/ip/address.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <boost/beast/http/message.hpp>
#include <boost/beast/http/string_body.hpp>
#include <boost/beast/http/write.hpp>
#include <chrono>
#include <sstream>
#include <utility>

#include "base/log.h"
#include "base/syntax.h"
#include "base/text.h"
#include "base/text/escape.h"
#include "base/units.h"
#include "http/client/connection.h"
#include "http/client/connection_pool.h"
#include "http/client/echo_guard.h"
#include "http/client/resolver.h"
#include "http/client/response_reader.h"
#include "http/client/tls.h"

namespace tidemark::http {
namespace {

namespace asio = boost::asio;
using Clock = std::chrono::steady_clock;

// Longer header values are rejected with an error, because Boost.Beast would throw an exception at about 64 KiB.
constexpr std::size_t kMaxHeaderValueBytes = std::size_t{63} << 10;

// Warns, once per process, if credentials for `origin` leave this host without TLS.
void warn_if_unencrypted(const urls::Origin& origin) {
  static std::atomic_flag warned;
  boost::system::error_code ignored;
  if (origin.tls || origin.host == "localhost" || asio::ip::make_address(origin.host, ignored).is_loopback()) return;
  if (!warned.test_and_set())
    log::warning("http", "Sending credentials unencrypted; use an https:// URL url=" + origin.url());
}

bool is_request_path(std::string_view text) {
  static const Syntax path("/[[:graph:]]*");
  return path.matches(text);
}

// One HTTP request with its options and deadlines.
struct Call {
  urls::Origin origin;
  std::string path;
  GetOptions options;
  BodySink sink = {};
  std::string form = {};  // The body of a POST request. Empty for other methods.
  Clock::time_point started = Clock::now();
  Deadline connect_deadline = started + std::min(options.connect, options.total);
  Deadline total_deadline = started + options.total;

  std::string method() const { return form.empty() ? name_of(options.method) : "POST"; }

  // Describes the request for error messages. Omits the query, which may contain secrets.
  std::string method_and_url() const { return method() + " " + origin.url() + path.substr(0, path.find('?')); }

  Result<void> check() const {
    if (!is_request_path(path)) {
      return Error{Errc::kMalformed, "GET " + origin.url() + ": invalid request path"};
    }
    if (has_control_character(options.authorization))
      return Error{Errc::kConfig, method_and_url() + ": credentials contain a line break or control character"};
    if (options.authorization.size() > kMaxHeaderValueBytes)
      return Error{Errc::kConfig,
                   method_and_url() + ": credentials are longer than 63 KiB; check the token or password"};
    for (const auto& [name, value] : options.headers) {
      if (value.empty() || has_control_character(value) || value.size() > kMaxHeaderValueBytes)
        return Error{Errc::kConfig, fmt::format("{}: the value of header {} must be one line of 1 byte to 63 KiB",
                                                method_and_url(), name)};
    }
    return {};
  }

  std::string request() const {
    using boost::beast::http::field;
    const bool usual_port = origin.port == (origin.tls ? 443 : 80);
    auto host = origin.authority();
    if (usual_port) host.resize(host.rfind(':'));
    boost::beast::http::request<boost::beast::http::string_body> message;
    message.method_string(method());
    message.target(path);
    message.set(field::host, host);
    message.set(field::user_agent, "tidemark");
    message.set(field::accept, "*/*");
    message.set(field::accept_encoding, options.accept_gzip ? "gzip" : "identity");
    if (!options.authorization.empty()) message.set(field::authorization, options.authorization);
    for (const auto& [name, value] : options.headers) message.insert(name, value);
    if (!form.empty()) {
      message.set(field::content_type, "application/x-www-form-urlencoded");
      message.body() = form;
    } else if (!options.json.empty()) {
      message.set(field::content_type, "application/json");
      message.body() = options.json;
    }
    message.prepare_payload();
    std::ostringstream text;
    text << message;
    return std::move(text).str();
  }

  // Returns the deadline for the next read or write.
  Deadline next_deadline() const { return std::min(Clock::now() + options.idle, total_deadline); }

  Error timeout() const {
    if (Clock::now() >= total_deadline)
      return {Errc::kTimeout, "request timed out after " + format_duration(options.total)};
    return {Errc::kTimeout, "timed out: no data received for " + format_duration(options.idle)};
  }
};

void log_request(const Call& call, const Result<Head>& head) {
  const auto elapsed = std::chrono::duration_cast<Duration>(Clock::now() - call.started);
  const auto outcome = head ? fmt::format("status={} bytes={}", head->status, head->body_bytes)
                            : fmt::format("error=\"{}\"", formats::escape_unprintable(head.error().text()));
  log::debug("http", fmt::format("Request ended. request=\"{}\" {} duration_ms={}", call.method_and_url(), outcome,
                                 elapsed.count()));
}

using CallPointer = std::shared_ptr<const Call>;

// The result of sending a request on one connection.
struct AttemptResult {
  Result<Head> result = Error{};
  bool no_response = false;  // The connection closed before any response byte arrived.
};

// Converts a connection error into a request error. A disconnect in the middle of a response becomes kTruncated.
Error to_request_error(const Error& error, const Call& call, const ResponseReader& reader) {
  if (error.code() == Errc::kTimeout) return call.timeout();
  if (error.code() == Errc::kNetwork && reader.started()) {
    return {Errc::kTruncated, "incomplete response: " + error.text()};
  }
  return error;
}

// Lets only one download decode a buffer in each iteration of the event loop. Decoding a buffer of broker stats takes
// up to 1 ms, so without this queue other I/O would be delayed by up to 1 ms per broker.
class DecodeTurnQueue {
 public:
  explicit DecodeTurnQueue(const asio::any_io_executor& executor) : slot_(executor, 1) {}

  asio::awaitable<void> wait() {
    co_await slot_.async_send(boost::system::error_code{}, asio::use_awaitable);
    slot_.try_receive([](boost::system::error_code /*unused*/) {});
  }

 private:
  asio::experimental::channel<void(boost::system::error_code)> slot_;
};

asio::awaitable<Result<void>> read_response(std::shared_ptr<Connection> connection, CallPointer call,
                                            std::shared_ptr<ResponseReader> reader,
                                            std::shared_ptr<DecodeTurnQueue> turns) {
  constexpr std::size_t kLargeReadBytes = std::size_t{16} << 10;
  // The result to return on success. g++ 12 with ASan wrongly reports `co_return Result<void>{}` as uninitialized.
  Result<void> complete;
  auto& stream = connection->stream();
  while (!reader->done()) {
    const auto got = co_await connection->read(call->next_deadline());
    if (!got) co_return to_request_error(got.error(), *call, *reader);
    if (*got == 0) co_return reader->end_of_stream();
    if (*got >= kLargeReadBytes) co_await turns->wait();
    const auto used = reader->feed(stream.buffered());
    if (!used) co_return used.error();
    stream.consume(*used);
    if (*used == 0 && stream.is_buffer_full()) {
      co_return Error{Errc::kMalformed, "response contains a header or chunk-size line longer than 64 KiB"};
    }
  }
  co_return complete;
}

}  // namespace

BodySink append_to(std::string& body) {
  return [&body](std::string_view chunk) -> Result<void> {
    body.append(chunk);
    return {};
  };
}

struct Client::State {
  State(const asio::any_io_executor& executor, std::shared_ptr<TlsFiles> tls_in, std::optional<urls::Proxy> proxy_in)
      : resolver(executor),
        pool(std::make_shared<ConnectionPool>(executor)),
        turns(std::make_shared<DecodeTurnQueue>(executor)),
        tls(std::move(tls_in)),
        proxy(std::move(proxy_in)) {}

  Resolver resolver;
  std::shared_ptr<ConnectionPool> pool;
  std::shared_ptr<DecodeTurnQueue> turns;
  std::shared_ptr<TlsFiles> tls;
  std::optional<urls::Proxy> proxy;
  bool closed = false;

  asio::awaitable<Result<std::shared_ptr<Connection>>> connect(CallPointer call);
  asio::awaitable<AttemptResult> send_on_connection(std::shared_ptr<Connection> connection, CallPointer call);
  static asio::awaitable<Result<Head>> run(std::shared_ptr<State> self, CallPointer call);
  static asio::awaitable<Result<Response>> run_and_buffer_body(std::shared_ptr<State> self, std::shared_ptr<Call> call);
};

// Resolves the host name and opens a connection.
asio::awaitable<Result<std::shared_ptr<Connection>>> Client::State::connect(CallPointer call) {
  const std::string& host = proxy ? proxy->server.host : call->origin.host;
  const auto addresses = co_await resolver.find(host, call->connect_deadline);
  if (!addresses) co_return addresses.error();
  const Result<TlsContext> context = tls->context();
  if (!context) co_return context.error();
  auto connection = pool->create(call->origin);
  const auto connected = co_await connection->connect(*addresses, proxy, *context, call->connect_deadline);
  if (connection->was_refused() && !proxy && call->options.on_refusal) call->options.on_refusal();
  if (!connected) co_return connected.error();
  co_return connection;
}

asio::awaitable<AttemptResult> Client::State::send_on_connection(std::shared_ptr<Connection> connection,
                                                                 CallPointer call) {
  AttemptResult outcome;
  const auto& authorization = call->options.authorization;
  if (!authorization.empty() || !call->form.empty()) warn_if_unencrypted(call->origin);
  std::string buffered;
  BodySink sink = append_to(buffered);
  if (!call->options.mask_credentials) sink = with_echo_guard(authorization, call->sink);
  const auto reader = std::make_shared<ResponseReader>(call->options.max_body, std::move(sink));
  const auto request = call->request();
  if (call->options.may_send && !call->options.may_send()) {
    outcome.result = Error{Errc::kCancelled, "withdrawn before it was sent"};
    co_return outcome;
  }
  auto ok = co_await connection->write(request, call->next_deadline());
  if (!ok) {
    ok = to_request_error(ok.error(), *call, *reader);
  } else {
    ok = co_await read_response(connection, call, reader, turns);
  }
  if (ok && !buffered.empty()) {
    // Mask the secret, unless the body contains the whole Authorization header value. In that case the server echoes
    // request headers, so leave the body unchanged: with_echo_guard() then detects the secret and fails the request.
    if (buffered.find(authorization) == std::string::npos) mask_secret(authorization, buffered);
    ok = with_echo_guard(authorization, call->sink)(buffered);
  }
  if (!ok) {
    outcome.no_response = ok.error().code() == Errc::kNetwork && !reader->started();
    outcome.result = ok.error();
    co_return outcome;
  }
  // Do not reuse a connection that has unexpected bytes after the response.
  if (reader->keep_alive() && connection->stream().buffered().empty()) pool->put(std::move(connection), Clock::now());
  auto& head = reader->head();
  if (contains_secret(authorization, head.reason) || contains_password(authorization, head.reason)) head.reason.clear();
  if (contains_secret(authorization, head.location)) head.location.clear();
  outcome.result = std::move(head);
  co_return outcome;
}

asio::awaitable<Result<Head>> Client::State::run(std::shared_ptr<State> self, CallPointer call) {
  if (auto ok = call->check(); !ok) co_return ok.error();
  if (self->closed) co_return Error(Errc::kCancelled, call->method_and_url() + ": shutting down");
  AttemptResult outcome;
  bool needs_connection = true;
  if (auto pooled = call->options.new_connection ? nullptr : self->pool->take(call->origin)) {
    outcome = co_await self->send_on_connection(std::move(pooled), call);
    // The server may have closed the pooled connection while it was idle. Retry on a new connection, unless the request
    // is a PUT or DELETE, which may already have taken effect.
    needs_connection = outcome.no_response && call->options.method == Method::kGet;
  }
  if (needs_connection) {
    auto fresh = co_await self->connect(call);
    if (fresh) {
      outcome = co_await self->send_on_connection(std::move(*fresh), call);
    } else {
      if (call->options.on_connect_failure) call->options.on_connect_failure();
      outcome.result = fresh.error();
    }
  }
  if (log::debug_enabled()) log_request(*call, outcome.result);
  if (!outcome.result) co_return outcome.result.error().at(call->method_and_url());
  co_return std::move(outcome.result);
}

asio::awaitable<Result<Response>> Client::State::run_and_buffer_body(std::shared_ptr<State> self,
                                                                     std::shared_ptr<Call> call) {
  Response response;
  call->sink = append_to(response.body);
  auto head = co_await run(std::move(self), std::move(call));
  if (!head) co_return head.error();
  response.head = std::move(*head);
  co_return response;
}

Result<std::unique_ptr<Client>> Client::create(asio::any_io_executor executor, const TlsOptions& tls,
                                               std::optional<urls::Proxy> proxy) {
  return create(std::move(executor), std::make_shared<TlsFiles>(tls), std::move(proxy));
}

// NOLINTNEXTLINE(performance-unnecessary-value-param): Asio passes executors by value
Result<std::unique_ptr<Client>> Client::create(asio::any_io_executor executor, std::shared_ptr<TlsFiles> tls,
                                               std::optional<urls::Proxy> proxy) {
  const Result<TlsContext> context = tls->context();
  if (!context) return context.error();
  return std::unique_ptr<Client>(new Client(std::make_shared<State>(executor, std::move(tls), std::move(proxy))));
}

Client::Client(std::shared_ptr<State> state) : state_(std::move(state)) {}
Client::~Client() { close(); }

asio::awaitable<Result<Response>> Client::get(urls::Origin origin, std::string path, GetOptions options) {
  return State::run_and_buffer_body(
      state_, std::make_shared<Call>(Call{std::move(origin), std::move(path), std::move(options)}));
}

asio::awaitable<Result<Head>> Client::stream(urls::Origin origin, std::string path, GetOptions options, BodySink sink) {
  return State::run(
      state_, std::make_shared<Call>(Call{std::move(origin), std::move(path), std::move(options), std::move(sink)}));
}

asio::awaitable<Result<Response>> Client::post_form(urls::Origin origin, std::string path, std::string form,
                                                    GetOptions options) {
  auto call = std::make_shared<Call>(Call{std::move(origin), std::move(path), std::move(options)});
  call->form = std::move(form);
  return State::run_and_buffer_body(state_, std::move(call));
}

bool Client::has_certificate() const {
  const Result<TlsContext> context = state_->tls->context();
  return !context || !(*context)->options.cert_file.empty();
}

void Client::close() {
  state_->closed = true;
  state_->resolver.close();
  state_->pool->close();
}

}  // namespace tidemark::http
