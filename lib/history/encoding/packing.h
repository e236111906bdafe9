#pragma once
// Compact binary encoding of history, used both in memory and in the state file.
//
// A record is a bit mask of the fields that differ from their defaults, followed by those fields as zigzag varints.
// Times and positions are delta-encoded. The poll time has a
// reserved code, so an unchanged topic encodes to the same bytes in every poll and need not be written again.
//
// A type lists up to 128 fields in `template <class Archive> void fields(Archive&)`, which serves both Packer and
// Unpacker. Changing a fields() function changes the state file format; see docs/development/state-format.md.

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/optional_time.h"
#include "model/position.h"

namespace tidemark::history {

// Computes a + sign * b with wraparound, because broker responses may contain any 64-bit value.
inline std::int64_t wrapping_add(std::int64_t a, std::int64_t sign, std::int64_t b) {
  return static_cast<std::int64_t>(static_cast<std::uint64_t>(a) +
                                   static_cast<std::uint64_t>(sign) * static_cast<std::uint64_t>(b));
}

inline std::uint64_t zigzag_encode(std::int64_t value) {
  return (static_cast<std::uint64_t>(value) << 1U) ^ static_cast<std::uint64_t>(value >> 63);
}
inline std::int64_t zigzag_decode(std::uint64_t value) {
  return static_cast<std::int64_t>(value >> 1U) ^ -static_cast<std::int64_t>(value & 1U);
}

// The encoded value of a timestamp that equals the poll time. All other timestamps are encoded as differences.
constexpr std::uint64_t kPollTimeCode = 1;
// Returns the ordinary encoding of the poll time: its difference from the previous timestamp, `last`.
inline std::uint64_t poll_code(TimeMs poll_ms, TimeMs last) { return zigzag_encode(wrapping_add(poll_ms, -1, last)); }
// Makes the poll time encode as the one-byte value kPollTimeCode instead of its normal encoding, `poll_time_code`. The
// two values are swapped, so that no two timestamps share an encoding. Other values are returned unchanged. Decoding
// uses the same function.
inline std::uint64_t swap_poll_code(std::uint64_t code, std::uint64_t poll_time_code) {
  if (code == kPollTimeCode) return poll_time_code;
  return code == poll_time_code ? kPollTimeCode : code;
}

// Marks which fields an encoded record contains: one bit per field, starting at the least significant bit.
__extension__ using Mask = unsigned __int128;
constexpr unsigned kMaskBits = 128;

// Each timestamp is encoded as its difference from the previous one. The first is relative to this date.
constexpr TimeMs kTimeBase = 1767225600000;  // 2026-01-01

// Writes `value` as a varint to the address `at`, and returns the address after it.
template <class Number>
char* put_varint(char* at, Number value) {
  for (; value >= 0x80; value >>= 7U) *at++ = static_cast<char>(value | 0x80U);
  *at++ = static_cast<char>(value);
  return at;
}

// Appends a length-prefixed string, which Unpacker::text() can read.
void put_text(std::string_view text, std::string& out);

// Encodes records. Reuse one instance to avoid allocations. Not thread-safe.
class Packer {
 public:
  // Resets the Packer for a new output. Timestamps equal to `poll_ms`, the time of the poll, are encoded in one byte.
  void start(TimeMs poll_ms);
  // Starts encoding the fields of one object (a record).
  void begin();
  // Appends the fields encoded since begin() to `out`, preceded by a bit mask of which fields are present.
  void end(std::string& out) const;
  // Resets the Packer, encodes the fields of `value` and appends them to `out`.
  template <class Record>
  void first_record(Record& value, std::string& out, TimeMs poll_ms = 0) {
    start(poll_ms);
    begin();
    value.fields(*this);
    end(out);
  }

  // Writes `value` unless it equals the default.
  void number(std::int64_t value, std::int64_t default_value = 0) {
    if (presence(value != default_value)) signed_number(value);
  }
  void number(const std::optional<std::int64_t>& value) {
    if (presence(value.has_value())) signed_number(*value);
  }
  // Writes an unsigned number, unless it is 0.
  void count(std::uint64_t value) {
    if (presence(value != 0)) varint(value);
  }
  // Writes a boolean, which takes only its bit in the record's bit mask.
  void flag(bool value) { presence(value); }
  template <class Enum>
  void enumeration(Enum value, Enum /*last*/) {
    count(static_cast<std::uint64_t>(value));
  }
  // Writes the difference between `value` and `other`, unless it is zero.
  void number_relative_to(std::int64_t value, std::int64_t other) {
    if (presence(value != other)) signed_number(wrapping_add(value, -1, other));
  }
  // Writes an optional value as its difference from `other`.
  void number_relative_to(const std::optional<std::int64_t>& value, std::int64_t other) {
    if (presence(value.has_value())) next_delta(*value, other);
  }
  // Writes a timestamp, unless it is 0 or unknown.
  void time(TimeMs value) {
    if (presence(value != 0)) next_time(value);
  }
  void time(OptionalTime value) {
    if (presence(value.has_value())) next_time(*value);
  }
  void position(const std::optional<model::Position>& value) {
    if (presence(value.has_value())) next_position(*value);
  }
  // Writes `value` unless it is empty, omitting the prefix that it shares with the string of the previous call. That
  // string must still be alive.
  void prefix_compressed_text(const std::string& value);
  // Makes the encoding of all later timestamps independent of the earlier ones.
  void reset_time_base() {
    presence(true);
    last_time_ = kTimeBase;
  }
  // Writes an optional nested object using its fields() function.
  template <class Part>
  void part(std::optional<Part>& value) {
    if (presence(value.has_value())) value->fields(*this);
  }

  // Encodes a vector or static_vector. `visit(packer, item, previous_item)` writes each item, so it can use deltas.
  template <class Items, class Visitor>
  void list(Items& items, Visitor visit) {
    if (!presence(!items.empty())) return;
    varint(items.size());
    typename Items::value_type before{};
    for (auto& item : items) {
      reserve();
      visit(*this, item, before);
      before = item;
    }
  }

  // The next_* functions always write their value, whereas the functions above omit a default value and note that in
  // the record's bit mask. Use next_* for list items, because the mask has only 128 bits.
  void next_time(TimeMs value) {
    varint(swap_poll_code(zigzag_encode(wrapping_add(value, -1, last_time_)), poll_code(poll_ms_, last_time_)));
    if (value != poll_ms_) last_time_ = value;
  }
  void next_delta(std::int64_t value, std::int64_t other) { signed_number(wrapping_add(value, -1, other)); }
  void next_delta(Duration value, Duration other) { next_delta(value.count(), other.count()); }
  void next_text(std::string_view text);
  template <class Enum>
  void next_enum(Enum value, Enum /*last*/) {
    varint(static_cast<std::uint64_t>(value));
  }

  // Records whether the next field is encoded or omitted, so that Unpacker knows whether to read it. Returns `present`.
  bool presence(bool present) {
    present_fields_ |= static_cast<Mask>(present) << next_field_bit_++;
    return present;
  }

 private:
  // Writes a varint without a bounds check, because begin() and list() reserve enough buffer space.
  void varint(std::uint64_t value) { next_byte_ = put_varint(next_byte_, value); }
  void reserve(std::size_t more = 0);
  void signed_number(std::int64_t value) { varint(zigzag_encode(value)); }
  void next_position(const model::Position& value);

  Mask present_fields_ = 0;
  unsigned next_field_bit_ = 0;
  TimeMs poll_ms_ = 0;
  TimeMs last_time_ = 0;  // the next timestamp is encoded as its difference from this one
  model::Position last_position_;
  std::string_view last_text_;
  std::vector<char> body_;
  char* next_byte_ = nullptr;  // write position in body_
};

// Decodes records into default-initialized objects. Mirrors Packer and must not outlive its input.
class Unpacker {
 public:
  explicit Unpacker(std::string_view bytes) : next_byte_(bytes.data()), end_(bytes.data() + bytes.size()) {}

  // Prepares for decoding; call it once, first. `poll_ms` must be the value given to Packer::start(). `shift` is added
  // to all decoded timestamps.
  void start(TimeMs poll_ms, Duration shift = Duration{0});
  // Starts decoding the fields of one object (a record).
  void begin();
  // Reads a record written by Packer::first_record(). Returns false if it is malformed.
  template <class Record>
  bool first_record(Record& value, TimeMs poll_ms = 0, Duration shift = Duration{0}) {
    start(poll_ms, shift);
    begin();
    value.fields(*this);
    return !failed_;
  }
  // Reads one byte. Returns 0 at the end of the input.
  char byte() { return next_byte_ != end_ ? *next_byte_++ : '\0'; }
  // Reads a length-prefixed string.
  std::string_view text();
  // Consumes and returns the remaining bytes.
  std::string_view rest();
  // True if the input was malformed. Reads after a failure return default values.
  bool failed() const { return failed_; }
  bool at_end() const { return next_byte_ == end_; }

  // Each of the following functions reads one field that the Packer function of the same name wrote.
  void number(std::int64_t& value, std::int64_t default_value = 0) {
    value = presence() ? signed_number() : default_value;
  }
  void number(std::optional<std::int64_t>& value) {
    if (presence()) value = signed_number();
  }
  void count(std::uint64_t& value) { value = presence() ? varint() : 0; }
  void flag(bool& value) { value = presence(); }
  template <class Enum>
  void enumeration(Enum& value, Enum last) {
    if (presence()) return next_enum(value, last);
    value = Enum{};
  }
  // Reads a value that was stored as its difference from `other`.
  void number_relative_to(std::int64_t& value, std::int64_t other) {
    value = presence() ? wrapping_add(other, 1, signed_number()) : other;
  }
  // Reads an optional value that was stored as its difference from `other`.
  void number_relative_to(std::optional<std::int64_t>& value, std::int64_t other) {
    if (presence()) next_delta(value.emplace(), other);
  }
  void time(TimeMs& value) {
    if (presence()) next_time(value);
  }
  void time(std::optional<TimeMs>& value) {
    if (presence()) next_time(value.emplace());
  }
  void time(OptionalTime& value) {
    if (!presence()) return;
    TimeMs at = 0;
    next_time(at);
    value = at;
  }
  void position(std::optional<model::Position>& value) {
    if (presence()) value = next_position();
  }
  // Reads a string that was stored without the prefix that it shares with the previous string.
  void prefix_compressed_text(std::string& value);
  void reset_time_base() {
    if (presence()) last_time_ = kTimeBase;
  }
  // Reads an optional nested object using its fields() function.
  template <class Part>
  void part(std::optional<Part>& value) {
    if (!presence()) return;
    Part part{};
    part.fields(*this);
    value = std::move(part);
  }

  template <class Items, class Visitor>
  void list(Items& items, Visitor visit) {
    items.clear();
    if (!presence()) return;
    const auto count = varint();
    if (count > items.max_size() || count > static_cast<std::size_t>(end_ - next_byte_)) return fail();
    typename Items::value_type before{};
    for (std::size_t i = 0; i < count; ++i) {
      visit(*this, items.emplace_back(), before);
      before = items.back();
    }
  }

  void next_time(TimeMs& value) {
    value = wrapping_add(last_time_, 1, zigzag_decode(swap_poll_code(varint(), poll_code(poll_ms_, last_time_))));
    if (value != poll_ms_) last_time_ = value;
    if (value != 0) value = wrapping_add(value, 1, shift_.count());
  }
  void next_delta(std::int64_t& value, std::int64_t other) { value = wrapping_add(other, 1, signed_number()); }
  void next_delta(Duration& value, Duration other) {
    value = Duration{wrapping_add(other.count(), 1, signed_number())};
  }
  void next_text(std::string& value) { value = text(); }
  template <class Enum>
  void next_enum(Enum& value, Enum last) {
    const auto number = varint();
    if (number > static_cast<std::uint64_t>(last)) return fail();
    value = static_cast<Enum>(number);
  }
  // Returns whether the record contains the next field. The parameter is ignored; it lets one fields() function work
  // with both Packer and Unpacker.
  bool presence(bool = false) { return ((present_fields_ >> next_field_bit_++) & 1U) != 0; }

 private:
  // Marks the input as malformed; see failed().
  void fail();
  std::uint64_t varint() {
    if (next_byte_ != end_ && static_cast<unsigned char>(*next_byte_) < 0x80)
      return static_cast<unsigned char>(*next_byte_++);
    return read_varint<std::uint64_t>(64);
  }
  template <class Number>
  Number read_varint(unsigned bits) {
    Number value = 0;
    for (unsigned shift = 0; next_byte_ != end_ && shift < bits; shift += 7) {
      const auto octet = static_cast<unsigned char>(*next_byte_++);
      value |= static_cast<Number>(octet & 0x7FU) << shift;
      if (octet < 0x80) return value;
    }
    fail();
    return 0;
  }
  std::int64_t signed_number() { return zigzag_decode(varint()); }
  model::Position next_position();

  const char* next_byte_;
  const char* end_;
  Mask present_fields_ = 0;
  unsigned next_field_bit_ = 0;
  TimeMs poll_ms_ = 0;
  TimeMs last_time_ = 0;
  Duration shift_{0};
  model::Position last_position_;
  std::string_view last_text_;
  bool failed_ = false;
};

}  // namespace tidemark::history
