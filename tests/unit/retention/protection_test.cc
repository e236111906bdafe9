#include "retention/protection.h"

#include <memory>
#include <string>

#include "support/catch.h"

namespace protection_test {

using namespace tidemark;
using model::State;

// tests/integration/daemon/protection_test.py covers each kind of protection with real broker responses.

model::Snapshot snapshot_with(const std::string& topic_name) {
  auto topic = std::make_shared<model::TopicView>();
  topic->name = topic_name;
  topic->cursors.emplace_back().name = "billing";
  model::Snapshot snapshot;
  snapshot.topics.push_back(topic);
  return snapshot;
}

std::string annotated(const std::string& topic_name, State state, std::string_view previous) {
  const auto snapshot = snapshot_with(topic_name);
  const auto& topic = *snapshot.topics.front();
  std::string reason(previous);
  retention::Protections(snapshot).annotate(topic, topic.cursors.front(), state, reason);
  return reason;
}

TEST_CASE("protection does not silence the problems of a connected consumer") {
  const std::string topic = "persistent://acme/shop/orders-RETRY";
  CHECK(annotated(topic, State::kAbandoned, "") == retention::kDeadLetterReason);
  CHECK(annotated(topic, State::kStalled, "").empty());
  CHECK(annotated(topic, State::kStalled, retention::kDeadLetterReason).empty());
  CHECK(annotated(topic, State::kStalled, "set by a user") == "set by a user");
}

TEST_CASE("a protection restored from history is kept although no response shows its marker") {
  CHECK(annotated("persistent://acme/shop/orders", State::kAbandoned, retention::kReplicatedReason) ==
        retention::kReplicatedReason);
}

TEST_CASE("expiration is unsafe only in the namespace of the protected subscription") {
  const auto snapshot = snapshot_with("persistent://acme/shop/orders-DLQ");
  const retention::Protections protections(snapshot);
  CHECK(protections.expiration_is_unsafe("acme/shop"));
  CHECK_FALSE(protections.expiration_is_unsafe("acme/sho"));
  CHECK_FALSE(protections.expiration_is_unsafe("acme/shop2"));
}

}  // namespace protection_test
