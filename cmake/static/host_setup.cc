// Linked into the static programs. It makes their copies of glibc and OpenSSL work on any Linux distribution.
#include <nss.h>
#include <openssl/crypto.h>
#include <unistd.h>

#include <cstdlib>
#include <initializer_list>

namespace {

// /etc/nsswitch.conf can name modules such as mdns or sss. They are shared libraries for the host's glibc, and loading
// them can crash a static program. Only "files" and "dns" are built in.
void use_built_in_name_services() {
  __nss_configure_lookup("hosts", "files dns");
  __nss_configure_lookup("passwd", "files");
  __nss_configure_lookup("services", "files");
}

bool has_value(const char* variable) {
  const char* value = std::getenv(variable);
  return value != nullptr && *value != '\0';
}

// By default, OpenSSL looks only in /usr/lib/ssl, which is specific to Debian.
void find_ca_certificates() {
  if (has_value("SSL_CERT_FILE") || has_value("SSL_CERT_DIR")) return;
  // These folders can hold certificates that are not in the bundle. OpenSSL skips a folder that does not exist.
  setenv("SSL_CERT_DIR", "/etc/ssl/certs:/etc/pki/tls/certs", /*replace=*/1);
  for (const char* bundle : {
           "/etc/ssl/certs/ca-certificates.crt",                 // Debian, Ubuntu, Alpine
           "/etc/pki/tls/certs/ca-bundle.crt",                   // Red Hat
           "/etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem",  // Red Hat, Fedora
           "/etc/ssl/ca-bundle.pem",                             // SUSE
           "/etc/ssl/cert.pem",                                  // Alpine
       }) {
    if (access(bundle, R_OK) != 0) continue;
    setenv("SSL_CERT_FILE", bundle, /*replace=*/1);
    return;
  }
}

// Runs before other static initializers and before any thread starts.
[[gnu::constructor(101)]] void set_up_host() {
  use_built_in_name_services();
  find_ca_certificates();
  // The host's openssl.cnf is written for another OpenSSL, and can name providers that are shared libraries.
  OPENSSL_init_crypto(OPENSSL_INIT_NO_LOAD_CONFIG, nullptr);
}

}  // namespace
