#include "cleanup/namespace_properties.h"

#include <fmt/format.h>

#include <utility>

#include "base/json/json_writer.h"
#include "base/lookup.h"
#include "plan/safeguards.h"
#include "pulsar/cluster_responses.h"
#include "pulsar/paths.h"

namespace tidemark::cleanup {
namespace {

// Returns the body of the PUT request, unless it would make the policies too large.
Result<std::string> properties_json(const NamespaceProperties& properties, std::size_t policies_bytes) {
  std::string json = formats::json_object([&](formats::JsonWriter& writer) {
    for (const auto& [key, value] : properties) writer.member(key, value);
  });
  if (policies_bytes + json.size() <= kMaxPoliciesBytes) return json;
  return Error{Errc::kTooLarge,
               fmt::format("the namespace's policies would exceed {} KB. Remove properties that are no longer needed, "
                           "replace many keeps with one glob, or approve whole groups",
                           kMaxPoliciesBytes / 1000)};
}

// HTTP 409 means that another writer has changed the policies meanwhile.
bool may_succeed_later(const Reply& reply) { return equals_any(reply.status, {0, 409, 429}) || reply.status >= 500; }

}  // namespace

Result<std::optional<NamespacePolicies>> read_namespace_policies(AdminApi& api, const std::string& ns) {
  return to_namespace_policies(ns, api.get(pulsar::policies_path(ns)));
}

Result<std::optional<NamespacePolicies>> to_namespace_policies(const std::string& ns, const Reply& reply) {
  if (reply.is_not_found_by_pulsar || (plan::is_three_part_namespace(ns) && equals_any(reply.status, {404, 412})))
    return std::optional<NamespacePolicies>();
  if (!reply.ok()) return reply.error;
  Result<model::NamespaceView> view = pulsar::decode_policies(reply.body);
  if (!view) return view.error();
  return std::optional(NamespacePolicies{std::move(*view), reply.body.size()});
}

Result<NamespaceProperties> set_namespace_properties(AdminApi& api, const Put& put, const std::string& ns,
                                                     const MissingProperties& missing) {
  constexpr int kMaxRounds = 6;
  constexpr Duration kPause{100};
  NamespaceProperties sent;
  std::optional<Reply> last_put;
  for (int round = 0;; ++round) {
    const Result<std::optional<NamespacePolicies>> read = read_namespace_policies(api, ns);
    if (!read) return read.error();
    const std::optional<NamespacePolicies>& policies = *read;
    if (!policies) return Error{Errc::kHttpStatus, "the namespace was not found"};
    NamespaceProperties wanted = missing(policies->view);
    if (wanted.empty()) return sent;
    const bool was_accepted = last_put && last_put->ok();
    if (round == kMaxRounds) {
      if (last_put && !was_accepted) return last_put->error;
      return Error{Errc::kHttpStatus, "the broker accepted the properties, but does not report them"};
    }
    // After an accepted request, only wait: behind a load balancer, another broker may still have the old policies.
    if (!was_accepted) {
      const Result<std::string> json = properties_json(wanted, policies->bytes);
      if (!json) return json.error();
      last_put = put(pulsar::policies_path(ns) + "/properties", *json);
      sent = std::move(wanted);
      if (last_put->ok()) continue;
      if (!may_succeed_later(*last_put)) return last_put->error;
    }
    api.sleep_until(api.now() + kPause * (round + 1));
  }
}

}  // namespace tidemark::cleanup
