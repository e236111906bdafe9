#include "detect/rules/bookie/bookie_status.h"

#include "unit/builders/cluster_builder.h"

namespace bookie_status_test {

using namespace tidemark;
using namespace tidemark::testing;

TEST_CASE("known_bookies returns the statuses saved by the last poll") {
  history::History history;
  model::Snapshot snapshot;
  const auto sample = [&](TimeMs at, std::vector<std::pair<std::string, std::optional<int>>> bookies) {
    snapshot.at_ms = at;
    snapshot.bookies.clear();
    for (auto& [name, status] : bookies) {
      auto& view = snapshot.bookies.emplace_back();
      view.name = name;
      view.status = status;
      view.status_since_ms = at - kMinute;
    }
    detect::observe_bookie_status(snapshot, history.series());
  };
  CHECK(detect::known_bookies(history.series()).empty());
  sample(kStart, {{"bookie-0:8000", 1}, {"bookie-1:8000", 0}, {"bookie-2:8000", {}}});
  sample(kStart + kMinute, {{"bookie-1:8000", 0}, {"bookie-3:8000", -1}});
  const auto known = detect::known_bookies(history.series());
  REQUIRE(known.size() == 2);
  CHECK(known[0].name == "bookie-1:8000");
  CHECK(known[0].status == 0);
  CHECK(known[0].since_ms == kStart);
  CHECK(known[1].name == "bookie-3:8000");
  CHECK(known[1].status == -1);
}

}  // namespace bookie_status_test
