#include "restart.h"

#include <fmt/format.h>
#include <unistd.h>

#include <filesystem>
#include <stdexcept>
#include <utility>

#include "state_file/state_file.h"

namespace tidemark::weeks {

void restart_from_state_file(const testing::Poll& last_poll, std::optional<history::History>& history,
                             inventory::Inventory& inventory) {
  const auto path = std::filesystem::temp_directory_path() / fmt::format("tidemark-simulation-{}.state", gettid());
  state_file::StateFile file({.path = path, .max_bytes = 1 << 24});
  if (const auto saved = file.write({history->save(), last_poll.at_ms}); !saved)
    throw std::runtime_error(saved.error().text());
  state_file::LoadedState loaded = state_file::read_state_file(path);
  if (!loaded.snapshot) throw std::runtime_error(loaded.error);
  history.emplace().restore(std::move(loaded.snapshot->history));
  std::filesystem::remove(path);

  for (const auto& view : last_poll.topics) {
    const auto saved = history->unpack_topic(view->name);
    if (!saved) throw std::runtime_error("the state file lacks the topic " + view->name);
    inventory::RestoredTopic topic;
    topic.name = view->name;
    topic.seen_ms = last_poll.at_ms;
    topic.epoch = saved->topic_level.epoch();
    topic.messages_in = saved->topic_level.messages_in();
    topic.last_ledger = saved->topic_level.last_ledger();
    for (const auto& cursor : view->cursors) topic.cursors.push_back(cursor.name);
    inventory.restore_topic(std::move(topic));
  }
}

}  // namespace tidemark::weeks
