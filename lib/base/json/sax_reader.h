#pragma once
// Event-based (SAX) JSON parsing. To decode JSON into a struct, use base/formats/json/shape.h instead.

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "base/result.h"

namespace tidemark::formats {

// Maximum nesting depth of JSON objects and arrays. Broker responses use up to 8 levels.
inline constexpr int kMaxJsonDepth = 64;

// Receives JSON events. Returning false stops parsing with kMalformed. String views are valid only during the call.
class SaxHandler {
 public:
  virtual ~SaxHandler() = default;
  virtual bool start_object() { return true; }
  virtual bool end_object() { return true; }
  virtual bool start_array() { return true; }
  virtual bool end_array() { return true; }
  virtual bool key(std::string_view) { return true; }
  virtual bool integer(std::int64_t) { return true; }
  // Receives a floating-point JSON number, including NaN and infinity, or an integer that does not fit in int64.
  virtual bool real(double) { return true; }
  virtual bool text(std::string_view) { return true; }
  virtual bool boolean(bool) { return true; }
  virtual bool null() { return true; }
  // Returns the error message to report after an event handler returned false.
  virtual std::string_view error_message() const { return "unexpected value"; }
};

// Parses `json`. Returns kMalformed or kTruncated with the message "<source>: byte <offset>: <problem>".
Result<void> read_json(std::string_view source, std::string_view json, SaxHandler& handler);

// Decodes the escapes in a JSON string given without its quotes. Returns kMalformed for an invalid escape.
Result<std::string> unescape_json(std::string_view raw);

using FlatObject = std::map<std::string, std::string>;

// Returns the top-level strings and integers of a small JSON object as text, or nullopt if `json` is not an object.
// Safe for input with secrets, because no error message is produced that could quote it. Thread-safe.
std::optional<FlatObject> read_flat_object(std::string_view json);

}  // namespace tidemark::formats
