#include "base/json/shape.h"

#include <simdjson.h>

#include <algorithm>
#include <boost/container/small_vector.hpp>
#include <cmath>
#include <stdexcept>

#include "base/json/rapidjson_parse.h"

namespace tidemark::formats {

std::optional<std::int64_t> Scalar::as_integer() const {
  if (kind == Kind::kInteger) return std::clamp(integer, -kMaxInteger, kMaxInteger);
  constexpr double kLimit = 9223372036854775808.0;  // 2^63
  if (kind != Kind::kReal || !(real >= -kLimit && real < kLimit)) return std::nullopt;
  return std::clamp(static_cast<std::int64_t>(real), -kMaxInteger, kMaxInteger);
}

std::optional<double> Scalar::as_real() const {
  if (kind == Kind::kInteger) return static_cast<double>(integer);
  if (kind != Kind::kReal || !std::isfinite(real)) return std::nullopt;
  return real;
}

void ShapeTable::add(const Field& field) {
  if (fields_.size() == kSlots / 2) throw std::logic_error("shape: too many members");
  fields_.push_back(field);
  key_lengths_ |= length_bit(field.key);
  reads_in_place_ = reads_in_place_ || field.in_place || (field.inner != nullptr && field.inner->reads_in_place());
  std::size_t slot = hash_to_slot(field.key);
  while (slots_[slot] != 0) slot = (slot + 1) % kSlots;
  slots_[slot] = static_cast<std::uint8_t>(fields_.size());
}

void ShapeTable::require_last() {
  auto& field = fields_.back();
  // The shift cannot overflow, because add() allows at most 64 fields.
  field.bit = std::uint64_t{1} << (fields_.size() - 1);
  required_bits_ |= field.bit;
}

std::string_view ShapeTable::first_required_key(std::uint64_t bits) const {
  for (const auto& field : fields_) {
    if ((field.bit & bits) != 0) return field.key;
  }
  return {};
}

namespace shape_detail {
namespace {

template <class T, class V>
bool assign_if_present(T& to, const std::optional<V>& got) {
  if (got) to = *got;
  return got.has_value();
}

}  // namespace

bool assign(std::int64_t& to, const Scalar& value) { return assign_if_present(to, value.as_integer()); }
bool assign(double& to, const Scalar& value) { return assign_if_present(to, value.as_real()); }
bool assign(bool& to, const Scalar& value) { return assign_if_present(to, value.as_bool()); }
bool assign(OptionalTime& to, const Scalar& value) {
  const std::optional<std::int64_t> reported = value.as_integer();
  to = reported ? from_reported_ms(*reported) : std::nullopt;
  return reported.has_value();
}

bool assign(std::string& to, const Scalar& value) { return assign_if_present(to, value.as_text()); }
bool assign(int& to, const Scalar& value) {
  const auto got = value.as_integer();
  if (!got || !std::in_range<int>(*got)) return false;
  to = static_cast<int>(*got);
  return true;
}

}  // namespace shape_detail

namespace {

using Kind = ShapeTable::Kind;
using Field = ShapeTable::Field;

// SAX handler that decodes JSON into a struct, using the member-to-field mapping in a ShapeTable. Skips objects and
// arrays that are not mapped.
class ShapeReader {
 public:
  ShapeReader(const ShapeTable& root, void* out) : root_(root), out_(out) {}

  bool start_object() {
    if (skip_depth_ > 0) return skip_container();
    if (frames_.empty()) return push({&root_, nullptr, out_, root_.required_bits()});
    Frame& top = frames_.back();
    const Field* field = current_field();
    if (!field) return skip_container();
    if (is_decoding_struct(top) && field->kind == Kind::kMap) {
      top.missing &= ~field->bit;
      field->clear(top.self);
      return push({nullptr, field, top.self});
    }
    const bool expected = is_decoding_struct(top) ? field->kind == Kind::kObject : field->inner != nullptr;
    if (!expected) return skip_container();
    if (++objects_ > kMaxObjects) return fail("more than 1,000,000 objects");
    top.missing &= ~field->bit;
    return push({field->inner, nullptr, field->element(top.self, key_), field->inner->required_bits()});
  }

  bool start_array() {
    if (skip_depth_ > 0) return skip_container();
    if (frames_.empty()) return fail("expected an object");
    Frame& top = frames_.back();
    const Field* field = current_field();
    if (requires_object_elements(top)) return fail("expected an object, got an array");
    if (!field || !is_decoding_struct(top) || field->kind != Kind::kList) return skip_container();
    top.missing &= ~field->bit;
    field->clear(top.self);
    return push({nullptr, field, top.self});
  }

  bool end_object() { return end(); }
  bool end_array() { return end(); }

  bool key(std::string_view text) {
    if (skip_depth_ > 0) return true;
    Frame& top = frames_.back();
    if (is_decoding_struct(top)) {
      top.field = top.table->find(text);
    } else {
      key_ = text;
    }
    return true;
  }

  // Returns true if the string value of the current key should be passed without copying.
  bool wants_text_in_place() const {
    return skip_depth_ == 0 && is_decoding_struct(frames_.back()) && current_field() != nullptr &&
           current_field()->in_place;
  }

  bool integer(std::int64_t value) { return scalar({.kind = Scalar::Kind::kInteger, .integer = value}); }
  bool real(double value) { return scalar({.kind = Scalar::Kind::kReal, .real = value}); }
  bool text(std::string_view value) { return scalar({.kind = Scalar::Kind::kText, .text = value}); }
  bool boolean(bool value) { return scalar({.kind = Scalar::Kind::kBool, .flag = value}); }
  bool null() { return scalar({}); }

  std::string_view error_message() const { return error_message_; }

 private:
  // An empty object takes three bytes of input, but a whole struct once it is decoded.
  static constexpr int kMaxObjects = 1'000'000;

  // The decoding state of a JSON object or array that is being read. When decoding into a struct, `field` describes the
  // current member and is null for an unknown one. For a list or map, `field` describes the elements.
  struct Frame {
    const ShapeTable* table;
    const Field* field;
    void* self;
    std::uint64_t missing = 0;  // Bit mask of the required JSON members not yet seen in this object.
  };

  static bool is_decoding_struct(const Frame& frame) { return frame.table != nullptr; }
  static bool requires_object_elements(const Frame& frame) {
    return !is_decoding_struct(frame) && frame.field->objects_only;
  }
  const Field* current_field() const { return frames_.back().field; }

  bool push(const Frame& frame) {
    frames_.push_back(frame);
    return true;
  }

  // Ignores the object or array that has just started.
  bool skip_container() {
    if (skip_depth_ == 0 && !is_decoding_struct(frames_.back()) && current_field()->entry != nullptr)
      current_field()->entry(frames_.back().self, key_, {});
    ++skip_depth_;
    return true;
  }

  bool end() {
    if (skip_depth_ > 0) {
      --skip_depth_;
      return true;
    }
    const Frame top = frames_.back();
    frames_.pop_back();
    if (top.missing != 0)
      return fail("missing required field '" + std::string(top.table->first_required_key(top.missing)) + "'");
    if (!is_decoding_struct(top) && top.field->done) top.field->done(top.self);
    return true;
  }

  bool scalar(const Scalar& value) {
    if (skip_depth_ > 0) return true;
    if (frames_.empty()) return fail("expected an object");
    const Frame& top = frames_.back();
    const Field* field = top.field;
    if (!field) return true;
    if (is_decoding_struct(top)) {
      if (field->scalar && field->kind == Kind::kScalar) field->scalar(top.self, value);
      return true;
    }
    if (field->objects_only && value.kind != Scalar::Kind::kNull) return fail("expected an object, got a scalar");
    if (field->entry) field->entry(top.self, key_, value);
    return true;
  }

  bool fail(std::string what) {
    error_message_ = std::move(what);
    return false;
  }

  const ShapeTable& root_;
  void* out_;
  boost::container::small_vector<Frame, 8> frames_;
  int objects_ = 0;
  int skip_depth_ = 0;  // Nesting depth inside a skipped value.
  std::string key_;     // Key of the current map entry.
  std::string error_message_;
};

// The following functions decode a simdjson document by the same rules as ShapeReader, and return false for input that
// ShapeReader rejects. They recurse only as deep as the ShapeTables are nested, whatever the input.
bool read_members(simdjson::dom::object members, const ShapeTable& shape, void* self);

// Converts a simdjson value to a Scalar. Returns nullopt for an object or array.
std::optional<Scalar> convert_to_scalar(simdjson::dom::element value) {
  using Type = simdjson::dom::element_type;
  switch (value.type()) {
    case Type::INT64:
      return Scalar{.kind = Scalar::Kind::kInteger, .integer = value.get_int64().value_unsafe()};
    case Type::UINT64:
    case Type::DOUBLE:
      return Scalar{.kind = Scalar::Kind::kReal, .real = value.get_double().value_unsafe()};
    case Type::STRING:
      return Scalar{.kind = Scalar::Kind::kText, .text = value.get_string().value_unsafe()};
    case Type::BOOL:
      return Scalar{.kind = Scalar::Kind::kBool, .flag = value.get_bool().value_unsafe()};
    case Type::NULL_VALUE:
      return Scalar{};
    default:
      return std::nullopt;
  }
}

// Decodes a nested object, or one element of a list or map.
bool read_element(std::string_view key, simdjson::dom::element value, const Field& field, void* self) {
  if (value.is_object() && field.inner != nullptr)
    return read_members(value.get_object().value_unsafe(), *field.inner, field.element(self, key));
  if (field.objects_only && !value.is_null()) return false;
  if (field.entry != nullptr) field.entry(self, key, convert_to_scalar(value).value_or(Scalar{}));
  return true;
}

// Decodes an object, list or map whose JSON type matches `field`.
bool read_nested(simdjson::dom::element value, const Field& field, void* self) {
  if (field.kind == Kind::kObject) return read_element({}, value, field, self);
  field.clear(self);
  if (field.kind == Kind::kList) {
    const simdjson::dom::array elements = value.get_array().value_unsafe();
    for (const auto element : elements) {
      if (!read_element({}, element, field, self)) return false;
    }
  } else {
    const simdjson::dom::object entries = value.get_object().value_unsafe();
    for (const auto entry : entries) {
      if (!read_element(entry.key, entry.value, field, self)) return false;
    }
  }
  if (field.done != nullptr) field.done(self);
  return true;
}

bool read_members(simdjson::dom::object members, const ShapeTable& shape, void* self) {
  auto missing = shape.required_bits();
  for (auto member = members.begin(), end = members.end(); member != end; ++member) {
    const Field* field = shape.find(member.key());
    if (field == nullptr) continue;
    const auto value = member.value();
    if (field->kind == Kind::kScalar) {
      if (const auto scalar = convert_to_scalar(value)) field->scalar(self, *scalar);
    } else if (field->kind == Kind::kList ? value.is_array() : value.is_object()) {
      missing &= ~field->bit;
      if (!read_nested(value, *field, self)) return false;
    }
  }
  return missing == 0;
}

}  // namespace

Result<void> read_shape(std::string_view source, std::string_view json, const ShapeTable& shape, void* out) {
  ShapeReader reader(shape, out);
  if (shape.reads_in_place()) return parse_json<SkippingStream>(source, json, reader);
  return parse_json(source, json, reader);
}

bool try_read_shape_fast(std::string_view json, const ShapeTable& shape, void* out) {
  constexpr std::size_t kMaxBytes = std::size_t{1} << 20;
  thread_local simdjson::dom::parser parser(kMaxBytes);
  if (json.empty() || json.front() != '{') return false;
  if (parser.capacity() == 0 && parser.allocate(4096, kMaxJsonDepth) != simdjson::SUCCESS) return false;
  simdjson::dom::element root;
  if (json.size() > kMaxBytes || parser.parse(json.data(), json.size()).get(root) != simdjson::SUCCESS) return false;
  return read_members(root.get_object().value_unsafe(), shape, out);
}

}  // namespace tidemark::formats
