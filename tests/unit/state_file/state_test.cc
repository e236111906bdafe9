// Tests for saving and restoring history, including recovery from corrupt files.
#include "state_file/state.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <iterator>
#include <map>
#include <set>

#include "model/consumer_identity.h"
#include "support/catch.h"
#include "support/poll.h"
#include "support/save_state.h"
#include "unit/state_file/state_files.h"

namespace state_test {

using namespace tidemark;
using namespace tidemark::testing;
namespace fs = std::filesystem;

TEST_CASE("history restored after restarts equals uninterrupted history") {
  for (unsigned seed = 1; seed <= 8; ++seed) {
    const Folder folder;
    const auto path = folder / "blue.state";
    Cluster cluster(seed);
    history::History expected;
    auto other = std::make_unique<history::History>();
    auto file = std::make_unique<state_file::StateFile>(options(path));
    for (int poll = 0; poll < 120; ++poll) {
      const auto now = kStart + poll * 10 * kMinute;
      const auto snapshot = cluster.poll(now);
      INFO("seed " << seed << " poll " << poll);
      for (auto* history : {&expected, other.get()}) {
        history->series().add("a", now, poll / 7, Duration{kDay});
        if (poll % 3 == 1) history->series().add("b" + std::to_string(poll), now, poll, Duration{kDay});
      }
      testing::observe_poll(expected, snapshot);
      expected.evict_expired(now);
      testing::observe_poll(*other, snapshot);
      other->evict_expired(now);
      REQUIRE(testing::save_state(*file, *other, now).has_value());
      if (poll % 3 != 0) continue;
      other = std::make_unique<history::History>();
      file = std::make_unique<state_file::StateFile>(options(path));
      const auto restored = state_file::restore(*file, *other);
      REQUIRE(restored.has_value());
      CHECK_FALSE(restored->problem.has_value());
      CHECK_FALSE(restored->torn);
      CHECK(restored->written_ms == now);
      CHECK(restored->lost == 0);
      check_same(expected, *other);
    }
  }
}

TEST_CASE("unchanged topics are not written again") {
  const Folder folder;
  state_file::StateFile file(options(folder / "blue.state"));
  history::History history;
  for (int poll = 0; poll < 20; ++poll) {
    const auto now = kStart + poll * kMinute;
    testing::observe_poll(history, unchanged_topics(/*topics=*/1000, now));
    const auto before = file.bytes();
    REQUIRE(testing::save_state(file, history, now).has_value());
    // The history still changes during the first few polls.
    if (poll >= 10) CHECK(file.bytes() - before < 150);
  }
  history::History again;
  state_file::StateFile reader(options(folder / "blue.state"));
  REQUIRE(state_file::restore(reader, again).has_value());
  check_same(history, again);
}

TEST_CASE("the file is compacted when it has doubled in size") {
  const Folder folder;
  state_file::StateFile file(options(folder / "blue.state"));
  Cluster cluster(/*seed=*/3, /*topics=*/2000);
  history::History history;
  std::int64_t first = 0;
  std::int64_t max = 0;
  for (int poll = 0; poll < 12; ++poll) {
    const auto now = kStart + poll * kMinute;
    testing::observe_poll(history, cluster.poll(now));
    REQUIRE(testing::save_state(file, history, now).has_value());
    if (first == 0) first = file.bytes();
    max = std::max(max, file.bytes());
  }
  CHECK(file.written_bytes() > 3 * first);
  CHECK(max < file.written_bytes() / 2);
  CHECK(static_cast<std::int64_t>(fs::file_size(folder / "blue.state")) == file.bytes());
  CHECK(folder.files() == std::set<std::string>{"blue.state"});
}

TEST_CASE("a flipped bit never restores incorrect history") {
  const Recorded recorded(/*polls=*/4);
  const auto good = bytes_of(recorded.path);
  const int frames = 4;
  int meaningless = 0;
  for (std::size_t at = 0; at < good.size(); ++at) {
    auto bad = good;
    bad[at] = static_cast<char>(bad[at] ^ 1 << at % 8);
    write_bytes(recorded.path, bad);
    INFO("byte " << at << " of " << good.size());
    const auto restored = check_recovery(recorded, at % 16 == 0);
    if (!restored.torn && !restored.problem) ++meaningless;
    if (!restored.problem) continue;
    REQUIRE_FALSE(restored.backup_path.empty());
    CHECK(bytes_of(restored.backup_path) == bad);
    CHECK(restored.backup_path.find("blue.state.damaged-20") != std::string::npos);
    fs::remove(restored.backup_path);
  }
  // Each zstd frame has a few unused bits, where a flip has no effect.
  CHECK(meaningless <= 3 * frames);
}

TEST_CASE("a truncated file keeps all complete polls") {
  const Recorded recorded(/*polls=*/4);
  const auto good = bytes_of(recorded.path);
  std::vector<std::size_t> ends{good.size()};  // end offset of each poll, newest first
  for (auto at = good.rfind(state_file::kFrameMark); at != 0; at = good.rfind(state_file::kFrameMark, at - 1))
    ends.push_back(at);
  REQUIRE(ends.size() == 4);
  for (std::size_t size = 0; size < good.size(); ++size) {
    INFO("cut at " << size << " of " << good.size());
    write_bytes(recorded.path, std::string_view(good).substr(0, size));
    const auto restored = check_recovery(recorded, size % 16 == 0);
    const bool whole = std::find(ends.begin(), ends.end(), size) != ends.end();
    CHECK(restored.problem.has_value() == (size < ends.back()));
    CHECK(restored.torn == (!whole && size > ends.back()));
    if (restored.problem) fs::remove(restored.backup_path);
    if (size >= ends.back()) {
      const auto polls = std::count_if(ends.begin(), ends.end(), [&](std::size_t end) { return end <= size; });
      CHECK(restored.written_ms == kStart + (polls - 1) * kMinute);
    }
  }
}

TEST_CASE("corruption at the end of the file is distinguished from truncation") {
  const Recorded recorded(/*polls=*/4);
  const auto good = bytes_of(recorded.path);
  const auto newest = good.rfind(state_file::kFrameMark);
  auto flipped = good;
  flipped[good.size() - 5] = static_cast<char>(flipped[good.size() - 5] ^ 1);
  const auto cut = good.substr(0, good.size() - 5);
  struct Row {
    const char* name;
    std::string bytes;
    bool damaged;
    int complete_polls;  // polls that can still be restored
  };
  const Row rows[] = {
      {.name = "flipped bit in the last poll", .bytes = flipped, .damaged = true, .complete_polls = 3},
      {.name = "trailing garbage", .bytes = good + std::string(100, 'x'), .damaged = true, .complete_polls = 4},
      {.name = "one trailing byte", .bytes = good + "x", .damaged = true, .complete_polls = 4},
      {.name = "zeroed data after a power loss",
       .bytes = good.substr(0, newest + 40) + std::string(good.size() - newest - 40, '\0'),
       .damaged = true,
       .complete_polls = 3},
      {.name = "truncated body", .bytes = cut, .damaged = false, .complete_polls = 3},
      {.name = "truncated header", .bytes = good.substr(0, newest + 10), .damaged = false, .complete_polls = 3},
  };
  for (const auto& row : rows) {
    INFO(row.name);
    write_bytes(recorded.path, row.bytes);
    const auto restored = check_recovery(recorded);
    CHECK(restored.problem.has_value() == row.damaged);
    CHECK(restored.torn == !row.damaged);
    CHECK(restored.written_ms == kStart + (row.complete_polls - 1) * kMinute);
    if (row.damaged) CHECK(bytes_of(restored.backup_path) == row.bytes);
  }
}

TEST_CASE("the state file keeps the broker clock offset, and stays readable after the local clock jumps back") {
  const Folder folder;
  history::History history;
  state_file::StateFile file(options(folder / "blue.state"));
  const history::ClockSample clock{.at_ms = kStart + 10 * kDay,
                                   .ahead = Duration{-10 * kDay}};  // the local clock is ten days ahead
  history.adjust_to_clock(clock);
  testing::observe_poll(history, unchanged_topics(/*topics=*/1, clock.at_ms));
  REQUIRE(testing::save_state(file, history, clock.at_ms).has_value());

  history::History again;
  state_file::StateFile reader(options(folder / "blue.state"));
  REQUIRE(state_file::restore(reader, again).has_value());
  CHECK(again.clock().at_ms == clock.at_ms);
  CHECK(again.clock().ahead == clock.ahead);
  const auto now = kStart + kMinute;
  again.adjust_to_clock({.at_ms = now, .ahead = Duration{0}});
  CHECK(again.take_clock_shift() == Duration{-10 * kDay});
  testing::observe_poll(again, unchanged_topics(/*topics=*/1, now));
  REQUIRE(testing::save_state(reader, again, now).has_value());

  history::History third;
  state_file::StateFile last(options(folder / "blue.state"));
  const auto restored = state_file::restore(last, third);
  REQUIRE(restored.has_value());
  CHECK_FALSE(restored->problem.has_value());
  CHECK(restored->written_ms == now);
  check_same(again, third);
}

TEST_CASE("corrupt files with the same modification time get separate backups") {
  Recorded recorded(/*polls=*/2);
  const auto good = bytes_of(recorded.path);
  const auto time = fs::last_write_time(recorded.path);
  std::set<std::string> kept;
  for (const char letter : {'a', 'b'}) {
    auto bytes = good;
    bytes[60] = letter;
    fs::remove(recorded.path);
    write_bytes(recorded.path, bytes);
    fs::last_write_time(recorded.path, time);
    history::History history;
    state_file::StateFile file(options(recorded.path));
    const auto restored = state_file::restore(file, history);
    REQUIRE(restored.has_value());
    CHECK(bytes_of(restored->backup_path) == bytes);
    kept.insert(restored->backup_path);
  }
  CHECK(kept.size() == 2);
}

TEST_CASE("reading a FIFO fails without blocking") {
  const Folder folder;
  const auto path = folder / "blue.state";
  REQUIRE(::mkfifo(path.c_str(), 0600) == 0);
  history::History history;
  state_file::StateFile file(options(path));
  CHECK_FALSE(state_file::restore(file, history).has_value());
}

TEST_CASE("after a corrupt frame, restored topics keep the last-seen time of the poll before that frame") {
  const Folder folder;
  const auto path = folder / "blue.state";
  history::History history;
  state_file::StateFile file(options(path));
  for (int poll = 0; poll < 3; ++poll) {
    testing::observe_poll(history, unchanged_topics(/*topics=*/3, kStart + poll * kMinute));
    REQUIRE(testing::save_state(file, history, kStart + poll * kMinute).has_value());
  }
  auto bytes = bytes_of(path);
  const auto middle = bytes.find(state_file::kFrameMark, 1);
  bytes[middle + 40] = static_cast<char>(bytes[middle + 40] ^ 4);
  write_bytes(path, bytes);
  history::History again;
  state_file::StateFile reader(options(path));
  REQUIRE(state_file::restore(reader, again)->problem.has_value());
  for (const auto& [name, topic] : unpack_all_topics(again)) CHECK(topic.topic_level.seen_ms == kStart);
}

TEST_CASE("a file of another format is not read, and its backup survives the next write") {
  for (const auto& [format, relation] :
       {std::pair(state_file::kStateFormat - 1, "older"), std::pair(state_file::kStateFormat + 1, "newer")}) {
    Recorded recorded(/*polls=*/2);
    auto bytes = bytes_of(recorded.path);
    for (const auto at : {16U, 26U})  // offsets of the format version and its checksum
      bytes[at] = static_cast<char>(bytes[at] ^ static_cast<char>(format ^ state_file::kStateFormat));
    write_bytes(recorded.path, bytes);
    const auto restored = check_recovery(recorded);
    CHECK(restored.other_format);
    CHECK(restored.problem == fmt::format("has the {} format {}, but Tidemark 1.2.3 reads only format {}", relation,
                                          format, state_file::kStateFormat));
    CHECK(restored.topics == 0);
    CHECK(restored.backup_path.starts_with(fmt::format("{}.{}-20", recorded.path, relation)));
    CHECK(bytes_of(restored.backup_path) == bytes);
  }
}

namespace {

model::ConsumerIdentity sample_consumer() {
  return {"worker-1", "/10.0.0.7:41000", "Pulsar-Java-v4.0.7", "etl", {{"team", "search"}}, kStart + 3 * kDay};
}

// Saves and returns the history of one abandoned cursor and one that is active daily.
history::History write_sample_file(const std::string& path) {
  history::History history;
  state_file::StateFile file(options(path));
  CursorBuilder seen;
  for (int day = 0; day < 4; ++day) {
    const auto now = kStart + day * kDay;
    auto topic = std::make_shared<model::TopicView>(seen.topic);
    topic->publishers = 0;
    topic->messages_in = 5000;
    topic->broker_stats_at_ms = topic->internal_stats_at_ms = now;
    topic->epoch = 2;
    seen.cursor.name = "gone";
    topic->cursors.push_back(seen.at(now, {.mark_delete = {101, 19}}).cursor);
    seen.cursor.name = "worker";
    topic->cursors.push_back(seen.at(now, {.mark_delete = {102, day}, .consumers = day % 2}).cursor);
    if (day == 1)
      topic->cursors.back().consumer_identity = std::make_shared<model::ConsumerIdentity>(sample_consumer());
    testing::Poll snapshot;
    snapshot.at_ms = now;
    snapshot.topics = {topic};
    {
      auto walk = testing::start_walk(history, snapshot);
      const auto walked = walk.observe(*topic);
      walked.topic.topic_level.last_findings = {{"held_without_cursor", model::Severity::kInfo, 0}};
      auto& abandoned = *walked.cursors[0];
      abandoned.verdict.findings = {{"dangling_position", model::Severity::kWarning, kStart + kMinute}};
      abandoned.verdict.state = model::State::kAbandoned;
      abandoned.verdict.severity = model::Severity::kWarning;
      abandoned.verdict.state_since_ms = kStart + kHour;
      abandoned.pinned.bytes = 2301;
    }
    REQUIRE(testing::save_state(file, history, now).has_value());
  }
  return history;
}

// Returns the uncompressed records of a state file, which do not depend on the version of zstd.
std::string records_of(std::string_view file) {
  std::string records;
  const auto append = [&](const state_file::FrameInfo&, const state_file::Record& record) {
    state_file::put_record(record, records);
  };
  while (const auto head = state_file::read_frame_header(file)) {
    REQUIRE(state_file::read_frame_body(file.substr(state_file::kFrameHeaderBytes, head->size), append).has_value());
    file.remove_prefix(state_file::kFrameHeaderBytes + head->size);
  }
  return records;
}

}  // namespace

// Detects accidental format changes: a new state file must have the same records as tests/data/state/sample.state.
TEST_CASE("the format matches the sample file") {
  const Folder folder;
  auto expected = write_sample_file(folder / "blue.state");
  const auto written = bytes_of(folder / "blue.state");
  const std::string data = TIDEMARK_TEST_DATA;
  auto sample = options(data + "/state/sample.state");
  sample.read_only = true;
  if (std::getenv("TIDEMARK_WRITE_STATE") != nullptr) {
    write_bytes(sample.path, written);
    write_bytes(data + "/../fuzz/corpus/state_file/sample", written);
    write_bytes(data + "/../fuzz/corpus/state_file/records", records_of(written));
  }
  INFO("See 'Changing the format' in docs/development/state-format.md.");
  const bool same_records = records_of(written) == records_of(bytes_of(sample.path));
  CHECK(same_records);
  history::History history;
  state_file::StateFile file(sample);
  const auto restored = state_file::restore(file, history);
  REQUIRE(restored.has_value());
  CHECK_FALSE(restored->problem.has_value());
  CHECK(restored->written_ms == kStart + 3 * kDay);
  CHECK(restored->cursors == 2);
  check_same(expected, history);
}

TEST_CASE("undecodable records in a valid frame are reported") {
  const Folder folder;
  const auto path = folder / "blue.state";
  std::string records;
  state_file::put_record({state_file::Record::kTopic, "persistent://a/b/c", std::string(9, '\x7f')}, records);
  std::string bytes;
  state_file::put_frame({.at_ms = kStart, .number = 0, .cluster = "blue", .version = "1", .last = true, .topics = 1},
                        records, bytes);
  write_bytes(path, bytes);
  history::History history;
  state_file::StateFile file(options(path));
  const auto restored = state_file::restore(file, history);
  REQUIRE(restored.has_value());
  CHECK(restored->problem == "has 1 record that cannot be read");
  CHECK(bytes_of(restored->backup_path) == bytes);
  CHECK(restored->lost == 1);
}

TEST_CASE("unknown record kinds are skipped") {
  const Folder folder;
  std::string records;
  state_file::put_record({'?', "key", "value"}, records);
  std::string bytes;
  state_file::put_frame({.at_ms = kStart, .number = 0, .cluster = "blue", .version = "1", .last = true, .topics = 0},
                        records, bytes);
  write_bytes(folder / "blue.state", bytes);
  history::History history;
  state_file::StateFile file(options(folder / "blue.state"));
  const auto restored = state_file::restore(file, history);
  REQUIRE(restored.has_value());
  CHECK_FALSE(restored->problem.has_value());
  CHECK(history.topics() == 0);
}

}  // namespace state_test
