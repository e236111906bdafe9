#pragma once
// Test helpers that load a configuration and combine all validation errors into one Error.

#include <string>
#include <string_view>

#include "config/load.h"

namespace tidemark::testing {

inline Result<config::Settings> strict(const Result<config::Settings>& loaded, const config::ValidationErrors& errors) {
  if (loaded && !errors.empty()) return errors.all();
  return loaded;
}

inline Result<config::Settings> load_text(std::string_view text, const std::string& name) {
  config::ValidationErrors errors;
  const auto loaded = config::load_text(text, name, errors);
  return strict(loaded, errors);
}

inline Result<config::Settings> load_file(const std::string& path) {
  config::ValidationErrors errors;
  const auto loaded = config::load_file(path, errors);
  return strict(loaded, errors);
}

// Loads and validates the file `name` with the content `text`. Returns the error, or "nothing" if the file is valid.
inline std::string error_text(std::string_view text, const std::string& name) {
  config::ValidationErrors errors;
  const auto loaded = config::load_text(text, name, errors);
  if (!loaded) return loaded.error().text();
  if (auto valid = config::validate(*loaded, errors); !valid) errors.add(valid.error());
  return errors.empty() ? "nothing" : errors.all().text();
}

}  // namespace tidemark::testing
