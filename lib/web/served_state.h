#pragma once
// GET /api/v1/state, from which commands get a daemon's history and settings.

#include <memory>
#include <span>
#include <string_view>

#include "detector/naming/owner.h"
#include "history/state/state_stream.h"
#include "http/server/server.h"
#include "model/results/evaluation.h"
#include "web/audience.h"

namespace tidemark::web {

// What the endpoint serves about one cluster. The objects are immutable, so the API thread can read a copy.
struct ServedState {
  // These two are from the last poll, and are null before the first.
  std::shared_ptr<const history::StateSnapshot> snapshot;
  std::shared_ptr<const results::Evaluation> evaluation;
  // These two change with a reload, so that a new silence stops a running cleanup before the next poll.
  std::shared_ptr<const history::DaemonProfile> profile;
  std::shared_ptr<const detector::OwnerMatcher> owners;
};

// `clusters` is in the order of the configuration. Call on the I/O thread; a history is written on the API thread.
http::ServerResponse get_state(std::span<const ServedState> clusters, std::string_view encoded_query,
                               Audience audience);

}  // namespace tidemark::web
