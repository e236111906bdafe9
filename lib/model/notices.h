#pragma once
// A notice is a namespace property that announces the removal of subscriptions:
//
//   tidemark.notice:CLUSTER:TOPIC:GROUP = DUE announced ANNOUNCED
//
// TOPIC is `*`, or the topic's name within the namespace. GROUP is the name of a group or of one subscription. A notice
// never approves a removal. Times are on the brokers' clock. The functions do no I/O and are thread-safe.

#include <chrono>
#include <compare>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/time.h"

namespace tidemark::model {

struct NamespaceView;
struct Snapshot;

// A notice that no cleanup has acted on for this long covers nothing, because its owner has stopped expecting it.
inline constexpr Duration kNoticeLapsesAfter = std::chrono::days{14};

struct Notice {
  bool has_lapsed(TimeMs now) const { return now >= due_ms + kNoticeLapsesAfter.count(); }
  // For `leftover_since_ms`, see CursorVerdict. A use moves that time past the announcement, and so voids the notice.
  bool covers(OptionalTime leftover_since_ms, TimeMs now) const {
    return is_at_or_before(leftover_since_ms, announced_ms) && !has_lapsed(now);
  }
  bool operator==(const Notice&) const = default;

  TimeMs due_ms = 0;
  TimeMs announced_ms = 0;
};

// The value of one property, oldest first. It has a second notice, after "; ", if later members were announced while
// the removal of earlier ones was still outstanding.
using Notices = std::vector<Notice>;

// Returns no notice if the value has another form.
Notices parse_notices(std::string_view value);
std::string format_notices(const Notices& notices);

// Which subscriptions a key stands for, from the most to the fewest.
enum class NoticeScope : std::uint8_t {
  kNamespace,  // the group on every topic, except for members that are expected to have no consumer; see Protection
  kTopic,      // the group on one topic
  kSubscription,
};

// A subscription, as a key names it.
struct NoticeSubject {
  std::string_view topic;  // the full name of its topic or partition
  std::string_view name;
  std::string_view group;
  bool is_protected = false;  // it has a Protection that mutes its finding
};

struct NoticeProperty {
  auto operator<=>(const NoticeProperty&) const = default;

  std::string ns;
  std::string key;
};

bool is_notice_key(std::string_view key);

// Returns the start of the namespace's keys for this cluster, because several clusters can share the properties.
// Returns an empty string if the cluster's name is unknown.
std::string notice_key_prefix(const Snapshot& snapshot, const NamespaceView& ns);

// Returns where a notice belongs, or nullopt if the policies or the cluster's name are unknown. The key has `?` for
// special characters, and shortens long names. Subscriptions that then have one key share a notice.
std::optional<NoticeProperty> notice_property(const Snapshot& snapshot, const NoticeSubject& subject,
                                              NoticeScope scope);

struct FoundNotice {
  NoticeProperty property;
  NoticeScope scope = NoticeScope::kNamespace;  // the narrowest one that has this key
  Notice notice;
};

// Returns the notices that cover a subscription at `now`, the one that is due first at the front.
std::vector<FoundNotice> find_notices(const Snapshot& snapshot, const NoticeSubject& subject,
                                      OptionalTime leftover_since_ms, TimeMs now);

}  // namespace tidemark::model
