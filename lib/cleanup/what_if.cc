#include "cleanup/what_if.h"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <map>
#include <span>
#include <string_view>
#include <tuple>
#include <utility>

#include "base/units.h"
#include "cleanup/topic_trim.h"
#include "detect/rules/policy/expiration.h"
#include "formats/json/json_writer.h"
#include "formats/text/escape.h"
#include "model/lookup.h"
#include "report/logical.h"
#include "retention/protection.h"

namespace tidemark::cleanup {
namespace {

using Key = std::pair<std::string_view, std::string_view>;  // topic and subscription

detect::Absence absence_of(const model::CursorVerdict& verdict, TimeMs now, std::optional<Duration> longest_pause) {
  detect::Absence absence;
  if (report::is_consumerless(verdict.state) && verdict.consumers.value_or(0) == 0 && verdict.since_ms) {
    absence.present = Duration{now - *verdict.since_ms};
  }
  absence.longest = longest_pause;
  return absence;
}

Expired expired_of(const model::CursorVerdict& verdict, model::Protection protection, Duration pause) {
  Expired entry;
  entry.topic = verdict.topic.str();
  entry.subscription = verdict.cursor.str();
  entry.state = verdict.state;
  entry.pause = pause;
  entry.pinned_bytes = verdict.pinned_bytes;
  entry.protection = protection;
  if (verdict.silence) entry.keep_reason = verdict.silence->reason;
  return entry;
}

// `topic` may be null. `protections` has one element for each of its cursors.
void add_subscription(WhatIf& result, std::span<const model::Protection> protections, const model::TopicView* topic,
                      const model::CursorVerdict& verdict, const detect::Absence& absence) {
  ++result.subscriptions;
  if (absence.longest) ++result.with_known_pauses;
  auto outcome = detect::under_expiration(absence, result.expire);
  const bool at_risk = outcome == detect::Expiry{} && detect::may_expire_before_return(absence, result.expire);
  if (outcome == detect::Expiry{} && !at_risk) return;
  const auto* cursor = topic != nullptr ? model::find_cursor(*topic, verdict.cursor) : nullptr;
  if (cursor != nullptr && cursor->replicated) {
    ++result.replicated;
    return;
  }
  if (!outcome.expired_in_pause && topic != nullptr && topic->loaded == model::Loaded::kNo) {
    ++result.unloaded;
    return;
  }
  if (topic != nullptr && topic->loaded == model::Loaded::kNo) outcome.expires_now = false;
  auto protection = verdict.protection;
  if (protection == model::Protection::kNone && cursor != nullptr)
    protection = protections[static_cast<std::size_t>(cursor - topic->cursors.data())];
  if (at_risk) result.at_risk.push_back(expired_of(verdict, protection, *absence.longest));
  if (outcome.expired_in_pause) result.resumed.push_back(expired_of(verdict, protection, *absence.longest));
  if (outcome.expired_in_pause) result.resumed.back().inactive_again = outcome.expires_now;
  if (outcome.expires_now) result.deleted.push_back(expired_of(verdict, protection, *absence.present));
  if (outcome.expired_in_pause || outcome.expires_now) ++result.expiring;
  if (outcome.expired_in_pause && outcome.expires_now) ++result.inactive_again;
  if ((outcome.expired_in_pause || outcome.expires_now) && (verdict.silence || protection != model::Protection::kNone))
    ++result.must_keep;
}

// Adds the subscriptions of a topic that has no view in the snapshot. Its row has the few values that are needed.
void add_packed_topic(WhatIf& result, const retention::Protections& protections, const model::TopicRow& row,
                      TimeMs now) {
  model::TopicSummary summary;
  row.read_summary(summary);
  model::TopicView topic;
  topic.name = row.name();
  topic.loaded = summary.loaded;
  auto& view = topic.cursors.emplace_back();
  const auto verdicts = row.verdicts(now);
  for (std::size_t i = 0; i < verdicts.size(); ++i) {
    const auto& cursor = summary.cursors[i];
    if (cursor.kind != model::CursorKind::kSubscription) continue;
    view.name = cursor.name;
    view.replicated = cursor.replicated;
    view.consumers = verdicts[i].consumers;
    const auto pause = cursor.longest_pause_ms != 0 ? std::optional(Duration{cursor.longest_pause_ms}) : std::nullopt;
    add_subscription(result, protections.against_expiration(topic), &topic, verdicts[i],
                     absence_of(verdicts[i], now, pause));
  }
}

// `deleted` are the entries of one topic.
void add_freed_bytes(std::span<Expired> deleted, const model::Snapshot& snapshot, Freed& total) {
  std::vector<std::string_view> names;
  for (const auto& entry : deleted) {
    if (entry.protection == model::Protection::kNone) names.push_back(entry.subscription);
  }
  if (names.empty()) return;
  const auto freed = freed_in_order(snapshot, deleted.front().topic, names);
  auto next = freed.begin();
  for (auto& entry : deleted) {
    if (entry.protection == model::Protection::kNone) entry.frees = *next++;
    total += entry.frees;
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
  json.key(name);
  json.begin_array();
  for (const auto& entry : expired) {
    json.begin_object();
    json.member("topic", entry.topic);
    json.member("cursor", entry.subscription);
    json.member("state", model::name_of(entry.state));
    json.member("pause_seconds", entry.pause.count() / 1000);
    json.member("pinned_bytes", entry.pinned_bytes);
    write_members(json, entry.frees);
    json.member("away_again", entry.inactive_again);
    json.member("exception", entry.keep_reason);
    const auto protection = descriptor_of(entry.protection).name;
    json.member("protection", protection.empty() ? std::nullopt : std::optional(protection));
    json.end_object();
  }
  json.end_array();
}

}  // namespace

Result<Duration> parse_expiration(std::string_view text) {
  auto length = parse_duration(text);
  if (length && *length < std::chrono::minutes{1})
    return Error{Errc::kConfig, "the expiration time must be at least 1m, because Pulsar configures it in minutes"};
  return length;
}

WhatIf what_if(const model::Snapshot& snapshot, const model::Evaluation& evaluation, Duration expire,
               std::size_t max_entries) {
  WhatIf result;
  result.expire = expire;
  const retention::Protections protections(snapshot);
  std::map<Key, std::optional<Duration>> pauses;
  for (const auto& entry : evaluation.pauses) pauses[{entry.topic, entry.cursor}] = entry.longest;
  std::vector<model::Protection> of_topic;  // empty until the current topic is classified
  const auto add = [&](const model::CursorVerdict& verdict) {
    if (verdict.kind != model::CursorKind::kSubscription) return;
    const auto* topic = model::find_topic(snapshot, verdict.topic);
    if (topic == nullptr && model::find_row(evaluation, verdict.topic) != nullptr) return;
    const auto pause = pauses.find({verdict.topic, verdict.cursor});
    if (topic != nullptr && of_topic.empty()) of_topic = protections.against_expiration(*topic);
    add_subscription(result, of_topic, topic, verdict,
                     absence_of(verdict, evaluation.at_ms, pause != pauses.end() ? pause->second : std::nullopt));
  };
  std::size_t finished = 0;  // entries of `deleted` that belong to earlier topics
  const auto finish_topic = [&] {
    add_freed_bytes(std::span(result.deleted).subspan(finished), snapshot, result.frees);
    const auto longest = std::max({result.resumed.size(), result.at_risk.size(), result.deleted.size()});
    if (longest / 2 > max_entries) sort_and_truncate(result, max_entries);
    finished = result.deleted.size();
    of_topic.clear();
  };
  const auto& cursors = evaluation.cursors;
  for (std::size_t i = 0; i < cursors.size(); ++i) {
    add(cursors[i]);
    if (i + 1 == cursors.size() || cursors[i + 1].topic != cursors[i].topic) finish_topic();
  }
  for (const auto& row : evaluation.rows) {
    if (row.expanded && model::find_topic(snapshot, row.name()) != nullptr) continue;
    add_packed_topic(result, protections, row, evaluation.at_ms);
    finish_topic();
  }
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
  formats::JsonWriter json;
  json.begin_object();
  json.member("expire_seconds", result.expire.count() / 1000);
  json.member("subscriptions", static_cast<std::int64_t>(result.subscriptions));
  json.member("would_go", static_cast<std::int64_t>(result.expiring));
  json.member("away_again", static_cast<std::int64_t>(result.inactive_again));
  json.member("protected_or_silenced", static_cast<std::int64_t>(result.must_keep));
  json.member("with_rhythm", static_cast<std::int64_t>(result.with_known_pauses));
  write_members(json, {result.frees.bytes, result.frees.offloaded_bytes, true});
  json.member("all_told", result.frees.known);
  write(json, "hurt", result.resumed);
  write(json, "deleted", result.deleted);
  write(json, "at_risk", result.at_risk);
  json.member("unloaded", static_cast<std::int64_t>(result.unloaded));
  json.member("replicated", static_cast<std::int64_t>(result.replicated));
  if (result.omitted > 0) json.member("omitted", static_cast<std::int64_t>(result.omitted));
  json.end_object();
  return json.take();
}

}  // namespace tidemark::cleanup
