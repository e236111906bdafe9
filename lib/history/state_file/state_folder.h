#pragma once
// The state directory, with one file per cluster and a lock that excludes other daemons.

#include <string>
#include <string_view>

#include "base/result.h"

namespace tidemark::state_file {

class StateFolder {
 public:
  // Creates the state directory if needed and locks it for the lifetime of this object. Returns kIo if it cannot be
  // opened or another process holds the lock. A full or read-only disk is not an error.
  static Result<StateFolder> open(const std::string& path);
  ~StateFolder();
  StateFolder(StateFolder&& other) noexcept;
  StateFolder& operator=(StateFolder&&) = delete;

  // Returns the path of a cluster's state file. Long names are truncated and get a checksum suffix.
  std::string cluster_file_path(std::string_view cluster) const { return state_file_path_in(path_, cluster); }
  // Returns the path of a cluster's state file in `folder`, without locking the directory.
  static std::string state_file_path_in(const std::string& folder, std::string_view cluster);
  // Returns the path of any other state file in the directory of `file`. Empty if there is none, or on an I/O error.
  static std::string find_other_state_file(const std::string& file);
  // False if locking is unavailable, in which case a second daemon could use the directory.
  bool locked() const { return locked_; }

 private:
  StateFolder(std::string path, int lock, bool locked) : path_(std::move(path)), lock_(lock), locked_(locked) {}

  std::string path_;
  int lock_;  // descriptor of the lock file; -1 if it could not be opened
  bool locked_;
};

}  // namespace tidemark::state_file
