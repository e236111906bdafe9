#pragma once
// Decodes GET /api/v1/bookie/gc/suspend_compaction (BookKeeper 4.16+). A bookie reports compaction as suspended only if
// it is suspended in all ledger directories.

#include <optional>
#include <string_view>

#include "base/result.h"

namespace tidemark::bookie {

struct Suspension {
  std::optional<bool> major;
  std::optional<bool> minor;
};

// Decodes whether major and minor compaction are suspended. Fails with kMalformed if the response has neither flag.
Result<Suspension> decode_suspension(std::string_view body);

}  // namespace tidemark::bookie
