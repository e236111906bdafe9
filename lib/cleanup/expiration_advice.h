#pragma once

#include <string>

#include "detector/naming/silences.h"
#include "model/results/evaluation.h"
#include "model/snapshot.h"

namespace tidemark::cleanup {

// Returns advice with a command that enables subscription expiration for `ns`. The time in the command is a
// placeholder, because only the application teams know how long a job can pause. Returns an empty string unless
// expiration is known to be off. It is also empty if any subscription lacks a consumer, is silenced or is protected.
// `evaluation` must cover the whole namespace. The text is escaped. Thread-safe.
std::string expiration_advice(const std::string& ns, const model::Snapshot& snapshot,
                              const results::Evaluation& evaluation, const detector::Silences& silences);

}  // namespace tidemark::cleanup
