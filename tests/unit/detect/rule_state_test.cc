#include "detect/rules/rule_state.h"

#include <cstdlib>
#include <filesystem>

#include "state_file/state.h"
#include "support/catch.h"
#include "support/save_state.h"
#include "unit/builders/times.h"

namespace rule_state_test {

using namespace tidemark;
using testing::kHour;
using testing::kStart;

struct Example : detect::RuleState {
  std::int64_t count = 0;
  std::optional<std::int64_t> limit;
  detect::Timestamp since;

  auto fields() { return std::tie(count, limit, since); }
};
constexpr detect::StateTable<Example> kTable{"example"};
constexpr Example kSaved{{}, -3, 0, {kStart - kHour}};

TEST_CASE("rule state survives a restart through the state file") {
  auto folder = (std::filesystem::temp_directory_path() / "tidemark-rule-state-XXXXXX").string();
  REQUIRE(::mkdtemp(folder.data()) != nullptr);
  const state_file::StateFile::Options options{
      .path = folder + "/state", .cluster = "west", .version = "test", .max_bytes = 1 << 20};
  {
    history::History history;
    state_file::StateFile file(options);
    CHECK(state_file::restore(file, history).has_value());
    kTable.save(history.series(), "a", kStart - kHour, {});
    kTable.save(history.series(), "a", kStart, kSaved);
    CHECK(testing::save_state(file, history, kStart).has_value());
  }
  history::History history;
  state_file::StateFile file(options);
  CHECK(state_file::restore(file, history).has_value());
  std::filesystem::remove_all(folder);

  const auto state = kTable.load(history.series(), "a");
  CHECK(state.updated_ms == kStart);
  CHECK(state.count == -3);
  CHECK(state.limit == 0);
  CHECK(state.since.ms == kStart - kHour);
  CHECK(kTable.keys(history.series()) == std::set<std::string_view>{"a"});
  CHECK(kTable.load(history.series(), "b").updated_ms == 0);
}

TEST_CASE("cleared fields of a rule state stay empty") {
  history::TimeSeriesStore store(/*capacity=*/10);
  kTable.save(store, "a", kStart, kSaved);
  kTable.save(store, "a", kStart + 1, {{}, 5, {}, {}});
  kTable.save(store, "a", kStart + 1, kSaved);  // ignored: a state is saved once per poll
  const auto state = kTable.load(store, "a");
  CHECK(state.count == 5);
  CHECK_FALSE(state.limit);
  CHECK(state.since.ms == 0);
}

TEST_CASE("a clock correction shifts only the timestamps of a rule state") {
  history::TimeSeriesStore store(/*capacity=*/10);
  kTable.save(store, "a", kStart, kSaved);
  store.shift(Duration{kHour});
  CHECK(kTable.load(store, "a").since.ms == kStart);
  CHECK(kTable.load(store, "a").count == -3);
}

TEST_CASE("a rule state that does not fit in the store is discarded entirely") {
  history::TimeSeriesStore store(/*capacity=*/3);
  kTable.save(store, "a", kStart, {});
  REQUIRE(kTable.load(store, "a").updated_ms == kStart);
  kTable.save(store, "a", kStart + 1, kSaved);
  CHECK(kTable.load(store, "a").updated_ms == 0);
  CHECK(kTable.load(store, "a").count == 0);
}

}  // namespace rule_state_test
