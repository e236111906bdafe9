#pragma once
// A compact encoding of plain structs, for data that stays in this process. Struct members are found by reflection, so
// a new member needs no code here. The format changes with the structs; the state file uses history/state instead.
//
// A struct is a bit mask of its non-empty members, followed by those members. Integers are zigzag varints. Members can
// be numbers, enums, strings, optionals, standard containers and other structs without constructors or base classes.

#include <algorithm>
#include <boost/pfr/core.hpp>
#include <cmath>
#include <concepts>
#include <cstdint>
#include <cstring>
#include <ranges>
#include <string_view>
#include <tuple>
#include <type_traits>
#include <utility>
#include <vector>

namespace tidemark::model {

// To encode a type that ByteWriter does not support, specialize this template with the static functions
// write(ByteWriter&, const T&) and read(ByteReader&, T&).
template <class T>
struct CustomCodec {};

namespace codec {

// A type for which CustomCodec is specialized.
template <class T>
concept HasCustomCodec = requires { &CustomCodec<T>::write; };
template <class T>
concept Integer = std::integral<T> || std::is_enum_v<T>;
template <class T>
concept Text = std::convertible_to<const T&, std::string_view>;
template <class T>
concept Optional = requires(T value) { value.has_value(); };
template <class T>
concept Tuple = requires { std::tuple_size<T>::value; };

// Returns a tuple of references to the members of a struct, array or pair.
template <class T>
auto tie_members(T& value) {
  if constexpr (Tuple<std::remove_const_t<T>>) {
    return std::apply([](auto&... members) { return std::tie(members...); }, value);
  } else {
    return boost::pfr::structure_tie(value);
  }
}

}  // namespace codec

// Appends values to a buffer. Reuse one instance to avoid allocations. Not thread-safe.
class ByteWriter {
 public:
  ByteWriter() = default;
  ByteWriter(const ByteWriter&) = delete;
  ByteWriter& operator=(const ByteWriter&) = delete;

  void clear() { size_ = 0; }
  void shorten_to(std::size_t size) { size_ = size; }
  // Returns the encoded output. The view is valid until the next write.
  std::string_view bytes() const { return {buffer_.data(), size_}; }

  template <class T>
  void write(const T& value) {
    if constexpr (codec::HasCustomCodec<T>) {
      CustomCodec<T>::write(*this, value);
    } else if constexpr (codec::Integer<T>) {
      write_integer(static_cast<std::int64_t>(value));
    } else if constexpr (std::floating_point<T>) {
      write_real(value);
    } else if constexpr (codec::Text<T>) {
      const std::string_view text = value;
      write(text.size());
      std::ranges::copy(text, extend(text.size()));
    } else if constexpr (std::ranges::range<T> && !codec::Tuple<T>) {
      write(value.size());
      for (const auto& item : value) write(item);
    } else {
      std::apply([this](const auto&... members) { this->write_members(members...); }, codec::tie_members(value));
    }
  }

  // Appends `count` bytes to the output, and returns their address for the caller to fill.
  char* extend(std::size_t count) {
    size_ += count;
    if (size_ > buffer_.size()) [[unlikely]]
      grow();
    return buffer_.data() + size_ - count;
  }

 private:
  // Inlining this rare step would make every write save and restore registers for it.
  [[gnu::noinline]] void grow() { buffer_.resize(2 * size_); }

  void write_integer(std::int64_t value) {
    constexpr std::size_t kMaxBytes = 10;
    auto bits = (static_cast<std::uint64_t>(value) << 1U) ^ static_cast<std::uint64_t>(value >> 63);
    const std::size_t start = size_;
    char* const out = extend(kMaxBytes);
    std::size_t length = 0;
    for (; bits >= 0x80; bits >>= 7U) out[length++] = static_cast<char>(bits | 0x80U);
    out[length++] = static_cast<char>(bits);
    size_ = start + length;
  }

  // The rates in broker stats have three decimals, and take about three bytes. Other values take nine.
  void write_real(double value) {
    constexpr double kMaxShortValue = 1e9;
    const std::int64_t thousandths = value > 0 && value < kMaxShortValue ? std::llrint(value * 1000) : 0;
    const bool is_short = thousandths != 0 && static_cast<double>(thousandths) / 1000 == value;
    write_integer(is_short ? thousandths : 0);
    if (!is_short) std::memcpy(extend(sizeof value), &value, sizeof value);
  }

  template <class... Members>
  void write_members(const Members&... members) {
    static_assert(sizeof...(members) <= 64);
    constexpr auto kMaskBytes = (sizeof...(members) + 7) / 8;
    const auto start = size_;
    extend(kMaskBytes);
    std::uint64_t mask = 0;
    unsigned bit = 0;
    ((mask |= std::uint64_t{write_member(members)} << bit++), ...);
    for (std::size_t i = 0; i < kMaskBytes; ++i) buffer_[start + i] = static_cast<char>(mask >> (8 * i));
  }

  // Writes one member of a struct. Returns false, and writes nothing, if the member is zero or empty.
  template <class T>
  bool write_member(const T& member) {
    if constexpr (std::same_as<T, bool>) {
      return member;
    } else if constexpr (codec::Optional<T>) {
      if (member) write(*member);
      return member.has_value();
    } else {
      if constexpr (std::is_scalar_v<T>) {
        if (member == T{}) return false;
      } else if constexpr (requires(T container) { container.clear(); }) {
        if (member.empty()) return false;
      }
      write(member);
      return true;
    }
  }

  std::vector<char> buffer_;
  std::size_t size_ = 0;
};

// Reads the values that a ByteWriter wrote, in the same order. The input is not validated.
class ByteReader {
 public:
  explicit ByteReader(std::string_view bytes) : next_byte_(bytes.data()) {}

  // Reads the next value into `value`, reusing its allocations. A std::string_view that is read points into the input.
  template <class T>
  void read(T& value) {
    if constexpr (codec::HasCustomCodec<T>) {
      CustomCodec<T>::read(*this, value);
    } else if constexpr (codec::Integer<T>) {
      value = static_cast<T>(read_integer());
    } else if constexpr (std::floating_point<T>) {
      value = static_cast<T>(read_real());
    } else if constexpr (codec::Text<T>) {
      const auto size = read<std::size_t>();
      value = std::string_view(consume(size), size);
    } else if constexpr (requires { typename T::mapped_type; }) {
      value.clear();
      for (auto left = read<std::size_t>(); left > 0; --left)
        value.insert(read<std::pair<typename T::key_type, typename T::mapped_type>>());
    } else if constexpr (requires { typename T::key_type; }) {
      value.clear();
      for (auto left = read<std::size_t>(); left > 0; --left) value.insert(read<typename T::key_type>());
    } else if constexpr (std::ranges::range<T> && !codec::Tuple<T>) {
      value.resize(read<std::size_t>());
      for (auto& item : value) read(item);
    } else {
      std::apply([this](auto&... members) { this->read_members(members...); }, codec::tie_members(value));
    }
  }

  template <class T>
  T read() {
    T value{};
    read(value);
    return value;
  }

 private:
  const char* consume(std::size_t count) { return std::exchange(next_byte_, next_byte_ + count); }
  std::uint64_t read_byte() { return static_cast<unsigned char>(*next_byte_++); }

  std::int64_t read_integer() {
    std::uint64_t bits = 0;
    for (unsigned shift = 0;; shift += 7) {
      const auto byte = read_byte();
      bits |= (byte & 0x7FU) << shift;
      if (byte < 0x80) return static_cast<std::int64_t>(bits >> 1U) ^ -static_cast<std::int64_t>(bits & 1U);
    }
  }

  double read_real() {
    if (const std::int64_t thousandths = read_integer(); thousandths != 0)
      return static_cast<double>(thousandths) / 1000;
    double value = 0;
    std::memcpy(&value, consume(sizeof value), sizeof value);
    return value;
  }

  template <class... Members>
  void read_members(Members&... members) {
    std::uint64_t mask = 0;
    for (unsigned bit = 0; bit < sizeof...(members); bit += 8) mask |= read_byte() << bit;
    ((read_member(members, (mask & 1U) != 0), mask >>= 1U), ...);
  }

  template <class T>
  void read_member(T& member, bool present) {
    if constexpr (std::same_as<T, bool>) {
      member = present;
    } else if constexpr (codec::Optional<T>) {
      member = present ? T(read<std::remove_cvref_t<decltype(*member)>>()) : T();
    } else if (present) {
      read(member);
    } else if constexpr (requires { member.clear(); }) {
      member.clear();
    } else {
      member = T{};
    }
  }

  const char* next_byte_;
};

}  // namespace tidemark::model
