#include "daemon/server/config_reloader.h"

#include <fmt/format.h>

#include <algorithm>
#include <boost/asio/post.hpp>
#include <chrono>
#include <csignal>
#include <ctime>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "base/log.h"
#include "base/time.h"
#include "daemon/server/config_file_watch.h"

namespace tidemark::daemon {
namespace {

// The longest time for which a request waits for an idle reload thread.
constexpr Duration kMinReloadPause{100};
constexpr Duration kConfigFileCheckInterval{1000};

sigset_t reload_signal_set() {
  sigset_t signals;
  sigemptyset(&signals);
  sigaddset(&signals, SIGHUP);
  return signals;
}

// Returns true if a SIGHUP has arrived since the last call.
bool take_reload_signal() {
  const sigset_t signals = reload_signal_set();
  const timespec no_wait{};
  return sigtimedwait(&signals, nullptr, &no_wait) == SIGHUP;
}

}  // namespace

void block_reload_signal() {
  const sigset_t signals = reload_signal_set();
  pthread_sigmask(SIG_BLOCK, &signals, nullptr);
}

ConfigReloader::ConfigReloader(ServiceContext& context, ClusterSet& clusters)
    : context_(&context), clusters_(&clusters), timers_(context.io) {}

boost::asio::awaitable<void> ConfigReloader::run() {
  using Steady = std::chrono::steady_clock;
  Steady::time_point next_file_check = Steady::now();
  while (!stopped_) {
    const Steady::time_point start = Steady::now();
    if (take_reload_signal() || waiting_) {
      co_await reload_on_request();
    } else if (context_->options.config_file && start >= next_file_check) {
      co_await reload_if_file_changed();
      next_file_check = Steady::now() + kConfigFileCheckInterval;
    }
    // Pausing for as long as the reload took limits the reloads to half of a core.
    const Duration pause = std::max(kMinReloadPause, std::chrono::ceil<Duration>(Steady::now() - start));
    co_await timers_.sleep_for(pause);
  }
}

boost::asio::awaitable<Result<void>> ConfigReloader::request() {
  if (stopped_) co_return Requests().result;
  if (!waiting_) {
    waiting_ = std::make_shared<Requests>();
    waiting_->closure = waiting_->answered.close(context_->io);
  }
  const std::shared_ptr<Requests> requests = waiting_;
  co_await requests->answered.wait_until_open();
  co_return requests->result;
}

void ConfigReloader::stop() {
  stopped_ = true;
  timers_.close();
  if (waiting_) waiting_->closure.reset();
  if (running_) running_->closure.reset();
}

boost::asio::awaitable<void> ConfigReloader::reload_on_request() {
  running_ = std::exchange(waiting_, nullptr);
  std::optional<Attempt> attempt;
  const std::function<void()> job = [&] {
    if (context_->options.config_file) context_->options.config_file->mark_as_read();
    attempt = read();
  };
  co_await async::offload(thread_.get_executor(), job);
  if (stopped_ || !attempt) co_return;
  const Result<void> applied = apply(std::move(*attempt));
  report(applied);
  if (const std::shared_ptr<Requests> requests = std::exchange(running_, nullptr)) {
    requests->result = applied;
    requests->closure.reset();
  }
}

boost::asio::awaitable<void> ConfigReloader::reload_if_file_changed() {
  std::optional<Attempt> attempt;
  const std::function<void()> job = [&] { attempt = read_changed_file(); };
  co_await async::offload(thread_.get_executor(), job);
  if (stopped_ || !attempt) co_return;
  const Result<void> applied = apply(std::move(*attempt));
  // An error can repeat without an edit, because Kubernetes replaces all files of a volume if one of them changes.
  if (applied || applied.error().text() != logged_error_) report(applied);
}

ConfigReloader::Attempt ConfigReloader::read() const {
  const ServiceOptions& options = context_->options;
  if (!options.reload) return {.prepared = Error{Errc::kConfig, "this command has no configuration to reload"}};
  const Result<config::Settings> settings = options.reload();
  // Loading a configuration sets the log level, which only a restart may change.
  log::set_level(clusters_->settings().log.level);
  if (!settings) return {.prepared = settings.error()};
  return {.settings = *settings, .prepared = clusters_->prepare_reload(*settings)};
}

std::optional<ConfigReloader::Attempt> ConfigReloader::read_changed_file() const {
  ConfigFileWatch& file = *context_->options.config_file;
  switch (file.check()) {
    case ConfigFileWatch::Change::kNone:
      return std::nullopt;
    case ConfigFileWatch::Change::kUnfinished:
      return Attempt{.prepared = Error{Errc::kConfig, file.path() + ": a program is still writing the file. If the "
                                                                    "file is complete, send SIGHUP"}};
    case ConfigFileWatch::Change::kComplete:
      break;
  }
  Attempt attempt = read();
  if (file.has_changed_since_read()) return std::nullopt;
  return attempt;
}

Result<void> ConfigReloader::apply(Attempt attempt) {
  if (attempt.settings) context_->cache.credential_paths().add(std::move(*attempt.settings));
  if (!attempt.prepared) return attempt.prepared.error();
  ClusterSet::Reload replaced = clusters_->reload(std::move(*attempt.prepared));
  // Freeing thousands of compiled patterns would stall the I/O thread.
  boost::asio::post(thread_, [freed = std::move(replaced)] {});
  return {};
}

void ConfigReloader::report(const Result<void>& applied) {
  context_->metrics.record_config_load(applied.has_value());
  logged_error_ = applied ? std::string() : applied.error().text();
  if (applied) {
    log::info("reload", "Configuration reloaded; it applies from the next poll.");
  } else {
    log::error("reload", fmt::format("Reload failed; keeping the previous configuration. error=\"{}\"", logged_error_));
  }
}

}  // namespace tidemark::daemon
