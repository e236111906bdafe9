#pragma once

#include <string>

#include "detect/naming/silences.h"
#include "model/snapshot.h"
#include "results/evaluation.h"

namespace tidemark::cleanup {

// Returns lines of text with a command that sets a subscription expiration time for `ns`. The time is a placeholder,
// because only the owners know how long a job can pause. Returns an empty string unless expiration is off, and every
// subscription has a consumer and is neither silenced nor protected.
// `evaluation` must cover the whole namespace. The text is escaped. Thread-safe.
std::string expiration_advice(const std::string& ns, const model::Snapshot& snapshot,
                              const results::Evaluation& evaluation, const detect::Silences& silences);

}  // namespace tidemark::cleanup
