#include "history/cursor/source.h"

#include <algorithm>
#include <array>
#include <cassert>

#include "evidence_sources.h"

namespace tidemark::history {

#define TIDEMARK_DECLARE_SOURCE(name) \
  namespace sources::name {           \
  extern const Source kSource;        \
  }
#define TIDEMARK_SOURCE_VALUE(name) sources::name::kSource,

TIDEMARK_EVIDENCE_SOURCES(TIDEMARK_DECLARE_SOURCE)

std::span<const Source> all_sources() {
  static const auto kSources = [] {
    std::array sorted{TIDEMARK_EVIDENCE_SOURCES(TIDEMARK_SOURCE_VALUE)};
    std::ranges::sort(sorted, {}, &Source::id);
    assert(std::ranges::adjacent_find(sorted, {}, &Source::id) == sorted.end());
    return sorted;
  }();
  return kSources;
}

std::string_view source_name(SourceId id) {
  const auto all = all_sources();
  const auto found = std::ranges::find(all, id, &Source::id);
  return found != all.end() ? found->name : std::string_view();
}

Use reported_use(const CursorHistory& history, OptionalTime earliest, OptionalTime latest) {
  const bool was_missed = is_after(earliest, history.inactivity().since_ms + kClockError);
  return {earliest, was_missed ? latest : std::nullopt};
}

}  // namespace tidemark::history
