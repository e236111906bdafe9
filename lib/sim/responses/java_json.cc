#include "sim/responses/java_json.h"

#include <fmt/compile.h>
#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cmath>

#include "base/lookup.h"
#include "base/text/utf8.h"

namespace tidemark::sim {

void JavaJson::append(std::string_view token) {
  if (!text_.empty() && !equals_any(text_.back(), {'{', '[', ':'})) text_ += ',';
  text_ += token;
}

JavaJson& JavaJson::key(std::string_view name) {
  value(name);
  text_ += ':';
  return *this;
}

JavaJson& JavaJson::plain_key(std::string_view name) {
  append("\"");
  text_.append(name).append("\":");
  return *this;
}

void JavaJson::value(std::int64_t number) {
  const fmt::format_int digits(number);
  append({digits.data(), digits.size()});
}

void JavaJson::value(double number) {
  if (style_ == JavaStyle::kBrokerStatsFormat) number = std::trunc(number * 1000) / 1000;
  std::array<char, 32> digits{};
  append({digits.data(), fmt::format_to(digits.data(), FMT_COMPILE("{}"), number)});
  // Java prints whole doubles as "2.0", whereas fmt prints "2".
  if (number == std::trunc(number) && std::abs(number) < 1e16) text_ += ".0";
}

void JavaJson::value(std::string_view text) {
  append("\"");
  const auto needs_escape = [&](unsigned char c) {
    return c < 0x20 || c == '"' || c == '\\' || (c >= 0x80 && style_ == JavaStyle::kBrokerStatsFormat);
  };
  while (true) {
    const auto plain = static_cast<std::size_t>(std::find_if(text.begin(), text.end(), needs_escape) - text.begin());
    text_ += text.substr(0, plain);
    if (plain == text.size()) break;
    const auto decoded = formats::first_code_point(text.substr(plain));
    const std::uint32_t point = decoded.value;
    if (point == '"' || point == '\\') {
      text_ += {'\\', text[plain]};
    } else if (point >= 0x10000) {
      text_ += fmt::format("\\u{:04x}\\u{:04x}", 0xd800 + ((point - 0x10000) >> 10U), 0xdc00 + (point & 0x3ffU));
    } else {
      text_ += fmt::format("\\u{:04x}", point);
    }
    text.remove_prefix(plain + decoded.bytes);
  }
  text_ += '"';
}

}  // namespace tidemark::sim
