#pragma once
// Silences mark subscriptions that are kept on purpose. A silenced subscription keeps its state and byte counts, but
// its findings have severity `info` and it is not a cleanup candidate.

#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "base/result.h"
#include "detect/naming/cursor_pattern.h"
#include "detect/naming/owner.h"
#include "detect/thresholds.h"
#include "model/finding.h"

namespace tidemark::detect {

class Silences {
 public:
  // Compiles the regular expressions of the configured silences. Returns a kConfig error if one is invalid.
  static Result<Silences> compile(const std::vector<SilencePattern>& patterns);

  // Returns the reason given by the `tidemark.keep` property, or an empty string if the property is absent or "false".
  static std::string keep_reason(const Properties& subscription);

  // Returns the silence that applies to a cursor, if any. A non-empty `keep_reason` (from the `tidemark.keep` property)
  // takes precedence over the first unexpired configured silence that matches `subject`.
  std::optional<model::Silence> find(std::string keep_reason, const Subject& subject, TimeMs now) const;

  // Returns one log message for each silence that has expired by `now`.
  std::vector<std::string> expiry_messages(TimeMs now) const;

 private:
  std::vector<std::pair<CursorPattern, model::Silence>> patterns_;
};

// Lowers the finding's severity to `info` and adds the silence reason to its summary and details.
void apply_silence(model::Finding& finding, const model::Silence& silence);

}  // namespace tidemark::detect
