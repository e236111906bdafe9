#include "base/url.h"

#include <algorithm>
#include <boost/algorithm/string/replace.hpp>
#include <boost/url/authority_view.hpp>
#include <boost/url/encode.hpp>
#include <boost/url/grammar/ci_string.hpp>
#include <boost/url/parse.hpp>
#include <boost/url/pct_string_view.hpp>
#include <boost/url/rfc/unreserved_chars.hpp>
#include <charconv>

#include "base/tokens.h"

namespace tidemark::urls {
namespace {

namespace grammar = boost::urls::grammar;
using boost::urls::unreserved_chars;

// Returns the offsets at which the authority (user, host and port) starts and ends. Also works on invalid URLs.
std::pair<std::size_t, std::size_t> find_authority(std::string_view url) {
  const auto scheme_end = url.find("://");
  const auto begin = scheme_end < url.find_first_of("/?#") ? scheme_end + 3 : 0;
  return {begin, std::min(url.find_first_of("/?#", begin), url.size())};
}

}  // namespace

std::string Origin::authority() const {
  return (host.find(':') != std::string::npos ? "[" + host + "]" : host) + ":" + std::to_string(port);
}

std::string Origin::url() const { return (tls ? "https://" : "http://") + authority(); }

std::string ClusterUrl::authority() const {
  std::string text;
  for (const Origin& host : hosts) text += (text.empty() ? "" : ",") + host.authority();
  return text;
}

std::string ClusterUrl::url() const { return (hosts.front().tls ? "https://" : "http://") + authority(); }

bool ClusterUrl::contains(const Origin& origin) const { return std::ranges::count(hosts, origin) > 0; }

std::optional<HostPort> parse_host_port(std::string_view text) {
  constexpr std::size_t kMaxHostLength = 253;
  constexpr auto kHostChars = unreserved_chars - grammar::lut_chars('~') + grammar::lut_chars(':');
  const bool ipv6 = text.starts_with('[');
  // Boost.URL 1.81 rejects IPv6 zones ("%eth0") and host names that start with an IPv4 address ("10.0.0.1.nip.io"). To
  // work around that, remove the zone or prepend an "x" to the host name, and undo the change after parsing.
  auto input = std::string(ipv6 ? "" : "x").append(text);
  std::string zone;
  if (const auto percent = input.find('%'); ipv6 && percent < input.find(']')) {
    zone = input.substr(percent + 1, input.find(']') - percent - 1);
    input.erase(percent, zone.size() + 1);
  }
  const auto parsed = boost::urls::parse_authority(input);
  if (!parsed || parsed->has_userinfo()) return std::nullopt;
  HostPort result{input.substr(1, parsed->encoded_host().size() - (ipv6 ? 2 : 1)), {}};
  auto& host = result.host;
  if (host.empty() || host.size() > kMaxHostLength || !std::ranges::all_of(host + zone, kHostChars))
    return std::nullopt;
  for (auto& c : host) c = grammar::to_lower(c);
  if (!zone.empty()) host.append("%").append(zone);
  if (!parsed->has_port()) return result;
  // The port is parsed here because Boost's port_number() returns 0 both for port 0 and for an out-of-range port.
  const auto port = parsed->port();
  if (std::from_chars(port.begin(), port.end(), result.port.emplace()).ec != std::errc{}) return std::nullopt;
  return result;
}

std::string_view without_trailing_dot(std::string_view host) {
  if (host.ends_with('.')) host.remove_suffix(1);
  return host;
}

bool HostPattern::matches(const Origin& origin) const {
  if (server.port && server.port != origin.port) return false;
  const std::string name(without_trailing_dot(server.host));
  const std::string_view host = without_trailing_dot(origin.host);
  return is_domain ? host.ends_with("." + name) : host == name;
}

std::optional<HostPattern> parse_host_pattern(std::string_view text) {
  const bool is_domain = text.starts_with("*.");
  const auto server = parse_host_port(text.substr(is_domain ? 2 : 0));
  if (!server || server->port == 0 || server->host.starts_with('.')) return std::nullopt;
  return HostPattern{*server, is_domain};
}

std::string redact(std::string_view url) {
  constexpr std::size_t kMaxLength = 100;
  if (url.find('@') != std::string_view::npos) return "the URL";
  std::string shown(url.substr(0, std::min(find_authority(url).second + 1, kMaxLength)));
  std::ranges::replace_if(shown, [](unsigned char c) { return c < ' ' || c == 0x7f; }, ' ');
  return "'" + shown + (shown.size() < url.size() ? "...'" : "'");
}

Result<Url> parse_url(std::string_view text) {
  const auto invalid = [text](const char* problem) { return Error{Errc::kConfig, redact(text) + problem}; };
  const auto [begin, end] = find_authority(text);
  const auto authority = text.substr(begin, end - begin);
  if (authority.find('@') != std::string_view::npos) {
    return invalid(" must not contain a user name or password; set credentials under 'auth'");
  }
  const bool tls = grammar::ci_is_equal(text.substr(0, begin), std::string_view("https://"));
  if (!tls && !grammar::ci_is_equal(text.substr(0, begin), std::string_view("http://"))) {
    return invalid(" must start with http:// or https://");
  }
  const auto server = parse_host_port(authority);
  if (!server || server->port == 0) {
    return invalid(" has an invalid host or port; expected HOST:PORT or [IPv6]:PORT with a port from 1 to 65535");
  }
  std::string path(text.substr(end, text.find('#') - end));
  if (!path.starts_with('/')) path.insert(path.begin(), '/');
  if (!boost::urls::parse_origin_form(path)) return invalid(" has an invalid character in its path or query");
  return Url({tls, server->host, server->port.value_or(tls ? 443 : 80)}, std::move(path));
}

Result<Url> parse_location(const Origin& server, const std::string& location) {
  if (location.starts_with('/') && !location.starts_with("//")) return Url(server, location);
  return parse_url(location);
}

std::vector<std::string> split_cluster_url(std::string_view text) {
  if (text.find('@') != std::string_view::npos) return {std::string(text)};
  const std::string scheme(text.substr(0, find_authority(text).first));
  const std::string list = boost::replace_all_copy(std::string(text), ";", ",");
  std::string_view rest = list;
  std::vector<std::string> urls{std::string(take_until(rest, ','))};
  while (!rest.empty()) {
    const std::string host(trimmed(take_until(rest, ',')));
    if (!host.empty()) urls.push_back(find_authority(host).first == 0 ? scheme + host : host);
  }
  return urls;
}

Result<ClusterUrl> parse_cluster_url(std::string_view text) {
  ClusterUrl cluster;
  for (const std::string& part : split_cluster_url(text)) {
    const auto url = parse_url(part);
    if (!url) return url.error();
    if (!cluster.hosts.empty() && url->origin.tls != cluster.hosts.front().tls)
      return Error{Errc::kConfig, "the URL mixes http:// and https://; use one scheme for all hosts"};
    if (!cluster.contains(url->origin)) cluster.hosts.push_back(url->origin);
  }
  return cluster;
}

bool has_all_hosts(std::string_view whole, std::string_view part) {
  const auto all = parse_cluster_url(whole);
  const auto some = parse_cluster_url(part);
  return all && some && std::ranges::all_of(some->hosts, [&](const Origin& host) { return all->contains(host); });
}

std::string Proxy::url() const { return (protocol == Protocol::kHttp ? "http://" : "socks5h://") + server.authority(); }

Result<Proxy> parse_proxy_url(std::string_view text) {
  constexpr std::size_t kMaxSocksFieldBytes = 255;
  const bool is_socks = text.starts_with("socks5://") || text.starts_with("socks5h://");
  if (!is_socks && !text.starts_with("http://"))
    return Error{Errc::kConfig, "must start with http://, socks5:// or socks5h://, e.g. socks5://localhost:1080"};
  text.remove_prefix(text.find("://") + 3);
  if (text.ends_with('/')) text.remove_suffix(1);
  Proxy proxy;
  proxy.protocol = is_socks ? Proxy::Protocol::kSocks5 : Proxy::Protocol::kHttp;
  if (const auto at = text.rfind('@'); at != std::string_view::npos) {
    auto login = text.substr(0, at);
    proxy.user = percent_decode(take_until(login, ':'));
    proxy.password = percent_decode(login);
    text.remove_prefix(at + 1);
  }
  if (is_socks && std::max(proxy.user.size(), proxy.password.size()) > kMaxSocksFieldBytes)
    return Error{Errc::kConfig, "SOCKS5 allows at most 255 bytes each for the user name and the password"};
  const auto server = parse_host_port(text);
  if (!server || server->port == 0)
    return Error{Errc::kConfig, "must end with HOST:PORT or [IPv6]:PORT, with a port from 1 to 65535"};
  proxy.server = {false, server->host, server->port.value_or(is_socks ? 1080 : 80)};
  return proxy;
}

std::string percent_encode(std::string_view text) { return boost::urls::encode(text, unreserved_chars); }

std::string form_encode(std::string_view text) {
  auto encoded = boost::urls::encode(text, unreserved_chars - grammar::lut_chars('~') + grammar::lut_chars("* "));
  std::ranges::replace(encoded, ' ', '+');
  return encoded;
}

std::string percent_decode(std::string_view text) {
  return form_decode(boost::replace_all_copy(std::string(text), "+", "%2B"));
}

std::string form_decode(std::string_view text) {
  if (text.find_first_of("%+") == std::string_view::npos) return std::string(text);
  std::string valid;
  for (std::size_t i = 0; i < text.size(); ++i) {
    valid += text[i] == '+' ? ' ' : text[i];
    if (text[i] == '%' && (i + 2 >= text.size() || !boost::urls::make_pct_string_view(text.substr(i, 3))))
      valid += "25";
  }
  return boost::urls::pct_string_view(valid).decode();
}

std::vector<std::pair<std::string, std::string>> parse_query(std::string_view query) {
  std::vector<std::pair<std::string, std::string>> parameters;
  while (!query.empty()) {
    auto pair = take_until(query, '&');
    if (pair.empty()) continue;
    const auto name = take_until(pair, '=');
    parameters.emplace_back(form_decode(name), form_decode(pair));
  }
  return parameters;
}

}  // namespace tidemark::urls
