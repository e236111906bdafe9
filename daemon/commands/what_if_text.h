#pragma once

#include <cstddef>
#include <string>

#include "plan/what_if.h"

namespace tidemark::daemon {

// Renders an expiration preview with one row per group, and the groups at risk first. A `width` of 0 means unlimited.
// The text is escaped. Thread-safe.
std::string what_if_text(const plan::ExpirationPreview& preview, std::size_t width);

}  // namespace tidemark::daemon
