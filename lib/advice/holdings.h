#pragma once
// Divides the used disk space into holdings. A holding is data that one action can address, such as the backlog
// of all abandoned subscriptions. Sizes count all copies. The functions are thread-safe, and their results
// point into the Situation.

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "advice/backlogs.h"
#include "advice/situation.h"
#include "model/policies.h"

namespace tidemark::advice {

// Why a part of the bookies' disk space is in use.
enum class Cause : std::uint8_t {
  kBacklog,    // the backlog of cursors that need attention; see BacklogCause
  kRetention,  // the data that one retention policy keeps
  // Each of the following causes applies to a single large topic.
  kActiveBacklog,  // the backlog of cursors that have no finding
  kUnknownUse,     // the topic's cursors or policies could not be read
  kOpenLedger,
  kAwaitingTrim,
  kCompacted,
  // All remaining topic data.
  kSmallTopics,
  // The following causes are not topic data. See results::DiskUse.
  kDeleted,
  kUnreferenced,
  kOtherFiles,
};

// The data that one retention policy keeps.
struct RetainedData {
  model::Policy<model::Retention> policy;
  std::string_view largest_partition;
  std::int64_t largest_bytes = -1;  // the retained bytes of `largest_partition`; -1 if there is none
  std::int64_t offloaded_bytes = 0;
  // The forecast growth of this data, or null.
  const results::GrowthSource* growth = nullptr;
};

// A part of the used disk space that one action can address.
struct Holding {
  Cause cause = Cause::kOtherFiles;
  // The disk space of this data. Holdings do not overlap, so their sizes add up to the known used space.
  std::int64_t bytes = 0;
  std::string name = {};  // the name of the topic or namespace
  double bytes_per_day = 0;
  // True if this data is over 5% of the used space or of the growth. Also true for the largest of several holdings that
  // have the same cause and exceed 5% together.
  bool is_major = false;
  // For Cause::kBacklog: the backlogs, most important first. They normally have the same BacklogCause. A list of kIdle
  // backlogs may end with kLeak backlogs that must be removed with them; `bytes` does not include those.
  std::vector<const Backlog*> backlogs = {};
  RetainedData retained = {};  // for Cause::kRetention
};

// Returns the size projected two weeks ahead, so that a ranking considers both size and growth.
inline double bytes_in_two_weeks(std::int64_t bytes, double bytes_per_day) {
  return static_cast<double>(bytes) + 14 * bytes_per_day;
}

// Divides the used disk space into parts that one action each can address. The result points into `backlogs`, which
// must outlive it.
std::vector<Holding> find_holdings(const Situation& situation, const Backlogs& backlogs);

}  // namespace tidemark::advice
