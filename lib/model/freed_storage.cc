#include "model/freed_storage.h"

#include <algorithm>
#include <limits>
#include <optional>

#include "base/units.h"

namespace tidemark::model {

FreedStorage& FreedStorage::operator+=(const FreedStorage& other) {
  // Saturate, because the sizes can come from an edited plan file.
  constexpr auto kMax = std::numeric_limits<std::int64_t>::max();
  bytes += std::min(other.bytes, kMax - bytes);
  offloaded_bytes += std::min(other.offloaded_bytes, kMax - offloaded_bytes);
  disk_bytes += std::min(other.disk_bytes, kMax - disk_bytes);
  after_rollover_bytes += std::min(other.after_rollover_bytes, kMax - after_rollover_bytes);
  known = known && other.known;
  return *this;
}

std::string to_text(const FreedStorage& freed) {
  if (freed == kUnknownSize) return "an unknown number of bytes";
  const std::string now = format_stored_bytes(freed.bytes, freed.offloaded_bytes);
  return (freed.known ? "" : "at least ") + format_freed_bytes(now, freed.bytes, freed.after_rollover_bytes);
}

void write_members(formats::JsonWriter& json, const FreedStorage& freed) {
  const auto if_known = [&](std::int64_t bytes) { return freed.known ? std::optional(bytes) : std::nullopt; };
  json.member("frees_bytes", if_known(freed.bytes));
  json.member("frees_bookie_bytes", if_known(freed.bytes - freed.offloaded_bytes));
  json.member("frees_offloaded_bytes", if_known(freed.offloaded_bytes));
  json.member("frees_after_rollover_bytes", if_known(freed.after_rollover_bytes));
}

}  // namespace tidemark::model
