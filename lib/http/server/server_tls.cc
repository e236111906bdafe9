#include "http/server/server_tls.h"

#include <openssl/ssl.h>
#include <openssl/x509v3.h>

#include <algorithm>
#include <boost/asio/ssl/context.hpp>
#include <boost/asio/ssl/error.hpp>
#include <string>

#include "base/lookup.h"

namespace tidemark::http {
namespace {

Error invalid_tls_config_error(const std::string& problem) { return {Errc::kConfig, "tls_server_config: " + problem}; }

Result<void> select_algorithms(SSL_CTX* context, const ServerTlsConfig& config) {
  std::string ciphers;
  for (const auto& name : config.cipher_suites) {
    const std::string known = OPENSSL_cipher_name(name.c_str());
    if (known == "(NONE)") return invalid_tls_config_error("cipher_suites: unknown cipher suite " + name);
    // Skip TLS 1.3 cipher suites, which Prometheus does not let users configure either. They are the only suites whose
    // OpenSSL name equals their IANA name.
    if (known != name) ciphers += known + ":";
  }
  if (ciphers.empty() && !config.cipher_suites.empty()) SSL_CTX_set_min_proto_version(context, TLS1_3_VERSION);
  if (SSL_CTX_set_cipher_list(context, ciphers.empty() ? "ECDHE+AESGCM:ECDHE+CHACHA20" : ciphers.c_str()) != 1)
    return invalid_tls_config_error("cipher_suites: this OpenSSL version supports none of them");
  if (config.prefer_server_cipher_suites) SSL_CTX_set_options(context, SSL_OP_CIPHER_SERVER_PREFERENCE);
  std::string curves;
  for (const auto& name : config.curve_preferences) {
    if (!curves.empty()) curves += ':';
    curves += name.starts_with("CurveP") ? "P-" + name.substr(6) : name;
  }
  if (!curves.empty() && SSL_CTX_ctrl(context, SSL_CTRL_SET_GROUPS_LIST, 0, curves.data()) != 1)
    return invalid_tls_config_error("curve_preferences: expected CurveP256, CurveP384, CurveP521 or X25519");
  return {};
}

// True if a subject alternative name is exactly `allowed`. Wildcards are not expanded.
bool is_same_name(const GENERAL_NAME* name, const std::string& allowed) {
  int type = 0;
  const auto* value = static_cast<const ASN1_STRING*>(GENERAL_NAME_get0_value(name, &type));
  if (!equals_any(type, {GEN_DNS, GEN_EMAIL, GEN_URI})) return false;
  return allowed == std::string_view(reinterpret_cast<const char*>(ASN1_STRING_get0_data(value)),
                                     static_cast<std::size_t>(ASN1_STRING_length(value)));
}

}  // namespace

Result<std::shared_ptr<boost::asio::ssl::context>> make_server_context(const ServerTlsConfig& config) {
  using boost::asio::buffer;
  using Context = boost::asio::ssl::context;
  auto context = std::make_shared<Context>(Context::tls_server);
  auto* native = context->native_handle();
  SSL_CTX_set_min_proto_version(native, config.min_version);
  SSL_CTX_set_max_proto_version(native, config.max_version);
  // Disable TLS session resumption, so that the client certificate is verified again on every connection.
  SSL_CTX_set_options(native, SSL_OP_NO_TICKET | SSL_OP_NO_RENEGOTIATION);
  SSL_CTX_set_session_cache_mode(native, SSL_SESS_CACHE_OFF);
  SSL_CTX_set_num_tickets(native, 0);
  // Fail on an encrypted key. By default, OpenSSL would prompt for its passphrase on the terminal.
  SSL_CTX_set_default_passwd_cb(native, [](char*, int, int, void*) { return -1; });
  boost::system::error_code ec;
  context->use_certificate_chain(buffer(config.cert), ec);
  if (ec) return invalid_tls_config_error("cert_file is not a usable PEM certificate: " + ec.message());
  context->use_private_key(buffer(config.key), Context::pem, ec);
  if (ec || SSL_CTX_check_private_key(native) != 1)
    return invalid_tls_config_error("key_file must be the unencrypted PEM key of the certificate in cert_file");
  if (!config.client_ca.empty()) context->add_certificate_authority(buffer(config.client_ca), ec);
  if (ec) return invalid_tls_config_error("client_ca_file is not a PEM certificate: " + ec.message());
  // Accept an intermediate certificate in client_ca_file as a trust anchor, as Prometheus does.
  X509_VERIFY_PARAM_set_flags(SSL_CTX_get0_param(native), X509_V_FLAG_PARTIAL_CHAIN);
  if (config.request_client_cert) {
    const SSL_verify_cb accept_any = [](int, X509_STORE_CTX*) { return 1; };
    SSL_CTX_set_verify(native, SSL_VERIFY_PEER | (config.require_client_cert ? SSL_VERIFY_FAIL_IF_NO_PEER_CERT : 0),
                       config.verify_client_cert ? nullptr : accept_any);
  }
  if (auto selected = select_algorithms(native, config); !selected) return selected.error();
  return context;
}

bool is_client_allowed(ssl_st* session, const ServerTlsConfig& config) {
  if (config.client_allowed_sans.empty()) return true;
  auto* certificate = SSL_get0_peer_certificate(session);
  if (certificate == nullptr) return false;
  const std::unique_ptr<GENERAL_NAMES, void (*)(GENERAL_NAMES*)> names(
      static_cast<GENERAL_NAMES*>(X509_get_ext_d2i(certificate, NID_subject_alt_name, nullptr, nullptr)),
      &GENERAL_NAMES_free);
  return std::ranges::any_of(config.client_allowed_sans, [&](const std::string& allowed) {
    for (int i = 0; i < sk_GENERAL_NAME_num(names.get()); ++i) {
      if (is_same_name(sk_GENERAL_NAME_value(names.get(), i), allowed)) return true;
    }
    return X509_check_ip_asc(certificate, allowed.c_str(), 0) == 1;
  });
}

bool is_plain_http(const boost::system::error_code& handshake_error) {
  return handshake_error.category() == boost::asio::error::get_ssl_category() &&
         ERR_GET_REASON(static_cast<unsigned long>(handshake_error.value())) == SSL_R_HTTP_REQUEST;
}

}  // namespace tidemark::http
