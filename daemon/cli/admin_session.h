#pragma once

#include <boost/asio/io_context.hpp>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "base/result.h"
#include "cleanup/admin_api.h"
#include "collect/dispatcher.h"
#include "collect/fetch.h"
#include "http/client/client.h"
#include "settings/settings.h"

namespace tidemark::daemon {

// Sends blocking requests to the cluster's URL, with the same client, credentials and redirect rules as a scan. The URL
// may be a broker, a load balancer or a proxy. Not thread-safe.
class AdminSession final : public cleanup::AdminApi {
 public:
  // Returns kConfig if the URL or a TLS file is invalid. Sends no request.
  static Result<std::unique_ptr<AdminSession>> create(const settings::Settings& settings,
                                                      const settings::Cluster& cluster);

  cleanup::Reply get(const std::string& path) override { return send(http::Method::kGet, path); }
  std::string broker_metric(const std::string& broker, std::string_view name) override;
  cleanup::Reply send(http::Method method, const std::string& path);
  // Runs the lookups concurrently, and shows their progress if stderr is a terminal.
  void run_lookups(std::vector<cleanup::Lookup> lookups);

  // Returns the "host:port" of each URL in clusters[].bookies.urls.
  std::vector<std::string> configured_bookies() const;
  // Returns the URL, without a path, of the bookie `name` ("host:port").
  std::string bookie_url(const std::string& name) const;
  // Send a request to the bookie `name` ("host:port"), without credentials or a TLS client certificate. They follow no
  // redirect.
  cleanup::Reply get_from_bookie(const std::string& name, const std::string& path);
  cleanup::Reply put_to_bookie(const std::string& name, const std::string& path, const std::string& json);

  std::string url() const { return seed_.url(); }
  std::string authority() const { return seed_.authority(); }

 private:
  template <class T>
  T run(boost::asio::awaitable<T> work);
  void read_broker_list();
  boost::asio::awaitable<cleanup::Reply> fetch(http::Method method, std::string path);
  cleanup::Reply send_once(http::Method method, const std::string& path);
  cleanup::Reply send_to_bookie(const std::string& name, const std::string& path, http::GetOptions options);

  boost::asio::io_context io_{1};
  bool has_broker_list_ = false;
  std::set<std::string> without_metrics_;  // brokers that failed once; each further attempt could take a timeout
  urls::Origin seed_;
  std::unique_ptr<http::Client> client_;
  std::optional<collect::Fetcher> fetcher_;
  std::unique_ptr<http::Client> bookie_client_;
  std::map<std::string, urls::Origin> bookies_;
  Duration request_timeout_{0};
  collect::PaceLimits pace_limits_;
};

}  // namespace tidemark::daemon
