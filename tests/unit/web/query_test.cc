#include "web/query.h"

#include "support/catch.h"

namespace query_test {

using namespace tidemark;
using web::Query;

TEST_CASE("valid query parameters are parsed") {
  Query query("namespace=t%2Fn&topic=persistent://t/n/x&cursor=c&state=idle&limit=5");
  CHECK(query.ns() == "t/n");
  CHECK(query.topic() == "persistent://t/n/x");
  CHECK(query.text("cursor") == "c");
  CHECK(query.states().bits == model::StateSet::where([](auto state) { return state == model::State::kIdle; }).bits);
  CHECK(query.count("limit", /*fallback=*/1000, /*max=*/1000) == 5);
  CHECK(query.count("offset", /*fallback=*/7, /*max=*/1000) == 7);
  CHECK_FALSE(query.error());
}

TEST_CASE("a topic in a query may omit its domain") {
  CHECK(Query("topic=t/n/x").topic() == "persistent://t/n/x");
  CHECK(Query("topic=topic://t/n/x").topic() == "topic://t/n/x");
}

TEST_CASE("a scalable topic is found by its short name, its old name and a segment's name") {
  const auto resolved = [](const std::string& encoded) {
    Query query(encoded);
    query.resolve_scalable_topics(
        [](const std::string& topic) { return topic == "topic://t/n/x" || topic.ends_with("://t/n/both"); });
    return query;
  };
  for (const std::string name : {"t/n/x", "persistent://t/n/x", "t/n/x-partition-2", "segment://t/n/x/0000-7fff-1"}) {
    INFO(name);
    CHECK(resolved("topic=" + name).topic() == "topic://t/n/x");
  }
  CHECK(resolved("topic=t/n/both").topic() == "persistent://t/n/both");
  CHECK(resolved("topic=t/n/missing").topic() == "persistent://t/n/missing");
  CHECK(resolved("search=web+persistent://t/n/x+t/n/x").search() == "web topic://t/n/x t/n/x");
}

TEST_CASE("a name in a query is unescaped only if nothing has that name") {
  for (const bool exists : {true, false}) {
    Query query("subscription=a%5C%5Cb");
    query.unescape_unless("subscription", [&](const std::string&) { return exists; });
    CHECK(query.text("subscription") == (exists ? R"(a\\b)" : R"(a\b)"));
  }
}

TEST_CASE("invalid query parameters are rejected") {
  for (const auto* text : {"state=broken", "limit=-1", "limit=1e3", "limit=", "limit=99999999999999999999",
                           "namespace=n", "topic=x", "topic=t/n", "tennant=t"}) {
    INFO(text);
    Query query(text);
    query.subscription_filter();
    query.count("limit", /*fallback=*/1000, /*max=*/1000);
    CHECK(query.error());
  }
}

}  // namespace query_test
