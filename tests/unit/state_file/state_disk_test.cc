// Tests for state files under size limits, disk failures and concurrent access.
#include <fcntl.h>
#include <sys/file.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <unistd.h>

#include <csignal>
#include <filesystem>
#include <memory>
#include <set>
#include <string>

#include "state_file/state.h"
#include "state_file/state_folder.h"
#include "support/catch.h"
#include "support/poll.h"
#include "support/save_state.h"
#include "unit/state_file/state_files.h"

namespace state_disk_test {

using namespace tidemark;
using namespace tidemark::testing;
namespace fs = std::filesystem;

TEST_CASE("a save that would exceed the size limit fails and leaves the state file unchanged") {
  const Folder folder;
  const auto path = folder / "blue.state";
  history::History history;
  testing::observe_poll(history, unchanged_topics(/*topics=*/50, kStart));
  state_file::StateFile file(options(path));
  REQUIRE(testing::save_state(file, history, kStart).has_value());
  const auto good = bytes_of(path);
  history::History larger;
  state_file::StateFile limited(options(path, static_cast<std::int64_t>(good.size()) + 100));
  REQUIRE(state_file::restore(limited, larger).has_value());
  Cluster cluster(/*seed=*/1, /*topics=*/300);
  testing::observe_poll(larger, cluster.poll(kStart + kMinute));
  const auto written = testing::save_state(limited, larger, kStart + kMinute);
  REQUIRE_FALSE(written.has_value());
  CHECK(written.error().code() == Errc::kTooLarge);
  CHECK(written.error().text().find("memory.max_bytes") != std::string::npos);
  CHECK(bytes_of(path) == good);
  CHECK(folder.files() == std::set<std::string>{"blue.state"});
}

TEST_CASE("a temporarily full disk loses no history") {
  const Folder folder;
  const auto path = folder / "blue.state";
  Cluster cluster(/*seed=*/4, /*topics=*/200);
  history::History history;
  state_file::StateFile file(options(path));
  testing::observe_poll(history, cluster.poll(kStart));
  REQUIRE(testing::save_state(file, history, kStart).has_value());
  const auto good = bytes_of(path);
  testing::observe_poll(history, cluster.poll(kStart + kMinute));
  {
    // Simulate a full disk with a file size limit, which also applies to root.
    struct rlimit before{};
    REQUIRE(::getrlimit(RLIMIT_FSIZE, &before) == 0);
    const auto old = std::signal(SIGXFSZ, SIG_IGN);
    const struct rlimit tight{good.size() + 100, before.rlim_max};
    REQUIRE(::setrlimit(RLIMIT_FSIZE, &tight) == 0);
    const auto failed = testing::save_state(file, history, kStart + kMinute);
    REQUIRE(::setrlimit(RLIMIT_FSIZE, &before) == 0);
    std::signal(SIGXFSZ, old);
    REQUIRE_FALSE(failed.has_value());
    CHECK(failed.error().text().starts_with(path + ": cannot be written: "));
  }
  CHECK(bytes_of(path) == good);
  testing::observe_poll(history, cluster.poll(kStart + 2 * kMinute));
  REQUIRE(testing::save_state(file, history, kStart + 2 * kMinute).has_value());
  history::History again;
  state_file::StateFile reader(options(path));
  REQUIRE(state_file::restore(reader, again).has_value());
  check_same(history, again);
}

TEST_CASE("errors for an unwritable directory include the path") {
  history::History history;
  testing::observe_poll(history, unchanged_topics(/*topics=*/1, kStart));
  state_file::StateFile file(options("/proc/tidemark/blue.state"));
  const auto written = testing::save_state(file, history, kStart);
  REQUIRE_FALSE(written.has_value());
  CHECK(written.error().text().find("/proc/tidemark/blue.state: cannot be written: ") == 0);
  const auto folder = state_file::StateFolder::open("/proc/tidemark");
  REQUIRE_FALSE(folder.has_value());
  CHECK(folder.error().text().find("/proc/tidemark: cannot be used as state.path: ") == 0);
}

TEST_CASE("the first successful write includes the polls that failed to save") {
  const Folder folder;
  const auto path = folder / "later/blue.state";
  Cluster cluster(/*seed=*/5, /*topics=*/50);
  history::History history;
  state_file::StateFile file(options(path));
  for (int poll = 0; poll < 4; ++poll) {
    testing::observe_poll(history, cluster.poll(kStart + poll * kMinute));
    if (poll == 3) fs::create_directory(folder / "later");
    CHECK(testing::save_state(file, history, kStart + poll * kMinute).has_value() == (poll == 3));
  }
  history::History again;
  state_file::StateFile reader(options(path));
  REQUIRE(state_file::restore(reader, again).has_value());
  check_same(history, again);
}

TEST_CASE("a corrupt file is not replaced until it has been backed up") {
  const Folder folder;
  const auto path = folder / std::string(250, 'b');  // too long to append a backup suffix
  write_bytes(path, "something else");
  history::History history;
  state_file::StateFile file(options(path));
  const auto restored = state_file::restore(file, history);
  REQUIRE(restored.has_value());
  CHECK(restored->problem.has_value());
  CHECK(restored->backup_path.empty());
  testing::observe_poll(history, unchanged_topics(/*topics=*/5, kStart));
  const auto saved = testing::save_state(file, history, kStart);
  REQUIRE_FALSE(saved.has_value());
  CHECK(saved.error().text().starts_with(path + ": cannot be backed up, so it was not replaced: "));
  CHECK(bytes_of(path) == "something else");
  fs::remove(path);
  CHECK(testing::save_state(file, history, kStart).has_value());
}

TEST_CASE("a state file that was never read is backed up before it is replaced") {
  const Folder folder;
  const auto path = folder / "green.state";
  write_bytes(path, "green's");
  history::History history;
  testing::observe_poll(history, unchanged_topics(/*topics=*/5, kStart));
  state_file::StateFile green(options(path));
  REQUIRE(testing::save_state(green, history, kStart).has_value());
  const auto kept = green.take_backup_path();
  CHECK(kept.starts_with(path + ".replaced-2"));
  CHECK(bytes_of(kept) == "green's");
}

TEST_CASE("a file without write permission is read and replaced") {
  const Recorded recorded(/*polls=*/3);
  REQUIRE(::chmod(recorded.path.c_str(), 0444) == 0);
  constexpr uid_t kNobody = 65534;
  const bool root = ::geteuid() == 0;  // root ignores file permissions
  if (root) REQUIRE(::chown(fs::path(recorded.path).parent_path().c_str(), kNobody, kNobody) == 0);
  if (root) REQUIRE(::seteuid(kNobody) == 0);
  check_recovery(recorded);
  if (root) REQUIRE(::seteuid(0) == 0);
  CHECK(recorded.folder.files() == std::set<std::string>{"blue.state"});
}

TEST_CASE("read-only mode never modifies or backs up the file") {
  const Folder folder;
  const auto path = folder / "blue.state";
  for (const std::string bytes : {"", "something else"}) {
    write_bytes(path, bytes);
    auto reading = options(path);
    reading.read_only = true;
    state_file::StateFile file(reading);
    history::History history;
    const auto restored = state_file::restore(file, history);
    REQUIRE(restored.has_value());
    CHECK(restored->problem.has_value());
    CHECK(restored->backup_path.empty());
    CHECK(bytes_of(path) == bytes);
    CHECK(folder.files() == std::set<std::string>{"blue.state"});
  }
}

TEST_CASE("data appended during a read is ignored") {
  const Recorded recorded(/*polls=*/4);
  const auto bytes = bytes_of(recorded.path);
  const auto third = bytes.find(state_file::kFrameMark, bytes.find(state_file::kFrameMark, 1) + 1);
  write_bytes(recorded.path, bytes.substr(0, third + 60));
  class Growing : public state_file::StateVisitor {
   public:
    Growing(const std::string& path, const std::string& whole) : path_(path), whole_(whole) {}
    void record(const state_file::FrameInfo&, const state_file::Record&) override {}
    void end_of_poll(const state_file::FrameInfo&) override { ++polls; }
    void on_unreadable_data() override { write_bytes(path_, whole_); }
    int polls = 0;

   private:
    const std::string& path_;
    const std::string& whole_;
  } visitor(recorded.path, bytes);
  state_file::StateFile file(options(recorded.path));
  const auto found = file.read(visitor);
  REQUIRE(found.has_value());
  CHECK_FALSE(found->problem.has_value());
  CHECK(found->torn);
  CHECK(visitor.polls == 2);
}

TEST_CASE("a topic filter restores only matching topics and no time series") {
  const Recorded recorded(/*polls=*/3);
  const auto& whole = recorded.after.back();
  history::History history;
  state_file::StateFile file(options(recorded.path));
  const auto restored =
      state_file::restore(file, history, [](std::string_view topic) { return topic.ends_with("-1"); });
  REQUIRE(restored.has_value());
  CHECK(restored->lost == 0);
  const auto all = unpack_all_topics(history);
  REQUIRE(all.size() == 1);
  const auto& [name, topic] = *all.begin();
  CHECK(name.ends_with("-1"));
  CHECK(topic.cursors == whole.unpack_topic(name)->cursors);
  CHECK(history.series().size() == 0);
}

TEST_CASE("a deleted state file is recreated") {
  const Folder folder;
  const auto path = folder / "blue.state";
  history::History history;
  state_file::StateFile file(options(path));
  testing::observe_poll(history, unchanged_topics(/*topics=*/5, kStart));
  REQUIRE(testing::save_state(file, history, kStart).has_value());
  fs::remove(path);
  testing::observe_poll(history, unchanged_topics(/*topics=*/5, kStart + kMinute));
  REQUIRE(testing::save_state(file, history, kStart + kMinute).has_value());
  history::History again;
  state_file::StateFile reader(options(path));
  REQUIRE(state_file::restore(reader, again).has_value());
  check_same(history, again);
}

// Two writers are possible on file systems without locking.
TEST_CASE("writing stops when another process has written the file") {
  const Folder folder;
  const auto path = folder / "blue.state";
  Cluster cluster(/*seed=*/6, /*topics=*/50);
  history::History history;
  history::History other;
  state_file::StateFile ours(options(path));
  testing::observe_poll(history, cluster.poll(kStart));
  REQUIRE(testing::save_state(ours, history, kStart).has_value());
  state_file::StateFile theirs(options(path));
  REQUIRE(state_file::restore(theirs, other).has_value());
  const bool recreate = GENERATE(false, true);
  if (recreate) fs::remove(path);
  testing::observe_poll(other, cluster.poll(kStart + kMinute));
  REQUIRE(testing::save_state(theirs, other, kStart + kMinute).has_value());
  const auto good = bytes_of(path);
  testing::observe_poll(history, cluster.poll(kStart + kMinute));
  const auto saved = testing::save_state(ours, history, kStart + kMinute);
  REQUIRE_FALSE(saved.has_value());
  CHECK(saved.error().text().starts_with(path + ": was modified by another process"));
  CHECK(bytes_of(path) == good);
  CHECK(testing::save_state(theirs, other, kStart + 2 * kMinute).has_value());
  fs::remove(path);
  CHECK(testing::save_state(ours, history, kStart + 2 * kMinute).has_value());
}

TEST_CASE("a second daemon cannot lock the state directory") {
  const Folder folder;
  const auto path = folder / "made/here";
  auto first = std::make_unique<state_file::StateFolder>(state_file::StateFolder::open(path).value());
  CHECK(first->locked());
  // The lock must be on a file, because NFS does not share directory locks between hosts.
  const int lock = ::open((path + "/lock").c_str(), O_RDWR);
  CHECK(::flock(lock, LOCK_EX | LOCK_NB) != 0);
  ::close(lock);
  const auto second = state_file::StateFolder::open(path);
  REQUIRE_FALSE(second.has_value());
  CHECK(second.error().text() == path + ": locked by another Tidemark process; give each instance its own state.path");
  first.reset();
  CHECK(state_file::StateFolder::open(path).has_value());
}

TEST_CASE("any cluster name maps to a safe file name") {
  const Folder folder;
  const auto state = state_file::StateFolder::open(folder / "s");
  REQUIRE(state.has_value());
  CHECK(state->cluster_file_path("blue") == (folder / "s/blue.state"));
  CHECK(state->cluster_file_path("broker-0:8080") == (folder / "s/broker-0%3A8080.state"));
  CHECK(state->cluster_file_path("../x") == (folder / "s/%2E.%2Fx.state"));
  CHECK(state->cluster_file_path("%") == (folder / "s/%25.state"));
  const std::string all(250, 'x');
  CHECK(state->cluster_file_path(all + "1") != state->cluster_file_path(all + "2"));
  CHECK(state->cluster_file_path(all + "1") == state->cluster_file_path(all + "1"));
  for (const auto* letter : {"x", "é"}) {
    std::string name;
    for (int i = 0; i < 300; ++i) name += letter;
    const auto path = state->cluster_file_path(name);
    write_bytes(path + ".unreadable-20261201T000000Z-2", "kept");
    CHECK(bytes_of(path + ".unreadable-20261201T000000Z-2") == "kept");
  }
}

}  // namespace state_disk_test
