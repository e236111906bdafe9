#include "formats/json/sax_reader.h"

#include "formats/json/rapidjson_parse.h"

namespace tidemark::formats {
namespace {

struct StringHandler final : SaxHandler {
  bool text(std::string_view value) override {
    decoded = value;
    return true;
  }

  std::string decoded;
};

}  // namespace

Result<void> read_json(std::string_view source, std::string_view json, SaxHandler& handler) {
  return parse_json(source, json, handler);
}

Result<std::string> unescape_json(std::string_view raw) {
  if (raw.find('\\') == std::string_view::npos) return std::string(raw);
  const auto quoted = std::string("\"").append(raw).append("\"");
  StringHandler handler;
  if (auto done = read_json("string", quoted, handler); done.has_error()) return done.error();
  return std::move(handler.decoded);
}

}  // namespace tidemark::formats
