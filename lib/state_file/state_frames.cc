#include "state_file/state_frames.h"

#include <zstd.h>

#include <array>
#include <boost/endian/conversion.hpp>
#include <memory>
#include <new>
#include <stdexcept>

#include "history/encoding/packing.h"

namespace tidemark::state_file {
namespace {

constexpr int kCompressionLevel = 1;  // zstd compression level

void append_uint32(std::uint32_t value, std::string& out) {
  std::array<unsigned char, 4> bytes{};
  boost::endian::store_little_u32(bytes.data(), value);
  out.append(bytes.begin(), bytes.end());
}

std::uint32_t uint32_at(std::string_view bytes, std::size_t at) {
  return boost::endian::load_little_u32(reinterpret_cast<const unsigned char*>(bytes.data() + at));
}

// Returns the checksum of a frame header. It detects any single-bit error in `format` or `size`.
std::uint32_t frame_header_checksum(std::uint32_t format, std::uint32_t size) {
  return ~(size ^ (format << 16U | format >> 16U));
}

}  // namespace

std::optional<FrameHeader> read_frame_header(std::string_view bytes) {
  if (bytes.size() < kFrameHeaderBytes || !bytes.starts_with(kFrameMark)) return std::nullopt;
  const FrameHeader head{uint32_at(bytes, 16), uint32_at(bytes, 20)};
  const bool checksum_matches = uint32_at(bytes, 24) == frame_header_checksum(head.format, head.size);
  if (!checksum_matches || head.size == 0 || head.size > kMaxFrameBytes) return std::nullopt;
  return head;
}

void put_record(const Record& record, std::string& records) {
  records += record.kind;
  history::put_text(record.key, records);
  history::put_text(record.value, records);
}

void put_frame(FrameInfo info, std::string_view records, std::string& out) {
  std::string plain;
  history::Packer().first_record(info, plain);
  history::put_text(info.cluster, plain);
  history::put_text(info.version, plain);
  plain += records;
  const std::unique_ptr<ZSTD_CCtx, decltype(&ZSTD_freeCCtx)> context(ZSTD_createCCtx(), ZSTD_freeCCtx);
  if (context == nullptr) throw std::bad_alloc();
  ZSTD_CCtx_setParameter(context.get(), ZSTD_c_compressionLevel, kCompressionLevel);
  ZSTD_CCtx_setParameter(context.get(), ZSTD_c_checksumFlag, 1);
  std::string body(ZSTD_compressBound(plain.size()), '\0');
  const auto size = ZSTD_compress2(context.get(), body.data(), body.size(), plain.data(), plain.size());
  if (ZSTD_isError(size) != 0) throw std::logic_error("zstd failed to compress a state file frame");
  out += kFrameMark;
  append_uint32(kStateFormat, out);
  append_uint32(static_cast<std::uint32_t>(size), out);
  append_uint32(frame_header_checksum(kStateFormat, static_cast<std::uint32_t>(size)), out);
  out.append(body, 0, size);
}

std::optional<FrameInfo> read_frame_body(std::string_view body,
                                         const std::function<void(const FrameInfo&, const Record&)>& visit) {
  const auto size = ZSTD_getFrameContentSize(body.data(), body.size());
  // The size limit also rejects the error values ZSTD_CONTENTSIZE_UNKNOWN and ZSTD_CONTENTSIZE_ERROR.
  if (size > kMaxFrameBytes) return std::nullopt;
  std::string plain(size, '\0');
  const auto got = ZSTD_decompress(plain.data(), size, body.data(), body.size());
  if (ZSTD_isError(got) != 0 || got != size) return std::nullopt;
  history::Unpacker unpacker(plain);
  FrameInfo info;
  unpacker.first_record(info);
  info.cluster = unpacker.text();
  info.version = unpacker.text();
  while (!unpacker.at_end()) {
    Record record;
    record.kind = unpacker.byte();
    record.key = unpacker.text();
    record.value = unpacker.text();
    if (!unpacker.failed()) visit(info, record);
  }
  if (unpacker.failed()) return std::nullopt;
  return info;
}

}  // namespace tidemark::state_file
