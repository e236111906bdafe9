#include <memory>

#include "model/topic_view.h"
#include "support/catch.h"

namespace lookup_test {

using namespace tidemark;

namespace {

std::shared_ptr<model::TopicView> topic(const char* name, std::initializer_list<const char*> cursors) {
  auto view = std::make_shared<model::TopicView>();
  view->name = name;
  for (const auto* cursor : cursors) view->cursors.emplace_back().name = cursor;
  return view;
}

}  // namespace

TEST_CASE("cursors are found by name") {
  const auto sorted = topic("a", {"x", "y"});
  CHECK(model::find_cursor(*sorted, "y") == &sorted->cursors[1]);
  CHECK(model::find_cursor(*sorted, "z") == nullptr);
  CHECK(model::find_cursor(*topic("c", {}), "x") == nullptr);
  const auto mixed = topic("m", {"z", "a", "y"});
  CHECK(model::find_cursor(*mixed, "z") == &mixed->cursors[0]);
  CHECK(model::find_cursor(*mixed, "a") == &mixed->cursors[1]);
}

}  // namespace lookup_test
