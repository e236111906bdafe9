// LD_PRELOAD library that resolves host names from the directory in TIDEMARK_FAKE_DNS. Each file there is named after a
// host and contains its IP address. Changes to the files apply immediately. Other names are resolved as usual.

#include <dlfcn.h>
#include <netdb.h>

#include <cstdlib>
#include <fstream>
#include <string>

// NOLINTNEXTLINE(readability-inconsistent-declaration-parameter-name): glibc uses reserved names
extern "C" int getaddrinfo(const char* host, const char* service, const addrinfo* hints, addrinfo** result) {
  using Function = int (*)(const char*, const char*, const addrinfo*, addrinfo**);
  static const auto original = reinterpret_cast<Function>(::dlsym(RTLD_NEXT, "getaddrinfo"));
  const char* directory = std::getenv("TIDEMARK_FAKE_DNS");
  if (directory == nullptr || host == nullptr) return original(host, service, hints, result);
  std::ifstream file(std::string(directory) + "/" + host);
  std::string address;
  if (!(file >> address)) return original(host, service, hints, result);
  return original(address.c_str(), service, hints, result);
}
