#include "poller/collect/denial.h"

#include <fmt/format.h>

#include "base/json/sax_reader.h"
#include "base/syntax.h"
#include "base/url.h"

namespace tidemark::collect {
namespace {

// Returns `name` if it is safe in a shell command, and otherwise the placeholder.
std::string shell_safe_name_or(const std::string& name, const char* placeholder) {
  static const Syntax safe("[[:alnum:]_.:=@/-]{1,200}");
  return safe.matches(name) && !name.starts_with('-') ? name : placeholder;
}

// Returns the tenant whose admins may request `path`, or an empty string if the path requires a super-user.
std::string tenant_in_path(std::string_view path) {
  static const Syntax tenant_path("/admin/v2/(?:namespaces|persistent|schemas|tenants)/([^/?]*).*");
  return urls::form_decode(tenant_path.capture(path));
}

std::string explain_permission(std::string_view path, const std::string& role) {
  const auto subject = role == "ROLE" ? "the role" : "role '" + role + "'";
  const auto tenant = tenant_in_path(path);
  if (tenant.empty()) {
    return "permission denied: " + subject +
           " is not a super-user; pass --tenant TENANT if it is a tenant admin, or add it to superUserRoles in "
           "broker.conf";
  }
  // There is no command to paste, because `tenants update --admin-roles` replaces the whole list.
  return fmt::format(
      "permission denied: {} is not an admin of tenant '{}'; ask a super-user to add the role to the tenant's "
      "adminRoles, and to keep the existing ones",
      subject, shell_safe_name_or(tenant, "TENANT"));
}

}  // namespace

bool is_missing_permission(const http::Head& response) {
  if (response.status != 401) return response.status == 403;
  // Pulsar uses HTTP 401 for two errors, which only the body tells apart. Invalid credentials give Jetty's error page,
  // and a missing permission gives JSON with a "reason".
  auto body = formats::read_flat_object(response.reason).value_or(formats::FlatObject{});
  const auto& reason = body["reason"];
  return !reason.empty() && !reason.ends_with("Unauthorized") && reason.find("uthenticat") == std::string::npos;
}

std::string explain_denial(std::string_view path, const http::Head& response, const http::Identity& identity,
                           TimeMs now_ms) {
  using Kind = http::Identity::Kind;
  const auto role = shell_safe_name_or(identity.claims.subject, "ROLE");
  if (is_missing_permission(response)) return explain_permission(path, role);
  switch (identity.kind) {
    case Kind::kNone:
      return "authentication is required; pass --token-file FILE (auth.token_file) or --client-conf FILE, or set "
             "PULSAR_TOKEN";
    case Kind::kBasic:
      return "authentication failed; check the user name and the password in " + identity.source;
    case Kind::kOAuth2:
      return "authentication failed: the OAuth2 token was rejected; check that the brokers trust the issuer and accept "
             "--oauth2-audience (auth.oauth2.audience)";
    case Kind::kToken:
      break;
  }
  const auto expiry = identity.claims.expires_ms;
  if (expiry && *expiry <= response.date.value_or(now_ms)) {
    return fmt::format(
        "the token in {} expired at {}; create a new one with the cluster's key, `pulsar tokens create --secret-key "
        "secret.key --subject {} > new.jwt`, and pass --token-file new.jwt",
        identity.source, format_iso8601(*expiry), role);
  }
  const auto rejected = "authentication failed: the token in " + identity.source + " was rejected; ";
  if (identity.claims.subject.empty() && !expiry)
    return rejected + "it does not look like a JWT, so check that it is complete, unquoted and not base64-encoded";
  return rejected + "pass --token-file FILE with a token that was issued for this cluster";
}

}  // namespace tidemark::collect
