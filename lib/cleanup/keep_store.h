#pragma once
// Stores keeps for single subscriptions in Pulsar; see model/keeps.h. The functions block, and are not thread-safe.

#include <optional>
#include <string>
#include <vector>

#include "base/result.h"
#include "cleanup/admin_api.h"
#include "cleanup/namespace_properties.h"
#include "plan/plan.h"

namespace tidemark::cleanup {

// A subscription to keep on all partitions of one topic.
struct KeepRequest {
  std::string topic;  // a valid full name
  std::string subscription;
  std::string value;  // see model::KeepTerms
};

struct KeepResult {
  KeepRequest request;
  std::string ns;  // the namespace and the key of the property
  std::string key;
  bool is_new = false;              // false if the property already existed, and lasts at least as long
  std::optional<Error> error = {};  // set if the keep may not be in Pulsar
};

// Sets one property for each request, with one PUT per namespace. Never makes an existing keep end earlier.
std::vector<KeepResult> store_keeps(AdminApi& api, const Put& put, const std::vector<KeepRequest>& requests);

// Returns the keeps of a plan that no keep in Pulsar covers at `now`. Sends only GET requests.
Result<std::vector<plan::PlanKeep>> keeps_missing_in_pulsar(AdminApi& api, std::vector<plan::PlanKeep> keeps,
                                                            TimeMs now);

}  // namespace tidemark::cleanup
