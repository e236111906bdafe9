// Every field of a release's state file survives a restore and a save. tests/integration/released opens the same files
// with the daemon.
#include <google/protobuf/io/coded_stream.h>
#include <google/protobuf/io/zero_copy_stream_impl_lite.h>
#include <google/protobuf/wire_format_lite.h>
#include <zstd.h>

#include <cstddef>
#include <cstdint>
#include <filesystem>
#include <fstream>
#include <iterator>
#include <optional>
#include <string>
#include <string_view>

#include "history/state/packed_history.h"
#include "history/state/state.pb.h"
#include "history/state/state_stream.h"
#include "history/state_file/state_file.h"
#include "history/topic/topic.h"
#include "support/catch.h"

namespace released_files_test {
namespace {

using namespace tidemark;

std::string decompress(const std::filesystem::path& path) {
  std::ifstream file(path, std::ios::binary);
  const std::string frame(std::istreambuf_iterator<char>(file), {});
  std::string bytes(std::size_t{1} << 20, '\0');
  const std::size_t size = ZSTD_decompress(bytes.data(), bytes.size(), frame.data(), frame.size());
  REQUIRE(ZSTD_isError(size) == 0);
  bytes.resize(size);
  return bytes;
}

std::string restore_and_save(const std::filesystem::path& path) {
  state_file::LoadedState loaded = state_file::read_state_file(path.string());
  REQUIRE(loaded.snapshot);
  history::Topic topic;
  for (history::SavedTopic& saved : loaded.snapshot->history.topics) {
    history::unpack(saved.history, topic);
    saved.history = history::pack(topic);
  }
  std::string bytes;
  history::write_state_stream(*loaded.snapshot, [&](std::string_view part) {
    bytes += part;
    return true;
  });
  return bytes;
}

// Returns the file's message without the consumer metadata that Tidemark need not keep.
state::StateFile promised_content(const std::string& bytes) {
  state::StateFile message;
  REQUIRE(message.ParseFromString(bytes));
  for (state::SavedTopic& topic : *message.mutable_topics()) {
    for (state::Cursor& cursor : *topic.mutable_history()->mutable_cursors()) {
      if (!cursor.has_last_consumer()) continue;
      state::Consumer consumer;
      REQUIRE(consumer.ParseFromString(cursor.last_consumer()));
      for (int i = consumer.metadata_size() - 1; i >= 0; --i) {
        const std::string& key = consumer.metadata(i).key();
        if (key != "owner" && key != "team") consumer.mutable_metadata()->DeleteSubrange(i, 1);
      }
      cursor.set_last_consumer(consumer.SerializeAsString());
    }
  }
  return message;
}

// Lists all fields of a serialized message. The time `seen_ms` has two spellings, and is listed as -1. Returns nothing
// if the bytes are no message.
std::optional<std::string> list_fields(const std::string& bytes, TimeMs seen_ms) {
  using Wire = google::protobuf::internal::WireFormatLite;
  google::protobuf::io::ArrayInputStream array(bytes.data(), static_cast<int>(bytes.size()));
  google::protobuf::io::CodedInputStream in(&array);
  std::string text;
  while (in.CurrentPosition() < std::ssize(bytes)) {
    const std::uint32_t tag = in.ReadTag();
    const Wire::WireType type = Wire::GetTagWireType(tag);
    text += " " + std::to_string(tag) + ":";
    if (std::string inner; type == Wire::WIRETYPE_LENGTH_DELIMITED && Wire::ReadBytes(&in, &inner)) {
      text += "{" + list_fields(inner, seen_ms).value_or(inner) + "}";
    } else if (std::uint64_t number = 0; type == Wire::WIRETYPE_VARINT && tag != 0 && in.ReadVarint64(&number)) {
      text += std::to_string(Wire::ZigZagDecode64(number) == seen_ms ? Wire::ZigZagEncode64(-1) : number);
    } else if (type == Wire::WIRETYPE_FIXED64 && in.ReadLittleEndian64(&number)) {
      text += std::to_string(number);
    } else {
      return std::nullopt;
    }
  }
  return text;
}

std::string list_fields(const state::SavedTopic& topic) {
  return std::to_string(topic.seen_ms()) + list_fields(topic.SerializeAsString(), topic.seen_ms()).value();
}

}  // namespace

TEST_CASE("a released state file is saved again with every field") {
  const std::filesystem::path releases = std::filesystem::path(TIDEMARK_TEST_DATA) / "released";
  int files = 0;
  for (const auto& entry : std::filesystem::recursive_directory_iterator(releases)) {
    if (entry.path().extension() != ".state") continue;
    ++files;
    CAPTURE(entry.path());
    state::StateFile before = promised_content(decompress(entry.path()));
    state::StateFile after = promised_content(restore_and_save(entry.path()));
    REQUIRE(after.topics_size() == before.topics_size());
    for (int i = 0; i < before.topics_size(); ++i) {
      CAPTURE(before.topics(i).name());
      CHECK(list_fields(before.topics(i)) == list_fields(after.topics(i)));
    }
    before.clear_topics();
    after.clear_topics();
    CHECK(before.SerializeAsString() == after.SerializeAsString());
  }
  CHECK(files > 0);
}

}  // namespace released_files_test
