#include "daemon/server/config_file_watch.h"

#include <filesystem>
#include <fstream>
#include <string>

#include "support/catch.h"
#include "unit/cleanup/fake_cluster.h"

namespace config_file_watch_test {
namespace {

namespace fs = std::filesystem;
using tidemark::daemon::ConfigFileWatch;
using Change = ConfigFileWatch::Change;

struct WatchedFile {
  static std::string written(const fs::path& file, const std::string& text) {
    std::ofstream(file) << text;
    return file;
  }

  // Returns the result of the second check, which is the first that can report a change.
  Change settle() {
    CHECK(watch.check() == Change::kNone);
    return watch.check();
  }

  tidemark::testing::TemporaryFolder folder;
  std::string path = written(folder.path / "tidemark.yml", "a");
  ConfigFileWatch watch{path};
};

}  // namespace

TEST_CASE_METHOD(WatchedFile, "config file watch: a change is reported once, after the file has stopped changing") {
  CHECK(settle() == Change::kNone);
  written(path, "ab");
  CHECK(watch.check() == Change::kNone);
  written(path, "abc");
  CHECK(settle() == Change::kComplete);
  CHECK(settle() == Change::kNone);
  CHECK_FALSE(watch.has_changed_since_read());
  written(path, "abcd");
  CHECK(watch.has_changed_since_read());
}

TEST_CASE_METHOD(WatchedFile, "config file watch: a file is unfinished until its writer closes it") {
  std::ofstream writer(path);
  writer << "first half" << std::flush;
  CHECK(settle() == Change::kUnfinished);
  SECTION("the writer closes the file") {
    writer.close();
    CHECK(watch.check() == Change::kComplete);
  }
  SECTION("another file replaces it") {
    fs::rename(written(path + ".new", "whole"), path);
    CHECK(settle() == Change::kComplete);
  }
}

TEST_CASE_METHOD(WatchedFile, "config file watch: a change that a requested reload has read is not reported") {
  written(path, "ab");
  watch.mark_as_read();
  CHECK(settle() == Change::kNone);
}

TEST_CASE_METHOD(WatchedFile, "config file watch: deleting the file and creating it again are changes") {
  fs::remove(path);
  CHECK(settle() == Change::kComplete);
  written(path, "a");
  CHECK(settle() == Change::kComplete);
}

}  // namespace config_file_watch_test
