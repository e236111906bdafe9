#pragma once

#include <chrono>
#include <cstddef>
#include <map>
#include <optional>
#include <string>

#include "base/url.h"
#include "poller/collect/limits.h"
#include "poller/collect/transport.h"
#include "poller/inventory/schedule/request.h"

namespace tidemark::collect {

// Remembers the broker to which a request about a topic was redirected, so that the topic's next requests can skip the
// redirect. Reads no clock. Not thread-safe.
class TopicOwners {
 public:
  // The requests about one topic follow each other closely, so few entries are enough for any cluster.
  static constexpr std::size_t kMaxTopics = 4096;
  // Counts from the owner's last response. It is short, because another host can take over the owner's address.
  static constexpr Duration kLifetime = std::chrono::minutes{1};

  // Returns the remembered owner of the request's topic, unless the request does not go to an owner.
  std::optional<urls::Origin> find(const inventory::Request& request, Instant now) const;
  // Remembers the server that has answered `attempt`, unless it is the host of the configured URL, `url_host`. Forgets
  // the topic's owner if the attempt has failed.
  void update(const inventory::Request& request, const urls::Origin& url_host, const Attempt& attempt, Instant now);

 private:
  struct Owner {
    urls::Origin origin;
    Instant expires;
  };

  std::map<std::string, Owner> by_topic_;
};

}  // namespace tidemark::collect
