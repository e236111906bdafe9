// Streaming decoder for JSON arrays of names.

#include "base/json/sax_reader.h"
#include "pulsar/cluster_responses.h"

namespace tidemark::pulsar {
namespace {

constexpr std::size_t kMaxNameBytes = 65536;  // maximum length of a name before JSON unescaping

Error malformed(char c) { return {Errc::kMalformed, "name list: unexpected byte " + std::to_string(int{c})}; }

}  // namespace

Result<void> StringListReader::feed(std::string_view chunk) {
  for (const char c : chunk) {
    if (in_string_) {
      if (c != '"' || escaped_) {
        escaped_ = c == '\\' && !escaped_;
        item_ += c;
        if (item_.size() > kMaxNameBytes) return Error{Errc::kTooLarge, "name list: a name is longer than 64 KiB"};
        continue;
      }
      in_string_ = false;
      auto name = formats::unescape_json(item_);
      if (name.has_error()) return name.error().at("name list");
      sink_(std::move(*name));
      continue;
    }
    if (std::string_view(" \t\r\n").find(c) != std::string_view::npos) continue;
    const std::string_view expected = started_ ? "\",]" : "[";
    if (ended_ || expected.find(c) == std::string_view::npos) return malformed(c);
    started_ = true;
    ended_ = c == ']';
    in_string_ = c == '"';
    item_.clear();
  }
  return {};
}

Result<void> StringListReader::finish() {
  if (!ended_) return Error{Errc::kTruncated, "name list: the response is truncated"};
  return {};
}

Result<std::vector<std::string>> decode_string_list(std::string_view body) {
  std::vector<std::string> names;
  StringListReader reader([&names](std::string name) { names.push_back(std::move(name)); });
  if (auto fed = reader.feed(body); fed.has_error()) return fed.error();
  if (auto ended = reader.finish(); ended.has_error()) return ended.error();
  return names;
}

}  // namespace tidemark::pulsar
