#pragma once
// The functions with which reports display names.

#include <string>
#include <string_view>

#include "formats/text/display_text.h"
#include "formats/text/escape.h"

namespace tidemark::report {

using formats::columns;
using formats::escape_unprintable;
using formats::pad_left;
using formats::pad_right;
using formats::shell_word;
using formats::shorten;

// Drops "persistent://". Tidemark and pulsar-admin accept the short form too.
inline std::string short_topic_name(std::string_view topic) {
  constexpr std::string_view kScheme = "persistent://";
  return std::string(topic.substr(topic.starts_with(kScheme) ? kScheme.size() : 0));
}

}  // namespace tidemark::report
