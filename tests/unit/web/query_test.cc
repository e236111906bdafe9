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
