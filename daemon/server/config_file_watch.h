#pragma once

#include <string>

#include "base/file_stamp.h"

namespace tidemark::daemon {

// Notices when the configuration file has new and complete content, also after a symbolic link was replaced, as in a
// mounted ConfigMap. A part of a YAML file is often valid, but lacks silences, so it must not be loaded.
// All functions block. Not thread-safe.
class ConfigFileWatch {
 public:
  enum class Change {
    kNone,        // The file is as it was last read, or it has changed again since the previous check.
    kUnfinished,  // A program has written to the file, and has not closed it.
    kComplete,    // The file has new content.
  };

  // Create the watch before the file is first read. A pipe or an empty path never changes.
  explicit ConfigFileWatch(std::string path);
  ~ConfigFileWatch();
  ConfigFileWatch(const ConfigFileWatch&) = delete;
  ConfigFileWatch& operator=(const ConfigFileWatch&) = delete;
  ConfigFileWatch(ConfigFileWatch&&) = delete;
  ConfigFileWatch& operator=(ConfigFileWatch&&) = delete;

  // Call at regular intervals. A change counts once two consecutive checks have found the same file.
  // kComplete is returned once per change, and the caller must then read the file.
  Change check();
  // Call just before the file is read for another reason than kComplete.
  void mark_as_read();
  bool has_changed_since_read() const { return stamp_of(path_) != read_stamp_; }

  const std::string& path() const { return path_; }

 private:
  // Updates `has_writer_`, and moves the inotify watch to the file that the path now names.
  void follow_writers();

  std::string path_;
  FileStamp read_stamp_;
  FileStamp checked_stamp_;
  int inotify_;  // -1 if the system's limit is reached. Only the stamps then show that a write has ended.
  int watch_ = -1;
  bool has_writer_ = false;
};

}  // namespace tidemark::daemon
