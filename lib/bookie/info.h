#pragma once
// Decodes GET /api/v1/bookie/info: the size of the disks that hold the ledger directories, counting each disk once.
// Unlike the usage metrics, these values are correct immediately after the bookie starts.

#include <cstdint>
#include <string_view>

#include "base/result.h"

namespace tidemark::bookie {

struct Info {
  std::int64_t free_bytes = 0;  // excludes the space reserved for root
  std::int64_t total_bytes = 0;

  double usage_ratio() const { return 1 - static_cast<double>(free_bytes) / static_cast<double>(total_bytes); }
};

// Fails with kMalformed if freeSpace or totalSpace is missing or out of range.
Result<Info> decode_info(std::string_view body);

}  // namespace tidemark::bookie
