#pragma once
// One file of records that outlives the process: each poll appends what changed, and once that has grown to the size of
// the rest the whole is written anew beside it and takes its place. A write is on the disk when it returns; what a
// crash tears is the newest poll at most. One thread at a time; all but pack() wait for the disk, however long that
// takes. docs/state.md has the format.

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <utility>

#include "base/result.h"
#include "base/time.h"
#include "storage/state_frames.h"

namespace tidemark::storage {

// Takes the records of one write. What goes wrong is kept until the end.
class StateSink {
 public:
  virtual ~StateSink() = default;
  virtual void put(const Record& record) = 0;
};

// What a file holds, in the order of its writing.
class StateVisitor {
 public:
  virtual ~StateVisitor() = default;
  virtual void record(const FrameInfo& about, const Record& record) = 0;
  // All of a poll was read: whatever was seen in the poll before and not changed was seen in this one.
  virtual void end_of_poll(const FrameInfo& about) = 0;
  // Something is missing here.
  virtual void gap() = 0;
};

class StateFile {
 public:
  struct Options {
    std::string path;
    std::string cluster;  // of whom it is, for people
    std::string version;  // Tidemark's
    std::int64_t max_bytes = 0;
    bool read_only = false;  // another process writes it, maybe now: it stays as it is, damaged or not
  };

  // What reading came to.
  struct Found {
    bool any = false;                    // at least one record
    TimeMs written_ms = 0;               // newest poll of which something is left
    std::uint64_t topics = 0;            // that the newest whole poll knew
    std::optional<std::string> problem;  // damaged, or of a newer version: one line
    bool torn = false;                   // its end is missing, as after a crash
    std::string set_aside;               // where the file is kept, with `problem`
  };

  explicit StateFile(Options options) : options_(std::move(options)) {}
  ~StateFile();
  StateFile(const StateFile&) = delete;
  StateFile& operator=(const StateFile&) = delete;

  // Reads what can be read; a file that is no good is kept under another name and replaced by the next write. kIo when
  // there is a file that cannot be read.
  Result<Found> read(StateVisitor& visitor);

  // Instead of read(), for who goes on where `before` was: its file is ours, and owes another name as it did. Under
  // another path a file that is there already is somebody else's, and is kept.
  void follow(StateFile& before);

  // Keeps the file that was read under another name, `path.WHY-TIME`, which is returned; empty when that cannot be. The
  // next write makes a new one, and tries again first: the file stays until it has another name.
  std::string set_aside(const char* why);

  // A write is these three, of which only the second needs what is written.
  using Fill = std::function<void(StateSink&)>;
  // Whether the file is as it was left; where it is gone everything is written anew. kIo: somebody else writes it.
  Result<void> check_ownership();
  // Takes the poll of `at` into memory: `changes` since the last one that was taken, or `all`. kTooLarge.
  Result<void> pack(TimeMs at, std::uint64_t topics, const Fill& changes, const Fill& all);
  // Writes what was packed. The file is as it was when this fails, and what it could not take comes with the next
  // write. kIo.
  Result<void> flush();

  const std::string& path() const { return options_.path; }
  // Where a write kept the file whose place it took, once.
  std::string release_backup_path() { return std::exchange(kept_, {}); }
  std::int64_t bytes() const { return end_; }
  std::int64_t written_bytes() const { return written_; }  // in all writes

 private:
  struct Reading;
  class Packing;

  bool wants_all(TimeMs at) const;
  bool add(TimeMs at, std::uint64_t topics, const Fill& fill);
  Result<void> append();
  Result<void> replace();
  std::string keep();
  std::int64_t size() const { return (anew_ ? 0 : end_) + static_cast<std::int64_t>(packed_.size()); }
  void close();

  Options options_;
  int file_ = -1;             // open, so that nobody puts another one there unseen; -1: none is ours yet
  std::int64_t end_ = 0;      // of what is good
  std::int64_t left_ = 0;     // size of the file, with what a crash left behind that
  std::string packed_;        // what comes behind it
  bool anew_ = false;         // or rather in its place
  bool lost_ = false;         // the file is not what we know
  std::int64_t whole_ = 0;    // the first poll's part, which has everything
  std::uint64_t frames_ = 0;  // in the file and packed
  TimeMs last_ms_ = 0;        // newest poll of these
  std::int64_t written_ = 0;
  std::string owed_ = "replaced";  // why what stands there needs another name; empty: it is ours
  std::string kept_;
};

}  // namespace tidemark::storage
