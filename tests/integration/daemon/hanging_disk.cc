// LD_PRELOAD library that simulates a hanging disk. pread() and fdatasync() block while the file named by
// TIDEMARK_HANGING_DISK exists.

#include <dlfcn.h>
#include <unistd.h>

#include <cstdlib>

static void wait_for_disk() {
  static const char* flag_file = std::getenv("TIDEMARK_HANGING_DISK");
  while (flag_file != nullptr && ::access(flag_file, F_OK) == 0) ::usleep(10000);
}

extern "C" int fdatasync(int file) {
  using Function = int (*)(int);
  static const auto original = reinterpret_cast<Function>(::dlsym(RTLD_NEXT, "fdatasync"));
  wait_for_disk();
  return original(file);
}

extern "C" ssize_t pread(int file, void* bytes, size_t size, off_t at) {
  using Function = ssize_t (*)(int, void*, size_t, off_t);
  static const auto original = reinterpret_cast<Function>(::dlsym(RTLD_NEXT, "pread"));
  wait_for_disk();
  return original(file, bytes, size, at);
}
