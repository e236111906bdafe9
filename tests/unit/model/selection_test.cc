#include "model/selection.h"

#include <initializer_list>
#include <string>

#include "model/name_glob.h"
#include "support/catch.h"

namespace selection_test {

using tidemark::model::NameGlobs;
using tidemark::model::Selection;

constexpr const char* kOrders = "persistent://acme/shop/orders";

namespace {

NameGlobs globs_of(std::initializer_list<std::string> texts) {
  NameGlobs globs;
  for (const std::string& text : texts) globs.add(text);
  return globs;
}

}  // namespace

TEST_CASE("a selection's place includes partitions, but no name that only starts alike") {
  const Selection selection =
      GENERATE(Selection{.tenants = {"acme"}}, Selection{.namespaces = {"acme/shop"}}, Selection{.topics = {kOrders}});
  CHECK(selection.contains({kOrders, "a"}));
  CHECK(selection.contains({"persistent://acme/shop/orders-partition-3", "a"}));
  CHECK_FALSE(selection.contains({"persistent://acme2/shop/orders", "a"}));
  CHECK(selection.contains({"persistent://acme/shop2/orders", "a"}) == !selection.tenants.empty());
  CHECK(selection.contains({"persistent://acme/shop/orders2", "a"}) == selection.topics.empty());
}

TEST_CASE("a selection needs one value of each member") {
  const Selection selection{.topics = {kOrders}, .owners = {"data", "web"}, .names = globs_of({"web-{id}", "audit"})};
  CHECK(selection.contains({kOrders, "web-7", "web-*", "web"}));
  CHECK(selection.contains({kOrders, "audit", "audit", "data"}));
  CHECK_FALSE(selection.contains({kOrders, "web-admin", "web-admin", "web"}));
  CHECK_FALSE(selection.contains({kOrders, "audit", "audit", ""}));
}

TEST_CASE("a group's printed name selects its members, and no name that only looks alike") {
  Selection selection{.groups = {"web-*", "audit"}};
  CHECK(selection.contains({kOrders, "web-7", "web-*"}));
  CHECK(selection.contains({kOrders, "audit", "audit"}));
  CHECK_FALSE(selection.contains({kOrders, "web-admin", "web-admin"}));
  CHECK_FALSE(selection.contains({kOrders, "web-*", "web-\\*"}));
  CHECK_FALSE(selection.has_names());
  selection.includes_idle = true;
  CHECK(selection.has_names());
  CHECK(selection.contains({kOrders, "web-7", "web-*"}));
  CHECK_FALSE(Selection{.includes_idle = true}.has_names());
}

TEST_CASE("a selection of members does not combine one member's name with another's place") {
  const Selection selection = Selection::of({{kOrders, globs_of({"export"})}, {"acme/web", globs_of({"indexer"})}});
  CHECK(selection.contains({kOrders, "export"}));
  CHECK(selection.contains({"persistent://acme/web/clicks", "indexer"}));
  CHECK_FALSE(selection.contains({kOrders, "indexer"}));
  CHECK_FALSE(selection.contains({"persistent://acme/web/clicks", "export"}));
}

TEST_CASE("only one topic with an exact name singles out a subscription") {
  CHECK(Selection{.topics = {kOrders}, .names = globs_of({tidemark::model::escape_as_glob("a*")})}.singles_out("a*"));
  CHECK_FALSE(Selection{.topics = {kOrders}, .names = globs_of({"a*"})}.singles_out("a*"));
  CHECK_FALSE(Selection{.topics = {kOrders, "persistent://acme/shop/b"}, .names = globs_of({"a"})}.singles_out("a"));
  CHECK_FALSE(Selection{.members = {{kOrders, globs_of({"a"})}}}.singles_out("a"));
}

}  // namespace selection_test
