#pragma once
// Anonymizes a bookie's ledger list. The names in it are base64-encoded, so the list is decoded and written again.

#include <string>
#include <string_view>

#include "recording/anonymous_names.h"

namespace tidemark::recording {

// Anonymizes a bookie's ledger list response. Returns the JSON string "damaged" if `json` is malformed.
std::string anonymous_ledgers(std::string_view json, AnonymousNames& names);

}  // namespace tidemark::recording
