#pragma once
// Escapes untrusted text, such as subscription names, so that it is safe to display.

#include <string>
#include <string_view>

namespace tidemark::formats {

// Replaces control, bidirectional and invisible characters with escapes such as \n, \x1b and \u202e. Backslashes are
// unchanged. The result is valid UTF-8.
std::string escape_unprintable(std::string_view text);

// Like escape_unprintable(), but truncates to 1,000 bytes first. Use it to log text from a remote server.
std::string escape_for_log(std::string_view text);
// Like escape_unprintable(), but keeps line feeds and tabs.
std::string escape_lines(std::string_view text);
// Replaces control and invisible characters in a JSON document with \uXXXX escapes, so that it is safe to display and
// still parses to the same value. Keeps line breaks and tabs.
std::string escape_json(std::string_view json);

// Like escape_unprintable(), but reversible: backslashes and invalid UTF-8 bytes are escaped too.
std::string escape_name(std::string_view name);
// Restores the original name from the escaped text that escape_name() produced.
std::string unescape_name(std::string_view text);

}  // namespace tidemark::formats
