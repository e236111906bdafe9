#include "advice/action.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

namespace tidemark::advice {

std::vector<std::string> sentences_of(const Remedy& remedy) {
  std::vector<std::string> sentences{remedy.instruction};
  if (!remedy.reason.empty()) sentences.push_back(remedy.reason);
  if (!remedy.loses.empty()) {
    sentences.emplace_back(remedy.loses);
  } else if (remedy.effect == Effect::kCompacts || remedy.effect == Effect::kReleases) {
    sentences.emplace_back("This step loses no message.");
  }
  return sentences;
}

std::string describe(const Remedy& remedy) { return fmt::to_string(fmt::join(sentences_of(remedy), " ")); }

}  // namespace tidemark::advice
