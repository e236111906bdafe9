#pragma once
// Quoting and validation of untrusted names for use in a shell script.

#include <string>
#include <string_view>

namespace tidemark::cleanup {

// Quotes `text` as one Bash word. Bytes other than printable ASCII are escaped, so a reviewer sees exactly what runs.
// `text` must not contain NUL; see is_valid_argument().
std::string shell_quote(std::string_view text);

// True if `text` can be passed as a command-line argument: non-empty UTF-8 without NUL.
bool is_valid_argument(std::string_view text);

// True if `pulsar-admin topics unsubscribe -s NAME` uses the name literally. The tool reads "-x" as an option and "@x"
// as a file, older versions trim spaces and quotes, and ".." addresses the topic itself.
bool is_safe_for_pulsar_admin(std::string_view name);

}  // namespace tidemark::cleanup
