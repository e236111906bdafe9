#pragma once
// Divides the subscriptions that a removal notice covers into the units that TidemarkRemovalAnnounced reports.

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/time.h"
#include "model/results/evaluation.h"
#include "model/snapshot.h"

namespace tidemark::exporter {

// The announced subscriptions of one group, owner and due time.
struct NoticeTicket {
  std::string_view ns;  // points into the results::Evaluation
  std::string group;    // empty if the ticket stands for the groups beyond the limit
  std::string owner;    // empty if unknown
  TimeMs due_ms = 0;    // on the brokers' clock

  std::size_t subscriptions = 0;
  // Lower bounds, which are empty instead of 0 if a backlog could not be read. The entries are a sum.
  std::optional<std::int64_t> backlog_entries;
  std::optional<std::int64_t> backlog_age_ms;
  // Lists such as "a, b and 7 more", which are not escaped. The topics are named within the namespace.
  std::string topic_list;
  std::string name_list;
  std::string keep_command;  // keeps all subscriptions of the ticket, also those that the lists omit
};

// Returns tickets for all announced subscriptions, even if a silence or a protection mutes their finding. The
// `max_groups` that are due first name their group. The others are merged into one per namespace, owner and day, which
// has their first due time. Thread-safe.
std::vector<NoticeTicket> find_notice_tickets(const model::Snapshot& snapshot, const results::Evaluation& evaluation,
                                              std::size_t max_groups);

}  // namespace tidemark::exporter
