#pragma once
// The problems of Tidemark itself, which the alerts in the group tidemark-health report. Thread-safe.

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "web/page_cache.h"

namespace tidemark::web {

struct MonitoringProblem {
  // Each kind belongs to one alert, whose link has the kind's name.
  enum class Kind : std::uint8_t { kNoData, kReadsFail, kNotReadYet, kLimitReached, kStateFile };

  Kind kind = Kind::kNoData;
  std::string summary;
  std::string remedy;
  std::vector<std::string> details = {};  // one line for each affected object
};

std::string_view name_of(MonitoringProblem::Kind kind);

// Lists the cluster's current problems, in the order of their kinds. `is_poll_overdue` is true if the next poll should
// have ended long ago. The time that this takes does not depend on the number of topics.
std::vector<MonitoringProblem> list_monitoring_problems(const PublishedCluster& cluster, bool is_poll_overdue);

}  // namespace tidemark::web
