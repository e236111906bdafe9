// Differential fuzzing of broker stats decoding: simdjson must give the same topics as RapidJSON. The input is used as
// one topic (name, newline, JSON object) and as a complete response.
#include <algorithm>
#include <cmath>
#include <tuple>
#include <vector>

#include "fuzz/fuzz.h"
#include "model/names.h"
#include "pulsar/broker_stats_reader.h"

namespace {

using namespace tidemark;
using namespace tidemark::pulsar;
using fuzz::require;

constexpr std::size_t kMaxTopicBytes = 8192;

// RapidJSON parses doubles to about 15 significant digits, and simdjson parses them exactly.
bool same_rate(double a, double b) { return std::abs(a - b) <= 1e-12 * std::max(1.0, std::abs(a)); }

bool same_subscription(const BrokerStatsSubscription& a, const BrokerStatsSubscription& b) {
  const auto exact = [](const BrokerStatsSubscription& s) {
    return std::tie(s.name, s.type, s.consumers, s.connected_ms, s.backlog_entries, s.acked_ranges,
                    s.load.unacked_messages, s.load.blocked_on_unacked);
  };
  return exact(a) == exact(b) && same_rate(a.load.rate_out, b.load.rate_out);
}

bool same_replicator(const Replicator& a, const Replicator& b) {
  return a.cluster == b.cluster && a.connected == b.connected && a.backlog_entries == b.backlog_entries;
}

bool same_topic(const BrokerStatsTopic& a, const BrokerStatsTopic& b) {
  const auto exact = [](const BrokerStatsTopic& t) {
    return std::tie(t.name, t.storage_bytes, t.backlog_bytes, t.messages_in, t.bytes_in, t.publishers);
  };
  return exact(a) == exact(b) && same_rate(a.rate_in, b.rate_in) &&
         std::ranges::equal(a.subscriptions, b.subscriptions, same_subscription) &&
         std::ranges::equal(a.replicators, b.replicators, same_replicator);
}

// Decodes a topic with both parsers and compares the results. Returns nullopt if the topic is malformed.
std::optional<BrokerStatsTopic> decode_with_both(std::string_view name, std::string_view object) {
  const auto reference = decode_broker_stats_topic(name, object);
  auto fast = try_decode_broker_stats_topic_fast(name, object);
  if (reference.has_value()) {
    require(!fast || same_topic(*fast, *reference), "the parsers decoded different values");
    return *reference;
  }
  const std::string message = reference.error().text();
  require(!message.empty(), "error message is empty");
  // RapidJSON rejects every exponent above 308, even in the valid number 0e999.
  require(!fast || message.find("Number too big") != std::string::npos, "only simdjson accepted the topic");
  return fast;
}

// Returns what the reader must make of one member of a response. A topic of an unknown kind gets only its name.
std::optional<BrokerStatsTopic> expected_topic(std::string_view name, std::string_view object) {
  const std::optional<BrokerStatsTopic> decoded = decode_with_both(name, object);
  const bool is_unknown_kind = name.find("://") != std::string_view::npos && !model::parse_topic(name);
  if (!is_unknown_kind || try_decode_broker_stats_topic_fast(name, object)) return decoded;
  const Result<BrokerStatsTopic> named = decode_broker_stats_name(name);
  if (!named) return std::nullopt;
  return *named;
}

void check_response(std::string_view text) {
  std::vector<BrokerStatsTopic> expected;
  std::int64_t items = 0;
  std::int64_t malformed = 0;
  auto splitter = split_broker_stats(kMaxTopicBytes, [&](auto path, std::string_view item) -> Result<void> {
    ++items;
    if (path.back().starts_with("non-persistent://")) return {};
    if (const auto topic = expected_topic(path.back(), item)) {
      expected.push_back(*topic);
    } else {
      ++malformed;
    }
    return {};
  });
  require(splitter.feed(text).has_value(), "splitter failed to resynchronize");
  malformed += splitter.skipped_items();

  std::vector<BrokerStatsTopic> topics;
  BrokerStatsReader reader(kMaxTopicBytes, [&topics](const BrokerStatsTopic& topic) { topics.push_back(topic); });
  for (const auto chunk : {text.substr(0, text.size() / 2), text.substr(text.size() / 2)}) {
    if (reader.feed(chunk).has_error()) return require(items == 0, "the reader stopped in a response with topics");
  }
  const bool finished = reader.finish().has_value();
  require(std::ranges::equal(topics, expected, same_topic), "the fast path changed the topics");
  require(reader.rejected() == malformed, "the fast path changed the number of skipped topics");
  require(finished == (splitter.finish().has_value() && malformed == 0), "the fast path changed the result");
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const auto text = fuzz::text_of(data, size);
  const auto end = text.find('\n');
  decode_with_both(text.substr(0, end), end == std::string_view::npos ? text : text.substr(end + 1));
  check_response(text);
  return 0;
}
