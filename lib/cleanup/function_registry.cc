#include "cleanup/function_registry.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "base/pattern.h"
#include "base/url.h"
#include "model/names.h"
#include "model/version.h"
#include "pulsar/cluster_responses.h"
#include "pulsar/paths.h"

namespace tidemark::cleanup {
namespace {

// Coroutines return this constant instead of `Result<void>{}`, which g++ 12 with ASan wrongly reports as uninitialized.
const Result<void> kRegistryWasRead;

// True if the HTTP `status` of a request for functions means that no function worker runs. Pulsar 2.8 responds with 500
// both without a worker and for a failed worker, so in that case the broker's configuration decides.
boost::asio::awaitable<bool> has_no_function_worker(Get get, int status) {
  if (status != 500) co_return pulsar::means_no_function_worker(status);
  const auto version = co_await get(pulsar::fixed_path(pulsar::Endpoint::kVersion));
  const auto parsed = model::parse_version(pulsar::decode_version(version.body));
  if (!version.ok() || !parsed || parsed->major != 2) co_return false;
  const auto configuration = co_await get(pulsar::fixed_path(pulsar::Endpoint::kRuntimeConfiguration));
  const auto disabled = pulsar::decode_function_worker_disabled(configuration.body);
  co_return configuration.ok() && disabled.has_value() && *disabled;
}

// Pulsar matches a pattern against the whole name without its domain. Older clients use the names of the partitions,
// and newer ones that of the partitioned topic. A pattern that RE2 cannot compile may match any topic of its namespace.
bool pattern_may_match(const std::string& full_pattern, const SubscriptionOnTopic& subscription) {
  const Result<Pattern> pattern = Pattern::compile(fmt::format("^(?:{})$", model::without_domain(full_pattern)));
  if (!pattern) return two_part_namespace_of(full_pattern) == two_part_namespace_of(subscription.topic);
  const auto matches = [&](std::string_view topic) { return pattern->found_in(model::without_domain(topic)); };
  return matches(subscription.topic) || std::ranges::any_of(subscription.partitions, matches);
}

bool input_may_include(const pulsar::FunctionConfig::Input& input, const SubscriptionOnTopic& subscription) {
  // A short name is in public/default, whatever the namespace of the function is.
  const std::string name = model::full_topic_name(input.topic);
  if (!model::parse_topic(name)) return true;
  if (input.is_pattern) return pattern_may_match(name, subscription);
  // Convert both names to the scalable form, "topic://...", before comparing them. A function's configuration keeps the
  // old "persistent://" name after its input is migrated to a scalable topic.
  return model::to_scalable_topic_name(name) == model::to_scalable_topic_name(subscription.topic);
}

// Every function and sink has an input, so an empty list means that its inputs are unknown.
bool may_read_topic(const pulsar::FunctionConfig& function, const SubscriptionOnTopic& subscription) {
  const auto includes_topic = [&](const auto& input) { return input_may_include(input, subscription); };
  return function.inputs.empty() || std::ranges::any_of(function.inputs, includes_topic);
}

// Returns an empty string unless the name is the default of a function, sink or batch source.
std::string_view namespace_in_default_name(std::string_view subscription) {
  const std::string_view of_source = model::batch_source_namespace(subscription);
  return of_source.empty() ? model::function_namespace(subscription) : of_source;
}

}  // namespace

void FunctionRegistry::add_tenant_of(std::string_view topic) {
  if (const auto name = model::parse_topic(topic)) known_tenants_.emplace(name->tenant);
}

boost::asio::awaitable<Result<void>> FunctionRegistry::protect_if_used_by_function(SubscriptionOnTopic subscription,
                                                                                   model::ProtectionMarks* marks) {
  // The cache outlives a slow search, so that a cleanup of a large cluster spends at most a tenth of its time on it.
  constexpr std::chrono::seconds kMinCacheTime{10};
  constexpr int kCacheTimePerReadTime = 10;
  const Clock::time_point started = Clock::now();
  if (started > cache_.expires) cache_ = Cache{.expires = started + kMinCacheTime};
  const Result<void> read = co_await read_for(subscription.topic, subscription.name);
  cache_.expires = std::max(cache_.expires, started + kCacheTimePerReadTime * (Clock::now() - started));

  bool is_used = cache_.default_names.contains(subscription.name);
  const auto functions = cache_.by_custom_name.equal_range(subscription.name);
  for (auto function = functions.first; function != functions.second && !is_used; ++function)
    is_used = may_read_topic(function->second, subscription);
  if (is_used) marks->all.emplace(subscription.topic, model::Protection::kFunction, subscription.name);
  const std::string default_ns(namespace_in_default_name(subscription.name));
  const bool may_be_used =
      !default_ns.empty() && (!cache_.has_worker || cache_.unanswered_namespaces.contains(default_ns));
  if (read && may_be_used) marks->all.emplace(subscription.topic, model::Protection::kMaybeFunction, subscription.name);
  if (!read) co_return read.error().at("cannot check whether a function or sink uses the subscription");
  co_return kRegistryWasRead;
}

// The topic's namespace shows whether a worker runs. A default subscription name tells the namespace of its function,
// which must be read even if the credentials cannot list it.
boost::asio::awaitable<Result<void>> FunctionRegistry::read_for(std::string topic, std::string subscription) {
  const std::array namespaces{two_part_namespace_of(topic), namespace_in_default_name(subscription)};
  for (const std::string_view ns : namespaces) {
    if (ns.empty()) continue;
    const Result<void> read = co_await read_namespace_once(std::string(ns));
    if (!read) co_return read;
  }
  if (!cache_.has_worker) co_return kRegistryWasRead;
  if (const std::string ns(model::batch_source_namespace(subscription)); !ns.empty()) {
    const Result<void> read = co_await read_sources_once(ns);
    if (!read) co_return read;
  }
  if (!cache_.cluster_search) {
    const Result<void> searched = co_await search_cluster();
    cache_.cluster_search.emplace(searched);
  }
  co_return *cache_.cluster_search;
}

boost::asio::awaitable<Result<void>> FunctionRegistry::search_cluster() {
  const std::vector<std::string> known_tenants(known_tenants_.begin(), known_tenants_.end());
  const std::vector<std::string> none;
  const auto tenants = co_await read_names(pulsar::fixed_path(pulsar::Endpoint::kTenants), known_tenants);
  if (!tenants) co_return tenants.error();
  for (const std::string& tenant : *tenants) {
    const auto namespaces = co_await read_names(pulsar::namespaces_path(tenant), none);
    if (!namespaces) co_return namespaces.error();
    for (const std::string& ns : *namespaces) {
      if (plan::is_three_part_namespace(ns)) continue;  // The functions API has no path for a V1 namespace.
      const Result<void> read = co_await read_namespace_once(ns);
      if (!read) co_return read;
    }
  }
  co_return kRegistryWasRead;
}

// Reads a list of tenants or namespaces. Returns `denied` if the server does not offer it.
boost::asio::awaitable<Result<std::vector<std::string>>> FunctionRegistry::read_names(std::string path,
                                                                                      std::vector<std::string> denied) {
  const Reply reply = co_await get_(path);
  if (reply.ok()) co_return pulsar::decode_string_list(reply.body);
  if (!reply.is_not_offered()) co_return reply.error;
  const bool is_deleted_tenant = reply.status == 404 && path != pulsar::fixed_path(pulsar::Endpoint::kTenants);
  if (!is_deleted_tenant && report_unchecked_tenants_) std::exchange(report_unchecked_tenants_, nullptr)();
  co_return denied;
}

boost::asio::awaitable<Result<void>> FunctionRegistry::read_namespace_once(std::string ns) {
  if (!cache_.namespaces.contains(ns)) {
    const Result<void> read = co_await read_namespace(ns);
    cache_.namespaces.emplace(ns, read);
  }
  co_return cache_.namespaces.at(ns);
}

// Returns the names of the functions, sinks or sources at `path`, or none if no worker responds.
boost::asio::awaitable<Result<std::vector<std::string>>> FunctionRegistry::read_worker_list(std::string ns,
                                                                                            std::string path) {
  const Reply reply = co_await get_(path);
  const bool has_no_worker = co_await has_no_function_worker(get_, reply.status);
  if (has_no_worker) {
    const bool lacks_namespace = cache_.has_worker && reply.is_not_found_by_pulsar;
    if (!lacks_namespace) cache_.unanswered_namespaces.insert(ns);
    co_return std::vector<std::string>();
  }
  if (!reply.ok()) co_return reply.error;
  cache_.has_worker = true;
  co_return pulsar::decode_string_list(reply.body);
}

boost::asio::awaitable<Result<void>> FunctionRegistry::read_sources_once(std::string ns) {
  if (!cache_.source_namespaces.contains(ns)) {
    const auto names = co_await read_worker_list(ns, pulsar::sources_path(ns));
    if (!names) co_return cache_.source_namespaces.emplace(ns, names.error()).first->second;
    for (const std::string& name : *names)
      cache_.default_names.insert(fmt::format("{}{}/{}", model::kBatchSourcePrefix, ns, name));
    cache_.source_namespaces.emplace(ns, kRegistryWasRead);
  }
  co_return cache_.source_namespaces.at(ns);
}

boost::asio::awaitable<Result<void>> FunctionRegistry::read_namespace(std::string ns) {
  const std::array paths{pulsar::functions_path(ns, /*sinks=*/false), pulsar::functions_path(ns, /*sinks=*/true)};
  for (const std::string& path : paths) {
    const auto names = co_await read_worker_list(ns, path);
    if (!names) co_return names.error();
    if (!cache_.has_worker) break;
    for (const std::string& name : *names) {
      cache_.default_names.insert(fmt::format("{}/{}", ns, name));
      const Reply details = co_await get_(path + "/" + urls::percent_encode(name));
      if (details.status == 404) continue;
      if (!details.ok()) co_return details.error;
      const Result<pulsar::FunctionConfig> config = pulsar::decode_function_config(details.body);
      if (!config) co_return config.error();
      if (!config->subscription.empty()) cache_.by_custom_name.emplace(config->subscription, *config);
    }
  }
  co_return kRegistryWasRead;
}

}  // namespace tidemark::cleanup
