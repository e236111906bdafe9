#include "settings/load.h"

#include <fmt/format.h>

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <filesystem>
#include <memory>
#include <sstream>
#include <system_error>
#include <vector>

#include "settings/yaml_reader.h"

namespace tidemark::settings {
namespace {

constexpr std::size_t kMaxFileBytes = 1 << 20;

Error last_error(const std::string& path) {
  const auto why = std::generic_category().message(errno);
  return {Errc::kIo, fmt::format("{}: cannot read the configuration file: {}", path, why)};
}

Error too_large(const std::string& name) {
  return {Errc::kConfig, fmt::format("{}: configuration file exceeds 1 MiB; check the --config path", name)};
}

// Reads a file or pipe. Stops one byte past the size limit so that the caller can detect oversized input.
Result<std::string> read_file(const std::string& path) {
  std::error_code ignored;
  if (std::filesystem::is_directory(path, ignored)) {
    return Error{Errc::kIo, path + ": is a directory; pass a YAML file to --config"};
  }
  const std::unique_ptr<std::FILE, int (*)(std::FILE*)> file(std::fopen(path.c_str(), "rb"), &std::fclose);
  if (!file) return last_error(path);
  std::string text(kMaxFileBytes + 1, '\0');
  text.resize(std::fread(text.data(), 1, text.size(), file.get()));
  if (std::ferror(file.get()) != 0) return last_error(path);
  return text;
}

bool is_binary(std::string_view text) {
  return std::any_of(text.begin(), text.end(), [](char c) {
    const auto byte = static_cast<unsigned char>(c);
    return (byte < 0x20 && c != '\n' && c != '\r' && c != '\t') || byte == 0x7f;
  });
}

}  // namespace

Result<Settings> load_text(std::string_view text, const std::string& name, ValidationErrors& errors) {
  if (text.size() > kMaxFileBytes) return too_large(name);
  if (is_binary(text)) return Error{Errc::kConfig, name + ": contains binary data; pass a YAML file to --config"};
  return read_yaml(std::string(text), name, errors);
}

Result<Settings> load_file(const std::string& path, ValidationErrors& errors) {
  auto text = read_file(path);
  if (!text) return text.error();
  return load_text(*text, path, errors);
}

Error with_locations(const Error& error, const std::string& path) {
  std::error_code ignored;
  // Finding line numbers means reading the configuration file again, which is impossible for a pipe.
  const bool rereadable = std::filesystem::is_regular_file(path, ignored);
  const auto text = rereadable ? read_file(path) : Result<std::string>(Error{});
  std::string all;
  std::istringstream lines(error.text());
  for (std::string line; std::getline(lines, line);) {
    const auto location = text ? find_location(*text, line.substr(0, line.find(": "))) : std::string();
    all += fmt::format("{}{}{}: {}", all.empty() ? "" : "\n", path, location, line);
  }
  return {error.code(), all};
}

}  // namespace tidemark::settings
