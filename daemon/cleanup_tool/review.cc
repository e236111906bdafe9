#include "daemon/cleanup_tool/review.h"

#include <fmt/format.h>

#include <string>

#include "base/units.h"
#include "formats/text/escape.h"

namespace tidemark::daemon {

void review_removals(cleanup::Plan& plan, std::istream& in, std::ostream& out) {
  const auto total = plan.tally(false).subscriptions;
  if (total == 0) return;
  out << "\n"
      << counted(total, "subscription needs", "subscriptions need")
      << " approval. Answer y to approve one, Enter to keep it, or q to keep the rest.\n"
         "Nothing is removed until you confirm the list at the end.\n";
  const auto print = [&](const std::string& line) { out << formats::escape_unprintable(line) << "\n"; };
  std::size_t number = 0;
  for (auto& removal : plan.removals) {
    if (removal.approved) continue;
    out << "\n";
    print(fmt::format("[{}/{}] {} [{}]{}", ++number, total, removal.topic, removal.subscription,
                      removal.owner.empty() ? "" : ", owner " + removal.owner));
    print(fmt::format("    {} Frees {}.", removal.evidence, to_text(removal.frees())));
    for (const auto& risk : removal.risks) print("    Risk: " + risk);
    for (const auto& warning : removal.warnings) print("    Warning: " + warning);
    out << "Approve? [y/N/q] " << std::flush;
    std::string answer;
    if (!std::getline(in, answer) || answer == "q") break;
    removal.approved = answer == "y" || answer == "Y" || answer == "yes";
  }
  out << "\n";
}

}  // namespace tidemark::daemon
