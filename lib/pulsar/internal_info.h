#pragma once
// Decodes GET .../{topic}/internal-info, the stored metadata of a topic. Any broker can serve it, also for an unloaded
// topic. An unknown topic gives HTTP 500 with an HTML body. On Pulsar 4.x, the first request in a namespace can load
// the bundle that holds its __change_events topic.

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "base/time.h"
#include "model/cursor_view.h"
#include "model/ledgers.h"
#include "model/position.h"

namespace tidemark::pulsar {

// A cursor in an internal-info response.
struct InfoCursor {
  std::string name;  // URL-decoded cursor name
  std::optional<model::Position> mark_delete;
  // ID of the ledger that stores the cursor's current position, which may be ahead of `mark_delete`. -1 if there is no
  // such ledger, in which case `mark_delete` is exact.
  std::int64_t cursor_ledger = -1;
  std::vector<model::AckRange> acked;  // the first kMaxAckRanges individually acknowledged ranges
  std::int64_t acked_ranges = 0;       // total number of acknowledged ranges
  OptionalTime created_ms;
  OptionalTime modified_ms;
  // When a metadata store migration copied the cursor's record. The copy overwrites the original dates, so `created_ms`
  // is then empty, and `modified_ms` is empty until the broker writes the record again.
  OptionalTime copied_ms;
  std::optional<std::int64_t> compacted_ledger;  // ledger ID stored by the __compaction cursor; Pulsar 3.0+
  bool replicated = false;
};

struct InternalInfo {
  OptionalTime created_ms;
  OptionalTime modified_ms;
  // The topic's ledgers. An open ledger has no entry count, size or close time. The timestamp that the broker reports
  // for an open ledger is only the time of the request.
  std::vector<model::Ledger> ledgers;
  std::vector<InfoCursor> cursors;
  bool terminated = false;
  std::string shadow_source;  // source topic if this is a shadow topic, otherwise empty
  // The totals of the older ledgers that Tidemark has dropped from `ledgers` to save memory. Decoding never sets it.
  std::optional<model::LedgerSums> omitted_ledgers = {};
};

// Decodes an internal-info response. Fails with kMalformed for invalid input or a partitioned topic. Request each
// partition separately instead.
Result<InternalInfo> decode_internal_info(std::string_view body);

// Whether a topic appears to be loaded, judging by its stored metadata.
enum class LoadHint : std::uint8_t { kLoaded, kUnloaded, kUnknown };

// Infers from stored metadata whether a broker has the topic loaded. A load rewrites the topic's metadata, and a clean
// unload rewrites the metadata of every cursor (observed on Pulsar 2.10, 3.0 and 4.x). Thread-safe.
//
// Returns kUnknown if the topic has no cursors or the metadata has no dates. The result is wrong in two known cases:
//   - The topics of a crashed broker give kLoaded.
//   - A loaded topic gives kUnloaded if the properties of all its subscriptions were updated together, until the next
//     acknowledgement or ledger rollover.
LoadHint infer_load_state(const InternalInfo& info);

}  // namespace tidemark::pulsar
