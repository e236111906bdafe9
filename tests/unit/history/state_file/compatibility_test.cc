// Older and newer programs must read each other's state files. See lib/history/state/state.proto.
#include <algorithm>
#include <filesystem>
#include <string>
#include <vector>

#include "detector/bookie/status.h"
#include "history/cursor/source.h"
#include "history/state/converter.h"
#include "history/state/state.pb.h"
#include "history/state_file/state_file.h"
#include "support/catch.h"
#include "unit/history/state_file/nightly_job.h"
#include "unit/history/state_file/state_files.h"

namespace compatibility_test {

using namespace tidemark;
using namespace tidemark::testing;

namespace {

// Never change or regenerate this file. It stands for the files that users have.
const std::string kVersion1File = std::string(TIDEMARK_TEST_DATA) + "/state/1.0.0.state";
const std::string kTopicName = "persistent://acme/shop/orders";

history::StateSnapshot sample_snapshot() {
  history::StateSnapshot snapshot{.history = {}, .poll_ms = kLastNightlyPoll, .cluster = "blue", .version = "1.0.0"};
  history::SavedHistory& saved = snapshot.history;
  saved.clock = {.at_ms = kLastNightlyPoll, .ahead = Duration{-1500}};
  saved.topics = {{kTopicName, history::pack(nightly_job_topic())}};
  for (int hour = 0; hour <= 3; ++hour)
    saved.series.add("sample", kStart + hour * kHour, 1000 * hour, Duration{history::Series::kSlots * kHour});

  model::Snapshot poll;
  poll.at_ms = kLastNightlyPoll;
  model::BookieView& bookie = poll.bookies.emplace_back();
  bookie.name = "bookie-1:8000";
  bookie.status = 1;
  bookie.status_since_ms = kStart + kDay;
  detector::observe_bookie_status(poll, saved.series);
  return snapshot;
}

std::string uncompressed(const history::StateSnapshot& snapshot) {
  std::string all;
  history::write_state_stream(snapshot, [&](std::string_view bytes) {
    all += bytes;
    return true;
  });
  return all;
}

state::StateFile sample_message() {
  state::StateFile message;
  REQUIRE(message.ParseFromString(uncompressed(sample_snapshot())));
  return message;
}

std::optional<history::StateSnapshot> read_message(const state::StateFile& message) {
  const std::string bytes = message.SerializeAsString();
  std::string_view rest = bytes;
  return history::read_state_stream([&](std::span<char> buffer) {
    const std::size_t size = rest.copy(buffer.data(), buffer.size());
    rest.remove_prefix(size);
    return size;
  });
}

// Adds the fields 1000 and 1001, a number and a message, as a newer program would.
void add_unknown_fields(auto& message) { message.mutable_unknown_fields()->append("\xc0\x3e\x07\xca\x3e\x02\x08\x01"); }

// Gives the enum field `number`, which must not be set, the value 99.
void add_unknown_enum_value(auto& message, int number) {
  std::string& bytes = *message.mutable_unknown_fields();
  const int tag = number << 3;
  if (tag >= 128) bytes += static_cast<char>(tag % 128 + 128);
  bytes += static_cast<char>(tag >= 128 ? tag / 128 : tag);
  bytes += static_cast<char>(99);
}

}  // namespace

TEST_CASE("the state file of version 1.0.0 is read") {
  const state_file::LoadedState loaded = state_file::read_state_file(kVersion1File);
  REQUIRE(loaded.snapshot);
  CHECK(loaded.snapshot->poll_ms == kLastNightlyPoll);
  const history::SavedHistory& saved = loaded.snapshot->history;
  CHECK(saved.clock.at_ms == kLastNightlyPoll);
  CHECK(saved.clock.ahead == Duration{-1500});
  REQUIRE(saved.topics.size() == 1);
  CHECK(saved.topics[0].name() == kTopicName);
  const history::Topic topic = unpacked(saved.topics[0]);
  REQUIRE(topic.cursors.size() == 2);

  SECTION("the periodic job") {
    const history::CursorHistory& job = *topic.find("report");
    const history::SourcedInactivity inactivity = job.inactivity();
    CHECK(inactivity.used_ms == kLastNightlyRun);
    CHECK(inactivity.since_ms == kLastNightlyRun + kHour);
    CHECK(inactivity.confirmed_since_ms == kLastNightlyRun + kHour);
    CHECK(history::source_name(inactivity.since_source) == "observed");
    CHECK(job.lifetime.seen_ms == kLastNightlyPoll);
    CHECK(job.position.mark_delete == model::Position{102, 3});
    CHECK(std::ranges::equal(job.pauses.lengths(), std::vector<Duration>(3, Duration{kDay})));
    CHECK(job.verdict.state == model::State::kIdle);
    const model::ConsumerIdentity consumer{"report-3", "/10.0.0.7:41000",    "Pulsar-Java-v4.0.7",
                                           "etl",      {{"team", "search"}}, kLastNightlyRun};
    REQUIRE(job.consumers.last());
    CHECK(*job.consumers.last() == consumer);
  }
  SECTION("the abandoned subscription") {
    const history::CursorHistory& gone = *topic.find("gone");
    CHECK(gone.inactivity().confirmed_since_ms == kStart);
    CHECK(gone.position.unchanged_since_ms == kStart);
    CHECK(gone.verdict.state == model::State::kAbandoned);
    CHECK(gone.verdict.state_since_ms == kStart + kHour);
    CHECK(gone.verdict.severity == model::Severity::kWarning);
    CHECK(gone.verdict.drain == model::Drain::kTtl);
    CHECK(gone.verdict.protection == model::Protection::kDeadLetter);
    CHECK(gone.verdict.annotations == history::SubscriptionAnnotations{"audit", "team-orders"});
    REQUIRE(gone.verdict.findings.size() == 1);
    CHECK(gone.verdict.findings[0] ==
          history::LastFinding{model::RuleId::kDanglingPosition, model::Severity::kCritical, kStart + kMinute});
    CHECK(gone.pinned.bytes == 2301);
    CHECK(gone.pinned.reclaimable == history::ReclaimableBytes{2000, 2100});
    CHECK(gone.rules.delayed_outlives_ttl.lost == 7);
  }
  SECTION("the topic") {
    CHECK(topic.topic_level.no_producer_since() == kStart);
    CHECK(topic.topic_level.messages_in() == 5000);
    CHECK(topic.topic_level.epoch() == 2);
    CHECK(topic.topic_level.last_size.total_bytes == 2500);
    CHECK(topic.topic_level.last_ledger().value().id == 103);
    CHECK(topic.topic_level.last_findings.at(0).rule == model::RuleId::kHeldWithoutCursor);
  }
  SECTION("a time series") {
    const history::Series* series = saved.series.find("sample");
    REQUIRE(series != nullptr);
    const std::vector<history::Point> expected{{kStart + 30 * kMinute, 0},
                                               {kStart + 90 * kMinute, 1000},
                                               {kStart + 150 * kMinute, 2000},
                                               {kStart + 3 * kHour, 3000}};
    CHECK(series->points_with_latest() == expected);
  }
  SECTION("rule state") {
    const auto bookies = detector::known_bookies(saved.series);
    REQUIRE(bookies.size() == 1);
    CHECK(bookies[0].name == "bookie-1:8000");
    CHECK(bookies[0].status == 1);
    CHECK(bookies[0].status_since_ms == kStart + kDay);
  }
}

// Hidden, so that it runs only by name.
TEST_CASE("write the sample state file", "[.]") {
  REQUIRE_FALSE(std::filesystem::exists(kVersion1File));
  const std::string corpus = std::string(TIDEMARK_SOURCE_DIR) + "/tests/fuzz/corpus/state_file";
  std::filesystem::create_directories(std::filesystem::path(kVersion1File).parent_path());
  std::filesystem::create_directories(corpus);
  REQUIRE(state_file::StateFile(options(kVersion1File)).write(sample_snapshot()).has_value());
  write_bytes(corpus + "/sample", bytes_of(kVersion1File));
  write_bytes(corpus + "/uncompressed", uncompressed(sample_snapshot()));
}

TEST_CASE("unknown fields at every level are ignored") {
  state::StateFile message = sample_message();
  message.mutable_unknown_fields()->append("\xca\x3e\x02\x08\x01");  // a top-level field is always a message
  add_unknown_fields(*message.mutable_header());
  add_unknown_fields(*message.mutable_series(0));
  add_unknown_fields(*message.mutable_topics(0));
  state::Topic& topic = *message.mutable_topics(0)->mutable_history();
  add_unknown_fields(topic);
  for (state::Cursor& cursor : *topic.mutable_cursors()) {
    add_unknown_fields(cursor);
    add_unknown_fields(*cursor.mutable_position());
    add_unknown_fields(*cursor.mutable_proven_periods(0));
  }
  const auto snapshot = read_message(message);
  REQUIRE(snapshot);
  check_same(sample_snapshot().history, snapshot->history);

  state::Consumer consumer;
  consumer.set_name("worker");
  add_unknown_fields(consumer);
  CHECK(history::parse_consumer(consumer.SerializeAsString()).name == "worker");
}

TEST_CASE("unknown enum values make the verdict unknown, and keep the age") {
  state::StateFile message = sample_message();
  state::Cursor& saved = *message.mutable_topics(0)->mutable_history()->mutable_cursors(0);
  saved.clear_state();
  saved.clear_severity();
  saved.clear_drain();
  saved.clear_protection();
  for (const int number : {state::Cursor::kStateFieldNumber, state::Cursor::kSeverityFieldNumber,
                           state::Cursor::kDrainFieldNumber, state::Cursor::kProtectionFieldNumber})
    add_unknown_enum_value(saved, number);

  const auto snapshot = read_message(message);
  REQUIRE(snapshot);
  const history::Topic topic = unpacked(snapshot->history.topics.at(0));
  const history::CursorHistory& gone = *topic.find("gone");
  CHECK_FALSE(gone.verdict.is_known());
  CHECK(gone.verdict.severity == model::Severity::kInfo);
  CHECK(gone.verdict.drain == model::Drain::kNone);
  CHECK(gone.verdict.protection == model::Protection::kNone);
  CHECK(gone.inactivity().confirmed_since_ms == kStart);
}

TEST_CASE("the facts of an unknown source of evidence remain valid") {
  const std::uint32_t source = GENERATE(200U, 256U + history::kStoredMetadataSourceId);
  state::StateFile message = sample_message();
  state::Cursor& saved = *message.mutable_topics(0)->mutable_history()->mutable_cursors(1);
  saved.set_used_from_source(source);

  const auto snapshot = read_message(message);
  REQUIRE(snapshot);
  const history::SourcedInactivity inactivity = unpacked(snapshot->history.topics.at(0)).find("report")->inactivity();
  CHECK(inactivity.used_ms == kLastNightlyRun);
  CHECK(history::source_name(inactivity.used_source) == "another Tidemark version");
}

TEST_CASE("of a list that is longer than this version keeps, the newest items are read") {
  state::StateFile message = sample_message();
  state::Cursor& saved = *message.mutable_topics(0)->mutable_history()->mutable_cursors(1);
  for (int hours = 1; hours <= 20; ++hours) saved.add_pauses_ms(hours * kHour);

  const auto snapshot = read_message(message);
  REQUIRE(snapshot);
  const history::Topic topic = unpacked(snapshot->history.topics.at(0));
  CHECK(topic.find("report")->pauses.lengths().front() == Duration{13 * kHour});
  CHECK(topic.find("report")->pauses.lengths().back() == Duration{20 * kHour});
}

TEST_CASE("a file whose values are inconsistent is rejected") {
  state::StateFile message = sample_message();
  SECTION("no header") { message.clear_header(); }
  SECTION("a topic twice") { *message.add_topics() = state::SavedTopic(message.topics(0)); }
  SECTION("unsorted cursors") { message.mutable_topics(0)->mutable_history()->mutable_cursors()->SwapElements(0, 1); }
  SECTION("a negative slot length") { message.mutable_series(0)->set_slot_ms(-1); }
  CHECK_FALSE(read_message(message));
}

}  // namespace compatibility_test
