#include <map>

#include "unit/builders/cluster_builder.h"

namespace orphan_ledgers_test {

using namespace tidemark;
using namespace tidemark::testing;
using model::LedgerUse;
using model::Unreferenced;

namespace {

constexpr auto kUnlisted = Unreferenced::kUnlisted;
constexpr auto kUnproven = Unreferenced::kUnproven;

model::UnreferencedLedger unreferenced(std::int64_t id, TimeMs created, Unreferenced why = kUnlisted,
                                       std::optional<std::int64_t> bytes = 1000) {
  model::UnreferencedLedger result;
  result.ledger.id = id;
  result.ledger.use = LedgerUse::kData;
  result.ledger.topic = "persistent://acme/shop/orders";
  result.ledger.bytes = bytes;
  result.ledger.copies = 2;
  result.ledger.created_ms = created;
  result.why = why;
  return result;
}

std::shared_ptr<const model::LedgerScanResult> ledger_scan(TimeMs at, std::vector<model::UnreferencedLedger> ledgers) {
  auto result = std::make_shared<model::LedgerScanResult>();
  result->at_ms = at;
  result->ledgers = 500;
  result->unreferenced = std::move(ledgers);
  return result;
}

constexpr TimeMs kFirst = kStart;
constexpr TimeMs kSecond = kStart + kDay;

testing::Evaluated evaluated(std::shared_ptr<const model::LedgerScanResult> before,
                             std::shared_ptr<const model::LedgerScanResult> now) {
  ClusterBuilder cluster;
  cluster.snapshot.cluster = "west";
  cluster.snapshot.previous_ledger_scan = std::move(before);
  cluster.snapshot.ledgers = std::move(now);
  return cluster.poll(kSecond + kMinute);
}

}  // namespace

TEST_CASE("a ledger is an orphan if it is unreferenced and a day old in two scans") {
  struct Row {
    const char* why;
    std::optional<model::UnreferencedLedger> before;
    std::optional<model::UnreferencedLedger> now;
    bool fires;
  };
  const auto old = kFirst - 2 * kDay;
  const std::vector<Row> rows{
      {.why = "unreferenced in both scans", .before = unreferenced(7, old), .now = unreferenced(7, old), .fires = true},
      {.why = "a day old to the millisecond",
       .before = unreferenced(7, kFirst - kDay),
       .now = unreferenced(7, kFirst - kDay),
       .fires = true},
      {.why = "its topic is gone",
       .before = unreferenced(7, old, Unreferenced::kTopicDeleted),
       .now = unreferenced(7, old, Unreferenced::kTopicDeleted),
       .fires = true},
      {.why = "its cursor was deleted between the scans",
       .before = unreferenced(7, old),
       .now = unreferenced(7, old, Unreferenced::kCursorDeleted),
       .fires = true},
      {.why = "unknown size",
       .before = unreferenced(7, old, kUnlisted, {}),
       .now = unreferenced(7, old, kUnlisted, {}),
       .fires = true},
      {.why = "too young in the first scan",
       .before = unreferenced(7, kFirst - kDay + 1),
       .now = unreferenced(7, kFirst - kDay + 1),
       .fires = false},
      {.why = "unproven in the first scan",
       .before = unreferenced(7, old, kUnproven),
       .now = unreferenced(7, old),
       .fires = false},
      {.why = "unproven in the second scan",
       .before = unreferenced(7, old),
       .now = unreferenced(7, old, kUnproven),
       .fires = false},
      {.why = "deleted between the two", .before = unreferenced(7, old), .now = {}, .fires = false},
      {.why = "referenced in the first scan", .before = {}, .now = unreferenced(7, old), .fires = false},
      {.why = "different ledgers", .before = unreferenced(6, old), .now = unreferenced(7, old), .fires = false},
  };
  for (const auto& row : rows) {
    INFO(row.why);
    const auto list = [](const auto& item) {
      return item ? std::vector<model::UnreferencedLedger>{*item} : std::vector<model::UnreferencedLedger>{};
    };
    const auto evaluation = evaluated(ledger_scan(kFirst, list(row.before)), ledger_scan(kSecond, list(row.now)));
    CHECK(findings_of(evaluation, "orphan_ledgers").size() == (row.fires ? 1 : 0));
  }
}

TEST_CASE("orphan ledgers are unconfirmed until two scans are an hour apart") {
  const auto item = unreferenced(7, kFirst - 2 * kDay);
  const auto cause_after = [&](const auto& before) {
    return findings_of(evaluated(before, ledger_scan(kSecond, {item})), "orphan_ledgers").at(0).cause;
  };
  CHECK(findings_of(evaluated(nullptr, nullptr), "orphan_ledgers").empty());
  CHECK(cause_after(nullptr) == model::FindingCause::kUnconfirmed);
  CHECK(cause_after(ledger_scan(kSecond - kHour + 1, {item})) == model::FindingCause::kUnconfirmed);
  CHECK(cause_after(ledger_scan(kSecond - kHour, {item})) == model::FindingCause::kNone);
}

TEST_CASE("orphan ledgers are reported in one finding, largest first") {
  const auto old = kFirst - 2 * kDay;
  auto schema = unreferenced(31, old - kDay, kUnlisted, /*bytes=*/856);
  schema.ledger.use = LedgerUse::kSchema;
  const std::vector<model::UnreferencedLedger> all{
      schema, unreferenced(42, old, Unreferenced::kTopicDeleted, /*bytes=*/5000), unreferenced(50, old, kUnlisted, {}),
      unreferenced(60, old, kUnproven, /*bytes=*/70000)};
  const auto evaluation = evaluated(ledger_scan(kFirst, all), ledger_scan(kSecond, all));
  const auto found = findings_of(evaluation, "orphan_ledgers");
  REQUIRE(found.size() == 1);
  const auto& finding = found.front();
  CHECK(finding.level == model::Level::kCluster);
  CHECK(finding.severity == model::Severity::kWarning);
  CHECK(finding.subject == "west");
  CHECK(finding.summary == "Found 3 orphan ledgers with 5.9 kB of data. The size of 1 ledger is unknown.");
  CHECK(detail_of<std::int64_t>(finding, "ledgers") == 3);
  CHECK(detail_of<std::int64_t>(finding, "bytes") == 5856);
  CHECK(detail_of<std::int64_t>(finding, "physical_bytes") == 11712);
  CHECK(detail_of<std::int64_t>(finding, "ledgers_without_size") == 1);
  CHECK(detail_of<std::int64_t>(finding, "data") == 2);
  CHECK(detail_of<std::int64_t>(finding, "schema") == 1);
  CHECK(detail_of<std::int64_t>(finding, "topic_gone") == 1);
  CHECK(detail_of<std::int64_t>(finding, "oldest_ms") == old - kDay);
  CHECK(detail_of<std::string>(finding, "ledger_ids") == "42, 31, 50");
}

TEST_CASE("orphan schema ledgers alone are a warning only if they are large") {
  const auto severity_of = [](std::int64_t bytes) {
    auto schema = unreferenced(31, kFirst - 2 * kDay, kUnlisted, bytes);
    schema.ledger.use = LedgerUse::kSchema;
    return findings_of(evaluated(ledger_scan(kFirst, {schema}), ledger_scan(kSecond, {schema})), "orphan_ledgers")
        .at(0)
        .severity;
  };
  CHECK(severity_of(/*bytes=*/9000) == model::Severity::kInfo);
  CHECK(severity_of(/*bytes=*/60'000'000) == model::Severity::kWarning);
}

TEST_CASE("ledgers that may still be referenced are counted as unattributed, not as orphans") {
  CHECK_FALSE(evaluated(nullptr, nullptr).unattributed_ledgers);
  const auto old = kFirst - 2 * kDay;
  auto undated = unreferenced(9, /*created=*/0, kUnproven, {});
  undated.ledger.created_ms.reset();
  const std::vector<model::UnreferencedLedger> all{unreferenced(7, old), unreferenced(8, old, kUnproven, /*bytes=*/300),
                                                   undated, unreferenced(10, kSecond - kHour, kUnproven)};
  const auto evaluation = evaluated(nullptr, ledger_scan(kSecond, all));
  CHECK(detail_of<std::string>(findings_of(evaluation, "orphan_ledgers").at(0), "ledger_ids") == "7");
  CHECK(evaluation.unattributed_ledgers == model::UnattributedLedgers{.count = 2, .bytes = 300, .oldest_ms = old});
}

// The topic has 40,000 bytes in a ledger that is marked as offloaded, and 1,000 in the open one. With the headers and a
// write quorum of 2, they take 80,800 and 2,080 bytes on the bookies.
TEST_CASE("live data that may be offloaded ledgers is not taken for deleted data or orphans") {
  ClusterBuilder cluster;
  cluster.ns.write_quorum = 2;
  cluster.topic.ledgers = model::Ledgers{
      {{.id = 101, .entries = 10, .bytes = 40'000, .offloaded = true}, {.id = 103, .entries = 1, .bytes = 1000}}};
  cluster.topic.total_bytes = 41'000;
  const bool is_listed = GENERATE(false, true);
  if (is_listed) cluster.snapshot.ledgers = ledger_scan(kStart, {});
  model::BookieView& bookie = cluster.add_bookie({.usage = 0.5, .capacity_bytes = 400'000});

  SECTION("the ledger is still on the bookies") {
    bookie.live_bytes = 82'880;
    const auto found = findings_of(cluster.poll(kStart), "orphan_ledgers");
    REQUIRE(found.size() == 1);
    CHECK(found[0].cause == model::FindingCause::kOffloaded);
    CHECK(found[0].summary.starts_with("Up to 40% of the bookies' data may be ledgers that are marked as offloaded"));
    CHECK(detail_of<std::string>(found[0], "largest_offloaded_topic") == cluster.topic.name);
  }
  SECTION("the bookies hold more than the ledger can explain") {
    bookie.live_bytes = 182'880;
    std::map<std::string_view, std::int64_t> bytes_by_cause;
    for (const model::Finding& finding : findings_of(cluster.poll(kStart), "orphan_ledgers"))
      bytes_by_cause[name_of(finding.cause)] = detail_of<std::int64_t>(finding, "physical_bytes").value();
    CHECK(bytes_by_cause["offloaded"] == 80'859);  // with the mean header share of both ledgers
    CHECK(bytes_by_cause[is_listed ? "uncollected" : "unlisted"] == 100'000);
  }
  SECTION("the ledger is only in tiered storage") {
    bookie.live_bytes = 2080;
    CHECK(findings_of(cluster.poll(kStart), "orphan_ledgers").empty());
  }
}

}  // namespace orphan_ledgers_test
