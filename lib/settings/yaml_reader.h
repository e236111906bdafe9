#pragma once
// Converts YAML text to Settings. Internal to the settings module.

#include <string>

#include "base/result.h"
#include "settings/settings.h"
#include "settings/validation_errors.h"

namespace tidemark::settings {

// Parses `text`. Returns kConfig if it is not a single YAML mapping, and adds errors about individual keys to `errors`.
// Messages start with "NAME:LINE:COLUMN".
Result<Settings> read_yaml(const std::string& text, const std::string& name, ValidationErrors& errors);

// Returns ":LINE:COLUMN" for a key such as "silences.0.reason" or its nearest existing parent, or "" if there is none.
std::string find_location(const std::string& text, const std::string& key);

}  // namespace tidemark::settings
