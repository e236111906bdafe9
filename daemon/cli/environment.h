#pragma once
// The environment variables that stand for the URL and for --config.

#include <string>

#include "daemon/cli/options.h"

namespace tidemark::daemon {

inline constexpr const char* kUrlVariable = "TIDEMARK_URL";
inline constexpr const char* kConfigVariable = "TIDEMARK_CONFIG";

// A member is empty if its variable is unset or empty.
struct Environment {
  static Environment read();

  std::string url = {};
  std::string config = {};
};

// Fills in the URL and the configuration file that the arguments omit. The environment's URL is not used if an argument
// chooses the cluster in another way, because the credentials that come with that argument are for another server.
// Reads the file in --config to see whether it has a URL.
ConfigArguments with_environment(ConfigArguments given, const Environment& environment);

}  // namespace tidemark::daemon
