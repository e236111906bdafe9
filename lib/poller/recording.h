#pragma once
// Reads and writes recordings. A recording is an NDJSON file with a header line followed by one HTTP exchange per line.
// The writer keeps only what a replay reads (see scrub.h), and is not thread-safe.

#include <cstdint>
#include <functional>
#include <ostream>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "model/exchange.h"

namespace tidemark::recording {

class RecordingWriter {
 public:
  // `out` must outlive the writer. Flush `out` and check its state to detect write errors.
  explicit RecordingWriter(std::ostream& out) : out_(out) {}

  // Writes the recording's header line. Call it before any other function.
  void write_head(const std::string& cluster, const std::string& version, bool filtered = false);
  // Records any response but successful broker stats.
  void write(const model::Exchange& exchange);

  // These functions record a broker stats response one topic at a time. The body of `exchange` is ignored. Call only
  // write_topic() between begin_broker_stats() and end_broker_stats().
  void begin_broker_stats(const model::Exchange& exchange);
  void write_topic(std::span<const std::string> path, std::string_view object);
  void end_broker_stats();

 private:
  void begin_line(const model::Exchange& exchange);
  void open_parent_objects(std::span<const std::string> path);
  void close_objects_to_depth(std::size_t depth);

  std::ostream& out_;
  // Keys (namespace, bundle, domain) of the broker stats JSON objects whose closing brace is not written yet. The keys
  // are JSON-escaped.
  std::vector<std::string> open_object_keys_;
  // True if the innermost open JSON object is still empty, so that its next member needs no comma.
  bool innermost_object_is_empty_ = true;
};

// The first line of a recording: the name and the Pulsar version of the recorded cluster.
struct RecordingHead {
  std::string cluster;
  std::string version;
  bool filtered = false;  // true if the recording has only some of the cluster's topics
};

class RecordingReader {
 public:
  // Parse one line of a recording. `name` and `number` are the file name and line number for error messages.
  static Result<RecordingHead> parse_head(std::string_view line, const std::string& name);
  static Result<model::Exchange> parse_line(std::string_view line, const std::string& name, std::int64_t number);

  // Reads the recording at `path`. Passes its header to `on_head`, then each HTTP exchange to `on_exchange` until that
  // returns false. Skips empty lines. Fails with kIo, with kMalformed (also for decreasing timestamps), or with
  // kTruncated if the last line is incomplete.
  static Result<void> read_file(const std::string& path,
                                const std::function<Result<void>(const RecordingHead&)>& on_head,
                                const std::function<Result<bool>(model::Exchange)>& on_exchange);
};

}  // namespace tidemark::recording
