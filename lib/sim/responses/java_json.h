#pragma once
// Writes JSON in the format of a Pulsar broker. Doubles always have a decimal point. The kBrokerStatsFormat style
// imitates broker-stats/topics, which also truncates doubles to three decimals and escapes non-ASCII characters.

#include <cstddef>
#include <cstdint>
#include <initializer_list>
#include <string>
#include <string_view>

namespace tidemark::sim {

// Pulsar's two JSON formats: kBrokerStatsFormat is used by broker-stats/topics, and kJackson by all other endpoints.
enum class JavaStyle { kJackson, kBrokerStatsFormat };

class JavaJson {
 public:
  explicit JavaJson(JavaStyle style = JavaStyle::kJackson) : style_(style) {}

  void begin_object() { append("{"); }
  void end_object() { text_ += '}'; }
  void begin_array() { append("["); }
  void end_array() { text_ += ']'; }
  JavaJson& key(std::string_view name);

  void value(std::string_view text);
  void value(const std::string& text) { value(std::string_view{text}); }
  void value(const char* text) { value(std::string_view{text}); }
  void value(bool flag) { append(flag ? "true" : "false"); }
  void value(int number) { value(std::int64_t{number}); }
  void value(std::int64_t number);
  void value(double number);

  // Writes a key and its value. For speed, the overload for string literals does not escape `name`.
  template <std::size_t kSize, class T>
  void member(const char (&name)[kSize], const T& member_value) {
    plain_key({name, kSize - 1}).value(member_value);
  }
  template <class T>
  void member(std::string_view name, const T& member_value) {
    key(name).value(member_value);
  }
  void empty_object(std::string_view name) { key(name).append("{}"); }
  void empty_array(std::string_view name) { key(name).append("[]"); }

  // These functions write one JSON member for each of `names`, with the value 0 or {} respectively.
  void zero_members(std::initializer_list<const char*> names) {
    for (const char* name : names) plain_key(name).append("0");
  }
  void empty_objects(std::initializer_list<const char*> names) {
    for (const char* name : names) empty_object(name);
  }

  // Writes an array. `write` is called with each item and writes its element.
  void array(auto&& items, const auto& write) {
    begin_array();
    for (const auto& item : items) write(item);
    end_array();
  }
  // Writes an array of strings or numbers.
  void array(const auto& items) {
    array(items, [this](const auto& item) { this->value(item); });
  }

  // Writes a JSON object. `write` is called with each item, and writes a key and a value or skips the item.
  void object(auto&& items, const auto& write) {
    begin_object();
    for (const auto& item : items) write(item);
    end_object();
  }
  // Writes a map of strings or numbers.
  void object(const auto& map) {
    object(map, [this](const auto& entry) { this->member(entry.first, entry.second); });
  }

  std::string take() { return std::move(text_); }

 private:
  // Appends the start of a key or value, preceded by a comma if needed.
  void append(std::string_view token);
  // Like key(), for a name that needs no escapes.
  JavaJson& plain_key(std::string_view name);

  JavaStyle style_;
  std::string text_;
};

}  // namespace tidemark::sim
