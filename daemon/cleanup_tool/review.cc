#include "daemon/cleanup_tool/review.h"

#include <fmt/format.h>

#include <cctype>
#include <optional>
#include <string>

#include "base/units.h"
#include "formats/text/escape.h"

namespace tidemark::daemon {
namespace {

// Returns the next line in lower case, or nullopt at the end of the input.
std::optional<std::string> read_answer(std::istream& in) {
  std::string line;
  if (!std::getline(in, line)) return std::nullopt;
  for (auto& c : line) c = static_cast<char>(std::tolower(static_cast<unsigned char>(c)));
  return line;
}

}  // namespace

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
    if (!removal.last_consumer_text.empty()) print("    Last consumer: " + removal.last_consumer_text);
    for (const auto& risk : removal.risks) print("    Risk: " + risk);
    for (const auto& warning : removal.warnings) print("    Warning: " + warning);
    out << "Approve? [y/N/q] " << std::flush;
    const auto answer = read_answer(in);
    if (!answer || answer == "q") break;
    removal.approved = answer == "y" || answer == "yes";
  }
  out << "\n";
}

bool read_confirmation(std::istream& in, std::ostream& out) {
  auto answer = read_answer(in);
  // A `y` must not confirm, because it can be a stray answer to the review. It must not discard the review either.
  while (answer == "y") {
    out << "Type 'yes' in full to continue, or press Enter to cancel: " << std::flush;
    answer = read_answer(in);
  }
  if (!answer) out << "\n";
  return answer == "yes";
}

}  // namespace tidemark::daemon
