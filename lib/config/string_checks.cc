#include "config/string_checks.h"

#include <fmt/format.h>

#include <string>

#include "base/manual.h"
#include "base/pattern.h"
#include "base/syntax.h"
#include "base/text.h"
#include "base/time.h"
#include "base/url.h"
#include "config/suggest.h"
#include "model/rule_id.h"
#include "model/states.h"

namespace tidemark::config {
namespace {

constexpr std::size_t kMaxPathLength = 1024;

Error invalid_string_error(std::string text) { return {Errc::kConfig, std::move(text)}; }

// Returns true if `text` looks like a token, a key or PEM data rather than a file path.
bool looks_like_inline_secret(std::string_view text) {
  for (const std::string_view start : {"eyJ", "token:", "-----", "{", "data:"}) {
    if (text.substr(0, start.size()) == start) return true;
  }
  return text.size() > kMaxPathLength || !check_no_control_characters(text);
}

// Converts a pulsar:// or pulsar+ssl:// URL to an admin URL, using its first host and Pulsar's default web service
// port.
std::string default_admin_url(std::string_view binary_url) {
  const bool tls = binary_url.starts_with("pulsar+ssl");
  const auto hosts = binary_url.substr(binary_url.find("://") + 3);
  const auto first = urls::parse_host_port(hosts.substr(0, hosts.find_first_of(",;/?#")));
  return urls::Origin(tls, first ? first->host : "HOST", tls ? 8443 : 8080).url();
}

// Accepts http[s]://host[:port][/path]. `example` is suggested if the scheme is wrong.
Result<void> check_base_url(std::string_view text, std::string_view example) {
  const auto invalid = [text](const std::string& problem) {
    return invalid_string_error(urls::redact(text) + problem);
  };
  // Reject '@' anywhere in the URL. The URL parser would mistake a password that contains '/' for a port and a path.
  if (text.find('@') != std::string_view::npos)
    return invalid(" must not contain a user name or password; set credentials under 'auth'");
  if (const auto url = urls::parse_url(text); !url) {
    if (text.find(',') != std::string_view::npos) return invalid(" lists several hosts; specify only one");
    static const auto scheme = Pattern::compile("(?i)^https?://");
    if (scheme->found_in(text)) return url.error();
    return invalid(fmt::format(" must start with http:// or https://, e.g. {}", example));
  }
  if (text.find_first_of("?#") != std::string_view::npos) return invalid(" must not contain a query or fragment");
  return {};
}

// Like check_base_url(), but rejects a path.
Result<void> check_server_url(std::string_view text, std::string_view example) {
  if (auto valid = check_base_url(text, example); !valid) return valid;
  if (urls::parse_url(text)->path == "/") return {};
  return invalid_string_error(urls::redact(text) + " must not contain a path; use only the scheme, host and port");
}

}  // namespace

Result<void> check_no_control_characters(std::string_view text) {
  if (has_control_character(text)) return invalid_string_error("must be a single line without control characters");
  return {};
}

Result<void> check_broker_url(std::string_view text) {
  const bool binary = text.starts_with("pulsar://") || text.starts_with("pulsar+ssl://");
  if (binary && text.find('@') == std::string_view::npos) {
    return invalid_string_error(urls::redact(text) +
                                " uses the Pulsar binary protocol; use the admin (web service) URL, by default " +
                                default_admin_url(text));
  }
  for (const std::string& host : urls::split_cluster_url(text)) {
    if (auto valid = check_server_url(host, "http://HOST:8080"); !valid) return valid;
  }
  if (const auto url = urls::parse_cluster_url(text); !url) return url.error();
  return {};
}

Result<void> check_host_pattern(std::string_view text) {
  if (urls::parse_host_pattern(text)) return {};
  return invalid_string_error("must be HOST or *.DOMAIN, optionally followed by :PORT, e.g. *.pulsar.example");
}

Result<void> check_metadata_path(std::string_view text) {
  static const Syntax path(R"(/\.well-known/[-\w.~%/]+)");
  if (path.matches(text)) return {};
  return invalid_string_error("must be a path below /.well-known/, e.g. /.well-known/oauth-authorization-server");
}

Result<void> check_bookie_url(std::string_view text) { return check_server_url(text, "http://HOST:8000"); }

Result<void> check_prometheus_url(std::string_view text) { return check_base_url(text, "http://HOST:9090"); }

Result<void> check_issuer_url(std::string_view text) { return check_base_url(text, "https://HOST"); }

Result<void> check_proxy_url(std::string_view text) {
  if (const auto proxy = urls::parse_proxy_url(text); !proxy) return proxy.error();
  return {};
}

Result<void> check_header_name(std::string_view text) {
  static const Syntax name("[A-Za-z0-9_-]{1,128}");
  static const Syntax reserved(
      "(?i)(proxy-)?authorization|host|user-agent|connection|keep-alive|content-(length|type)|(accept|content|transfer)"
      "-encoding");
  if (!name.matches(text)) return invalid_string_error("a header name may contain only letters, digits, '-' and '_'");
  if (!reserved.matches(text)) return {};
  return invalid_string_error(
      fmt::format("the header {} is reserved; set credentials under 'auth' or in 'proxy_url'", in_quotes(text)));
}

std::optional<urls::HostPort> parse_listen_address(std::string_view text) {
  const auto address = urls::parse_host_port(fmt::format("{}{}", text.starts_with(':') ? "0.0.0.0" : "", text));
  return address && address->port ? address : std::nullopt;
}

Result<void> check_listen_address(std::string_view text) {
  if (parse_listen_address(text)) return {};
  return invalid_string_error(in_quotes(text) + " is not a valid listen address; use IP:PORT, e.g. 0.0.0.0:10920");
}

Result<void> check_file_path(std::string_view text) {
  if (looks_like_inline_secret(text)) {
    return invalid_string_error(
        "expected a file path, but the value looks like a token or certificate; save it to a file and use that path");
  }
  if (text.find("://") != std::string_view::npos) return invalid_string_error("must be a file path, not a URL");
  if (!text.empty() && text.find_first_not_of(" \t") == std::string_view::npos)
    return invalid_string_error("must not be blank");
  return {};
}

Result<void> check_date_format(std::string_view text) {
  if (text.size() == 10 && parse_iso8601(std::string(text) + "T00:00:00Z")) return {};
  return invalid_string_error(fmt::format("{} is not a valid date; use YYYY-MM-DD, e.g. 2026-12-31", in_quotes(text)));
}

Result<void> check_rule_name(std::string_view text) {
  const std::optional<model::State> state = model::parse_state_name(text);
  if (model::parse_rule_name(text) || (state && is_finding(*state))) return {};
  return invalid_string_error(fmt::format("{} is not a rule or a cursor state; see {} for their names", in_quotes(text),
                                          manual_page("docs/reference/rules.md")));
}

Result<void> check_shard_index(std::string_view text) {
  static const Syntax index("[0-9]{1,3}");
  if (index.matches(text)) return {};
  return invalid_string_error(
      fmt::format("{} is not a valid shard index; use an integer from 0 to 999", in_quotes(text)));
}

Result<void> check_group_name(std::string_view text) {
  static const Syntax name(R"([-.\w]+)");
  if (name.matches(text)) return {};
  return invalid_string_error("a group name may contain only letters, digits, '.', '_' and '-'");
}

Result<void> check_regex_syntax(std::string_view text) {
  if (const auto pattern = Pattern::compile(text); !pattern) {
    return invalid_string_error(fmt::format("{} is {}", in_quotes(text), pattern.error().text()));
  }
  return {};
}

}  // namespace tidemark::config
