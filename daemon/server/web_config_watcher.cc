#include "daemon/server/web_config_watcher.h"

#include "base/log.h"

namespace tidemark::daemon {

Result<void> WebConfigWatcher::load() {
  auto config = http::load_web_config(path_);
  if (!config) return config.error();
  if (policy_) {
    const auto& current = policy_->config();
    if (*config == current) return {};
    // An empty or half-written file is often valid, and must not open the port to everyone.
    const auto keeps = [&](bool http::ServerTlsConfig::* check) {
      return !current.tls || !((*current.tls).*check) || (config->tls && (*config->tls).*check);
    };
    if ((current.tls && !config->tls) || (!current.users.empty() && config->users.empty()) ||
        !keeps(&http::ServerTlsConfig::require_client_cert) || !keeps(&http::ServerTlsConfig::verify_client_cert)) {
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
