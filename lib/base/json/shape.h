#pragma once
// Table-driven JSON decoding. A Shape<T> maps JSON members to the fields of T, and read_shape() fills a T without
// building a DOM. Unknown members and values of the wrong type are ignored. For duplicate members the last one wins.
//
//   Shape<Consumer> shape;
//   shape.value<&Consumer::name>("consumerName").value<&Consumer::permits>("availablePermits");
//
// Build each Shape<T> once, as a function-local static. It can then be used from any thread.

#include <algorithm>
#include <array>
#include <cstdint>
#include <map>
#include <numeric>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/result.h"
#include "base/time.h"

namespace tidemark::formats {

// A JSON value other than an object or array. Each getter returns nullopt if the value has a different type.
struct Scalar {
  enum class Kind : std::uint8_t { kNull, kBool, kInteger, kReal, kText };

  Kind kind = Kind::kNull;
  bool flag = false;
  std::int64_t integer = 0;
  double real = 0;
  std::string_view text = {};

  std::optional<bool> as_bool() const { return kind == Kind::kBool ? std::optional(flag) : std::nullopt; }
  std::optional<std::string_view> as_text() const { return kind == Kind::kText ? std::optional(text) : std::nullopt; }
  // as_integer() clamps JSON numbers to +/-kMaxInteger, so that adding a few of them cannot overflow.
  static constexpr std::int64_t kMaxInteger = std::int64_t{1} << 53;
  // Returns the JSON number without its fraction, because some brokers write counts as 5.0. Returns nullopt for other
  // types and outside the int64 range.
  std::optional<std::int64_t> as_integer() const;
  // Returns the JSON number as a double, or nullopt if the value is not a finite number.
  std::optional<double> as_real() const;
};

// A table that maps JSON member names to the callbacks that store their values in a struct.
class ShapeTable {
 public:
  enum class Kind : std::uint8_t { kScalar, kObject, kList, kMap };

  // Describes how to decode one JSON member into the struct `self`. Only the callbacks needed for `kind` are set.
  struct Field {
    std::string_view key;
    Kind kind = Kind::kScalar;
    // Stores a JSON number, string or bool in the struct `self`.
    void (*scalar)(void* self, const Scalar& value) = nullptr;
    // Adds one scalar element of a JSON array or object to a container in the struct `self`. Any other element is
    // passed as null.
    void (*entry)(void* self, std::string_view key, const Scalar& value) = nullptr;
    // Empties the container in the struct `self` before a JSON list or map is decoded into it.
    void (*clear)(void* self) = nullptr;
    // Returns the struct into which the next nested JSON object is decoded.
    void* (*element)(void* self, std::string_view key) = nullptr;
    // Called after the last element of a JSON list or map.
    void (*done)(void* self) = nullptr;
    // Describes how to decode nested JSON objects. Must outlive the ShapeTable that holds this field.
    const ShapeTable* inner = nullptr;
    // If true, a map value that is neither a JSON object nor null is an error instead of being ignored.
    bool objects_only = false;
    bool in_place = false;  // If true, JSON strings are passed as views into the input to avoid a copy.
    std::uint64_t bit = 0;  // This field's bit in required_bits(), or 0 if it is optional.
    bool (*decodes_entry)(std::string_view key) = nullptr;  // Selects the entries of a map of strings.
    // If true, copy_decoded_members() omits the member, or writes stand_in(text) for it if that is set.
    bool is_confidential = false;
    std::string_view (*stand_in)(std::string_view text) = nullptr;
  };

  const Field* find(std::string_view key) const {
    if ((key_lengths_ & length_bit(key)) == 0) return nullptr;
    for (std::size_t slot = hash_to_slot(key); slots_[slot] != 0; slot = (slot + 1) % kSlots) {
      const auto& field = fields_[slots_[slot] - 1U];
      if (field.key == key) return &field;
    }
    return nullptr;
  }

  // Returns true if any field, including those of nested objects, reads its JSON string without copying it.
  bool reads_in_place() const { return reads_in_place_; }

  // Returns a mask with one bit for each JSON member that must be present.
  std::uint64_t required_bits() const { return required_bits_; }
  // Returns the JSON key of the first required member whose bit is set in `bits`.
  std::string_view first_required_key(std::uint64_t bits) const;

 protected:
  // Adds a field, whose key must be a non-empty string literal. Throws std::logic_error beyond kSlots / 2 fields.
  void add(const Field& field);
  // Marks the most recently added field as required.
  void require_last();
  Field& last_field() { return fields_.back(); }

 private:
  static constexpr std::size_t kSlots = 128;
  // Returns the bit of key_lengths_ that stands for the length of `key`.
  static std::uint64_t length_bit(std::string_view key) {
    return std::uint64_t{1} << std::min<std::size_t>(key.size(), 63);
  }
  static std::size_t hash_to_slot(std::string_view key) {
    const auto byte = [](char c) { return static_cast<std::size_t>(static_cast<unsigned char>(c)); };
    return (key.size() * 7 + byte(key.front()) + byte(key.back()) * 3 + byte(key[key.size() / 2]) * 5) % kSlots;
  }

  bool reads_in_place_ = false;
  std::uint64_t required_bits_ = 0;
  // Bit N is set if a field's key has length N, so that find() rejects most unknown keys by their length alone.
  std::uint64_t key_lengths_ = 0;
  std::vector<Field> fields_;
  // A hash table for finding a field by its JSON key. A slot holds the field's index plus 1, or 0 if it is free.
  std::array<std::uint8_t, kSlots> slots_{};
};

namespace shape_detail {

// Each overload stores `value` in `to`, or returns false if the types do not match.
bool assign(std::int64_t& to, const Scalar& value);
bool assign(int& to, const Scalar& value);
bool assign(double& to, const Scalar& value);
bool assign(bool& to, const Scalar& value);
bool assign(std::string& to, const Scalar& value);
// Expects milliseconds since the Unix epoch; see from_reported_ms().
bool assign(OptionalTime& to, const Scalar& value);
template <class V>
bool assign(std::optional<V>& to, const Scalar& value) {
  V got{};
  if (!assign(got, value)) return false;
  to = std::move(got);
  return true;
}

// Removes duplicates from `list`. Of the elements with the same `name`, only the last is kept.
template <class C, class Name>
void remove_duplicates(std::vector<C>& list, Name name) {
  // Fast path for a short list without duplicates: compare all pairs, which needs no allocation.
  bool unique = list.size() <= 8;
  for (std::size_t i = 1; unique && i < list.size(); ++i) {
    for (std::size_t j = 0; unique && j < i; ++j) unique = list[i].*name != list[j].*name;
  }
  if (unique) return;
  std::vector<std::size_t> order(list.size());
  std::iota(order.begin(), order.end(), std::size_t{0});
  std::ranges::stable_sort(order, {}, [&](std::size_t i) -> const auto& { return list[i].*name; });
  std::vector<bool> repeated(list.size());
  for (std::size_t i = 1; i < order.size(); ++i)
    repeated[order[i - 1]] = list[order[i - 1]].*name == list[order[i]].*name;
  if (std::ranges::count(repeated, true) == 0) return;
  std::vector<C> kept;
  for (std::size_t i = 0; i < list.size(); ++i) {
    if (!repeated[i]) kept.push_back(std::move(list[i]));
  }
  list = std::move(kept);
}

}  // namespace shape_detail

template <class T>
class Shape : public ShapeTable {
 public:
  // Decodes a number, string or bool into `Member`, which may be a std::optional.
  template <auto Member>
  Shape& value(std::string_view key) {
    return set<[](T& self, const Scalar& scalar) { shape_detail::assign(self.*Member, scalar); }>(key);
  }

  // Like value(), for the field `Member` of the struct that is T's field `Group`.
  template <auto Group, auto Member>
  Shape& value_in(std::string_view key) {
    add({.key = key, .scalar = [](void* self, const Scalar& scalar) {
           auto& group = as_target(self).*Group;
           shape_detail::assign(group.*Member, scalar);
         }});
    return *this;
  }

  // Passes a scalar member to Setter(T&, const Scalar&). `in_place` avoids copying a string, for values that can be
  // megabytes long.
  template <auto Setter>
  Shape& set(std::string_view key, bool in_place = false) {
    add({.key = key,
         .scalar = [](void* self, const Scalar& scalar) { Setter(as_target(self), scalar); },
         .in_place = in_place});
    return *this;
  }

  // Marks the last added object, list or map as required. If it is missing, decoding fails instead of treating it as
  // empty.
  Shape& required() {
    require_last();
    return *this;
  }

  // Marks the last added member as one that is decoded, but never copied; see copy_decoded_members(). For a string,
  // `stand_in` may return a harmless constant that decodes like it.
  Shape& confidential(std::string_view (*stand_in)(std::string_view text) = nullptr) {
    last_field().is_confidential = true;
    last_field().stand_in = stand_in;
    return *this;
  }

  // Decodes a nested object into `Member`, which may be a std::optional.
  template <auto Member, class C>
  Shape& object(std::string_view key, const Shape<C>& inner) {
    add({.key = key,
         .kind = Kind::kObject,
         .element = [](void* self, std::string_view) -> void* {
           return reset_and_get_address(as_target(self).*Member);
         },
         .inner = &inner});
    return *this;
  }

  // Flattens the nested JSON object `key`: its members are decoded into fields of T instead of a nested struct.
  Shape& flattened_object(std::string_view key, const Shape<T>& inner) {
    add({.key = key,
         .kind = Kind::kObject,
         .element = [](void* self, std::string_view) { return self; },
         .inner = &inner});
    return *this;
  }

  // Decodes an array of objects into a std::vector<C>.
  template <auto Member, class C>
  Shape& list(std::string_view key, const Shape<C>& inner) {
    add({.key = key,
         .kind = Kind::kList,
         .clear = [](void* self) { (as_target(self).*Member).clear(); },
         .element = [](void* self, std::string_view) -> void* { return &(as_target(self).*Member).emplace_back(); },
         .inner = &inner});
    return *this;
  }

  // Decodes the JSON array `key` without storing its elements. Each element is decoded with `inner` directly into the
  // enclosing T, for example to sum a field. The member `Count` receives the number of objects.
  template <auto Count>
  Shape& for_each(std::string_view key, const Shape<T>& inner) {
    add({.key = key,
         .kind = Kind::kList,
         .clear = [](void* self) { as_target(self).*Count = 0; },
         .element = [](void* self, std::string_view) { return ++unwrap_if_optional(as_target(self).*Count), self; },
         .inner = &inner});
    return *this;
  }

  // Decodes a JSON object such as {"sub-a": {...}, "sub-b": {...}} into the std::vector<C> `Member`, and stores each
  // key in the element's field `Name`. With `objects_only`, a value other than an object or null is an error.
  template <auto Member, auto Name, class C>
  Shape& map_as_list(std::string_view key, const Shape<C>& inner, bool objects_only = false) {
    add({.key = key,
         .kind = Kind::kMap,
         .clear = [](void* self) { (as_target(self).*Member).clear(); },
         .element = [](void* self, std::string_view name) -> void* {
           auto& element = (as_target(self).*Member).emplace_back();
           element.*Name = name;
           return &element;
         },
         .done = [](void* self) { shape_detail::remove_duplicates(as_target(self).*Member, Name); },
         .inner = &inner,
         .objects_only = objects_only});
    return *this;
  }

  // Decodes an array of strings into a std::vector<std::string>.
  template <auto Member>
  Shape& string_array(std::string_view key) {
    add({.key = key,
         .kind = Kind::kList,
         .entry =
             [](void* self, std::string_view, const Scalar& scalar) {
               if (const auto text = scalar.as_text()) (as_target(self).*Member).emplace_back(*text);
             },
         .clear = [](void* self) { (as_target(self).*Member).clear(); }});
    return *this;
  }

  // Decodes an object with string values into a std::map<std::string, std::string>. Only the entries whose keys are in
  // `Keys`, a std::array<std::string_view>, are stored.
  template <auto Member, const auto& Keys>
  Shape& string_map(std::string_view key) {
    add({.key = key,
         .kind = Kind::kMap,
         .entry =
             [](void* self, std::string_view name, const Scalar& scalar) {
               if (std::ranges::count(Keys, name) > 0) store_entry<Member>(self, name, scalar);
             },
         .clear = [](void* self) { (as_target(self).*Member).clear(); },
         .decodes_entry = [](std::string_view name) { return std::ranges::count(Keys, name) > 0; }});
    return *this;
  }

  // Like string_map(), for the entries whose key `IsWanted` accepts. Such an entry is never lost: a value that is not a
  // string becomes an empty string.
  template <auto Member, bool (*IsWanted)(std::string_view)>
  Shape& filtered_string_map(std::string_view key) {
    add({.key = key,
         .kind = Kind::kMap,
         .entry =
             [](void* self, std::string_view name, const Scalar& scalar) {
               if (IsWanted(name)) (as_target(self).*Member)[std::string(name)] = scalar.as_text().value_or("");
             },
         .clear = [](void* self) { (as_target(self).*Member).clear(); },
         .decodes_entry = IsWanted});
    return *this;
  }

  // Like string_map(), but stores every entry. Nothing is known about their content, so the member is confidential.
  template <auto Member>
  Shape& whole_string_map(std::string_view key) {
    add({.key = key, .kind = Kind::kMap, .entry = store_entry<Member>, .clear = [](void* self) {
           (as_target(self).*Member).clear();
         }});
    return confidential();
  }

 private:
  static T& as_target(void* self) { return *static_cast<T*>(self); }
  template <auto Member>
  static void store_entry(void* self, std::string_view name, const Scalar& scalar) {
    if (const auto text = scalar.as_text()) (as_target(self).*Member)[std::string(name)] = *text;
  }
  template <class C>
  static C& unwrap_if_optional(C& member) {
    return member;
  }
  template <class C>
  static C& unwrap_if_optional(std::optional<C>& member) {
    return *member;  // The optional is never empty: it was set when the JSON array began.
  }
  template <class C>
  static void* reset_and_get_address(C& member) {
    return &(member = C{});
  }
  template <class C>
  static void* reset_and_get_address(std::optional<C>& member) {
    return &member.emplace();
  }
};

Result<void> read_shape(std::string_view source, std::string_view json, const ShapeTable& shape, void* out);

// Decodes a JSON object into `out`. Returns kMalformed or kTruncated, in which case `out` may be partly filled.
template <class T>
Result<void> read_shape(std::string_view source, std::string_view json, const Shape<T>& shape, T& out) {
  return read_shape(source, json, static_cast<const ShapeTable&>(shape), static_cast<void*>(&out));
}

bool try_read_shape_fast(std::string_view json, const ShapeTable& shape, void* out);

// Decodes like read_shape(), but with simdjson, which is several times as fast and stricter. Returns false for invalid
// JSON, NaN, invalid UTF-8 and input above 1 MiB. `out` may then be partly filled; call read_shape() with a new T to
// get the value or an error message. Each thread keeps parser buffers of about 15 times its largest input.
template <class T>
bool try_read_shape_fast(std::string_view json, const Shape<T>& shape, T& out) {
  return try_read_shape_fast(json, static_cast<const ShapeTable&>(shape), static_cast<void*>(&out));
}

}  // namespace tidemark::formats
