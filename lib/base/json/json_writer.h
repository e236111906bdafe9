#pragma once
// Streaming writer for compact JSON. Invalid UTF-8 is replaced with U+FFFD, and NaN and infinity are written as null.
// Unprintable characters are escaped. Doubles use the shortest form that round-trips. Not thread-safe.

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "base/time.h"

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

  // Writes milliseconds since the Unix epoch, or null for an unknown time.
  void value(OptionalTime at) { at ? value(*at) : null(); }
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

  // Writes the member `name` as an object. `write_members` takes no arguments.
  template <class Write>
  void object(std::string_view name, Write write_members) {
    key(name);
    begin_object();
    write_members();
    end_object();
  }

  // Like object(), but writes null if the pointer or optional `maybe` is empty.
  template <class Maybe, class Write>
  void object_or_null(std::string_view name, const Maybe& maybe, Write write_members) {
    if (!maybe) return member(name, nullptr);
    object(name, write_members);
  }

  // Writes the member `name` as an array with one object per item. `write_members` receives the item.
  template <class Items, class Write>
  void objects(std::string_view name, const Items& items, Write write_members) {
    key(name);
    begin_array();
    for (const auto& item : items) {
      begin_object();
      write_members(item);
      end_object();
    }
    end_array();
  }

  // Writes the member `name` as an array of plain values.
  template <class Items>
  void values(std::string_view name, const Items& items) {
    key(name);
    begin_array();
    for (const auto& item : items) value(item);
    end_array();
  }

  // Returns the JSON written so far and resets the writer.
  std::string take();

  // Returns and removes the text written so far. Later calls continue the same document.
  std::string take_piece();
  std::size_t size() const;  // Returns the bytes written since the last take() or take_piece().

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

// Returns a JSON object as text. `write_members` is called with a JsonWriter and writes the object's members.
template <class Write>
std::string json_object(Write write_members) {
  JsonWriter json;
  json.begin_object();
  write_members(json);
  json.end_object();
  return json.take();
}

// Returns a view of `text`, or nullopt if it is empty, so that JsonWriter writes null instead of "".
inline std::optional<std::string_view> or_null(std::string_view text) {
  return text.empty() ? std::nullopt : std::optional(text);
}

}  // namespace tidemark::formats
