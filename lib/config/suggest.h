#pragma once
// Helpers for configuration error messages.

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace tidemark::config {

// Picks a "did you mean" suggestion from `words`: the closest spelling of `text`, or else a word that starts with
// `text`. Returns nullopt if there is neither.
std::optional<std::string> suggest_similar_word(std::string_view text, const std::vector<std::string>& words);

// Quotes `text` for an error message. Replaces control characters and truncates after 60 bytes.
std::string in_quotes(std::string_view text);

}  // namespace tidemark::config
