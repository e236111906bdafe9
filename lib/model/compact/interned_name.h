#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <utility>

namespace tidemark::model {

// An 8-byte handle to a string that many objects repeat, such as a namespace or broker name. Equal strings are stored
// once per process and freed with their last handle. Creating, copying and destroying a handle takes a global lock;
// reading does not.
class InternedName {
 public:
  InternedName() = default;
  explicit InternedName(std::string_view text);
  InternedName(const InternedName& other) : InternedName(other.str()) {}
  InternedName(InternedName&& other) noexcept : entry_(std::exchange(other.entry_, nullptr)) {}
  InternedName& operator=(InternedName other) noexcept {
    std::swap(entry_, other.entry_);
    return *this;
  }
  InternedName& operator=(std::string_view text) { return *this = InternedName(text); }
  ~InternedName();

  bool empty() const { return entry_ == nullptr; }
  const std::string& str() const { return empty() ? kEmpty : entry_->first; }
  operator const std::string&() const { return str(); }
  bool operator==(const InternedName&) const = default;
  bool operator==(std::string_view text) const { return str() == text; }

 private:
  static inline const std::string kEmpty;
  std::pair<const std::string, std::size_t>* entry_ = nullptr;  // the string and its number of handles
};

}  // namespace tidemark::model
