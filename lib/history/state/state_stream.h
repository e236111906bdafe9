#pragma once
// Writes and reads the StateFile message of state.proto, one topic or series at a time. Performs no I/O. Thread-safe.

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "base/time.h"
#include "history/state/daemon_profile.h"
#include "history/state/saved_history.h"

namespace tidemark::history {

// The topics whose history did not fit in memory at recent starts.
struct Omissions {
  std::int64_t topics = 0;
  OptionalTime last_ms = {};  // the last of those starts
};

// The content of a state file.
struct StateSnapshot {
  SavedHistory history;
  TimeMs poll_ms = 0;            // the start of the last poll that `history` includes
  std::string cluster = {};      // the pulsar_cluster label
  std::string version = {};      // the version of Tidemark, for diagnostics
  OptionalTime damage_found_ms;  // when a start last found the file damaged or unreadable
  std::int64_t omitted = 0;      // the topics that did not fit when it was read; not written to the file
  Omissions omissions = {};
  DaemonProfile profile = {};
  OwnersByTopic owners = {};  // only read, and only from a daemon's answer
};

// Receives the next bytes of the message. Returns false to stop.
using ByteSink = std::function<bool(std::string_view bytes)>;
// Fills the start of `buffer` with the next bytes of the message, and returns their number. Returns 0 at the end.
using ByteSource = std::function<std::size_t(std::span<char> buffer)>;
// Selects the topics to read. An empty function selects all topics.
using TopicFilter = std::function<bool(std::string_view topic)>;

// Writes the fields of a message in the order of the calls. Each function returns false once `sink` has.
class StateWriter {
 public:
  // Writes the header of `snapshot`, and `profile`. `sink` must outlive the writer.
  StateWriter(const StateSnapshot& snapshot, const DaemonProfile& profile, const ByteSink& sink);

  bool write_series(const TimeSeriesStore& store);
  // Writes the totals, and the subscriptions of the `wanted` topics.
  bool write_removals(const RemovalLog& log, const TopicFilter& wanted = {});
  // Call it in the order of the names.
  bool write_topic(std::string_view name, const topics::PackedHistory& history, const TopicOwners& owners = {});

 private:
  bool write_field(int number, std::string_view message);

  const ByteSink& sink_;
  std::string field_;
  bool is_open_ = true;
};

void write_state_stream(const StateSnapshot& snapshot, const ByteSink& sink);

// How much of a message is decoded. A summary has no topics and no time series.
enum class Extent { kWhole, kSummary };

// Reads `source` to its end. Returns nullopt if the message is malformed. Unknown fields are dropped. Time series are
// skipped if a topic filter is given, because they aggregate over topics. Omits the topics that do not fit in
// `max_bytes` of memory, and any field that is too large to parse there.
std::optional<StateSnapshot> read_state_stream(const ByteSource& source, const TopicFilter& wanted = {},
                                               std::size_t max_bytes = SIZE_MAX, Extent extent = Extent::kWhole);

}  // namespace tidemark::history
