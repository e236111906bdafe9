#include "base/json/json_writer.h"

#include <rapidjson/writer.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <cmath>
#include <utility>

#include "base/text/escape.h"

namespace tidemark::formats {
namespace {

// A RapidJSON output stream that appends to a std::string.
struct StringSink {
  using Ch = char;
  std::string text;
  void Put(char c) { text.push_back(c); }
  void Flush() {}
};

}  // namespace

struct JsonWriter::Impl {
  StringSink sink;
  rapidjson::Writer<StringSink> writer{sink};

  // Writes a JSON key or string value. Text with bytes above '~' also passes through escape_json(), because RapidJSON
  // leaves invisible Unicode characters and invalid UTF-8 as they are.
  void write_string(std::string_view text) {
    const auto start = sink.text.size();
    // An empty string_view may hold a null pointer, which RapidJSON rejects.
    writer.String(text.empty() ? "" : text.data(), static_cast<rapidjson::SizeType>(text.size()));
    if (std::ranges::any_of(text, [](unsigned char c) { return c > '~'; }))
      sink.text.replace(start, std::string::npos, escape_json(std::string_view(sink.text).substr(start)));
  }
};

JsonWriter::JsonWriter() : impl_(std::make_unique<Impl>()) {}
JsonWriter::~JsonWriter() = default;
JsonWriter::JsonWriter(JsonWriter&&) noexcept = default;
JsonWriter& JsonWriter::operator=(JsonWriter&&) noexcept = default;

void JsonWriter::begin_object() { impl_->writer.StartObject(); }
void JsonWriter::end_object() { impl_->writer.EndObject(); }
void JsonWriter::begin_array() { impl_->writer.StartArray(); }
void JsonWriter::end_array() { impl_->writer.EndArray(); }

void JsonWriter::key(std::string_view name) { impl_->write_string(name); }
void JsonWriter::null() { impl_->writer.Null(); }
void JsonWriter::value(std::string_view text) { impl_->write_string(text); }
void JsonWriter::value(bool flag) { impl_->writer.Bool(flag); }
void JsonWriter::value(std::int64_t number) { impl_->writer.Int64(number); }

// Writes the shortest form that round-trips. Integers up to 2^53 never use exponent notation.
void JsonWriter::value(double number) {
  constexpr double kMaxExactDouble = 0x1p53;  // A double represents every integer up to this value exactly.
  if (!std::isfinite(number)) {
    null();
  } else if (std::trunc(number) == number && std::fabs(number) <= kMaxExactDouble) {
    value(static_cast<std::int64_t>(number));
  } else {
    std::array<char, 32> buffer{};
    const std::string_view text(buffer.data(), std::to_chars(buffer.data(), buffer.data() + buffer.size(), number).ptr);
    impl_->writer.RawValue(text.data(), text.size(), rapidjson::kNumberType);
  }
}

std::size_t JsonWriter::size() const { return impl_->sink.text.size(); }

std::string JsonWriter::take_piece() { return std::exchange(impl_->sink.text, {}); }

std::string JsonWriter::take() {
  auto text = take_piece();
  impl_->writer.Reset(impl_->sink);
  return text;
}

}  // namespace tidemark::formats
