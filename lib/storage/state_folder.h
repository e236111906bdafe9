#pragma once
// The folder of a daemon's state files, one a cluster, and that no second daemon writes there.

#include <string>
#include <string_view>

#include "base/result.h"

namespace tidemark::storage {

class StateFolder {
 public:
  // Makes the folder where there is none. Held until this object goes, or the process, however it ends. kIo: it cannot
  // be opened or made, unless its disk is full or read-only, or another process has it.
  static Result<StateFolder> open(const std::string& path);
  ~StateFolder();
  StateFolder(StateFolder&& other) noexcept;
  StateFolder& operator=(StateFolder&&) = delete;

  // Of the cluster with this name; a long one is cut, and told from others by a check of the whole.
  std::string file_of(std::string_view cluster) const { return file_in(path_, cluster); }
  // The same for who only reads it, whoever holds the folder.
  static std::string file_in(const std::string& folder, std::string_view cluster);
  // False: it cannot be locked, and nothing keeps a second daemon out.
  bool locked() const { return locked_; }

 private:
  StateFolder(std::string path, int lock, bool locked) : path_(std::move(path)), lock_(lock), locked_(locked) {}

  std::string path_;
  int lock_;  // -1: none could be had
  bool locked_;
};

}  // namespace tidemark::storage
