#include "detector/forecast/projected_size.h"

#include <algorithm>
#include <cmath>
#include <vector>

#include "detector/forecast/traffic.h"

namespace tidemark::detector {
namespace {

using results::BacklogProjection;
using results::kUnlimited;
using results::Permanence;

// Returns the bytes still stored `days` from now if ledgers are deleted `max_days` after they are closed.
double unexpired_bytes(const results::Traffic& traffic, double max_days, double days) {
  return max_days == kUnlimited
             ? kUnlimited
             : cumulative_published_bytes(traffic, days) - cumulative_closed_ledger_bytes(traffic, days - max_days);
}

// Returns the size of a backlog after `days` in which its consumer keeps its present speed.
double backlog_bytes_after(const BacklogProjection& backlog, const results::Traffic& traffic, double days) {
  const auto consumed = (traffic.bytes_per_day - backlog.bytes_per_day) * days;
  return std::max(0.0, backlog.bytes + cumulative_published_bytes(traffic, days) -
                           cumulative_published_bytes(traffic, 0) - consumed);
}

// Returns a periodic job's backlog size just before its last run within `days`, or at `days.until` if it does not run.
double job_backlog_bytes(const BacklogProjection& job, const results::Traffic& traffic, DayRange days) {
  const auto run = [&](double index) { return job.days_until_run + index * job.period_days; };
  auto last = std::ceil((days.until - job.days_until_run) / job.period_days) - 1;
  const auto end = last >= 0 && run(last) >= days.after ? run(last--) : days.until;
  return last < 0 ? backlog_bytes_after(job, traffic, end)
                  : cumulative_published_bytes(traffic, end) - cumulative_published_bytes(traffic, run(last));
}

// Returns the backlog's predicted size like backlog_bytes(), but as if no TTL or quota limited it.
double uncapped_backlog_bytes(const BacklogProjection& backlog, const results::Traffic& traffic,
                              results::Scenario scenario, DayRange days) {
  using enum results::Scenario;
  const auto after = [&](double growing_days) { return backlog_bytes_after(backlog, traffic, growing_days); };
  const auto as_job = [&](double otherwise) {
    return backlog.period_days > 0 ? job_backlog_bytes(backlog, traffic, days) : after(otherwise);
  };
  const bool is_lasting = backlog.permanence == Permanence::kLasting;
  if (scenario == kNone) return is_lasting && backlog.period_days == 0 ? after(days.until) : backlog.bytes;
  if (is_lasting) return as_job(days.until);
  if (scenario == kAllBacklogsGrow) return after(days.until);
  if (backlog.permanence == Permanence::kSameDay) return as_job(0);
  if (scenario == kJobsReturn) return as_job(days.until);
  return after(days.until);
}

}  // namespace

double backlog_bytes(const BacklogProjection& backlog, const results::Traffic& traffic, results::Scenario scenario,
                     DayRange days) {
  if (backlog.bytes_per_day <= 0) return backlog.bytes;
  const auto bytes = std::min(uncapped_backlog_bytes(backlog, traffic, scenario, days), backlog.max_bytes);
  if (backlog.max_days == kUnlimited) return bytes;
  const auto overdue = std::max(0.0, backlog.bytes - unexpired_bytes(traffic, backlog.max_days, 0));
  return std::min(bytes, unexpired_bytes(traffic, backlog.max_days, days.until) + overdue);
}

double retained_bytes(const results::TopicProjection& topic, double days) {
  if (topic.max_retained_bytes == 0) return 0;
  const auto& traffic = topic.traffic;
  return std::min(
      {topic.retained_bytes + cumulative_published_bytes(traffic, days) - cumulative_published_bytes(traffic, 0),
       topic.max_retained_bytes, unexpired_bytes(traffic, topic.retention_days, days)});
}

bool growth_ends_within(const results::TopicProjection& topic, double days) {
  const double published = topic.traffic.bytes_per_day * days;
  bool has_named_end = false;
  if (topic.max_retained_bytes > 0) {
    const bool reaches_size_limit = topic.retained_bytes + published >= topic.max_retained_bytes;
    const bool reaches_time_limit =
        topic.retained_bytes + published > topic.traffic.bytes_per_day * topic.retention_days;
    if (!reaches_size_limit && !reaches_time_limit) return false;
    has_named_end = true;
  }
  for (const BacklogProjection& backlog : topic.backlogs) {
    if (backlog.bytes_per_day <= 0) continue;
    const double bytes = backlog.bytes + backlog.bytes_per_day * days;
    const bool reaches_limit = bytes >= backlog.max_bytes || bytes > topic.traffic.bytes_per_day * backlog.max_days;
    if (!reaches_limit && !may_be_consumed(backlog)) return false;
    has_named_end = true;
  }
  return has_named_end;
}

double final_disk_bytes(results::TopicProjection topic, double days) {
  const auto is_recent = [](const BacklogProjection& backlog) { return backlog.permanence != Permanence::kLasting; };
  std::erase_if(topic.backlogs, is_recent);
  return disk_bytes(topic, results::Scenario::kJobsReturn, {0, days});
}

double disk_bytes(const results::TopicProjection& topic, results::Scenario scenario, DayRange days) {
  double bytes = retained_bytes(topic, days.until);
  for (const auto& backlog : topic.backlogs)
    bytes = std::max(bytes, backlog_bytes(backlog, topic.traffic, scenario, days));
  return topic.copies * std::max(0.0, bytes - topic.offloaded_bytes);
}

}  // namespace tidemark::detector
