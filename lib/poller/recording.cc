#include "poller/recording.h"

#include <fmt/format.h>

#include <array>
#include <cerrno>
#include <filesystem>
#include <fstream>
#include <limits>
#include <map>
#include <new>
#include <optional>
#include <system_error>
#include <utility>
#include <vector>

#include "base/json/json_writer.h"
#include "base/json/member_splitter.h"
#include "base/json/sax_reader.h"
#include "base/text.h"
#include "base/text/escape.h"
#include "poller/scrub.h"
#include "pulsar/paths.h"

namespace tidemark::recording {
namespace {

// This placeholder is recorded instead of a malformed response body. Like the original, it fails to parse on replay.
constexpr std::string_view kMalformedBodyPlaceholder = "damaged";

// Splits a JSON object into its keys and unparsed values.
Result<std::map<std::string, std::string>> split_json_object(std::string_view line) {
  std::map<std::string, std::string> members;
  formats::MemberSplitter splitter(1, std::numeric_limits<std::size_t>::max(),
                                   [&](formats::MemberSplitter::Path path, std::string_view item) -> Result<void> {
                                     members[path.back()] = std::string(item);
                                     return {};
                                   });
  auto done = splitter.feed(line);
  if (done) done = splitter.finish();
  if (!done) return done.error();
  return members;
}

Result<std::string> unquote_if_json_string(std::string_view raw) {
  if (raw.size() < 2 || raw.front() != '"') return std::string(raw);
  return formats::unescape_json(raw.substr(1, raw.size() - 2));
}

std::string unquote_or_empty(std::string_view raw) {
  auto text = unquote_if_json_string(raw);
  return text ? std::move(*text) : std::string{};
}

std::string body_to_record(const model::Exchange& exchange) {
  // Error bodies are not needed for detection and may echo the request's credentials.
  if (exchange.status != 200) return "null";
  // Pulsar sends an empty body when asked for the schema of a topic that has none.
  if (exchange.body.empty()) return R"("")";
  auto known = scrub(pulsar::parse_path(exchange.path).endpoint, exchange.body);
  return known ? std::move(*known) : formats::quote_json(kMalformedBodyPlaceholder);
}

constexpr std::size_t kMaxHeadBytes = std::size_t{64} << 10;
// The longest line is the stats of one broker, with about 1 kB per topic.
constexpr std::size_t kMaxLineBytes = std::size_t{2} << 30;

// Reads the next line, or a part that exceeds `max_bytes`. Returns false at the end of the file. Unlike std::getline(),
// it tells a failure from the end.
Result<bool> read_line(std::istream& file, std::size_t max_bytes, std::string& line) try {
  line.clear();
  std::array<char, 4096> piece{};
  while (line.size() <= max_bytes) {
    file.getline(piece.data(), piece.size());
    if (file.bad()) return Error{Errc::kIo, "cannot be read: " + std::generic_category().message(errno)};
    const bool has_newline = file.good();
    line.append(piece.data(), static_cast<std::size_t>(file.gcount() - (has_newline ? 1 : 0)));
    if (has_newline) return true;
    if (file.eof()) return !line.empty();
    file.clear();
  }
  return true;
} catch (const std::bad_alloc&) {
  line = std::string();
  return Error{Errc::kIo, "the line does not fit in memory; replay the recording with more memory"};
}

}  // namespace

void RecordingWriter::write_head(const std::string& cluster, const std::string& version, bool filtered) {
  out_ << R"({"tidemark_recording":1,"pulsar_cluster":)" << formats::quote_json(cluster) << R"(,"pulsar_version":)"
       << formats::quote_json(version) << (filtered ? R"(,"filtered":true)" : "") << "}\n";
}

void RecordingWriter::begin_line(const model::Exchange& exchange) {
  out_ << R"({"at_ms":)" << exchange.at_ms << R"(,"target":")" << name_of(exchange.target) << R"(","name":)"
       << formats::quote_json(exchange.name) << R"(,"path":)" << formats::quote_json(exchange.path) << R"(,"status":)"
       << exchange.status << R"(,"body":)";
}

void RecordingWriter::write(const model::Exchange& exchange) {
  begin_line(exchange);
  out_ << formats::escape_json(body_to_record(exchange));
  if (exchange.took) out_ << R"(,"took_ms":)" << exchange.took->count();
  if (exchange.timed_out) out_ << R"(,"timed_out":true)";
  if (exchange.per_topic) out_ << R"(,"per_topic":true)";
  out_ << "}\n";
}

void RecordingWriter::begin_broker_stats(const model::Exchange& exchange) {
  begin_line(exchange);
  out_ << '{';
  open_object_keys_.clear();
  innermost_object_is_empty_ = true;
}

void RecordingWriter::close_objects_to_depth(std::size_t depth) {
  while (open_object_keys_.size() > depth) {
    out_ << '}';
    open_object_keys_.pop_back();
    innermost_object_is_empty_ = false;
  }
}

void RecordingWriter::open_parent_objects(std::span<const std::string> path) {
  std::size_t same = 0;
  while (same < open_object_keys_.size() && same + 1 < path.size() && open_object_keys_[same] == path[same]) ++same;
  close_objects_to_depth(same);
  for (std::size_t i = same; i + 1 < path.size(); ++i) {
    out_ << (innermost_object_is_empty_ ? "" : ",") << '"' << formats::escape_json(path[i]) << "\":{";
    open_object_keys_.push_back(path[i]);
    innermost_object_is_empty_ = true;
  }
}

void RecordingWriter::write_topic(std::span<const std::string> path, std::string_view object) {
  const auto json = scrub(pulsar::Endpoint::kBrokerStats, object);
  if (!json) return;
  open_parent_objects(path);
  out_ << (innermost_object_is_empty_ ? "" : ",") << '"' << formats::escape_json(path.back())
       << "\":" << formats::escape_json(*json);
  innermost_object_is_empty_ = false;
}

void RecordingWriter::end_broker_stats() {
  close_objects_to_depth(0);
  out_ << "}}\n";
}

Result<RecordingHead> RecordingReader::parse_head(std::string_view line, const std::string& name) {
  auto members = split_json_object(line);
  if (!members || !members->contains("tidemark_recording")) {
    return Error{Errc::kMalformed, name + ":1: not a tidemark recording (its first line has no tidemark_recording)"};
  }
  if ((*members)["tidemark_recording"] != "1") {
    return Error{Errc::kMalformed, name + ":1: unsupported recording format " + (*members)["tidemark_recording"] +
                                       "; Tidemark supports only format 1"};
  }
  RecordingHead head;
  head.cluster = unquote_or_empty((*members)["pulsar_cluster"]);
  head.version = unquote_or_empty((*members)["pulsar_version"]);
  head.filtered = (*members)["filtered"] == "true";
  return head;
}

Result<model::Exchange> RecordingReader::parse_line(std::string_view line, const std::string& name,
                                                    std::int64_t number) {
  const auto where = fmt::format("{}:{}", name, number);
  auto members = split_json_object(line);
  if (!members) return members.error().at(where);
  for (const auto* wanted : {"at_ms", "target", "name", "path", "status"}) {
    if (!members->contains(wanted)) return Error{Errc::kMalformed, where + ": missing field " + wanted};
  }
  model::Exchange exchange;
  const auto at = parse_number<std::int64_t>((*members)["at_ms"]).value_or(-1);
  const auto status = parse_number<int>((*members)["status"]).value_or(-1);
  if (at < 0 || status < 0 || status > 999) {
    return Error{Errc::kMalformed,
                 where + ": at_ms must be a non-negative integer and status must be between 0 and 999"};
  }
  exchange.at_ms = at;
  exchange.status = status;
  const auto target = unquote_or_empty((*members)["target"]);
  if (target != "broker" && target != "bookie")
    return Error{Errc::kMalformed, where + ": target must be 'broker' or 'bookie'"};
  exchange.target = target == "bookie" ? model::Target::kBookie : model::Target::kBroker;
  if (const auto took = parse_number<std::int64_t>((*members)["took_ms"]); took && *took >= 0)
    exchange.took = Duration{*took};
  exchange.timed_out = (*members)["timed_out"] == "true";
  exchange.per_topic = (*members)["per_topic"] == "true";
  exchange.name = unquote_or_empty((*members)["name"]);
  exchange.path = unquote_or_empty((*members)["path"]);
  const auto& body = (*members)["body"];
  if (body == "null") return exchange;
  auto text = unquote_if_json_string(body);
  if (!text) return text.error().at(where);
  exchange.body = std::move(*text);
  return exchange;
}

Result<void> RecordingReader::read_file(const std::string& path,
                                        const std::function<Result<void>(const RecordingHead&)>& on_head,
                                        const std::function<Result<bool>(model::Exchange)>& on_exchange) {
  std::error_code ignored;
  if (std::filesystem::is_directory(path, ignored)) return Error{Errc::kIo, path + ": is a directory"};
  errno = 0;
  std::ifstream file(path, std::ios::binary);
  if (!file) return Error{Errc::kIo, path + ": cannot be opened: " + std::generic_category().message(errno)};
  std::string line;
  std::int64_t number = 0;
  bool has_header = false;
  TimeMs newest = 0;
  while (true) {
    ++number;
    const Result<bool> has_line = read_line(file, has_header ? kMaxLineBytes : kMaxHeadBytes, line);
    if (!has_line) return has_line.error().at(fmt::format("{}:{}", path, number));
    if (!*has_line) break;
    if (line.size() > kMaxLineBytes) {
      return Error{Errc::kMalformed, fmt::format("{}:{}: the line exceeds 2 GiB; record fewer topics, for example with "
                                                 "--tenant",
                                                 path, number)};
    }
    if (line.ends_with('\r')) line.pop_back();
    if (line.empty()) continue;
    if (!has_header) {
      has_header = true;
      if (line.starts_with("\x1f\x8b"))
        return Error{Errc::kMalformed, path + ": the file is compressed; decompress it with gunzip first"};
      auto head = parse_head(line, path);
      if (!head) return head.error();
      if (auto done = on_head(*head); !done) return done.error();
      continue;
    }
    auto exchange = parse_line(line, path, number);
    if (!exchange && file.eof())  // the last line has no newline
      return Error{Errc::kTruncated, exchange.error().text() + "; the recording was cut off here"};
    if (!exchange) return exchange.error();
    if (exchange->at_ms < newest) {
      return Error{Errc::kMalformed,
                   fmt::format("{}:{}: at_ms decreases from {} to {}; the lines of a recording must be in time order",
                               path, number, newest, exchange->at_ms)};
    }
    newest = exchange->at_ms;
    const auto more = on_exchange(std::move(*exchange));
    if (!more) return more.error();
    if (!*more) return {};
  }
  if (!has_header) return Error{Errc::kMalformed, path + ": the file is empty; expected a recording"};
  return {};
}

}  // namespace tidemark::recording
