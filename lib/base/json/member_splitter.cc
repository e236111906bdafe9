#include "base/json/member_splitter.h"

#include <algorithm>
#include <array>
#include <utility>

namespace tidemark::formats {
namespace {

constexpr std::size_t kMaxKeyBytes = 65536;
constexpr int kMaxValueDepth = 64;  // Matches kMaxJsonDepth, the nesting limit of the JSON parser.

constexpr std::array<bool, 256> make_char_set(std::string_view chars) {
  std::array<bool, 256> table{};
  for (const char c : chars) table[static_cast<unsigned char>(c)] = true;
  return table;
}

constexpr auto kQuoteAndBrackets = make_char_set("\"{}[]");
constexpr auto kWhitespace = make_char_set(" \t\r\n");
constexpr auto kScalarTerminators = make_char_set(" \t\r\n,:\"{}[]");

bool is_in_char_set(const std::array<bool, 256>& table, char c) { return table[static_cast<unsigned char>(c)]; }

// Appends `part` to the string `to`, truncating the result at `limit` bytes. If the new capacity is above half of the
// limit, reserves the whole limit. Otherwise std::string could later double its capacity beyond the limit.
void append_up_to_limit(std::string& to, std::string_view part, std::size_t limit) {
  part = part.substr(0, limit - std::min(limit, to.size()));
  const std::size_t needed = to.size() + part.size();
  if (needed > to.capacity()) {
    const std::size_t wanted = std::max(needed, 2 * to.capacity());
    to.reserve(wanted > limit / 2 ? limit : wanted);
  }
  to.append(part);
}

}  // namespace

MemberSplitter::MemberSplitter(int depth, std::size_t max_item_bytes, Sink sink, Resync resync)
    : item_depth_(depth),
      max_item_bytes_(max_item_bytes),
      sink_(std::move(sink)),
      resync_(std::move(resync)),
      path_(static_cast<std::size_t>(depth)) {
  for (const auto& prefix : resync_.key_prefixes) {
    if (!prefix.empty()) prefix_first_bytes_[static_cast<unsigned char>(prefix.front())] = true;
  }
}

Result<void> MemberSplitter::feed(std::string_view chunk) {
  if (fatal_error_) return *fatal_error_;
  if (chunk.empty()) return {};
  value_start_ = 0;
  string_start_ = 0;
  std::size_t i = 0;
  while (i < chunk.size() && !fatal_error_) i = step(chunk, i);
  if (fatal_error_) return *fatal_error_;
  buffer_remainder(chunk);
  offset_ += static_cast<std::int64_t>(chunk.size());
  last_byte_ = chunk.back();
  return {};
}

Result<void> MemberSplitter::finish() {
  if (fatal_error_) return *fatal_error_;
  if (state_ == State::kDone) return {};
  if (state_ == State::kResyncing) return Error{Errc::kMalformed, resync_reason_ + "; no valid item follows"};
  return Error{Errc::kTruncated, message_with_offset(0, "unexpected end of JSON")};
}

std::size_t MemberSplitter::step(std::string_view chunk, std::size_t i) {
  if (state_ == State::kItem || state_ == State::kResyncing) return read_value(chunk, i);
  if (state_ == State::kInKey) return read_key(chunk, i);
  const char c = chunk[i];
  if (is_in_char_set(kWhitespace, c)) return i + 1;
  switch (state_) {
    case State::kStart:
      if (c != '{') return handle_syntax_error(i, "not a JSON object");
      level_ = 1;
      state_ = State::kFirstKey;
      return i + 1;
    case State::kFirstKey:
    case State::kKey:
      if (c == '"') {
        state_ = State::kInKey;
        return begin_string(i);
      }
      if (c != '}' || state_ == State::kKey) return handle_syntax_error(i, "expected a key");
      close_parent_object();
      return i + 1;
    case State::kColon:
      if (c != ':') return handle_syntax_error(i, "expected ':'");
      state_ = State::kValue;
      return i + 1;
    case State::kValue:
      return begin_value(chunk, i);
    case State::kAfter:
      if (c == '}') {
        close_parent_object();
      } else if (c == ',') {
        state_ = State::kKey;
      } else {
        return handle_syntax_error(i, "expected ',' or '}'");
      }
      return i + 1;
    default:
      return handle_syntax_error(i, "unexpected text after the JSON object");
  }
}

std::size_t MemberSplitter::begin_string(std::size_t i) {
  in_string_ = true;
  string_spans_chunks_ = false;
  string_start_ = i + 1;
  return i + 1;
}

// Returns the offset after the string's closing quote, or the chunk size if the string continues in the next chunk.
std::size_t MemberSplitter::skip_string(std::string_view chunk, std::size_t i) {
  if (after_backslash_ && i < chunk.size()) {
    after_backslash_ = false;
    ++i;
  }
  while (i < chunk.size()) {
    const char c = chunk[i++];
    if (c == '"') {
      in_string_ = false;
      return i;
    }
    if (c == '\\') {
      after_backslash_ = i == chunk.size();
      ++i;
    }
  }
  return chunk.size();
}

// Returns the string whose closing quote is at `end`. A string that spans chunks is truncated to kMaxKeyBytes.
std::string_view MemberSplitter::string_text(std::string_view chunk, std::size_t end) {
  const auto part = chunk.substr(string_start_, end - string_start_);
  if (!string_spans_chunks_) return part;
  append_up_to_limit(key_, part, kMaxKeyBytes);
  return key_;
}

std::size_t MemberSplitter::read_key(std::string_view chunk, std::size_t i) {
  // Topic names are long and rarely escaped, so jump to the closing quote if possible.
  const std::size_t quote = chunk.find('"', i);
  if (quote != std::string_view::npos && !after_backslash_ &&
      chunk.substr(i, quote - i).find('\\') == std::string_view::npos)
    i = quote;
  const std::size_t after = skip_string(chunk, i);
  if (in_string_) return after;
  const auto text = string_text(chunk, after - 1);
  if (text.size() >= kMaxKeyBytes) return handle_syntax_error(after, "key is longer than 64 KiB");
  path_[static_cast<std::size_t>(level_ - 1)].assign(text);
  state_ = State::kColon;
  return after;
}

std::size_t MemberSplitter::begin_value(std::string_view chunk, std::size_t i) {
  const char c = chunk[i];
  if (c == '{' && level_ < item_depth_) {
    const auto& key = path_[static_cast<std::size_t>(level_ - 1)];
    // This key should name an enclosing object, but looks like a topic name (see Resync::key_prefixes). The JSON must
    // have closed too many brackets, so treat the key as the start of the next member.
    if (has_recovery_prefix(key)) {
      key_ = key;
      resume_at(i);
      return i;
    }
    ++level_;
    state_ = State::kFirstKey;
    return i + 1;
  }
  if (c == '}' || c == ']' || c == ',' || c == ':') return handle_syntax_error(i, "expected a value");
  if (fast_path_ && level_ == item_depth_) {
    if (const auto consumed = fast_path_(path_, chunk.substr(i, max_item_bytes_))) {
      state_ = State::kAfter;
      return i + consumed;
    }
  }
  begin_item(i, level_ == item_depth_ ? Action::kDeliver : Action::kIgnore);
  if (c == '"') return begin_string(i);
  in_unquoted_scalar_ = c != '{' && c != '[';
  return i;
}

void MemberSplitter::begin_item(std::size_t i, Action action) {
  state_ = State::kItem;
  action_ = action;
  is_too_large_ = false;
  in_unquoted_scalar_ = false;
  value_depth_ = 0;
  last_key_is_name_map_ = false;
  in_name_map_ = false;
  partial_item_.clear();
  value_start_ = i;
  recovery_key_end_ = -1;
}

std::size_t MemberSplitter::read_value(std::string_view chunk, std::size_t i) {
  if (in_unquoted_scalar_) return read_scalar(chunk, i);
  while (i < chunk.size()) {
    if (in_string_) {
      i = skip_string(chunk, i);
      if (in_string_) return i;
      remember_if_recovery_key(chunk, i - 1);
      if (state_ == State::kItem && value_depth_ == 0) {
        end_value(chunk, i);
        return i;
      }
    }
    while (i < chunk.size() && !is_in_char_set(kQuoteAndBrackets, chunk[i])) ++i;
    if (i == chunk.size()) return i;
    const char c = chunk[i];
    if (c == '"') {
      i = begin_string(i);
      continue;
    }
    if (c == '{' && follows_recovery_key(chunk, i)) resume_at(i);
    if (state_ == State::kItem) {
      if (c == '{' || c == '[') {
        open_bracket(c == '[');
      } else if (!close_bracket(c == ']', i)) {
        return i;
      } else if (value_depth_ == 0) {
        end_value(chunk, i + 1);
        return i + 1;
      }
    }
    ++i;
  }
  return i;
}

std::size_t MemberSplitter::read_scalar(std::string_view chunk, std::size_t i) {
  while (i < chunk.size() && !is_in_char_set(kScalarTerminators, chunk[i])) ++i;
  if (i < chunk.size()) end_value(chunk, i);
  return i;
}

void MemberSplitter::end_value(std::string_view chunk, std::size_t end) {
  state_ = State::kAfter;
  in_unquoted_scalar_ = false;
  if (action_ == Action::kDiscard) return report_skipped();
  if (action_ != Action::kDeliver) return;
  auto item = chunk.substr(value_start_, end - value_start_);
  if (partial_item_.size() + item.size() > max_item_bytes_) {
    is_too_large_ = true;
    ++skipped_item_count_;
    return report_skipped();
  }
  if (!partial_item_.empty()) {
    append_up_to_limit(partial_item_, item, max_item_bytes_);
    item = partial_item_;
  }
  if (auto result = sink_(path_, item); result.has_error()) fatal_error_ = result.error();
}

void MemberSplitter::open_bracket(bool array) {
  if (value_depth_ < kMaxValueDepth) {
    const auto bit = std::uint64_t{1} << value_depth_;
    array_level_bits_ = array ? array_level_bits_ | bit : array_level_bits_ & ~bit;
  } else if (action_ == Action::kDeliver) {  // Skip a JSON member that is nested too deeply to parse.
    action_ = Action::kDiscard;
    ++skipped_item_count_;
  }
  if (++value_depth_ == 2) in_name_map_ = last_key_is_name_map_;
}

bool MemberSplitter::close_bracket(bool array, std::size_t i) {
  --value_depth_;
  if (value_depth_ >= kMaxValueDepth || ((array_level_bits_ >> value_depth_) & 1) == (array ? 1U : 0U)) return true;
  handle_syntax_error(i, array ? "']' closes an object" : "'}' closes an array");
  return false;
}

void MemberSplitter::close_parent_object() { state_ = --level_ == 0 ? State::kDone : State::kAfter; }

// Passes the path of a skipped JSON member to the callback. Call only after the member's closing bracket: if that
// bracket is missing, the skipped text may include other members too.
void MemberSplitter::report_skipped() {
  if (on_skipped_) on_skipped_(path_, is_too_large_);
}

void MemberSplitter::remember_if_recovery_key(std::string_view chunk, std::size_t end) {
  if (resync_.key_prefixes.empty()) return;
  const auto text = string_text(chunk, end);
  if (value_depth_ == 1) last_key_is_name_map_ = text == resync_.name_map_member;
  if (text.size() >= kMaxKeyBytes || !has_recovery_prefix(text)) return;
  if (!string_spans_chunks_) key_.assign(text);
  recovery_key_end_ = offset_ + static_cast<std::int64_t>(end);
}

// Returns true if the '{' at offset `i` directly follows a recovery key. A recovery key, such as a topic name, marks
// where parsing can resume after malformed JSON.
bool MemberSplitter::follows_recovery_key(std::string_view chunk, std::size_t i) const {
  if (recovery_key_end_ < 0 || recovery_key_end_ + 2 != offset_ + static_cast<std::int64_t>(i)) return false;
  if ((i > 0 ? chunk[i - 1] : last_byte_) != ':') return false;
  const bool is_user_chosen_key =
      state_ == State::kItem && value_depth_ == 2 && in_name_map_ && has_recovery_prefix(path_.back());
  return !is_user_chosen_key;
}

bool MemberSplitter::has_recovery_prefix(std::string_view text) const {
  // Fast path: the first byte of most strings matches none of the key prefixes.
  if (text.empty() || !is_in_char_set(prefix_first_bytes_, text.front())) return false;
  const auto& prefixes = resync_.key_prefixes;
  return std::any_of(prefixes.begin(), prefixes.end(), [text](const auto& prefix) { return text.starts_with(prefix); });
}

// Resumes splitting after a JSON syntax error. The next member is named key_, and its value starts at offset `i`.
void MemberSplitter::resume_at(std::size_t i) {
  const bool counted = state_ == State::kResyncing || (state_ == State::kItem && action_ == Action::kDiscard);
  if (!counted) ++skipped_item_count_;
  for (auto& key : path_) key.clear();
  path_.back() = key_;
  level_ = item_depth_;
  begin_item(i, Action::kDeliver);
}

void MemberSplitter::buffer_remainder(std::string_view chunk) {
  if (in_string_) {
    if (!string_spans_chunks_) key_.clear();
    string_spans_chunks_ = true;
    append_up_to_limit(key_, chunk.substr(std::min(string_start_, chunk.size())), kMaxKeyBytes);
  }
  if (state_ != State::kItem || action_ != Action::kDeliver) return;
  const auto part = chunk.substr(value_start_);
  if (partial_item_.size() + part.size() > max_item_bytes_) {
    action_ = Action::kDiscard;
    is_too_large_ = true;
    ++skipped_item_count_;
    partial_item_.clear();
  } else {
    append_up_to_limit(partial_item_, part, max_item_bytes_);
  }
}

std::size_t MemberSplitter::handle_syntax_error(std::size_t i, const char* what) {
  auto text = message_with_offset(i, what);
  const bool counted = state_ == State::kItem && action_ == Action::kDiscard;
  if (!counted) ++skipped_item_count_;
  if (resync_.key_prefixes.empty()) {
    fatal_error_ = Error{Errc::kMalformed, std::move(text)};
    return i;
  }
  resync_reason_ = std::move(text);
  state_ = State::kResyncing;
  value_depth_ = 0;
  return i;
}

std::string MemberSplitter::message_with_offset(std::size_t i, const char* what) const {
  return "byte " + std::to_string(offset_ + static_cast<std::int64_t>(i)) + ": " + what;
}

}  // namespace tidemark::formats
