#include "daemon/cli/saved_state.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/units.h"
#include "daemon/cli/options.h"
#include "storage/state_folder.h"

namespace tidemark::daemon {

void load_saved_state(const settings::Settings& settings, const std::string& cluster, history::History& history,
                      const storage::TopicFilter& wanted, std::string_view fallback) {
  if (settings.state.path.empty()) return;
  storage::StateFile::Options options;
  options.path = storage::StateFolder::file_in(settings.state.path, cluster);
  options.version = TIDEMARK_VERSION;
  options.read_only = true;
  storage::StateFile file(options);
  const auto read = storage::restore(file, history, wanted);
  constexpr std::string_view kAccessHint = "Run this command on the daemon's host as the daemon's user";
  if (!read) return print_note(fmt::format("{}; {}. {}", read.error().text(), fallback, kAccessHint));
  const auto start = options.path + ": " + (read->problem ? *read->problem + "; " : "");
  if (read->written_ms != 0) {
    const Duration ago{std::max<TimeMs>(0, SystemClock{}.now() - read->written_ms)};
    return print_note(fmt::format("{}using the history that the daemon saved {} ago", start, format_duration(ago)));
  }
  if (read->problem) return print_note(start + std::string(fallback));
  const auto other = storage::StateFolder::other_file(options.path);
  print_note(fmt::format("{}state file not found; {}. {}", start, fallback,
                         other.empty()
                             ? std::string(kAccessHint)
                             : "If " + other + " is for this cluster, pass the daemon's URL or configuration"));
}

}  // namespace tidemark::daemon
