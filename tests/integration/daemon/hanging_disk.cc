// Loaded before the daemon under test: while there is the file that TIDEMARK_HANGING_DISK names, the disk gives nothing
// of a state file, and takes nothing.

#include <dlfcn.h>
#include <unistd.h>

#include <cstdlib>

static void wait_for_disk() {
  static const char* sign = std::getenv("TIDEMARK_HANGING_DISK");
  while (sign != nullptr && ::access(sign, F_OK) == 0) ::usleep(10000);
}

extern "C" int fdatasync(int file) {
  using Function = int (*)(int);
  static const auto ask = reinterpret_cast<Function>(::dlsym(RTLD_NEXT, "fdatasync"));
  wait_for_disk();
  return ask(file);
}

extern "C" ssize_t pread(int file, void* bytes, size_t size, off_t at) {
  using Function = ssize_t (*)(int, void*, size_t, off_t);
  static const auto ask = reinterpret_cast<Function>(::dlsym(RTLD_NEXT, "pread"));
  wait_for_disk();
  return ask(file, bytes, size, at);
}
