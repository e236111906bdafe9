#include "model/results/topic_row.h"

#include <algorithm>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "model/consumer_identity.h"
#include "unit/model/results/verdicts.h"

namespace topic_row_test {

using namespace tidemark;
using namespace tidemark::testing;

namespace {

results::Topic topic_with(const std::vector<CursorVerdict>& cursors) {
  results::Topic topic;
  topic.name = cursors.at(0).topic;
  topic.cursors = cursors;
  return topic;
}

}  // namespace

TEST_CASE("the verdicts of a packed topic keep their details, tie and last consumer") {
  const model::ConsumerIdentity consumer{.name = "worker-1",
                                         .address = "/10.0.0.1:5000",
                                         .client_version = "4.0.7",
                                         .role = "billing",
                                         .metadata = {{"team", "payments"}},
                                         .seen_ms = kNow - kDay};
  results::Topic topic = topic_with({verdict("a", "first"), verdict("a", "healthy", State::kOk), verdict("a", "last")});
  CursorVerdict& first = topic.cursors[0];
  first.details.emplace_back("unknown", nullptr);
  first.details.emplace_back("flag", false);
  first.details.emplace_back("count", std::int64_t{-3});
  first.details.emplace_back("ratio", 0.25);
  first.details.emplace_back("text", std::string("a\0b", 3));
  first.details.emplace_back("literal", std::string_view("polls"));
  first.last_consumer = std::make_shared<const model::ConsumerIdentity>(consumer);
  first.tie = std::make_shared<const model::Tie>(model::Tie{.cursors = {"first", "last"}, .count = 2});
  topic.cursors[2].tie = first.tie;
  const results::TopicRow row(topic, model::TopicView{}, kNow);

  // The buffer holds the values of another topic.
  results::Topic unpacked = topic_with({first, first, first, first});
  row.unpack(kNow, unpacked);

  REQUIRE(unpacked.cursors.size() == 3);
  const CursorVerdict& restored = unpacked.cursors[0];
  CHECK((restored.topic == topic.name && restored.cursor == "first"));
  CHECK(std::ranges::equal(restored.details, first.details));
  REQUIRE(restored.last_consumer != nullptr);
  CHECK((*restored.last_consumer == consumer));
  REQUIRE(restored.tie != nullptr);
  CHECK(restored.tie->count == 2);
  CHECK(restored.tie->cursors == first.tie->cursors);
  CHECK(unpacked.cursors[2].tie == restored.tie);
  const CursorVerdict& healthy = unpacked.cursors[1];
  CHECK((healthy.details.empty() && !healthy.tie && !healthy.last_consumer));
}

TEST_CASE("verdicts that differ only in their traffic keep it exactly, and share the rest") {
  const std::vector<double> rates{6.024, 0, 1e-9, 1.0 / 3, 2e12, -1.5};
  results::Topic topic = topic_with(std::vector(rates.size(), verdict("a", "healthy", State::kOk)));
  for (std::size_t i = 0; i < rates.size(); ++i) {
    topic.cursors[i].load = model::SubscriptionLoad{.rate_out = rates[i]};
    topic.cursors[i].backlog_entries = static_cast<std::int64_t>(i);
    topic.cursors[i].consumers = 1;
  }
  const std::size_t alike_bytes = results::TopicRow(topic, model::TopicView{}, kNow).packed_bytes();
  topic.cursors[3].consumers = 2;
  const results::TopicRow row(topic, model::TopicView{}, kNow);
  CHECK(row.packed_bytes() > alike_bytes + 20);

  results::Topic unpacked;
  row.unpack(kNow, unpacked);
  REQUIRE(unpacked.cursors.size() == rates.size());
  for (std::size_t i = 0; i < rates.size(); ++i) {
    CHECK(unpacked.cursors[i].load == topic.cursors[i].load);
    CHECK(unpacked.cursors[i].backlog_entries == topic.cursors[i].backlog_entries);
    CHECK(unpacked.cursors[i].consumers == topic.cursors[i].consumers);
  }
}

TEST_CASE("a packed verdict keeps its group and origin, and a group that equals the name takes no space") {
  results::Topic topic = topic_with({verdict("a", "billing", State::kOk), verdict("a", "web-x2k4p", State::kOk)});
  const auto packed = [&] { return results::TopicRow(topic, model::TopicView{}, kNow); };
  for (CursorVerdict& cursor : topic.cursors) cursor.group = cursor.cursor;
  const std::size_t named_bytes = packed().packed_bytes();

  const std::string group = GENERATE("web-*", "web-x2k4p{on:temp-*}", "{group:kiosks}", "web");
  topic.cursors[1].group = group;
  topic.cursors[1].origin = model::Origin::kPerInstance;
  const results::TopicRow row = packed();
  CHECK((row.packed_bytes() > named_bytes) == (group != "web"));  // a prefix of the name takes no space either
  CHECK(row.packed_bytes() <= named_bytes + group.size() + 3);    // the rest of the verdict is still shared

  results::Topic unpacked;
  row.unpack(kNow, unpacked);
  REQUIRE(unpacked.cursors.size() == 2);
  CHECK((unpacked.cursors[0].group == "billing" && unpacked.cursors[0].origin == model::Origin::kNamed));
  CHECK((unpacked.cursors[1].group == group && unpacked.cursors[1].origin == model::Origin::kPerInstance));
}

TEST_CASE("a packed topic keeps its projection") {
  results::Topic topic = topic_with({verdict("a", "first"), verdict("a", "second")});
  const results::TopicRow unprojected(topic, model::TopicView{}, kNow);
  topic.has_own_projection = true;
  topic.needed_by_rule = true;
  results::TopicProjection& projection = topic.projection.emplace();
  projection.copies = 2;
  projection.retention_days = 0;  // differs from the default value
  projection.traffic.bytes_per_day = 1e9;
  projection.traffic.cycle = {0.5F, -0.5F};
  projection.traffic.past.push_back({.day = -2, .bytes = -500});
  projection.backlogs.push_back({.cursor = 1, .permanence = results::Permanence::kSameDay, .bytes = 1000});
  const results::TopicRow row(topic, model::TopicView{}, kNow);
  CHECK((row.flags().has_projection && row.flags().has_projected_backlog));

  results::Topic unpacked;
  row.unpack(kNow, unpacked);
  CHECK((unpacked.has_own_projection && unpacked.needed_by_rule));
  REQUIRE(unpacked.projection.has_value());
  const results::TopicProjection& restored = *unpacked.projection;
  CHECK((restored.copies == 2 && restored.retention_days == 0 && restored.traffic.bytes_per_day == 1e9));
  CHECK(restored.traffic.cycle == projection.traffic.cycle);
  REQUIRE(restored.traffic.past.size() == 1);
  CHECK((restored.traffic.past[0].day == -2 && restored.traffic.past[0].bytes == -500));
  REQUIRE(restored.backlogs.size() == 1);
  const results::BacklogProjection& backlog = restored.backlogs[0];
  CHECK((backlog.cursor == 1 && backlog.permanence == results::Permanence::kSameDay));
  CHECK((backlog.bytes == 1000 && backlog.max_bytes == results::kUnlimited));

  unprojected.unpack(kNow, unpacked);
  CHECK((!unpacked.has_own_projection && !unpacked.projection && !unpacked.needed_by_rule));
}

TEST_CASE("a packed topic keeps its view") {
  model::TopicView view;
  view.name = topic_name("a");
  view.loaded = model::Loaded::kYes;
  const std::vector<model::Ledger> ledgers{
      {.id = 0, .entries = 10, .bytes = 100, .closed_ms = kNow - kDay, .offloaded = true},
      {.id = 7, .entries = 5, .bytes = 50}};
  view.ledgers = model::Ledgers(ledgers);
  view.backlog_bytes = 0;
  view.entries_per_message = 0.5;
  view.refresh_interval = Duration{kDay};
  view.shadow_topics = {topic_name("shadow")};
  model::CursorView& cursor = view.cursors.emplace_back();
  cursor.name = "s";
  cursor.mark_delete = model::Position{0, -1};
  cursor.acked.push_back({.after = {0, 2}, .through = {0, 4}});
  cursor.consumer_list.push_back({.name = "worker-1", .blocked = true});
  cursor.segments.push_back({.segment = 3, .backlog_entries = 9});
  cursor.connected = false;
  cursor.properties["owner"] = "payments";
  results::Topic topic = topic_with({verdict("a", "s")});
  topic.projection.emplace();  // precedes the view in the row

  const model::TopicView restored = results::TopicRow(topic, model::TopicView(view), kNow).unpack_view();

  CHECK((restored.name == view.name && restored.loaded == model::Loaded::kYes));
  REQUIRE(restored.ledgers.list().size() == 2);
  const model::Ledger& oldest = restored.ledgers.list().front();
  CHECK((oldest.id == 0 && oldest.closed_ms == kNow - kDay));
  const model::LedgerSums sums = restored.ledgers.sums();
  CHECK((sums.entries == 15 && sums.bytes == 150 && sums.offloaded_bytes == 100));
  // Zero and unknown stay apart.
  CHECK((restored.backlog_bytes == 0 && !restored.total_bytes));
  CHECK((restored.entries_per_message == 0.5 && restored.refresh_interval == view.refresh_interval));
  CHECK(restored.shadow_topics == view.shadow_topics);
  REQUIRE(restored.cursors.size() == 1);
  const model::CursorView& restored_cursor = restored.cursors[0];
  CHECK((restored_cursor.name == "s" && restored_cursor.mark_delete == cursor.mark_delete));
  CHECK((restored_cursor.cursor_ledger == -1 && restored_cursor.connected == false));
  CHECK((restored_cursor.acked.at(0).through == cursor.acked[0].through));
  CHECK((restored_cursor.consumer_list.at(0).name == "worker-1" && restored_cursor.consumer_list.at(0).blocked));
  CHECK((restored_cursor.segments == cursor.segments && restored_cursor.properties == cursor.properties));
}

}  // namespace topic_row_test
