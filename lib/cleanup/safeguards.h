#pragma once
// The conditions that keep an inactive subscription from being removed. They are checked when a plan is written and
// again before each removal. See docs/cleanup.md. The functions do no I/O and are thread-safe.

#include <array>
#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <string_view>

#include "detect/naming/silences.h"
#include "model/snapshot.h"
#include "retention/protection.h"

namespace tidemark::cleanup {

// The kinds of subscription that are removed only on request.
enum class OptIn : std::uint8_t { kDeadLetter, kReplicated, kFreesNothing, kNeverAcknowledged, kEstimatedAge };
using OptIns = std::set<OptIn>;

// The values of `plan --include`, in the order of OptIn.
inline constexpr std::array<std::string_view, 5> kOptInNames{"dead-letter", "replicated", "frees-nothing",
                                                             "never-acknowledged", "estimated-age"};
inline std::string_view name_of(OptIn kind) { return kOptInNames[static_cast<std::size_t>(kind)]; }
// Returns kConfig, listing the valid names, if `name` is unknown.
Result<OptIn> parse_opt_in(std::string_view name);

inline constexpr std::string_view kFreesNothingReason =
    "the removal frees nothing, and a consumer that scales to zero may depend on the subscription";
inline constexpr std::string_view kNeverAcknowledgedReason =
    "no acknowledgment is known, and the topic would have a producer but no subscription: the subscription may exist "
    "to retain data";

// Collects the reasons against removing one subscription.
class Objections {
 public:
  // `included` must outlive this object.
  explicit Objections(const OptIns& included) : included_(&included) {}

  // Adds a reason that no option overrides.
  void forbid(std::string_view reason);
  // Adds a reason that is only a warning if the user has included `kind`.
  void require(OptIn kind, std::string_view reason);
  // Adds the reason of a silence, which may be one of the built-in reasons of retention::Protections.
  void add_silence(std::string_view reason);

  // Returns why the subscription must be skipped, or an empty string if it can be removed.
  const std::string& skip_reason() const { return forbidden_.empty() ? not_included_ : forbidden_; }
  const std::set<std::string>& warnings() const { return warnings_; }

 private:
  const OptIns* included_;
  std::string forbidden_;
  std::string not_included_;
  std::set<std::string> warnings_;
};

// Checks silences, the `tidemark.keep` property and the protected kinds. The constructor's arguments must outlive it.
class Safeguards {
 public:
  Safeguards(const model::Snapshot& snapshot, const detect::Silences& silences)
      : snapshot_(snapshot), silences_(silences), protections_(snapshot) {}

  void check(const model::TopicView& topic, const model::CursorView& cursor, Objections& objections) const;

 private:
  const model::Snapshot& snapshot_;
  const detect::Silences& silences_;
  retention::Protections protections_;
};

// True if the names can be written to a plan, and cannot address another resource when they are part of a URL.
bool is_addressable(std::string_view topic, std::string_view subscription);

// True if the topic has no subscription other than those in `removed`.
bool loses_last_subscription(const model::TopicView& topic, const std::set<std::string_view>& removed);

// True if the topic has a producer and nothing shows that the subscription has ever acknowledged a message.
bool may_only_retain_data(const model::Snapshot& snapshot, const model::TopicView& topic,
                          const model::CursorView& cursor);

}  // namespace tidemark::cleanup
