#include "cleanup/admin_api.h"

#include <set>

#include "pulsar/cluster_responses.h"
#include "pulsar/paths.h"
#include "report/logical.h"
#include "retention/protection.h"

namespace tidemark::cleanup {

Result<bool> has_shadow_topics(AdminApi& api, std::string_view topic) {
  const auto reply = api.get(pulsar::topic_resource_path(topic, "shadowTopics"));
  // Brokers respond with 404 or 405 if they predate shadow topics or have topic-level policies disabled, and with 404
  // or 412 for a topic with a slash in its name.
  if (reply.status == 404 || reply.status == 405 || reply.status == 412 || (reply.ok() && reply.body.empty()))
    return false;
  if (!reply.ok()) return reply.error;
  const auto shadows = pulsar::decode_string_list(reply.body);
  if (!shadows) return shadows.error().at("shadowTopics");
  return !shadows->empty();
}

TopicLookups look_up_topics(AdminApi& api, const model::Snapshot& snapshot, const model::Evaluation& evaluation,
                            PlanOptions options) {
  options.require_metadata = false;  // The draft must include the topics that lack a lookup.
  const auto draft = make_plan(snapshot, evaluation, options);
  std::set<std::string> unloaded;
  std::set<std::string> emptied;
  for (const auto& removal : draft.removals) {
    for (const auto& cursor : removal.cursors) {
      if (cursor.unloaded) unloaded.insert(removal.topic);
      // Pulsar 3.0 takes 15 seconds to reject a request for the policies of a topic with a slash.
      if (cursor.last_subscription && !has_three_parts(report::location_of(removal.topic).ns))
        emptied.insert(removal.topic);
    }
  }
  TopicLookups lookups;
  int timeouts_left = 3;  // a hung broker must not cost one timeout per topic
  for (const auto& topic : unloaded) {
    auto& lookup = lookups[topic];
    Result<bool> is_source = Error{Errc::kTimeout, "not checked, because earlier requests timed out"};
    if (timeouts_left > 0) is_source = has_shadow_topics(api, topic);
    if (!is_source) {
      if (is_source.error().code() == Errc::kTimeout) --timeouts_left;
      lookup.skip_reason = "the topic may be the source of a shadow topic: " + is_source.error().text();
    } else if (*is_source) {
      lookup.skip_reason = retention::kShadowSourceReason;
    }
  }
  for (const auto& topic : emptied) {
    const auto reply = api.get(pulsar::topic_resource_path(topic, "inactiveTopicPolicies?applied=true"));
    if (reply.status == 0) break;  // Do not wait for one timeout per topic. The namespace policy is the fallback.
    if (reply.ok()) lookups[topic].delete_while_inactive = pulsar::decode_delete_while_inactive(reply.body);
  }
  return lookups;
}

}  // namespace tidemark::cleanup
