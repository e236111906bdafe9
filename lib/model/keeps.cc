#include "model/keeps.h"

#include <fmt/format.h>

#include <algorithm>
#include <functional>
#include <optional>
#include <utility>

#include "base/ascii.h"
#include "base/name_pattern.h"
#include "base/text/escape.h"
#include "base/text/utf8.h"
#include "base/tokens.h"
#include "model/names.h"
#include "model/properties.h"
#include "model/snapshot.h"

namespace tidemark::model {
namespace {

constexpr std::string_view kKeepKeyPrefix = "tidemark.keep:";

std::size_t first_character_bytes(std::string_view text) {
  return std::max<std::size_t>(1, formats::first_code_point(text).bytes);
}

// fnmatch() would also interpret `[`, and would let `?` match one byte of a character. A `+` also matches a space,
// because `pulsar-admin namespaces set-property` turns spaces into that.
bool keep_glob_matches(std::string_view glob, std::string_view text) {
  std::optional<std::string_view> after_star;
  std::string_view text_at_star;
  while (!text.empty()) {
    if (glob.starts_with('*')) {
      glob.remove_prefix(1);
      after_star = glob;
      text_at_star = text;
    } else if (glob.starts_with('?')) {
      glob.remove_prefix(1);
      text.remove_prefix(first_character_bytes(text));
    } else if (glob.starts_with(text.front()) || (glob.starts_with('+') && text.starts_with(' '))) {
      glob.remove_prefix(1);
      text.remove_prefix(1);
    } else if (after_star) {
      text_at_star.remove_prefix(first_character_bytes(text_at_star));
      glob = *after_star;
      text = text_at_star;
    } else {
      return false;
    }
  }
  return glob.find_first_not_of('*') == std::string_view::npos;
}

// Also accepts a glob that repeats the namespace, as in "shop/audit/entries".
bool keep_covers_topic(std::string_view glob, std::string_view ns, std::string_view topic) {
  const auto matches = [&](std::string_view own) {
    return keep_glob_matches(own, topic) || keep_glob_matches(own, without_partition(topic));
  };
  const bool repeats_namespace = glob.starts_with(ns) && glob.substr(ns.size()).starts_with('/');
  return matches(glob) || (repeats_namespace && matches(glob.substr(ns.size() + 1)));
}

std::optional<Keep> parse_keep(const std::string& key, std::string_view value) {
  if (!key.starts_with(kKeepKeyPrefix)) return std::nullopt;
  std::string_view rest = std::string_view(key).substr(kKeepKeyPrefix.size());
  if (rest.starts_with("persistent://") || is_scalable(rest)) rest = without_domain(rest);
  const std::string_view topic = take_until(rest, ':');
  if (topic.empty() || rest.empty()) return std::nullopt;
  return Keep{key, std::string(topic), std::string(rest), KeepTerms::parse(value)};
}

}  // namespace

KeepTerms KeepTerms::parse(std::string_view value) {
  constexpr std::string_view kUntil = "until ";
  constexpr std::size_t kDateEnd = kUntil.size() + std::string_view("YYYY-MM-DD").size();
  value = trimmed(value);
  std::string start(value.substr(0, kDateEnd + 1));
  std::ranges::replace(start, '+', ' ');
  start.resize(kDateEnd + 1, ' ');
  KeepTerms terms;
  if (start.starts_with(kUntil) && start.ends_with(' '))
    terms.until_ms = parse_end_of_day(start.substr(kUntil.size(), kDateEnd - kUntil.size()));
  terms.has_unreadable_date = !terms.until_ms && std::ranges::equal(start.substr(0, kUntil.size()), kUntil, {}, lower);
  if (terms.until_ms) value = trimmed(value.substr(std::min(value.size(), start.size())));
  terms.reason = shorten_reason(value);
  if (value.find(' ') == std::string_view::npos) std::ranges::replace(terms.reason, '+', ' ');
  if (trimmed(terms.reason).empty()) terms.reason = "no reason was given";
  return terms;
}

bool KeepTerms::lasts_as_long_as(const KeepTerms& other) const {
  return !until_ms || is_at_or_before(other.until_ms, *until_ms);
}

Keeps::Keeps(const std::map<std::string, std::string>& properties) {
  for (const auto& [key, value] : properties) {
    if (!is_keep_key(key)) continue;
    if (keeps_.size() == kMaxKeeps) {
      damage_ = fmt::format("the namespace has more than {} keeps; replace some with globs", kMaxKeeps);
      break;
    }
    if (key.size() > kMaxKeepKeyBytes) {
      damage_ = fmt::format("the key of the namespace property '{}...' exceeds {} bytes; remove that property",
                            shorten_reason(key), kMaxKeepKeyBytes);
    } else if (std::optional<Keep> keep = parse_keep(key, value)) {
      // `pulsar-admin namespaces set-properties -p A=a,B=b` stores one property, although its help suggests two.
      if (value.find(kKeepKeyPrefix) != std::string::npos) {
        damage_ = fmt::format("the value of the namespace property '{}' holds another keep; set each with its own -p",
                              shorten_reason(key));
      }
      const bool is_literal = key.find_first_of("*?+/") == std::string::npos;
      if (!is_literal) not_by_lookup_.push_back(keeps_.size());
      keeps_.push_back(std::move(*keep));
    } else {
      damage_ = fmt::format("the namespace property '{}' lacks the form {}TOPIC:NAME; correct or remove that property",
                            shorten_reason(key), kKeepKeyPrefix);
    }
  }
}

const Keep* Keeps::find(std::string_view key) const {
  const auto found = std::ranges::lower_bound(keeps_, key, std::less<>{}, &Keep::key);
  return found != keeps_.end() && found->key == key ? &*found : nullptr;
}

std::vector<const Keep*> Keeps::covering(std::string_view ns, std::string_view topic, std::string_view name) const {
  std::vector<const Keep*> found;
  const auto add_if_covering = [&](const Keep* keep) {
    if (keep == nullptr || !keep_glob_matches(keep->name_glob, name)) return;
    if (keep_covers_topic(keep->topic_glob, ns, topic) && std::ranges::count(found, keep) == 0) found.push_back(keep);
  };
  if (not_by_lookup_.size() < keeps_.size()) {
    for (const std::string_view spelling : {without_partition(topic), topic})
      add_if_covering(find(fmt::format("{}{}:{}", kKeepKeyPrefix, spelling, name)));
  }
  for (const std::size_t i : not_by_lookup_) add_if_covering(&keeps_[i]);
  return found;
}

bool is_keep_key(std::string_view key) { return key == kKeepProperty || key.starts_with(kKeepKeyPrefix); }

std::string keep_glob_for(std::string_view name) {
  constexpr std::string_view kSpecial = "* =,";
  std::string glob;
  while (!name.empty()) {
    const std::string_view character = name.substr(0, first_character_bytes(name));
    name.remove_prefix(character.size());
    const bool is_plain =
        kSpecial.find(character) == std::string_view::npos && formats::escape_unprintable(character) == character;
    glob += is_plain ? character : "?";
  }
  if (glob.starts_with("//")) glob.front() = '?';  // After the topic "persistent", it would read as a domain.
  return glob;
}

std::string keep_key(std::string_view topic, std::string_view name_glob) {
  std::string topic_glob = topic.empty() ? "*" : keep_glob_for(without_partition(topic));
  std::ranges::replace(topic_glob, ':', '?');
  return fmt::format("{}{}:{}", kKeepKeyPrefix, topic_glob, name_glob);
}

std::string shorten_reason(std::string_view reason) {
  constexpr std::size_t kMaxReasonBytes = 200;
  std::size_t size = 0;
  while (size < reason.size()) {
    const std::size_t next = size + first_character_bytes(reason.substr(size));
    if (next > kMaxReasonBytes) break;
    size = next;
  }
  return std::string(reason.substr(0, size));
}

std::vector<KeepPlace> keep_places(std::string_view topic) {
  const std::optional<TopicName> name = parse_topic(topic);
  if (!name) return {};
  const KeepPlace as_parsed{name->ns, name->local};
  const std::string_view two_parts = namespace_spellings(name->ns).back();
  if (two_parts == name->ns) return {as_parsed};
  return {{two_parts, without_domain(topic).substr(two_parts.size() + 1)}, as_parsed};
}

const Keep* FoundKeeps::longest() const {
  const Keep* last = nullptr;
  for (const Entry& entry : entries) {
    if (last == nullptr || !last->terms.lasts_as_long_as(entry.keep->terms)) last = entry.keep;
  }
  return last;
}

FoundKeeps find_keeps(const Snapshot& snapshot, std::string_view topic, std::string_view subscription) {
  FoundKeeps found;
  for (const KeepPlace& place : keep_places(topic)) {
    if (found.place.ns.empty()) found.place = place;
    const auto ns = snapshot.namespaces.find(std::string(place.ns));
    if (ns == snapshot.namespaces.end() || !ns->second.policies_known) continue;
    // The poller makes up the policies of a three-part namespace that does not exist. Those have no time.
    const bool is_read = place.ns == found.place.ns || ns->second.policies_at_ms;
    if (is_read && !std::exchange(found.is_known, true)) found.place = place;
    const SharedOptional<Keeps>& keeps = ns->second.keeps;
    if (!keeps) continue;
    if (found.damage.empty()) found.damage = keeps->damage();
    for (const Keep* keep : keeps->covering(place.ns, place.topic, subscription))
      found.entries.push_back({place.ns, keep});
  }
  return found;
}

std::vector<std::string> keep_warnings(const Snapshot& snapshot) {
  std::vector<std::string> warnings;
  for (const auto& [name, ns] : snapshot.namespaces) {
    if (!ns.keeps) continue;
    if (!ns.keeps->damage().empty())
      warnings.push_back(fmt::format("No subscription in {} can be removed, because {}.", name, ns.keeps->damage()));
    for (const Keep& keep : ns.keeps->all()) {
      if (!keep.terms.has_unreadable_date) continue;
      warnings.push_back(fmt::format(
          "The keep '{}' in {} has an unreadable date, so it never ends. Write 'until YYYY-MM-DD' instead of '{}'.",
          keep.key, name, keep.terms.reason));
    }
  }
  return warnings;
}

}  // namespace tidemark::model
