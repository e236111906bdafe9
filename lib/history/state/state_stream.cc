#include "history/state/state_stream.h"

#include <google/protobuf/io/coded_stream.h>
#include <google/protobuf/io/zero_copy_stream_impl_lite.h>

#include <algorithm>
#include <array>
#include <cstdint>
#include <utility>
#include <vector>

#include "history/state/converter.h"
#include "history/state/saved_enums.h"
#include "history/state/state.pb.h"

namespace tidemark::history {
namespace {

namespace protobuf_io = google::protobuf::io;

// The tag of a field is its number, followed by three bits for its wire type.
constexpr std::uint32_t kWireTypeBits = 3;
constexpr std::uint32_t kWireTypeMask = 7;
constexpr std::uint32_t kLengthDelimited = 2;
// A parsed field takes about this many times its size in the stream.
constexpr std::size_t kUnpackedPerByte = 8;

// Appends the field `number`, whose value is the serialized `message`.
void append_message_field(int number, std::string_view message, std::string& out) {
  const std::uint32_t tag = static_cast<std::uint32_t>(number) << kWireTypeBits | kLengthDelimited;
  std::array<std::uint8_t, 15> prefix{};  // a 32-bit and a 64-bit varint
  std::uint8_t* end = protobuf_io::CodedOutputStream::WriteTagToArray(tag, prefix.data());
  end = protobuf_io::CodedOutputStream::WriteVarint64ToArray(message.size(), end);
  out.append(reinterpret_cast<const char*>(prefix.data()), static_cast<std::size_t>(end - prefix.data()));
  out.append(message);
}

std::string serialize_header(const StateSnapshot& snapshot) {
  state::Header header;
  header.set_cluster(snapshot.cluster);
  header.set_version(snapshot.version);
  header.set_poll_ms(snapshot.poll_ms);
  header.set_clock_read_ms(snapshot.history.clock.at_ms.value_or(0));
  header.set_broker_clock_ahead_ms(snapshot.history.clock.ahead.count());
  if (snapshot.damage_found_ms) header.set_damage_found_ms(*snapshot.damage_found_ms);
  if (snapshot.omissions.last_ms) {
    header.set_omitted_topics(snapshot.omissions.topics);
    header.set_omitted_ms(*snapshot.omissions.last_ms);
  }
  return header.SerializeAsString();
}

std::string serialize_profile(const DaemonProfile& profile) {
  state::Profile message;
  message.set_url(profile.cluster.url);
  if (!profile.cluster.name.empty()) message.set_cluster_name(profile.cluster.name);
  if (!profile.cluster.metadata_store_id.empty()) message.set_metadata_store_id(profile.cluster.metadata_store_id);
  for (const std::string& rule : profile.rules) message.add_rules(rule);
  if (profile.reached_ms) message.set_reached_ms(*profile.reached_ms);
  for (const auto& [bookie, started_ms] : profile.full_disks) {
    state::Profile::FullDisk& disk = *message.add_full_disks();
    disk.set_bookie(bookie);
    if (started_ms) disk.set_started_ms(*started_ms);
  }
  message.set_clusters(static_cast<std::uint32_t>(profile.clusters));
  return message.SerializeAsString();
}

std::string serialize_totals(const results::Removals& totals) {
  state::RemovalTotals message;
  message.set_since_ms(totals.since_ms);
  for (const auto& [owner, count] : totals.by_owner) {
    state::RemovalTotals::Owner& entry = *message.add_owners();
    if (!owner.empty()) entry.set_name(owner);
    entry.set_subscriptions(count.subscriptions);
    entry.set_freed_bytes(count.freed_bytes);
  }
  return message.SerializeAsString();
}

std::string serialize_removed(const model::RemovedCursor& removed) {
  state::RemovedSubscription message;
  message.set_topic(removed.topic);
  message.set_name(removed.cursor);
  message.set_state(to_saved(removed.state));
  if (removed.seen_ms) message.set_seen_ms(*removed.seen_ms);
  message.set_removed_ms(removed.removed_ms);
  if (removed.since_ms) message.set_inactive_since_ms(*removed.since_ms);
  if (removed.pinned_bytes) message.set_pinned_bytes(*removed.pinned_bytes);
  return message.SerializeAsString();
}

class SourceAdapter final : public protobuf_io::CopyingInputStream {
 public:
  explicit SourceAdapter(const ByteSource& source) : source_(source) {}

  int Read(void* buffer, int size) override {
    const std::span<char> space(static_cast<char*>(buffer), static_cast<std::size_t>(size));
    return static_cast<int>(source_(space));
  }

 private:
  const ByteSource& source_;
};

// Builds a snapshot from the fields of a StateFile message. Each function returns false if its field is malformed.
class SnapshotBuilder {
 public:
  SnapshotBuilder(const TopicFilter& wanted, std::size_t max_bytes) : wanted_(wanted), free_bytes_(max_bytes) {}

  void omit() { ++snapshot_.omitted; }

  bool add_field(int number, const std::string& bytes) {
    if (!has_header_) return number == state::StateFile::kHeaderFieldNumber && add_header(bytes);
    if (number == state::StateFile::kProfileFieldNumber) return add_profile(bytes);
    if (number == state::StateFile::kSeriesFieldNumber && !wanted_) return add_series(bytes);
    if (number == state::StateFile::kTopicsFieldNumber) return add_topic(bytes);
    if (number == state::StateFile::kRemovalTotalsFieldNumber) return add_totals(bytes);
    if (number == state::StateFile::kRemovedSubscriptionsFieldNumber) return add_removed(bytes);
    return true;
  }

  std::optional<StateSnapshot> finish() && {
    if (!has_header_) return std::nullopt;
    std::erase_if(snapshot_.history.topics, [](const SavedTopic& topic) { return topic.name().empty(); });
    snapshot_.history.removals.remember(std::move(removed_));
    return std::move(snapshot_);
  }

 private:
  bool add_header(const std::string& bytes) {
    state::Header header;
    if (!header.ParseFromString(bytes)) return false;
    snapshot_.cluster = header.cluster();
    snapshot_.version = header.version();
    snapshot_.poll_ms = header.poll_ms();
    snapshot_.history.clock = {from_reported_ms(header.clock_read_ms()), Duration{header.broker_clock_ahead_ms()}};
    snapshot_.damage_found_ms = from_reported_ms(header.damage_found_ms());
    snapshot_.omissions = {std::clamp<std::int64_t>(header.omitted_topics(), 0, INT32_MAX),
                           from_reported_ms(header.omitted_ms())};
    has_header_ = true;
    return true;
  }

  bool add_profile(const std::string& bytes) {
    state::Profile message;
    if (!message.ParseFromString(bytes)) return false;
    DaemonProfile& profile = snapshot_.profile;
    profile.cluster = {message.url(), message.cluster_name(), message.metadata_store_id()};
    profile.rules.assign(message.rules().begin(), message.rules().end());
    profile.reached_ms = from_reported_ms(message.reached_ms());
    for (const state::Profile::FullDisk& disk : message.full_disks())
      profile.full_disks[disk.bookie()] = from_reported_ms(disk.started_ms());
    profile.clusters = message.clusters();
    return true;
  }

  bool add_totals(const std::string& bytes) {
    state::RemovalTotals message;
    if (!message.ParseFromString(bytes)) return false;
    RemovalLog& log = snapshot_.history.removals;
    log.start(from_reported_ms(message.since_ms()).value_or(0));
    for (const state::RemovalTotals::Owner& owner : message.owners())
      log.count(owner.name(), {owner.subscriptions(), owner.freed_bytes()});
    return true;
  }

  bool add_removed(const std::string& bytes) {
    state::RemovedSubscription message;
    if (!message.ParseFromString(bytes)) return false;
    if (wanted_ && !wanted_(message.topic())) return true;
    // Tidemark writes no more than the log holds.
    removed_bytes_ += sizeof(model::RemovedCursor) + message.topic().size() + message.name().size();
    if (removed_bytes_ > RemovalLog::kMaxBytes) return true;
    removed_.push_back(
        {.topic = message.topic(),
         .cursor = message.name(),
         .state = from_saved(message.state()),
         .removed_ms = from_reported_ms(message.removed_ms()).value_or(0),
         .since_ms = from_reported_ms(message.inactive_since_ms()),
         .pinned_bytes = message.has_pinned_bytes() ? std::optional(message.pinned_bytes()) : std::nullopt,
         .seen_ms = from_reported_ms(message.seen_ms())});
    return true;
  }

  bool add_series(const std::string& bytes) {
    if (!series_message_.ParseFromString(bytes)) return false;
    std::optional<Series> series = from_message(series_message_);
    if (!series) return false;
    snapshot_.history.series.put(series_message_.name(), std::move(*series));
    return true;
  }

  bool add_topic(const std::string& bytes) {
    if (!topic_message_.ParseFromString(bytes)) return false;
    const std::string& name = topic_message_.name();
    if (wanted_ && !wanted_(name)) return true;
    std::vector<SavedTopic>& topics = snapshot_.history.topics;
    if (name <= last_name_) return false;
    last_name_ = name;

    from_message(topic_message_.history(), topic_message_.seen_ms(), Duration{0}, topic_);
    for (std::size_t i = 1; i < topic_.cursors.size(); ++i) {
      if (topic_.cursors[i - 1].first >= topic_.cursors[i].first) return false;
    }
    SavedTopic saved(name, pack(topic_));
    const auto is_ok = [](const auto& cursor) { return cursor.second.verdict.state == model::State::kOk; };
    const bool is_healthy = std::ranges::all_of(topic_.cursors, is_ok);
    const std::size_t needed = memory_of(saved);
    if (!is_healthy && needed <= free_bytes_ + healthy_bytes_) omit_healthy_topics_until_free(needed);
    if (needed > free_bytes_) {
      omit();
      return true;
    }
    free_bytes_ -= needed;
    if (is_healthy) {
      healthy_.push_back(topics.size());
      healthy_bytes_ += needed;
    }
    topics.push_back(std::move(saved));
    add_owners(name);
    return true;
  }

  void add_owners(const std::string& topic) {
    constexpr std::size_t kBytesPerOwner = 250;  // the nodes of both maps
    for (const state::SavedTopic::Owner& entry : topic_message_.owners()) {
      const std::size_t needed = kBytesPerOwner + topic.size() + entry.cursor().size() + entry.owner().size();
      if (needed > free_bytes_) return omit();
      free_bytes_ -= needed;
      snapshot_.owners[topic][entry.cursor()] = entry.owner();
    }
  }

  static std::size_t memory_of(const SavedTopic& topic) {
    constexpr std::size_t kBytesPerEntry = 200;  // in the list of topics, and later in a map
    return kBytesPerEntry + topic.name().size() + topic.history.bytes();
  }

  // The ages of inactive subscriptions cannot be learned again, so they come first. Leaves nameless entries behind.
  void omit_healthy_topics_until_free(std::size_t bytes) {
    for (; free_bytes_ < bytes; healthy_.pop_back()) {
      const std::size_t freed = memory_of(std::exchange(snapshot_.history.topics[healthy_.back()], {"", {}}));
      free_bytes_ += freed;
      healthy_bytes_ -= freed;
      omit();
    }
  }

  const TopicFilter& wanted_;
  std::size_t free_bytes_;
  StateSnapshot snapshot_;
  bool has_header_ = false;
  std::string last_name_;
  std::vector<std::size_t> healthy_;  // the indexes of the restored topics whose cursors are all ok
  std::size_t healthy_bytes_ = 0;
  RemovalLog::Subscriptions removed_;
  std::size_t removed_bytes_ = 0;
  // Reused for each field.
  state::Series series_message_;
  state::SavedTopic topic_message_;
  Topic topic_;
};

}  // namespace

StateWriter::StateWriter(const StateSnapshot& snapshot, const DaemonProfile& profile, const ByteSink& sink)
    : sink_(sink) {
  write_field(state::StateFile::kHeaderFieldNumber, serialize_header(snapshot));
  if (profile != DaemonProfile{}) write_field(state::StateFile::kProfileFieldNumber, serialize_profile(profile));
}

bool StateWriter::write_field(int number, std::string_view message) {
  if (!is_open_) return false;
  field_.clear();
  append_message_field(number, message, field_);
  is_open_ = sink_(field_);
  return is_open_;
}

bool StateWriter::write_series(const TimeSeriesStore& store) {
  state::Series message;
  store.for_each([&](std::string_view name, const Series& series) {
    if (!is_open_) return;
    to_message(series, message);
    message.set_name(std::string(name));
    write_field(state::StateFile::kSeriesFieldNumber, message.SerializeAsString());
  });
  return is_open_;
}

bool StateWriter::write_removals(const RemovalLog& log, const TopicFilter& wanted) {
  if (log.totals() != results::Removals{})
    write_field(state::StateFile::kRemovalTotalsFieldNumber, serialize_totals(log.totals()));
  for (const model::RemovedCursor& removed : *log.subscriptions()) {
    if (!wanted || wanted(removed.topic))
      write_field(state::StateFile::kRemovedSubscriptionsFieldNumber, serialize_removed(removed));
  }
  return is_open_;
}

bool StateWriter::write_topic(std::string_view name, const topics::PackedHistory& history, const TopicOwners& owners) {
  state::SavedTopic message;
  message.set_name(name.data(), name.size());
  message.set_seen_ms(history.seen_ms());
  for (const auto& [cursor, owner] : owners) {
    state::SavedTopic::Owner& entry = *message.add_owners();
    if (!cursor.empty()) entry.set_cursor(cursor);
    if (!owner.empty()) entry.set_owner(owner);
  }
  std::string bytes = message.SerializeAsString();
  // The history is already serialized.
  append_message_field(state::SavedTopic::kHistoryFieldNumber, history.message(), bytes);
  return write_field(state::StateFile::kTopicsFieldNumber, bytes);
}

void write_state_stream(const StateSnapshot& snapshot, const ByteSink& sink) {
  StateWriter writer(snapshot, snapshot.profile, sink);
  writer.write_series(snapshot.history.series);
  writer.write_removals(snapshot.history.removals);
  for (const SavedTopic& topic : snapshot.history.topics) {
    if (!writer.write_topic(topic.name(), topic.history)) break;
  }
}

std::optional<StateSnapshot> read_state_stream(const ByteSource& source, const TopicFilter& wanted,
                                               std::size_t max_bytes, Extent extent) {
  constexpr int kBufferBytes = 128 << 10;
  constexpr std::size_t kSmallFieldBytes = 1 << 20;  // read under any limit
  SourceAdapter adapter(source);
  protobuf_io::CopyingInputStreamAdaptor stream(&adapter, kBufferBytes);
  SnapshotBuilder builder(wanted, max_bytes);
  std::string bytes;
  while (true) {
    // A CodedInputStream reads at most 2 GB, so each field gets its own.
    protobuf_io::CodedInputStream input(&stream);
    const std::uint32_t tag = input.ReadTag();
    if (tag == 0 && input.ConsumedEntireMessage()) break;
    if ((tag & kWireTypeMask) != kLengthDelimited) return std::nullopt;
    int size = 0;
    if (!input.ReadVarintSizeAsInt(&size)) return std::nullopt;
    const int number = static_cast<int>(tag >> kWireTypeBits);
    const bool is_history =
        number == state::StateFile::kSeriesFieldNumber || number == state::StateFile::kTopicsFieldNumber;
    if (is_history && extent == Extent::kSummary) {
      if (!input.Skip(size)) return std::nullopt;
      continue;
    }
    if (static_cast<std::size_t>(size) > std::max(max_bytes / kUnpackedPerByte, kSmallFieldBytes)) {
      if (!input.Skip(size)) return std::nullopt;
      builder.omit();
      continue;
    }
    if (!input.ReadString(&bytes, size)) return std::nullopt;
    if (!builder.add_field(number, bytes)) return std::nullopt;
  }
  return std::move(builder).finish();
}

}  // namespace tidemark::history
