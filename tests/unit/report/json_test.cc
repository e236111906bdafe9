#include "report/json.h"

#include <rapidjson/document.h>

#include "support/catch.h"
#include "unit/report/samples.h"

namespace api_json_test {

using namespace tidemark;
using namespace tidemark::report;
using model::State;

namespace {

std::string findings_json(const results::Evaluation& evaluation) {
  return findings_stream(evaluation, HealthyCursors::kInclude).rest();
}

rapidjson::Document parsed(const std::string& text) {
  rapidjson::Document document;
  document.Parse<rapidjson::kParseValidateEncodingFlag | rapidjson::kParseFullPrecisionFlag>(text.data(), text.size());
  INFO(text);
  REQUIRE_FALSE(document.HasParseError());
  return document;
}

const rapidjson::Value& cursor_named(const rapidjson::Document& document, std::string_view name) {
  for (const auto& row : document["cursors"].GetArray()) {
    if (name == row["cursor"].GetString()) return row;
  }
  FAIL("no cursor " << name);
  return document;
}

std::string names(const std::string& json) {
  const auto document = parsed(json);
  std::string text;
  for (const auto& row : document["cursors"].GetArray()) {
    text += (text.empty() ? "" : " ") + std::string(row["cursor"].GetString());
  }
  return text;
}

}  // namespace

TEST_CASE("the JSON for an empty cluster has all top-level fields") {
  CHECK(findings_json({}) ==
        R"({"at_ms":0,"actions":[],"cursors":[],"findings":[],"removed":[],"storage":{"topic_bytes":0,"by_cause":{)"
        R"("awaiting_trim":0,"compacted":0,"idle":0,"lagging":0,"open_ledger":0,"partial_ledger":0,"pinned":0,)"
        R"("replication":0,"retention":0,"unknown":0},)"
        R"("estimated_bytes":0,"unmeasured_topics":0,"unmeasured_last_ledgers":0,"reclaimable_bytes":null,)"
        R"("disks":null,"namespaces":[],"owners":[],"largest_topics":[],"not_seen":[]},)"
        R"("coverage":{"listed":0,"evaluated":0,"unknown":0,"unattributed_ledgers":null,"by_namespace":{}}})");
}

TEST_CASE("the JSON contains every field of a cursor") {
  const auto document = parsed(findings_json(report_samples::evaluation()));
  CHECK(document["at_ms"].GetInt64() == report_samples::kNow);
  const auto& row = cursor_named(document, "billing");
  CHECK(row["topic"] == "persistent://acme/orders/events-partition-0");
  CHECK(row["kind"] == "subscription");
  CHECK(row["state"] == "abandoned");
  CHECK(row["drain"] == "none");
  CHECK(row["origin"] == "named");
  CHECK(row["group"] == "billing");
  CHECK(row["owner"] == "payments");
  CHECK(row["since_ms"].GetInt64() == report_samples::kNow - 9 * report_samples::kDay);
  CHECK(row["created_ms"].IsNull());
  CHECK(row["age_seconds"]["low"].IsInt());
  CHECK(row["age_seconds"]["low"].GetInt() == 777600);
  CHECK(row["age_seconds"]["high"].GetDouble() == 777601.5);
  CHECK(row["evidence"] == "observed");
  CHECK(row["mark_delete"] == "101:-1");
  CHECK(row["last_confirmed"] == "107:3");
  CHECK(row["consumers"].GetInt() == 0);
  CHECK(row["pinned_entries"].GetInt() == 42);
  CHECK(row["pinned_bytes"].GetInt() == 5000);
  CHECK(row["reclaimable_bytes"].GetInt() == 4000);
  CHECK(row["topic_reclaimable_bytes"].GetInt() == 4000);
  CHECK(row["reclaimable_shared_with"].Empty());
  CHECK(row["hole"].IsNull());
  CHECK(row["stale"].IsFalse());
  CHECK(row["last_state"].IsNull());
  CHECK(row["backlog_entries"].GetInt() == 42);
}

TEST_CASE("unknown values are null instead of being omitted") {
  const auto document = parsed(findings_json(report_samples::evaluation()));
  const auto& blank = cursor_named(document, "blank");
  for (const auto* name : {"last_state", "owner", "silence", "since_ms", "state_since_ms", "created_ms", "mark_delete",
                           "last_confirmed", "consumers", "backlog_entries", "pinned_entries", "pinned_bytes",
                           "reclaimable_bytes", "topic_reclaimable_bytes", "hole"}) {
    INFO(name);
    REQUIRE(blank.HasMember(name));
    CHECK(blank[name].IsNull());
  }
  CHECK(blank["age_seconds"]["low"].IsNull());
  CHECK(blank["age_seconds"]["high"].IsNull());
  const auto& kept = cursor_named(document, "nightly");
  CHECK(kept["state"] == "unknown");
  CHECK(kept["last_state"] == "abandoned");
  CHECK(kept["stale"].IsTrue());
}

TEST_CASE("the JSON contains the reason and expiry of a silence") {
  auto cursors = report_samples::cursors();
  cursors.front().silence = model::Silence{.reason = "read once a year", .until_ms = 1767225600000};
  const auto document = parsed(findings_json(report_samples::evaluation(cursors)));
  CHECK(document["cursors"][0]["silence"]["reason"] == "read once a year");
  CHECK(document["cursors"][0]["silence"]["until_ms"].GetInt64() == 1767225600000);
  cursors.front().silence = model::Silence{.reason = "read once a year"};
  CHECK(parsed(findings_json(report_samples::evaluation(cursors)))["cursors"][0]["silence"]["until_ms"].IsNull());
}

TEST_CASE("JSON preserves special characters in names, and replaces invalid UTF-8") {
  auto name = report_samples::hostile_name();
  name.replace(name.size() - 1, 1, "\xEF\xBF\xBD");
  const auto document = parsed(findings_json(report_samples::evaluation()));
  const auto& row = cursor_named(document, name);
  CHECK(row["topic"].GetString() == report_samples::hostile_topic());
  CHECK(row["evidence_facts"]["note"].GetString() == name);
  CHECK(row["hole"]["first"] == "100:15");
  CHECK(row["hole"]["holder"].IsNull());
}

TEST_CASE("the JSON contains findings, evidence and coverage") {
  const auto evaluation = report_samples::evaluation();
  const auto document = parsed(findings_json(evaluation));
  REQUIRE(document["findings"].Size() == evaluation.findings.size());
  const auto& details = document["findings"][0]["evidence"];
  CHECK(details["text"] == "a \"b\"");
  CHECK(details["count"].GetInt64() == 9007199254740993);
  CHECK(details["ratio"].GetDouble() == 0.25);
  CHECK(details["flag"].IsTrue());
  CHECK(details["none"].IsNull());
  const auto& held = document["findings"][document["findings"].Size() - 1];
  CHECK(held["rule"] == "held_without_cursor");
  CHECK(held["level"] == "topic");
  CHECK(held["severity"] == "info");
  CHECK(held["cursor"].IsNull());
  CHECK(held["namespace"].IsNull());
  CHECK(document["coverage"]["listed"].GetInt() == 7);
  CHECK(document["coverage"]["by_namespace"]["beta/jobs"]["unknown"].GetInt() == 2);
}

TEST_CASE("cursors are filtered and paged") {
  const auto evaluation = report_samples::evaluation();
  const auto page_of = [&](const results::Filter& filter, std::size_t offset = 0, std::size_t limit = 1000) {
    return cursors_stream(evaluation, filter, offset, limit).rest();
  };
  model::StateSet abandoned;
  abandoned.add(State::kAbandoned);
  const results::Filter filter{.ns = "acme/orders", .states = abandoned};
  CHECK(names(page_of(filter)) == "worker-1 worker-2 worker-3 billing spark-7");
  const auto page = parsed(page_of(filter, /*offset=*/1, /*limit=*/2));
  CHECK(page["total"].GetInt() == 5);
  CHECK(page["offset"].GetInt() == 1);
  CHECK(page["limit"].GetInt() == 2);
  CHECK(names(page_of(filter, /*offset=*/1, /*limit=*/2)) == "worker-2 worker-3");
  CHECK(names(page_of(filter, /*offset=*/100, /*limit=*/2)).empty());

  CHECK(names(page_of({.topic = "persistent://acme/orders/events"})) == "billing billing");
  CHECK(names(page_of({.topic = "persistent://acme/orders/events-partition-1"})) == "billing");
  // Matches the last known state of an unknown cursor.
  CHECK(names(page_of({.tenant = "beta", .states = abandoned})) == "nightly");
  CHECK(names(page_of({.name = "spark-7"})) == "spark-7");
}

TEST_CASE("the findings stream omits cursors whose last known state is ok") {
  std::vector<model::CursorVerdict> cursors;
  const auto add = [&](const char* name, State state, std::optional<State> last_state) {
    cursors.push_back(report_samples::cursor("persistent://a/b/c", name, state));
    cursors.back().last_state = last_state;
  };
  add("gone", State::kAbandoned, {});
  add("live", State::kOk, {});
  add("new", State::kUnknown, {});
  add("was-gone", State::kUnknown, State::kAbandoned);
  add("was-live", State::kUnknown, State::kOk);
  const auto evaluation = report_samples::evaluation_of(cursors);
  CHECK(names(findings_stream(evaluation, HealthyCursors::kOmit).rest()) == "gone new was-gone");
  CHECK(names(findings_json(evaluation)) == "gone live new was-gone was-live");
}

TEST_CASE("findings_stream returns a large JSON document in pieces of less than 70 kB") {
  std::vector<model::CursorVerdict> cursors;
  for (int i = 0; i < 1000; ++i)
    cursors.push_back(report_samples::cursor("persistent://a/b/c", std::to_string(i), State::kAbandoned));
  auto evaluation = report_samples::evaluation(cursors);
  evaluation.findings.resize(1000, model::Finding(evaluation.findings.at(0)));
  evaluation.removed.resize(1000);
  for (int i = 0; i < 5000; ++i) evaluation.coverage_by_namespace["acme/" + std::to_string(i)] = {};
  auto stream = findings_stream(evaluation, HealthyCursors::kInclude);
  std::string text;
  for (auto piece = stream.next_piece(); !piece.empty(); piece = stream.next_piece()) {
    REQUIRE(piece.size() < 70'000);
    text += piece;
  }
  const auto document = parsed(text);
  for (const auto* array : {"cursors", "findings", "removed"}) CHECK(document[array].Size() == 1000);
}

}  // namespace api_json_test
