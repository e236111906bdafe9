#pragma once
// Runs RapidJSON's reader with a handler bound at compile time, which avoids a virtual call per event. Slow to compile,
// so include it only from .cc files in this folder.
//
// Parsing is iterative to bound stack use. SIMD is off because RapidJSON's SIMD code reads past the end of the input.

#include <rapidjson/error/en.h>
#include <rapidjson/memorystream.h>
#include <rapidjson/reader.h>

#include <limits>
#include <optional>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>

#include "base/json/sax_reader.h"
#include "base/result.h"

namespace tidemark::formats {

// An input stream that can skip the contents of a string, so that RapidJSON does not copy large string values.
class SkippingStream : public rapidjson::MemoryStream {
 public:
  using MemoryStream::MemoryStream;

  Ch Take() {  // NOLINT(readability-identifier-naming): name required by RapidJSON
    const Ch result = MemoryStream::Take();
    if (src_ == skip_begin_) src_ = skip_end_;
    return result;
  }

  // Returns the string value of the JSON key that was just read, without copying it. RapidJSON then sees an empty
  // string in its place. Returns nullopt and skips nothing if the value is not a string or contains escapes.
  std::optional<std::string_view> skip_string_value() {
    constexpr std::string_view kBlank = " \t\r\n";
    const std::string_view rest(src_, static_cast<std::size_t>(end_ - src_));
    const auto colon = rest.find_first_not_of(kBlank);
    if (colon == std::string_view::npos || rest[colon] != ':') return std::nullopt;
    const auto opening_quote = rest.find_first_not_of(kBlank, colon + 1);
    if (opening_quote == std::string_view::npos || rest[opening_quote] != '"') return std::nullopt;
    const auto text = rest.substr(opening_quote + 1, rest.find('"', opening_quote + 1) - (opening_quote + 1));
    if (opening_quote + 1 + text.size() == rest.size() || text.find('\\') != std::string_view::npos)
      return std::nullopt;
    skip_begin_ = text.data();
    skip_end_ = text.data() + text.size();
    return text;
  }

 private:
  const Ch* skip_begin_ = nullptr;
  const Ch* skip_end_ = nullptr;
};

// Forwards RapidJSON events to a `Sink` with the methods of SaxHandler, and limits the nesting depth.
template <class Stream, class Sink>
class SaxBridge {
 public:
  SaxBridge(Stream& stream, Sink& sink) : stream_(stream), sink_(sink) {}

  bool too_deep() const { return depth_ > kMaxJsonDepth; }

  // NOLINTBEGIN(readability-identifier-naming): names required by RapidJSON
  bool Null() { return sink_.null(); }
  bool Bool(bool value) { return sink_.boolean(value); }
  bool Int(int value) { return sink_.integer(value); }
  bool Uint(unsigned value) { return sink_.integer(value); }
  bool Int64(std::int64_t value) { return sink_.integer(value); }
  bool Uint64(std::uint64_t value) {
    constexpr auto kMax = static_cast<std::uint64_t>(std::numeric_limits<std::int64_t>::max());
    return value > kMax ? sink_.real(static_cast<double>(value)) : sink_.integer(static_cast<std::int64_t>(value));
  }
  bool Double(double value) { return sink_.real(value); }
  bool RawNumber(const char*, rapidjson::SizeType, bool) { return false; }
  bool String(const char* text, rapidjson::SizeType size, bool) {
    if constexpr (kCanSkipStrings) {
      if (std::exchange(string_delivered_, false)) return true;
    }
    return sink_.text({text, size});
  }
  bool Key(const char* text, rapidjson::SizeType size, bool) {
    if (!sink_.key({text, size})) return false;
    if constexpr (kCanSkipStrings) {
      const auto in_place = sink_.wants_text_in_place() ? stream_.skip_string_value() : std::nullopt;
      string_delivered_ = in_place.has_value();
      return !string_delivered_ || sink_.text(*in_place);
    }
    return true;
  }
  bool StartObject() { return ++depth_ <= kMaxJsonDepth && sink_.start_object(); }
  bool EndObject(rapidjson::SizeType) { return --depth_, sink_.end_object(); }
  bool StartArray() { return ++depth_ <= kMaxJsonDepth && sink_.start_array(); }
  bool EndArray(rapidjson::SizeType) { return --depth_, sink_.end_array(); }
  // NOLINTEND(readability-identifier-naming)

 private:
  static constexpr bool kCanSkipStrings = std::is_same_v<Stream, SkippingStream>;

  Stream& stream_;
  Sink& sink_;
  int depth_ = 0;
  // True if RapidJSON's next string event must be ignored, because `sink_` already received that value without a copy.
  bool string_delivered_ = false;
};

// Parses `json` and passes its SAX events to `sink`. `source` names the input in error messages.
template <class Stream = rapidjson::MemoryStream, class Sink>
Result<void> parse_json(std::string_view source, std::string_view json, Sink& sink) {
  Stream stream(json.data(), json.size());
  rapidjson::Reader reader;
  SaxBridge<Stream, Sink> bridge(stream, sink);
  const auto parse_result =
      reader.Parse < rapidjson::kParseIterativeFlag | rapidjson::kParseNanAndInfFlag > (stream, bridge);
  if (!parse_result.IsError()) return {};
  const bool stopped_by_handler = parse_result.Code() == rapidjson::kParseErrorTermination;
  const bool input_ended_early = !stopped_by_handler && stream.Tell() >= json.size();
  std::string problem = rapidjson::GetParseError_En(parse_result.Code());
  if (stopped_by_handler) problem = bridge.too_deep() ? "nested too deeply" : std::string(sink.error_message());
  if (input_ended_early) problem = json.empty() ? "empty input" : "unexpected end of JSON";
  return Error{input_ended_early ? Errc::kTruncated : Errc::kMalformed,
               std::string(source) + ": byte " + std::to_string(parse_result.Offset()) + ": " + problem};
}

}  // namespace tidemark::formats
