#pragma once
// Decodes GET /api/v1/config/server_config of the bookie admin API. The response lists only explicitly set keys. It is
// the only source of the disk usage at which a bookie stops accepting writes.

#include <cstdint>
#include <optional>
#include <string_view>

#include "base/result.h"

namespace tidemark::bookie {

struct Configuration {
  // Thresholds are disk usage ratios between 0 and 1. An empty field means that BookKeeper's default applies.
  std::optional<double> disk_usage_threshold;       // a directory above this usage counts as full
  std::optional<double> disk_usage_warn_threshold;  // major compaction is suspended above this usage
  std::optional<bool> forced_when_full;             // isForceGCAllowWhenNoSpace: compact even on a full disk
  std::optional<bool> read_only_on_any_disk;        // readOnlyModeOnAnyDiskFullEnabled
  std::optional<bool> read_only_mode;               // readOnlyModeEnabled
  std::optional<std::int64_t> max_log_bytes;        // logSizeLimit: the size at which an entry log is closed
};

// Decodes a bookie's configuration. Fails with kMalformed or kTruncated for invalid JSON. Thread-safe.
Result<Configuration> decode_configuration(std::string_view body);

// True if decode_configuration() reads this key. Recordings keep only these bookie settings.
bool is_decoded_setting(std::string_view key);

}  // namespace tidemark::bookie
