#include "config/client_conf.h"

#include <fmt/format.h>
#include <strings.h>

#include <algorithm>
#include <array>
#include <map>
#include <sstream>

#include "base/json/sax_reader.h"
#include "base/syntax.h"
#include "base/text/base64.h"
#include "base/tokens.h"
#include "base/url.h"
#include "config/string_checks.h"

namespace tidemark::config {
namespace {

struct Property {
  std::string value;
  int line = 0;

  bool equals_ignoring_case(const char* word) const { return strcasecmp(value.c_str(), word) == 0; }
};

std::string trim_property_whitespace(std::string_view text) { return std::string(trimmed(text, " \t\r\n\f")); }

std::string unescape_property(std::string_view text) {
  std::string value;
  while (!text.empty()) {
    const auto part = text.substr(0, text.starts_with("\\u") ? 6 : text.starts_with('\\') ? 2 : 1);
    text.remove_prefix(part.size());
    // Decode \t, \n, \r, \f and \uXXXX as in JSON. For any other escape, Java keeps the character after the backslash.
    if (part.size() > 1 && std::string_view("tnrfu").find(part[1]) != std::string_view::npos) {
      if (const auto decoded = formats::unescape_json(part)) value += *decoded;
    } else {
      value += part.back();
    }
  }
  return value;
}

// Parses the format of java.util.Properties.load().
std::map<std::string, Property> parse_properties(std::string_view text) {
  std::map<std::string, Property> properties;
  std::istringstream lines{std::string(text)};
  int number = 0;
  for (std::string line; std::getline(lines, line);) {
    const int first = ++number;
    line = trim_property_whitespace(line);
    if (line.empty() || line.starts_with('#') || line.starts_with('!')) continue;
    // An odd number of trailing backslashes continues the line.
    for (std::string next; (line.size() - (line.find_last_not_of('\\') + 1)) % 2 == 1; ++number) {
      line.pop_back();
      if (std::getline(lines, next)) line += trim_property_whitespace(next);
    }
    const auto key = line.substr(0, line.find_first_of("=: \t"));
    auto value = trim_property_whitespace(line.substr(key.size()));
    if (value.starts_with('=') || value.starts_with(':')) value.erase(0, 1);
    properties[key] = {trim_property_whitespace(unescape_property(value)), first};
  }
  return properties;
}

// Parses authParams, which is either a JSON object or "key1:value1,key2:value2".
formats::FlatObject parse_auth_params(const std::string& text) {
  if (auto json = formats::read_flat_object(text)) return *json;
  formats::FlatObject params;
  std::istringstream pairs(text);
  for (std::string pair; std::getline(pairs, pair, ',');) {
    const auto colon = pair.find(':');
    if (colon != std::string::npos)
      params[trim_property_whitespace(pair.substr(0, colon))] = trim_property_whitespace(pair.substr(colon + 1));
  }
  return params;
}

// Converts file:///path, file://localhost/path or file:/path to a path. Other text is unchanged.
std::string file_url_to_path(const std::string& text) {
  if (!text.starts_with("file:")) return text;
  const std::string_view prefix = text.starts_with("file://localhost/") ? "file://localhost"
                                  : text.starts_with("file://")         ? "file://"
                                                                        : "file:";
  return urls::percent_decode(text.substr(prefix.size()));
}

Error auth_params_error(const std::string& form) { return {Errc::kConfig, "expected " + form}; }

// Refuses a value of an OAuth2 parameter. Quotes the value only if it looks like a keyword rather than a secret.
Error unsupported_oauth2_form(const char* parameter, const std::string& value, const char* supported) {
  static const Syntax keyword("[A-Za-z_]{1,40}:?");
  return {Errc::kConfig, fmt::format("{}{} is not supported; use {}", parameter,
                                     keyword.matches(value) ? " '" + value + "'" : "", supported)};
}

// Returns the content of a data: URL (RFC 2397), or an empty string if its base64 is invalid.
std::string decode_data_url(const std::string& url) {
  const auto comma = url.find(',');
  std::string data = url.substr(comma + 1);
  // In JSON that was not encoded, a '%' is part of the secret.
  if (!data.starts_with('{') || data.find('"') == std::string::npos) data = urls::percent_decode(data);
  if (!url.substr(0, comma).ends_with(";base64")) return data;
  data.resize((data.size() + 3) / 4 * 4, '=');
  return formats::decode_base64(data).value_or("");
}

Result<void> read_oauth2_key(const std::string& key, Auth& auth) {
  static const Syntax remote_url("(?i)((?:https?|ftp|jar):).*");
  if (remote_url.matches(key))
    return unsupported_oauth2_form("privateKey scheme", std::string(remote_url.capture(key)), "a file: or data: URL");
  if (key.starts_with("data:")) {
    auth.inline_secrets.oauth2_key = decode_data_url(key);
  } else {
    auth.oauth2.key_file = file_url_to_path(key);
  }
  if (auth.uses_oauth2()) return {};
  return auth_params_error(R"({"privateKey":"file:///PATH","issuerUrl":"URL","audience":"AUDIENCE"})");
}

Result<void> read_tls_client_auth(const std::string& client_id, OAuth2& oauth2) {
  const auto issuer = urls::parse_url(oauth2.issuer_url);
  if (!issuer || !issuer->origin.tls || oauth2.tls_client.cert_file.empty() || oauth2.tls_client.key_file.empty())
    return Error{Errc::kConfig, "tls_client_auth requires an https:// issuerUrl, tlsCertFile and tlsKeyFile"};
  oauth2.tls_client.client_id = client_id.empty() ? "pulsar-client" : client_id;  // Pulsar's default
  return {};
}

Result<void> read_oauth2_params(const std::string& text, Cluster& cluster) {
  auto params = parse_auth_params(text);
  if (const auto& type = params["type"]; !type.empty() && type != "client_credentials")
    return unsupported_oauth2_form("type", type, "client_credentials");
  auto& oauth2 = cluster.auth.oauth2;
  oauth2.issuer_url = params["issuerUrl"];
  oauth2.audience = params["audience"];
  oauth2.scope = params["scope"];
  oauth2.ca_file = params["trustCertsFilePath"];
  if (oauth2.metadata_path.empty()) oauth2.metadata_path = params["wellKnownMetadataPath"];
  if (const auto valid = check_metadata_path(oauth2.metadata_path); !valid && !oauth2.metadata_path.empty())
    return valid.error().at("wellKnownMetadataPath");
  // Like Pulsar, use the certificate only together with its key.
  if (!params["tlsCertFile"].empty() && !params["tlsKeyFile"].empty()) {
    oauth2.tls_client.cert_file = file_url_to_path(params["tlsCertFile"]);
    oauth2.tls_client.key_file = file_url_to_path(params["tlsKeyFile"]);
  }
  const Property method{params["tokenEndpointAuthMethod"]};
  if (method.equals_ignoring_case("tls_client_auth")) return read_tls_client_auth(params["clientId"], oauth2);
  if (!method.value.empty() && !method.equals_ignoring_case("client_secret_post"))
    return unsupported_oauth2_form("tokenEndpointAuthMethod", method.value, "client_secret_post or tls_client_auth");
  return read_oauth2_key(params["privateKey"], cluster.auth);
}

// This plugin always uses the metadata path of RFC 8414, whatever its parameters say.
Result<void> read_standard_oauth2_params(const std::string& text, Cluster& cluster) {
  cluster.auth.oauth2.metadata_path = "/.well-known/oauth-authorization-server";
  return read_oauth2_params(text, cluster);
}

Result<void> read_token_params(const std::string& text, Cluster& cluster) {
  auto params = parse_auth_params(text);
  auto& auth = cluster.auth;
  if (text.starts_with("file:")) {
    auth.token_file = file_url_to_path(text);
  } else {
    auth.inline_secrets.token = text.starts_with('{') || text.starts_with("token:") ? params["token"] : text;
  }
  if (auth == Auth{}) return auth_params_error("token:TOKEN or file:///PATH");
  return {};
}

Result<void> read_basic_params(const std::string& text, Cluster& cluster) {
  auto params = parse_auth_params(text);
  cluster.auth.basic.user = params["userId"];
  cluster.auth.inline_secrets.password = params["password"];
  if (!params["userId"].empty() && !params["password"].empty()) return {};
  return auth_params_error(R"({"userId":"USER","password":"PASSWORD"})");
}

Result<void> read_tls_params(const std::string& text, Cluster& cluster) {
  auto params = parse_auth_params(text);
  if (!text.empty()) {
    cluster.tls.cert_file = file_url_to_path(params["tlsCertFile"]);
    cluster.tls.key_file = file_url_to_path(params["tlsKeyFile"]);
  }
  if (!cluster.tls.cert_file.empty() && !cluster.tls.key_file.empty()) return {};
  return auth_params_error("tlsCertFile:PATH,tlsKeyFile:PATH");
}

struct AuthPlugin {
  std::string_view name;
  Result<void> (*read_params)(const std::string& text, Cluster& cluster);
};
constexpr auto kAuthPlugins = std::to_array<AuthPlugin>({
    {"AuthenticationToken", read_token_params},
    {"AuthenticationOAuth2", read_oauth2_params},
    {"AuthenticationOAuth2StandardAuthzServer", read_standard_oauth2_params},
    {"AuthenticationBasic", read_basic_params},
    {"AuthenticationTls", read_tls_params},
});

}  // namespace

Result<Cluster> parse_client_conf(std::string_view text, const std::string& path) {
  auto properties = parse_properties(text);
  const auto invalid = [&](const char* key, const std::string& problem) {
    const int line = properties[key].line;
    return Error{Errc::kConfig,
                 fmt::format("{}{}: {}: {}", path, line > 0 ? fmt::format(":{}", line) : "", key, problem)};
  };
  Cluster cluster;
  const auto* url_key = properties["webServiceUrl"].value.empty() ? "serviceUrl" : "webServiceUrl";
  cluster.url = properties[url_key].value;
  if (const auto valid = check_broker_url(cluster.url); !valid && !cluster.url.empty())
    return invalid(url_key, valid.error().text());

  if (properties["useKeyStoreTls"].equals_ignoring_case("true")) {
    return invalid("useKeyStoreTls",
                   "Java key stores are not supported; export the CA with `keytool -list -rfc -keystore FILE > ca.crt` "
                   "and use tlsTrustCertsFilePath=ca.crt instead");
  }
  cluster.tls.ca_file = properties["tlsTrustCertsFilePath"].value;
  cluster.tls.cert_file = properties["tlsCertificateFilePath"].value;
  cluster.tls.key_file = properties["tlsKeyFilePath"].value;
  cluster.tls.verify = !properties["tlsAllowInsecureConnection"].equals_ignoring_case("true");
  // Pulsar's default client.conf disables host name verification. Apply that setting only if a custom CA file is set.
  // With the system's CAs and no host name check, any public website's certificate would be accepted.
  cluster.tls.verify_hostname =
      cluster.tls.ca_file.empty() || !properties["tlsEnableHostnameVerification"].equals_ignoring_case("false");

  const auto& class_name = properties["authPlugin"].value;
  const auto plugin = class_name.substr(class_name.rfind('.') + 1);
  if (class_name.empty() && !properties["authParams"].value.empty()) {
    return invalid("authParams",
                   "has no effect without authPlugin; for a token, add "
                   "authPlugin=org.apache.pulsar.client.impl.auth.AuthenticationToken");
  }
  if (class_name.empty() || plugin == "AuthenticationDisabled") {
    if (cluster == Cluster{}) return invalid("webServiceUrl", "not set; pass the client.conf that pulsar-admin uses");
    return cluster;
  }
  const auto* supported = std::ranges::find(kAuthPlugins, plugin, &AuthPlugin::name);
  if (supported == kAuthPlugins.end()) {
    static const Syntax class_syntax(R"(\w*Auth\w{0,60})");  // Other text could be a misplaced secret.
    return invalid("authPlugin",
                   fmt::format("unsupported plugin{}; use AuthenticationToken, AuthenticationOAuth2, AuthenticationTls "
                               "or AuthenticationBasic",
                               class_syntax.matches(plugin) ? " " + plugin : ""));
  }
  if (auto read = supported->read_params(properties["authParams"].value, cluster); !read)
    return invalid("authParams", read.error().text());
  const auto& oauth2 = cluster.auth.oauth2;
  for (const auto& file :
       {cluster.auth.token_file, oauth2.key_file, oauth2.tls_client.cert_file, oauth2.tls_client.key_file}) {
    if (const auto valid = check_file_path(file); !valid) return invalid("authParams", valid.error().text());
  }
  cluster.auth.inline_secrets.source = path;
  return cluster;
}

}  // namespace tidemark::config
