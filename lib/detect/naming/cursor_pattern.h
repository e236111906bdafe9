#pragma once
// A configured regular expression that selects cursors. It is searched for in "persistent://tenant/namespace/topic
// [subscription]". For a partition, the text without "-partition-N" is also tried.

#include <string>
#include <string_view>
#include <utility>

#include "base/pattern.h"
#include "base/result.h"

namespace tidemark::detect {

// The text that patterns are matched against: a topic name, optionally followed by " [subscription]".
struct Subject {
  explicit Subject(std::string_view topic, std::string_view cursor = {});

  std::string text;
  std::string logical;  // `text` without "-partition-N"; empty if the topic is not a partition
};

class CursorPattern {
 public:
  // Compiles the regular expression `text`. Returns a kConfig error if it is invalid.
  static Result<CursorPattern> compile(const std::string& text);

  bool matches(const Subject& subject) const;
  bool found_in(std::string_view text) const { return pattern_.found_in(text); }
  const std::string& text() const { return text_; }

 private:
  CursorPattern(std::string text, Pattern pattern) : text_(std::move(text)), pattern_(std::move(pattern)) {}

  std::string text_;
  Pattern pattern_;
};

}  // namespace tidemark::detect
