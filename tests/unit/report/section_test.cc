#include "report/text/section.h"

#include "support/catch.h"

namespace tidemark::report {
namespace {

Section section_with(Priority priority, const std::vector<std::string>& items) {
  return {std::vector(items.size(), priority), [items](const std::vector<std::size_t>& shown) {
            std::string text;
            for (const auto index : shown) text += items[index];
            return text;
          }};
}

TEST_CASE("A low-priority row takes the line that is too short for a more important step") {
  const auto rows = section_with(Priority::kLow, {"row 1\n", "row 2\n"});
  const auto steps = section_with(Priority::kNormal, {"step 1\n", "step 2\n  command\n"});
  CHECK(render_within_line_limit({rows, steps}, /*max_lines=*/2, {}) == "row 1\nstep 1\n");
  CHECK(render_within_line_limit({rows, steps}, /*max_lines=*/3, {}) == "step 1\nstep 2\n  command\n");
}

TEST_CASE("A shortened report never shows a step after one that it leaves out") {
  const auto steps = section_with(Priority::kNormal, {"step 1\n", "step 2\n  command\n", "step 3\n"});
  CHECK(render_within_line_limit({steps}, /*max_lines=*/2, {}) == "step 1\n");
}

}  // namespace
}  // namespace tidemark::report
