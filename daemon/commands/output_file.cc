#include "daemon/commands/output_file.h"

#include <fmt/format.h>
#include <unistd.h>

#include <cerrno>
#include <iostream>
#include <system_error>

#include "base/private_file.h"

namespace tidemark::daemon {
namespace {

namespace fs = std::filesystem;

bool is_stdout(const std::string& path) { return path.empty() || path == "-"; }

Error write_error(const std::string& path, int error_number) {
  return {Errc::kIo,
          path + ": cannot be written: " + std::generic_category().message(error_number != 0 ? error_number : EIO)};
}

// Resolves symbolic links, so that a rename replaces the target file and keeps the link.
fs::path resolve_links(const std::string& path) {
  std::error_code failed;
  auto file = fs::canonical(path, failed);
  return failed ? fs::path(path) : file;
}

fs::path temporary_path(fs::path file) { return file += ".part"; }

}  // namespace

OutputFile::~OutputFile() {
  if (target_.empty()) return;
  buffer_.close();
  std::error_code ignored;
  fs::remove(open_path_, ignored);
}

Result<void> OutputFile::open(const std::string& path, Mode mode) {
  path_ = path;
  if (is_stdout(path)) return {};
  auto file = resolve_links(path);
  std::error_code failed;
  const bool replaceable = !fs::exists(file, failed) || fs::is_regular_file(file, failed);
  if (mode == Mode::kAtomic && replaceable) {
    if (auto writable = check(path); !writable) return writable;
    target_ = file;
    file = temporary_path(file);
  }
  open_path_ = file;
  create_private_file(open_path_, ExistingFile::kMakePrivate);
  errno = 0;
  if (buffer_.open(open_path_, std::ios::out | std::ios::binary | std::ios::trunc) != nullptr) return {};
  const auto error_number = errno;
  target_.clear();
  return write_error(path, error_number);
}

Result<void> OutputFile::finish() {
  const bool written = static_cast<bool>(stream().flush());
  if (is_stdout(path_)) {
    if (written) return {};
    return Error{Errc::kIo, "standard output: write failed; check for a full disk"};
  }
  errno = 0;
  const bool closed = buffer_.close() != nullptr;
  if (!written || !closed) return write_error(path_, buffer_.error_number() != 0 ? buffer_.error_number() : errno);
  if (target_.empty()) return {};
  if (std::rename(open_path_.c_str(), target_.c_str()) != 0) return write_error(path_, errno);
  target_.clear();
  return {};
}

Result<void> OutputFile::check(const std::string& path, const std::vector<std::string>& inputs) {
  if (is_stdout(path)) return {};
  const auto file = resolve_links(path);
  std::error_code failed;
  for (const auto& input : inputs) {
    for (const auto& output : {file, temporary_path(file)}) {
      if (fs::equivalent(input, output, failed)) {
        return Error{Errc::kConfig, fmt::format("--out: {} would overwrite the input file {}", path, input)};
      }
    }
  }
  const auto folder = file.has_parent_path() ? file.parent_path() : fs::path(".");
  if (fs::is_directory(file, failed)) return write_error(path, EISDIR);
  const bool exists = fs::exists(file, failed);
  if (::access(exists ? file.c_str() : folder.c_str(), W_OK) == 0) return {};
  return write_error(path, errno);
}

void OutputFile::Buffer::record_error(bool failed) {
  if (failed && error_number_ == 0) error_number_ = errno;
}

OutputFile::Buffer::int_type OutputFile::Buffer::overflow(int_type c) {
  errno = 0;
  const auto put = std::filebuf::overflow(c);
  record_error(traits_type::eq_int_type(put, traits_type::eof()));
  return put;
}

std::streamsize OutputFile::Buffer::xsputn(const char* text, std::streamsize size) {
  errno = 0;
  const auto put = std::filebuf::xsputn(text, size);
  record_error(put != size);
  return put;
}

int OutputFile::Buffer::sync() {
  errno = 0;
  const int done = std::filebuf::sync();
  record_error(done != 0);
  return done;
}

std::ostream& OutputFile::stream() { return is_stdout(path_) ? std::cout : file_; }

}  // namespace tidemark::daemon
