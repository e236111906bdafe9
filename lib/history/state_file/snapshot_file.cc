#include "history/state_file/snapshot_file.h"

#include <fmt/format.h>
#include <unistd.h>
#include <zstd.h>

#include <cerrno>
#include <memory>
#include <new>
#include <stdexcept>
#include <system_error>
#include <utility>
#include <vector>

#include "base/units.h"

namespace tidemark::state_file {
namespace {

constexpr int kCompressionLevel = 1;  // zstd compression level

// Repeats a system call for as long as a signal interrupts it.
ssize_t retry_interrupted(const auto& call) {
  auto result = call();
  while (result < 0 && errno == EINTR) result = call();
  return result;
}

Error damaged_error() { return {Errc::kMalformed, "is damaged"}; }

// Compresses a stream of bytes into a file.
class Compressor {
 public:
  Compressor(int file, std::int64_t max_bytes) : file_(file), max_bytes_(max_bytes) {
    if (context_ == nullptr) throw std::bad_alloc();
    ZSTD_CCtx_setParameter(context_.get(), ZSTD_c_compressionLevel, kCompressionLevel);
    ZSTD_CCtx_setParameter(context_.get(), ZSTD_c_checksumFlag, 1);
  }

  Result<void> add(std::string_view bytes) { return compress(bytes, ZSTD_e_continue); }
  Result<void> finish() { return compress({}, ZSTD_e_end); }

 private:
  Result<void> compress(std::string_view bytes, ZSTD_EndDirective directive) {
    ZSTD_inBuffer input{bytes.data(), bytes.size(), 0};
    while (true) {
      ZSTD_outBuffer output{buffer_.data(), buffer_.size(), 0};
      const std::size_t unflushed = ZSTD_compressStream2(context_.get(), &output, &input, directive);
      if (ZSTD_isError(unflushed) != 0) throw std::runtime_error("zstd failed to compress the state file");
      if (auto written = write({buffer_.data(), output.pos}); !written) return written;
      const bool is_done = directive == ZSTD_e_end ? unflushed == 0 : input.pos == input.size;
      if (is_done) return {};
    }
  }

  Result<void> write(std::string_view bytes) {
    file_bytes_ += std::ssize(bytes);
    if (file_bytes_ > max_bytes_) {
      return Error{Errc::kTooLarge, fmt::format("the history exceeds the size limit of {}; raise memory.max_bytes",
                                                format_bytes(max_bytes_))};
    }
    while (!bytes.empty()) {
      const ssize_t written = retry_interrupted([&] { return ::write(file_, bytes.data(), bytes.size()); });
      if (written < 0) return errno_error("cannot be written");
      bytes.remove_prefix(static_cast<std::size_t>(written));
    }
    return {};
  }

  int file_;
  std::int64_t max_bytes_;
  std::int64_t file_bytes_ = 0;
  std::unique_ptr<ZSTD_CCtx, decltype(&ZSTD_freeCCtx)> context_{ZSTD_createCCtx(), ZSTD_freeCCtx};
  std::vector<char> buffer_ = std::vector<char>(ZSTD_CStreamOutSize());
};

// Decompresses a file into a stream of bytes.
class Decompressor {
 public:
  explicit Decompressor(int file) : file_(file) {
    if (context_ == nullptr) throw std::bad_alloc();
  }

  // Fills the start of `buffer`, and returns the number of bytes. Returns 0 at the end of the file or after an error.
  std::size_t read(std::span<char> buffer) {
    ZSTD_outBuffer output{buffer.data(), buffer.size(), 0};
    while (output.pos == 0 && !error_) {
      if (input_.pos == input_.size && !read_input()) break;
      // zstd leaves the frame's last byte unconsumed until it has returned all of the output.
      const std::size_t expected = ZSTD_decompressStream(context_.get(), &output, &input_);
      if (ZSTD_isError(expected) != 0) error_ = damaged_error();
      has_passed_checksum_ = expected == 0;
    }
    return error_ ? 0 : output.pos;
  }

  // Returns why read() ended early, if it did.
  const std::optional<Error>& error() const { return error_; }

 private:
  // Returns false at the end of the file or after an error.
  bool read_input() {
    const ssize_t size = retry_interrupted([&] { return ::pread(file_, buffer_.data(), buffer_.size(), offset_); });
    if (size < 0) error_ = errno_error("cannot be read");
    if (size == 0 && !has_passed_checksum_) error_ = damaged_error();
    if (size <= 0) return false;
    offset_ += size;
    input_ = {buffer_.data(), static_cast<std::size_t>(size), 0};
    return true;
  }

  int file_;
  off_t offset_ = 0;
  std::unique_ptr<ZSTD_DCtx, decltype(&ZSTD_freeDCtx)> context_{ZSTD_createDCtx(), ZSTD_freeDCtx};
  std::vector<char> buffer_ = std::vector<char>(ZSTD_DStreamInSize());
  ZSTD_inBuffer input_{nullptr, 0, 0};
  bool has_passed_checksum_ = false;  // the input so far ends with a complete frame
  std::optional<Error> error_;
};

}  // namespace

Result<void> write_snapshot(int file, const history::StateSnapshot& snapshot, std::int64_t max_bytes) {
  Compressor compressor(file, max_bytes);
  Result<void> added;
  const auto sink = [&](std::string_view bytes) {
    added = compressor.add(bytes);
    return added.has_value();
  };
  history::write_state_stream(snapshot, sink);
  if (!added) return added;
  return compressor.finish();
}

Result<history::StateSnapshot> read_snapshot(int file, const history::TopicFilter& wanted, std::size_t max_bytes) {
  Decompressor decompressor(file);
  const auto source = [&](std::span<char> buffer) { return decompressor.read(buffer); };
  std::optional<history::StateSnapshot> snapshot = history::read_state_stream(source, wanted, max_bytes);
  if (decompressor.error()) return *decompressor.error();
  if (!snapshot) return damaged_error();
  return std::move(*snapshot);
}

Error errno_error(const char* problem) {
  return {Errc::kIo, fmt::format("{}: {}", problem, std::generic_category().message(errno))};
}

}  // namespace tidemark::state_file
