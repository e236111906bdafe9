// LD_PRELOAD library that offsets the wall clock. TIDEMARK_SET_CLOCK names a file with the offset in seconds as an
// int64; changes apply immediately. Monotonic clocks are not affected.

#include <dlfcn.h>
#include <fcntl.h>
#include <sys/mman.h>
#include <unistd.h>

#include <cstdint>
#include <cstdlib>
#include <ctime>

namespace {

const volatile std::int64_t* seconds_ahead() {
  const char* name = std::getenv("TIDEMARK_SET_CLOCK");
  const int file = name != nullptr ? ::open(name, O_RDONLY | O_CLOEXEC) : -1;
  if (file < 0) return nullptr;
  void* mapped = ::mmap(nullptr, sizeof(std::int64_t), PROT_READ, MAP_SHARED, file, 0);
  ::close(file);
  return mapped != MAP_FAILED ? static_cast<const volatile std::int64_t*>(mapped) : nullptr;
}

}  // namespace

extern "C" int clock_gettime(clockid_t clock, timespec* at) noexcept {
  using Function = int (*)(clockid_t, timespec*);
  static const auto original = reinterpret_cast<Function>(::dlsym(RTLD_NEXT, "clock_gettime"));
  static const auto* ahead = seconds_ahead();
  const int status = original(clock, at);
  if (status == 0 && ahead != nullptr && (clock == CLOCK_REALTIME || clock == CLOCK_REALTIME_COARSE))
    at->tv_sec += *ahead;
  return status;
}
