#pragma once
// Splits a streamed JSON object into its members at a given depth, called items. Broker stats can be hundreds of
// megabytes, so only one item is buffered at a time. Input chunks may end at any byte. The splitter tracks only quotes
// and brackets; the caller parses each item. Not thread-safe.

#include <array>
#include <cstdint>
#include <functional>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/result.h"

namespace tidemark::formats {

// Enables recovery from malformed JSON. A broker that fails to serialize one topic leaves its brackets unclosed and
// continues with the next topic.
struct Resync {
  // After a syntax error, splitting resumes at the next `"key":{` whose key starts with one of these prefixes.
  std::vector<std::string> key_prefixes;
  // Name of an item's member that has user-chosen keys, e.g. "subscriptions". Those keys never trigger recovery.
  std::string name_map_member;
};

class MemberSplitter {
 public:
  // The sink receives each item's JSON text and its path of still-escaped keys. Both are valid only during the call.
  // After error recovery, unknown parent keys are empty. An error from the sink stops the splitter.
  using Path = std::span<const std::string>;
  using Sink = std::function<Result<void>(Path path, std::string_view item)>;

  // Depth 1 selects the members of the root object. Items larger than `max_item_bytes` are skipped and counted.
  MemberSplitter(int depth, std::size_t max_item_bytes, Sink sink, Resync resync = {});

  // Sets a callback that receives the path of each complete item skipped for its size or nesting depth.
  void on_skipped_item(std::function<void(Path path)> callback) { on_skipped_ = std::move(callback); }

  // Processes the next chunk. Returns kMalformed or the sink's error; later calls return the same error.
  Result<void> feed(std::string_view chunk);
  // Call at the end of input. Returns kTruncated if the root object is unclosed, or kMalformed if error recovery
  // failed.
  Result<void> finish();

  // Returns the number of items skipped because they were too large or malformed.
  std::int64_t skipped_items() const { return skipped_; }
  std::int64_t items() const { return items_; }
  // Returns the capacity of the item buffer in bytes. It never exceeds `max_item_bytes`.
  std::size_t carry_capacity() const { return carry_.capacity(); }

 private:
  enum class State : std::uint8_t { kStart, kFirstKey, kKey, kInKey, kColon, kValue, kItem, kAfter, kResyncing, kDone };
  // How to handle the current value: pass it to the sink, drop it as a skipped item, or ignore it because it is not an
  // item.
  enum class Action : std::uint8_t { kDeliver, kDiscard, kIgnore };

  std::size_t step(std::string_view chunk, std::size_t i);
  std::size_t begin_string(std::size_t i);
  std::size_t skip_string(std::string_view chunk, std::size_t i);
  std::string_view string_text(std::string_view chunk, std::size_t end);
  std::size_t read_key(std::string_view chunk, std::size_t i);
  std::size_t begin_value(std::string_view chunk, std::size_t i);
  void begin_item(std::size_t i, Action action);
  std::size_t read_value(std::string_view chunk, std::size_t i);
  std::size_t read_scalar(std::string_view chunk, std::size_t i);
  void end_value(std::string_view chunk, std::size_t end);
  void open(bool array);
  bool close(bool array, std::size_t i);
  void end_level();
  void report_skipped();
  void note_string(std::string_view chunk, std::size_t end);
  bool starts_member(std::string_view chunk, std::size_t i) const;
  bool has_prefix(std::string_view text) const;
  void resume_at(std::size_t i);
  void buffer_remainder(std::string_view chunk);
  std::size_t syntax_error(std::size_t i, const char* what);
  std::string at_byte(std::size_t i, const char* what) const;

  int depth_;
  std::size_t max_item_bytes_;
  Sink sink_;
  std::function<void(Path path)> on_skipped_;
  Resync resync_;
  std::array<bool, 256> prefix_starts_{};  // True for the first byte of each resync prefix.

  State state_ = State::kStart;
  std::optional<Error> failed_;
  std::string resync_reason_;
  int level_ = 0;                  // Number of open objects around the current value.
  std::vector<std::string> path_;  // One key per nesting level.
  std::int64_t items_ = 0;
  std::int64_t skipped_ = 0;
  std::int64_t offset_ = 0;  // Offset of the current chunk in the whole input.
  char last_byte_ = 0;       // Last byte of the previous chunk.

  // State of the value being read.
  Action action_ = Action::kDeliver;
  bool scalar_ = false;
  int nest_ = 0;
  std::uint64_t arrays_ = 0;           // Bit N is set if nesting level N is an array.
  bool last_key_is_name_map_ = false;  // The item's latest top-level string equals Resync::name_map_member.
  bool in_name_map_ = false;           // The splitter is inside the value of Resync::name_map_member.
  std::string carry_;                  // Bytes of the current item from earlier chunks.
  std::size_t from_ = 0;               // Offset of the current item in this chunk.

  // State of the string being read, which may be a key or a value.
  bool in_string_ = false;
  bool escaped_ = false;
  bool string_split_ = false;    // The string began in an earlier chunk; key_ holds that part.
  std::size_t string_from_ = 0;  // Offset of the current string in this chunk.
  std::string key_;              // Holds at most kMaxKeyBytes.
  std::int64_t key_end_ = -1;    // Input offset of the closing quote of the last key with a resync prefix.
};

}  // namespace tidemark::formats
