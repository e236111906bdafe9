#pragma once

#include <boost/asio/io_context.hpp>
#include <cstddef>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "base/result.h"
#include "cleanup/bookies/bookie_api.h"
#include "cleanup/guard.h"
#include "config/settings.h"
#include "daemon/cli/request_slots.h"
#include "daemon/cli/suspension_counter.h"
#include "http/client/client.h"
#include "http/spawn.h"
#include "poller/collect/dispatcher.h"
#include "poller/collect/fetch.h"

namespace tidemark::daemon {

// Sends blocking requests to the cluster's URL, with the same client, credentials and redirect rules as a scan. The URL
// may be a broker, a load balancer or a proxy. The tasks of its scheduler can share it.
class AdminSession final : public cleanup::BookieApi {
 public:
  // Returns kConfig if the URL or a TLS file is invalid. Sends no request.
  static Result<std::unique_ptr<AdminSession>> create(const config::Settings& settings, const config::Cluster& cluster);

  // Counts the requests that were delayed or must be repeated. When it rises, the cleanup repeats its safety checks.
  std::int64_t delayed_request_count(std::string_view topic) const override;
  std::size_t request_limit() override;
  std::int64_t suspension_count() override { return suspensions_.count(time_asleep()); }
  // Returns a function that sends asynchronous GET requests to the cluster.
  cleanup::Get async_get() override;
  cleanup::Reply get_optional(const std::string& path) override;
  cleanup::Scheduler& scheduler() override { return scheduler_; }
  // Returns the lines of the broker's /metrics that start with `name`.
  Result<std::string> broker_metric(const std::string& broker, std::string_view name) override;
  // See cleanup::WriteAccess::send_delete.
  cleanup::Reply send_delete(cleanup::Permit permit, const std::string& path, std::function<bool()> may_send);
  // Sends a PUT request with a JSON body to the cluster, once.
  cleanup::Reply send_put(const std::string& path, const std::string& json);
  // Deletes a namespace property, once. That needs no Permit, because it removes no data.
  cleanup::Reply delete_property(const std::string& path);
  // Concurrently sends the requests that check whether a plan's subscriptions are safe to remove. Shows the progress if
  // stderr is a terminal. Returns the errors, keyed by topic or namespace.
  std::map<std::string, Error> run_lookups(const std::vector<cleanup::Lookup>& lookups);

  std::vector<std::string> configured_bookies() const override;
  // Returns the URL, without a path, of the bookie `name` ("host:port").
  std::string bookie_url(const std::string& name) const;
  boost::asio::awaitable<cleanup::Reply> get_from_bookie(std::string name, std::string path) override;
  cleanup::Reply put_to_bookie(cleanup::Permit permit, const std::string& name, const std::string& path,
                               const std::string& json) override;

  std::string url() const override { return configured_url_.url(); }
  const std::string& identity() const { return identity_; }  // See Connection::identity().

 private:
  // What some requests need beside their path.
  struct Extras {
    std::string json = {};
    std::function<bool()> may_send = {};
    bool is_optional = false;
  };

  void count_delay(std::string_view topic);
  boost::asio::awaitable<void> read_broker_list();
  // Reads the broker list, unless such a read has started since `time`.
  boost::asio::awaitable<void> refresh_broker_list(std::chrono::steady_clock::time_point time);
  // Sends a GET request to the cluster's URL and returns the response body.
  boost::asio::awaitable<std::string> read_body(std::string path);
  // Sends one request. All requests of a job, such as one topic's lookups, share `*status`. If the client postpones a
  // request, `*status` becomes kPostponed and the job's remaining requests are not sent.
  boost::asio::awaitable<cleanup::Reply> fetch(http::Method method, std::string path, collect::QueueId queue,
                                               collect::JobStatus* status, const Extras* extras = nullptr);
  boost::asio::awaitable<cleanup::Reply> fetch_from_any_broker(http::Method method, std::string path,
                                                               const Extras* extras = nullptr);
  boost::asio::awaitable<cleanup::Reply> get_in_turn(std::string path, const Extras* extras = nullptr);
  boost::asio::awaitable<collect::JobStatus> run_lookup(const cleanup::Lookup* lookup, collect::QueueId queue,
                                                        std::map<std::string, Error>* errors);
  boost::asio::awaitable<cleanup::Reply> send_to_bookie(std::string name, std::string path, http::GetOptions options);

  boost::asio::io_context io_{1};
  cleanup::Scheduler scheduler_{io_};
  RequestSlots slots_{[this] { return request_limit(); }};
  collect::Instant throttled_until_;
  bool has_broker_list_ = false;
  async::Gate broker_list_read_;  // closed during refresh_broker_list()
  std::chrono::steady_clock::time_point broker_list_requested_;
  // By topic, without its domain and partition. The empty name counts the requests that are about no topic.
  std::map<std::string, std::int64_t, std::less<>> delayed_requests_;
  SuspensionCounter suspensions_{time_asleep()};
  std::set<std::string> brokers_without_metrics_;  // brokers whose /metrics this client cannot access
  std::set<std::string> redirected_delete_paths_;  // of the DELETEs whose redirect was rejected
  urls::ClusterUrl configured_url_;
  std::string identity_;
  std::unique_ptr<http::Client> client_;
  std::optional<collect::Fetcher> fetcher_;
  collect::Observer no_op_observer_;
  std::optional<collect::AdminClient> admin_client_;
  std::unique_ptr<http::Client> bookie_client_;
  std::map<std::string, urls::Origin> bookies_;
  Duration request_timeout_{0};
};

}  // namespace tidemark::daemon
