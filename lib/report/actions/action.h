#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "report/actions/command.h"

namespace tidemark::report {

// Disk space on the bookies, counting all copies and leaving out tiered storage.
struct ActionSize {
  std::int64_t held_bytes = 0;  // what the cause takes up
  // What the action frees once the bookies have compacted. Empty if that is unknown, as for an inspection.
  std::optional<std::int64_t> frees_bytes = {};

  std::int64_t rank_bytes() const { return frees_bytes.value_or(held_bytes); }
};

// One thing that an operator can do. `object` and `summary` contain untrusted names, so escape them for display.
struct Action {
  std::string_view cause;  // see steps.h
  std::string object;
  std::string summary;
  std::string_view loses;  // a sentence; empty if nothing is lost
  Command command;
  ActionSize size;
  bool is_manual = false;      // the command only shows the topic, and the summary is what to do
  bool blocks_writes = false;  // the cause makes producers fail now
};

}  // namespace tidemark::report
