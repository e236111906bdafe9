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
  // The name of a JSON object whose keys are chosen by users, e.g. "subscriptions". Error recovery does not mistake
  // those keys for the start of the next topic.
  std::string name_map_member;
};

class MemberSplitter {
 public:
  // The JSON keys that lead to a member, outermost first and still escaped. Keys lost to a syntax error are empty.
  using Path = std::span<const std::string>;
  // Receives each extracted JSON member. The arguments are valid only during the call. Returning an error stops the
  // splitter.
  using Sink = std::function<Result<void>(Path path, std::string_view item)>;

  // Creates a splitter that extracts the JSON members at nesting level `depth`, where 1 is the root object. Members
  // larger than `max_item_bytes` are skipped and counted.
  MemberSplitter(int depth, std::size_t max_item_bytes, Sink sink, Resync resync = {});

  // Sets a callback for each complete JSON member that is skipped for its size or nesting depth. The callback receives
  // the keys that lead to the member.
  using SkipCallback = std::function<void(Path path, bool is_too_large)>;
  void on_skipped_item(SkipCallback callback) { on_skipped_ = std::move(callback); }

  // Sets a callback that can consume a member before the splitter scans it, which saves one pass over its bytes. `rest`
  // starts at the member's value and holds at most `max_item_bytes` of the current chunk. The callback returns the
  // length of the complete, valid value that it consumed, or 0 to have the member passed to the Sink as usual.
  using FastPath = std::function<std::size_t(Path path, std::string_view rest)>;
  void set_fast_path(FastPath callback) { fast_path_ = std::move(callback); }

  // Processes the next chunk of JSON. Fails with kMalformed or the error of the Sink callback. After a failure, every
  // call returns the same error.
  Result<void> feed(std::string_view chunk);
  // Call at the end of input. Returns kTruncated if the root object is unclosed, or kMalformed if error recovery
  // failed.
  Result<void> finish();

  // Returns the number of JSON members skipped because they were too large or malformed.
  std::int64_t skipped_items() const { return skipped_item_count_; }
  // Returns the bytes allocated to buffer a JSON member that spans input chunks. Never exceeds `max_item_bytes`.
  std::size_t item_buffer_capacity() const { return partial_item_.capacity(); }

 private:
  // What the splitter expects next, or is reading. kAfter expects ',' or '}' after a value. kResyncing searches for the
  // next member after a syntax error.
  enum class State : std::uint8_t { kStart, kFirstKey, kKey, kInKey, kColon, kValue, kItem, kAfter, kResyncing, kDone };
  // What to do with the current JSON value: pass it to the callback, drop it and count it as skipped, or drop it
  // without counting it.
  enum class Action : std::uint8_t { kDeliver, kDiscard, kIgnore };

  // In these functions, `i` is the current offset in `chunk`, and a returned offset is where parsing continues.
  std::size_t step(std::string_view chunk, std::size_t i);
  std::size_t begin_string(std::size_t i);
  std::size_t skip_string(std::string_view chunk, std::size_t i);
  // Returns the content of the JSON string whose closing quote is at offset `end`.
  std::string_view string_text(std::string_view chunk, std::size_t end);
  std::size_t read_key(std::string_view chunk, std::size_t i);
  std::size_t begin_value(std::string_view chunk, std::size_t i);
  void begin_item(std::size_t i, Action action);
  std::size_t read_value(std::string_view chunk, std::size_t i);
  std::size_t read_scalar(std::string_view chunk, std::size_t i);
  void end_value(std::string_view chunk, std::size_t end);
  void open_bracket(bool array);
  // Leaves one nesting level. Reports a syntax error and returns false if the bracket does not match the opening one.
  bool close_bracket(bool array, std::size_t i);
  void close_parent_object();
  void report_skipped();
  // Records the string that ends at `end` if it is a recovery key: a JSON key, such as a topic name, at which parsing
  // can resume after a syntax error.
  void remember_if_recovery_key(std::string_view chunk, std::size_t end);
  bool follows_recovery_key(std::string_view chunk, std::size_t i) const;
  bool has_recovery_prefix(std::string_view text) const;
  // Resumes splitting after a syntax error, with the JSON value that starts at offset `i`.
  void resume_at(std::size_t i);
  // Saves the unfinished string or member at the end of `chunk`, to be continued in the next chunk.
  void buffer_remainder(std::string_view chunk);
  // Starts error recovery, or records a fatal error if recovery is disabled. Returns `i`.
  std::size_t handle_syntax_error(std::size_t i, const char* what);
  std::string message_with_offset(std::size_t i, const char* what) const;

  // The nesting level of the JSON members to extract.
  int item_depth_;
  std::size_t max_item_bytes_;
  Sink sink_;
  SkipCallback on_skipped_;
  FastPath fast_path_;
  Resync resync_;
  // Indexed by byte value. True if one of Resync::key_prefixes starts with that byte.
  std::array<bool, 256> prefix_first_bytes_{};

  State state_ = State::kStart;
  std::optional<Error> fatal_error_;
  // The message of the syntax error from which the splitter is recovering.
  std::string resync_reason_;
  int level_ = 0;                  // Number of open objects around the current value.
  std::vector<std::string> path_;  // The JSON keys that lead to the current value, outermost first.
  std::int64_t skipped_item_count_ = 0;
  std::int64_t offset_ = 0;  // Offset of the current chunk in the whole input.
  char last_byte_ = 0;       // Last byte of the previous chunk.

  // Parser state for the JSON value being read.
  Action action_ = Action::kDeliver;
  bool in_unquoted_scalar_ = false;
  int value_depth_ = 0;
  std::uint64_t array_level_bits_ = 0;  // Bit N is set if nesting level N is an array.
  // True if the last key read names the JSON object with user-chosen keys, e.g. "subscriptions".
  bool last_key_is_name_map_ = false;
  bool in_name_map_ = false;     // True while reading the JSON object with user-chosen keys, e.g. "subscriptions".
  std::string partial_item_;     // The part of the current JSON value that arrived in earlier input chunks.
  std::size_t value_start_ = 0;  // Offset at which the current JSON value starts in this input chunk.

  bool is_too_large_ = false;  // The current JSON value exceeds `max_item_bytes_`.

  // State of the string being read, which may be a key or a value.
  bool in_string_ = false;
  bool after_backslash_ = false;
  bool string_spans_chunks_ = false;  // The string began in an earlier chunk; key_ holds that part.
  std::size_t string_start_ = 0;      // Offset of the current string in this chunk.
  std::string key_;                   // The buffered text of a JSON key, truncated to kMaxKeyBytes.
  // The input offset of the closing quote of the last string that started with one of Resync::key_prefixes, such as a
  // topic name, or -1. If `:{` follows it, splitting can resume there after malformed JSON.
  std::int64_t recovery_key_end_ = -1;
};

}  // namespace tidemark::formats
