#include "storage/state_frames.h"

#include <zstd.h>

#include <boost/endian/conversion.hpp>
#include <new>
#include <stdexcept>

#include "history/encoding/packing.h"

namespace tidemark::storage {
namespace {

constexpr int kLevel = 1;  // zstd compression level

void put_number(std::uint32_t value, std::string& out) {
  for (unsigned shift = 0; shift < 32; shift += 8) out += static_cast<char>(value >> shift & 0xffU);
}

std::uint32_t number_at(std::string_view bytes, std::size_t at) {
  return boost::endian::load_little_u32(reinterpret_cast<const unsigned char*>(bytes.data() + at));
}

// Returns the checksum of a frame header. It detects any single-bit error in `format` or `size`.
std::uint32_t checksum_of(std::uint32_t format, std::uint32_t size) {
  return ~(size ^ (format << 16U | format >> 16U));
}

void put_info(FrameInfo info, std::string& out) {
  history::Packer().first_record(info, out);
  history::put_text(info.cluster, out);
  history::put_text(info.version, out);
}

}  // namespace

std::optional<FrameHeader> read_frame_header(std::string_view bytes) {
  if (bytes.size() < kFrameHeaderBytes || !bytes.starts_with(kFrameMark)) return std::nullopt;
  const FrameHeader head{number_at(bytes, 16), number_at(bytes, 20)};
  const bool checksum_matches = number_at(bytes, 24) == checksum_of(head.format, head.size);
  if (!checksum_matches || head.size == 0 || head.size > kMaxFrameBytes) return std::nullopt;
  return head;
}

void put_record(const Record& record, std::string& records) {
  records += record.kind;
  history::put_text(record.key, records);
  history::put_text(record.value, records);
}

FrameWriter::FrameWriter() : context_(ZSTD_createCCtx(), ZSTD_freeCCtx) {
  auto* context = static_cast<ZSTD_CCtx*>(context_.get());
  if (context == nullptr) throw std::bad_alloc();
  ZSTD_CCtx_setParameter(context, ZSTD_c_compressionLevel, kLevel);
  ZSTD_CCtx_setParameter(context, ZSTD_c_checksumFlag, 1);
}

void FrameWriter::add(const FrameInfo& info, std::string_view records, std::string& out) {
  plain_.clear();
  put_info(info, plain_);
  plain_ += records;
  const auto begin = out.size();
  out.resize(begin + kFrameHeaderBytes + ZSTD_compressBound(plain_.size()));
  const auto capacity = out.size() - begin - kFrameHeaderBytes;
  const auto size = ZSTD_compress2(static_cast<ZSTD_CCtx*>(context_.get()), out.data() + begin + kFrameHeaderBytes,
                                   capacity, plain_.data(), plain_.size());
  if (ZSTD_isError(size) != 0) throw std::logic_error("zstd failed to compress a state file frame");
  std::string head(kFrameMark);
  put_number(kStateFormat, head);
  put_number(static_cast<std::uint32_t>(size), head);
  put_number(checksum_of(kStateFormat, static_cast<std::uint32_t>(size)), head);
  out.replace(begin, kFrameHeaderBytes, head);
  out.resize(begin + kFrameHeaderBytes + size);
}

FrameReader::FrameReader() : context_(ZSTD_createDCtx(), ZSTD_freeDCtx) {
  if (context_ == nullptr) throw std::bad_alloc();
}

std::optional<FrameInfo> FrameReader::read(std::string_view body,
                                           const std::function<void(const FrameInfo&, const Record&)>& visit) {
  const auto size = ZSTD_getFrameContentSize(body.data(), body.size());
  // The size limit also rejects the error values ZSTD_CONTENTSIZE_UNKNOWN and ZSTD_CONTENTSIZE_ERROR.
  if (size > kMaxFrameBytes) return std::nullopt;
  plain_.resize(size);
  const auto got =
      ZSTD_decompressDCtx(static_cast<ZSTD_DCtx*>(context_.get()), plain_.data(), size, body.data(), body.size());
  if (ZSTD_isError(got) != 0 || got != size) return std::nullopt;
  history::Unpacker unpacker(plain_);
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

}  // namespace tidemark::storage
