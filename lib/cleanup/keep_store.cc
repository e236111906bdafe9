#include "cleanup/keep_store.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "model/keeps.h"
#include "model/names.h"
#include "model/snapshot.h"

namespace tidemark::cleanup {
namespace {

// Reads each namespace's policies once.
class KeepPolicies {
 public:
  explicit KeepPolicies(AdminApi& api) : api_(&api) {}

  // Reads the first namespace that exists of those that can hold the topic's keeps, and returns it.
  Result<model::KeepPlace> read_place(const std::string& topic) {
    const std::vector<model::KeepPlace> places = model::keep_places(topic);
    for (const model::KeepPlace& place : places) {
      const std::string ns(place.ns);
      if (!snapshot_.namespaces.contains(ns)) {
        Result<std::optional<NamespacePolicies>> read = read_namespace_policies(*api_, ns);
        if (!read) return read.error();
        snapshot_.namespaces[ns] = read->value_or(NamespacePolicies{}).view;
      }
      if (snapshot_.namespaces[ns].policies_known) return place;
    }
    return places.front();
  }

  const model::Snapshot& snapshot() const { return snapshot_; }

 private:
  AdminApi* api_;
  model::Snapshot snapshot_;
};

KeepResult locate_keep(KeepPolicies& policies, const KeepRequest& request) {
  const std::vector<model::KeepPlace> places = model::keep_places(request.topic);
  const Result<model::KeepPlace> read = places.size() > 1 ? policies.read_place(request.topic) : places.front();
  const model::KeepPlace& place = read ? *read : places.front();
  KeepResult result{request, std::string(place.ns),
                    model::keep_key(place.topic, model::keep_glob_for(request.subscription))};
  if (!read) result.error = read.error();
  if (result.key.size() > model::kMaxKeepKeyBytes) {
    result.error = Error{Errc::kTooLarge, fmt::format("its key would exceed {} bytes. Set a keep with a glob instead",
                                                      model::kMaxKeepKeyBytes)};
  }
  return result;
}

NamespaceProperties missing_keeps(const std::vector<KeepResult*>& wanted, const model::NamespaceView& ns) {
  NamespaceProperties missing;
  for (const KeepResult* one : wanted) {
    const model::KeepTerms terms = model::KeepTerms::parse(one->request.value);
    const model::Keep* stored = ns.keeps ? ns.keeps->find(one->key) : nullptr;
    if (stored != nullptr && stored->terms.lasts_as_long_as(terms)) continue;
    std::string& value = missing.try_emplace(one->key, one->request.value).first->second;
    if (!model::KeepTerms::parse(value).lasts_as_long_as(terms)) value = one->request.value;
  }
  return missing;
}

}  // namespace

std::vector<KeepResult> store_keeps(AdminApi& api, const Put& put, const std::vector<KeepRequest>& requests) {
  KeepPolicies policies(api);
  std::vector<KeepResult> results;
  results.reserve(requests.size());
  std::map<std::string, std::vector<KeepResult*>> by_namespace;
  for (const KeepRequest& request : requests) {
    KeepResult& result = results.emplace_back(locate_keep(policies, request));
    if (!result.error) by_namespace[result.ns].push_back(&result);
  }
  for (const auto& entry : by_namespace) {
    const std::vector<KeepResult*>& wanted = entry.second;
    NamespaceProperties missing;  // according to the latest policies
    const Result<NamespaceProperties> set = set_namespace_properties(
        api, put, entry.first, [&](const model::NamespaceView& ns) { return missing = missing_keeps(wanted, ns); });
    for (KeepResult* result : wanted) {
      if (set) {
        result->is_new = set->contains(result->key);
      } else if (missing.empty() || missing.contains(result->key)) {
        result->error = set.error();
      }
    }
  }
  return results;
}

Result<std::vector<plan::PlanKeep>> keeps_missing_in_pulsar(AdminApi& api, std::vector<plan::PlanKeep> keeps,
                                                            TimeMs now) {
  KeepPolicies policies(api);
  for (const plan::PlanKeep& keep : keeps) {
    if (const Result<model::KeepPlace> read = policies.read_place(keep.topic); !read) return read.error();
  }
  std::erase_if(keeps, [&](const plan::PlanKeep& keep) {
    const model::Keep* stored = model::find_keeps(policies.snapshot(), keep.topic, keep.subscription).longest();
    return !keep.is_for_other_cluster && stored != nullptr && !stored->terms.has_ended(now);
  });
  return keeps;
}

}  // namespace tidemark::cleanup
