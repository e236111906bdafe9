#include "config/suggest.h"

#include <algorithm>
#include <cstddef>

#include "base/text.h"

namespace tidemark::config {
namespace {

// Input longer than this many characters gets no "did you mean" suggestion.
constexpr std::size_t kMaxWordLength = 64;
// Minimum length of the user's text for suggesting a word that starts with it.
constexpr std::size_t kMinPrefixLength = 3;
constexpr std::size_t kMaxQuoteLength = 60;

// Returns the edit distance, counting a swap of adjacent characters as one edit (optimal string alignment).
std::size_t edit_distance(std::string_view a, std::string_view b) {
  std::vector<std::vector<std::size_t>> cost(a.size() + 1, std::vector<std::size_t>(b.size() + 1));
  for (std::size_t i = 0; i <= a.size(); ++i) cost[i][0] = i;
  for (std::size_t j = 0; j <= b.size(); ++j) cost[0][j] = j;
  for (std::size_t i = 1; i <= a.size(); ++i) {
    for (std::size_t j = 1; j <= b.size(); ++j) {
      const std::size_t change = a[i - 1] == b[j - 1] ? 0 : 1;
      cost[i][j] = std::min({cost[i - 1][j] + 1, cost[i][j - 1] + 1, cost[i - 1][j - 1] + change});
      if (i > 1 && j > 1 && a[i - 1] == b[j - 2] && a[i - 2] == b[j - 1]) {
        cost[i][j] = std::min(cost[i][j], cost[i - 2][j - 2] + 1);
      }
    }
  }
  return cost[a.size()][b.size()];
}

}  // namespace

std::optional<std::string> suggest_similar_word(std::string_view text, const std::vector<std::string>& words) {
  if (text.size() > kMaxWordLength) return std::nullopt;
  const std::string* best = nullptr;
  std::size_t best_distance = std::max<std::size_t>(1, text.size() / 3) + 1;
  for (const auto& word : words) {
    const auto steps = edit_distance(text, word);
    if (steps < best_distance && steps < word.size()) {
      best_distance = steps;
      best = &word;
    }
  }
  if (best != nullptr) return *best;
  const auto completed = std::ranges::find_if(words, [&](const auto& word) { return word.starts_with(text); });
  if (text.size() < kMinPrefixLength || completed == words.end()) return std::nullopt;
  return *completed;
}

std::string in_quotes(std::string_view text) {
  auto out = std::string("'").append(text.substr(0, kMaxQuoteLength));
  std::ranges::replace_if(out, [](char c) { return has_control_character({&c, 1}); }, ' ');
  if (text.size() > kMaxQuoteLength) out += "...";
  return out + "'";
}

}  // namespace tidemark::config
