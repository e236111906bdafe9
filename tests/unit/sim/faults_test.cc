
#include "support/catch.h"
#include "support/faulty_cluster.h"

namespace faults_test {

using namespace tidemark;
using namespace tidemark::sim;
using namespace tidemark::test;

namespace {

Reply ok_reply() {
  Reply reply;
  reply.status = 200;
  reply.body = "0123456789";
  return reply;
}

}  // namespace

TEST_CASE("a fault rule applies only to its node, path and time range") {
  Faults faults(/*seed=*/1);
  FaultRule rule;
  rule.name = "broker-0:8080";
  rule.path_contains = "/stats";
  rule.from_ms = 1000;
  rule.until_ms = 2000;
  faults.add(rule);
  const auto status = [&](std::string_view name, std::string_view path, TimeMs now) {
    auto reply = ok_reply();
    faults.apply(model::Target::kBroker, name, path, now, reply);
    return reply.status;
  };
  CHECK(status("broker-0:8080", "/a/stats", /*now=*/1000) == 503);
  CHECK(status("broker-1:8080", "/a/stats", /*now=*/1000) == 200);
  CHECK(status("broker-0:8080", "/a/internal-info", /*now=*/1000) == 200);
  CHECK(status("broker-0:8080", "/a/stats", /*now=*/999) == 200);
  CHECK(status("broker-0:8080", "/a/stats", /*now=*/2000) == 200);
  auto bookie = ok_reply();
  faults.apply(model::Target::kBookie, "broker-0:8080", "/a/stats", /*now=*/1000, bookie);
  CHECK(bookie.status == 200);
}

TEST_CASE("each fault kind modifies the response") {
  Faults faults(/*seed=*/1);
  FaultRule rule;
  Reply reply = ok_reply();
  SECTION("lost response") {
    rule.kind = FaultKind::kLost;
    faults.add(rule);
    faults.apply(model::Target::kBroker, "b", "/", /*now=*/0, reply);
    CHECK(reply.lost);
  }
  SECTION("HTTP 429 with a Jetty error page") {
    rule.status = 429;
    faults.add(rule);
    faults.apply(model::Target::kBroker, "b", "/", /*now=*/0, reply);
    CHECK(reply.status == 429);
    CHECK(reply.body.find("Injected fault") != std::string::npos);
  }
  SECTION("truncated response") {
    rule.kind = FaultKind::kTruncated;
    rule.bytes = 4;
    faults.add(rule);
    faults.apply(model::Target::kBroker, "b", "/", /*now=*/0, reply);
    CHECK(reply.body == "0123");
  }
}

TEST_CASE("the same seed injects the same faults") {
  const auto hits = [](std::uint64_t seed) {
    Faults faults(seed);
    FaultRule rule;
    rule.probability = 0.3;
    faults.add(rule);
    std::string text;
    for (int i = 0; i < 200; ++i) {
      auto reply = ok_reply();
      faults.apply(model::Target::kBroker, "b", "/", i, reply);
      text += reply.status == 200 ? '.' : 'x';
    }
    return text;
  };
  CHECK(hits(/*seed=*/1) == hits(/*seed=*/1));
  CHECK(hits(/*seed=*/1) != hits(/*seed=*/2));
  const auto text = hits(/*seed=*/3);
  CHECK(std::count(text.begin(), text.end(), 'x') > 30);
  CHECK(std::count(text.begin(), text.end(), 'x') < 90);
}

}  // namespace faults_test
