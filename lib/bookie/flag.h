#pragma once
// Decodes booleans, which bookies encode as the strings "true" and "false". Not for use by other modules.

#include <optional>

#include "formats/json/shape.h"

namespace tidemark::bookie {

inline std::optional<bool> as_flag(const formats::Scalar& value) {
  if (const auto flag = value.as_bool()) return flag;
  const auto text = value.as_text();
  if (text == "true" || text == "True" || text == "TRUE") return true;
  if (text == "false" || text == "False" || text == "FALSE") return false;
  return std::nullopt;
}

}  // namespace tidemark::bookie
