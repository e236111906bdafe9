#pragma once

#include <cstdint>
#include <map>
#include <string>

#include "base/time.h"
#include "model/exchange.h"
#include "pulsar/paths.h"

namespace tidemark::collect {

// Limits the time that one request queue spends on unreadable namespaces in one poll. Without writable bookies, Pulsar
// 4 cannot load a namespace's __change_events topic, and every request about its other topics then hangs.
// Not thread-safe.
class NamespaceTimeouts {
 public:
  // Set `mixes_brokers` if the queue's requests reach all brokers through one URL. A timeout may then come from one
  // hung broker, and says less about the other topics.
  explicit NamespaceTimeouts(bool mixes_brokers) : mixes_brokers_(mixes_brokers) {}

  // Records the result of a request about a topic. `timeout` is poll.request_timeout, and `now_ms` is from a steady
  // clock.
  void on_result(const pulsar::Route& route, const model::Exchange& exchange, Duration timeout, std::int64_t now_ms);

  // Whether the remaining requests about `ns` should be left out.
  bool has_given_up(const std::string& ns) const;
  // Whether requests about `ns` should have a short timeout. They do if none has succeeded and another namespace is
  // unreadable, or while requests to a hung broker would otherwise fill the queue that all brokers share.
  bool needs_probe(const std::string& ns) const;

 private:
  struct Namespace {
    bool was_read = false;          // a request about a topic other than a system topic has succeeded
    int timeouts = 0;               // since the last such success; concurrent requests count once
    int outages = 0;                // responses with HTTP 502 or above since then
    std::int64_t timed_out_ms = 0;  // when `timeouts` last rose
  };

  Namespace find(const std::string& ns) const;

  bool mixes_brokers_;
  double recent_timeouts_ = 0;  // each success makes the earlier timeouts count less
  std::map<std::string, Namespace> namespaces_;
  int unreadable_ = 0;  // namespaces that timed out before any success, minus those read since
};

}  // namespace tidemark::collect
