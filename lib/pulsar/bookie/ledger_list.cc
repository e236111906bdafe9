#include "pulsar/bookie/ledger_list.h"

#include <array>
#include <limits>
#include <map>
#include <string>
#include <string_view>
#include <utility>

#include "base/json/member_splitter.h"
#include "base/json/shape.h"
#include "base/text.h"
#include "base/text/base64.h"
#include "base/url.h"
#include "model/names.h"
#include "pulsar/bookie/response_shapes.h"

namespace tidemark::bookie {
namespace {

using formats::Shape;
using model::LedgerUse;
using model::StoredLedger;
using CustomMetadata = std::map<std::string, std::string, std::less<>>;

// The keys of a ledger's customMetadata that are decoded.
constexpr std::string_view kApplicationTag = "application";
constexpr std::string_view kComponentTag = "component";
constexpr std::string_view kManagedLedgerTag = "pulsar/managed-ledger";
constexpr std::string_view kCursorTag = "pulsar/cursor";
constexpr std::string_view kSchemaTag = "pulsar/schemaId";
constexpr std::string_view kCompactedTopicTag = "pulsar/compactedTopic";
constexpr std::string_view kDelayedTopicTag = "pulsar/delayedIndexTopic";
constexpr std::string_view kDelayedCursorTag = "pulsar/delayedIndexCursor";
constexpr std::array kTags{kApplicationTag, kComponentTag,      kManagedLedgerTag, kCursorTag,
                           kSchemaTag,      kCompactedTopicTag, kDelayedTopicTag,  kDelayedCursorTag};

struct Metadata {
  std::int64_t length = 0;
  std::int64_t last_entry_id = -1;
  std::string state;
  std::int64_t write_quorum = 1;
  std::int64_t created_ms = 0;
  CustomMetadata tags;  // customMetadata of the ledger, with base64-encoded values
};

// Returns the decoded value of a ledger's customMetadata entry, or an empty string if it is absent or invalid.
std::string custom_metadata_value(const CustomMetadata& tags, std::string_view name) {
  const auto at = tags.find(name);
  return at == tags.end() ? std::string{} : formats::decode_base64(at->second).value_or("");
}

// Returns `topic` if it is a valid topic name, and otherwise an empty string.
std::string valid_topic_or_empty(std::string topic) {
  return model::parse_topic(topic) ? std::move(topic) : std::string{};
}

// Converts a managed ledger name, "<namespace>/persistent/<encoded topic>", to a topic name.
std::string topic_of_managed_ledger(std::string_view name) {
  constexpr std::string_view kDomain = "/persistent/";
  const auto at = name.find(kDomain);
  if (at == std::string_view::npos) return {};
  return valid_topic_or_empty("persistent://" + std::string(name.substr(0, at)) + "/" +
                              urls::form_decode(name.substr(at + kDomain.size())));
}

// Converts a schema ID, "<namespace>/<encoded topic>", to a topic name.
std::string topic_of_schema(std::string_view id) {
  const auto at = id.rfind('/');
  if (at == std::string_view::npos) return {};
  return valid_topic_or_empty("persistent://" + std::string(id.substr(0, at + 1)) +
                              urls::form_decode(id.substr(at + 1)));
}

// Converts `name`, which is either a managed ledger name or already a topic name, to a topic name.
std::string topic_of_ledger_name(const std::string& name) {
  return name.find("://") == std::string::npos ? topic_of_managed_ledger(name) : valid_topic_or_empty(name);
}

// Sets what the ledger stores, and for which topic and cursor, from its customMetadata.
void set_ledger_use_and_topic(const CustomMetadata& tags, StoredLedger& ledger) {
  if (custom_metadata_value(tags, kApplicationTag) != "pulsar") return;
  const auto component = custom_metadata_value(tags, kComponentTag);
  if (component == "managed-ledger") {
    ledger.use = tags.contains(kCursorTag) ? LedgerUse::kCursor : LedgerUse::kData;
    ledger.topic = topic_of_managed_ledger(custom_metadata_value(tags, kManagedLedgerTag));
    ledger.cursor = urls::form_decode(custom_metadata_value(tags, kCursorTag));
  } else if (component == "schema") {
    ledger.use = LedgerUse::kSchema;
    ledger.topic = topic_of_schema(custom_metadata_value(tags, kSchemaTag));
  } else if (component == "compacted-ledger") {
    ledger.use = LedgerUse::kCompacted;
    ledger.topic = topic_of_ledger_name(custom_metadata_value(tags, kCompactedTopicTag));
  } else if (component == "delayed-index-bucket") {
    ledger.use = LedgerUse::kDelayedIndex;
    ledger.topic = topic_of_ledger_name(custom_metadata_value(tags, kDelayedTopicTag));
    ledger.cursor = urls::form_decode(custom_metadata_value(tags, kDelayedCursorTag));
  }
  if (ledger.topic.empty()) ledger.use = LedgerUse::kUnknown;
}

const Shape<Metadata>& ledger_metadata_shape() {
  using M = Metadata;
  static const auto shape = Shape<M>()
                                .value<&M::length>("length")
                                .value<&M::last_entry_id>("lastEntryId")
                                .value<&M::state>("state")
                                .value<&M::write_quorum>("writeQuorumSize")
                                .value<&M::created_ms>("ctime")
                                .string_map<&M::tags, kTags>("customMetadata");
  return shape;
}

StoredLedger decode_ledger_metadata(std::int64_t id, std::string_view item) {
  StoredLedger ledger;
  ledger.id = id;
  Metadata metadata;
  if (!formats::read_shape("ledger metadata", item, ledger_metadata_shape(), metadata)) return ledger;
  // The metadata of an open ledger reports length 0, so its size is unknown.
  if (metadata.state == "CLOSED" && metadata.length >= 0) ledger.bytes = metadata.length;
  if (metadata.last_entry_id >= 0) ledger.entries = metadata.last_entry_id + 1;
  ledger.copies = metadata.write_quorum > 0 ? metadata.write_quorum : 1;
  if (metadata.created_ms > 0) ledger.created_ms = metadata.created_ms;
  set_ledger_use_and_topic(metadata.tags, ledger);
  return ledger;
}

}  // namespace

Result<void> for_each_listed_ledger(std::string_view body, const ListedLedgerSink& sink) {
  formats::MemberSplitter splitter(1, std::numeric_limits<std::size_t>::max(),
                                   [&](formats::MemberSplitter::Path path, std::string_view item) -> Result<void> {
                                     if (const auto id = parse_number<std::int64_t>(path.back())) sink(*id, item);
                                     return {};
                                   });
  auto done = splitter.feed(body);
  if (done) done = splitter.finish();
  if (!done) return done.error().at("ledger list");
  return {};
}

Result<std::vector<StoredLedger>> decode_ledger_list(std::string_view body) {
  std::vector<StoredLedger> ledgers;
  const auto decode = [&](std::int64_t id, std::string_view item) {
    ledgers.push_back(decode_ledger_metadata(id, item));
  };
  if (auto done = for_each_listed_ledger(body, decode); !done) return done.error();
  return ledgers;
}

const formats::ShapeTable& shapes::ledger_metadata() { return ledger_metadata_shape(); }

}  // namespace tidemark::bookie
