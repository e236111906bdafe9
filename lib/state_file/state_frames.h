#pragma once
// Encodes and decodes state file frames. A frame is a fixed-size header (a zstd skippable frame) followed by
// zstd-compressed records with a checksum, so `zstd -t FILE` verifies a state file.

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>

#include "base/time.h"

namespace tidemark::state_file {

// The only state file format that is read or written. Increment it whenever the record encoding changes; see
// docs/development/state-format.md.
constexpr std::uint32_t kStateFormat = 14;

// Metadata of a frame, which is one compressed block of records in the state file. Stored before the records.
struct FrameInfo {
  TimeMs at_ms = 0;          // start time of the poll that produced the records
  std::uint64_t number = 0;  // sequence number of the frame in the file, starting at 0
  std::string cluster;
  std::string version;       // version of Tidemark that wrote the frame
  bool last = false;         // this is the last frame of its poll
  std::uint64_t topics = 0;  // total number of tracked topics; set only if `last` is true

  template <class Archive>
  void fields(Archive& archive) {
    archive.time(at_ms);
    archive.count(number);
    archive.flag(last);
    archive.count(topics);
  }
};

// A key-value record in the state file. It replaces any earlier record with the same kind and key. The Kind values are
// part of the file format.
struct Record {
  enum Kind : char { kTopic = 't', kSeries = 'f', kClock = 'c' };
  char kind = 0;
  std::string_view key;
  std::string_view value;
};

constexpr std::size_t kFrameHeaderBytes = 28;
constexpr std::size_t kMaxFrameBytes = 64 << 20;  // limit on a frame's size, both compressed and uncompressed
// The first bytes of every frame: the magic number and length of a zstd skippable frame, and then "TIDEMARK".
constexpr std::string_view kFrameMark{"\x50\x2a\x4d\x18\x14\0\0\0TIDEMARK", 16};

struct FrameHeader {
  std::uint32_t format = 0;
  std::uint32_t size = 0;  // compressed size of the frame body in bytes
};

// Parses a frame header. Returns nullopt if it is truncated or corrupt.
std::optional<FrameHeader> read_frame_header(std::string_view bytes);

void put_record(const Record& record, std::string& records);

// Appends a frame with these records to `out`.
void put_frame(FrameInfo info, std::string_view records, std::string& out);

// Decompresses a frame body and visits its records, which are valid only during the call. Returns nullopt if the body
// is corrupt.
std::optional<FrameInfo> read_frame_body(std::string_view body,
                                         const std::function<void(const FrameInfo&, const Record&)>& visit);

}  // namespace tidemark::state_file
