#include "support/catch.h"
#include "topics/topic_record.h"

namespace known_ledgers_test {

using namespace tidemark;

// This guards against quadratic run time: with a linear search per ledger, the test would take many minutes.
TEST_CASE("close times are merged into a very long ledger list") {
  constexpr std::int64_t kCount = 500'000;
  pulsar::InternalStats internal;
  pulsar::InternalInfo info;
  for (std::int64_t id = 0; id < kCount; ++id) {
    internal.ledgers.push_back({.id = id, .entries = 10, .bytes = 100});
    info.ledgers.push_back({.id = id, .entries = 10, .bytes = 100, .closed_ms = 1000 + id});
  }
  topics::TopicResponses responses;
  responses.internal = &internal;
  responses.info = &info;
  const auto ledgers = topics::known_ledgers(responses, model::Loaded::kYes);
  CHECK(ledgers.list()[kCount - 2].closed_ms == 1000 + kCount - 2);
}

TEST_CASE("ledgers that a broker lists out of order get their close times") {
  pulsar::InternalStats internal;
  internal.ledgers = {{.id = 9, .entries = 0, .bytes = 0},
                      {.id = 8, .entries = 10, .bytes = 100},
                      {.id = 6, .entries = 10, .bytes = 100}};
  pulsar::InternalInfo info;
  info.ledgers = {{.id = 7, .entries = 10, .bytes = 100, .closed_ms = 7000},
                  {.id = 6, .entries = 10, .bytes = 100, .closed_ms = 6000}};
  topics::TopicRecord entry;
  entry.ingest_internal_stats(internal, 1);
  entry.ingest_info(info, 1);
  const auto ledgers = topics::known_ledgers(topics::TopicResponses(entry), model::Loaded::kYes);
  CHECK(ledgers.find(6)->closed_ms == 6000);
  CHECK(!ledgers.find(8)->closed_ms);
}

}  // namespace known_ledgers_test
