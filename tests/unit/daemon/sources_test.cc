#include "daemon/sources/merge_history.h"
#include "daemon/sources/source.h"
#include "detector/compaction/full_disks.h"
#include "pulsar/cluster_responses.h"
#include "support/catch.h"

namespace sources_test {

using namespace tidemark;
using namespace std::chrono_literals;
using config::Authority;
using daemon::ClusterMatch;

constexpr TimeMs kNow = 1'800'000'000'000;

history::ClusterIdentity identity_in(const std::string& settings) {
  return daemon::identity_of(pulsar::decode_runtime_configuration("{" + settings + "}").value());
}

TEST_CASE("a cluster is recognized by its name and metadata store") {
  const history::ClusterIdentity prod = identity_in(R"("clusterName":"prod","metadataStoreUrl":"zk:zk-0:2181/p")");
  const auto compare = [&](const std::string& settings) {
    return daemon::compare_clusters(prod, identity_in(settings));
  };
  CHECK(compare(R"("clusterName":"prod","zookeeperServers":"zk-0:2181/p","metadataStoreUrl":"")") ==
        ClusterMatch::kSame);
  CHECK(compare(R"("clusterName":"prod","metadataStoreUrl":"zk:anna:pw@zk-0:2181/p?key=pw")") == ClusterMatch::kSame);
  CHECK(compare(R"("clusterName":"prod","metadataStoreUrl":"zk:zk-0:2181/q")") == ClusterMatch::kDifferent);
  CHECK(compare(R"("clusterName":"test","metadataStoreUrl":"zk:zk-0:2181/p")") == ClusterMatch::kDifferent);
  CHECK(compare(R"("clusterName":"test")") == ClusterMatch::kDifferent);
  CHECK(compare(R"("clusterName":"prod")") == ClusterMatch::kUnknown);
  CHECK(compare("") == ClusterMatch::kUnknown);
}

TEST_CASE("a source that cannot be compared is trusted only if it is named or has the same URL") {
  daemon::Source source;
  source.profile.cluster = {"http://a:8080,b:8080", "prod", "store"};
  CHECK(authority_of(source, {"http://proxy", "prod", "store"}) == Authority::kFound);
  CHECK(authority_of(source, {"http://b:8080", "", ""}) == Authority::kFound);
  CHECK(authority_of(source, {"http://proxy", "", ""}) == Authority::kUnproven);
  source.is_named = true;
  CHECK(authority_of(source, {"http://proxy", "", ""}) == Authority::kNamed);
}

TEST_CASE("a source covers the namespaces that its daemon has polled within a day") {
  const auto rules = std::make_shared<config::Settings>();
  config::Cluster& cluster = rules->clusters.emplace_back();
  daemon::Source source{.rules = rules, .authority = Authority::kFound};
  CHECK_FALSE(source.covers("acme/shop", kNow));
  source.profile.reached_ms = kNow;
  CHECK(source.covers("acme/shop", kNow + Duration{23h}.count()));
  CHECK_FALSE(source.covers("acme/shop", kNow + Duration{25h}.count()));
  cluster.tenant = "acme";
  CHECK_FALSE(source.covers("acme2/shop", kNow));
  cluster.shards = 2;
  cluster.shard = "0";
  const bool is_in_first_shard = source.covers("acme/shop", kNow);
  cluster.shard = "1";
  CHECK(source.covers("acme/shop", kNow) != is_in_first_shard);
  cluster = {};
  source.authority = Authority::kUnproven;
  CHECK_FALSE(source.covers("acme/shop", kNow));
}

void add_topic(history::StateSnapshot& state, const std::string& name, TimeMs seen_ms,
               const model::ConsumerIdentity& consumer) {
  history::Topic topic;
  topic.topic_level.seen_ms = seen_ms;
  topic.cursors.emplace_back("billing", history::CursorHistory{}).second.consumers.replace_last_consumer(consumer);
  state.history.topics.emplace_back(name, history::pack(topic));
}

TEST_CASE("merged histories keep the most recent topic, on one clock, with the fields that a file has") {
  const model::ConsumerIdentity whole{.name = "worker", .address = "192.0.2.1"};
  history::StateSnapshot port;
  add_topic(port, "b", kNow, model::without_private_fields(whole));
  add_topic(port, "c", kNow - 90'000, {.name = "earlier"});
  CHECK(daemon::topics_with_withheld_consumers(port.history) == std::set<std::string, std::less<>>{"b"});
  history::StateSnapshot file;
  file.history.clock.ahead = -1h;
  const TimeMs minute_ago_on_its_clock = kNow + Duration{59min}.count();
  for (const char* name : {"a", "b", "c"}) add_topic(file, name, minute_ago_on_its_clock, whole);

  daemon::merge_history(std::move(file), port);
  REQUIRE(port.history.topics.size() == 3);
  for (const history::SavedTopic& saved : port.history.topics) {
    history::Topic topic;
    history::unpack(saved.history, topic);
    CHECK(saved.history.seen_ms() == (saved.name() == "b" ? kNow : kNow - 60'000));
    CHECK(topic.find("billing")->consumers.last()->address == whole.address);
  }
}

TEST_CASE("a full disk is remembered until its bookie restarts") {
  model::Snapshot snapshot;
  model::BookieView& bookie = snapshot.bookies.emplace_back();
  bookie.name = "bookie-0:8000";
  bookie.reachable = true;
  bookie.capacity_bytes = 50'000'000'000;
  bookie.started_ms = kNow;
  history::FullDisks full;
  const auto is_remembered_at = [&](double usage) {
    bookie.dir_usage_ratio = {{"ledgers", usage}};
    detector::observe_full_disks(snapshot, full);
    return detector::has_been_full(full, bookie.name, bookie.started_ms);
  };
  CHECK_FALSE(is_remembered_at(0.9));
  CHECK(is_remembered_at(1));
  CHECK(is_remembered_at(0.5));
  CHECK(detector::has_been_full(full, "localhost:8000", kNow));
  CHECK(detector::has_been_full(full, bookie.name, std::nullopt));
  bookie.started_ms = kNow + 1;
  CHECK_FALSE(is_remembered_at(0.5));
  CHECK(full.empty());
}

}  // namespace sources_test
