#include "cleanup/group_text.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/formats/text/display_text.h"
#include "base/units.h"

namespace tidemark::cleanup {

std::string overlap_text(const results::Overlap& overlap) {
  // Shorten long names, because they are repeated for every group that shares the ledgers.
  constexpr std::size_t kMaxNameColumns = 200;
  auto names = overlap.names;
  for (auto& name : names) name = formats::shorten(name, kMaxNameColumns);
  const auto others = overlap.count > names.size() ? fmt::format(" and {} more", overlap.count - names.size()) : "";
  return fmt::format("Shares ledgers with {}{}. Removing them together frees {}.", fmt::join(names, ", "), others,
                     format_bytes(overlap.joint_bytes));
}

}  // namespace tidemark::cleanup
