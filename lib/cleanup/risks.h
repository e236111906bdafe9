#pragma once
// The reasons why a removal needs a person's approval. See docs/cleanup.md. Does no I/O.

#include <map>
#include <set>
#include <string>
#include <string_view>

#include "model/snapshot.h"
#include "results/evaluation.h"

namespace tidemark::cleanup {

inline constexpr std::string_view kMayReturnRisk = "A periodic or stopped job may return and need this subscription.";
inline constexpr std::string_view kUnconfirmedAgeRisk =
    "The age is an estimate. A consumer or a cursor reset may have gone unnoticed.";
inline constexpr std::string_view kFreesNothingRisk =
    "Removing it frees nothing now, because it has no backlog or the topic keeps the same data anyway. Its application "
    "may be scaled to zero.";
inline constexpr std::string_view kNeverAcknowledgedRisk =
    "It may never have acknowledged a message, so its purpose may be to retain data.";
inline constexpr std::string_view kScalableTopicRisk =
    "A scalable topic reports no subscription properties or delayed messages, so none were checked. "
    "The freed size is an estimate, and segments on which the subscription has no cursor may hold more unread "
    "messages.";

// Recognizes the subscription names that no client will use again. The evaluation must outlive it. Not thread-safe.
class DisposableNames {
 public:
  explicit DisposableNames(const results::Evaluation& evaluation) : evaluation_(evaluation) {}

  // True if the name has a part that a restart would not reuse, and the subscriptions of its namespace show at least
  // three different values of that part.
  bool contains(const model::CursorVerdict& verdict);

 private:
  using Values = std::map<std::string, std::set<std::string>>;  // the single-use parts of each name group

  const results::Evaluation& evaluation_;
  std::map<std::string, Values> by_namespace_;
};

// True if nothing shows that the subscription has ever acknowledged a message.
bool may_never_have_acknowledged(const model::Snapshot& snapshot, const model::TopicView& topic,
                                 const model::CursorView& cursor);

}  // namespace tidemark::cleanup
