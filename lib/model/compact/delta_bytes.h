#pragma once

#include <string_view>

#include "model/compact/shared_bytes.h"

namespace tidemark::model {

// A byte string that is stored as its difference from a similar string, the base. Many instances can share one base.
// Copies may be used from different threads.
class DeltaBytes {
 public:
  DeltaBytes() = default;
  // Stores `bytes` compressed against `base`. If compression does not halve the size, or if `base` has been used many
  // times, stores `bytes` uncompressed and assigns them to `base`. Pass the same `base` for a series of similar
  // strings.
  DeltaBytes(std::string_view bytes, SharedBytes& base);

  explicit operator bool() const { return static_cast<bool>(base_); }
  // Returns the original bytes. They are valid until this thread calls view() on any instance.
  std::string_view view() const;

 private:
  SharedBytes base_;
  SharedBytes delta_;  // a zstd frame with `base_` as its prefix; empty if the string is `base_` itself
};

}  // namespace tidemark::model
