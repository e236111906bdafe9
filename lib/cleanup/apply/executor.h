#pragma once
// Applies a cleanup plan, one request at a time. Only tidemark-cleanup uses this code.

#include <cstddef>
#include <functional>
#include <optional>
#include <ostream>
#include <string>

#include "cleanup/apply/audit_log.h"
#include "cleanup/apply/cluster_reader.h"
#include "cleanup/apply/storage_meter.h"
#include "cleanup/plan.h"
#include "detect/naming/silences.h"
#include "history/history.h"

namespace tidemark::cleanup {

// The function that deletes a subscription, and the audit log. A dry run has neither.
struct WriteAccess {
  std::function<Reply(const std::string& path)> send_delete;
  AuditLog audit;
};

struct ExecuteOptions {
  detect::Silences silences;
  // Returns the daemon's latest history, which may be empty. The result must be valid until the next call.
  std::function<const history::History&()> history;
  WriteAccess* write = nullptr;  // null for a dry run
  // Blocks until the rate limit allows the next subscription. Returns false if the user has interrupted the run.
  std::function<bool()> wait_for_turn;
};

// Counts are subscriptions, not partitions. In a dry run, `removed` counts those that would be removed.
struct ExecuteSummary {
  std::size_t removed = 0;
  std::size_t skipped = 0;
  std::size_t gone = 0;
  std::size_t failed = 0;
  Tally waiting;  // the removals that are not approved
  StorageMeter storage;
  std::optional<Error> stopped;  // why the run ended early
};

// Checks each subscription again, removes it if it is approved, and writes its outcome and warnings to `progress`.
// `cluster` must be connected. Stops early on an interrupt, if the audit log cannot be written, or if ten topics in a
// row fail.
ExecuteSummary execute(const Plan& plan, ClusterReader& cluster, const ExecuteOptions& options, std::ostream& progress);

}  // namespace tidemark::cleanup
