#pragma once

#include <boost/asio/awaitable.hpp>
#include <boost/asio/io_context.hpp>
#include <cstddef>
#include <memory>
#include <string>
#include <string_view>

#include "base/result.h"
#include "base/url.h"
#include "config/settings.h"
#include "history/state/state_stream.h"
#include "http/client/client.h"
#include "http/client/credentials.h"
#include "poller/inventory/filter.h"

namespace tidemark::daemon {

inline constexpr std::string_view kLargeHistoryAdvice =
    "raise memory.max_bytes, or select fewer topics with --tenant or --namespace";

// Requests /api/v1/state from daemons, and blocks until they answer. It follows no redirect. Not thread-safe.
//
// The errors name the URL. They are kMalformed or kTooLarge for an answer that must not be used, kNetwork if nothing
// listens, and have another code if the daemon is unavailable.
class DaemonClient {
 public:
  // Sends the credentials in `access` to every URL that it is asked for. Returns kConfig if a TLS file is invalid.
  // `max_summary_bytes` limits the memory for the result of read_summary().
  static Result<std::unique_ptr<DaemonClient>> create(const config::DaemonAccess& access,
                                                      std::size_t max_summary_bytes);

  // Returns the state of the daemon's cluster number `position`, without topics and time series.
  Result<history::StateSnapshot> read_summary(const std::string& url, std::size_t position);
  // Requests the topics in `places`, and returns those that are `wanted`; see history::read_state_stream(). They may
  // take `max_bytes` of memory, and the compressed answer half as much again.
  Result<history::StateSnapshot> read_history(const std::string& url, std::size_t position,
                                              const inventory::Filter& places, const history::TopicFilter& wanted,
                                              std::size_t max_bytes);

 private:
  Result<history::StateSnapshot> read(const std::string& url, const std::string& query, http::GetOptions options,
                                      const history::TopicFilter& wanted, std::size_t max_bytes);
  Result<http::Response> get_blocking(const urls::Url& url, const http::GetOptions& options);
  boost::asio::awaitable<void> get(urls::Url url, http::GetOptions options, Result<http::Response>* response);

  boost::asio::io_context io_{1};
  std::unique_ptr<http::Client> client_;
  http::Credentials credentials_;
  std::size_t max_summary_bytes_ = 0;
};

}  // namespace tidemark::daemon
