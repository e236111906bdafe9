#pragma once
// Loads the configuration in three steps: read the YAML file, apply --set overrides, then validate the result. Error
// messages give the location and never quote secrets.

#include <string>
#include <string_view>

#include "base/result.h"
#include "config/settings.h"
#include "config/validation_errors.h"

namespace tidemark::config {

// Reads a YAML file. Returns kIo if it is unreadable, or kConfig if it is not a YAML mapping. Invalid values keep their
// defaults and are added to `errors`. Missing keys are left to validate(), because --set may supply them.
Result<Settings> load_file(const std::string& path, ValidationErrors& errors);

// Prefixes each line of a validate() error with the file, line and column of its key, or of the nearest parent key.
Error with_file_locations(const Error& error, const std::string& path);

// Like load_file(), but parses `text`. Errors use `name` as the file name.
Result<Settings> load_text(std::string_view text, const std::string& name, ValidationErrors& errors);

// Applies an override such as "clusters.0.url=http://broker:8080". An index one past the end appends a list entry. On
// failure, returns kConfig and leaves `settings` unchanged.
Result<void> apply_set(Settings& settings, std::string_view assignment);

// Checks ranges, required keys and constraints between keys, but not whether files exist. Returns kConfig with one
// "key: problem" line per error. Skips keys that already have an error in `before`, e.g. from load_file().
Result<void> validate(const Settings& settings, const ValidationErrors& before = {});

}  // namespace tidemark::config
