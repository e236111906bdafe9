#pragma once
// Streaming writer for compact JSON. Invalid UTF-8 is replaced with U+FFFD, and NaN and infinity are written as null.
// Unprintable characters are escaped. Doubles use the shortest form that round-trips. Not thread-safe.

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

namespace tidemark::formats {

class JsonWriter {
 public:
  JsonWriter();
  ~JsonWriter();
  JsonWriter(JsonWriter&&) noexcept;
  JsonWriter& operator=(JsonWriter&&) noexcept;

  void begin_object();
  void end_object();
  void begin_array();
  void end_array();
  void key(std::string_view name);

  void null();
  void value(std::string_view text);
  void value(const std::string& text) { value(std::string_view{text}); }
  void value(const char* text) { value(std::string_view{text}); }
  void value(bool flag);
  void value(int number) { value(std::int64_t{number}); }
  void value(std::int64_t number);
  void value(double number);
  void value(std::nullptr_t) { null(); }

  // Writes null for an empty optional.
  template <class T>
  void value(const std::optional<T>& maybe) {
    if (maybe) {
      value(*maybe);
    } else {
      null();
    }
  }

  template <class T>
  void member(std::string_view name, const T& member_value) {
    key(name);
    value(member_value);
  }

  // Returns the JSON written so far and resets the writer.
  std::string take();

  // Returns and removes the text written so far. Later calls continue the same document.
  std::string take_piece();
  std::size_t size() const;  // bytes that have not been taken

 private:
  struct Impl;
  std::unique_ptr<Impl> impl_;
};

// Returns `text` as a JSON string, with its quotes.
inline std::string quote_json(std::string_view text) {
  JsonWriter writer;
  writer.value(text);
  return writer.take();
}

}  // namespace tidemark::formats
