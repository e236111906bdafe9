// The brokers' subscription metrics in Prometheus, as traced by prometheus_reader::InactivityTracer. They show a
// waiting consumer, which sets no timestamp, but miss one that ran between two scrapes or after the last one.

#include "history/cursor/source.h"

namespace tidemark::history::sources::broker_metrics {
namespace {

Facts facts(const SourceInput& in) {
  const auto& [consumer_ms, since_ms, confirmed_ms] = in.seen.by_broker_metrics;
  if (!since_ms) return {};
  Facts facts{.uses = {{consumer_ms}}};
  if (in.history.evidence.has_use_after(since_ms)) return facts;
  // After a crash, a client may have moved the cursor since the last scrape.
  facts.quiet.push_back({confirmed_ms, in.seen.now, in.seen.has_crashed() ? Certainty::kLikely : Certainty::kProven});
  // Add the estimate only if it is clearly longer than the proven age. Otherwise it would make that age look
  // unconfirmed.
  const auto proven_ms = earlier_of(confirmed_ms, in.history.inactivity().confirmed_since_ms);
  if (is_before(since_ms + kClockError, proven_ms)) facts.quiet.push_back({since_ms, in.seen.now, Certainty::kLikely});
  return facts;
}

}  // namespace

extern constexpr Source kSource{.id = 40, .name = "broker metrics in Prometheus", .facts = facts};

}  // namespace tidemark::history::sources::broker_metrics
