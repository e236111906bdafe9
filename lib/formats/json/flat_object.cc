#include "formats/json/flat_object.h"

#include <utility>

#include "formats/json/sax_reader.h"

namespace tidemark::formats {
namespace {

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

std::optional<FlatObject> read_flat_object(std::string_view json) {
  FlatObjectReader reader;
  if (!read_json("", json, reader)) return std::nullopt;
  return std::move(reader.members);
}

}  // namespace tidemark::formats
