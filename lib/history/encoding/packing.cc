#include "history/encoding/packing.h"

#include <algorithm>
#include <stdexcept>

namespace tidemark::history {
namespace {

constexpr std::size_t kMaxVarintBytes = 10;  // maximum size of a 64-bit varint
constexpr std::size_t kMaxMaskBytes = 19;
// Bytes to reserve so that all fields of an object, plus one list item, can be encoded without bounds checks.
constexpr std::size_t kReservedBytesPerRecord = (kMaskBits + 3 * 8) * kMaxVarintBytes;

}  // namespace

void put_text(std::string_view text, std::string& out) {
  char length[kMaxVarintBytes];
  const auto* end = put_varint(length, std::uint64_t{text.size()});
  out.append(length, static_cast<std::size_t>(end - length));
  out.append(text);
}

void Packer::start(TimeMs poll_ms) {
  poll_ms_ = poll_ms;
  last_time_ = kTimeBase;
  last_text_ = {};
}

void Packer::begin() {
  present_fields_ = 0;
  next_field_bit_ = 0;
  next_byte_ = body_.data();
  reserve();
  last_position_ = {};
}

void Packer::end(std::string& out) const {
  if (next_field_bit_ > kMaskBits) throw std::logic_error("a packed record cannot have more than 128 fields");
  char mask[kMaxMaskBytes];
  const auto* mask_end = put_varint(mask, present_fields_);
  out.append(mask, static_cast<std::size_t>(mask_end - mask));
  out.append(body_.data(), static_cast<std::size_t>(next_byte_ - body_.data()));
}

void Packer::reserve(std::size_t more) {
  const auto used = static_cast<std::size_t>(next_byte_ - body_.data());
  if (body_.size() - used >= kReservedBytesPerRecord + more) return;
  body_.resize(2 * (used + kReservedBytesPerRecord + more));
  next_byte_ = body_.data() + used;
}

void Packer::next_text(std::string_view text) {
  reserve(text.size());
  varint(text.size());
  next_byte_ = std::copy(text.begin(), text.end(), next_byte_);
  reserve();
}

void Packer::prefix_compressed_text(const std::string& value) {
  if (!presence(!value.empty())) return;
  const auto shared = static_cast<std::size_t>(std::ranges::mismatch(value, last_text_).in1 - value.begin());
  varint(shared);
  last_text_ = value;
  next_text(last_text_.substr(shared));
}

void Packer::next_position(const model::Position& value) {
  signed_number(wrapping_add(value.ledger_id, -1, last_position_.ledger_id));
  signed_number(wrapping_add(value.entry_id, -1, last_position_.entry_id));
  last_position_ = value;
}

void Unpacker::start(TimeMs poll_ms, Duration shift) {
  poll_ms_ = poll_ms;
  last_time_ = kTimeBase;
  shift_ = shift;
}

void Unpacker::begin() {
  present_fields_ = read_varint<Mask>(kMaskBits);
  next_field_bit_ = 0;
  last_position_ = {};
}

std::string_view Unpacker::text() {
  const auto size = varint();
  if (size > static_cast<std::size_t>(end_ - next_byte_)) {
    fail();
    return {};
  }
  const std::string_view text(next_byte_, size);
  next_byte_ += size;
  return text;
}

void Unpacker::prefix_compressed_text(std::string& value) {
  if (!presence()) return;
  const auto shared = varint();
  if (shared > last_text_.size()) return fail();
  const auto suffix = text();
  value.reserve(shared + suffix.size());
  last_text_ = value.assign(last_text_.substr(0, shared)).append(suffix);
}

std::string_view Unpacker::rest() {
  const std::string_view left(next_byte_, static_cast<std::size_t>(end_ - next_byte_));
  next_byte_ = end_;
  return left;
}

void Unpacker::fail() {
  failed_ = true;
  next_byte_ = end_;
  present_fields_ = 0;
}

model::Position Unpacker::next_position() {
  last_position_.ledger_id = wrapping_add(last_position_.ledger_id, 1, signed_number());
  last_position_.entry_id = wrapping_add(last_position_.entry_id, 1, signed_number());
  return last_position_;
}

}  // namespace tidemark::history
