#pragma once
// Reads a namespace's policies, and sets its properties. The functions block, and are not thread-safe.

#include <cstddef>
#include <functional>
#include <map>
#include <optional>
#include <string>

#include "base/result.h"
#include "cleanup/admin_api.h"

namespace tidemark::cleanup {

// The policies are one node in the metadata store, and ZooKeeper drops a broker's connection for a node above 1 MB.
inline constexpr std::size_t kMaxPoliciesBytes = 256'000;

struct NamespacePolicies {
  model::NamespaceView view;
  std::size_t bytes = 0;  // of the whole response
};

// Returns nullopt if the namespace does not exist.
Result<std::optional<NamespacePolicies>> read_namespace_policies(AdminApi& api, const std::string& ns);
// The same for a reply that the caller has requested.
Result<std::optional<NamespacePolicies>> to_namespace_policies(const std::string& ns, const Reply& reply);

using NamespaceProperties = std::map<std::string, std::string>;
// Sends one PUT request.
using Put = std::function<Reply(const std::string& path, const std::string& json)>;
// Returns the properties that must still be set, given the namespace's current policies.
using MissingProperties = std::function<NamespaceProperties(const model::NamespaceView&)>;

// Sets properties with one PUT, which leaves the namespace's other properties as they are, and reads the policies again
// until none is `missing`. Starts again after a conflict with another writer, or a request without a clear result.
// Returns what it has set, which is empty if nothing was missing. Returns kTooLarge, and sends nothing, if the policies
// would exceed kMaxPoliciesBytes.
Result<NamespaceProperties> set_namespace_properties(AdminApi& api, const Put& put, const std::string& ns,
                                                     const MissingProperties& missing);

}  // namespace tidemark::cleanup
