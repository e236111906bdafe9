#pragma once
// Makes text from a remote server safe to log: truncates it to 1,000 bytes and escapes unprintable characters.

#include <string>
#include <string_view>

namespace tidemark::collect {

std::string one_line(std::string_view text);

}  // namespace tidemark::collect
