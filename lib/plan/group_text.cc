#include "plan/group_text.h"

#include <fmt/format.h>

#include <utility>

#include "base/text/abbreviated_list.h"
#include "base/text/display_text.h"
#include "base/units.h"
#include "model/names.h"

namespace tidemark::plan {

std::string overlap_text(const results::Overlap& overlap) {
  // Shorten long names, because they are repeated for every group that shares the ledgers.
  constexpr std::size_t kMaxNameColumns = 200;
  auto names = overlap.names;
  for (auto& name : names) name = formats::shorten(name, kMaxNameColumns);
  return fmt::format("Shares ledgers{} with {}. Removing them together frees {}.",
                     overlap.count > 1 ? ", directly or indirectly," : "",
                     formats::abbreviated_list(names, {.total = overlap.count}), format_bytes(overlap.joint_bytes));
}

std::string members_cell(std::string_view name, std::size_t count, std::size_t total) {
  if (total == 1) return std::string(name);
  return count == total ? fmt::format("{} ({})", name, total) : fmt::format("{} ({} of {})", name, count, total);
}

std::string topics_cell(const std::set<std::string_view>& topics) {
  if (topics.size() == 1) return std::string(model::without_domain(*topics.begin()));
  return fmt::format("{} ({} topics)", model::namespace_of(*topics.begin()), topics.size());
}

std::string reclaimable_cell(model::FreedStorage freed) {
  const std::int64_t after_rollover_bytes = std::exchange(freed.after_rollover_bytes, 0);
  if (freed.bytes == 0 && after_rollover_bytes > 0) return format_bytes(after_rollover_bytes) + " after rollover";
  return freed == model::kUnknownSize ? "unknown" : to_text(freed);
}

}  // namespace tidemark::plan
