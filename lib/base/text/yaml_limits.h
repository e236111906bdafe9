#pragma once
// yaml-cpp can need 500 bytes of memory for each byte of its input. These limits refuse such input early.

#include <yaml-cpp/mark.h>

#include <array>
#include <cstddef>
#include <streambuf>
#include <string_view>

#include "base/result.h"

namespace tidemark::formats {

// Passes a text to yaml-cpp, and limits how far that library reads ahead. If a list or map in brackets could be a key,
// yaml-cpp queues all of its tokens before it reports the first value. That takes up to 350 bytes for each indicator,
// which is a character such as a comma or a quote. Not thread-safe.
class YamlInput final : public std::streambuf {
 public:
  // `text` must outlive the object. Reading throws YAML::Exception after `max_indicators` without a call of on_value().
  YamlInput(std::string_view text, std::ptrdiff_t max_indicators) : unread_(text), max_indicators_(max_indicators) {}

  // Call it for each value that the parser reports.
  void on_value(const YAML::Mark& mark) {
    last_value_ = mark;
    queued_indicators_ = 0;
  }

 protected:
  int_type underflow() override;

 private:
  std::string_view unread_;
  std::ptrdiff_t max_indicators_;
  std::array<char, 4096> buffer_{};
  YAML::Mark last_value_;
  std::ptrdiff_t queued_indicators_ = 0;
};

// Returns kConfig if YAML::Load() would need much more than 100 MB for the first two documents in `text`. Leaves syntax
// errors to the caller's parser. The message quotes nothing from the text. Thread-safe.
Result<void> check_yaml_size(std::string_view text);

}  // namespace tidemark::formats
