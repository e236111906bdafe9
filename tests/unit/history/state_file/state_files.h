#pragma once
// Fixtures for creating state files and comparing restored history with the original.

#include <stdlib.h>

#include <cstdint>
#include <filesystem>
#include <fstream>
#include <iterator>
#include <memory>
#include <random>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "history/history.h"
#include "history/state_file/state_file.h"
#include "support/catch.h"
#include "support/poll.h"
#include "support/topic_list.h"
#include "unit/history/random_topic.h"

namespace tidemark::testing {

class Folder {
 public:
  Folder() {
    std::string name = (std::filesystem::temp_directory_path() / "tidemark-state-XXXXXX").string();
    path_ = ::mkdtemp(name.data());
  }
  ~Folder() { std::filesystem::remove_all(path_); }
  std::string operator/(const std::string& name) const { return (path_ / name).string(); }
  std::set<std::string> files() const {
    std::set<std::string> names;
    for (const auto& entry : std::filesystem::directory_iterator(path_)) names.insert(entry.path().filename().string());
    return names;
  }

 private:
  std::filesystem::path path_;
};

inline std::string bytes_of(const std::string& path) {
  std::ifstream in(path, std::ios::binary);
  return {std::istreambuf_iterator<char>(in), {}};
}

inline void write_bytes(const std::string& path, std::string_view bytes) {
  std::ofstream(path, std::ios::binary).write(bytes.data(), static_cast<std::streamsize>(bytes.size()));
}

inline state_file::StateFile::Options options(const std::string& path, std::int64_t max_bytes = 1 << 30) {
  return {.path = path, .max_bytes = max_bytes};
}

inline history::Topic unpacked(const history::SavedTopic& saved) {
  history::Topic topic;
  history::unpack(saved.history, topic);
  return topic;
}

inline void check_same(const history::SavedHistory& expected, const history::SavedHistory& actual) {
  REQUIRE(actual.topics.size() == expected.topics.size());
  for (std::size_t i = 0; i < expected.topics.size(); ++i) {
    REQUIRE(actual.topics[i].name() == expected.topics[i].name());
    INFO(expected.topics[i].name());
    const history::Topic expected_topic = unpacked(expected.topics[i]);
    const history::Topic actual_topic = unpacked(actual.topics[i]);
    REQUIRE(actual_topic.topic_level == expected_topic.topic_level);
    REQUIRE(actual_topic.cursors == expected_topic.cursors);
  }
  CHECK(actual.series == expected.series);
}

// Generates snapshots of topics that change randomly and are occasionally missing.
class Cluster {
 public:
  explicit Cluster(unsigned seed, int topics = 5) : rng_(seed) {
    for (int i = 0; i < topics; ++i) topics_.emplace_back(seed * 100 + static_cast<unsigned>(i));
  }

  Poll poll(TimeMs now) {
    Poll snapshot;
    snapshot.at_ms = now;
    for (std::size_t i = 0; i < topics_.size(); ++i) {
      if (rng_() % 10 == 0) continue;
      auto topic = std::make_shared<model::TopicView>(*topics_[i].at(now));
      topic->name += "-" + std::to_string(i);
      snapshot.topics.push_back(std::move(topic));
    }
    return snapshot;
  }

 private:
  std::mt19937_64 rng_;
  std::vector<RandomTopic> topics_;
};

// Returns the history of `topics` random topics after one poll at `now`.
inline history::StateSnapshot random_snapshot(TimeMs now, int topics = 5) {
  history::History history;
  observe_poll(history, Cluster(/*seed=*/7, topics).poll(now));
  history.series().add("disk", now, /*value=*/42, Duration{kDay});
  return {history.save(), now};
}

// Returns the time of the poll that a reader gets from the state file, or 0 if it gets none.
inline TimeMs saved_poll_ms(const std::string& path) {
  const state_file::LoadedState loaded = state_file::read_state_file(path);
  return loaded.snapshot ? loaded.snapshot->poll_ms : 0;
}

// A state file with a snapshot, and the previous snapshot from a minute earlier.
struct Recorded {
  Folder folder;
  std::string path = folder / "blue.state";
  history::StateSnapshot previous = random_snapshot(kStart, /*topics=*/4);
  history::StateSnapshot latest = random_snapshot(kStart + kMinute, /*topics=*/4);

  Recorded() {
    state_file::StateFile file(options(path));
    REQUIRE(file.write(previous).has_value());
    REQUIRE(file.write(latest).has_value());
  }
};

}  // namespace tidemark::testing
