#pragma once
// Receives request events from the poller, for self metrics, recordings and progress output. All methods are called on
// the I/O thread.

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "base/result.h"
#include "base/time.h"
#include "model/exchange.h"
#include "pulsar/paths.h"

namespace tidemark::collect {

class Observer {
 public:
  virtual ~Observer() = default;

  // Called before and after every request. `name` is the "host:port" of the broker or bookie.
  virtual void on_request_start(pulsar::Endpoint, const std::string& /*name*/) {}
  virtual void on_request_end(pulsar::Endpoint, const std::string& /*name*/) {}

  // Each request ends with either an HTTP response or a transport error.
  virtual void on_response(pulsar::Endpoint, int /*status*/, Duration /*took*/) {}
  virtual void on_failure(pulsar::Endpoint, const Error&, Duration /*took*/) {}
  // Called when the poller reports a request to the server `name` as failed, after any retries.
  virtual void on_final_error(pulsar::Endpoint, const std::string& /*name*/, const Error&) {}
  // Called when a response, or `count` topics within it, could not be decoded.
  virtual void on_decode_error(pulsar::Endpoint, const Error&, std::int64_t /*count*/) {}

  // These callbacks receive raw responses so that they can be recorded for replay. Broker stats arrive topic by topic,
  // all other responses through on_exchange().
  virtual void on_exchange(const model::Exchange&) {}
  virtual void on_broker_stats_start(const model::Exchange&) {}
  virtual void on_broker_stats_topic(std::span<const std::string> /*path*/, std::string_view /*object*/) {}
  virtual void on_broker_stats_end() {}
  // Returns true if this observer records responses. The poller then also passes topic list responses to on_exchange(),
  // and reads broker stats from one broker at a time.
  virtual bool is_recording() const { return false; }

  // Called when a one-time scan begins to wait, for at most `limit`, for the first stats of a broker that has just
  // started.
  virtual void on_waiting_for_stats(const std::string& /*broker*/, Duration /*limit*/) {}

  // Reports that a queue of per-topic requests completed `completed` more items and has `remaining` items left. The
  // queues run in parallel: one per broker, and one for metadata requests.
  virtual void on_progress(const std::string& /*queue*/, std::size_t /*completed*/, std::size_t /*remaining*/) {}
};

}  // namespace tidemark::collect
