#include "poller/inventory/filter.h"

#include <algorithm>
#include <ranges>
#include <string_view>

#include "model/names.h"

namespace tidemark::inventory {
namespace {

bool is_in_tenant_or_namespace(const Filter& filter, const model::TopicPlaces& places) {
  return filter.only_tenants.contains(places.tenant) || model::has_any(filter.only_namespaces, places.namespaces);
}

}  // namespace

Filter Filter::covering(const model::Selection& selection) {
  Filter filter;
  for (const std::string& place : std::views::keys(selection.members))
    (model::is_topic_place(place) ? filter.only_topics : filter.only_namespaces).insert(place);
  if (filter.has_place()) return filter;
  if (!selection.topics.empty()) return {.only_topics = selection.topics};
  if (!selection.namespaces.empty()) return {.only_namespaces = selection.namespaces};
  return {.only_tenants = selection.tenants};
}

model::NameSet Filter::tenant_names() const {
  model::NameSet names = only_tenants;
  const auto add_tenant_of = [&](std::string_view ns) { names.emplace(ns.substr(0, ns.find('/'))); };
  for (const std::string& ns : only_namespaces) add_tenant_of(ns);
  for (const std::string& topic : only_topics) add_tenant_of(model::namespace_of(topic));
  return names;
}

bool Filter::matches_tenant(const std::string& name) const { return !has_place() || tenant_names().contains(name); }

bool Filter::has_place_in(const std::string& name) const {
  const auto has_topic = [&](std::string_view domain) {
    const std::string prefix = std::string(domain) + name + "/";
    const auto next = only_topics.lower_bound(prefix);
    return next != only_topics.end() && next->starts_with(prefix);
  };
  const std::string any_topic = name + "/topic";
  if (!has_place() || is_in_tenant_or_namespace(*this, model::TopicPlaces(any_topic))) return true;
  return has_topic("persistent://") || has_topic(model::kScalablePrefix);
}

bool Filter::names_topic(const std::string& name) const {
  if (!has_place()) return true;
  const model::TopicPlaces places(name);
  return is_in_tenant_or_namespace(*this, places) || model::has_any(only_topics, std::span(places.topics).first(2));
}

bool Filter::matches_topic(const std::string& name) const {
  if (namespaces.has_patterns()) {
    const auto parts = model::parse_topic(name);  // empty for an unknown domain
    if (!namespaces.contains(parts ? parts->ns : model::namespace_of(model::to_scalable_topic_name(name))))
      return false;
  }
  if (names_topic(name)) return true;
  if (only_topics.empty()) return false;
  const auto segment = model::parse_segment(name);
  const std::string scalable = segment ? segment->topic : model::to_scalable_topic_name(name);
  if (only_topics.contains(scalable)) return true;
  if (name.starts_with("persistent://")) return false;
  return std::ranges::any_of(
      only_topics, [&](const std::string& topic) { return model::to_scalable_topic_name(topic) == scalable; });
}

bool Filter::has_only_scalable_topics() const {
  if (only_topics.empty() || !only_tenants.empty() || !only_namespaces.empty()) return false;
  return std::ranges::all_of(only_topics, model::is_scalable);
}

}  // namespace tidemark::inventory
