#pragma once

#include <boost/asio/awaitable.hpp>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <string>
#include <vector>

#include "cleanup/admin_api.h"
#include "collect/dispatcher.h"

namespace tidemark::daemon {

// Runs the lookups of a plan concurrently, at the pace of a scan. I/O thread only.
class LookupQueues : private collect::JobSource {
 public:
  using Get = std::function<boost::asio::awaitable<cleanup::Reply>(std::string path)>;

  // `dispatcher` must outlive this object.
  LookupQueues(collect::Dispatcher& dispatcher, Get get) : dispatcher_(dispatcher), get_(std::move(get)) {}

  // Runs every lookup. After three recent timeouts in a broker's queue, its remaining requests fail without being sent.
  boost::asio::awaitable<void> run(std::vector<cleanup::Lookup> lookups);

 private:
  struct Queue {
    std::deque<cleanup::Lookup> lookups;
    double timeouts = 0;            // older ones count less, and concurrent ones once
    std::int64_t timed_out_ms = 0;  // when `timeouts` last rose
  };

  boost::asio::awaitable<void> next_job(const collect::QueueId& id) override;
  std::size_t length(const collect::QueueId& id) const override { return queues_.at(id).lookups.size(); }
  boost::asio::awaitable<void> complete(cleanup::Lookup lookup, collect::QueueId id);
  boost::asio::awaitable<cleanup::Reply> send(std::string path, collect::QueueId id);

  collect::Dispatcher& dispatcher_;
  Get get_;
  std::map<collect::QueueId, Queue> queues_;
};

}  // namespace tidemark::daemon
