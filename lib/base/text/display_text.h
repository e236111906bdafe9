#pragma once
// Prepares untrusted names for terminals. The layout functions expect text from escape_unprintable().

#include <cstddef>
#include <string>
#include <string_view>

namespace tidemark::formats {

// Quotes `word` for a POSIX shell if necessary. A word with unprintable characters is quoted as $'...', which bash, zsh
// and BusyBox understand.
std::string quote_for_shell(std::string_view word);

// Returns the width of `text` in terminal columns.
std::size_t columns(std::string_view text);

// Shortens `text` to `width` columns by removing its middle, because names usually differ at the ends. 0 means no
// limit.
std::string shorten(std::string_view text, std::size_t width);

// Pads `text` with spaces to `width` columns. Longer text is returned unchanged.
std::string pad_right(std::string_view text, std::size_t width);
std::string pad_left(std::string_view text, std::size_t width);

}  // namespace tidemark::formats
