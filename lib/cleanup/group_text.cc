#include "cleanup/group_text.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/units.h"
#include "formats/text/display_text.h"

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

std::string_view prevention_advice_for(model::Origin origin) {
  switch (origin) {
    case model::Origin::kPerInstance:
    case model::Origin::kReaderLike:
      return "Give all instances one shared subscription name. If each instance needs every message, use a "
             "non-durable subscription or a reader.";
    case model::Origin::kBatchJob:
      return "Use the same subscription name for every run of a job, or unsubscribe when a run ends.";
    case model::Origin::kTestOrDev:
      return "For tests and debugging, use a non-durable subscription or a reader.";
    default:
      return "Unsubscribe when an application is retired or stops reading a topic.";
  }
}

}  // namespace tidemark::cleanup
