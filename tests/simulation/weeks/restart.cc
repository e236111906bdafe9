#include "restart.h"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <filesystem>
#include <stdexcept>
#include <utility>

#include "history/state_file/state_file.h"

namespace tidemark::weeks {

history::SavedHistory write_and_read_state_file(history::History& history, const testing::Poll& last_poll) {
  const auto path = std::filesystem::temp_directory_path() / fmt::format("tidemark-simulation-{}.state", gettid());
  state_file::StateFile file({.path = path, .max_bytes = 1 << 24});
  if (const auto saved = file.write({history.save(), last_poll.at_ms}); !saved)
    throw std::runtime_error(saved.error().text());
  state_file::LoadedState loaded = state_file::read_state_file(path);
  if (!loaded.snapshot) throw std::runtime_error(loaded.error);
  std::filesystem::remove(path);

  history::SavedHistory& restored = loaded.snapshot->history;
  for (const auto& view : last_poll.topics) {
    if (!std::ranges::binary_search(restored.topics, view->name, {}, &history::SavedTopic::name))
      throw std::runtime_error("the state file lacks the topic " + view->name);
  }
  return std::move(restored);
}

}  // namespace tidemark::weeks
