#include "cleanup/expiration_advice.h"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>

#include "formats/text/display_text.h"
#include "model/policies.h"

namespace tidemark::cleanup {

std::string expiration_advice(const std::string& ns, const model::Snapshot& snapshot,
                              const results::Evaluation& evaluation, const detect::Silences& silences,
                              Duration minimum) {
  constexpr Duration kWeeklyJob = std::chrono::days{8};
  const auto policies = snapshot.namespaces.find(ns);
  if (policies == snapshot.namespaces.end() || model::expiration_minutes_of(snapshot, policies->second).value != 0)
    return {};
  auto time = std::max(minimum, kWeeklyJob);
  for (results::CursorReader cursors(evaluation, {.ns = ns}); const auto* cursor = cursors.next();) {
    if (cursor->kind != model::CursorKind::kSubscription) continue;
    const bool must_stay =
        must_not_expire(*cursor) || silences.find({}, detect::Subject(cursor->topic, cursor->cursor), evaluation.at_ms);
    if (must_stay || cursor->connection != model::Connection::kConnected) return {};
    time = std::max(time, Duration{cursor->longest_pause_ms.value_or(0) * 3 / 2});
  }
  const auto days = std::chrono::ceil<std::chrono::days>(time);
  return fmt::format(
      "No idle subscriptions remain in {0}. To let the broker delete every subscription there\n"
      "after {1} days without a consumer, even that of a paused job:\n"
      "  pulsar-admin namespaces set-subscription-expiration-time -t {2} {0}\n",
      formats::shell_word(ns), days.count(), std::chrono::minutes{days}.count());
}

}  // namespace tidemark::cleanup
