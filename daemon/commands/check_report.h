#pragma once
// The result of `tidemark check`, and its two formats. The strings of the types need not be escaped. The functions are
// thread-safe.

#include <cstdint>
#include <span>
#include <string>
#include <vector>

namespace tidemark::daemon {

// The outcome of testing one thing.
struct CheckItem {
  enum class Kind : std::uint8_t { kEndpoint, kBroker, kBookie, kOutage, kPrometheus };
  enum class Status : std::uint8_t { kOk, kFailed, kSkipped };

  Kind kind = Kind::kEndpoint;
  Status status = Status::kOk;
  std::string name;          // empty if the message names its subject
  std::string message = {};  // empty if there is nothing to add
  std::string impact = {};   // what does not work because of a failure
};

// Everything that was found out about one cluster. An empty string is unknown.
struct ClusterCheckReport {
  std::string url;
  std::string cluster;
  std::string version;
  int exit_status = 0;
  std::string access_mode;
  std::string access_description;
  std::vector<std::string> cannot_see;
  std::vector<std::string> notes;
  std::vector<CheckItem> items;
  std::string first_denial;  // the error of the first denied request, which names the cause and the fix
  std::vector<std::string> warnings;
};

// Returns escaped lines.
std::string check_report_text(const ClusterCheckReport& report);

// Returns the document that docs/reference/json.md describes.
std::string check_reports_json(std::span<const ClusterCheckReport> reports);

}  // namespace tidemark::daemon
