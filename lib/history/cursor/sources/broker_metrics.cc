// Derives a cursor's inactivity from the brokers' metrics in Prometheus; see prometheus_reader::InactivityTracer. The
// metrics show an idle connected consumer, which sets no broker timestamp. They miss a consumer that ran between two
// scrapes or after the last scrape.

#include "history/cursor/source.h"

namespace tidemark::history::sources::broker_metrics {
namespace {

// Returns when the cursor was active and inactive, according to the brokers' metrics in Prometheus.
Facts derive_facts(const SourceInput& in) {
  const auto& [consumer_ms, since_ms, confirmed_ms] = in.seen.inactivity_from_broker_metrics;
  if (!since_ms) return {};
  Facts facts{.uses = {{consumer_ms}}};
  if (in.history.evidence.has_use_after(since_ms)) return facts;
  // After a broker crash the inactivity is only likely: the cursor's exact position is unknown, so a client may have
  // moved it since Prometheus last scraped the broker.
  facts.quiet.push_back(
      {confirmed_ms, in.seen.now, in.seen.was_closed_uncleanly() ? Certainty::kLikely : Certainty::kProven});
  // Add the estimated inactivity only if it is clearly longer than the proven inactivity. A negligible difference would
  // make a proven age appear as an estimate.
  const auto proven_ms = earlier_of(confirmed_ms, in.history.inactivity().confirmed_since_ms);
  if (is_before(since_ms + kClockError, proven_ms)) facts.quiet.push_back({since_ms, in.seen.now, Certainty::kLikely});
  return facts;
}

}  // namespace

extern constexpr Source kSource{.id = 40, .name = "broker metrics in Prometheus", .facts = derive_facts};

}  // namespace tidemark::history::sources::broker_metrics
