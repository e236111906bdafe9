#include "state_file/state_file.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <filesystem>
#include <system_error>
#include <utility>

#include "base/units.h"

namespace tidemark::state_file {
namespace {

// Records are compressed in blocks (frames) of about this size, which limits the data lost if one is corrupt.
constexpr std::size_t kRecordBytesPerFrame = 512 << 10;
constexpr std::size_t kFrameSearchBytes = 1 << 20;  // read size when searching for the next frame
// A file that has doubled in size is rewritten only if it has also grown by this much.
constexpr std::int64_t kMinAppendedBytes = 1 << 20;

std::string last_error() { return std::generic_category().message(errno); }

Error io_error(const std::string& path, const char* problem) {
  return {Errc::kIo, fmt::format("{}: {}: {}", path, problem, last_error())};
}

class FileDescriptor {
 public:
  explicit FileDescriptor(int descriptor) : descriptor_(descriptor) {}
  ~FileDescriptor() {
    if (descriptor_ >= 0) ::close(descriptor_);
  }
  FileDescriptor(const FileDescriptor&) = delete;
  FileDescriptor& operator=(const FileDescriptor&) = delete;

  int get() const { return descriptor_; }
  int release() { return std::exchange(descriptor_, -1); }

 private:
  int descriptor_;
};

// Repeats a system call for as long as a signal interrupts it.
ssize_t retry_interrupted(const auto& call) {
  auto result = call();
  while (result < 0 && errno == EINTR) result = call();
  return result;
}

bool write_at(int file, std::int64_t at, std::string_view bytes) {
  while (!bytes.empty()) {
    const auto wrote = retry_interrupted([&] { return ::pwrite(file, bytes.data(), bytes.size(), at); });
    if (wrote < 0) return false;
    bytes.remove_prefix(static_cast<std::size_t>(wrote));
    at += wrote;
  }
  return true;
}

// Reads up to `size` bytes at offset `at`. Returns nullopt on an I/O error.
std::optional<std::string> read_at(int file, std::int64_t at, std::size_t size) {
  std::string bytes(size, '\0');
  std::size_t done = 0;
  while (done < size) {
    const auto got = retry_interrupted(
        [&] { return ::pread(file, bytes.data() + done, size - done, at + static_cast<std::int64_t>(done)); });
    if (got < 0) return std::nullopt;
    if (got == 0) break;
    done += static_cast<std::size_t>(got);
  }
  bytes.resize(done);
  return bytes;
}

bool sync_parent_directory(const std::string& path) {
  const auto folder = std::filesystem::path(path).replace_filename(".");
  const FileDescriptor opened(::open(folder.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
  return opened.get() >= 0 && ::fsync(opened.get()) == 0;
}

}  // namespace

// Reads the frames of a state file in order, skipping corrupt ones.
struct StateFile::Reader {
  Reader(int descriptor, std::int64_t length, StateVisitor& to) : file(descriptor), size(length), visitor(to) {}

  // Passes every readable record of the state file to `visitor`. Returns false on an I/O error.
  bool run() {
    while (at < size) {
      const auto bytes = read(at, kFrameHeaderBytes);
      if (!bytes) return false;
      const auto head = read_frame_header(*bytes);
      if (!head) {
        if (!skip_to_next_frame(bytes->size() < kFrameHeaderBytes &&
                                kFrameMark.starts_with(bytes->substr(0, kFrameMark.size()))))
          return false;
        continue;
      }
      format = head->format;
      if (format != kStateFormat) break;
      if (!read_frame(*head)) return false;
    }
    return true;
  }

  int file;
  std::int64_t size;
  StateVisitor& visitor;
  std::int64_t at = 0;
  std::int64_t intact_end = 0;          // end offset of the last complete poll before any corruption
  std::int64_t first_poll_end = 0;      // file offset at which the data of the first poll ends
  std::uint64_t next_frame_number = 0;  // expected sequence number of the next frame
  std::uint64_t intact_frame_count = 0;
  // Format version of the last frame read; reading stops unless it is kStateFormat.
  std::uint32_t format = kStateFormat;
  int corrupt_regions = 0;  // number of corrupt regions
  bool torn = false;        // the last corrupt region is a frame truncated by the end of the file
  ReadResult found;

 private:
  // Reads up to `max_size` bytes at offset `from`. Ignores any data that a running daemon has appended since the file
  // was opened.
  std::optional<std::string> read(std::int64_t from, std::size_t max_size) const {
    return read_at(file, from, std::min(max_size, static_cast<std::size_t>(size - from)));
  }

  bool skipped_ = false;  // corrupt data was skipped to reach the current frame

  void report_corrupt_region() {
    ++corrupt_regions;
    visitor.on_unreadable_data();
  }

  // Skips corrupt data by searching for the next frame header. `truncated` means that the corrupt frame extends past
  // the end of the file. Returns false on an I/O error.
  bool skip_to_next_frame(bool truncated) {
    report_corrupt_region();
    skipped_ = true;
    torn = truncated;
    for (auto from = at + 1; from < size; from += static_cast<std::int64_t>(kFrameSearchBytes)) {
      const auto bytes = read(from, kFrameSearchBytes + kFrameMark.size() - 1);
      if (!bytes) return false;
      const auto mark = bytes->find(kFrameMark);
      if (mark == std::string::npos) continue;
      at = from + static_cast<std::int64_t>(mark);
      torn = false;
      return true;
    }
    at = size;
    return true;
  }

  bool read_frame(const FrameHeader& head) {
    const auto body = read(at + static_cast<std::int64_t>(kFrameHeaderBytes), head.size);
    if (!body) return false;
    const auto info = read_frame_body(*body, [this](const FrameInfo& of, const Record& record) {
      found.any = true;
      visitor.record(of, record);
    });
    if (!info) return skip_to_next_frame(body->size() < head.size);
    if (!std::exchange(skipped_, false) && info->number != next_frame_number) report_corrupt_region();
    next_frame_number = info->number + 1;
    at += static_cast<std::int64_t>(kFrameHeaderBytes + head.size);
    found.written_ms = std::max(found.written_ms, info->at_ms);
    if (info->last) end_poll(*info);
    return true;
  }

  void end_poll(const FrameInfo& info) {
    found.topics = info.topics;
    visitor.end_of_poll(info);
    if (corrupt_regions != 0) return;
    intact_end = at;
    intact_frame_count = next_frame_number;
    if (first_poll_end == 0) first_poll_end = at;
  }
};

StateFile::~StateFile() { close(); }

void StateFile::close() {
  if (file_ >= 0) ::close(std::exchange(file_, -1));
}

Result<StateFile::ReadResult> StateFile::read(StateVisitor& visitor) {
  close();
  const int flags = O_NONBLOCK | O_CLOEXEC;  // do not block if the path is a FIFO
  file_ = ::open(options_.path.c_str(), flags | (options_.read_only ? O_RDONLY : O_RDWR));
  if (file_ < 0 && errno == ENOENT) return ReadResult{};
  if (file_ < 0) {
    // Fall back to read-only access, for example for a backup that root restored. The next write must then replace the
    // file instead of appending to it.
    needs_rewrite_ = true;
    file_ = ::open(options_.path.c_str(), flags | O_RDONLY);
  }
  struct stat info{};
  if (file_ < 0 || ::fstat(file_, &info) != 0) return io_error(options_.path, "cannot be read");
  if (!S_ISREG(info.st_mode)) {
    errno = S_ISDIR(info.st_mode) ? EISDIR : EINVAL;
    return io_error(options_.path, "cannot be read");
  }
  Reader reader(file_, info.st_size, visitor);
  if (!reader.run()) return io_error(options_.path, "cannot be read");
  auto found = std::move(reader.found);
  if (reader.format != kStateFormat) {
    const auto* relation = reader.format < kStateFormat ? "older" : "newer";
    found.other_format = true;
    found.backup_path = create_backup(relation);
    found.problem = fmt::format("has the {} format {}, but Tidemark {} reads only format {}", relation, reader.format,
                                options_.version, kStateFormat);
    return found;
  }
  // A crash can leave the last write incomplete, so do not report that as corruption.
  found.torn = reader.intact_end != 0 && reader.intact_end != info.st_size &&
               (reader.corrupt_regions == 0 || (reader.corrupt_regions == 1 && reader.torn));
  if (!found.torn && (reader.corrupt_regions != 0 || reader.intact_end == 0)) {
    found.backup_path = create_backup("damaged");
    found.problem =
        reader.corrupt_regions != 0 ? "is damaged in " + counted(reader.corrupt_regions, "place") : "is truncated";
  } else {
    backup_reason_.clear();
    file_size_ = info.st_size;
    append_offset_ = reader.intact_end;
    size_after_rewrite_ = reader.first_poll_end;
    frames_ = reader.intact_frame_count;
    last_ms_ = found.written_ms;
  }
  return found;
}

std::string StateFile::create_backup(const char* reason) {
  if (options_.read_only) return {};
  close();
  append_offset_ = 0;
  needs_rewrite_ = true;
  backup_reason_ = reason;
  return link_or_rename_to_backup();
}

// Creates a backup as a hard link, or by renaming if links are unsupported. The name contains the file's modification
// time, so backing up the same file twice creates only one backup.
std::string StateFile::link_or_rename_to_backup() {
  struct stat info{};
  if (::stat(path().c_str(), &info) != 0) {
    if (errno == ENOENT) backup_reason_.clear();
    return {};
  }
  auto stamp = format_iso8601(static_cast<TimeMs>(info.st_mtim.tv_sec) * 1000);
  std::erase_if(stamp, [](char c) { return c == ':' || c == '-'; });
  const auto prefix = fmt::format("{}.{}-{}", path(), backup_reason_, stamp);
  auto name = prefix;
  for (int other = 2; ::link(path().c_str(), name.c_str()) != 0; ++other) {
    struct stat on_disk{};
    if (errno != EEXIST) {
      if (::rename(path().c_str(), name.c_str()) != 0) return {};
      break;
    }
    if (::stat(name.c_str(), &on_disk) == 0 && on_disk.st_ino == info.st_ino) break;
    name = fmt::format("{}-{}", prefix, other);
  }
  backup_reason_.clear();
  return name;
}

// A changed inode or a larger file reveals a second writer, which is possible on file systems without locking.
Result<void> StateFile::check_ownership() {
  struct stat on_disk{};
  struct stat open_file{};
  const bool exists = ::stat(path().c_str(), &on_disk) == 0;
  const bool is_open = file_ >= 0 && ::fstat(file_, &open_file) == 0;
  const bool appending = !replace_on_flush_ && !needs_rewrite_;
  if (exists && is_open && (on_disk.st_ino != open_file.st_ino || (appending && on_disk.st_size > file_size_)))
    return Error{Errc::kIo, path() +
                                ": was modified by another process, so saving is suspended. "
                                "Give each Tidemark instance its own state.path and restart"};
  if (appending && (!exists || on_disk.st_size < append_offset_)) needs_rewrite_ = true;
  return {};
}

// True if the state file must be rewritten instead of appended to, usually because it has doubled in size. A backward
// clock jump also forces a rewrite, because polls must be stored in time order.
bool StateFile::should_rewrite(TimeMs at) const {
  return needs_rewrite_ || size() == 0 || at <= last_ms_ ||
         size() - size_after_rewrite_ >= std::max(size_after_rewrite_, kMinAppendedBytes);
}

Result<void> StateFile::pack(TimeMs at, std::uint64_t topics, const RecordProducer& changes,
                             const RecordProducer& all) {
  needs_rewrite_ = should_rewrite(at) || !encode_poll(at, topics, changes);
  if (needs_rewrite_) {
    write_buffer_.clear();
    replace_on_flush_ = true;
    frames_ = 0;
    needs_rewrite_ = !encode_poll(at, topics, all);
    size_after_rewrite_ = size();
  }
  if (needs_rewrite_) {
    write_buffer_ = {};
    replace_on_flush_ = false;
    return Error{Errc::kTooLarge, fmt::format("{}: the history exceeds the size limit of {}; raise memory.max_bytes",
                                              options_.path, format_bytes(options_.max_bytes))};
  }
  last_ms_ = at;
  return {};
}

// Encodes one poll into the write buffer. Returns false if the file would exceed Options::max_bytes.
bool StateFile::encode_poll(TimeMs at, std::uint64_t topics, const RecordProducer& fill) {
  FrameInfo info{at, 0, options_.cluster, options_.version};
  std::string records;
  const auto end_frame = [&] {
    info.number = frames_++;
    if (size() <= options_.max_bytes) put_frame(info, records, write_buffer_);
    records.clear();
  };
  fill([&](const Record& record) {
    put_record(record, records);
    if (records.size() >= kRecordBytesPerFrame) end_frame();
  });
  info.last = true;
  info.topics = topics;
  end_frame();
  return size() <= options_.max_bytes;
}

Result<void> StateFile::flush() {
  auto written = replace_on_flush_ ? replace() : append();
  if (!written) return written;
  append_offset_ = file_size_ = size();
  written_bytes_ += static_cast<std::int64_t>(write_buffer_.size());
  write_buffer_ = {};
  if (std::exchange(replace_on_flush_, false) && !sync_parent_directory(options_.path))
    return io_error(options_.path, "cannot be written");
  return {};
}

Result<void> StateFile::append() {
  // Before appending, remove any partially written data that a crash left at the end of the file.
  if (::ftruncate(file_, append_offset_) != 0) return io_error(options_.path, "cannot be written");
  if (write_at(file_, append_offset_, write_buffer_) && ::fdatasync(file_) == 0) return {};
  auto error = io_error(options_.path, "cannot be written");
  if (::ftruncate(file_, append_offset_) != 0) needs_rewrite_ = true;
  return error;
}

Result<void> StateFile::replace() {
  const auto fresh = options_.path + ".new";
  FileDescriptor file(::open(fresh.c_str(), O_RDWR | O_CREAT | O_TRUNC | O_CLOEXEC, 0640));
  if (file.get() < 0) return io_error(options_.path, "cannot be written");
  Result<void> done;
  if (!write_at(file.get(), 0, write_buffer_) || ::fdatasync(file.get()) != 0)
    done = io_error(options_.path, "cannot be written");
  if (done && !backup_reason_.empty()) {
    backup_path_ = link_or_rename_to_backup();
    if (!backup_reason_.empty()) done = io_error(options_.path, "cannot be backed up, so it was not replaced");
  }
  if (done && ::rename(fresh.c_str(), options_.path.c_str()) != 0) done = io_error(options_.path, "cannot be written");
  if (!done) {
    ::unlink(fresh.c_str());
    return done;
  }
  close();
  file_ = file.release();
  return {};
}

}  // namespace tidemark::state_file
