#pragma once
// The pulsar-admin command that sets keeps. It works with the CLI of Pulsar 2.8 and later. Thread-safe.

#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace tidemark::model {

// The value in a printed command. The user replaces it, but the command also works as it is.
inline constexpr std::string_view kKeepReasonPlaceholder = "REASON";

// Returns the command that gives `value` to each of `keys` in the namespace `ns`, quoted for a shell. A space joins the
// parts, and a line may break between them.
std::vector<std::string> keep_command_parts(std::string_view ns, std::span<const std::string> keys,
                                            std::string_view value = kKeepReasonPlaceholder);

struct SubscriptionInNamespace {
  std::string_view topic;  // the name of its topic or partition within the namespace
  std::string_view name;
};

// Returns the keys of keeps that cover all of `subscriptions`, and that are short enough for a notification. A few
// subscriptions get one key each. More share one key, which has `*` where their topics or names differ, and so can
// cover other subscriptions too.
std::vector<std::string> keep_keys_covering(std::span<const SubscriptionInNamespace> subscriptions);

}  // namespace tidemark::model
