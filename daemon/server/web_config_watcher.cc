#include "daemon/server/web_config_watcher.h"

#include <bitset>

#include "base/log.h"

namespace tidemark::daemon {
namespace {

// Has one bit for each security feature that `config` enables.
std::bitset<4> security_features(const http::WebConfig& config) {
  const auto tls = config.tls.value_or(http::ServerTlsConfig{});
  std::bitset<4> features;
  features[0] = config.tls.has_value();
  features[1] = tls.require_client_cert;
  features[2] = tls.verify_client_cert;
  features[3] = !config.users.empty();
  return features;
}

}  // namespace

Result<void> WebConfigWatcher::load() {
  auto config = http::load_web_config(path_);
  if (!config) return config.error();
  if (policy_) {
    const auto& current = policy_->config();
    if (*config == current) return {};
    // An empty or half-written file is often valid, and must not open the port to everyone.
    const auto turned_off = security_features(current) & ~security_features(*config);
    if (turned_off.any()) {
      return Error{Errc::kConfig, path_ + ": turning off TLS or authentication requires a restart"};
    }
  }
  if (security_features(*config).none())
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
