#pragma once

#include <boost/asio/awaitable.hpp>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "base/result.h"
#include "base/url.h"
#include "config/settings.h"
#include "http/client/client.h"
#include "http/client/credentials.h"
#include "http/spawn.h"
#include "poller/collect/broker_directory.h"
#include "poller/collect/listeners.h"
#include "poller/collect/transport.h"
#include "poller/inventory/schedule/request.h"

namespace tidemark::collect {

// Returns the first line of the reason in a Pulsar error response, truncated to 300 bytes and escaped. Returns an empty
// string for any other body, such as an HTML page. Thread-safe.
std::string extract_error_reason(const http::Head& head);

// The HTTP transport to brokers and bookies. Only brokers receive credentials. I/O thread only.
//
// This class enforces the redirect policy of tidemark and tidemark-cleanup; see SECURITY.md. A redirect from HTTPS to
// HTTP is never followed. If the broker list is readable, the target must be a listed broker or one of its Listeners.
// Otherwise the target must have the same path as the request.
class Fetcher final : public Transport {
 public:
  // `client` must outlive the fetcher. `seed` is the configured URL, and `broker_hosts` is clusters[].broker_hosts.
  // `bookies` maps "host:port" to configured URLs.
  Fetcher(const boost::asio::any_io_executor& executor, http::Client& client, http::Credentials credentials,
          urls::ClusterUrl seed, std::vector<urls::HostPattern> broker_hosts,
          std::map<std::string, urls::Origin> bookies, config::Poll options);

  // Sets the broker IDs of the Pulsar cluster and discovers their TLS ports through `client`. Calls must not overlap.
  boost::asio::awaitable<void> update_brokers(AdminClient* client, std::string cluster,
                                              std::vector<std::string> brokers);

  // Sets whether requests go to the configured URL instead of each topic's owner. `has_broker_list` is true if the IDs
  // passed to update_brokers() came from the cluster's broker list.
  void route_through_configured_url(bool enabled, bool has_broker_list) {
    uses_configured_url_ = enabled;
    allows_unlisted_brokers_ = enabled && !has_broker_list;
  }

  // Replaces the credentials for the brokers. No request may be in progress.
  void set_credentials(http::Credentials credentials) { credentials_ = std::move(credentials); }

  urls::Origin origin_of(const inventory::Request& request) const override;
  // The request's URL for use in messages. The query is omitted because it could contain secrets.
  std::string url_for_messages(const inventory::Request& request) const;

  // Returns the error for an unexpected HTTP status, with the server's reason. For 401 and 403 from a broker, it gives
  // the cause and the fix.
  Error status_error(const inventory::Request& request, const http::Head& head,
                     http::Method method = http::Method::kGet) const;

  // Cancels all sleeps, and a request for an OAuth2 token. Close the client to cancel all other requests.
  void stop() {
    credentials_.close();
    timers_.close();
  }

  // Sends the request once. A response with any HTTP status counts as a success. Fails on transport errors, unreadable
  // credentials and rejected redirects. A GET for the configured URL tries its hosts until one accepts a connection.
  boost::asio::awaitable<Attempt> send(inventory::Request request, AttemptOptions options,
                                       http::BodySink sink) override;
  bool allows_redirect(const inventory::Request& request, const urls::Origin& target) const override {
    return check_redirect(request, origin_of(request), urls::Url(target, request.path)).has_value();
  }
  std::optional<std::size_t> broker_count_behind_url() const override {
    return uses_configured_url_ ? std::optional(brokers_.size()) : std::nullopt;
  }
  Instant now() const override { return steady_now(); }
  boost::asio::awaitable<bool> sleep_for(Duration length) override { return timers_.sleep_for(length); }

 private:
  bool has_credentials() const;
  // True if the broker list or a listener accounts for a redirect to `target`.
  bool may_be_broker(const urls::Origin& target) const;
  Result<void> check_redirect(const inventory::Request& request, const urls::Origin& from,
                              const urls::Url& target) const;
  boost::asio::awaitable<Result<urls::Url>> redirect_target(inventory::Request request, http::Method method,
                                                            urls::Origin from, std::string location);
  boost::asio::awaitable<Attempt> send_and_follow_redirects(inventory::Request request, AttemptOptions options,
                                                            http::BodySink sink);
  boost::asio::awaitable<Result<http::Response>> get_for_listeners(urls::Origin server, std::string path);
  // Moves on to the URL's next host if the outcome of a request to `server` shows that the current host is down.
  void update_url_hosts(const inventory::Request& request, const AttemptOptions& options, const urls::Origin& server,
                        const Result<http::Head>& head, bool connect_failed);
  boost::asio::awaitable<Result<http::GetOptions>> make_http_options(inventory::Request request);

  http::Client& client_;
  http::Credentials credentials_;
  BrokerDirectory brokers_;
  Listeners listeners_;
  std::map<std::string, urls::Origin> bookies_;
  config::Poll options_;
  bool uses_configured_url_ = false;
  // Whether redirects to unknown brokers may be followed, because the broker list is unavailable.
  bool allows_unlisted_brokers_ = false;
  async::Timers timers_;
};

}  // namespace tidemark::collect
