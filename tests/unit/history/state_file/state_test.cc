// Tests for saving and restoring history, including recovery from damaged files.
#include <sys/stat.h>

#include <filesystem>
#include <memory>
#include <set>

#include "history/state_file/state_file.h"
#include "history/state_file/state_folder.h"
#include "support/catch.h"
#include "support/poll.h"
#include "support/topic_list.h"
#include "unit/history/state_file/state_files.h"

namespace state_test {

using namespace tidemark;
using namespace tidemark::testing;
using state_file::LoadedState;
using state_file::StateFile;
using Problem = LoadedState::Problem;
namespace fs = std::filesystem;

TEST_CASE("history restored after restarts equals uninterrupted history") {
  for (unsigned seed = 1; seed <= 8; ++seed) {
    const Folder folder;
    const auto path = folder / "blue.state";
    Cluster cluster(seed);
    history::History expected;
    auto other = std::make_unique<history::History>();
    auto file = std::make_unique<StateFile>(options(path));
    for (int poll = 0; poll < 120; ++poll) {
      const auto now = kStart + poll * 10 * kMinute;
      const auto snapshot = cluster.poll(now);
      INFO("seed " << seed << " poll " << poll);
      for (auto* history : {&expected, other.get()}) {
        history->series().add("a", now, poll / 7, Duration{kDay});
        if (poll % 3 == 1) history->series().add("b" + std::to_string(poll), now, poll, Duration{kDay});
        testing::observe_poll(*history, snapshot);
        history->evict_expired(now);
      }
      if (poll % 3 != 0) continue;
      REQUIRE(file->write({other->save(), now}).has_value());
      other = std::make_unique<history::History>();
      file = std::make_unique<StateFile>(options(path));
      const LoadedState loaded = file->load();
      REQUIRE(loaded.snapshot);
      CHECK(loaded.problem == Problem::kNone);
      CHECK(loaded.snapshot->poll_ms == now);
      other->restore(loaded.snapshot->history);
      check_same(expected.save(), other->save());
    }
  }
}

TEST_CASE("a snapshot that spans many buffers is read back with its header") {
  const Folder folder;
  history::StateSnapshot snapshot = random_snapshot(kStart, /*topics=*/5000);
  snapshot.cluster = "blue";
  snapshot.version = "1.2.3";
  snapshot.history.clock = {.at_ms = kStart, .ahead = Duration{-10 * kDay}};
  REQUIRE(StateFile(options(folder / "blue.state")).write(snapshot).has_value());
  REQUIRE(fs::file_size(folder / "blue.state") > 256 << 10);

  const LoadedState loaded = state_file::read_state_file(folder / "blue.state");
  REQUIRE(loaded.snapshot);
  check_same(snapshot.history, loaded.snapshot->history);
  CHECK(loaded.snapshot->cluster == "blue");
  CHECK(loaded.snapshot->version == "1.2.3");
  CHECK(loaded.snapshot->history.clock.at_ms == kStart);
  CHECK(loaded.snapshot->history.clock.ahead == Duration{-10 * kDay});
}

TEST_CASE("a saved copy does not change with the history") {
  Cluster cluster(/*seed=*/3);
  history::History history;
  testing::observe_poll(history, cluster.poll(kStart));
  const history::SavedHistory saved = history.save();
  const history::Topic before = unpacked(saved.topics.at(0));
  testing::observe_poll(history, cluster.poll(kStart + kMinute));
  CHECK(unpacked(saved.topics.at(0)).topic_level == before.topic_level);
  CHECK(unpacked(saved.topics.at(0)).cursors == before.cursors);
}

TEST_CASE("a flipped bit restores the previous snapshot, and never incorrect history") {
  const Recorded recorded;
  const auto good = bytes_of(recorded.path);
  int meaningless = 0;
  for (std::size_t at = 0; at < good.size(); ++at) {
    auto bad = good;
    bad[at] = static_cast<char>(bad[at] ^ 1 << at % 8);
    write_bytes(recorded.path, bad);
    INFO("byte " << at << " of " << good.size());
    const LoadedState loaded = state_file::read_state_file(recorded.path);
    REQUIRE(loaded.snapshot);
    const bool is_damaged = loaded.problem == Problem::kDamaged;
    check_same(is_damaged ? recorded.previous.history : recorded.latest.history, loaded.snapshot->history);
    if (!is_damaged) ++meaningless;
  }
  // A zstd frame has a few unused bits, where a flip has no effect.
  CHECK(meaningless <= 8);
}

TEST_CASE("a truncated or extended file restores the previous snapshot") {
  const Recorded recorded;
  const auto good = bytes_of(recorded.path);
  std::vector<std::string> damaged{good + "x", good + std::string(100, '\0'), good + good.substr(0, 20), good + good};
  for (std::size_t size = 0; size < good.size(); ++size) damaged.push_back(good.substr(0, size));
  for (const std::string& bytes : damaged) {
    INFO(bytes.size() << " of " << good.size() << " bytes");
    write_bytes(recorded.path, bytes);
    const LoadedState loaded = state_file::read_state_file(recorded.path);
    CHECK(loaded.error == recorded.path + ": is damaged");
    REQUIRE(loaded.snapshot);
    CHECK(loaded.snapshot->poll_ms == recorded.previous.poll_ms);
  }
}

TEST_CASE("a damaged file is kept aside, and never becomes the fallback") {
  const Recorded recorded;
  write_bytes(recorded.path, "damaged");
  StateFile file(options(recorded.path));
  const LoadedState loaded = file.load();
  CHECK(loaded.problem == Problem::kDamaged);
  CHECK(loaded.backup_path.starts_with(recorded.path + ".damaged-20"));
  CHECK(saved_poll_ms(recorded.path) == recorded.previous.poll_ms);  // in case of a crash before the first write

  REQUIRE(file.write(random_snapshot(kStart + kHour)).has_value());
  CHECK(bytes_of(loaded.backup_path) == "damaged");
  CHECK(saved_poll_ms(recorded.path) == kStart + kHour);
  CHECK(saved_poll_ms(recorded.path + ".previous") == recorded.previous.poll_ms);
}

TEST_CASE("a file that does not fit in memory is restored in part, and kept aside unchanged") {
  const Recorded recorded;
  const std::string original = bytes_of(recorded.path);
  auto limited = options(recorded.path);
  limited.max_restored_bytes = 1000 + recorded.latest.history.topics.front().history.bytes();
  StateFile file(limited);
  const LoadedState loaded = file.load();
  REQUIRE(loaded.snapshot);
  CHECK(loaded.problem == Problem::kNone);
  CHECK(loaded.snapshot->omitted > 0);
  CHECK(loaded.snapshot->history.topics.at(0).name() == recorded.latest.history.topics.front().name());
  CHECK(std::ssize(loaded.snapshot->history.topics) + loaded.snapshot->omitted ==
        std::ssize(recorded.latest.history.topics));

  REQUIRE(file.write(*loaded.snapshot).has_value());
  CHECK(loaded.backup_path.starts_with(recorded.path + ".oversized-20"));
  CHECK(bytes_of(loaded.backup_path) == original);
}

TEST_CASE("a partial restore prefers the topics with a subscription that is not ok") {
  history::StateSnapshot saved;
  const auto add = [&](const std::string& name, model::State state) {
    history::Topic topic;
    topic.cursors.emplace_back("billing", history::CursorHistory{}).second.verdict.state = state;
    saved.history.topics.emplace_back("persistent://acme/shop/" + name, history::pack(topic));
  };
  for (int i = 100; i < 200; ++i) add(std::to_string(i), i % 10 == 9 ? model::State::kAbandoned : model::State::kOk);
  const Recorded recorded;
  REQUIRE(StateFile(options(recorded.path)).write(saved).has_value());

  auto limited = options(recorded.path);
  limited.max_restored_bytes = 8000;
  const history::StateSnapshot restored = StateFile(limited).load().snapshot.value();
  const auto is_leaking = [](const history::SavedTopic& topic) { return topic.name().ends_with('9'); };
  CHECK(std::ranges::count_if(restored.history.topics, is_leaking) == 10);
  CHECK(std::ranges::is_sorted(restored.history.topics, {}, &history::SavedTopic::name));
  CHECK(restored.omitted > 50);
  CHECK(std::ssize(restored.history.topics) + restored.omitted == 100);
}

TEST_CASE("deleting the state file resets the history") {
  const Recorded recorded;
  fs::remove(recorded.path);
  const LoadedState loaded = StateFile(options(recorded.path)).load();
  CHECK_FALSE(loaded.snapshot);
  CHECK(loaded.problem == Problem::kNone);
}

TEST_CASE("damaged files with the same modification time get separate backups") {
  const Recorded recorded;
  const auto time = fs::last_write_time(recorded.path);
  std::set<std::string> kept;
  for (const std::string bytes : {"a", "b"}) {
    fs::remove(recorded.path);
    write_bytes(recorded.path, bytes);
    fs::last_write_time(recorded.path, time);
    const LoadedState loaded = StateFile(options(recorded.path)).load();
    CHECK(bytes_of(loaded.backup_path) == bytes);
    kept.insert(loaded.backup_path);
  }
  CHECK(kept.size() == 2);
}

TEST_CASE("reading a FIFO fails without blocking") {
  const Folder folder;
  const auto path = folder / "blue.state";
  REQUIRE(::mkfifo(path.c_str(), 0600) == 0);
  CHECK(state_file::read_state_file(path).problem == Problem::kUnreadable);
}

TEST_CASE("only the start directly after a clean shutdown does not follow a crash") {
  const Recorded recorded;
  StateFile first(options(recorded.path));
  CHECK(first.load().follows_crash);
  first.mark_clean_shutdown();

  SECTION("the next daemon crashes before its first write") {
    CHECK_FALSE(StateFile(options(recorded.path)).load().follows_crash);
    CHECK(StateFile(options(recorded.path)).load().follows_crash);
  }
  SECTION("the snapshot from the shutdown is damaged") {
    write_bytes(recorded.path, "damaged");
    CHECK(state_file::read_state_file(recorded.path).follows_crash);
    CHECK(StateFile(options(recorded.path)).load().follows_crash);
  }
}

TEST_CASE("a reader assumes that the snapshot lacks polls unless the daemon has shut down") {
  const Recorded recorded;
  {
    const auto running = state_file::StateFolder::open(recorded.folder / ".");
    REQUIRE(running.has_value());
    CHECK(state_file::read_state_file(recorded.path).follows_crash);
  }
  CHECK(state_file::read_state_file(recorded.path).follows_crash);
  StateFile(options(recorded.path)).mark_clean_shutdown();
  CHECK_FALSE(state_file::read_state_file(recorded.path).follows_crash);
}

TEST_CASE("erasing data about consumers also removes the previous snapshot") {
  const Recorded recorded;
  StateFile file(options(recorded.path));
  REQUIRE(file.load().snapshot);
  const auto after_erasure = [](TimeMs at) {
    auto snapshot = random_snapshot(at);
    snapshot.history.consumer_erasures = 1;
    return snapshot;
  };
  REQUIRE(file.write(after_erasure(kStart + kHour)).has_value());
  CHECK(recorded.folder.files() == std::set<std::string>{"blue.state"});
  REQUIRE(file.write(after_erasure(kStart + 2 * kHour)).has_value());
  CHECK(saved_poll_ms(recorded.path + ".previous") == kStart + kHour);
}

TEST_CASE("a small history is saved after every poll, and a large one at least every five minutes") {
  CHECK(state_file::save_interval(10'000'000) == Duration{0});
  CHECK(state_file::save_interval(120'000'000) == Duration{2 * kMinute});
  CHECK(state_file::save_interval(4'000'000'000) == Duration{5 * kMinute});
}

}  // namespace state_test
