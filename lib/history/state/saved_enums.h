#pragma once
// Converts enums to and from the values in state.proto, whose numbers do not depend on the order of the C++
// enumerators. Thread-safe.

#include "history/state/state.pb.h"
#include "model/protection.h"
#include "model/states.h"

namespace tidemark::history {

state::State to_saved(model::State value);
model::State from_saved(state::State value);

state::Severity to_saved(model::Severity value);
model::Severity from_saved(state::Severity value);

state::Drain to_saved(model::Drain value);
model::Drain from_saved(state::Drain value);

state::Protection to_saved(model::Protection value);
model::Protection from_saved(state::Protection value);

}  // namespace tidemark::history
