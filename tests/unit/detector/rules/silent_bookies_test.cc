// Polls a cluster whose bookies stop responding, from the responses to the findings. Every interval has its default.
#include <fmt/format.h>

#include <string>
#include <vector>

#include "poller/inventory/inventory.h"
#include "support/inventory.h"
#include "unit/builders/cluster_builder.h"

namespace silent_bookies_test {

using namespace tidemark;
using namespace tidemark::testing;

namespace {

// One broker with a producer, and three bookies. The ensemble size is 2.
struct Cluster {
  bool has_network = true;
  int silent_bookies = 0;
  bool times_out = false;  // otherwise the requests to a silent bookie fail at once
  bool publishes = true;
  int namespace_ensemble = 0;  // overrides the default unless it is 0
  bool stores_entries = true;  // the broker counts the published messages in either case
  int bookie_status = kWritable;
  bool lists_bookies = false;  // the last bookie lists all three as writable

  // Runs one poll per minute. Returns a letter for the writable_bookies_low finding of each: '.' for none, 'w' for a
  // warning, 'u' for a critical finding whose cause is unconfirmed, and 'C' for a confirmed outage.
  std::string poll(int minutes) {
    std::string letters;
    for (int i = 0; i < minutes; ++i) letters += poll_once();
    return letters;
  }

  std::string outage;  // the cause in the latest poll

 private:
  static inventory::Options options() {
    inventory::Options result;
    result.seed = "broker-0:8080";
    result.bookies = {"bookie-0:8000", "bookie-1:8000", "bookie-2:8000"};
    return result;
  }

  void respond(model::Target target, const std::string& name, pulsar::Endpoint endpoint, const std::string& body,
               bool responds) {
    const int status = responds && has_network ? 200 : 0;
    model::Exchange exchange{now_, target, name, pulsar::fixed_path(endpoint), status, body};
    exchange.timed_out = !responds && times_out;
    (void)inventory_.ingest(exchange);
  }

  char poll_once() {
    now_ += kMinute;
    if (publishes) ++published_;
    if (publishes && stores_entries) ++stored_;
    inventory_.begin_poll(now_);
    const std::string& broker = inventory_.options().seed;
    respond(model::Target::kBroker, broker, pulsar::Endpoint::kRuntimeConfiguration,
            R"({"managedLedgerDefaultEnsembleSize":"2"})", /*responds=*/true);
    if (namespace_ensemble != 0) {
      const std::string policies =
          fmt::format(R"({{"persistence":{{"bookkeeperEnsemble":{},"bookkeeperWriteQuorum":1}}}})", namespace_ensemble);
      const model::Exchange exchange{now_,    model::Target::kBroker, broker, pulsar::policies_path("acme/shop"), 200,
                                     policies};
      REQUIRE(inventory_.ingest(exchange).has_value());
    }
    const std::string topic = fmt::format(
        R"({{"publishers":[],"subscriptions":{{}},"storageSize":{},"backlogSize":0,"msgInCount":{},"bytesInCount":{}}})",
        10 * stored_, published_, 10 * published_);
    respond(model::Target::kBroker, broker, pulsar::Endpoint::kBrokerStats,
            R"({"acme/shop":{"0x0_0xf":{"persistent":{"persistent://acme/shop/orders":)" + topic + "}}}}",
            /*responds=*/true);
    const std::string metrics = fmt::format("bookie_SERVER_STATUS {}\nbookie_ledger_dir__a_usage 50\n", bookie_status);
    for (int index = 0; const std::string& name : inventory_.options().bookies)
      respond(model::Target::kBookie, name, pulsar::Endpoint::kBookieMetrics, metrics, index++ >= silent_bookies);

    if (lists_bookies) {
      for (const bool read_only : {false, true}) {
        const std::string list =
            read_only ? "{}" : R"({"bookie-0:3181":null,"bookie-1:3181":null,"bookie-2:3181":null})";
        const std::string path = pulsar::bookies_registered_path(read_only);
        REQUIRE(inventory_.ingest({now_, model::Target::kBookie, "bookie-2:8000", path, 200, list}).has_value());
      }
    }
    evaluator_.snapshot = *end_poll(inventory_);
    const Evaluated evaluation = evaluator_.poll_without_data(now_);
    outage = evaluation.outage.value_or(results::Outage{}).cause;
    const std::vector<model::Finding> found = findings_of(evaluation, "writable_bookies_low");
    if (found.empty()) return '.';
    if (found[0].severity == model::Severity::kWarning) return 'w';
    return found[0].cause == model::FindingCause::kUnconfirmed ? 'u' : 'C';
  }

  testing::Inventory inventory_{options()};
  PolledCluster evaluator_;
  TimeMs now_ = kStart;
  std::int64_t published_ = 0;
  std::int64_t stored_ = 0;
};

}  // namespace

TEST_CASE("a blocked metrics port is no outage while topics grow, but a later failure of the bookies is") {
  Cluster cluster;
  REQUIRE(cluster.poll(3) == "...");
  cluster.silent_bookies = GENERATE(2, 3);
  CHECK(cluster.poll(60) == std::string(60, '.'));
  CHECK(cluster.outage.empty());
  cluster.publishes = false;
  CHECK(cluster.poll(60) == std::string(60, '.'));
  cluster.publishes = true;
  cluster.stores_entries = false;
  CHECK(cluster.poll(2) == "uu");
}

TEST_CASE("on an idle cluster, silent bookies are a warning until a write fails") {
  Cluster cluster;
  cluster.publishes = false;
  cluster.times_out = GENERATE(false, true);
  REQUIRE(cluster.poll(3) == "...");

  cluster.silent_bookies = GENERATE(2, 3);
  CHECK(cluster.poll(60) == "..." + std::string(57, 'w'));

  cluster.publishes = true;
  cluster.stores_entries = false;
  CHECK(cluster.poll(2) == "uu");
}

TEST_CASE("silent bookies that another bookie lists as writable have no finding") {
  Cluster cluster;
  cluster.publishes = false;
  cluster.lists_bookies = true;
  REQUIRE(cluster.poll(3) == "...");

  cluster.silent_bookies = GENERATE(1, 2);
  CHECK(cluster.poll(10) == std::string(10, '.'));

  cluster.lists_bookies = false;
  CHECK(cluster.poll(1) == "w");
}

TEST_CASE("with mixed ensemble sizes, only the writes that need a silent bookie show that it is up") {
  Cluster cluster;
  SECTION("the namespace needs all three bookies") {
    cluster.namespace_ensemble = 3;
    REQUIRE(cluster.poll(3) == "...");
    cluster.silent_bookies = 1;
    CHECK(cluster.poll(5) == ".....");
  }
  SECTION("the namespace needs only the bookie that responds") {
    cluster.namespace_ensemble = 1;
    REQUIRE(cluster.poll(3) == "...");
    cluster.silent_bookies = 2;
    CHECK(cluster.poll(5) == "...ww");
  }
}

TEST_CASE("dead bookies are an unconfirmed outage after three minutes, although producers keep sending") {
  Cluster cluster;
  cluster.times_out = GENERATE(false, true);
  REQUIRE(cluster.poll(3) == "...");
  cluster.silent_bookies = GENERATE(2, 3);
  // The first broker stats after the failure still show earlier writes.
  CHECK(cluster.poll(1) == ".");
  cluster.stores_entries = false;
  CHECK(cluster.poll(4) == "..uu");
  CHECK(cluster.outage == "Writes may be failing, because too few bookies respond.");
  cluster.silent_bookies = 0;
  CHECK(cluster.poll(1) == ".");
}

TEST_CASE("growing topics do not excuse a silent bookie that the writes do not need") {
  Cluster cluster;
  REQUIRE(cluster.poll(3) == "...");
  cluster.silent_bookies = 1;
  CHECK(cluster.poll(5) == "wwwww");
}

TEST_CASE("five minutes without a network do not count as silence of the bookies") {
  Cluster cluster;
  REQUIRE(cluster.poll(3) == "...");
  cluster.has_network = false;
  CHECK(cluster.poll(5) == ".....");
  // The broker is reachable again one poll before the bookies.
  cluster.has_network = true;
  cluster.silent_bookies = 3;
  CHECK(cluster.poll(1) == ".");
}

TEST_CASE("read-only bookies are a confirmed outage at once, and stay one if they stop responding") {
  Cluster cluster;
  cluster.bookie_status = kReadOnly;
  CHECK(cluster.poll(1) == "C");
  cluster.silent_bookies = 3;
  CHECK(cluster.poll(5) == "CCCCC");
}

}  // namespace silent_bookies_test
