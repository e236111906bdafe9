#pragma once

#include <set>
#include <string_view>

#include "cleanup/apply/executor.h"
#include "daemon/cleanup/cleanup_settings.h"

namespace tidemark::daemon {

// Tells the operator how to prevent the leaks that a cleanup has removed. Not thread-safe.
class PreventionAdvice {
 public:
  // Records what happened to `removal`, which must outlive this object.
  void add(const cleanup::PlannedRemoval& removal, cleanup::Outcome::Kind outcome);
  // Prints the advice to standard output. Scans up to three namespaces for that.
  void print(const cleanup::Plan& plan, const CleanupSettings& given) const;

 private:
  std::set<const cleanup::PlannedRemoval*> removed_;
  // The namespaces in which at least one of the plan's subscriptions was not removed.
  std::set<std::string_view> partly_cleaned_namespaces_;
};

}  // namespace tidemark::daemon
