#include "model/compact/delta_bytes.h"

#include <zstd.h>

#include <array>
#include <memory>
#include <stdexcept>

namespace tidemark::model {
namespace {

// Strings over this size are not compressed. They belong to topics with long backlogs, which are read in every poll, so
// decompressing them would cost too much CPU time.
constexpr std::size_t kMaxCompressibleBytes = 4096;
// Limits how many strings are compressed against the same reference string (the base). Later strings resemble the base
// less and less, so replacing it regularly improves the compression.
constexpr std::uint32_t kMaxUsesOfBase = 32;

}  // namespace

DeltaBytes::DeltaBytes(std::string_view bytes, SharedBytes& base) {
  thread_local const std::unique_ptr<ZSTD_CCtx, decltype(&ZSTD_freeCCtx)> context(ZSTD_createCCtx(), ZSTD_freeCCtx);
  if (bytes.size() > kMaxCompressibleBytes) {
    base_ = SharedBytes(bytes);
    return;
  }
  std::array<char, ZSTD_COMPRESSBOUND(kMaxCompressibleBytes)> frame;
  ZSTD_CCtx_refPrefix(context.get(), base.view().data(), base.view().size());
  const auto size = ZSTD_compress2(context.get(), frame.data(), frame.size(), bytes.data(), bytes.size());
  if (base && base.use_count() <= kMaxUsesOfBase && ZSTD_isError(size) == 0 && size <= bytes.size() / 2) {
    delta_ = SharedBytes({frame.data(), size});
  } else {
    base = SharedBytes(bytes);
  }
  base_ = base;
}

std::string_view DeltaBytes::view() const {
  if (!delta_) return base_.view();
  thread_local const std::unique_ptr<ZSTD_DCtx, decltype(&ZSTD_freeDCtx)> context(ZSTD_createDCtx(), ZSTD_freeDCtx);
  thread_local std::array<char, kMaxCompressibleBytes> bytes;
  const auto frame = delta_.view();
  ZSTD_DCtx_refPrefix(context.get(), base_.view().data(), base_.view().size());
  const auto size = ZSTD_decompressDCtx(context.get(), bytes.data(), bytes.size(), frame.data(), frame.size());
  if (ZSTD_isError(size) != 0) throw std::logic_error(ZSTD_getErrorName(size));
  return {bytes.data(), size};
}

}  // namespace tidemark::model
