#pragma once
// An append-only file of records. Each poll appends its changes, and the file is rewritten atomically once it has
// doubled in size. Writes are synced, so a crash loses at most the last poll. See docs/state.md.
//
// Not thread-safe. File operations block without a timeout; pack() performs no I/O.

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <utility>

#include "base/result.h"
#include "base/time.h"
#include "state_file/state_frames.h"

namespace tidemark::state_file {

// Receives the records to write to the state file after one poll of the cluster.
using StateSink = std::function<void(const Record&)>;

// Receives the contents of a state file in the order they were written.
class StateVisitor {
 public:
  virtual ~StateVisitor() = default;
  // Called for each readable record.
  virtual void record(const FrameInfo& info, const Record& record) = 0;
  // Called after the last record of each poll, unless saving that poll was interrupted.
  virtual void end_of_poll(const FrameInfo& info) = 0;
  // Called for each corrupt or missing part of the state file.
  virtual void on_unreadable_data() = 0;
};

// The file in which one cluster's history is saved across restarts.
class StateFile {
 public:
  struct Options {
    std::string path;
    std::string cluster;  // cluster name, stored for diagnostics only
    std::string version;  // Tidemark version to record in the file
    std::int64_t max_bytes = 0;
    bool read_only = false;  // never modify or back up the file, because a daemon may own it
  };

  // Summary of a read() call.
  struct ReadResult {
    bool any = false;                    // at least one record was read
    TimeMs written_ms = 0;               // time of the last poll with a readable frame
    std::uint64_t topics = 0;            // topic count recorded by the last complete poll
    std::optional<std::string> problem;  // set if the file is corrupt or has another format
    bool other_format = false;           // true if `problem` is that the file has an older or newer format
    bool torn = false;                   // the last write was incomplete, as after a crash
    std::string backup_path;             // where a file with a problem was backed up
  };

  explicit StateFile(Options options) : options_(std::move(options)) {}
  ~StateFile();
  StateFile(const StateFile&) = delete;
  StateFile& operator=(const StateFile&) = delete;

  // Passes all readable records to `visitor`. A file that is corrupt or has another format is backed up and then
  // replaced by the next write. Returns kIo if the file exists but cannot be read.
  Result<ReadResult> read(StateVisitor& visitor);

  // Backs up the file as `PATH.REASON-TIME` and returns that path, or an empty string on failure. The file is never
  // replaced until a backup has succeeded.
  std::string create_backup(const char* reason);

  // A callback that produces the records to save after a poll. To save them, call check_ownership(), pack() and flush()
  // in that order.
  using RecordProducer = std::function<void(const StateSink&)>;
  // Checks that no other process has written the state file, and returns kIo if one has. Schedules a full rewrite if
  // the file was deleted.
  Result<void> check_ownership();
  // Encodes the poll at time `at` into the write buffer. The records come from `changes` when appending to the file,
  // and from `all` when rewriting it. Returns kTooLarge if the file would exceed max_bytes.
  Result<void> pack(TimeMs at, std::uint64_t topics, const RecordProducer& changes, const RecordProducer& all);
  // Makes the next pack() replace the file, which removes all outdated records from the disk.
  void schedule_rewrite() { needs_rewrite_ = true; }
  // Writes the buffer to disk. On failure, returns kIo and keeps the data for the next call.
  Result<void> flush();

  const std::string& path() const { return options_.path; }
  // Returns and clears the path of the backup made by the last write, if any.
  std::string take_backup_path() { return std::exchange(backup_path_, {}); }
  std::int64_t bytes() const { return append_offset_; }          // the size of the completely saved polls on disk
  std::int64_t written_bytes() const { return written_bytes_; }  // total bytes written by this object

 private:
  struct Reader;

  bool should_rewrite(TimeMs at) const;
  bool encode_poll(TimeMs at, std::uint64_t topics, const RecordProducer& fill);
  // Appends the write buffer to the state file.
  Result<void> append();
  // Atomically replaces the state file with the contents of the write buffer.
  Result<void> replace();
  std::string link_or_rename_to_backup();
  // Returns the size that the file will have after the next flush().
  std::int64_t size() const {
    return (replace_on_flush_ ? 0 : append_offset_) + static_cast<std::int64_t>(write_buffer_.size());
  }
  void close();

  Options options_;
  // Descriptor of the state file, or -1. It stays open to detect whether another process replaces the file.
  int file_ = -1;
  std::int64_t append_offset_ = 0;       // file offset at which the next write appends
  std::int64_t file_size_ = 0;           // file size, including any incomplete last poll
  std::string write_buffer_;             // encoded frames not yet written
  bool replace_on_flush_ = false;        // the next flush() replaces the file instead of appending
  bool needs_rewrite_ = false;           // the next pack() must encode all records, not only the changed ones
  std::int64_t size_after_rewrite_ = 0;  // file size after the last full rewrite
  std::uint64_t frames_ = 0;             // number of frames written or buffered
  TimeMs last_ms_ = 0;                   // time of the last poll written or buffered
  std::int64_t written_bytes_ = 0;
  // If not empty, the state file must be backed up before it is replaced. The text becomes part of the backup's name.
  std::string backup_reason_ = "replaced";
  std::string backup_path_;
};

}  // namespace tidemark::state_file
