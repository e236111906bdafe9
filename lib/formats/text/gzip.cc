#include "formats/text/gzip.h"

#include <zlib.h>

#include <new>

namespace tidemark::formats {
namespace {

constexpr int kGzipWindow = 15 + 16;  // zlib's windowBits value for the largest window with a gzip header.

// zlib takes a non-const input pointer but does not write through it.
Bytef* input_of(std::string_view text) { return reinterpret_cast<Bytef*>(const_cast<char*>(text.data())); }

}  // namespace

Inflater::Inflater() : stream_(std::make_unique<z_stream_s>()) {
  if (inflateInit2(stream_.get(), kGzipWindow) != Z_OK) throw std::bad_alloc();
}

Inflater::~Inflater() { inflateEnd(stream_.get()); }

Result<void> Inflater::feed(std::string_view bytes, const std::function<Result<void>(std::string_view)>& sink) {
  stream_->next_in = input_of(bytes);
  stream_->avail_in = static_cast<uInt>(bytes.size());
  while (stream_->avail_in > 0 || (stream_->avail_out == 0 && !complete_)) {
    if (complete_) inflateReset(stream_.get());
    stream_->next_out = reinterpret_cast<Bytef*>(output_.data());
    stream_->avail_out = static_cast<uInt>(output_.size());
    const int code = inflate(stream_.get(), Z_NO_FLUSH);
    if (code != Z_OK && code != Z_STREAM_END && code != Z_BUF_ERROR) {
      return Error{Errc::kMalformed,
                   std::string("invalid gzip data: ") + (stream_->msg != nullptr ? stream_->msg : zError(code))};
    }
    complete_ = code == Z_STREAM_END;
    if (stream_->avail_out == output_.size()) continue;
    if (auto result = sink({output_.data(), output_.size() - stream_->avail_out}); !result) return result;
  }
  return {};
}

}  // namespace tidemark::formats
