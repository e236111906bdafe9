#pragma once
// Decodes GET /api/v1/bookie/info: the size of the disks that hold the ledger directories, counting each disk once.
// Unlike the usage metrics, these values are correct immediately after the bookie starts.

#include <cstdint>
#include <string_view>

#include "base/result.h"

namespace tidemark::bookie {

struct Info {
  std::int64_t free_bytes = 0;  // free disk space, excluding the space reserved for root
  std::int64_t total_bytes = 0;

  double usage_ratio() const { return 1 - static_cast<double>(free_bytes) / static_cast<double>(total_bytes); }
};

// Decodes a bookie's free and total disk space. Fails with kMalformed if either is missing or out of range.
Result<Info> decode_info(std::string_view body);

}  // namespace tidemark::bookie
