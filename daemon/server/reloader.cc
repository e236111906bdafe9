#include "daemon/server/reloader.h"

#include <fmt/format.h>

#include <utility>

#include "async/spawn.h"
#include "base/log.h"

namespace tidemark::daemon {

void Reloader::start(std::unique_ptr<ClusterSet> clusters) {
  current_ = std::move(clusters);
  current_->start([this] {
    const auto replaced = restart_with_settings(current_->settings());
    if (replaced) return;
    log::error("serve", fmt::format("Cannot restart the poll loops; keeping the running ones. error=\"{}\"",
                                    replaced.error().text()));
  });
}

void Reloader::reload() {
  if (stopped_ || !context_.options.reload) return;
  const auto settings = context_.options.reload();
  const auto replaced = settings ? restart_with_settings(*settings) : Result<void>(settings.error());
  context_.metrics.record_config_load(replaced.has_value());
  if (!replaced) {
    log::set_level(current_->settings().log.level);
    return log::error("reload", fmt::format("Reload failed; keeping the previous configuration. error=\"{}\"",
                                            replaced.error().text()));
  }
  const auto& previous = current_->settings();
  if (settings->listen != previous.listen) log::warning("reload", "Changing listen requires a restart.");
  if (settings->web != previous.web)
    log::warning("reload", "Changing web.config_file or web.probe_listen requires a restart.");
  if (settings->state.path != previous.state.path) log::warning("reload", "Changing state.path requires a restart.");
}

Result<void> Reloader::restart_with_settings(settings::Settings settings) {
  auto clusters = ClusterSet::create(context_, std::move(settings));
  if (!clusters) return clusters.error();
  // If an earlier reload is still waiting for the old poll loops, it will apply this newer configuration.
  if (std::exchange(next_, std::move(*clusters))) return {};
  current_->stop(/*save_state=*/false);
  async::spawn(context_.io, "reload", context_.supervise(switch_to_next_cluster_set()));
  return {};
}

boost::asio::awaitable<void> Reloader::switch_to_next_cluster_set() {
  for (bool ended = false; !ended;) {
    ended = co_await current_->join(std::chrono::seconds{30});
    if (!ended) log::warning("reload", "Reload is still waiting for a cancelled poll to end.");
  }
  if (stopped_) co_return;
  next_->take_over_state_from(*current_);
  start(std::move(next_));
  log::info("reload", fmt::format("Configuration applied. clusters={}", current_->settings().clusters.size()));
}

boost::asio::awaitable<bool> Reloader::stop(Duration timeout) {
  stopped_ = true;
  current_->stop(/*save_state=*/true);
  return current_->join(timeout);
}

}  // namespace tidemark::daemon
