#include "recording/anonymous_names.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <optional>

#include "base/syntax.h"
#include "base/url.h"
#include "model/names.h"

namespace tidemark::recording {
namespace {

// Names defined by Pulsar. Detection depends on them, so they are not replaced.
constexpr std::array<std::string_view, 14> kReservedNames{"pulsar",
                                                          "system",
                                                          "sla-monitor",
                                                          "healthcheck",
                                                          "transaction_coordinator_assign",
                                                          "__change_events",
                                                          "__transaction_buffer_snapshot",
                                                          "__transaction_buffer_snapshot_segments",
                                                          "__transaction_buffer_snapshot_indexes",
                                                          "__compaction",
                                                          "pulsar.dedup",
                                                          "__pending_ack_state",
                                                          "transaction.subscription",
                                                          "transaction-buffer-sub"};
constexpr std::string_view kPendingAckSuffix = "__transaction_pending_ack";
constexpr std::string_view kReplicatorPrefix = "pulsar.repl";

bool is_reserved(std::string_view name) { return std::ranges::find(kReservedNames, name) != kReservedNames.end(); }

}  // namespace

std::string AnonymousNames::numbered_alias(std::string_view prefix, std::string_view name) {
  if (name.empty() || is_reserved(name)) return std::string(name);
  if (const auto at = alias_by_name_.find(name); at != alias_by_name_.end()) return at->second;
  auto replacement = std::string(prefix) + "-" + std::to_string(++last_number_by_prefix_[std::string(prefix)]);
  return alias_by_name_.emplace(name, std::move(replacement)).first->second;
}

// Anonymizes a slash-separated name segment by segment, for example to "tenant-1/namespace-2". The replacement starts
// with `first_prefix` for the first segment and with `prefix` for the others.
std::string AnonymousNames::anonymize_segments(std::string_view first_prefix, std::string_view prefix,
                                               std::string_view name) {
  std::string out;
  auto current_prefix = first_prefix;
  while (true) {
    const auto slash = name.find('/');
    const auto part = name.substr(0, slash);
    // Anonymize a segment with a colon as "host:port". The name of a heartbeat namespace contains such a broker
    // address.
    out += part.find(':') == std::string_view::npos ? numbered_alias(current_prefix, part) : anonymize_host(part);
    if (slash == std::string_view::npos) return out;
    out += '/';
    name.remove_prefix(slash + 1);
    current_prefix = prefix;
  }
}

std::string AnonymousNames::anonymize_host(std::string_view name) {
  if (const auto scheme = name.find("://"); scheme != std::string_view::npos) {
    return std::string(name.substr(0, scheme + 3)) + anonymize_host(name.substr(scheme + 3));
  }
  static const Syntax with_port(R"((?:[^:]+|.*\])(:\d+))");  // an IPv6 address has a port only after a bracket
  const auto port = with_port.capture(name);
  name.remove_suffix(port.size());
  return numbered_alias("host", name).append(port);
}

// Anonymizes the part of a topic name after the namespace. Keeps the prefixes and suffixes that mark partitions,
// dead-letter topics and system topics.
std::string AnonymousNames::anonymize_local_name(std::string_view name) {
  if (const auto slash = name.find('/'); slash != std::string_view::npos) {
    const auto first = name.substr(0, slash);
    const auto result = first.find(':') == std::string_view::npos ? anonymize_local_name(first) : anonymize_host(first);
    return result + "/" + anonymize_local_name(name.substr(slash + 1));
  }
  static const Syntax partition(R"(.*(-partition-\d+))");
  if (const auto suffix = partition.capture(name); !suffix.empty()) {
    return anonymize_local_name(name.substr(0, name.size() - suffix.size())).append(suffix);
  }
  if (const auto suffix = model::dead_letter_suffix(name); !suffix.empty()) {
    return anonymize_local_name(name.substr(0, name.size() - suffix.size())).append(suffix);
  }
  if (name.size() > kPendingAckSuffix.size() && name.ends_with(kPendingAckSuffix)) {
    name.remove_suffix(kPendingAckSuffix.size());
    return numbered_alias("topic", name) + std::string(kPendingAckSuffix);
  }
  if (is_reserved(name)) return std::string(name);
  if (name.starts_with("__")) return "__" + numbered_alias("topic", name.substr(2));
  return numbered_alias("topic", name);
}

std::string AnonymousNames::anonymize_topic(std::string_view name) {
  if (const auto segment = model::parse_segment(name)) {
    return std::string("segment://").append(model::without_domain(anonymize_topic(segment->topic))) + "/-" +
           std::to_string(segment->id);
  }
  const auto parsed = model::parse_topic(name);
  // A topic with an unsupported domain, such as "queue://", gets the domain "unknown://", so that it is also
  // unsupported when the recording is replayed.
  if (!parsed && name.find("://") != std::string_view::npos) return "unknown://" + numbered_alias("topic", name);
  if (!parsed) return numbered_alias("topic", name);
  const auto domain = name.substr(0, name.find("://") + 3);
  // Anonymize the namespace and the local name in separate statements. Aliases are numbered in call order, and within
  // one expression that order would depend on the compiler.
  auto result = std::string(domain) + anonymize_segments("tenant", "namespace", parsed->ns) + "/";
  return result += anonymize_local_name(parsed->local);
}

std::string AnonymousNames::anonymize_cursor(std::string_view name) {
  if (is_reserved(name)) return std::string(name);
  if (name.starts_with(replicator_prefix_)) {
    const auto remote = name.substr(replicator_prefix_.size());
    if (remote.starts_with('.'))
      return std::string(kReplicatorPrefix) + "." + numbered_alias("cluster", remote.substr(1));
    if (remote.starts_with('-')) {
      // The cursor of a shadow replicator contains the shadow topic's name, which may be URL-encoded.
      const auto shadow = urls::form_decode(remote.substr(1));
      const auto renamed = replace(NameKind::kShadowTopic, shadow);
      const bool plain = shadow == remote.substr(1);
      return std::string(kReplicatorPrefix) + "-" + (plain ? renamed : urls::form_encode(renamed));
    }
  }
  if (const auto front = model::generated_reader_prefix(name); !front.empty()) {
    // The number is zero-padded, because Tidemark recognizes reader names by their digit count.
    const auto number =
        reader_numbers_.try_emplace(std::string(name.substr(front.size())), reader_numbers_.size() + 1).first->second;
    return fmt::format("{}{:0{}}", front, number, model::kReaderDigits);
  }
  if (model::parse_topic(name)) return anonymize_topic(name);
  return anonymize_segments("sub", "sub", name);
}

// Anonymizes a producer name. The markers that identify shadow topic and dead-letter producers are kept.
std::string AnonymousNames::anonymize_producer(std::string_view name) {
  auto replacement = numbered_alias("producer", name);
  const auto source = model::shadow_source_of_producer(name);
  if (!source.empty()) replacement.append("-").append(anonymize_topic(source)).append("-->");
  return replacement.append(model::dead_letter_suffix(name));
}

std::string AnonymousNames::anonymize_cursor_set(std::string_view set) {
  std::string out;
  for (const auto& name : model::parse_java_set(set)) out += (out.empty() ? "" : ", ") + anonymize_cursor(name);
  return "[" + out + "]";
}

std::string AnonymousNames::replace(NameKind kind, std::string_view name) {
  switch (kind) {
    case NameKind::kCluster:
      return numbered_alias("cluster", name);
    case NameKind::kTenant:
      return numbered_alias("tenant", name);
    case NameKind::kNamespace:
      return anonymize_segments("tenant", "namespace", name);
    case NameKind::kTopic:
      return anonymize_topic(name);
    case NameKind::kShadowTopic:
      return anonymize_topic(model::full_topic_name(name));
    case NameKind::kCursor:
      return anonymize_cursor(name);
    case NameKind::kEncodedCursor:
      return urls::form_encode(anonymize_cursor(urls::form_decode(name)));
    case NameKind::kCursorSet:
      return anonymize_cursor_set(name);
    case NameKind::kReplicatorPrefix:
      replicator_prefix_ = name;
      return std::string(kReplicatorPrefix);
    case NameKind::kHost:
      return anonymize_host(name);
    case NameKind::kProducer:
      return anonymize_producer(name);
    case NameKind::kConsumer:
      return numbered_alias("consumer", name);
    case NameKind::kOwner:
      return numbered_alias("owner", name);
    case NameKind::kDirectory: {
      auto result = numbered_alias("dir", name);
      std::ranges::replace(result, '-', '_');
      return result;
    }
  }
  return {};
}

}  // namespace tidemark::recording
