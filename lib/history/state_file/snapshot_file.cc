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

// Decompresses a stream of bytes.
class Decompressor {
 public:
  // Like pread().
  using Input = std::function<ssize_t(std::span<char> buffer, off_t offset)>;

  explicit Decompressor(Input read_at) : read_at_(std::move(read_at)) {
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
    const ssize_t size = read_at_(buffer_, offset_);
    if (size < 0) error_ = errno_error("cannot be read");
    if (size == 0 && !has_passed_checksum_) error_ = damaged_error();
    if (size <= 0) return false;
    offset_ += size;
    input_ = {buffer_.data(), static_cast<std::size_t>(size), 0};
    return true;
  }

  Input read_at_;
  off_t offset_ = 0;
  std::unique_ptr<ZSTD_DCtx, decltype(&ZSTD_freeDCtx)> context_{ZSTD_createDCtx(), ZSTD_freeDCtx};
  std::vector<char> buffer_ = std::vector<char>(ZSTD_DStreamInSize());
  ZSTD_inBuffer input_{nullptr, 0, 0};
  bool has_passed_checksum_ = false;  // the input so far ends with a complete frame
  std::optional<Error> error_;
};

Result<void> compress_message(const std::function<void(const history::ByteSink&)>& write,
                              const std::function<Result<void>(std::string_view bytes)>& write_compressed) {
  const std::unique_ptr<ZSTD_CCtx, decltype(&ZSTD_freeCCtx)> context{ZSTD_createCCtx(), ZSTD_freeCCtx};
  if (context == nullptr) throw std::bad_alloc();
  ZSTD_CCtx_setParameter(context.get(), ZSTD_c_compressionLevel, kCompressionLevel);
  ZSTD_CCtx_setParameter(context.get(), ZSTD_c_checksumFlag, 1);
  std::vector<char> buffer(ZSTD_CStreamOutSize());
  const auto compress = [&](std::string_view bytes, ZSTD_EndDirective directive) -> Result<void> {
    ZSTD_inBuffer input{bytes.data(), bytes.size(), 0};
    while (true) {
      ZSTD_outBuffer output{buffer.data(), buffer.size(), 0};
      const std::size_t unflushed = ZSTD_compressStream2(context.get(), &output, &input, directive);
      if (ZSTD_isError(unflushed) != 0) throw std::runtime_error("zstd failed to compress the state file");
      if (auto written = write_compressed({buffer.data(), output.pos}); !written) return written;
      const bool is_done = directive == ZSTD_e_end ? unflushed == 0 : input.pos == input.size;
      if (is_done) return {};
    }
  };
  Result<void> added;
  write([&](std::string_view bytes) {
    added = compress(bytes, ZSTD_e_continue);
    return added.has_value();
  });
  if (!added) return added;
  return compress({}, ZSTD_e_end);
}

Result<history::StateSnapshot> snapshot_or_error(std::optional<history::StateSnapshot> snapshot,
                                                 const Decompressor& decompressor) {
  if (decompressor.error()) return *decompressor.error();
  if (!snapshot) return damaged_error();
  return std::move(*snapshot);
}

}  // namespace

Result<void> write_snapshot(int file, const history::StateSnapshot& snapshot, std::int64_t max_bytes) {
  std::int64_t file_bytes = 0;
  const auto write_to_file = [&](std::string_view bytes) -> Result<void> {
    file_bytes += std::ssize(bytes);
    if (file_bytes > max_bytes) {
      return Error{Errc::kTooLarge, fmt::format("the history exceeds the size limit of {}; raise memory.max_bytes",
                                                format_bytes(max_bytes))};
    }
    while (!bytes.empty()) {
      const ssize_t written = retry_interrupted([&] { return ::write(file, bytes.data(), bytes.size()); });
      if (written < 0) return errno_error("cannot be written");
      bytes.remove_prefix(static_cast<std::size_t>(written));
    }
    return {};
  };
  return compress_message([&](const auto& sink) { history::write_state_stream(snapshot, sink); }, write_to_file);
}

Result<history::StateSnapshot> read_snapshot(int file, const history::TopicFilter& wanted, std::size_t max_bytes,
                                             history::Extent extent) {
  Decompressor decompressor([&](std::span<char> buffer, off_t offset) {
    return retry_interrupted([&] { return ::pread(file, buffer.data(), buffer.size(), offset); });
  });
  const auto source = [&](std::span<char> buffer) { return decompressor.read(buffer); };
  return snapshot_or_error(history::read_state_stream(source, wanted, max_bytes, extent), decompressor);
}

std::string compress_answer(const std::function<void(const history::ByteSink&)>& write) {
  std::string answer;
  const auto append = [&](std::string_view bytes) -> Result<void> {
    answer += bytes;
    return {};
  };
  compress_message(write, append).value();
  return answer;
}

Result<history::StateSnapshot> read_answer(std::string_view answer, const history::TopicFilter& wanted,
                                           std::size_t max_bytes) {
  Decompressor decompressor([&](std::span<char> buffer, off_t offset) {
    return static_cast<ssize_t>(answer.copy(buffer.data(), buffer.size(), static_cast<std::size_t>(offset)));
  });
  std::size_t message_bytes = 0;
  const auto source = [&](std::span<char> buffer) {
    const std::size_t size = message_bytes > max_bytes ? 0 : decompressor.read(buffer);
    message_bytes += size;
    return size;
  };
  std::optional<history::StateSnapshot> snapshot = history::read_state_stream(source, wanted, max_bytes);
  if (message_bytes > max_bytes || (snapshot && snapshot->omitted > 0))
    return Error{Errc::kTooLarge, "needs more than " + format_bytes(static_cast<std::int64_t>(max_bytes))};
  return snapshot_or_error(std::move(snapshot), decompressor);
}

Error errno_error(const char* problem) {
  return {Errc::kIo, fmt::format("{}: {}", problem, std::generic_category().message(errno))};
}

}  // namespace tidemark::state_file
