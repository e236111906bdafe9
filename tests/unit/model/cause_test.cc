#include "model/cause.h"

#include <fmt/format.h>

#include <cstddef>
#include <span>
#include <string>

#include "model/rule_id.h"
#include "support/catch.h"
#include "support/generated_file.h"

namespace cause_test {

using namespace tidemark;

namespace {

constexpr const char* kIntroduction = R"(# Causes of disk usage

<!-- Generated from the table in lib/model/cause.cc. Update with: tests/run.sh update -->

Every byte on the bookies' disks has one cause. The scan, the metrics and the JSON count the same bytes,
but use different names for the causes. The tables below give those names. Several causes can share one name.

If several cursors or a retention policy need the same byte, the byte counts once. Its cause is the first of these
that needs the byte:

1. The retention policy.
2. A cursor that no cleanup would remove.
3. The slowest cursor.

The tables have these columns:

- **Bar** is the label in `tidemark scan` and in the web UI.
- **Growth** is the label `cause` of `tidemark_disk_growth_bytes_per_second`, and the cause of a
  `disk_growth_flat_traffic` finding. "none" means that the growth of this data is not projected.
- **Step** is the `cause` of a next step in JSON.
)";

constexpr const char* kTopicData = R"(
## Topic data

**Size** is the key in `by_cause` in JSON, and the label `cause` of the stored bytes in the [metrics](metrics.md).

| Meaning | Bar | Size | Growth | Step |
|---|---|---|---|---|
)";

constexpr const char* kOtherData = R"(
## Data in no topic

**Part** is the label `part` of `tidemark_disk_used_bytes`.

| Meaning | Bar | Part | Growth | Step |
|---|---|---|---|---|
)";

std::string table_rows(std::span<const model::CauseDescriptor> causes) {
  std::string rows;
  for (const model::CauseDescriptor& cause : causes) {
    const bool is_projected = cause.growth != model::FindingCause::kNone;
    rows += fmt::format("| {} | {} | `{}` | {} | `{}` |\n", cause.meaning, descriptor_of(cause.category).label,
                        cause.size_name, is_projected ? fmt::format("`{}`", name_of(cause.growth)) : "none",
                        cause.step_name);
  }
  return rows;
}

}  // namespace

TEST_CASE("every cause has its own row in the table of causes") {
  for (std::size_t i = 0; i < model::kCauses.size(); ++i) {
    const model::CauseDescriptor& row = model::kCauses.at(i);
    INFO(row.meaning);
    CHECK(static_cast<std::size_t>(row.cause) == i);
    CHECK(row.meaning.ends_with('.'));
  }
}

TEST_CASE("the cause reference is up to date") {
  const std::span<const model::CauseDescriptor> causes(model::kCauses);
  const std::string page =
      fmt::format("{}{}{}{}{}", kIntroduction, kTopicData, table_rows(causes.first(model::kTopicCauseCount)),
                  kOtherData, table_rows(causes.subspan(model::kTopicCauseCount)));
  testing::check_generated_file("docs/reference/causes.md", page);
}

}  // namespace cause_test
