#include "cleanup/admin_api.h"

#include <algorithm>
#include <memory>
#include <utility>

#include "base/url.h"
#include "pulsar/cluster_responses.h"
#include "report/logical.h"

namespace tidemark::cleanup {
namespace {

// Brokers respond with 404 or 405 if they predate a policy or have topic-level policies disabled, and with 404 or 412
// for a topic with a slash in its name.
bool has_no_policies(const Reply& reply) { return reply.status == 404 || reply.status == 405 || reply.status == 412; }

bool reads_topic(const pulsar::FunctionConfig& function, std::string_view topic) {
  return std::ranges::any_of(function.inputs, [&](const auto& input) {
    return input.is_pattern || model::without_partition(model::full_topic_name(input.topic)) == topic;
  });
}

}  // namespace

Result<void> read_topic_policy(AdminApi& api, const std::string& topic, pulsar::Endpoint endpoint,
                               model::TopicPolicies& policies) {
  using pulsar::PolicyQuery;
  // The applied policy ignores the global one.
  for (const auto query : {PolicyQuery::kLocal, PolicyQuery::kGlobal, PolicyQuery::kApplied}) {
    const auto reply = api.get(pulsar::topic_policy_path(topic, endpoint, query));
    if (has_no_policies(reply)) break;
    if (!reply.ok()) return reply.error;
    if (!reply.body.empty() && reply.body != "null") return pulsar::decode_topic_policy(endpoint, reply.body, policies);
  }
  return {};
}

Result<void> read_protecting_policies(AdminApi& api, const std::string& topic, model::ProtectionMarks& marks,
                                      model::TopicPolicies& policies) {
  // This policy is the only sign that an unloaded topic is the source of a shadow topic.
  const auto reply = api.get(pulsar::topic_resource_path(topic, "shadowTopics"));
  if (!reply.ok() && !has_no_policies(reply)) return reply.error.at("the topic may be the source of a shadow topic");
  if (reply.ok() && !reply.body.empty()) {
    const auto shadows = pulsar::decode_string_list(reply.body);
    if (!shadows) return shadows.error().at("shadowTopics");
    if (!shadows->empty()) marks.all.emplace(topic, model::Protection::kShadowSource, "");
  }
  // Pulsar 3.0 takes 15 seconds to reject a request for the policies of a topic with a slash.
  if (has_three_parts(report::location_of(topic).ns)) return {};
  return read_topic_policy(api, topic, pulsar::Endpoint::kTopicInactivity, policies);
}

Result<FunctionRegistry::Functions> FunctionRegistry::read(const std::string& ns) {
  Functions functions;
  for (const bool sinks : {false, true}) {
    const auto path = pulsar::functions_path(ns, sinks);
    const auto reply = api_.get(path);
    if (pulsar::means_no_function_worker(reply.status)) break;
    if (!reply.ok()) return reply.error;
    const auto names = pulsar::decode_string_list(reply.body);
    if (!names) return names.error();
    for (const auto& name : *names) {
      // A configuration that cannot be read leaves the default subscription name protected.
      const auto config = api_.read(path + "/" + urls::percent_encode(name), pulsar::decode_function_config);
      functions[ns + "/" + name] = config ? *config : pulsar::FunctionConfig{};
    }
  }
  return functions;
}

Result<void> FunctionRegistry::mark(const std::string& topic, const std::string& subscription,
                                    model::ProtectionMarks& marks) {
  constexpr std::chrono::seconds kMaxAge{10};
  for (const auto name : {model::function_namespace(subscription), report::location_of(topic).ns}) {
    if (name.empty() || has_three_parts(name)) continue;
    const std::string ns(name);
    auto cached = by_namespace_.find(ns);
    if (cached == by_namespace_.end() || std::chrono::steady_clock::now() - cached->second.read > kMaxAge) {
      auto functions = read(ns);
      cached = by_namespace_.insert_or_assign(ns, Cached{std::chrono::steady_clock::now(), std::move(functions)}).first;
    }
    const auto& functions = cached->second.functions;
    if (!functions) return functions.error().at("cannot check whether a function or sink uses the subscription");
    for (const auto& [default_name, function] : *functions) {
      if (default_name == subscription || (function.subscription == subscription && reads_topic(function, topic)))
        marks.all.emplace(topic, model::Protection::kFunction, subscription);
    }
  }
  return {};
}

TopicLookups look_up_topics(AdminApi& api, model::Snapshot& snapshot, const model::Evaluation& evaluation,
                            PlanOptions options) {
  options.require_metadata = false;  // The draft must include the topics that lack a lookup.
  const auto draft = make_plan(snapshot, evaluation, options);
  auto marks = std::make_shared<model::ProtectionMarks>(*snapshot.protection_marks);
  FunctionRegistry functions(api);
  TopicLookups lookups;
  int timeouts_left = 3;  // a hung broker must not cost one timeout per topic
  const auto send = [&](const auto& requests) {
    Result<void> done = Error{Errc::kTimeout, "not checked, because earlier requests timed out"};
    if (timeouts_left > 0) done = requests();
    if (!done && done.error().code() == Errc::kTimeout) --timeouts_left;
    return done;
  };
  for (const auto& removal : draft.removals) {
    const auto& topic = removal.topic;
    if (std::ranges::none_of(removal.cursors, &PlannedCursor::unloaded) || lookups.contains(topic)) continue;
    const auto done =
        send([&] { return read_protecting_policies(api, topic, *marks, snapshot.topic_policies[topic]); });
    lookups[topic] = done ? "" : done.error().text();
  }
  for (const auto& removal : draft.removals) {
    // tidemark-cleanup repeats this check and reports a failure.
    static_cast<void>(send([&] { return functions.mark(removal.topic, removal.subscription, *marks); }));
  }
  snapshot.protection_marks = std::move(marks);
  return lookups;
}

}  // namespace tidemark::cleanup
