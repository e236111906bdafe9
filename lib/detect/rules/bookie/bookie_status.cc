#include "detect/rules/bookie/bookie_status.h"

#include "detect/rules/rule_state.h"

namespace tidemark::detect {
namespace {

struct SavedBookieStatus : RuleState {
  std::int64_t status = 0;
  Timestamp since;

  auto fields() { return std::tie(status, since); }
};
constexpr StateTable<SavedBookieStatus> kStatus{"bookie_status"};

}  // namespace

void observe_bookie_status(const model::Snapshot& snapshot, history::TimeSeriesStore& store) {
  for (const auto& bookie : snapshot.bookies) {
    if (!bookie.status) continue;
    kStatus.save(store, bookie.name, snapshot.at_ms, {{}, *bookie.status, {bookie.status_since_ms}});
  }
}

std::vector<KnownBookie> known_bookies(const history::TimeSeriesStore& store) {
  std::vector<KnownBookie> known;
  TimeMs newest = 1;
  for (const auto name : kStatus.keys(store)) {
    const auto state = kStatus.load(store, name);
    if (state.updated_ms < newest) continue;
    if (state.updated_ms > newest) known.clear();
    newest = state.updated_ms;
    known.push_back({std::string(name), static_cast<int>(state.status), state.since.ms});
  }
  return known;
}

}  // namespace tidemark::detect
