#include "base/small_file.h"

#include <array>
#include <cerrno>
#include <cstdio>
#include <filesystem>
#include <map>
#include <memory>
#include <mutex>
#include <system_error>
#include <utility>

namespace tidemark {
namespace {

Result<std::string> read_uncached(const std::string& path, const std::string& kind) {
  Result<std::string> bytes = read_file_bytes(path, std::size_t{1} << 20);
  if (bytes) return decode_text_file(std::move(*bytes));
  const std::string reason = bytes.error().code() == Errc::kTooLarge ? "it is larger than 1 MiB" : bytes.error().text();
  return Error{Errc::kConfig, path + ": cannot read the " + kind + ": " + reason};
}

}  // namespace

Result<std::string> read_file_bytes(const std::string& path, std::size_t max_bytes) {
  const std::unique_ptr<std::FILE, int (*)(std::FILE*)> file(std::fopen(path.c_str(), "rb"), &std::fclose);
  if (!file) return Error{Errc::kIo, std::generic_category().message(errno)};
  std::string bytes;
  std::error_code unknown;
  if (const auto size = std::filesystem::file_size(path, unknown); !unknown && size <= max_bytes) bytes.reserve(size);
  std::array<char, 4096> block{};
  while (std::feof(file.get()) == 0) {
    const std::size_t size = std::fread(block.data(), 1, block.size(), file.get());
    if (std::ferror(file.get()) != 0) return Error{Errc::kIo, std::generic_category().message(errno)};
    if (bytes.size() + size > max_bytes) return Error{Errc::kTooLarge, "the file is too large"};
    bytes.append(block.data(), size);
  }
  return bytes;
}

std::string decode_text_file(std::string bytes) {
  if (bytes.starts_with("\xEF\xBB\xBF")) return bytes.substr(3);
  const bool is_big_endian = bytes.starts_with("\xFE\xFF");
  if (!is_big_endian && !bytes.starts_with("\xFF\xFE")) return bytes;
  std::u16string units;
  for (std::size_t i = 2; i + 1 < bytes.size(); i += 2) {
    const auto first = static_cast<unsigned char>(bytes[i]);
    const auto second = static_cast<unsigned char>(bytes[i + 1]);
    units += static_cast<char16_t>(is_big_endian ? first << 8 | second : second << 8 | first);
  }
  try {
    return std::filesystem::path(units).string();  // the only such conversion in C++20 that is not deprecated
  } catch (const std::filesystem::filesystem_error&) {
    return bytes;  // It is not UTF-16 after all.
  }
}

Result<std::string> read_small_file(const std::string& path, const std::string& kind) {
  std::error_code ignored;
  if (!std::filesystem::is_other(path, ignored)) return read_uncached(path, kind);
  static std::mutex mutex;
  static std::map<std::string, std::string> pipes;
  const std::lock_guard lock(mutex);
  if (const auto known = pipes.find(path); known != pipes.end()) return known->second;
  auto text = read_uncached(path, kind);
  if (text) pipes.emplace(path, *text);
  return text;
}

}  // namespace tidemark
