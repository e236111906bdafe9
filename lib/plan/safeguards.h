#pragma once
// The checks that run when a plan is written and again before each removal. See docs/cleanup-checks.md. The functions
// do no I/O and are thread-safe.

#include <optional>
#include <set>
#include <string>
#include <string_view>

#include "detector/naming/silences.h"
#include "model/protection.h"
#include "model/snapshot.h"
#include "plan/risks.h"

namespace tidemark::plan {

// Parses a value of `plan --include`, and adds the protections that it waives to `included`. The value is a kind, such
// as "dead-letter", or the name of one protection. Returns kConfig if it is unknown or cannot be waived.
Result<void> add_waived_protections(std::string_view name, model::ProtectionSet& included);
// Returns the values for add_waived_protections() that waive exactly the `included` protections.
std::set<std::string_view> waived_protection_names(const model::ProtectionSet& included);

// Returns why a subscription with these protections must be skipped, or an empty string if all are `included`.
std::string protection_skip_reason(const model::ProtectionSet& found, const model::ProtectionSet& included);

// Returns "kept or silenced: REASON" if a keep or a configured silence forbids removing the subscription, and otherwise
// unreadable_keep_skip_reason(). `snapshot` gives the namespace's policies and the time.
std::string silence_skip_reason(const detector::Silences& silences, const model::Snapshot& snapshot,
                                const model::TopicView& topic, const model::CursorView& cursor, std::string_view group);
// Returns why no subscription of a namespace with a damaged keep may be removed, or an empty string if it has none.
std::string unreadable_keep_skip_reason(const model::FoundKeeps& keeps);

// True for a namespace such as "acme/iot/devices". Pulsar derives such a namespace from a topic name with an extra
// slash, such as "persistent://acme/iot/devices/42".
inline bool is_three_part_namespace(std::string_view ns) { return ns.find('/') != ns.rfind('/'); }

// True if the names can be written to a plan, and cannot address another resource when they are part of a URL.
bool are_names_safe_in_url(std::string_view topic, std::string_view subscription);

// Predicts whether the broker deletes `topic` as inactive once the subscriptions in `removed` are gone. Returns nullopt
// if there is nothing to warn about, as when other subscriptions keep the topic alive.
std::optional<Warning> predict_topic_deletion(const model::Snapshot& snapshot, const model::TopicView& topic,
                                              const std::set<std::string_view>& removed);

// Returns the message for a subscription that is skipped because the setting detect.overrides lets it stay idle for
// `abandoned_after`.
std::string allowed_pause_text(Duration abandoned_after);

// What a few messages of one partition or non-partitioned topic have shown.
struct MessageSample {
  std::optional<model::Position> newest_delayed = {};  // a message at or after this position is not yet due
  std::string_view obstacle = {};  // why a message could not be inspected, as a static clause; empty if all were
};

// Adds the delayed messages that the broker counts for connected subscriptions to `sample`. They are also in the
// backlog of every slower subscription, but the broker does not count them there unless it has tried to dispatch them.
void add_counted_delayed_messages(const model::TopicView& topic, MessageSample& sample);

}  // namespace tidemark::plan
