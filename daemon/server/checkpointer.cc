#include "daemon/server/checkpointer.h"

#include <fmt/format.h>

#include <algorithm>
#include <boost/asio/post.hpp>
#include <cassert>
#include <functional>
#include <optional>
#include <utility>

#include "base/log.h"
#include "base/manual.h"
#include "base/units.h"
#include "history/state_file/state_folder.h"
#include "monitor/from_settings.h"

namespace tidemark::daemon {
namespace {

namespace asio = boost::asio;

constexpr Duration kMinIoTimeout{5000};
// For how long the metrics report a damaged or oversized state file. It has been replaced by then, so nothing else ends
// the alert.
constexpr Duration kReportDamageFor = std::chrono::hours{24};

bool is_damaged_or_unreadable(const state_file::LoadedState& loaded) {
  return loaded.problem != state_file::LoadedState::Problem::kNone;
}

// Adds what this start has omitted to the earlier omissions, because a restart does not bring those histories back.
history::Omissions recent_omissions(const history::StateSnapshot& restored, TimeMs now) {
  const bool is_recent = is_within(kReportDamageFor, restored.omissions.last_ms, now);
  const history::Omissions earlier = is_recent ? restored.omissions : history::Omissions{};
  return restored.omitted > 0 ? history::Omissions{earlier.topics + restored.omitted, now} : earlier;
}

// Returns the log fields that describe a restored snapshot.
std::string describe_snapshot(const std::string& path, const history::StateSnapshot& snapshot, TimeMs now) {
  return fmt::format("path={} subscriptions={} topics={} written={} age_seconds={}", path, snapshot.history.cursors(),
                     snapshot.history.topics.size(), format_iso8601(snapshot.poll_ms), (now - snapshot.poll_ms) / 1000);
}

// `other_file` is a state file in the same folder that may belong to an earlier URL of the cluster, or empty.
void log_restore(const std::string& path, const state_file::LoadedState& loaded, const std::string& other_file,
                 TimeMs now) {
  const std::string backup = loaded.backup_path.empty() ? "pending" : loaded.backup_path;
  const std::string problem = fmt::format("error=\"{}\" backup={}", loaded.error, backup);
  if (is_damaged_or_unreadable(loaded) && loaded.snapshot) {
    log::warning("state", fmt::format("Cannot read the state file; using the previous snapshot. {} {}",
                                      describe_snapshot(path, *loaded.snapshot, now), problem));
  } else if (is_damaged_or_unreadable(loaded)) {
    log::warning("state", "Cannot read the state file; starting without history. " + problem);
  } else if (loaded.snapshot && loaded.snapshot->omitted > 0) {
    log::warning("state",
                 fmt::format("Restored only the history that fits in memory.max_bytes. To restore the rest, see "
                             "{}. {} omitted={} backup={}",
                             manual_page("docs/runbooks/daemon.md#tidemarklimitreached"),
                             describe_snapshot(path, *loaded.snapshot, now), loaded.snapshot->omitted, backup));
  } else if (loaded.snapshot) {
    log::info("state", fmt::format("Restored history. {} clean_shutdown={}",
                                   describe_snapshot(path, *loaded.snapshot, now), !loaded.follows_crash));
  } else if (!other_file.empty()) {
    log::warning("state", fmt::format("No state file for this URL; starting without history. If the cluster's URL has "
                                      "changed, see {}. path={} other_file={}",
                                      manual_page("docs/upgrade.md#names"), path, other_file));
  } else {
    log::info("state", "No state file yet; the first poll will create it. path=" + path);
  }
}

}  // namespace

Checkpointer::Checkpointer(ServiceContext& context, const config::Settings& settings, const std::string& cluster,
                           bool named)
    : context_(context),
      file_({.path = context.state_folder->cluster_file_path(cluster),
             .max_bytes = settings.memory.max_bytes / 2,
             .max_restored_bytes = monitor::memory_budget_from_settings(settings).max_topic_bytes()}),
      has_configured_name_(named),
      poll_interval_(settings.poll.interval),
      io_timeout_(std::max(settings.poll.interval, kMinIoTimeout)),
      disk_tasks_(context.io) {}

asio::awaitable<void> Checkpointer::restore(monitor::ClusterMonitor* monitor) {
  disk_tasks_.spawn("state", read(shared_from_this()));
  const bool has_read = co_await disk_tasks_.wait_for_all(io_timeout_);
  if (!has_read) report_hung_disk();
  co_await apply_restored_history(monitor);
}

asio::awaitable<void> Checkpointer::read(Self self) {
  state_file::LoadedState loaded;
  std::string other_file;
  const std::function<void()> job = [&] {
    loaded = self->file_.load();
    if (!loaded.snapshot && !self->has_configured_name_)
      other_file = state_file::StateFolder::find_other_state_file(self->file_.path());
  };
  co_await async::offload(self->context_.disk.get_executor(), job);
  self->report_disk_response();
  log_restore(self->file_.path(), loaded, other_file, self->context_.clock.now());
  if (loaded.snapshot) self->damage_found_ms_ = loaded.snapshot->damage_found_ms;
  if (is_damaged_or_unreadable(loaded)) self->damage_found_ms_ = self->context_.clock.now();
  if (loaded.snapshot) self->omissions_ = recent_omissions(*loaded.snapshot, self->context_.clock.now());
  if (loaded.snapshot) self->pending_state_ = std::move(loaded);
}

asio::awaitable<bool> Checkpointer::apply_restored_history(monitor::ClusterMonitor* monitor) {
  if (!pending_state_) co_return false;
  // Replacing the history loses the polls that have already run, just as a crash does.
  const bool has_lost_polls = pending_state_->follows_crash || has_polled_;
  history::SavedHistory saved = std::move(pending_state_->snapshot->history);
  monitor->inventory().restore_cluster_label(pending_state_->snapshot->cluster);
  restored_profile_ = std::move(pending_state_->snapshot->profile);
  pending_state_.reset();
  const std::function<void()> job = [&] {
    if (has_lost_polls) saved.mark_crash();
    monitor->restore_history(std::move(saved));
  };
  co_await async::offload(context_.worker.get_executor(), job);
  co_return true;
}

void Checkpointer::add_recent_damage(history::StateSnapshot& snapshot) const {
  snapshot.damage_found_ms = damage_found_ms_;
  snapshot.omissions = omissions_;
}

web::StateDamage Checkpointer::recent_damage() const {
  const TimeMs now = context_.clock.now();
  return {.was_damaged = is_within(kReportDamageFor, damage_found_ms_, now),
          .omitted_histories = is_within(kReportDamageFor, omissions_.last_ms, now) ? omissions_.topics : 0};
}

asio::awaitable<void> Checkpointer::save(Snapshot snapshot) {
  has_polled_ = true;
  const TimeMs now = context_.clock.steady();
  const web::StateDamage damage = recent_damage();
  context_.metrics.record_state_damage(snapshot->cluster, damage.was_damaged);
  context_.metrics.record_omitted_histories(snapshot->cluster, damage.omitted_histories);

  if (write_started_ms_ && now - *write_started_ms_ >= io_timeout_.count()) report_hung_disk();
  if (is_disk_hung_) {
    queued_write_.reset();
    context_.metrics.record_state_write_failure(snapshot->cluster);
    co_return;
  }
  // Do not overwrite the state file until apply_restored_history() has passed its contents to the monitor.
  if (pending_state_) co_return;
  const history::DaemonProfile& profile = snapshot->profile;
  const bool affects_cleanups =
      profile.rules != saved_profile_.rules || profile.full_disks != saved_profile_.full_disks;
  if (affects_cleanups || is_snapshot_due()) co_await queue_write(snapshot);
}

// True if waiting for the next poll would exceed the save interval.
bool Checkpointer::is_snapshot_due() const {
  if (!last_snapshot_ms_) return true;
  const Duration since_snapshot{context_.clock.steady() - *last_snapshot_ms_};
  return since_snapshot + poll_interval_ >= save_interval_;
}

bool Checkpointer::is_saved(const history::StateSnapshot& snapshot) const {
  return snapshot.poll_ms == saved_poll_ms_ && snapshot.profile == saved_profile_;
}

asio::awaitable<void> Checkpointer::save_at_shutdown(Snapshot snapshot) {
  if (is_disk_hung_ || pending_state_) co_return;
  co_await disk_tasks_.join();
  if (!is_saved(*snapshot)) {
    co_await queue_write(snapshot);
    co_await disk_tasks_.join();
  }
  if (!is_saved(*snapshot)) co_return;
  const Self self = shared_from_this();
  const std::function<void()> job = [self] { self->file_.mark_clean_shutdown(); };
  co_await async::offload(context_.disk.get_executor(), job);
}

asio::awaitable<void> Checkpointer::queue_write(Snapshot snapshot) {
  std::size_t bytes = 0;
  const std::function<void()> job = [&] { bytes = snapshot->history.bytes(); };
  co_await async::offload(context_.worker.get_executor(), job);

  save_interval_ = state_file::save_interval(bytes);
  last_snapshot_ms_ = context_.clock.steady();
  queued_write_ = std::move(snapshot);
  if (write_started_ms_) co_return;
  write_started_ms_ = context_.clock.steady();
  disk_tasks_.spawn("state", context_.supervise(write_queued(shared_from_this())));
}

asio::awaitable<void> Checkpointer::write_queued(Self self) {
  while (self->queued_write_) {
    Snapshot snapshot = std::exchange(self->queued_write_, nullptr);
    self->write_started_ms_ = self->context_.clock.steady();
    Result<void> written;
    std::string backup_path;
    const std::function<void()> job = [&] {
      written = self->file_.write(*snapshot);
      backup_path = self->file_.take_backup_path();
    };
    co_await async::offload(self->context_.disk.get_executor(), job);

    self->report_disk_response();
    if (!backup_path.empty()) {
      log::warning("state",
                   fmt::format("Replaced an existing state file. path={} backup={}", self->file_.path(), backup_path));
    }
    self->record_write(*snapshot, written);
    // Freeing a large history would stall the I/O thread.
    asio::post(self->context_.disk, [freed = std::move(snapshot)] {});
  }
  self->write_started_ms_.reset();
}

std::string Checkpointer::write_error_message() const {
  const auto cause = is_disk_hung_ ? file_.path() + ": the disk does not respond" : logged_error_;
  return cause.empty() ? cause : "Cannot write the state file, so a restart would lose recent history: " + cause;
}

void Checkpointer::report_hung_disk() {
  assert(io_thread_.is_owner());
  if (std::exchange(is_disk_hung_, true)) return;
  log::warning(
      "state",
      fmt::format(
          "State file I/O timed out after {}; monitoring continues without the file until the disk responds. path={}",
          format_duration(io_timeout_), file_.path()));
}

void Checkpointer::report_disk_response() {
  assert(io_thread_.is_owner());
  if (std::exchange(is_disk_hung_, false))
    log::info("state", "State file I/O is responding again. path=" + file_.path());
}

void Checkpointer::record_write(const history::StateSnapshot& snapshot, const Result<void>& saved) {
  if (saved) {
    saved_poll_ms_ = snapshot.poll_ms;
    saved_profile_ = snapshot.profile;
    context_.metrics.record_state_write(snapshot.cluster, context_.clock.now());
    if (!std::exchange(logged_error_, {}).empty())
      log::info("state", "State file writes recovered. path=" + file_.path());
    return;
  }
  last_snapshot_ms_.reset();
  context_.metrics.record_state_write_failure(snapshot.cluster);
  if (std::exchange(logged_error_, saved.error().text()) != saved.error().text())
    log::warning("state",
                 fmt::format("Cannot write the state file; retrying after each poll. error=\"{}\"", logged_error_));
}

}  // namespace tidemark::daemon
