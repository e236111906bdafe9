#pragma once

#include <boost/asio/awaitable.hpp>
#include <map>
#include <random>
#include <string>
#include <vector>

#include "base/result.h"
#include "base/url.h"
#include "collect/broker_directory.h"
#include "http/client/client.h"
#include "http/client/credentials.h"
#include "inventory/schedule/request.h"
#include "settings/settings.h"

namespace tidemark::collect {

// Returns the first line of the explanation in a Pulsar error response, escaped and at most 300 bytes long before that.
// Returns an empty string for any other body, such as an HTML page. Thread-safe.
std::string reason_of(const http::Head& head);

// Sends requests to brokers and bookies. Only brokers receive credentials. I/O thread only.
//
// This is the redirect policy of both programs; see SECURITY.md. A redirect is never followed from HTTPS to HTTP. If
// the broker list is readable, it is followed only to a listed broker. Otherwise it must keep the path.
class Fetcher {
 public:
  // `client` must outlive the fetcher. `seed` is the configured URL. `bookies` maps "host:port" to configured URLs.
  Fetcher(http::Client& client, http::Credentials credentials, urls::Origin seed,
          std::map<std::string, urls::Origin> bookies, settings::Poll options);

  // Sets the broker IDs of the Pulsar cluster and discovers their TLS ports if needed. Calls must not overlap.
  boost::asio::awaitable<void> update_brokers(std::string cluster, std::vector<std::string> brokers);

  // Enable this if requests go to the configured URL instead of a topic's owner. `has_broker_list` is whether
  // update_brokers() got the cluster's own list. If the owner that a redirect names is unreachable, the request is
  // repeated at the original URL until a load balancer selects the owner. If that fails too, the result is HTTP 307
  // with the connection error in Head::reason.
  void route_through_seed(bool enabled, bool has_broker_list) {
    through_seed_ = enabled;
    unlisted_owners_ = enabled && !has_broker_list;
  }
  // Whether an attempt to connect to the request's server has just failed.
  bool is_unreachable(const inventory::Request& request) const {
    return !unreachable_.reason(origin_of(request)).empty();
  }
  // Whether the request's broker failed the liveness check that follows a timeout. This lasts until the next
  // update_brokers(), or for up to five polls if its stats time out too. The configured URL is never hung.
  bool is_hung(const inventory::Request& request) const { return hung_.contains(origin_of(request)); }

  // The server to which the request is sent first.
  urls::Origin origin_of(const inventory::Request& request) const;
  // The request's URL for use in messages. The query is omitted because it could contain secrets.
  std::string url_of(const inventory::Request& request) const;

  // Returns the error for an unexpected HTTP status, with the server's reason. For 401 and 403 from a broker, it gives
  // the cause and the fix.
  Error status_error(const inventory::Request& request, const http::Head& head,
                     http::Method method = http::Method::kGet) const;

  // Cancels a request for an OAuth2 token. Close the client to cancel all other requests.
  void stop() { credentials_.close(); }

  // Sends the request, and passes the body of a 2xx response to `sink` as it arrives. Any HTTP status is a success.
  // Fails on transport errors, unreadable credentials and rejected redirects. A redirect to a hung broker is not
  // followed. The result is then HTTP 307, with the cause in Head::reason.
  boost::asio::awaitable<Result<http::Head>> stream(inventory::Request request, http::BodySink sink,
                                                    http::Method method = http::Method::kGet);

 private:
  boost::asio::awaitable<Result<http::Head>> follow_redirects(inventory::Request request, http::GetOptions options,
                                                              http::BodySink sink);
  boost::asio::awaitable<Result<http::Head>> send_to_owner(inventory::Request request, http::GetOptions options,
                                                           http::BodySink sink);
  Result<urls::Url> redirect_target(const inventory::Request& request, const urls::Origin& from,
                                    const std::string& location) const;
  boost::asio::awaitable<Result<http::GetOptions>> options_for(inventory::Request request);
  boost::asio::awaitable<void> check_liveness(urls::Origin broker, std::string authorization);

  http::Client& client_;
  http::Credentials credentials_;
  BrokerDirectory brokers_;
  std::map<std::string, urls::Origin> bookies_;
  settings::Poll options_;
  bool through_seed_ = false;
  bool unlisted_owners_ = false;
  UnreachableBrokers unreachable_;  // brokers that accept no connection at their advertised address
  // Unreachable brokers that the load balancer behind the configured URL never selected, even after many retries.
  UnreachableBrokers not_selected_;
  std::map<urls::Origin, int> hung_;  // see is_hung(); the value counts consecutive timeouts of the stats
  std::minstd_rand random_;
};

}  // namespace tidemark::collect
