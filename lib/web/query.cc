#include "web/query.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>

#include "base/text.h"
#include "base/text/escape.h"
#include "base/tokens.h"
#include "base/url.h"
#include "model/names.h"

namespace tidemark::web {

Query::Query(std::string_view encoded) : parameters_(urls::parse_query(encoded)) {}

std::vector<std::string> Query::repeated(std::string_view name) {
  accepted_names_.emplace_back(name);
  std::vector<std::string> values;
  for (const auto& [key, value] : parameters_) {
    if (key == name) values.push_back(value);
  }
  return values;
}

std::string Query::text(std::string_view name) {
  const auto values = repeated(name);
  if (values.size() > 1) reject(name, "is given twice");
  return values.empty() ? "" : values.front();
}

std::size_t Query::count(std::string_view name, std::size_t fallback, std::size_t max) {
  reject_empty(name);
  const auto value = text(name);
  if (value.empty()) return fallback;
  if (const auto number = parse_number<std::size_t>(value); number && *number <= max) return *number;
  reject(name, fmt::format("must be an integer from 0 to {}", max));
  return fallback;
}

bool Query::flag(std::string_view name, bool fallback) {
  constexpr std::array<std::string_view, 2> kValues{"true", "false"};
  const auto index = choice(name, kValues);
  return index ? *index == 0 : fallback;
}

std::optional<std::size_t> Query::choice(std::string_view name, std::span<const std::string_view> allowed) {
  reject_empty(name);
  const auto value = text(name);
  const auto found = std::ranges::find(allowed, value);
  if (found != allowed.end()) return static_cast<std::size_t>(found - allowed.begin());
  if (!value.empty()) reject(name, fmt::format("must be one of: {}", fmt::join(allowed, ", ")));
  return std::nullopt;
}

std::string Query::topic() {
  auto value = text("topic");
  if (value.find('/') != std::string::npos && value.find("://") == std::string::npos)
    value = model::full_topic_name(value);
  if (!value.empty() && !model::parse_topic(value))
    reject("topic", "must have the form tenant/namespace/topic or persistent://tenant/namespace/topic");
  return value;
}

std::string Query::ns() {
  auto value = text("namespace");
  if (!value.empty() && !model::is_namespace_name(value)) reject("namespace", "must have the form tenant/namespace");
  return value;
}

std::string Query::search() { return std::string(trimmed(text("search"))); }

model::StateSet Query::states() {
  model::StateSet states;
  const std::string names = text("state");
  for (std::string_view rest = names; !rest.empty();) {
    const auto state = model::parse_state_name(take_until(rest, ','));
    if (state) states.add(*state);
    if (!state) reject("state", "must be a comma-separated list of cursor states, such as abandoned,unused");
  }
  return states;
}

results::Filter Query::subscription_filter() {
  results::Filter filter;
  filter.search = search();
  filter.states = states();
  filter.ns = ns();
  filter.topic = model::without_partition(topic());
  filter.owner = text("owner");
  if (flag("unknown_owner", false)) filter.has_owner = false;
  filter.group = text("group");
  return filter;
}

void Query::unescape_unless(std::string_view name, const std::function<bool(const std::string&)>& exists) {
  for (auto& [key, value] : parameters_) {
    if (key != name) continue;
    std::string unescaped = formats::unescape_name(value);
    if (unescaped != value && !exists(value)) value = std::move(unescaped);
    return;  // A repeated parameter is an error anyway.
  }
}

void Query::resolve_scalable_topics(const std::function<bool(const std::string&)>& exists) {
  const auto resolve = [&](std::string& typed) {
    const std::string name = model::full_topic_name(typed);
    if (typed.find('/') == std::string::npos || !model::parse_topic(name) || exists(name)) return;
    const std::optional<model::SegmentName> segment = model::parse_segment(name);
    std::string scalable = segment ? segment->topic : model::to_scalable_topic_name(name);
    if (exists(scalable)) typed = std::move(scalable);
  };
  for (auto& [key, value] : parameters_) {
    if (key == "topic") resolve(value);
    if (key != "search" && key != "candidates_search") continue;
    std::vector<std::string> words;
    for (std::string_view rest = value; !rest.empty();) {
      // Without a domain, the word is a part of the scalable topic's name already.
      std::string& word = words.emplace_back(take_until(rest, ' '));
      if (word.find("://") != std::string::npos) resolve(word);
    }
    value = fmt::to_string(fmt::join(words, " "));
  }
}

void Query::reject_empty(std::string_view name) {
  for (const auto& [key, value] : parameters_) {
    if (key == name && value.empty()) reject(name, "is empty; give it a value or omit it");
  }
}

void Query::reject(std::string_view name, std::string_view problem) {
  if (!error_) error_ = fmt::format("{} {}", name, problem);
}

std::optional<std::string> Query::error() const {
  for (const auto& [name, value] : parameters_) {
    if (std::ranges::find(accepted_names_, name) != accepted_names_.end()) continue;
    return fmt::format("unknown parameter '{}'; this endpoint accepts {}", name,
                       accepted_names_.empty() ? "none" : fmt::to_string(fmt::join(accepted_names_, ", ")));
  }
  return error_;
}

}  // namespace tidemark::web
