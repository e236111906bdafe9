#pragma once
// A geo-replicator as reported by topic stats and broker stats. Shadow replicators appear only in internalStats.

#include <cstdint>
#include <string>

namespace tidemark::pulsar {

struct Replicator {
  std::string cluster;  // name of the remote cluster
  bool connected = false;
  std::int64_t backlog_entries = 0;

  bool operator==(const Replicator&) const = default;
};

}  // namespace tidemark::pulsar
