#include "advice/young_subscriptions.h"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <string_view>

#include "base/units.h"

namespace tidemark::advice {
namespace {

// Returns how much longer the subscription must stay inactive, or nullopt if the threshold does not decide that.
std::optional<Duration> time_until_abandoned(const results::Evaluation& evaluation, const results::Subscription& one) {
  if (one.state != model::State::kIdle || one.connection == model::Connection::kConnected) return std::nullopt;
  const bool may_pause_longer = one.allowed_pause_ms.has_value() || one.longest_pause_ms.has_value();
  if (may_pause_longer || is_silenced_or_protected(one)) return std::nullopt;
  const Duration inactive{evaluation.at_ms - one.inactivity.since_ms.value_or(evaluation.at_ms)};
  if (inactive >= evaluation.abandoned_after) return std::nullopt;
  return evaluation.abandoned_after - inactive;
}

std::string note_text(const results::Evaluation& evaluation, std::string_view subject, Duration time_left) {
  return fmt::format(
      "{} will count as abandoned in {}, if it stays inactive. The threshold is {}; --abandoned-after sets it.",
      subject, format_duration(time_left), format_duration(evaluation.abandoned_after));
}

}  // namespace

std::string abandonment_note(const results::Evaluation& evaluation, const results::Subscription& subscription) {
  const std::optional<Duration> time_left = time_until_abandoned(evaluation, subscription);
  return time_left ? note_text(evaluation, "It", *time_left) : std::string();
}

std::string abandonment_note(const results::Evaluation& evaluation) {
  bool has_candidate = false;
  std::size_t waiting = 0;
  Duration shortest = Duration::max();
  results::Filter without_consumer;
  without_consumer.states = model::StateSet::where(model::is_consumerless);
  evaluation.for_each_subscription(without_consumer, [&](const results::Subscription& one) {
    if (is_reclaimable(one)) has_candidate = true;
    const std::optional<Duration> time_left = time_until_abandoned(evaluation, one);
    if (!time_left) return;
    ++waiting;
    shortest = std::min(shortest, *time_left);
  });
  if (has_candidate || waiting == 0) return {};
  return note_text(evaluation, waiting == 1 ? "One idle subscription" : "The first idle subscription", shortest);
}

}  // namespace tidemark::advice
