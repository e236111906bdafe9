#pragma once
// Renders a cleanup plan as a Bash script. Without --yes the script is a dry run. It checks each subscription again
// before removing it, and skips the subscription if it has a consumer or its position has changed.

#include <string>

#include "base/time.h"
#include "cleanup/plan.h"

namespace tidemark::cleanup {

struct ScriptOptions {
  bool use_curl = false;  // if true, the cleanup script calls curl instead of pulsar-admin
  std::string url;        // default for PULSAR_URL in the script; may be empty
  std::string version;    // Tidemark version
  // The cleanup script never recommends a subscription expiration time shorter than this.
  Duration abandoned_after{691200000};
};

std::string plan_script(const Plan& plan, const ScriptOptions& options);

}  // namespace tidemark::cleanup
