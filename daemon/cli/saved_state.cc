#include "daemon/cli/saved_state.h"

#include <algorithm>

#include "base/units.h"
#include "state_file/state_folder.h"

namespace tidemark::daemon {

SavedState load_saved_state(const std::string& path, history::History& history, const state_file::TopicFilter& wanted) {
  state_file::StateFile::Options options;
  options.path = path;
  options.version = TIDEMARK_VERSION;
  options.read_only = true;
  state_file::StateFile file(options);
  const auto read = state_file::restore(file, history, wanted);
  SavedState state;
  state.advice = "Run this command on the daemon's host as the daemon's user";
  if (read && read->other_format && read->written_ms == 0) {
    state.outcome = path + ": " + *read->problem;
    state.advice = "Use the same Tidemark version for the daemon and this command";
    return state;
  }
  state.damaged = read && read->problem;
  if (!read) {
    state.outcome = read.error().text();
  } else if (read->written_ms != 0) {
    const Duration ago{std::max<TimeMs>(0, SystemClock{}.now() - read->written_ms)};
    state.loaded = true;
    state.outcome = path + ": " + (read->problem ? *read->problem + "; " : "") +
                    "using the history that the daemon saved " + format_duration(ago) + " ago";
  } else {
    state.outcome = path + ": " + read->problem.value_or("state file not found");
    if (read->problem) return state;
    const auto other = state_file::StateFolder::find_other_state_file(path);
    state.folder_has_no_state_files = other.empty();
    if (!other.empty()) state.advice = "If " + other + " is for this cluster, pass the daemon's URL or configuration";
  }
  return state;
}

}  // namespace tidemark::daemon
