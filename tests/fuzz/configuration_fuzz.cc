// Reads the input as a configuration file, a --set option, a Pulsar client.conf and a web configuration file. Checks
// that errors name the file.
#include "config/client_conf.h"
#include "config/load.h"
#include "fuzz/memory_file.h"
#include "http/server/web_config.h"

namespace {

using namespace tidemark;
using fuzz::require;

template <class T>
void check(const Result<T>& result, const std::string& path) {
  require(result.has_value() || result.error().text().find(path) != std::string::npos,
          "the error does not name the file");
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const auto text = fuzz::text_of(data, size);
  const fuzz::MemoryFile file(text);
  const auto path = file.path();

  config::ValidationErrors errors;
  const auto loaded = config::load_text(text, path, errors);
  check(loaded, path);
  if (!errors.empty()) require(errors.all().text().starts_with(path), "the error does not name the file");
  if (loaded) {
    const auto valid = config::validate(*loaded, errors);
    if (!valid) require(config::with_file_locations(valid.error(), path).text().starts_with(path), "no error location");
  }

  config::Settings overridden;
  if (config::apply_set(overridden, text)) static_cast<void>(config::validate(overridden));

  check(config::parse_client_conf(text, path), path);
  check(http::load_web_config(path), path);
  return 0;
}
