#include "http/server/web_config.h"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <openssl/ssl.h>
#include <yaml-cpp/yaml.h>

#include <algorithm>
#include <filesystem>
#include <utility>

#include "base/lookup.h"
#include "base/small_file.h"
#include "base/text.h"
#include "base/text/yaml_limits.h"
#include "base/text/yaml_merge_key.h"
#include "base/units.h"
#include "http/server/password_checker.h"

namespace tidemark::http {
namespace {

// Converts the YAML of a web configuration file to a WebConfig. Reports only the first error.
class WebConfigReader {
 public:
  explicit WebConfigReader(std::string path) : path_(std::move(path)) {}

  Result<WebConfig> read(const YAML::Node& document) {
    WebConfig config;
    auto root =
        read_yaml_section(document, {"tls_server_config", "http_server_config", "basic_auth_users", "rate_limit"});
    config.tls = read_tls(root["tls_server_config"]);
    for (const auto& [user, hash] : read_yaml_section(root["basic_auth_users"], {})) {
      config.users[user] = read_scalar_text(hash);
      if (!is_bcrypt_hash(config.users[user]))
        reject(hash, "the password must be a bcrypt hash; create one with `htpasswd -nBC 10 USER`");
    }
    // The http2 key is accepted for compatibility but ignored, because this server supports only HTTP/1.1.
    auto server = read_yaml_section(root["http_server_config"], {"http2", "headers"});
    for (const auto& [name, value] :
         read_yaml_section(server["headers"], {"Content-Security-Policy", "Strict-Transport-Security",
                                               "X-Content-Type-Options", "X-Frame-Options", "X-XSS-Protection"})) {
      if (has_control_character(read_scalar_text(value))) reject(value, "a header value must be a single line");
      if (!read_scalar_text(value).empty()) config.headers[name] = read_scalar_text(value);
    }
    read_rate_limit(root["rate_limit"], config);
    if (error_) return *error_;
    return config;
  }

 private:
  using Section = std::map<std::string, YAML::Node>;  // operator[] gives a null node for a missing key.
  using Names = std::vector<std::string_view>;

  void reject(const YAML::Node& node, const std::string& problem) {
    if (!error_) error_ = Error{Errc::kConfig, fmt::format("{}:{}: {}", path_, node.Mark().line + 1, problem)};
  }

  // Returns the members of a mapping. An empty `known` list allows any key.
  Section read_yaml_section(const YAML::Node& node, const Names& known) {
    Section members;
    if (!node.IsMap()) {
      if (!node.IsNull()) reject(node, "expected lines of the form 'key: value'");
      return members;
    }
    for (const auto& member : node) {
      const auto name = read_scalar_text(member.first);
      if (name == formats::kYamlMergeKey) reject(member.first, formats::kYamlMergeKeyError);
      if (!known.empty() && std::ranges::count(known, name) == 0)
        reject(member.first, fmt::format("unknown key; expected one of {}", fmt::join(known, ", ")));
      if (!members.emplace(name, member.second).second) reject(member.first, "duplicate key; remove one");
    }
    return members;
  }

  std::string read_scalar_text(const YAML::Node& node) {
    if (node.IsScalar()) return node.Scalar();
    if (!node.IsNull()) reject(node, "expected a single value");
    return {};
  }

  std::vector<std::string> read_string_sequence(const YAML::Node& node) {
    std::vector<std::string> items;
    if (node.IsSequence()) {
      for (const auto& item : node) items.push_back(read_scalar_text(item));
    } else if (!node.IsNull()) {
      reject(node, "expected a list");
    }
    return items;
  }

  // Returns the node's value, which must be one of `names`. Returns the first name if the value is missing or invalid.
  std::string_view read_one_of(const YAML::Node& node, const Names& names) {
    const auto value = read_scalar_text(node);
    if (const auto found = std::ranges::find(names, value); found != names.end()) return *found;
    if (!value.empty()) reject(node, fmt::format("expected one of {}", fmt::join(names, ", ")));
    return names.front();
  }

  // Returns PEM text that is given either inline as `name` or in the file `name`_file.
  std::string read_inline_or_file_pem(Section& tls, const std::string& name) {
    const auto& node = tls[name + "_file"];
    const auto file = read_scalar_text(node);
    if (file.empty()) return read_scalar_text(tls[name]);
    if (!read_scalar_text(tls[name]).empty()) reject(node, fmt::format("set only one of {0} and {0}_file", name));
    // Reject PEM text given as a path, so that no error quotes a private key. "LS0t" is "---" in base64.
    if (file.find("-----") != std::string::npos || file.starts_with("LS0t") || has_control_character(file))
      reject(node, "expected a file path; put inline PEM text in '" + name + "'");
    const auto content = read_small_file((std::filesystem::path(path_).parent_path() / file).string(), name + "_file");
    if (!content) {
      reject(node, content.error().text());
      return {};
    }
    if (content->empty()) reject(node, file + " is empty");
    return *content;
  }

  std::optional<ServerTlsConfig> read_tls(const YAML::Node& node) {
    auto tls = read_yaml_section(node, {"cert", "cert_file", "key", "key_file", "client_auth_type", "client_ca",
                                        "client_ca_file", "client_allowed_sans", "min_version", "max_version",
                                        "cipher_suites", "curve_preferences", "prefer_server_cipher_suites"});
    if (tls.empty()) return std::nullopt;
    ServerTlsConfig config;
    config.cert = read_inline_or_file_pem(tls, "cert");
    config.key = read_inline_or_file_pem(tls, "key");
    if (config.cert.empty() || config.key.empty()) reject(node, "tls_server_config requires cert_file and key_file");
    config.client_ca = read_inline_or_file_pem(tls, "client_ca");
    const auto policy = read_one_of(tls["client_auth_type"],
                                    {"NoClientCert", "RequestClientCert", "RequireAnyClientCert", "RequireClientCert",
                                     "VerifyClientCertIfGiven", "RequireAndVerifyClientCert"});
    config.request_client_cert = policy != "NoClientCert";
    config.require_client_cert = policy.starts_with("Require");
    config.verify_client_cert = policy.find("Verify") != std::string_view::npos;
    config.client_allowed_sans = read_string_sequence(tls["client_allowed_sans"]);
    if (config.verify_client_cert && config.client_ca.empty())
      reject(tls["client_auth_type"], "verifying client certificates requires client_ca_file");
    if (!config.client_ca.empty() && !config.request_client_cert)
      reject(node, "the client CA has no effect; add 'client_auth_type: RequireAndVerifyClientCert'");
    if (tls["client_allowed_sans"].IsSequence() && (config.client_allowed_sans.empty() || !config.require_client_cert))
      reject(node, "client_allowed_sans requires at least one name and 'client_auth_type: RequireAndVerifyClientCert'");
    const auto version = [](std::string_view name) { return name == "TLS13" ? TLS1_3_VERSION : TLS1_2_VERSION; };
    config.min_version = version(read_one_of(tls["min_version"], {"TLS12", "TLS13", "TLS10", "TLS11"}));
    config.max_version = version(read_one_of(tls["max_version"], {"TLS13", "TLS12"}));
    if (config.min_version > config.max_version) reject(tls["min_version"], "min_version exceeds max_version");
    config.cipher_suites = read_string_sequence(tls["cipher_suites"]);
    config.curve_preferences = read_string_sequence(tls["curve_preferences"]);
    const auto& prefers_server = tls["prefer_server_cipher_suites"];
    config.prefer_server_cipher_suites = true;
    if (!read_scalar_text(prefers_server).empty() &&
        !YAML::convert<bool>::decode(prefers_server, config.prefer_server_cipher_suites))
      reject(prefers_server, "expected one of true, false");
    return config;
  }

  void read_rate_limit(const YAML::Node& node, WebConfig& config) {
    auto limit = read_yaml_section(node, {"interval", "burst"});
    const auto given = read_scalar_text(limit["interval"]);
    if (equals_any(given, {"", "0", "0s"})) return;
    const auto interval = parse_duration(given);
    config.rate_burst = parse_number<int>(read_scalar_text(limit["burst"])).value_or(0);
    if (!interval || *interval > std::chrono::hours{24} || config.rate_burst < 1)
      return reject(node, "rate_limit requires an interval from 1ms to 24h and a burst of at least 1");
    config.rate_interval = *interval;
  }

  std::string path_;
  std::optional<Error> error_;
};

}  // namespace

Result<WebConfig> load_web_config(const std::string& path) {
  const auto text = read_small_file(path, "web configuration file");
  if (!text) return text.error();
  if (const Result<void> fits = formats::check_yaml_size(*text); !fits) return fits.error().at(path);
  try {
    return WebConfigReader(path).read(YAML::Load(*text));
  } catch (const YAML::Exception& error) {
    // Omit the YAML parser's message, because it could quote a private key or password hash from the file.
    return Error{Errc::kConfig,
                 fmt::format("{}:{}: invalid YAML; check the indentation and quotes", path, error.mark.line + 1)};
  }
}

}  // namespace tidemark::http
