#include "retention/trim_behavior.h"

#include "model/version.h"

namespace tidemark::retention {
namespace {

using model::Version;

bool within(const Version& version, const Version& from, const Version& before) {
  return version >= from && version < before;
}

}  // namespace

TrimBehavior trim_behavior_of(std::string_view text) {
  const auto version = model::parse_version(text);
  TrimBehavior behavior;
  if (!version) return behavior;
  behavior.boundary_pins = version->major < 3;
  behavior.readers_pin = *version < Version{2, 8, 2};
  behavior.compares_whole_size = *version < Version{2, 8, 1};
  behavior.skips_retained = within(*version, {2, 8, 1}, {2, 10, 6}) || within(*version, {2, 11, 0}, {2, 11, 3}) ||
                            within(*version, {3, 0, 0}, {3, 0, 2}) || within(*version, {3, 1, 0}, {3, 2, 0});
  return behavior;
}

}  // namespace tidemark::retention
