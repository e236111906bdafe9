#include "cleanup/what_if.h"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <span>
#include <string_view>
#include <tuple>

#include "base/units.h"
#include "cleanup/topic_trim.h"
#include "detect/rules/policy/expiration.h"
#include "formats/json/json_writer.h"
#include "formats/text/escape.h"

namespace tidemark::cleanup {
namespace {

// What the expiration policy does to a subscription. Brokers apply it to each partition separately.
struct ExpirationOutcome {
  const results::Subscription* subscription = nullptr;
  // The longest pause on the partitions that have each outcome; empty if none has.
  std::optional<Duration> deleted = {};
  std::optional<Duration> resumed = {};
  std::optional<Duration> at_risk = {};
  // Whether a partition would be affected if it were not replicated or unloaded.
  bool replicated = false;
  bool unloaded = false;
  model::Protection protection = model::Protection::kNone;
  Freed frees = {};
};

// Adds one partition to `outcome`. Returns true if the cursor would expire now.
bool add_partition(ExpirationOutcome& outcome, const model::CursorVerdict& cursor, bool is_unloaded, TimeMs now,
                   Duration expire) {
  detect::Absence absence;
  if (is_consumerless(cursor.state) && cursor.consumers.value_or(0) == 0 && cursor.since_ms)
    absence.present = Duration{now - *cursor.since_ms};
  if (cursor.longest_pause_ms) absence.longest = Duration{*cursor.longest_pause_ms};
  const auto expiry = detect::under_expiration(absence, expire);
  if (expiry == detect::Expiry{} && !detect::may_expire_before_return(absence, expire)) return false;
  if (cursor.replicated || (is_unloaded && !expiry.expired_in_pause)) {
    (cursor.replicated ? outcome.replicated : outcome.unloaded) = true;
    return false;
  }
  for (const auto protection : {cursor.protection, cursor.expiration_protection}) {
    if (outcome.protection == model::Protection::kNone) outcome.protection = protection;
  }
  if (expiry == detect::Expiry{}) outcome.at_risk = std::max(outcome.at_risk, absence.longest);
  if (expiry.expired_in_pause) outcome.resumed = std::max(outcome.resumed, absence.longest);
  if (!expiry.expires_now || is_unloaded) return false;
  outcome.deleted = std::max(outcome.deleted, absence.present);
  return true;
}

// Fills in `outcomes`, which belong to one topic.
void find_outcomes(const model::Snapshot& snapshot, const results::Evaluation& evaluation, Duration expire,
                   std::vector<ExpirationOutcome>& outcomes) {
  for (const auto name : evaluation.partitions_of(outcomes.front().subscription->topic)) {
    const auto partition = evaluation.find_topic(name);
    std::vector<std::string_view> names;
    std::vector<ExpirationOutcome*> freeing;
    for (auto& outcome : outcomes) {
      const auto* cursor = partition->find(outcome.subscription->cursor);
      if (cursor == nullptr) continue;
      const bool expires =
          add_partition(outcome, *cursor, partition->loaded == model::Loaded::kNo, evaluation.at_ms, expire);
      if (!expires || outcome.protection != model::Protection::kNone) continue;
      names.push_back(cursor->cursor);
      freeing.push_back(&outcome);
    }
    if (names.empty()) continue;
    const auto freed = freed_in_order(snapshot, partition->view.get(), names);
    for (std::size_t i = 0; i < freed.size(); ++i) freeing[i]->frees += freed[i];
  }
}

void add_outcome(WhatIf& result, const ExpirationOutcome& outcome) {
  const auto& subscription = *outcome.subscription;
  const auto add_to = [&](std::vector<Expired>& list, Duration pause) -> Expired& {
    auto& entry = list.emplace_back();
    entry.topic = results::topic_of(subscription);
    entry.subscription = subscription.cursor;
    entry.state = subscription.state;
    entry.pause = pause;
    entry.pinned_bytes = subscription.pinned_bytes;
    entry.protection = outcome.protection;
    if (subscription.silence) entry.keep_reason = subscription.silence->reason;
    return entry;
  };
  if (outcome.resumed) add_to(result.resumed, *outcome.resumed).inactive_again = outcome.deleted.has_value();
  if (outcome.deleted) {
    const auto frees = outcome.protection == model::Protection::kNone ? outcome.frees : Freed{};
    result.frees += add_to(result.deleted, *outcome.deleted).frees = frees;
  }
  if (outcome.resumed || outcome.deleted) {
    ++result.expiring;
    if (outcome.resumed && outcome.deleted) ++result.inactive_again;
    if (subscription.silence || outcome.protection != model::Protection::kNone) ++result.must_keep;
  } else if (outcome.at_risk) {
    add_to(result.at_risk, *outcome.at_risk);
  } else if (outcome.replicated || outcome.unloaded) {
    ++(outcome.replicated ? result.replicated : result.unloaded);
  }
}

void sort_and_truncate(WhatIf& result, std::size_t max_entries) {
  const auto longer = [](const Expired& a, const Expired& b) {
    return std::tie(b.pause, a.topic) < std::tie(a.pause, b.topic);
  };
  std::stable_sort(result.resumed.begin(), result.resumed.end(), longer);
  std::stable_sort(result.at_risk.begin(), result.at_risk.end(), longer);
  std::stable_sort(result.deleted.begin(), result.deleted.end(),
                   [](const auto& a, const auto& b) { return a.frees.bytes > b.frees.bytes; });
  for (auto* list : {&result.resumed, &result.at_risk, &result.deleted}) {
    if (list->size() <= max_entries) continue;
    result.omitted += list->size() - max_entries;
    list->resize(max_entries);
  }
}

std::string lines_of(std::string_view heading, const std::vector<Expired>& expired) {
  if (expired.empty()) return {};
  auto text = fmt::format("\n{}\n", heading);
  for (const auto& entry : expired) {
    const auto protection = descriptor_of(entry.protection).reason;
    auto kept = entry.keep_reason ? "; silenced: " + *entry.keep_reason : "";
    if (!protection.empty()) kept = fmt::format("; protected: {}", protection);
    text +=
        formats::escape_unprintable(fmt::format(
            "  {} [{}]: {}, a pause of {}; pins {}{}{}{}", entry.topic, entry.subscription, model::name_of(entry.state),
            format_duration(entry.pause), entry.pinned_bytes ? format_bytes(*entry.pinned_bytes) : "an unknown amount",
            protection.empty() ? ", frees " + to_text(entry.frees) : "", entry.inactive_again ? "; inactive again" : "",
            kept)) +
        "\n";
  }
  return text;
}

void write(formats::JsonWriter& json, std::string_view name, const std::vector<Expired>& expired) {
  json.objects(name, expired, [&](const Expired& entry) {
    json.member("topic", entry.topic);
    json.member("subscription", entry.subscription);
    json.member("state", model::name_of(entry.state));
    json.member("pause_seconds", entry.pause.count() / 1000);
    json.member("pinned_bytes", entry.pinned_bytes);
    write_members(json, entry.frees);
    json.member("inactive_again", entry.inactive_again);
    json.member("silence", entry.keep_reason);
    json.member("protection", formats::or_null(descriptor_of(entry.protection).name));
  });
}

}  // namespace

Result<Duration> parse_expiration(std::string_view text) {
  auto length = parse_duration(text);
  if (length && *length < std::chrono::minutes{1})
    return Error{Errc::kConfig, "the expiration time must be at least 1m, because Pulsar configures it in minutes"};
  return length;
}

WhatIf what_if(const model::Snapshot& snapshot, const results::Evaluation& evaluation, Duration expire,
               std::size_t max_entries) {
  WhatIf result;
  result.expire = expire;
  result.subscriptions = static_cast<std::size_t>(evaluation.totals().subscriptions.by_state.total());
  const auto consumerless = model::StateSet::where(model::is_consumerless);
  evaluation.subscriptions_by_topic({}, [&](std::span<const results::Subscription> subscriptions) {
    std::vector<ExpirationOutcome> outcomes;
    for (const auto& subscription : subscriptions) {
      if (subscription.kind != model::CursorKind::kSubscription) continue;
      if (subscription.longest_pause_ms) ++result.with_known_pauses;
      if (subscription.longest_pause_ms || subscription.partitions.states.intersects(consumerless))
        outcomes.push_back({&subscription});
    }
    if (outcomes.empty()) return;
    find_outcomes(snapshot, evaluation, expire, outcomes);
    for (const auto& outcome : outcomes) add_outcome(result, outcome);
    const auto longest = std::max({result.resumed.size(), result.at_risk.size(), result.deleted.size()});
    if (longest / 2 > max_entries) sort_and_truncate(result, max_entries);
  });
  sort_and_truncate(result, max_entries);
  return result;
}

std::string what_if_text(const WhatIf& result) {
  auto text = fmt::format(
      "An expiration of {} would have deleted {} of {}: {} now inactive, which frees {}, and {} that resumed later "
      "and would have lost backlog{}.\n",
      format_duration(result.expire), result.expiring, counted(result.subscriptions, "subscription"),
      result.deleted.size(), to_text(result.frees), result.resumed.size(),
      result.inactive_again > 0 ? fmt::format(" ({} of them inactive again)", result.inactive_again) : "");
  if (result.must_keep > 0) {
    text += fmt::format("Do not set this expiration time: it would delete {}.\n",
                        counted(result.must_keep, "protected or silenced subscription"));
  }
  text += lines_of("Resumed: a consumer returned after a longer pause", result.resumed);
  text += lines_of("Inactive: no activity seen for longer than the expiration time", result.deleted);
  text += lines_of("At risk: 1.5 times the longest pause exceeds the expiration time", result.at_risk);
  text += fmt::format("\nChecked {} for the risk of future expiration. The check needs two earlier pauses.\n",
                      counted(result.with_known_pauses, "subscription"));
  if (result.unloaded > 0)
    text += counted(result.unloaded, "subscription") + " would not expire while the topic is unloaded.\n";
  if (result.replicated > 0) text += counted(result.replicated, "replicated subscription") + " would not expire.\n";
  return text;
}

std::string what_if_json(const WhatIf& result) {
  return formats::json_object([&](formats::JsonWriter& json) {
    json.member("expire_seconds", result.expire.count() / 1000);
    json.member("subscriptions", static_cast<std::int64_t>(result.subscriptions));
    json.member("expiring", static_cast<std::int64_t>(result.expiring));
    json.member("inactive_again", static_cast<std::int64_t>(result.inactive_again));
    json.member("protected_or_silenced", static_cast<std::int64_t>(result.must_keep));
    json.member("with_known_pauses", static_cast<std::int64_t>(result.with_known_pauses));
    write_members(json, {result.frees.bytes, result.frees.offloaded_bytes, true});
    json.member("frees_complete", result.frees.known);
    write(json, "resumed", result.resumed);
    write(json, "deleted", result.deleted);
    write(json, "at_risk", result.at_risk);
    json.member("unloaded", static_cast<std::int64_t>(result.unloaded));
    json.member("replicated", static_cast<std::int64_t>(result.replicated));
    if (result.omitted > 0) json.member("omitted", static_cast<std::int64_t>(result.omitted));
  });
}

}  // namespace tidemark::cleanup
