#pragma once

#include <boost/asio/any_io_executor.hpp>
#include <boost/asio/awaitable.hpp>
#include <functional>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "base/result.h"
#include "base/url.h"
#include "http/client/client.h"
#include "http/spawn.h"
#include "poller/collect/limits.h"

namespace tidemark::collect {

// The addresses that brokers have besides their IDs. A broker redirects to the owner's advertised listener, whose host
// and port can differ from the owner's ID. See "Redirects" in SECURITY.md. I/O thread only.
class Listeners {
 public:
  // Sends one GET request with a timeout, and follows no redirect.
  using Get = std::function<boost::asio::awaitable<Result<http::Response>>(urls::Origin server, std::string path)>;

  // `configured` is clusters[].broker_hosts.
  Listeners(const boost::asio::any_io_executor& executor, std::vector<urls::HostPattern> configured, Get get)
      : configured_(std::move(configured)), get_(std::move(get)), lookups_(executor) {}

  // Sets the cluster's name and broker IDs. A change discards what was looked up, because an address can be reused.
  void set_brokers(std::string cluster, std::vector<std::string> ids);

  // True if a request may be redirected to `origin`. Credentials go only to an address that the user configured, or
  // that a broker lists in its own configuration.
  bool allows(const urls::Origin& origin, bool has_credentials) const;

  // Reads the advertised listeners of `brokers`, which must be known servers of the cluster. Without credentials, also
  // asks `redirecting` for the address of each broker ID. A server is asked at most twice a minute.
  boost::asio::awaitable<void> look_up(std::vector<urls::Origin> brokers, urls::Origin redirecting,
                                       bool has_credentials);

 private:
  boost::asio::awaitable<void> read_configuration(urls::Origin broker);
  boost::asio::awaitable<void> read_redirects(urls::Origin server);

  std::vector<urls::HostPattern> configured_;
  Get get_;
  async::Tasks lookups_;
  std::string cluster_;
  std::vector<std::string> ids_;
  std::vector<urls::HostPattern> advertised_;  // from the brokers' configurations
  std::vector<urls::HostPattern> redirected_;  // from redirects, which a misconfigured proxy can also send
  // When each server may be asked again.
  std::map<urls::Origin, Instant> next_configuration_;
  std::map<urls::Origin, Instant> next_redirects_;
};

}  // namespace tidemark::collect
