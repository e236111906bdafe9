#include "plan/what_if.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <chrono>
#include <span>
#include <tuple>
#include <utility>

#include "base/json/json_writer.h"
#include "base/units.h"
#include "model/policies.h"

namespace tidemark::plan {
namespace {

// The JSON key under which the subscriptions with one Expiry value are listed.
struct PreviewSection {
  Expiry expiry;
  std::string_view json_name;
};
constexpr std::array<PreviewSection, 6> kPreviewSections{{
    {Expiry::kNow, "deleted"},
    {Expiry::kLater, "later"},
    {Expiry::kOnceLoaded, "unloaded"},
    {Expiry::kUnknown, "unknown"},
    {Expiry::kWouldHaveExpiredInPause, "resumed"},
    {Expiry::kReplicated, "replicated"},
}};

bool is_marked_to_keep(const ExpiringSubscription& entry) { return entry.kept != detector::KeptBecause::kNotKept; }

std::optional<Duration> own_expiration_time(const model::Snapshot& snapshot, std::string_view topic) {
  const auto expiration = model::effective_expiration_minutes(snapshot, topic);
  if (expiration.source != model::PolicySource::kTopic) return std::nullopt;
  return std::chrono::minutes{std::min<std::int64_t>(*expiration.value, INT32_MAX)};
}

ExpiringSubscription make_preview_entry(const results::Subscription& subscription,
                                        std::optional<Duration> topic_expire) {
  ExpiringSubscription entry;
  entry.topic_expire = topic_expire;
  entry.topic = results::topic_of(subscription);
  entry.subscription = subscription.cursor;
  entry.group = subscription.group;
  entry.owner = subscription.owner.value_or("");
  entry.state = subscription.state;
  entry.partitions = subscription.partitions.count;
  entry.pinned_bytes = subscription.pinned_bytes;
  entry.protection = subscription.protection;
  if (subscription.longest_pause_ms) entry.longest_pause_seconds = *subscription.longest_pause_ms / 1000;
  if (subscription.silence) entry.keep_reason = subscription.silence->reason;
  return entry;
}

// Applies the policy to one partition of the topic that `entries` belong to.
void preview_partition(const detector::ExpirationPolicy& policy, const results::Topic& partition,
                       std::span<ExpiringSubscription> entries) {
  std::vector<std::size_t> order;
  std::vector<ExpiringSubscription*> freeing;
  for (auto& entry : entries) {
    const auto* cursor = partition.find(entry.subscription);
    if (cursor == nullptr) continue;
    if (entry.protection == model::Protection::kNone) entry.protection = cursor->expiration_protection;
    if (!is_marked_to_keep(entry)) entry.kept = detector::why_kept_beyond(*cursor, policy.expire);
    const auto [expiry, at] = policy.predict(*cursor, partition.loaded);
    if (expiry == Expiry::kConnected) continue;
    ++entry.affected_partitions;
    entry.expiry = std::min(entry.expiry, expiry);
    if (at) entry.expires_ms = std::min(*at, entry.expires_ms.value_or(*at));
    // Compute freed bytes only for unprotected subscriptions that would expire immediately. Skip cursors without a
    // finding, because Tidemark rarely reads the ledger lists of healthy topics.
    if (expiry != Expiry::kNow || !is_finding(cursor->state) || entry.protection != model::Protection::kNone) continue;
    order.push_back(static_cast<std::size_t>(cursor - partition.cursors.data()));
    freeing.push_back(&entry);
  }
  const auto freed = partition.freed.in_order(order);
  for (std::size_t i = 0; i < freed.size(); ++i) freeing[i]->frees += freed[i];
}

// Sorts `list` and shortens it to `max_entries`. Returns the number of dropped entries.
std::size_t sort_and_truncate(std::vector<ExpiringSubscription>& list, std::size_t max_entries) {
  std::ranges::stable_sort(list, {}, [](const auto& entry) {
    return std::tuple(!is_marked_to_keep(entry), sort_key(entry.expires_ms), -entry.frees.bytes);
  });
  const auto size = list.size();
  list.resize(std::min(size, max_entries));
  return size - list.size();
}

void add_to_preview(ExpirationPreview& result, ExpiringSubscription entry, std::size_t max_entries) {
  if (entry.expiry == Expiry::kConnected) return;
  if (entry.expiry != Expiry::kReplicated) {
    ++result.expiring;
    const bool is_protected_or_silenced = entry.keep_reason || entry.protection != model::Protection::kNone;
    if (is_marked_to_keep(entry) && !entry.topic_expire)
      ++(is_protected_or_silenced ? result.protected_or_silenced_count : result.overridden_count);
  }
  result.frees += entry.frees;
  auto& list = result.subscriptions_by_expiry[entry.expiry];
  list.push_back(std::move(entry));
  if (list.size() / 2 > max_entries) result.omitted += sort_and_truncate(list, max_entries);
}

void write_preview_entry(formats::JsonWriter& json, const ExpiringSubscription& entry) {
  json.member("topic", entry.topic);
  json.member("subscription", entry.subscription);
  json.member("state", model::name_of(entry.state));
  json.member("expires_ms", entry.expires_ms);
  json.member("partitions", entry.partitions);
  json.member("affected_partitions", entry.affected_partitions);
  json.member("longest_pause_seconds", entry.longest_pause_seconds);
  json.member("pinned_bytes", entry.pinned_bytes);
  write_members(json, entry.frees);
  json.member("overridden", entry.kept == detector::KeptBecause::kOverridden);
  json.member("silence", entry.keep_reason);
  json.member("protection", formats::or_null(descriptor_of(entry.protection).name));
}

}  // namespace

Result<Duration> parse_expiration(std::string_view text) {
  auto length = parse_duration(text);
  if (length && *length < std::chrono::minutes{1})
    return Error{Errc::kConfig, "the expiration time must be at least 1m, because Pulsar configures it in minutes"};
  return length;
}

ExpirationPreview what_if(const model::Snapshot& snapshot, const results::Evaluation& evaluation, Duration expire,
                          std::size_t max_entries) {
  ExpirationPreview result;
  result.expire = expire;
  result.subscriptions = evaluation.totals().subscriptions.by_state.total();
  result.not_evaluated = snapshot.missing_data_notes;
  if (!snapshot.selection_note.empty()) result.not_evaluated.push_back(snapshot.selection_note);
  if (const auto& coverage = evaluation.coverage; coverage.unknown > 0) {
    result.not_evaluated.push_back(fmt::format("{} of {} could not be read, so more subscriptions may expire.",
                                               coverage.unknown, counted(coverage.listed, "topic")));
  }
  evaluation.subscriptions_by_topic({}, [&](std::span<const results::Subscription> subscriptions) {
    const std::optional<Duration> topic_expire = own_expiration_time(snapshot, subscriptions.front().topic);
    if (topic_expire == Duration{0}) return;
    const detector::ExpirationPolicy policy(snapshot, topic_expire.value_or(expire));
    std::vector<ExpiringSubscription> entries;
    for (const auto& subscription : subscriptions) {
      if (subscription.kind == model::CursorKind::kSubscription)
        entries.push_back(make_preview_entry(subscription, topic_expire));
    }
    for (const auto name : evaluation.partitions_of(subscriptions.front().topic))
      preview_partition(policy, *evaluation.find_topic(name), entries);
    for (auto& entry : entries) add_to_preview(result, std::move(entry), max_entries);
  });
  for (const auto& section : kPreviewSections)
    result.omitted += sort_and_truncate(result.subscriptions_by_expiry[section.expiry], max_entries);
  return result;
}

std::string what_if_json(const ExpirationPreview& result) {
  return formats::json_object([&](formats::JsonWriter& json) {
    json.member("expire_seconds", std::int64_t{result.expire.count() / 1000});
    json.member("subscriptions", result.subscriptions);
    json.member("expiring", result.expiring);
    json.member("protected_or_silenced", result.protected_or_silenced_count);
    json.member("overridden", result.overridden_count);
    model::FreedStorage lower_bound = result.frees;
    lower_bound.known = true;
    write_members(json, lower_bound);
    json.member("frees_complete", result.frees.known);
    json.values("not_evaluated", result.not_evaluated);
    for (const auto& section : kPreviewSections) {
      json.objects(section.json_name, result.subscriptions_by_expiry.at(section.expiry),
                   [&](const auto& entry) { write_preview_entry(json, entry); });
    }
    json.member("omitted", static_cast<std::int64_t>(result.omitted));
  });
}

}  // namespace tidemark::plan
