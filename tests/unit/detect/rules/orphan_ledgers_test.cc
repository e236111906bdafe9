#include "unit/detect/rules/topic_bench.h"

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

std::shared_ptr<const model::LedgerScanResult> pass(TimeMs at, std::vector<model::UnreferencedLedger> ledgers) {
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
  TopicBench bench;
  bench.snapshot.cluster = "west";
  bench.snapshot.ledgers_before = std::move(before);
  bench.snapshot.ledgers = std::move(now);
  return bench.poll(kSecond + kMinute);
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
      {"unreferenced in both scans", unreferenced(7, old), unreferenced(7, old), true},
      {"a day old to the millisecond", unreferenced(7, kFirst - kDay), unreferenced(7, kFirst - kDay), true},
      {"its topic is gone", unreferenced(7, old, Unreferenced::kTopicDeleted),
       unreferenced(7, old, Unreferenced::kTopicDeleted), true},
      {"its cursor was deleted between the scans", unreferenced(7, old),
       unreferenced(7, old, Unreferenced::kCursorDeleted), true},
      {"unknown size", unreferenced(7, old, kUnlisted, {}), unreferenced(7, old, kUnlisted, {}), true},
      {"too young in the first scan", unreferenced(7, kFirst - kDay + 1), unreferenced(7, kFirst - kDay + 1), false},
      {"unproven in the first scan", unreferenced(7, old, kUnproven), unreferenced(7, old), false},
      {"unproven in the second scan", unreferenced(7, old), unreferenced(7, old, kUnproven), false},
      {"deleted between the two", unreferenced(7, old), {}, false},
      {"referenced in the first scan", {}, unreferenced(7, old), false},
      {"different ledgers", unreferenced(6, old), unreferenced(7, old), false},
  };
  for (const auto& row : rows) {
    INFO(row.why);
    const auto list = [](const auto& item) {
      return item ? std::vector<model::UnreferencedLedger>{*item} : std::vector<model::UnreferencedLedger>{};
    };
    const auto evaluation = evaluated(pass(kFirst, list(row.before)), pass(kSecond, list(row.now)));
    CHECK(findings_of(evaluation, "orphan_ledgers").size() == (row.fires ? 1 : 0));
  }
}

TEST_CASE("orphan ledgers are unconfirmed until two scans are an hour apart") {
  const auto item = unreferenced(7, kFirst - 2 * kDay);
  const auto cause_after = [&](const auto& before) {
    return findings_of(evaluated(before, pass(kSecond, {item})), "orphan_ledgers").at(0).cause;
  };
  CHECK(findings_of(evaluated(nullptr, nullptr), "orphan_ledgers").empty());
  CHECK(cause_after(nullptr) == "unconfirmed");
  CHECK(cause_after(pass(kSecond - kHour + 1, {item})) == "unconfirmed");
  CHECK(cause_after(pass(kSecond - kHour, {item})).empty());
}

TEST_CASE("orphan ledgers are reported in one finding, largest first") {
  const auto old = kFirst - 2 * kDay;
  auto schema = unreferenced(31, old - kDay, kUnlisted, 856);
  schema.ledger.use = LedgerUse::kSchema;
  const std::vector<model::UnreferencedLedger> all{schema, unreferenced(42, old, Unreferenced::kTopicDeleted, 5000),
                                                   unreferenced(50, old, kUnlisted, {}),
                                                   unreferenced(60, old, kUnproven, 70000)};
  const auto evaluation = evaluated(pass(kFirst, all), pass(kSecond, all));
  const auto found = findings_of(evaluation, "orphan_ledgers");
  REQUIRE(found.size() == 1);
  const auto& finding = found.front();
  CHECK(finding.level == model::Level::kCluster);
  CHECK(finding.severity == model::Severity::kWarning);
  CHECK(finding.subject == "west");
  CHECK(finding.summary == "Found 3 orphan ledgers using 11.7 kB including replicas. The size of 1 ledger is unknown.");
  CHECK(fact<std::int64_t>(finding, "ledgers") == 3);
  CHECK(fact<std::int64_t>(finding, "bytes") == 5856);
  CHECK(fact<std::int64_t>(finding, "physical_bytes") == 11712);
  CHECK(fact<std::int64_t>(finding, "ledgers_without_size") == 1);
  CHECK(fact<std::int64_t>(finding, "data") == 2);
  CHECK(fact<std::int64_t>(finding, "schema") == 1);
  CHECK(fact<std::int64_t>(finding, "topic_gone") == 1);
  CHECK(fact<std::int64_t>(finding, "oldest_ms") == old - kDay);
  CHECK(fact<std::string>(finding, "ledger_ids") == "42, 31, 50");
}

TEST_CASE("orphan schema ledgers alone are a warning only if they are large") {
  const auto severity_of = [](std::int64_t bytes) {
    auto schema = unreferenced(31, kFirst - 2 * kDay, kUnlisted, bytes);
    schema.ledger.use = LedgerUse::kSchema;
    return findings_of(evaluated(pass(kFirst, {schema}), pass(kSecond, {schema})), "orphan_ledgers").at(0).severity;
  };
  CHECK(severity_of(9000) == model::Severity::kInfo);
  CHECK(severity_of(60'000'000) == model::Severity::kWarning);
}

TEST_CASE("unproven ledgers are counted as unattributed, not as orphans") {
  CHECK_FALSE(evaluated(nullptr, nullptr).unattributed_ledgers);
  const auto old = kFirst - 2 * kDay;
  auto undated = unreferenced(9, 0, kUnproven, {});
  undated.ledger.created_ms.reset();
  const std::vector<model::UnreferencedLedger> all{unreferenced(7, old), unreferenced(8, old, kUnproven, 300), undated,
                                                   unreferenced(10, kSecond - kHour, kUnproven)};
  const auto evaluation = evaluated(nullptr, pass(kSecond, all));
  CHECK(fact<std::string>(findings_of(evaluation, "orphan_ledgers").at(0), "ledger_ids") == "7");
  CHECK(evaluation.unattributed_ledgers == model::UnattributedLedgers{2, 300, old});
}

}  // namespace orphan_ledgers_test
