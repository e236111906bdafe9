#include "daemon/server/checkpointer.h"

#include <fmt/format.h>

#include <boost/asio/co_spawn.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <chrono>
#include <filesystem>
#include <optional>
#include <system_error>
#include <utility>

#include "base/log.h"
#include "base/units.h"
#include "storage/state.h"

namespace tidemark::daemon {
namespace {

namespace asio = boost::asio;

struct Read {
  history::History history;
  storage::Restored restored;
  std::optional<Error> error;
  std::string set_aside;  // with it
  std::string other;      // a state file beside it, where there is none
};

using File = std::shared_ptr<storage::StateFile>;

constexpr const char* kGoesOn = "monitoring goes on, and nothing is written until it does";
constexpr const char* kBegins = "monitoring begins without what is remembered, and takes it up once it does";

asio::awaitable<Result<void>> pack_job(File file, history::History* history, TimeMs at) {
  co_return storage::pack(*file, *history, at);
}

// Empty: none.
std::string file_beside(const std::string& path) {
  namespace fs = std::filesystem;
  std::error_code failed;
  for (fs::directory_iterator file(fs::path(path).parent_path(), failed), end; file != end; file.increment(failed)) {
    if (file->path().extension() == ".state") return file->path().string();
  }
  return {};
}

// The others wait for the disk.
asio::awaitable<Read> read_job(File file, history::HistoryOptions tuning) {
  Read read;
  read.history = history::History(tuning);
  auto restored = storage::restore(*file, read.history);
  if (restored) {
    read.restored = std::move(*restored);
  } else {
    read.error = restored.error();
    read.set_aside = file->set_aside("unreadable");
  }
  if (!read.error && read.restored.written_ms == 0) read.other = file_beside(file->path());
  co_return read;
}

asio::awaitable<Result<void>> look_job(File file, File before) {
  if (before) file->follow(*before);
  co_return file->check_ownership();
}

asio::awaitable<Result<void>> flush_job(File file) { co_return file->flush(); }

std::string kept_at(const std::string& where) {
  return where.empty() ? "it stays until it can be kept under another name" : "it is kept as " + where;
}

// `named`: by the cluster's name; else by its URL.
void tell(const std::string& path, bool named, const Read& read, TimeMs now) {
  if (read.error) {
    return log::warning("state",
                        fmt::format("{}; {}, and ages begin anew", read.error->text(), kept_at(read.set_aside)));
  }
  const auto& restored = read.restored;
  auto what = restored.topics == 0
                  ? "nothing, ages begin anew"
                  : counted(restored.cursors, "subscription") + " on " + counted(restored.topics, "topic");
  if (restored.written_ms != 0) {
    const Duration ago{now - restored.written_ms};
    what += fmt::format(" as of {}, {}{}", format_iso8601(restored.written_ms), format_duration(std::chrono::abs(ago)),
                        ago < Duration{0} ? " ahead of our clock" : " ago");
  }
  if (restored.problem) {
    log::warning(
        "state",
        fmt::format("{}: {}; {}. Going on with {}{}", path, *restored.problem, kept_at(restored.set_aside), what,
                    restored.lost != 0 ? "; " + counted(restored.lost, "topic is lost", "topics are lost") : ""));
  } else if (restored.torn) {
    log::warning("state", fmt::format("{}: the last write was not finished. Going on with {}", path, what));
  } else if (restored.written_ms != 0) {
    log::info("state", fmt::format("{}: {}", path, what));
  } else if (!named && !read.other.empty()) {
    log::warning("state",
                 fmt::format("{}: will be made by the first poll, and ages begin anew. The cluster has no name, so its "
                             "file is named by the URL: if {} is of the same cluster, see docs/state.md#names",
                             path, read.other));
  } else {
    log::info("state", path + ": will be made by the first poll");
  }
}

}  // namespace

asio::awaitable<void> Checkpointer::restore(ClusterMonitor& watch) {
  if (restored_) co_return;
  on_disk_.spawn("state", read(shared_from_this(), watch.tuning()));
  co_await disk_is_done(kBegins);
  take_up(watch);
}

bool Checkpointer::take_up(ClusterMonitor& watch) {
  if (!found_) return false;
  watch.give_history(std::move(*found_));
  found_.reset();
  return true;
}

void Checkpointer::follow(const Checkpointer& before) {
  restored_ = before.restored_;
  if (restored_) before_ = before.before_ ? before.before_ : before.file_;  // who never wrote knows nothing of the file
}

asio::awaitable<void> Checkpointer::save(ClusterMonitor& watch, TimeMs at) {
  if (found_) co_return;  // it was read during this poll, and is worth more than what was seen since the start
  bool done = on_disk_.running() == 0;
  if (done) {
    on_disk_.spawn("state", look(shared_from_this(), watch.name()));
    done = co_await disk_is_done(kGoesOn);
  }
  if (!done) {
    context_.metrics.state_failed(watch.name());
    co_return;
  }
  if (!ours_) co_return;
  packed_ms_ = at;
  auto job = pack_job(file_, &watch.history(), at);
  const auto packed = co_await asio::co_spawn(context_.pool, std::move(job), asio::use_awaitable);
  if (!packed) {
    note(watch.name(), packed);
    co_return;
  }
  on_disk_.spawn("state", flush(shared_from_this(), watch.name()));
  co_await disk_is_done(kGoesOn);
}

asio::awaitable<void> Checkpointer::finish(ClusterMonitor& watch, TimeMs at) {
  const bool done = co_await disk_is_done(kGoesOn);
  const bool missing = done && at != packed_ms_;
  if (missing) co_await save(watch, at);
}

asio::awaitable<void> Checkpointer::read(Self self, history::HistoryOptions tuning) {
  auto job = read_job(self->file_, tuning);
  auto read = co_await asio::co_spawn(self->context_.disk, std::move(job), asio::use_awaitable);
  self->restored_ = true;
  if (read.restored.written_ms != 0) self->found_ = std::move(read.history);
  self->disk_answered();
  tell(self->file_->path(), self->named_, read, self->context_.clock.now());
}

asio::awaitable<void> Checkpointer::look(Self self, std::string cluster) {
  auto job = look_job(self->file_, std::exchange(self->before_, nullptr));
  const auto looked = co_await asio::co_spawn(self->context_.disk, std::move(job), asio::use_awaitable);
  self->disk_answered();
  self->ours_ = looked.has_value();
  if (!looked) self->note(cluster, looked);
}

asio::awaitable<void> Checkpointer::flush(Self self, std::string cluster) {
  auto job = flush_job(self->file_);
  const auto flushed = co_await asio::co_spawn(self->context_.disk, std::move(job), asio::use_awaitable);
  self->disk_answered();
  self->note(cluster, flushed);
}

// False: it takes longer than we have patience, which is said once.
asio::awaitable<bool> Checkpointer::disk_is_done(const char* meanwhile) {
  const bool done = co_await on_disk_.idle(patience_);
  if (!done && !std::exchange(told_slow_, true)) {
    log::warning("state", fmt::format("{}: the disk did not answer within {}; {}", file_->path(),
                                      format_duration(patience_), meanwhile));
  }
  co_return done;
}

void Checkpointer::disk_answered() {
  if (std::exchange(told_slow_, false)) log::info("state", file_->path() + ": the disk answers again");
}

void Checkpointer::note(const std::string& cluster, const Result<void>& saved) {
  if (saved) {
    context_.metrics.state_written(cluster, file_->bytes(), context_.clock.now());
    if (const auto kept = file_->release_backup_path(); !kept.empty())
      log::warning("state", fmt::format("{}: took the place of a file that is kept as {}", file_->path(), kept));
    if (!std::exchange(told_, {}).empty()) log::info("state", file_->path() + ": written again");
    return;
  }
  context_.metrics.state_failed(cluster);
  if (std::exchange(told_, saved.error().text()) != saved.error().text())
    log::warning("state", fmt::format("{}; {}, each poll tries again", told_,
                                      file_->bytes() != 0 ? "the last good state stays" : "nothing is kept"));
}

}  // namespace tidemark::daemon
