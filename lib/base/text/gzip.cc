#include "base/text/gzip.h"

#include <zlib.h>

#include <array>
#include <new>

#include "base/lookup.h"

namespace tidemark::formats {
namespace {

constexpr int kGzipWindow = 15 + 16;  // zlib's windowBits value for the largest window with a gzip header.

// zlib takes a non-const input pointer but does not write through it.
Bytef* as_zlib_input(std::string_view text) { return reinterpret_cast<Bytef*>(const_cast<char*>(text.data())); }

std::shared_ptr<z_stream> new_deflate_stream() {
  return {new z_stream{}, [](z_stream* stream) {
            deflateEnd(stream);
            delete stream;
          }};
}

std::string deflate_text(z_stream& stream, std::string_view text, int flush) {
  stream.next_in = as_zlib_input(text);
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

Inflater::Inflater() : stream_(std::make_unique<z_stream_s>()) {
  if (inflateInit2(stream_.get(), kGzipWindow) != Z_OK) throw std::bad_alloc();
}

Inflater::~Inflater() { inflateEnd(stream_.get()); }

Result<void> Inflater::feed(std::string_view bytes, const std::function<Result<void>(std::string_view)>& sink) {
  stream_->next_in = as_zlib_input(bytes);
  stream_->avail_in = static_cast<uInt>(bytes.size());
  while (stream_->avail_in > 0 || (stream_->avail_out == 0 && !complete_)) {
    if (complete_) inflateReset(stream_.get());
    stream_->next_out = reinterpret_cast<Bytef*>(output_.data());
    stream_->avail_out = static_cast<uInt>(output_.size());
    const int code = inflate(stream_.get(), Z_NO_FLUSH);
    if (!equals_any(code, {Z_OK, Z_STREAM_END, Z_BUF_ERROR})) {
      return Error{Errc::kMalformed,
                   std::string("invalid gzip data: ") + (stream_->msg != nullptr ? stream_->msg : zError(code))};
    }
    complete_ = code == Z_STREAM_END;
    if (stream_->avail_out == output_.size()) continue;
    if (auto result = sink({output_.data(), output_.size() - stream_->avail_out}); !result) return result;
  }
  return {};
}

GzipPrefix::GzipPrefix(std::string_view prefix) : stream_(new_deflate_stream()) {
  if (deflateInit2(stream_.get(), Z_BEST_SPEED, Z_DEFLATED, kGzipWindow, 8, Z_DEFAULT_STRATEGY) != Z_OK) {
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
