#include "base/json/sax_reader.h"

#include <utility>

#include "base/json/rapidjson_parse.h"

namespace tidemark::formats {
namespace {

struct StringHandler final : SaxHandler {
  bool text(std::string_view value) override {
    decoded = value;
    return true;
  }

  std::string decoded;
};

struct FlatObjectReader final : SaxHandler {
  bool start_object() override {
    if (depth++ == 0) members.emplace();
    return true;
  }
  bool end_object() override { return --depth >= 0; }
  bool start_array() override { return depth++ > 0; }
  bool end_array() override { return end_object(); }
  bool key(std::string_view value) override {
    name = value;
    return true;
  }
  bool integer(std::int64_t value) override { return text(std::to_string(value)); }
  bool text(std::string_view value) override {
    if (members && depth == 1) (*members)[name] = value;
    return true;
  }

  std::optional<FlatObject> members;
  std::string name;
  int depth = 0;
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

std::optional<FlatObject> read_flat_object(std::string_view json) {
  FlatObjectReader reader;
  if (!read_json("", json, reader)) return std::nullopt;
  return std::move(reader.members);
}

}  // namespace tidemark::formats
