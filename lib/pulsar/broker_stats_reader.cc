#include "pulsar/broker_stats_reader.h"

#include <algorithm>
#include <utility>

#include "base/units.h"
#include "model/names.h"

namespace tidemark::pulsar {

namespace {

// Stops an endless response: decoding fails after (this factor * maximum topic size) bytes that contain no topic.
constexpr std::uint64_t kMaxGapFactor = 64;
// The maximum topic size that kMaxGapFactor multiplies when only topic names are read.
constexpr std::uint64_t kAssumedMaxTopicBytes = std::uint64_t{8} << 20;
// Every topic name contains "//". Slashes are otherwise rare in broker stats, so searching for them is fast.
constexpr std::string_view kSlashes = "//";

formats::MemberSplitter make_topic_splitter(BrokerStatsContent content, std::size_t max_topic_bytes,
                                            formats::MemberSplitter::Sink sink) {
  return content == BrokerStatsContent::kNames ? split_loaded_topics(std::move(sink))
                                               : split_broker_stats(max_topic_bytes, std::move(sink));
}

// Guesses the topic's JSON object at the start of `text` from the position of the next topic's key. The guess can be
// wrong if the JSON is malformed, so the caller must validate it. Returns an empty view if no topic follows in `text`.
std::string_view guess_topic_json(std::string_view text) {
  constexpr std::string_view kKeyStart = R"("persistent:)";
  const auto slashes = text.find(kSlashes);
  if (slashes == std::string_view::npos || !text.substr(0, slashes).ends_with(kKeyStart)) return {};
  // Scan backward from the next topic's key to this topic's closing brace. All topics have the same nesting depth, so
  // the braces of the bundles and namespaces between two topics cancel out.
  std::ptrdiff_t opened = 0;
  for (auto end = slashes - kKeyStart.size(); end > 0; --end) {
    if (text[end - 1] == '{') ++opened;
    if (text[end - 1] == '}' && --opened < 0) return text.substr(0, end);
  }
  return {};
}

// Returns the offset after the last "//" in `text`, which must contain one. Searches for single slashes, because
// rfind("//") would call memcmp() for every byte.
std::size_t after_last_slashes(std::string_view text) {
  auto slash = text.rfind('/');
  while (text[slash - 1] != '/') slash = text.rfind('/', slash - 1);
  return slash + 1;
}

}  // namespace

BrokerStatsReader::BrokerStatsReader(std::size_t max_topic_bytes, Sink sink, RawSink raw, BrokerStatsContent content)
    : content_(content),
      max_bytes_without_topic_(kMaxGapFactor * (content == BrokerStatsContent::kNames
                                                    ? kAssumedMaxTopicBytes
                                                    : std::uint64_t{max_topic_bytes})),
      sink_(std::move(sink)),
      raw_sink_(std::move(raw)),
      splitter_(make_topic_splitter(
          content, max_topic_bytes,
          [this](std::span<const std::string> path, std::string_view item) { return ingest(path, item); })) {
  splitter_.on_skipped_item([this](std::span<const std::string> path, bool is_too_large) {
    record_skipped_topic(path.back(), is_too_large);
  });
  splitter_.set_fast_path([this](std::span<const std::string> path, std::string_view rest) -> std::size_t {
    if (!path.back().starts_with("persistent://")) return 0;
    if (const auto bytes = skip_if_unchanged(path, rest); bytes > 0) return bytes;
    const auto item = guess_topic_json(rest);
    return !item.empty() && try_ingest_fast(path, item) ? item.size() : 0;
  });
}

// Passes `chunk` to the splitter, but holds back its last, possibly incomplete topic until the next call. The fast
// decoder needs each topic in one piece, and about one topic in twelve spans two of Jetty's 32 KiB chunks.
Result<void> BrokerStatsReader::feed_whole_topics(std::string_view chunk) {
  const auto first = chunk.find(kSlashes);
  const auto head = first == std::string_view::npos ? 0 : first + kSlashes.size();
  const auto tail = first == std::string_view::npos ? chunk.size() : after_last_slashes(chunk);
  held_back_text_.append(chunk.substr(0, head));
  auto fed = splitter_.feed(held_back_text_);
  held_back_text_.assign(chunk.substr(tail));
  return fed ? splitter_.feed(chunk.substr(head, tail - head)) : fed;
}

Result<void> BrokerStatsReader::feed(std::string_view chunk) {
  bytes_since_last_topic_ += chunk.size();
  if (auto fed = feed_whole_topics(chunk); !fed) return fed;
  if (bytes_since_last_topic_ <= max_bytes_without_topic_) return {};
  return Error{Errc::kTooLarge, "no topic found in " +
                                    format_bytes(static_cast<std::int64_t>(bytes_since_last_topic_)) +
                                    "; the response is not broker stats"};
}

Result<void> BrokerStatsReader::ingest(std::span<const std::string> path, std::string_view item) {
  bytes_since_last_topic_ = 0;
  // Skip non-persistent topics. Check the topic name rather than the enclosing "non-persistent" JSON key, which can be
  // lost if an earlier part of the response was malformed.
  if (path.back().starts_with("non-persistent://")) return {};
  if (skip_if_unchanged(path, item) > 0 || try_ingest_fast(path, item)) return {};
  // A later Pulsar version may add a kind of topic, such as queue://, with statistics in any format. Pass on its name,
  // so that it is counted and recorded.
  const bool unknown = path.back().find("://") != std::string::npos && !model::parse_topic(path.back());
  const auto reject = [&] {
    ++rejected_;
    record_skipped_topic(path.back(), /*is_too_large=*/false);
    return Result<void>{};
  };
  // Reject a topic with implausibly many tiny JSON objects, which would take 20 times their size when decoded.
  if (std::ranges::count(item, '{') > 20'000 + std::ssize(item) / 100) return reject();
  auto topic = content_ == BrokerStatsContent::kNames || unknown ? decode_broker_stats_name(path.back())
                                                                 : decode_broker_stats_topic(path.back(), item);
  if (!topic) return reject();
  record_accepted_topic(path, item, topic->name);
  sink_(std::move(*topic));
  return {};
}

// Returns the length of the unchanged topic at the start of `text`, or 0 if it must be decoded.
std::size_t BrokerStatsReader::skip_if_unchanged(std::span<const std::string> path, std::string_view text) {
  const std::string& key = path.back();
  const bool key_is_name = key.find('\\') == std::string::npos;
  if (content_ != BrokerStatsContent::kStatistics || !unchanged_filter_ || !key_is_name) return 0;
  const auto bytes = unchanged_filter_(key, text);
  if (bytes > 0) record_accepted_topic(path, text.substr(0, bytes), key);
  return bytes;
}

bool BrokerStatsReader::try_ingest_fast(std::span<const std::string> path, std::string_view item) {
  if (content_ != BrokerStatsContent::kStatistics) return false;
  auto topic = try_decode_broker_stats_topic_fast(path.back(), item);
  if (!topic) return false;
  topic->fingerprint = Fingerprint::from_json(item);
  record_accepted_topic(path, item, topic->name);
  sink_(std::move(*topic));
  return true;
}

void BrokerStatsReader::record_accepted_topic(std::span<const std::string> path, std::string_view item,
                                              const std::string& name) {
  bytes_since_last_topic_ = 0;
  topic_json_ = item;
  if (raw_sink_ && content_ == BrokerStatsContent::kStatistics) raw_sink_(path, item, name);
  ++topics_;
}

void BrokerStatsReader::record_skipped_topic(std::string_view raw_name, bool is_too_large) {
  constexpr std::size_t kMaxNames = 1000;
  constexpr std::size_t kMaxNameBytes = 1024;
  auto topic = decode_broker_stats_name(raw_name);
  if (!topic || raw_name.size() > kMaxNameBytes || skipped_names_.size() >= kMaxNames) return;
  if (is_too_large) too_large_names_.insert(topic->name);
  skipped_names_.push_back(std::move(topic->name));
}

Result<void> BrokerStatsReader::finish() {
  if (auto fed = splitter_.feed(std::exchange(held_back_text_, {})); !fed) return fed;
  if (auto done = splitter_.finish(); !done) return done;
  complete_ = true;
  if (rejected() > 0) {
    auto text = counted(rejected(), "topic was malformed or too large and was skipped",
                        "topics were malformed or too large and were skipped");
    if (!skipped_names_.empty()) text += ": " + skipped_names_.front() + (rejected() > 1 ? " and others" : "");
    if (!too_large_names_.empty()) text += "; raise poll.max_response_bytes";
    return Error{Errc::kMalformed, std::move(text)};
  }
  return {};
}

}  // namespace tidemark::pulsar
