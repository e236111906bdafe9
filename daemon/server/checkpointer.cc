#include "daemon/server/checkpointer.h"

#include <fmt/format.h>

#include <algorithm>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <cassert>
#include <optional>
#include <utility>

#include "base/log.h"
#include "base/units.h"
#include "state_file/state.h"
#include "state_file/state_folder.h"

namespace tidemark::daemon {
namespace {

namespace asio = boost::asio;

struct ReadResult {
  history::History history;
  state_file::RestoreSummary restored;
  std::optional<Error> error;
  std::string backup_path;  // Where an unreadable state file was moved to.
  // Another state file in the same folder, if this cluster has none. Used to warn that the cluster's URL, and therefore
  // its state file name, may have changed.
  std::string other_file;
};

using File = std::shared_ptr<state_file::StateFile>;

constexpr Duration kMinIoTimeout{5000};

asio::awaitable<Result<void>> serialize_history_job(File file, history::History* history, TimeMs at) {
  co_return state_file::pack(*file, *history, at);
}

asio::awaitable<ReadResult> read_state_file_job(File file, history::HistoryOptions options) {
  ReadResult read;
  read.history = history::History(options);
  auto restored = state_file::restore(*file, read.history);
  if (restored) {
    read.restored = std::move(*restored);
  } else {
    read.error = restored.error();
    read.backup_path = file->create_backup("unreadable");
  }
  if (!read.error && read.restored.written_ms == 0)
    read.other_file = state_file::StateFolder::find_other_state_file(file->path());
  co_return read;
}

asio::awaitable<Result<void>> check_ownership_job(File file) { co_return file->check_ownership(); }

asio::awaitable<Result<void>> flush_state_file_job(File file) { co_return file->flush(); }

void log_restore(const std::string& path, bool named, const ReadResult& read, TimeMs now) {
  const auto backup = [](const std::string& file) { return file.empty() ? "pending" : file; };
  if (read.error) {
    return log::warning("state",
                        fmt::format("Cannot read the state file; starting without history. error=\"{}\" backup={}",
                                    read.error->text(), backup(read.backup_path)));
  }
  const auto& restored = read.restored;
  auto fields = fmt::format("path={} subscriptions={} topics={}", path, restored.cursors, restored.topics);
  if (restored.written_ms != 0) {
    fields += fmt::format(" written={} age_seconds={}", format_iso8601(restored.written_ms),
                          (now - restored.written_ms) / 1000);
  }
  if (restored.other_format) {
    log::warning("state", fmt::format("State file is from another Tidemark version; keeping it as a backup and "
                                      "starting a new one. path={} error=\"{}\" backup={}",
                                      path, *restored.problem, backup(restored.backup_path)));
  } else if (restored.problem) {
    log::warning("state",
                 fmt::format("State file could not be fully restored. {} lost_topics={} error=\"{}\" backup={}", fields,
                             restored.lost, *restored.problem, backup(restored.backup_path)));
  } else if (restored.torn) {
    log::warning("state", "Ignoring an incomplete write at the end of the state file. " + fields);
  } else if (restored.written_ms != 0) {
    log::info("state", "Restored history. " + fields);
  } else if (!named && !read.other_file.empty()) {
    log::warning("state", fmt::format("No state file for this URL; starting without history. If the cluster's URL has "
                                      "changed, see docs/state.md#names. path={} other_file={}",
                                      path, read.other_file));
  } else {
    log::info("state", "No state file yet; the first poll will create it. path=" + path);
  }
}

}  // namespace

Checkpointer::Checkpointer(ServiceContext& context, const settings::Settings& settings, const std::string& cluster,
                           bool named)
    : context_(context),
      file_(std::make_shared<state_file::StateFile>(state_file::StateFile::Options{
          context.state_folder->cluster_file_path(cluster), cluster, TIDEMARK_VERSION, settings.memory.max_bytes / 2})),
      has_configured_name_(named),
      io_timeout_(std::max(settings.poll.interval, kMinIoTimeout)),
      disk_tasks_(context.io) {}

asio::awaitable<void> Checkpointer::restore(ClusterMonitor* monitor) {
  disk_tasks_.spawn("state", read(shared_from_this(), monitor->history_options()));
  co_await wait_for_disk();
  apply_restored_history(*monitor);
}

bool Checkpointer::apply_restored_history(ClusterMonitor& monitor) {
  if (!pending_history_) return false;
  monitor.set_history(std::move(*pending_history_));
  pending_history_.reset();
  return true;
}

asio::awaitable<void> Checkpointer::save(ClusterMonitor* monitor, TimeMs at) {
  // Do not overwrite the state file until apply_restored_history() has passed its contents to `monitor`.
  if (pending_history_) co_return;
  bool done = disk_tasks_.running() == 0;
  if (done) {
    disk_tasks_.spawn("state", check_file_ownership(shared_from_this(), monitor->name()));
    done = co_await wait_for_disk();
  }
  if (!done) {
    context_.metrics.record_state_write_failure(monitor->name());
    co_return;
  }
  if (!writable_) co_return;
  assert(disk_tasks_.running() == 0);
  saved_poll_ms_ = at;
  auto job = serialize_history_job(file_, &monitor->history(), at);
  const auto packed = co_await asio::co_spawn(context_.worker, std::move(job), asio::use_awaitable);
  if (!packed) {
    record_write(monitor->name(), packed);
    co_return;
  }
  disk_tasks_.spawn("state", flush(shared_from_this(), monitor->name()));
  co_await wait_for_disk();
}

asio::awaitable<void> Checkpointer::save_at_shutdown(ClusterMonitor* monitor, TimeMs at) {
  const bool done = co_await wait_for_disk();
  const bool unsaved = done && at != saved_poll_ms_;
  if (unsaved) co_await save(monitor, at);
}

std::string Checkpointer::write_error_message() const {
  const auto cause = logged_timeout_ ? file_->path() + ": the disk does not respond" : logged_error_;
  return cause.empty() ? cause : "Cannot write the state file, so a restart would lose recent history: " + cause;
}

asio::awaitable<void> Checkpointer::read(Self self, history::HistoryOptions options) {
  auto job = read_state_file_job(self->file_, options);
  auto read = co_await asio::co_spawn(self->context_.disk, std::move(job), asio::use_awaitable);
  if (read.restored.written_ms != 0) self->pending_history_ = std::move(read.history);
  self->log_disk_recovery();
  log_restore(self->file_->path(), self->has_configured_name_, read, self->context_.clock.now());
}

asio::awaitable<void> Checkpointer::check_file_ownership(Self self, std::string cluster) {
  auto job = check_ownership_job(self->file_);
  const auto checked = co_await asio::co_spawn(self->context_.disk, std::move(job), asio::use_awaitable);
  self->log_disk_recovery();
  self->writable_ = checked.has_value();
  if (!checked) self->record_write(cluster, checked);
}

asio::awaitable<void> Checkpointer::flush(Self self, std::string cluster) {
  auto job = flush_state_file_job(self->file_);
  const auto flushed = co_await asio::co_spawn(self->context_.disk, std::move(job), asio::use_awaitable);
  self->log_disk_recovery();
  self->record_write(cluster, flushed);
}

// Waits for pending state file I/O to finish. Returns false on timeout.
asio::awaitable<bool> Checkpointer::wait_for_disk() {
  assert(io_thread_.is_owner());
  const bool done = co_await disk_tasks_.wait_for_all(io_timeout_);
  if (!done && !std::exchange(logged_timeout_, true)) {
    log::warning(
        "state",
        fmt::format(
            "State file I/O timed out after {}; monitoring continues without the file until the disk responds. path={}",
            format_duration(io_timeout_), file_->path()));
  }
  co_return done;
}

void Checkpointer::log_disk_recovery() {
  assert(io_thread_.is_owner());
  if (std::exchange(logged_timeout_, false))
    log::info("state", "State file I/O is responding again. path=" + file_->path());
}

void Checkpointer::record_write(const std::string& cluster, const Result<void>& saved) {
  if (saved) {
    context_.metrics.record_state_write(cluster, context_.clock.now());
    if (const auto backup = file_->take_backup_path(); !backup.empty())
      log::warning("state", fmt::format("Replaced an existing state file. path={} backup={}", file_->path(), backup));
    if (!std::exchange(logged_error_, {}).empty())
      log::info("state", "State file writes recovered. path=" + file_->path());
    return;
  }
  context_.metrics.record_state_write_failure(cluster);
  if (std::exchange(logged_error_, saved.error().text()) != saved.error().text())
    log::warning("state",
                 fmt::format("Cannot write the state file; retrying after each poll. error=\"{}\" previous_state={}",
                             logged_error_, file_->bytes() != 0 ? "kept" : "none"));
}

}  // namespace tidemark::daemon
