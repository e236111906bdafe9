// GET /api/v1/plan
#include <fmt/format.h>

#include <array>
#include <set>
#include <utility>

#include "cleanup/plan_formats.h"
#include "daemon/web/endpoints.h"
#include "formats/json/json_writer.h"

namespace tidemark::daemon::web {
namespace {

constexpr std::int64_t kMaxPlannedCursors = 5000;  // bounds the memory of a request

// Renders all formats of one plan, so that a client can save exactly the plan that it has displayed.
std::string plan_bundle(const cleanup::Plan& plan) {
  return fmt::format(R"({{"json":{},"yaml":{},"markdown":{}}})", cleanup::plan_json(plan),
                     formats::quote_json(cleanup::plan_yaml(plan)), formats::quote_json(cleanup::plan_markdown(plan)));
}

struct PlanFormat {
  const char* content_type;
  const char* file_name;  // null unless the plan is sent as an attachment
  std::string (*render)(const cleanup::Plan&);
};
constexpr std::array<std::string_view, 4> kPlanFormatNames{"yaml", "json", "markdown", "bundle"};
constexpr std::array<PlanFormat, 4> kPlanFormats{{{"application/yaml", "plan.yaml", cleanup::plan_yaml},
                                                  {"application/json", nullptr, cleanup::plan_json},
                                                  {"text/markdown; charset=utf-8", "plan.md", cleanup::plan_markdown},
                                                  {"application/json", nullptr, plan_bundle}}};

using NamePair = std::pair<std::string, std::string>;
using NamePairs = std::set<NamePair>;

// Reads a repeated parameter whose values are two names with a line feed between them.
NamePairs read_pairs(Query& query, std::string_view name, std::string_view description) {
  NamePairs pairs;
  for (const auto& value : query.repeated(name)) {
    const auto end = value.find('\n');
    if (end == std::string::npos) query.reject(name, fmt::format("must be {}, separated by %0A", description));
    pairs.emplace(value.substr(0, end), value.substr(end + 1));
  }
  return pairs;
}

model::ProtectionSet read_included(Query& query) {
  model::ProtectionSet included;
  for (const auto& name : query.list("include")) {
    if (const auto added = cleanup::add_included(name, included); !added)
      query.reject("include", "is invalid: " + added.error().text());
  }
  return included;
}

// Only the metadata of a partitioned topic shows that it is a shadow topic. `tidemark plan` reads it before it plans,
// but the daemon may need several polls.
cleanup::TopicLookups lookups_of(const PollDetails& details) {
  cleanup::TopicLookups lookups;
  for (const auto& topic : details.unread_partitioned_topics) {
    lookups[topic] =
        "the partitioned topic's metadata has not been read yet, so it may be a shadow topic; try again later";
  }
  return lookups;
}

std::string reason_to_skip(const results::Evaluation& evaluation, const NamePair& names) {
  const auto found = evaluation.find_subscription(names.first, names.second);
  if (!found && found.error().code() != Errc::kConfig) return found.error().text();
  if (!found) return "the last poll did not find this subscription; check the topic and subscription names";
  if (found->kind != model::CursorKind::kSubscription) return "the cursor is not a durable subscription";
  if (is_plan_candidate(*found)) return "the subscription does not match the other parameters";
  if (found->consumers > 0) return "a consumer is connected";
  return fmt::format("the state is {}; to remove it anyway, run `tidemark plan --subscription` with its exact name",
                     model::name_of(counted_state(*found)));
}

// Adds the selected subscriptions that the plan does not mention to `plan.skipped`.
void skip_unplanned(cleanup::Plan& plan, const results::Evaluation& evaluation, NamePairs selected) {
  for (const auto* removal : plan.removals()) selected.erase({removal->topic, removal->subscription});
  for (const auto& entry : plan.skipped)
    selected.erase(NamePair(model::without_partition(entry.topic), entry.subscription));
  for (const auto& names : selected)
    plan.skipped.push_back({names.first, names.second, reason_to_skip(evaluation, names)});
}

http::ServerResponse plan_response(const cleanup::Plan& plan, const PlanFormat& format) {
  http::ServerResponse response;
  response.content_type = format.content_type;
  response.body = std::make_shared<const std::string>(format.render(plan));
  if (format.file_name != nullptr)
    response.headers.emplace_back("Content-Disposition", fmt::format("attachment; filename=\"{}\"", format.file_name));
  return response;
}

}  // namespace

http::ServerResponse get_plan(const PollResult& poll, Query& query) {
  // An unset variable in a script must not widen the plan to the whole cluster.
  for (const auto* name : {"search", "state", "namespace", "topic", "owner", "group"}) query.reject_empty(name);
  auto filter = query.subscription_filter();
  filter.partition_states = model::StateSet::where(model::is_consumerless);
  NamePairs subscriptions;
  for (const auto& [topic, name] : read_pairs(query, "select", "a topic and a subscription"))
    subscriptions.emplace(model::without_partition(topic), name);
  const auto groups = read_pairs(query, "select_group", "a namespace and a name group");
  cleanup::PlanOptions options;
  options.include = read_included(query);
  const auto& format = kPlanFormats.at(query.choice("format", kPlanFormatNames).value_or(0));
  if (const auto error = query.error()) return error_response(400, *error);
  if (poll.snapshot->scope.mode != model::DeploymentMode::kCluster) {
    return error_response(409,
                          "a plan must check every partition, but this instance monitors only some topics; run "
                          "`tidemark plan` with --set clusters.0.mode=cluster");
  }

  auto& selection = options.selection.emplace();
  auto empty_groups = groups;
  std::int64_t cursors = 0;
  poll.evaluation->for_each_subscription(filter, [&](const results::Subscription& subscription) {
    NamePair names(results::topic_of(subscription), subscription.cursor);
    const NamePair group(model::namespace_of(subscription.topic), results::group_of(subscription));
    const bool selected =
        (subscriptions.empty() && groups.empty()) || subscriptions.contains(names) || groups.contains(group);
    if (!selected || !is_plan_candidate(subscription)) return;
    empty_groups.erase(group);
    cursors += subscription.partitions.count;
    if (cursors <= kMaxPlannedCursors) selection.insert(std::move(names));
  });
  if (cursors > kMaxPlannedCursors) {
    return error_response(400, fmt::format("the selection has {} subscriptions, counting each partition, and the limit "
                                           "is {}; narrow it with namespace, topic or owner, or run `tidemark plan`",
                                           cursors, kMaxPlannedCursors));
  }
  options.source.url = poll.details->url;
  options.source.bookies = poll.details->bookies;
  options.lookups = lookups_of(*poll.details);
  auto plan = cleanup::make_plan(*poll.snapshot, *poll.evaluation, options);
  skip_unplanned(plan, *poll.evaluation, std::move(subscriptions));
  for (const auto& [ns, group] : empty_groups)
    plan.skipped.push_back({ns, group, "no abandoned, unused or suspect subscription of this name group matches"});
  return plan_response(plan, format);
}

}  // namespace tidemark::daemon::web
