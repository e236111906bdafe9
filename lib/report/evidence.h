#pragma once
// The evidence for a cursor's state, in the words with which an operator can check it in Pulsar. Thread-safe.

#include <string>
#include <vector>

#include "base/time.h"
#include "model/finding.h"

namespace tidemark::report {

// Returns sentences about the cursor's position, its creation, its last move and the source of its inactive time.
// Leaves out what is unknown. For a partitioned subscription, they describe the partition in `cursor.topic`.
std::vector<std::string> evidence_sentences(const model::CursorVerdict& cursor, TimeMs now);

}  // namespace tidemark::report
