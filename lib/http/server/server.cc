#include "http/server/server.h"

#include <netinet/tcp.h>

#include <algorithm>
#include <boost/asio/buffer.hpp>
#include <boost/asio/error.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/redirect_error.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <boost/beast/core/buffers_to_string.hpp>
#include <boost/beast/http/chunk_encode.hpp>
#include <boost/beast/http/empty_body.hpp>
#include <boost/beast/http/parser.hpp>
#include <boost/beast/http/rfc7230.hpp>
#include <boost/beast/http/string_body.hpp>
#include <boost/beast/http/write.hpp>
#include <cstdlib>
#include <exception>
#include <set>
#include <sstream>
#include <string_view>

#include "base/log.h"
#include "base/lookup.h"
#include "base/tokens.h"
#include "base/url.h"
#include "http/beast_quirk.h"
#include "http/http_date.h"
#include "http/server/access_policy.h"
#include "http/server/server_tls.h"
#include "http/spawn.h"
#include "http/stream.h"

namespace tidemark::http {
namespace {

namespace asio = boost::asio;
namespace beast = boost::beast;
using asio::ip::tcp;
using beast::http::field;
using boost::system::error_code;
using std::chrono::steady_clock;
using RequestParser = beast::http::request_parser<beast::http::string_body>;

constexpr std::size_t kMinReadBufferBytes = std::size_t{16} * 1024;
constexpr Duration kAcceptPause{100};  // Delay before retrying a failed accept, e.g. when out of file descriptors.
constexpr Duration kHandshakeTimeout{10'000};
// How long to read and discard a rejected request before closing its connection.
constexpr Duration kDiscardTimeout{1'000};
// How long shutdown waits for the connections' coroutines to end after closing their sockets.
constexpr Duration kClosedConnectionsTimeout{1'000};
constexpr std::size_t kMaxDiscardedRequestBytes = std::size_t{1} << 20;
constexpr std::size_t kMaxBytesPerWrite = std::size_t{64} * 1024;
constexpr std::size_t kStreamedResponseBytes =
    8 * kMaxBytesPerWrite;  // Estimated memory of a response that uses next_piece.
// Limits the unsent bytes in each socket's kernel buffer (TCP_NOTSENT_LOWAT). The kernel would otherwise buffer
// megabytes for a client that does not read, which count toward the container's memory limit.
constexpr int kMaxUnsentSocketBytes = 64 * 1024;

// One client connection.
struct Session {
  Session(tcp::socket socket, const ServerLimits& limits_in, std::shared_ptr<AccessPolicy> policy_in)
      : limits(limits_in),
        policy(std::move(policy_in)),
        stream(std::move(socket), std::max(limits.head_bytes, kMinReadBufferBytes)) {}

  asio::awaitable<bool> handshake();
  asio::awaitable<bool> write(std::string_view bytes);
  asio::awaitable<std::optional<ServerRequest>> read_request();
  asio::awaitable<bool> send(ServerResponse response, bool header_only);
  asio::awaitable<bool> send_pieces(std::function<std::string()> next_piece);
  asio::awaitable<void> reject(int status);
  asio::awaitable<void> discard_unread_request();
  int parse_buffered(RequestParser& parser);

  ServerLimits limits;
  std::shared_ptr<AccessPolicy> policy;
  Stream stream;
  // True while no request is in progress, so that a shutdown can close this connection at once.
  bool close_on_stop = false;
  // When the connection last began to wait for the client. It is time_point::max() while the server builds a response.
  steady_clock::time_point waiting_since = steady_clock::now();
  std::size_t unsent_bytes = 0;           // Bytes of the current response that count toward ServerLimits::unsent_bytes.
  std::int64_t data_version = 0;          // ServerResponse::data_version of the current response.
  bool has_verified_certificate = false;  // True if the client presented a certificate from a trusted CA.
  bool keep_alive = false;
  bool accepts_chunks = false;  // False for HTTP/1.0, where closing the connection ends a body of unknown length.
};

// Returns true if an Accept-Encoding header value lists gzip with a non-zero weight.
bool accepts_gzip(beast::string_view value) {
  const auto is_zero_weight = [](const auto& parameter) {
    const auto& [key, weight] = parameter;
    return beast::iequals(key, "q") && std::strtod(std::string(weight).c_str(), nullptr) <= 0;
  };
  for (const auto& [name, parameters] : beast::http::ext_list{value}) {
    const bool refused = std::any_of(parameters.begin(), parameters.end(), is_zero_weight);
    if (equals_any(name, {"gzip", "x-gzip", "*"}) && !refused) return true;
  }
  return false;
}

ServerRequest to_request(const RequestParser::value_type& message) {
  std::string target(message.target());
  // A proxy sends "GET http://host/path" instead of "GET /path". Keep only the path and query.
  if (const auto url = urls::parse_url(target)) target = url->path;
  std::string_view rest = target;
  const auto path = take_until(rest, '?');
  return {.method = message.method_string(),
          .path = std::string(path),
          .query = std::string(rest),
          .accepts_gzip = accepts_gzip(message[field::accept_encoding]),
          .host = message[field::host],
          .origin = message[field::origin],
          .fetch_site = message["Sec-Fetch-Site"],
          .authorization = message[field::authorization]};
}

// Logs the current exception and returns an HTTP 500 response. Call only inside a catch block.
ServerResponse internal_error(const ServerRequest& request) {
  log::error("http", "Request handler failed method=" + request.method + " path=" + request.path + " error=\"" +
                         async::exception_message(std::current_exception()) + "\"");
  return text_response(500, "Internal server error. See the Tidemark log for details.");
}

// Returns a response whose body is the standard reason phrase of `status`.
ServerResponse status_response(int status) {
  return text_response(status, beast::http::obsolete_reason(static_cast<beast::http::status>(status)));
}

// Returns the response to a request that failed authentication (401) or was rate-limited (429).
ServerResponse denied_response(int status) {
  auto response = status_response(status);
  if (status == 401) response.headers.emplace_back("WWW-Authenticate", "Basic realm=\"Tidemark\"");
  return response;
}

ServerResponse busy_response() {
  auto response = text_response(503, R"({"error":"too many requests are in progress; try again in a few seconds"})");
  response.content_type = "application/json";
  response.headers.emplace_back("Retry-After", "5");
  return response;
}

// Performs the TLS handshake if the policy requires one. Returns false if the client is rejected.
asio::awaitable<bool> Session::handshake() {
  const auto& config = policy->config().tls;
  if (!config) co_return true;
  auto* tls = stream.enable_tls(*policy->tls_context());
  close_on_stop = true;
  stream.expires_after(kHandshakeTimeout);
  const auto ec = co_await stream.handshake(Stream::Role::kServer);
  if (!ec && is_client_allowed(tls, *config)) {
    has_verified_certificate = config->verify_client_cert && SSL_get0_peer_certificate(tls) != nullptr;
    co_return true;
  }
  const auto reason = ec ? ec.message() : "the certificate has no name from client_allowed_sans";
  log::debug("http", "TLS client rejected. error=\"" + reason + "\"");
  stream.disable_tls();
  if (is_plain_http(ec)) {
    auto response = text_response(400, "This port requires TLS. Use an https:// URL.");
    co_await send(std::move(response), false);
  }
  co_await discard_unread_request();
  co_return false;
}

asio::awaitable<bool> Session::write(std::string_view bytes) {
  error_code ec;
  for (std::size_t offset = 0; offset < bytes.size() && !ec; offset += kMaxBytesPerWrite) {
    waiting_since = steady_clock::now();
    stream.expires_after(limits.idle);
    ec = co_await stream.write(bytes.substr(offset, kMaxBytesPerWrite));
  }
  co_return !ec;
}

// Passes the buffered bytes to `parser`. Returns an HTTP error status if the request must be rejected, otherwise 0.
int Session::parse_buffered(RequestParser& parser) {
  error_code ec;
  while (!ec && !parser.is_done() && !stream.buffered().empty() &&
         !must_wait_for_first_chunk(parser, parser.get().body().size(), stream.buffered())) {
    stream.consume(parser.put(asio::buffer(stream.buffered()), ec));
  }
  if (ec == beast::http::error::header_limit) return 431;
  if (ec == beast::http::error::body_limit) return 413;
  if (ec && ec != beast::http::error::need_more) return 400;
  return !parser.is_done() && stream.is_buffer_full() ? 431 : 0;
}

// Reads the next HTTP request. Returns nullopt if the connection closed or the request timed out or was rejected.
asio::awaitable<std::optional<ServerRequest>> Session::read_request() {
  RequestParser parser;
  std::optional<ServerRequest> request;
  parser.header_limit(static_cast<std::uint32_t>(limits.head_bytes));
  parser.body_limit(limits.body_bytes);
  close_on_stop = stream.buffered().empty();
  // One deadline covers the whole request, so a client cannot hold the connection by sending bytes slowly.
  stream.expires_after(limits.idle);
  for (;;) {
    if (const int status = parse_buffered(parser); status != 0) {
      co_await reject(status);
      co_return std::nullopt;
    }
    if (parser.is_header_done() && !request) request = to_request(parser.get());
    if (parser.is_done()) break;
    // The parser allocates memory for each header field, and a request can have thousands of tiny ones. Free them
    // before waiting for the body.
    if (request) parser.get().clear();
    const auto ec = co_await stream.read();
    if (ec) co_return std::nullopt;
    close_on_stop = false;
  }
  keep_alive = parser.keep_alive();
  accepts_chunks = parser.get().version() >= 11;
  co_return request;
}

// Sends a response. Returns false if the connection is no longer usable.
asio::awaitable<bool> Session::send(ServerResponse response, bool header_only) {
  for (const auto& configured : policy->config().headers) {
    std::erase_if(response.headers, [&](const auto& own) { return own.first == configured.first; });
    response.headers.emplace_back(configured);
  }
  response.headers.emplace_back("Date", format_http_date(SystemClock().now()));
  const bool streamed = response.next_piece != nullptr;
  if (streamed && !accepts_chunks) keep_alive = false;
  if (!keep_alive) response.headers.emplace_back("Connection", "close");
  const auto header = serialize_header(response, streamed && accepts_chunks);
  const bool sent = co_await write(header);
  if (!sent || header_only) co_return sent;
  if (!streamed) {
    const bool body_sent = co_await write(response.payload());
    if (!body_sent) co_return false;
    co_return co_await write(response.body_suffix);
  }
  auto job = send_pieces(std::move(response.next_piece));
  co_return co_await std::move(job);
}

// Returns `piece` in the chunked transfer encoding. An empty piece ends the body.
std::string encode_chunk(std::string_view piece) {
  if (piece.empty()) return beast::buffers_to_string(beast::http::make_chunk_last());
  return beast::buffers_to_string(beast::http::make_chunk(asio::buffer(piece)));
}

// Sends the body of a streamed response. Returns false if it is incomplete.
asio::awaitable<bool> Session::send_pieces(std::function<std::string()> next_piece) {
  const auto deadline_ms = SystemClock().steady() + limits.streaming.count();
  std::string piece;
  const std::function<void()> produce = [&] { piece = next_piece(); };
  bool sent = true;
  try {
    do {
      co_await async::offload(limits.workers, produce);
      const auto bytes = accepts_chunks ? encode_chunk(piece) : piece;
      sent = co_await write(bytes);
      if (!piece.empty() && SystemClock().steady() >= deadline_ms) sent = false;
    } while (sent && !piece.empty());
  } catch (...) {
    log::error("http", "Response aborted error=\"" + async::exception_message(std::current_exception()) + "\"");
    sent = false;
  }
  // Destroy the callback on a worker thread. The callback may hold the last reference to a large poll result, which
  // would take too long to free on the I/O thread.
  asio::post(limits.workers, [finished = std::move(next_piece)] {});
  co_return sent;
}

asio::awaitable<void> Session::reject(int status) {
  auto response = status_response(status);
  keep_alive = false;
  co_await send(std::move(response), false);
  co_await discard_unread_request();
}

// Discards the rest of the request. Closing a socket with unread data resets it, and the client may lose the response.
asio::awaitable<void> Session::discard_unread_request() {
  error_code ec;
  stream.socket().shutdown(tcp::socket::shutdown_send, ec);
  stream.expires_after(kDiscardTimeout);
  std::size_t dropped = 0;
  while (!ec && dropped < kMaxDiscardedRequestBytes) {
    dropped += stream.buffered().size();
    stream.consume(stream.buffered().size());
    ec = co_await stream.read();
  }
}

Error make_listen_error(const std::string& where, const error_code& ec) {
  if (ec == asio::error::address_in_use) {
    return {Errc::kNetwork, "cannot listen on " + where + ": address in use; set 'listen' to a different port"};
  }
  return {Errc::kNetwork, "cannot listen on " + where + ": " + ec.message() +
                              "; set 'listen' to a local IP address and a port that this user may bind"};
}

}  // namespace

ServerResponse text_response(int status, const std::string& line) {
  ServerResponse response;
  response.status = status;
  response.body = std::make_shared<const std::string>(line + "\n");
  return response;
}

std::string serialize_header(const ServerResponse& response, bool chunked) {
  beast::http::response<beast::http::empty_body> message;
  message.result(static_cast<unsigned>(response.status));
  if (response.allows_body()) {
    message.set(field::content_type, response.content_type);
    if (!response.next_piece) message.content_length(response.payload().size() + response.body_suffix.size());
    if (chunked) message.chunked(true);
    if (response.gzip_body) {
      message.set(field::content_encoding, "gzip");
      message.set(field::vary, "Accept-Encoding");
    }
  }
  for (const auto& [name, value] : response.headers) message.insert(name, value);
  std::ostringstream text;
  text << message.base();
  return text.str();
}

struct Server::State : std::enable_shared_from_this<Server::State> {
  State(const asio::any_io_executor& executor, Handler handler_in, ServerLimits limits_in)
      : acceptor(executor), tasks(executor), handler(std::move(handler_in)), limits(std::move(limits_in)) {}

  tcp::acceptor acceptor;
  async::Tasks tasks;
  Handler handler;
  ServerLimits limits;
  std::shared_ptr<AccessPolicy> policy = std::make_shared<AccessPolicy>();
  std::uint16_t port = 0;
  std::set<std::shared_ptr<Session>> sessions;
  std::size_t queued_requests = 0;
  bool stopping = false;

  error_code open(const tcp::endpoint& endpoint);
  void close_idle();
  void close_all();
  void close_longest_waiting();
  void abort_outdated_responses();
  bool reserve_response_memory(Session& session, const ServerResponse& response);
  asio::awaitable<ServerResponse> respond(Session* session, ServerRequest request);

  static asio::awaitable<void> accept_loop(std::shared_ptr<State> self);
  static asio::awaitable<void> serve(std::shared_ptr<State> self, std::shared_ptr<Session> session);
};

error_code Server::State::open(const tcp::endpoint& endpoint) {
  try {
    acceptor = tcp::acceptor(acceptor.get_executor(), endpoint, /*reuse_addr=*/true);
    port = acceptor.local_endpoint().port();
    return {};
  } catch (const boost::system::system_error& error) {
    return error.code();
  }
}

void Server::State::close_idle() {
  for (const auto& session : sessions) {
    if (session->close_on_stop) session->stream.close();
  }
}

void Server::State::close_all() {
  for (const auto& session : sessions) session->stream.close();
}

void Server::State::close_longest_waiting() {
  const auto oldest = std::ranges::min_element(sessions, {}, &Session::waiting_since);
  (*oldest)->stream.close();
  sessions.erase(oldest);
}

// If responses for more than two poll results are being sent, closes the connections that use the oldest result. Slow
// clients could otherwise keep any number of poll results in memory.
void Server::State::abort_outdated_responses() {
  std::set<std::int64_t> versions;
  for (const auto& session : sessions) versions.insert(session->data_version);
  versions.erase(0);
  if (versions.size() <= 2) return;
  for (const auto& session : sessions) {
    if (session->data_version != *versions.begin()) continue;
    session->data_version = 0;
    session->stream.close();
  }
}

// Counts `response` toward ServerLimits::unsent_bytes. Returns false if it does not fit.
bool Server::State::reserve_response_memory(Session& session, const ServerResponse& response) {
  const auto bytes = response.next_piece ? kStreamedResponseBytes : response.payload().size();
  if (bytes <= kMaxBytesPerWrite) return true;
  std::size_t others = 0;
  for (const auto& other : sessions) others += other->unsent_bytes;
  if (others > 0 && others + bytes > limits.unsent_bytes) return false;
  session.unsent_bytes = bytes;
  return true;
}

asio::awaitable<void> Server::State::accept_loop(std::shared_ptr<State> self) {
  bool warned = false;
  while (!self->stopping) {
    error_code ec;
    auto socket = co_await self->acceptor.async_accept(asio::redirect_error(asio::use_awaitable, ec));
    if (self->stopping) break;
    if (ec) {
      if (!warned) log::warning("http", "Failed to accept a connection; retrying error=\"" + ec.message() + "\"");
      warned = true;
      co_await async::sleep_for(kAcceptPause);
      continue;
    }
    if (self->sessions.size() >= self->limits.connections) self->close_longest_waiting();
    socket.set_option(tcp::no_delay(true), ec);
    ::setsockopt(socket.native_handle(), IPPROTO_TCP, TCP_NOTSENT_LOWAT, &kMaxUnsentSocketBytes,
                 sizeof kMaxUnsentSocketBytes);
    auto session = std::make_shared<Session>(std::move(socket), self->limits, self->policy);
    self->sessions.insert(session);
    self->tasks.spawn("http session", serve(self, std::move(session)));
  }
}

asio::awaitable<void> Server::State::serve(std::shared_ptr<State> self, std::shared_ptr<Session> session) {
  bool usable = co_await session->handshake();
  while (usable) {
    auto request = co_await session->read_request();
    if (!request) break;
    const bool header_only = request->method == "HEAD";
    session->waiting_since = steady_clock::time_point::max();
    auto response = co_await self->respond(session.get(), std::move(*request));
    session->data_version = response.data_version;
    self->abort_outdated_responses();
    const auto must_close = [&] { return self->stopping || session->policy != self->policy; };
    if (must_close()) session->keep_alive = false;
    const bool sent = co_await session->send(std::move(response), header_only);
    session->unsent_bytes = 0;
    session->data_version = 0;
    usable = sent && session->keep_alive && !must_close();
  }
  session->stream.close();
  self->sessions.erase(session);
}

asio::awaitable<ServerResponse> Server::State::respond(Session* session, ServerRequest request) {
  const auto current = policy;  // Keeps the policy alive if it is replaced during the password check.
  // Ignore the error if the client has already disconnected, because no response can reach it anyway.
  error_code disconnected;
  const auto client = session->stream.socket().remote_endpoint(disconnected).address();
  const int admission = co_await current->check_access(request.authorization, client);
  if (admission != 200) co_return denied_response(admission);
  request.is_authenticated = current->requires_password() || session->has_verified_certificate;
  if (!handler) co_return text_response(503, "Server is shutting down.");
  ServerResponse response;
  bool queued = false;
  try {
    response = handler(request);
    if (response.await_response) {
      const auto wait = std::move(response.await_response);
      response = co_await wait();
    }
    if (response.make_response) {
      if (queued_requests >= limits.queued_requests) co_return busy_response();
      queued = true;
      ++queued_requests;
      const std::function<void()> make = [&] { response = std::exchange(response.make_response, nullptr)(); };
      co_await async::offload(limits.workers, make);
      if (!reserve_response_memory(*session, response)) response = busy_response();
    }
  } catch (...) {
    response = internal_error(request);
  }
  if (queued) --queued_requests;
  co_return response;
}

// NOLINTNEXTLINE(performance-unnecessary-value-param): Asio passes executors by value
Result<std::unique_ptr<Server>> Server::listen(asio::any_io_executor executor, std::string address, std::uint16_t port,
                                               Handler handler, ServerLimits limits) {
  error_code ec;
  const auto ip = asio::ip::make_address(address, ec);
  if (ec)
    return Error{Errc::kConfig, "cannot listen on '" + address + "': 'listen' needs an IP address, not a host name"};
  if (!limits.workers) limits.workers = executor;
  auto state = std::make_shared<State>(executor, std::move(handler), limits);
  const auto where = urls::Origin(false, address, port).authority();
  ec = state->open(tcp::endpoint(ip, port));
  if (ec) return make_listen_error(where, ec);
  state->tasks.spawn("http accept on " + where, State::accept_loop(state));
  return std::unique_ptr<Server>(new Server(std::move(state)));
}

Server::Server(std::shared_ptr<State> state) : state_(std::move(state)) {}

Server::~Server() {
  // Connections can outlive the Server, so stop them from calling a request handler whose captures may be destroyed.
  state_->handler = nullptr;
  stop();
  state_->close_all();
}

std::uint16_t Server::port() const { return state_->port; }
std::size_t Server::connections() const { return state_->sessions.size(); }

void Server::set_policy(std::shared_ptr<AccessPolicy> policy) {
  if (policy == state_->policy) return;
  state_->policy = std::move(policy);
  state_->close_idle();
}

void Server::stop() {
  state_->stopping = true;
  error_code ec;
  state_->acceptor.close(ec);
  state_->close_idle();
}

asio::awaitable<void> Server::wait_until_drained(Duration deadline) {
  const auto state = state_;
  if (co_await state->tasks.wait_for_all(deadline)) co_return;
  state->close_all();
  co_await state->tasks.wait_for_all(kClosedConnectionsTimeout);
}

}  // namespace tidemark::http
