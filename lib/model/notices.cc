#include "model/notices.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/time.h"
#include "base/tokens.h"
#include "model/keeps.h"
#include "model/name_glob.h"
#include "model/names.h"
#include "model/namespace_view.h"
#include "model/snapshot.h"

namespace tidemark::model {
namespace {

constexpr std::string_view kNoticeKeyPrefix = "tidemark.notice:";

// Three such names fit in the path of the request that deletes the property, even if every byte is percent-encoded.
std::string notice_key_part(std::string_view name) {
  std::string part = keep_glob_for(shorten_reason(name));
  std::ranges::replace(part, ':', '?');
  return part;
}

// Unlike the other parts, a group keeps its `*` and its colons.
std::string notice_key_group(std::string_view group) {
  const std::string shortened = shorten_reason(group);
  std::string part;
  std::string_view rest = shortened;
  for (std::size_t star = rest.find('*'); star != std::string_view::npos; star = rest.find('*')) {
    part += keep_glob_for(rest.substr(0, star)) + '*';
    rest.remove_prefix(star + 1);
  }
  return part + keep_glob_for(rest);
}

// Returns the policies that hold the topic's notices, and the topic's name within that namespace.
std::pair<const NamespaceView*, KeepPlace> find_notice_place(const Snapshot& snapshot, std::string_view topic) {
  for (const KeepPlace& place : keep_places(topic)) {
    const auto ns = snapshot.namespaces.find(std::string(place.ns));
    if (ns != snapshot.namespaces.end() && ns->second.policies_known) return {&ns->second, place};
  }
  return {nullptr, {}};
}

bool has_notice_key(const NamespaceView& ns) {
  const auto first = ns.properties.lower_bound(std::string(kNoticeKeyPrefix));
  return first != ns.properties.end() && is_notice_key(first->first);
}

}  // namespace

Notices parse_notices(std::string_view value) {
  Notices notices;
  while (!value.empty()) {
    std::string_view words = trimmed(take_until(value, ';'));
    const OptionalTime due_ms = parse_iso8601(take_until(words, ' '));
    const bool has_keyword = take_until(words, ' ') == "announced";
    const OptionalTime announced_ms = parse_iso8601(words);
    if (!has_keyword || !is_at_or_before(announced_ms, due_ms)) return {};
    notices.push_back({.due_ms = *due_ms, .announced_ms = *announced_ms});
  }
  return notices;
}

std::string format_notices(const Notices& notices) {
  std::vector<std::string> parts;
  for (const Notice& notice : notices)
    parts.push_back(fmt::format("{} announced {}", format_iso8601(notice.due_ms), format_iso8601(notice.announced_ms)));
  return fmt::to_string(fmt::join(parts, "; "));
}

bool is_notice_key(std::string_view key) { return key.starts_with(kNoticeKeyPrefix); }

std::string notice_key_prefix(const Snapshot& snapshot, const NamespaceView& ns) {
  std::string_view cluster = snapshot.defaults.cluster;
  // Only a super-user can read the brokers' settings.
  if (cluster.empty() && ns.replication_clusters.size() == 1) cluster = ns.replication_clusters.front();
  return cluster.empty() ? "" : fmt::format("{}{}:", kNoticeKeyPrefix, notice_key_part(cluster));
}

std::optional<NoticeProperty> notice_property(const Snapshot& snapshot, const NoticeSubject& subject,
                                              NoticeScope scope) {
  const auto [ns, place] = find_notice_place(snapshot, subject.topic);
  const std::string prefix = ns != nullptr ? notice_key_prefix(snapshot, *ns) : "";
  if (prefix.empty()) return std::nullopt;
  const std::string topic = scope == NoticeScope::kNamespace ? "*" : notice_key_part(without_partition(place.topic));
  const std::string group =
      scope == NoticeScope::kSubscription ? escape_as_glob(subject.name) : std::string(subject.group);
  return NoticeProperty{std::string(place.ns), fmt::format("{}{}:{}", prefix, topic, notice_key_group(group))};
}

std::vector<FoundNotice> find_notices(const Snapshot& snapshot, const NoticeSubject& subject,
                                      OptionalTime leftover_since_ms, TimeMs now) {
  const NamespaceView* ns = leftover_since_ms ? find_notice_place(snapshot, subject.topic).first : nullptr;
  if (ns == nullptr || !has_notice_key(*ns)) return {};
  std::vector<FoundNotice> found;
  std::string previous_key;
  for (const NoticeScope scope : {NoticeScope::kSubscription, NoticeScope::kTopic, NoticeScope::kNamespace}) {
    if (scope == NoticeScope::kNamespace && subject.is_protected) continue;
    const std::optional<NoticeProperty> property = notice_property(snapshot, subject, scope);
    if (!property || std::exchange(previous_key, property->key) == property->key) continue;
    const auto stored = ns->properties.find(property->key);
    if (stored == ns->properties.end()) continue;
    for (const Notice& notice : parse_notices(stored->second)) {
      if (notice.covers(leftover_since_ms, now)) found.push_back({*property, scope, notice});
    }
  }
  std::ranges::stable_sort(found, {}, [](const FoundNotice& one) { return one.notice.due_ms; });
  return found;
}

}  // namespace tidemark::model
