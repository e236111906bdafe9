#include <fmt/format.h>

#include "base/units.h"
#include "detector/cursor/expiration.h"
#include "detector/cursor/job_schedule.h"
#include "detector/rules/rule.h"
#include "model/policies.h"

namespace tidemark::detector::rules::expiration_at_risk {
namespace {

ConsumerAbsence measure_consumer_absence(const CursorContext& context) {
  ConsumerAbsence absence;
  if (context.inactivity.since_ms) absence.present = Duration{context.now - *context.inactivity.since_ms};
  absence.longest = context.history.pauses.longest();
  return absence;
}

bool is_job_at_risk(const CursorContext& context, Duration expire) {
  const bool has_waiting_messages = context.is_known_to_have_no_consumer() && context.has_backlog() == true;
  return has_waiting_messages && may_expire_before_return(measure_consumer_absence(context), expire);
}

void describe_kept_subscription(KeptBecause reason, model::Finding& finding) {
  finding.summary =
      fmt::format("'{}' is {}, but Pulsar's expiration ignores that.", finding.affected_cursor(), name_of(reason));
  finding.details.emplace_back("kept_because", name_of(reason));
  if (reason == KeptBecause::kOverridden) return;
  finding.remedy = "Turn off the subscription expiration, or raise its time above the longest pause that you expect.";
}

void describe_job(Duration longest_pause, model::Finding& finding) {
  const Duration latest = max_expected_absence(longest_pause);
  finding.summary = fmt::format("Its consumer has paused for {}, and may return as late as {}.",
                                format_duration(longest_pause), format_duration(latest));
  finding.details.emplace_back("longest_pause_seconds", longest_pause.count() / 1000);
  finding.details.emplace_back("latest_return_seconds", latest.count() / 1000);
}

void check(const TopicContext& c, RuleOutput& out) {
  const std::optional<ExpirationPolicy> policy = expiration_in_force(c.snapshot, c.topic.name);
  if (!policy) return;
  for (std::size_t i = 0; i < c.cursors.size(); ++i) {
    const CursorContext& context = c.cursors[i];
    if (!context.is_subscription()) continue;
    const PredictedExpiry predicted = policy->predict(c.verdicts[i], c.topic.loaded);
    // An earlier finding is retained while the consumers are unknown.
    if (predicted.expiry == Expiry::kUnknown || predicted.expiry >= Expiry::kReplicated) continue;
    const KeptBecause reason = why_kept_beyond(c.verdicts[i], policy->expire);
    if (reason == KeptBecause::kNotKept && !is_job_at_risk(context, policy->expire)) continue;

    model::Finding& finding = out.add_cursor(c.topic, context.cursor);
    finding.since_ms = context.inactivity.since_ms;
    if (reason == KeptBecause::kNotKept) {
      describe_job(*context.history.pauses.longest(), finding);
    } else {
      describe_kept_subscription(reason, finding);
    }
    finding.summary += fmt::format(" The expiration time is {}. {}", format_duration(policy->expire),
                                   expiry_sentence(predicted, "it"));
    const auto setting = model::effective_expiration_minutes(c.snapshot, c.topic);
    finding.details.emplace_back("expiration_minutes", *setting.value);
    finding.details.emplace_back("expiration_source", std::string(model::name_of(setting.source)));
    finding.details.add_if_known("expires_ms", predicted.at_ms);
  }
}

}  // namespace

extern constexpr Rule kRule{
    .id = model::RuleId::kExpirationAtRisk,
    .level = model::Level::kSubscription,
    .severity = model::Severity::kWarning,
    .reads_internal_stats = true,
    .checks_scalable_topics = true,
    .ignores_protections = true,
    .description =
        "Pulsar's subscription expiration can delete a needed subscription with its backlog. A subscription counts as "
        "needed if it is kept, silenced or protected, has an entry in detect.overrides, or belongs to a periodic job.",
    .needs = "One poll. To count a subscription as a periodic job, Tidemark must first observe two of its pauses.",
    .remedy = "Turn off the subscription expiration, or raise its time above 1.5 times the consumer's longest pause.",
    .check_topic = check,
};

}  // namespace tidemark::detector::rules::expiration_at_risk
