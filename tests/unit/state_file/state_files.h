#pragma once
// Fixtures for creating state files and comparing restored history with the original.

#include <stdlib.h>

#include <cstdint>
#include <filesystem>
#include <fstream>
#include <iterator>
#include <map>
#include <memory>
#include <random>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "state_file/state.h"
#include "support/catch.h"
#include "support/poll.h"
#include "support/save_state.h"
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
  return {.path = path, .cluster = "blue", .version = "1.2.3", .max_bytes = max_bytes};
}

// Unpacks every topic in the history.
inline std::map<std::string, history::Topic> unpack_all_topics(history::History& history) {
  std::map<std::string, history::Topic> all;
  history.for_each_packed([&](history::PackedTopic& topic) { CHECK(topic.unpack(all[std::string(topic.name())])); });
  return all;
}

inline void check_same(history::History& a, history::History& b) {
  const auto expected = unpack_all_topics(a);
  const auto other = unpack_all_topics(b);
  REQUIRE(expected.size() == other.size());
  for (const auto& [name, topic] : expected) {
    INFO(name);
    const auto& again = other.at(name);
    REQUIRE(again.topic_level == topic.topic_level);
    REQUIRE(again.topic_level.seen_ms == topic.topic_level.seen_ms);
    REQUIRE(again.cursors == topic.cursors);
  }
  CHECK(a.cursors() == b.cursors());
  CHECK(a.series() == b.series());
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

inline Poll unchanged_topics(int topics, TimeMs now) {
  Poll snapshot;
  snapshot.at_ms = now;
  CursorBuilder seen;
  for (int i = 0; i < topics; ++i) {
    auto topic = std::make_shared<model::TopicView>(seen.topic);
    topic->name += "-" + std::to_string(1000 + i);
    seen.at(kStart, {.consumers = i % 2});
    seen.cursor.consumers_at_ms = seen.cursor.backlog_at_ms = now;
    topic->cursors = {seen.cursor};
    snapshot.topics.push_back(std::move(topic));
  }
  return snapshot;
}

// A state file with several polls, and a copy of the history after each poll.
struct Recorded {
  Folder folder;
  std::string path = folder / "blue.state";
  std::vector<history::History> after;

  explicit Recorded(int polls, int topics = 3) {
    Cluster cluster(/*seed=*/7, topics);
    history::History history;
    state_file::StateFile file(options(path));
    for (int poll = 0; poll < polls; ++poll) {
      const auto now = kStart + poll * kMinute;
      observe_poll(history, cluster.poll(now));
      REQUIRE(testing::save_state(file, history, now).has_value());
      history::History copy;
      history.for_each_packed([&](history::PackedTopic& topic) {
        copy.put_packed({topic.name(), topic.seen_ms(), topic.cursors(), topic.packed()});
      });
      after.push_back(std::move(copy));
    }
  }
};

// Checks that each restored topic equals its state after one of the recorded polls.
inline void check_matches_recorded_poll(const std::vector<history::History>& after, history::History& history) {
  for (const auto& [name, topic] : unpack_all_topics(history)) {
    bool found = false;
    for (const auto& then : after) {
      const auto known = then.unpack_topic(name);
      found = found || (known && known->cursors == topic.cursors && known->topic_level == topic.topic_level &&
                        known->topic_level.seen_ms == topic.topic_level.seen_ms);
    }
    INFO(name);
    CHECK(found);
  }
}

// Checks that a damaged file can be read and that the next write produces a valid file.
inline state_file::RestoreSummary check_recovery(const Recorded& recorded, bool write = true) {
  history::History history;
  state_file::StateFile file(options(recorded.path));
  const auto restored = state_file::restore(file, history);
  REQUIRE(restored.has_value());
  check_matches_recorded_poll(recorded.after, history);
  if (!write) return *restored;
  const auto now = kStart + 1000 * kMinute;
  Cluster cluster(/*seed=*/8);
  observe_poll(history, cluster.poll(now));
  REQUIRE(testing::save_state(file, history, now).has_value());
  history::History again;
  state_file::StateFile reader(options(recorded.path));
  const auto whole = state_file::restore(reader, again);
  REQUIRE(whole.has_value());
  CHECK_FALSE(whole->problem.has_value());
  CHECK_FALSE(whole->torn);
  check_same(history, again);
  return *restored;
}

}  // namespace tidemark::testing
