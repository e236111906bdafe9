#pragma once

#include <string>

#include "daemon/cleanup/cleanup_settings.h"
#include "daemon/cleanup/removal_text.h"
#include "plan/approvals.h"

namespace tidemark::daemon {

// Tells the operator how to avoid more subscriptions like those that a cleanup has removed. It uses only what the plan
// knew, and sends no request. The text is escaped, and is empty if nothing was removed.
std::string prevention_advice(const plan::Plan& plan, const plan::Approvals& approvals, const Outcomes& outcomes,
                              const CleanupSettings& settings);

}  // namespace tidemark::daemon
