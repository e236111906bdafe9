#include "poller/collect/topic_owners.h"

#include <cstddef>
#include <string>

#include "support/catch.h"

namespace topic_owners_test {

using namespace tidemark;
using collect::TopicOwners;
using pulsar::Endpoint;

constexpr collect::Instant kStart{};

urls::Origin origin(const std::string& host) { return {/*tls_in=*/false, host, 8080}; }

inventory::Request request_about(const std::string& topic, Endpoint endpoint = Endpoint::kStats) {
  return inventory::topic_request(endpoint, "url:8080", "persistent://acme/shop/" + topic);
}

collect::Attempt answered_by(const std::string& host, int status = 200) {
  http::Head head;
  head.status = status;
  return {.head = head, .server = origin(host)};
}

TopicOwners with_orders_on(const std::string& host) {
  TopicOwners owners;
  owners.update(request_about("orders"), origin("url"), answered_by(host), kStart);
  return owners;
}

TEST_CASE("topic owners: a redirect applies only to that topic's requests to its owner") {
  const TopicOwners owners = with_orders_on("a");
  CHECK(owners.find(request_about("orders", Endpoint::kInternalStats), kStart) == origin("a"));
  CHECK_FALSE(owners.find(request_about("orders", Endpoint::kInternalInfo), kStart));
  CHECK_FALSE(owners.find(request_about("orders-partition-0"), kStart));
}

TEST_CASE("topic owners: an owner expires unless it answers again") {
  TopicOwners owners = with_orders_on("a");
  const collect::Instant expiry = kStart + TopicOwners::kLifetime;
  CHECK_FALSE(owners.find(request_about("orders"), expiry));
  owners.update(request_about("orders"), origin("url"), answered_by("a", /*status=*/404), expiry - Duration{1});
  CHECK(owners.find(request_about("orders"), expiry) == origin("a"));
}

TEST_CASE("topic owners: a topic that has moved gets its new owner") {
  TopicOwners owners = with_orders_on("a");
  owners.update(request_about("orders"), origin("url"), answered_by("b"), kStart);
  CHECK(owners.find(request_about("orders"), kStart) == origin("b"));
  owners.update(request_about("orders"), origin("url"), answered_by("url"), kStart);
  CHECK_FALSE(owners.find(request_about("orders"), kStart));
}

TEST_CASE("topic owners: a failure or a redirect to another path leaves no owner") {
  collect::Attempt attempt = answered_by("a");
  SECTION("status") { attempt = answered_by("a", GENERATE(307, 401, 412, 500, 503)); }
  SECTION("timeout") { attempt.head = Error{Errc::kTimeout, "timed out"}; }
  SECTION("another path") { attempt.has_changed_path = true; }
  TopicOwners owners = with_orders_on("a");
  owners.update(request_about("orders"), origin("url"), attempt, kStart);
  CHECK_FALSE(owners.find(request_about("orders"), kStart));
}

TEST_CASE("topic owners: the number of topics is limited") {
  TopicOwners owners = with_orders_on("a");
  for (std::size_t i = 0; i < TopicOwners::kMaxTopics; ++i)
    owners.update(request_about(std::to_string(i)), origin("url"), answered_by("a"), kStart);
  CHECK_FALSE(owners.find(request_about("orders"), kStart));
  CHECK(owners.find(request_about(std::to_string(TopicOwners::kMaxTopics - 1)), kStart) == origin("a"));
}

}  // namespace topic_owners_test
