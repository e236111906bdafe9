#include "web/scope.h"

#include <optional>
#include <string>

#include "model/shard.h"
#include "model/snapshot.h"
#include "model/states.h"
#include "support/catch.h"

namespace scope_test {

using tidemark::model::Level;
using tidemark::model::Snapshot;
using tidemark::web::describe_unmonitored;

TEST_CASE("an instance for the whole cluster monitors every request's scope") {
  const Snapshot snapshot;
  CHECK_FALSE(describe_unmonitored(snapshot, {}));
  CHECK_FALSE(describe_unmonitored(snapshot, {.ns = "acme/deleted"}));
  CHECK_FALSE(describe_unmonitored(snapshot, {.level = Level::kBookie}));
}

TEST_CASE("a shard names the shard that monitors a namespace or topic") {
  Snapshot snapshot;
  snapshot.shard.count = 3;
  const int owner = snapshot.shard.index_of_owner("acme/shop");
  const std::string referral = "Shard " + std::to_string(owner) + " monitors the namespace acme/shop,";
  for (snapshot.shard.index = 0; snapshot.shard.index < snapshot.shard.count; ++snapshot.shard.index) {
    const std::optional<std::string> text = describe_unmonitored(snapshot, {.ns = "acme/shop"});
    CHECK(text.value_or("").starts_with(referral) == !snapshot.shard.owns("acme/shop"));
    CHECK(describe_unmonitored(snapshot, {.topic = "persistent://acme/shop/orders"}) == text);
  }
}

TEST_CASE("only shard 0 has all findings about bookies, and no shard has all about topics") {
  Snapshot snapshot;
  snapshot.shard = {.index = 0, .count = 2};
  snapshot.scope_notes = {"First.", "Second."};
  CHECK_FALSE(describe_unmonitored(snapshot, {.level = Level::kBookie}));
  CHECK(describe_unmonitored(snapshot, {.level = Level::kTopic}).value_or("") == "First. Second.");
  snapshot.shard.index = 1;
  CHECK(describe_unmonitored(snapshot, {.level = Level::kBookie}).value_or("").starts_with("Shard 0 monitors"));
}

TEST_CASE("an instance for one tenant does not monitor another tenant's namespace") {
  Snapshot snapshot;
  snapshot.filtered = true;
  snapshot.namespaces["acme/shop"] = {};
  CHECK_FALSE(describe_unmonitored(snapshot, {.ns = "acme/shop"}));
  CHECK(describe_unmonitored(snapshot, {.ns = "other/shop"}));
}

}  // namespace scope_test
