#include "formats/text/gzip_prefix.h"

#include <zlib.h>

#include <array>
#include <new>

namespace tidemark::formats {
namespace {

std::shared_ptr<z_stream> new_deflate_stream() {
  return {new z_stream{}, [](z_stream* stream) {
            deflateEnd(stream);
            delete stream;
          }};
}

std::string deflate_text(z_stream& stream, std::string_view text, int flush) {
  stream.next_in = reinterpret_cast<Bytef*>(const_cast<char*>(text.data()));
  stream.avail_in = static_cast<uInt>(text.size());
  std::string output;
  std::array<char, 16384> buffer{};
  do {
    stream.next_out = reinterpret_cast<Bytef*>(buffer.data());
    stream.avail_out = static_cast<uInt>(buffer.size());
    deflate(&stream, flush);
    output.append(buffer.data(), buffer.size() - stream.avail_out);
  } while (stream.avail_out == 0);
  return output;
}

}  // namespace

GzipPrefix::GzipPrefix(std::string_view prefix) : stream_(new_deflate_stream()) {
  // Adding 16 to the window size makes zlib write a gzip header and trailer.
  if (deflateInit2(stream_.get(), Z_BEST_SPEED, Z_DEFLATED, MAX_WBITS + 16, 8, Z_DEFAULT_STRATEGY) != Z_OK) {
    throw std::bad_alloc();
  }
  compressed_ = deflate_text(*stream_, prefix, Z_SYNC_FLUSH);
}

std::string GzipPrefix::finish(std::string_view suffix) const {
  const auto copy = new_deflate_stream();
  if (deflateCopy(copy.get(), stream_.get()) != Z_OK) throw std::bad_alloc();
  return deflate_text(*copy, suffix, Z_FINISH);
}

}  // namespace tidemark::formats
