#include <array>
#include <stdexcept>

#include "base/result.h"

namespace tidemark {

const char* name_of(Errc code) {
  // In the order of Errc.
  constexpr std::array kNames{"none",      "config",       "io",        "network",     "tls",
                              "timeout",   "unauthorized", "forbidden", "http_status", "malformed",
                              "truncated", "too_large",    "cancelled"};
  static_assert(kNames.size() == static_cast<std::size_t>(Errc::kCancelled) + 1);
  return kNames.at(static_cast<std::size_t>(code));
}

void throw_exception_from_error(const Error& error, const boost::source_location& where) {
  throw std::logic_error(std::string(where.file_name()) + ":" + std::to_string(where.line()) +
                         ": value() called on a failed Result: " + error.text());
}

}  // namespace tidemark
