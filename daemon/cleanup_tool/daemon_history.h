#pragma once

#include <cstdint>
#include <filesystem>
#include <set>
#include <string>
#include <string_view>
#include <tuple>

#include "base/result.h"
#include "cleanup/plan.h"
#include "history/history.h"

namespace tidemark::daemon {

// The daemon's history of a plan's topics. It follows the state file, because a review or a cleanup can take hours.
// Not thread-safe.
class DaemonHistory {
 public:
  // An empty `path` means that there is no state file. Unless `is_required`, the file may also be missing from a
  // directory without state files, as when a configuration is used on another host. `plan` must outlive this object.
  DaemonHistory(std::string path, bool is_required, const cleanup::Plan& plan);

  // Reads the file, and returns a sentence on which history is checked. Returns kConfig if it is unreadable or damaged.
  Result<std::string> load();

  // Calls load() if the file has changed. The result is valid until the next call.
  Result<const history::History*> current();

 private:
  using Version = std::tuple<std::filesystem::file_time_type, std::uintmax_t, std::filesystem::perms>;
  Version version() const;

  std::string path_;
  bool is_required_;
  std::set<std::string_view> topics_;
  Version loaded_version_;
  history::History history_;
};

}  // namespace tidemark::daemon
