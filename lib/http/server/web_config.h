#pragma once
// Reads the web configuration file that Prometheus and its exporters accept as --web.config.file. See
// https://prometheus.io/docs/prometheus/latest/configuration/https/.

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "base/result.h"
#include "base/time.h"

namespace tidemark::http {

// The tls_server_config section, with the content of the files that it names.
struct ServerTlsConfig {
  bool operator==(const ServerTlsConfig&) const = default;

  std::string cert;       // PEM certificate chain.
  std::string key;        // PEM private key. Never log it.
  std::string client_ca;  // PEM certificates of the CAs that sign client certificates.
  bool request_client_cert = false;
  bool require_client_cert = false;
  bool verify_client_cert = false;
  std::vector<std::string> client_allowed_sans;
  int min_version = 0;  // Lowest TLS version, as an OpenSSL constant such as TLS1_2_VERSION.
  int max_version = 0;
  std::vector<std::string> cipher_suites;      // IANA names of the allowed cipher suites.
  std::vector<std::string> curve_preferences;  // Elliptic curves, named as in Prometheus, e.g. CurveP256.
  bool prefer_server_cipher_suites = true;
};

struct WebConfig {
  bool operator==(const WebConfig&) const = default;

  std::optional<ServerTlsConfig> tls;
  std::map<std::string, std::string> users;    // bcrypt hashes by user name. Never log a hash.
  std::map<std::string, std::string> headers;  // HTTP headers added to every response.
  Duration rate_interval{0};                   // Minimum average time between requests; 0 means no limit.
  int rate_burst = 1;
};

// Reads the web configuration file and the PEM files that it refers to. Relative paths start at the directory of
// `path`. Returns kConfig with the file and line of the first error. Errors contain no keys, hashes or passwords.
// Blocking and thread-safe.
Result<WebConfig> load_web_config(const std::string& path);

}  // namespace tidemark::http
