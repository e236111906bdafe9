#include "daemon/server/config_file_watch.h"

#include <sys/inotify.h>
#include <unistd.h>

#include <string>
#include <utility>

#include "base/file_stamp.h"

namespace tidemark::daemon {

ConfigFileWatch::ConfigFileWatch(std::string path)
    : path_(std::move(path)),
      read_stamp_(stamp_of(path_)),
      checked_stamp_(read_stamp_),
      inotify_(::inotify_init1(IN_NONBLOCK | IN_CLOEXEC)) {
  follow_writers();
}

ConfigFileWatch::~ConfigFileWatch() {
  if (inotify_ >= 0) ::close(inotify_);
}

ConfigFileWatch::Change ConfigFileWatch::check() {
  const FileStamp stamp = stamp_of(path_);
  follow_writers();
  const bool is_settled = std::exchange(checked_stamp_, stamp) == stamp;
  if (!is_settled || stamp == read_stamp_) return Change::kNone;
  if (has_writer_) return Change::kUnfinished;
  read_stamp_ = stamp;
  return Change::kComplete;
}

void ConfigFileWatch::mark_as_read() { read_stamp_ = stamp_of(path_); }

void ConfigFileWatch::follow_writers() {
  const int watch = ::inotify_add_watch(inotify_, path_.c_str(), IN_MODIFY | IN_CLOSE_WRITE);
  if (watch != watch_) {
    ::inotify_rm_watch(inotify_, std::exchange(watch_, watch));
    has_writer_ = false;
  }
  for (inotify_event event{}; ::read(inotify_, &event, sizeof event) > 0;) {
    const bool has_lost_events = (event.mask & IN_Q_OVERFLOW) != 0;
    if (event.wd == watch_ || has_lost_events) has_writer_ = (event.mask & IN_MODIFY) != 0;
  }
}

}  // namespace tidemark::daemon
