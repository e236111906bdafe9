#pragma once
// What Prometheus is asked for what was exported of a cluster's cursors, and what its answers say together. Pure: the
// questions are PromQL, the answers those of /api/v1/query.

#include <array>
#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "base/time.h"
#include "history/cursor/exported.h"

namespace tidemark::restore {

// In the order of export_queries().
enum class ExportQuery : std::uint8_t { kActivity, kActivityTime, kLedger, kEntry, kState };

// What was exported within so long is asked for at once. It is short because Prometheus 2.42 reads all samples
// anew for each step of a subquery that asks for their times.
inline constexpr Duration kExportWindow{30LL * 60000};

// One instant query each. `cluster`: the label `pulsar_cluster`. `window`: how long ago the last sample may be.
std::array<std::string, 5> export_queries(std::string_view cluster, Duration window);

// And one that tells at which other moments to put them, for what exporters that are gone said last.
std::string exporters_query(std::string_view cluster, Duration lookback);
// The newest first. `now`: when export_queries() were put already. kMalformed, naming `document`.
Result<std::vector<TimeMs>> parse_exporter_end_times(std::string_view document, std::string_view json, TimeMs now);

class ExportResponses {
 public:
  // kMalformed, naming `document`, for what is no success with a vector.
  Result<void> take(ExportQuery query, std::string_view document, std::string_view json);

  // All of the answers together; what has no activity, or no time of it, is left out. `now`: no sample is younger.
  history::ExportedCursors cursors(TimeMs now) const;

 private:
  struct Part {
    std::string topic;
    std::string cursor;
    std::map<ExportQuery, double> values;
    std::optional<double> earliest;
    model::State state = model::State::kUnknown;  // the newest of those that it was in
    double state_since = 0;
  };

  std::map<std::string, Part> parts_;  // by exporter and cursor: all labels but `bound` and `state`
};

}  // namespace tidemark::restore
