#pragma once
// What a rule found of a topic, or of one of its cursors, when it could tell last, so that it does not end because
// nobody can tell.

#include <string>

#include "base/time.h"
#include "model/rule_catalog.h"

namespace tidemark::history {

struct LastFinding {
  std::string rule;  // its name, which later versions know too
  model::Severity severity = model::Severity::kInfo;
  TimeMs since_ms = 0;  // 0 = not known

  bool operator==(const LastFinding&) const = default;

  // Inside of a list.
  template <class Archive>
  void fields(Archive& archive) {
    archive.next_text(rule);
    archive.next_word(severity, model::Severity::kCritical);
    archive.next_time(since_ms);
  }
};

}  // namespace tidemark::history
