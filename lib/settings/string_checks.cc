#include "settings/string_checks.h"

#include <fmt/format.h>

#include <algorithm>
#include <string>

#include "base/pattern.h"
#include "base/time.h"
#include "base/url.h"
#include "settings/suggest.h"

namespace tidemark::settings {
namespace {

constexpr std::size_t kLongestFileName = 1024;

Error invalid_string(std::string text) { return {Errc::kConfig, std::move(text)}; }

// A token, a "token:..." of a client's configuration, a PEM file.
bool looks_like_content(std::string_view text) {
  for (const std::string_view start : {"eyJ", "token:", "-----"}) {
    if (text.substr(0, start.size()) == start) return true;
  }
  return text.size() > kLongestFileName || !is_any_text(text);
}

}  // namespace

Result<void> is_any_text(std::string_view text) {
  const auto is_control = [](char c) { return static_cast<unsigned char>(c) < 0x20 || c == 0x7f; };
  if (std::any_of(text.begin(), text.end(), is_control)) return invalid_string("must be one line of plain text");
  return {};
}

Result<void> is_base_url(std::string_view text) {
  const auto invalid = [text](const char* problem) { return invalid_string(urls::redact(text) + problem); };
  // A password that contains '/' would otherwise be parsed as a port and a path.
  if (text.find('@') != std::string_view::npos)
    return invalid(" must not contain a user name or password; set credentials under 'auth'");
  if (text.starts_with("pulsar://") || text.starts_with("pulsar+ssl://")) {
    return invalid(" uses the Pulsar binary protocol; use the admin (web service) URL, e.g. http://HOST:8080");
  }
  if (const auto url = urls::parse_url(text); !url) {
    return text.find(',') == std::string_view::npos ? url.error() : invalid(" lists several hosts; specify only one");
  }
  if (text.find_first_of("?#") != std::string_view::npos) return invalid(" must not contain a query or fragment");
  return {};
}

Result<void> is_url(std::string_view text) {
  if (auto valid = is_base_url(text); !valid) return valid;
  if (urls::parse_url(text)->path == "/") return {};
  return invalid_string(urls::redact(text) + " must not contain a path; use only the scheme, host and port");
}

Result<void> is_listen_address(std::string_view text) {
  if (const auto address = urls::parse_host_port(text); address && address->port) return {};
  return invalid_string(in_quotes(text) + " is not a valid listen address; use IP:PORT, e.g. 0.0.0.0:10920");
}

Result<void> is_file_name(std::string_view text) {
  if (looks_like_content(text)) {
    return invalid_string(
        "must name a file, and this looks like what should be in the file; put it there and give the name");
  }
  if (text.find("://") != std::string_view::npos) return invalid_string("must be a file's name, not a URL");
  if (!text.empty() && text.find_first_not_of(" \t") == std::string_view::npos)
    return invalid_string("is nothing but blanks");
  return {};
}

Result<void> is_date(std::string_view text) {
  if (text.size() == 10 && parse_iso8601(std::string(text) + "T00:00:00Z")) return {};
  return invalid_string(fmt::format("{} is not a date; write e.g. 2026-12-31", in_quotes(text)));
}

Result<void> is_shard(std::string_view text) {
  const bool digits = std::all_of(text.begin(), text.end(), [](char c) { return c >= '0' && c <= '9'; });
  if (digits && !text.empty() && text.size() <= 3) return {};
  return invalid_string(fmt::format("{} is not the number of a shard; they are numbered from 0", in_quotes(text)));
}

Result<void> is_regex(std::string_view text) {
  if (const auto pattern = Pattern::compile(text); !pattern) {
    return invalid_string(fmt::format("{} is {}", in_quotes(text), pattern.error().text()));
  }
  return {};
}

}  // namespace tidemark::settings
