#include "daemon/cli/plan_bytes.h"

#include "base/small_file.h"

namespace tidemark::daemon {

Result<std::string> read_plan_bytes(const std::string& path) {
  constexpr std::size_t kMaxPlanBytes = std::size_t{1} << 30;  // about two million subscriptions
  Result<std::string> bytes = read_file_bytes(path, kMaxPlanBytes);
  if (bytes) return bytes;
  if (bytes.error().code() != Errc::kTooLarge) return bytes.error().at(path + ": cannot be read");
  return Error{Errc::kConfig, path + ": the plan exceeds 1 GiB; write one plan per tenant with --tenant"};
}

}  // namespace tidemark::daemon
