#pragma once

#include <concepts>
#include <cstddef>

#include "model/compact/byte_codec.h"
#include "model/compact/shared_bytes.h"

namespace tidemark::model {

// An optional T that is stored in encoded form, typically in a quarter of the memory. It takes 8 bytes when empty. An
// empty container is stored as no value.
template <class T>
class Packed {
 public:
  Packed& operator=(const T& value) {
    assign(value);
    return *this;
  }

  // Stores `value`. Returns false, without allocating, if it equals the stored value.
  bool assign(const T& value) {
    if constexpr (requires { value.empty(); }) {
      if (value.empty()) return static_cast<bool>(std::exchange(bytes_, {}));
    }
    thread_local ByteWriter writer;
    writer.clear();
    writer.write(value);
    if (writer.bytes() == bytes_.view()) return false;
    bytes_.assign(writer.bytes());
    return true;
  }
  void reset() { bytes_ = {}; }

  explicit operator bool() const { return static_cast<bool>(bytes_); }

  std::size_t packed_bytes() const { return bytes_.view().size(); }

  // Returns a copy of the value, or a default-constructed T if there is none.
  T unpack() const { return bytes_ ? ByteReader(bytes_.view()).read<T>() : T{}; }

  // Decodes into `buffer`, reusing its allocations. Returns its address, or nullptr if there is no value.
  const T* unpack(T& buffer) const {
    if (!bytes_) return nullptr;
    ByteReader(bytes_.view()).read(buffer);
    return &buffer;
  }

  // Calls `change` with a mutable copy of the value and stores the result. Does nothing if there is no value.
  template <class Change>
  void modify(Change change) {
    if (!bytes_) return;
    auto value = unpack();
    change(value);
    assign(value);
  }

 private:
  SharedBytes bytes_;
};

}  // namespace tidemark::model
