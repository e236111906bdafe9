#pragma once
// A position in a managed ledger, written "ledgerId:entryId". Entry -1 is before the ledger's first entry. The
// comparison operators compare IDs only; use Ledgers::normalise() to recognize equivalent positions.

#include <compare>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace tidemark::model {

struct Position {
  std::int64_t ledger_id = -1;
  std::int64_t entry_id = -1;

  auto operator<=>(const Position&) const = default;
};

// Parses a position such as "101:19" or "101:-1". Returns nullopt if the text is invalid.
std::optional<Position> parse_position(std::string_view text);

// Clamps the entry ID to +/-2^53 so that arithmetic cannot overflow. Pulsar uses Long.MAX_VALUE for "latest".
Position clamp_entry_id(Position position);
std::string to_string(const Position& position);

}  // namespace tidemark::model
