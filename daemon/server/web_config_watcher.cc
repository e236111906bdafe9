#include "daemon/server/web_config_watcher.h"

#include "base/log.h"

namespace tidemark::daemon {
namespace {

// True if `next` turns off basic authentication, TLS or a check of client certificates that `current` has.
bool weakens_security(const http::WebConfig& current, const http::WebConfig& next) {
  if (!current.users.empty() && next.users.empty()) return true;
  if (!current.tls) return false;
  if (!next.tls) return true;
  return (current.tls->require_client_cert && !next.tls->require_client_cert) ||
         (current.tls->verify_client_cert && !next.tls->verify_client_cert);
}

}  // namespace

Result<void> WebConfigWatcher::load() {
  auto config = http::load_web_config(path_);
  if (!config) return config.error();
  if (policy_) {
    const auto& current = policy_->config();
    if (*config == current) return {};
    // Refuse a reload that weakens security. An empty or half-written file is often valid, and would open the port to
    // everyone.
    if (weakens_security(current, *config)) {
      return Error{Errc::kConfig, path_ + ": turning off TLS or authentication requires a restart"};
    }
  }
  if (!config->tls && config->users.empty())
    log::warning("web", "Web configuration enables neither TLS nor authentication. path=" + path_);
  auto created = http::AccessPolicy::create(std::move(*config), password_worker_.get_executor());
  if (!created) return created.error().at(path_);
  if (policy_) log::info("web", "Web configuration reloaded. path=" + path_);
  policy_ = std::move(*created);
  return {};
}

void WebConfigWatcher::reload() {
  const auto loaded = load();
  const auto error = loaded ? std::string() : loaded.error().text();
  if (std::exchange(logged_error_, error) != error && !loaded)
    log::error("web", "Invalid web configuration; keeping the previous one. error=\"" + error + "\"");
}

}  // namespace tidemark::daemon
