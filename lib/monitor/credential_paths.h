#pragma once
// Keeps the paths of tokens, passwords and keys out of the responses to requests that are not authenticated.

#include <functional>
#include <set>
#include <string>

#include "advice/command.h"
#include "config/settings.h"

namespace tidemark::monitor {

// Makes the path of each credential file absolute. CredentialPaths could not tell a path such as "token" from a word.
void make_credential_paths_absolute(config::Settings& settings);

// The paths of the credential files that a daemon has been configured with. Const functions are thread-safe.
class CredentialPaths {
 public:
  // Earlier paths stay, because recent errors can still name them.
  void add(config::Settings settings);
  // Returns the error message with a placeholder for each path.
  std::string hide_in(std::string message) const;

 private:
  std::set<std::string, std::greater<>> paths_;  // a path comes before its prefixes
};

// Returns `invocation` with a placeholder, such as TOKEN_FILE, for the path of each credential. Thread-safe.
advice::Invocation without_credential_paths(advice::Invocation invocation);

}  // namespace tidemark::monitor
