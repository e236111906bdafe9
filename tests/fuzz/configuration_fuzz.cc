// Reads the input as a configuration file, a --set option, a Pulsar client.conf and a web configuration file. Checks
// that errors name the file.
#include "fuzz/memory_file.h"
#include "http/server/web_config.h"
#include "settings/client_conf.h"
#include "settings/load.h"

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

  settings::ValidationErrors errors;
  const auto loaded = settings::load_text(text, path, errors);
  check(loaded, path);
  if (!errors.empty()) require(errors.all().text().starts_with(path), "the error does not name the file");
  if (loaded) {
    const auto valid = settings::validate(*loaded, errors);
    if (!valid)
      require(settings::with_file_locations(valid.error(), path).text().starts_with(path), "no error location");
  }

  settings::Settings overridden;
  if (settings::apply_set(overridden, text)) static_cast<void>(settings::validate(overridden));

  check(settings::parse_client_conf(text, path), path);
  check(http::load_web_config(path), path);
  return 0;
}
