#pragma once
// Other people's names made safe to look at: what nobody sees, or what changes how the rest of a line is seen, as text.

#include <string>
#include <string_view>

namespace tidemark::formats {

// Control, bidirectional and invisible characters as \n, \t, \x1b, \u202e, \U000e0041; backslash stays as it is. Valid
// UTF-8.
std::string escape_unprintable(std::string_view text);

// The same for whoever tells names apart by it: no two names look alike. A backslash is \\, garbage \xff byte by byte.
std::string escape_name(std::string_view name);
// The name that looks so.
std::string unescape_name(std::string_view text);

}  // namespace tidemark::formats
