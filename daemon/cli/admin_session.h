#pragma once

#include <boost/asio/io_context.hpp>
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
#include "daemon/cli/suspension_counter.h"
#include "http/client/client.h"
#include "poller/collect/dispatcher.h"
#include "poller/collect/fetch.h"

namespace tidemark::daemon {

// Sends blocking requests to the cluster's URL, with the same client, credentials and redirect rules as a scan. The URL
// may be a broker, a load balancer or a proxy. Not thread-safe.
class AdminSession final : public cleanup::BookieApi {
 public:
  // Returns kConfig if the URL or a TLS file is invalid. Sends no request.
  static Result<std::unique_ptr<AdminSession>> create(const config::Settings& settings, const config::Cluster& cluster);

  // Counts the requests that were delayed or must be repeated. When it rises, the cleanup repeats its safety checks.
  std::int64_t delayed_request_count() const override { return delayed_request_count_; }
  std::int64_t suspension_count() override { return suspensions_.count(time_asleep()); }
  // Returns a function that sends asynchronous GET requests to the cluster.
  cleanup::Get async_get() override;
  void wait_for_completion(boost::asio::awaitable<void> work) override;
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
  boost::asio::awaitable<void> read_broker_list();
  // Sends a GET request to the cluster's URL and returns the response body.
  boost::asio::awaitable<std::string> read_body(std::string path);
  // Sends one request. All requests of a job, such as one topic's lookups, share `*status`. If the client postpones a
  // request, `*status` becomes kPostponed and the job's remaining requests are not sent.
  boost::asio::awaitable<cleanup::Reply> fetch(http::Method method, std::string path, collect::QueueId queue,
                                               collect::JobStatus* status, std::string json = "");
  boost::asio::awaitable<cleanup::Reply> fetch_from_any_broker(http::Method method, std::string path,
                                                               std::string json = "");
  boost::asio::awaitable<collect::JobStatus> run_lookup(const cleanup::Lookup* lookup, collect::QueueId queue,
                                                        std::map<std::string, Error>* errors);
  boost::asio::awaitable<cleanup::Reply> send_to_bookie(std::string name, std::string path, http::GetOptions options);

  boost::asio::io_context io_{1};
  bool has_broker_list_ = false;
  std::int64_t delayed_request_count_ = 0;
  SuspensionCounter suspensions_{time_asleep()};
  std::function<bool()> may_send_delete_;          // set during send_delete()
  std::set<std::string> brokers_without_metrics_;  // brokers whose /metrics this client cannot access
  std::string last_redirected_delete_path_;        // the path of the last DELETE whose redirect was rejected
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
