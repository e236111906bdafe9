// Tests for state files under size limits, disk failures and concurrent access.
#include <fcntl.h>
#include <sys/file.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <unistd.h>

#include <atomic>
#include <csignal>
#include <filesystem>
#include <memory>
#include <set>
#include <string>
#include <thread>

#include "history/state_file/state_file.h"
#include "history/state_file/state_folder.h"
#include "support/catch.h"
#include "unit/history/state_file/state_files.h"

namespace state_disk_test {

using namespace tidemark;
using namespace tidemark::testing;
using state_file::LoadedState;
using state_file::StateFile;
namespace fs = std::filesystem;

TEST_CASE("a save that would exceed the size limit fails and leaves both snapshots unchanged") {
  const Recorded recorded;
  StateFile limited(options(recorded.path, /*max_bytes=*/2000));
  REQUIRE(limited.load().snapshot);
  const auto written = limited.write(random_snapshot(kStart + kHour, /*topics=*/300));
  REQUIRE_FALSE(written.has_value());
  CHECK(written.error().code() == Errc::kTooLarge);
  CHECK(written.error().text().find("memory.max_bytes") != std::string::npos);
  CHECK(saved_poll_ms(recorded.path) == recorded.latest.poll_ms);
  CHECK(recorded.folder.files() == std::set<std::string>{"blue.state", "blue.state.previous"});
}

TEST_CASE("a full disk leaves both snapshots unchanged, and the next write succeeds") {
  const Recorded recorded;
  StateFile file(options(recorded.path));
  REQUIRE(file.load().snapshot);
  const history::StateSnapshot snapshot = random_snapshot(kStart + kHour, /*topics=*/200);
  {
    // Simulate a full disk with a file size limit, which also applies to root.
    struct rlimit before{};
    REQUIRE(::getrlimit(RLIMIT_FSIZE, &before) == 0);
    const auto old = std::signal(SIGXFSZ, SIG_IGN);
    const struct rlimit tight{1000, before.rlim_max};
    REQUIRE(::setrlimit(RLIMIT_FSIZE, &tight) == 0);
    const auto failed = file.write(snapshot);
    REQUIRE(::setrlimit(RLIMIT_FSIZE, &before) == 0);
    std::signal(SIGXFSZ, old);
    REQUIRE_FALSE(failed.has_value());
    CHECK(failed.error().text().starts_with(recorded.path + ": cannot be written: "));
  }
  CHECK(saved_poll_ms(recorded.path) == recorded.latest.poll_ms);
  CHECK(saved_poll_ms(recorded.path + ".previous") == recorded.previous.poll_ms);
  CHECK(recorded.folder.files().size() == 2);
  REQUIRE(file.write(snapshot).has_value());
  CHECK(saved_poll_ms(recorded.path) == snapshot.poll_ms);
}

TEST_CASE("errors for an unwritable directory include the path") {
  StateFile file(options("/proc/tidemark/blue.state"));
  const auto written = file.write(random_snapshot(kStart));
  REQUIRE_FALSE(written.has_value());
  CHECK(written.error().text().find("/proc/tidemark/blue.state: cannot be written: ") == 0);
  const auto folder = state_file::StateFolder::open("/proc/tidemark");
  REQUIRE_FALSE(folder.has_value());
  CHECK(folder.error().text().find("/proc/tidemark: cannot be used as state.path: ") == 0);
}

TEST_CASE("a damaged file is not replaced until it has been backed up") {
  const Folder folder;
  const auto path = folder / std::string(250, 'b');  // too long to append a backup suffix
  write_bytes(path, "something else");
  StateFile file(options(path));
  const LoadedState loaded = file.load();
  CHECK(loaded.problem == LoadedState::Problem::kDamaged);
  CHECK(loaded.backup_path.empty());
  const auto saved = file.write(random_snapshot(kStart));
  REQUIRE_FALSE(saved.has_value());
  CHECK(saved.error().text().starts_with(path + ": cannot be backed up, so it was not replaced: "));
  CHECK(bytes_of(path) == "something else");
  fs::remove(path);
  CHECK(file.write(random_snapshot(kStart)).has_value());
}

TEST_CASE("a state file that was never read is backed up before it is replaced") {
  const Folder folder;
  const auto path = folder / "green.state";
  write_bytes(path, "green's");
  StateFile green(options(path));
  REQUIRE(green.write(random_snapshot(kStart)).has_value());
  const auto kept = green.take_backup_path();
  CHECK(kept.starts_with(path + ".replaced-2"));
  CHECK(bytes_of(kept) == "green's");
}

TEST_CASE("a file without write permission is read and replaced") {
  const Recorded recorded;
  REQUIRE(::chmod(recorded.path.c_str(), 0444) == 0);
  constexpr uid_t kNobody = 65534;
  const bool root = ::geteuid() == 0;  // root ignores file permissions
  if (root) REQUIRE(::chown(fs::path(recorded.path).parent_path().c_str(), kNobody, kNobody) == 0);
  if (root) REQUIRE(::seteuid(kNobody) == 0);
  StateFile file(options(recorded.path));
  CHECK(file.load().problem == LoadedState::Problem::kNone);
  CHECK(file.write(random_snapshot(kStart + kHour)).has_value());
  if (root) REQUIRE(::seteuid(0) == 0);
  CHECK(saved_poll_ms(recorded.path) == kStart + kHour);
  CHECK(saved_poll_ms(recorded.path + ".previous") == recorded.latest.poll_ms);
}

TEST_CASE("a reader never modifies or backs up the file") {
  const Folder folder;
  const auto path = folder / "blue.state";
  for (const std::string bytes : {"", "something else"}) {
    write_bytes(path, bytes);
    CHECK(state_file::read_state_file(path).problem == LoadedState::Problem::kDamaged);
    CHECK(bytes_of(path) == bytes);
    CHECK(folder.files() == std::set<std::string>{"blue.state"});
  }
}

TEST_CASE("a reader always finds an intact file while the daemon writes") {
  const Recorded recorded;
  StateFile file(options(recorded.path));
  REQUIRE(file.load().snapshot);
  std::atomic<bool> is_writing = true;
  int failed_reads = 0;
  std::thread reader([&] {
    while (is_writing) {
      const LoadedState loaded = state_file::read_state_file(recorded.path);
      if (!loaded.snapshot || loaded.problem != LoadedState::Problem::kNone) ++failed_reads;
    }
  });
  for (int i = 0; i < 100; ++i) CHECK(file.write(recorded.latest).has_value());
  is_writing = false;
  reader.join();
  CHECK(failed_reads == 0);
}

TEST_CASE("a topic filter restores only matching topics and no time series") {
  const Recorded recorded;
  const history::SavedTopic& wanted = recorded.latest.history.topics.at(1);
  const LoadedState loaded =
      state_file::read_state_file(recorded.path, [&](std::string_view topic) { return topic == wanted.name(); });
  REQUIRE(loaded.snapshot);
  history::SavedHistory expected;
  expected.topics = {wanted};
  check_same(expected, loaded.snapshot->history);
}

TEST_CASE("a deleted state file is recreated") {
  const Folder folder;
  const auto path = folder / "blue.state";
  StateFile file(options(path));
  REQUIRE(file.write(random_snapshot(kStart)).has_value());
  fs::remove(path);
  REQUIRE(file.write(random_snapshot(kStart + kMinute)).has_value());
  CHECK(saved_poll_ms(path) == kStart + kMinute);
}

// Two writers are possible on file systems without locking.
TEST_CASE("writing stops when another process has written the file") {
  const Folder folder;
  const auto path = folder / "blue.state";
  StateFile ours(options(path));
  REQUIRE(ours.write(random_snapshot(kStart)).has_value());
  StateFile theirs(options(path));
  REQUIRE(theirs.load().snapshot);
  REQUIRE(theirs.write(random_snapshot(kStart + kMinute)).has_value());

  const auto saved = ours.write(random_snapshot(kStart + kHour));
  REQUIRE_FALSE(saved.has_value());
  CHECK(saved.error().text().starts_with(path + ": was modified by another process"));
  CHECK(saved_poll_ms(path) == kStart + kMinute);
  CHECK(theirs.write(random_snapshot(kStart + 2 * kMinute)).has_value());
  fs::remove(path);
  CHECK(ours.write(random_snapshot(kStart + kHour)).has_value());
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
