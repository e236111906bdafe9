#pragma once
// Decides which subscriptions a cleanup plan lists, and what their removal frees. `tidemark plan`, the next steps,
// `explain`, the groups' totals and the API all ask here. The functions do no I/O and are thread-safe.

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "model/freed_storage.h"
#include "model/protection.h"
#include "model/results/evaluation.h"
#include "model/selection.h"
#include "model/snapshot.h"
#include "model/topic_view.h"

namespace tidemark::plan {

enum class SkipReason : std::uint8_t {
  kInUse,         // it has a consumer, or may have one on some partition
  kRecentlyUsed,  // it may have been used within the last hour, so a later plan may list it
  kPausing,       // it is a job between two runs, or detect.overrides allows its pause
  kKept,          // a keep or a silence applies, or a keep of its namespace cannot be read
  kProtected,     // see model::Protection
  kUnread,        // its position, its stats or a partition is unknown
  kFailedCheck,   // its name is not safe in a URL, or Request::live_check has refused it
};

struct Skip {
  SkipReason reason = SkipReason::kInUse;
  std::string text;  // a clause with the details and what to do; not escaped
};

// A selected subscription. The names point into the evaluation.
struct Member {
  std::string_view topic;  // without "-partition-N"
  std::string_view name;
  std::optional<Skip> skip = {};          // empty if the plan lists the subscription
  model::ProtectionSet protections = {};  // those of a listed subscription are waived
  bool may_be_in_use = false;             // it is listed only because the selection singles it out
  model::FreedStorage frees_alone = {};   // what removing only this listed subscription frees
};

struct Partition {
  results::TopicPtr result;
  std::shared_ptr<const model::TopicView> view;
  model::FreedStorage frees = {};  // by removing all listed subscriptions
};

struct Request {
  // Without names, it selects the inactive subscriptions; see model::is_plan_candidate().
  model::Selection selection = {};
  model::ProtectionSet include = {};  // the protections that the user has waived
  // If false, a subscription that may be in use is listed if the selection singles it out. Every command that Tidemark
  // prints has --skip-in-use.
  bool skips_in_use = true;
  bool ignores_consumed = false;  // saves time: leaves out the subscriptions that are in use on every partition
  // Returns why a check of the live cluster skips the subscription, or an empty string.
  std::function<std::string(const results::Subscription&, std::span<const Partition>)> live_check = {};
  // Is called with each decision. The arguments are valid only during the call.
  std::function<void(const results::Subscription&, const Member&, std::span<const Partition>)> on_member = {};
};

struct Decision {
  std::vector<Member> listed;
  std::vector<Member> skipped;
  model::FreedStorage frees;  // by removing all of `listed`
};

// `snapshot` must be the one that `evaluation` was made from.
Decision decide(const model::Snapshot& snapshot, const results::Evaluation& evaluation, const Request& request);

// Counts the skipped subscriptions by reason. Each sentence starts with a space.
std::string skips_sentences(const Decision& decision);
// Says how many subscriptions the plan lists, what their removal frees, and what it skips.
std::string describe(const Decision& decision);

}  // namespace tidemark::plan
