#pragma once

#include <boost/asio/awaitable.hpp>
#include <cstddef>
#include <functional>
#include <optional>
#include <string>

#include "base/result.h"
#include "base/url.h"
#include "http/client/client.h"
#include "poller/collect/limits.h"
#include "poller/inventory/schedule/request.h"

namespace tidemark::collect {

struct AttemptOptions {
  urls::Origin server;
  http::Method method = http::Method::kGet;
  std::optional<Duration> timeout = {};  // shortens the configured time to wait for a response
  bool new_connection = false;           // do not reuse a connection, so that a load balancer can pick another server
  bool follows_redirects = true;
  // If the request is for the configured URL, lets the transport replace `server` with the URL's current host.
  bool may_change_host = false;
  // Called with the target of a redirect. If that server is known to be down, returns its last error, and the redirect
  // is not followed. Otherwise returns an empty string.
  std::function<std::string(const urls::Origin&)> ejection_reason = {};
  std::string json = {};                // the body of a PUT request
  std::function<bool()> may_send = {};  // see http::GetOptions
};

// The result of sending a request once and following its redirects.
struct Attempt {
  int status() const { return head ? head->status : 0; }
  bool timed_out() const { return !head && head.error().code() == Errc::kTimeout; }
  // True if a redirect was not completed, because its target is unreachable or known to be down. Head::reason has the
  // cause.
  bool ended_at_redirect() const { return status() / 100 == 3; }
  // True if the request ended at a host of the configured URL that another host can replace.
  bool ended_at_replaceable_host() const { return url_host && url_host == server; }
  // True for the statuses with which a proxy reports that it cannot reach a broker.
  bool has_gateway_error() const { return status() == 502 || status() == 503 || status() == 504; }
  // For a request that reads a message: true if the broker cannot turn that message into a valid HTTP response.
  bool failed_on_message_format() const {
    // Brokers copy a message's key and properties into headers, without escaping them.
    if (!head) return head.error().code() == Errc::kBadHeader;
    if (head->status != 500) return false;
    // Brokers try to decompress a single chunk of a message. Older ones also try that with an encrypted payload.
    if (head->reason.find("org.apache.pulsar.common.compression.") != std::string::npos) return true;
    // If the headers exceed 8 KiB, Jetty 9 drops all of them, even Date, and sends no body.
    return head->server.starts_with("Jetty") && !head->date && head->body_bytes == 0;
  }

  // The response's status and headers, or the error that prevented a response.
  Result<http::Head> head = Error{};
  std::optional<urls::Origin> server = {};  // the last server contacted, after redirects; empty if nothing was sent
  bool connect_failed = false;              // `server` accepted no connection
  bool was_refused = false;                 // its host has rejected the connection
  bool has_changed_path = false;            // a redirect has led to another path
  // If the request was for a URL with several hosts: the host that got it, and the number of other hosts.
  std::optional<urls::Origin> url_host = {};
  std::size_t other_url_hosts = 0;
  Instant sent = {};  // when the request was sent; AdminClient sets this and `took`
  Duration took{0};
};

// The network and the clock of an AdminClient. Tests replace both. I/O thread only.
class Transport {
 public:
  virtual ~Transport() = default;

  // The server to which the request is sent first.
  virtual urls::Origin origin_of(const inventory::Request& request) const = 0;
  // Sends the request once, and passes the body of a 2xx response to `sink` as it arrives.
  virtual boost::asio::awaitable<Attempt> send(inventory::Request request, AttemptOptions options,
                                               http::BodySink sink) = 0;
  // Whether the transport would now follow a redirect of the request to the same path on `target`.
  virtual bool allows_redirect(const inventory::Request& request, const urls::Origin& target) const = 0;
  // Returns the number of known brokers if all requests go through the configured URL, such as a load balancer. Returns
  // nullopt if requests go directly to each broker.
  virtual std::optional<std::size_t> broker_count_behind_url() const = 0;

  virtual Instant now() const = 0;
  // Waits for `length`. Returns false immediately if the program is stopping.
  virtual boost::asio::awaitable<bool> sleep_for(Duration length) = 0;
};

}  // namespace tidemark::collect
