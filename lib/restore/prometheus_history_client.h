#pragma once
// Prometheus, asked what was exported of a cluster's cursors: the past of those that this daemon does not know. With
// credentials and authorities of its own, so that no secret of a cluster goes there. io thread only.

#include <boost/asio/awaitable.hpp>
#include <chrono>
#include <memory>
#include <optional>
#include <string>

#include "base/result.h"
#include "base/time.h"
#include "history/cursor/exported.h"
#include "http/client/client.h"
#include "http/client/credentials.h"
#include "http/url.h"

namespace tidemark::restore {

struct ExportOptions {
  http::Url base;  // "/api/v1/query" comes behind its path
  http::Credentials credentials;
  http::TlsOptions tls;
  Duration lookback{0};
  Duration timeout{0};  // for all questions together
};

class PrometheusHistoryClient {
 public:
  // kConfig when a TLS file cannot be used.
  static Result<std::unique_ptr<PrometheusHistoryClient>> create(boost::asio::any_io_executor io,
                                                                 ExportOptions options);

  struct Response {
    history::ExportedCursors exported;
    std::optional<Error> problem;  // why what is older is missing, or some of it
  };

  // What was exported lately, and the last words of exporters that ended before, as far as the lookback goes. Errors
  // name the URL. `cluster`: the label `pulsar_cluster`.
  boost::asio::awaitable<Result<Response>> fetch(std::string cluster, TimeMs now);

  // Ends a running question soon.
  void stop() { client_->close(); }

 private:
  PrometheusHistoryClient(ExportOptions options, std::unique_ptr<http::Client> client);

  // What is asked within one time-out.
  struct Task {
    std::string cluster;
    TimeMs now = 0;
    std::chrono::steady_clock::time_point end;
  };
  std::string url() const { return options_.base.origin.url() + path_; }
  // As Prometheus would have answered at `until` or `moment`; 0 = now.
  boost::asio::awaitable<Result<Response>> ask_until(const Task& task, TimeMs until);
  boost::asio::awaitable<Result<void>> ask_earlier(const Task& task, TimeMs until, history::ExportedCursors& exported);
  boost::asio::awaitable<Result<history::ExportedCursors>> ask_at(const Task& task, TimeMs moment);
  boost::asio::awaitable<Result<std::string>> put(std::string query, TimeMs moment, const Task& task);

  ExportOptions options_;
  std::string path_;
  std::unique_ptr<http::Client> client_;
  TimeMs failed_ms_ = 0;  // the first question of those that got no answer; 0 = none
};

}  // namespace tidemark::restore
