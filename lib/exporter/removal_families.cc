// Metrics for announced and completed removals of subscriptions.
#include <prometheus/metric_type.h>

#include <array>
#include <span>

#include "base/time.h"
#include "exporter/metric_families.h"
#include "exporter/notice_tickets.h"
#include "model/results/removals.h"

namespace tidemark::exporter {
namespace {

// The due time is a label, because Alertmanager notifies only if an alert's labels are new.
LabelSet ticket_labels(const MetricSource& source, const NoticeTicket& ticket) {
  return source.namespace_labels(ticket.ns)
      .with("group", ticket.group)
      .with("subscription_owner", ticket.owner)
      .with("due", format_iso8601(ticket.due_ms));
}

template <auto field>
void export_ticket_count(Samples& out, const MetricSource& source) {
  for (const NoticeTicket& ticket : source.notice_tickets) out.add(ticket_labels(source, ticket), ticket.*field);
}

template <auto field>
void export_ticket_seconds(Samples& out, const MetricSource& source) {
  for (const NoticeTicket& ticket : source.notice_tickets)
    out.add(ticket_labels(source, ticket), seconds(ticket.*field));
}

void export_ticket_texts(Samples& out, const MetricSource& source) {
  for (const NoticeTicket& ticket : source.notice_tickets) {
    out.add(ticket_labels(source, ticket)
                .with_text("topics", ticket.topic_list)
                .with_text("subscriptions", ticket.name_list)
                .with_text("keep_command", ticket.keep_command),
            1);
  }
}

template <auto field>
void export_removal_count(Samples& out, const MetricSource& source) {
  for (const auto& [owner, count] : source.removals)
    out.add(source.cluster.with("subscription_owner", owner), count.*field);
}

constexpr auto kRemovalFamilies = std::to_array<FamilyDefinition>({
    {.name = "tidemark_notice_subscriptions",
     .help = "Subscriptions whose removal is announced for the time in the label due. Groups beyond "
             "metrics.max_cursor_series share one series per namespace, owner and day, without a group label.",
     .collect = export_ticket_count<&NoticeTicket::subscriptions>},
    {.name = "tidemark_notice_due_timestamp_seconds",
     .help = "Time from which a cleanup may remove the announced subscriptions. It can be in the past.",
     .collect = export_ticket_seconds<&NoticeTicket::due_ms>},
    {.name = "tidemark_notice_backlog_entries",
     .help = "Lower bound on the sum of the announced subscriptions' backlogs.",
     .collect = export_ticket_count<&NoticeTicket::backlog_entries>},
    {.name = "tidemark_notice_backlog_age_seconds",
     .help = "Lower bound on the age of the oldest unacknowledged message of the announced subscriptions.",
     .collect = export_ticket_seconds<&NoticeTicket::backlog_age_ms>},
    {.name = "tidemark_notice_info",
     .help =
         "The labels list up to ten topics, up to ten subscription names, and a command that keeps all the announced "
         "subscriptions. The value is always 1.",
     .collect = export_ticket_texts},
    {.name = "tidemark_removed_subscriptions_total",
     .help = "Abandoned subscriptions that were removed, by a cleanup or in any other way.",
     .collect = export_removal_count<&results::RemovalCount::subscriptions>,
     .type = prometheus::MetricType::Counter},
    {.name = "tidemark_freed_bytes_total",
     .help = "Bytes freed by the removals in tidemark_removed_subscriptions_total.",
     .collect = export_removal_count<&results::RemovalCount::freed_bytes>,
     .type = prometheus::MetricType::Counter},
});

}  // namespace

std::span<const FamilyDefinition> removal_families() { return kRemovalFamilies; }

}  // namespace tidemark::exporter
