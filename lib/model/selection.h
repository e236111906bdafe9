#pragma once
// Describes a set of subscriptions. The options, the next steps, the API and the cleanup all use this type.
// advice::Invocation::plan() writes its command. Const functions are thread-safe.

#include <array>
#include <functional>
#include <map>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace tidemark::model {

using NameSet = std::set<std::string, std::less<>>;

// Globs for subscription names; see name_glob.h. Thousands of exact names take no longer to match than one.
class NameGlobs {
 public:
  void add(const std::string& glob);
  bool empty() const { return all_.empty(); }
  const NameSet& all() const { return all_; }
  // Returns the globs that match the subscription. They point into this object.
  std::vector<std::string_view> matching(std::string_view name, std::string_view group) const;

  bool operator==(const NameGlobs& other) const { return all_ == other.all_; }

 private:
  NameSet all_;
  NameSet with_wildcards_;  // the part of `all_` that cannot be looked up
};

// The names by which a user can refer to the place of a topic or partition. Every filter tests these. An unused element
// is empty. `topic` must outlive the object.
class TopicPlaces {
 public:
  explicit TopicPlaces(std::string_view topic);
  TopicPlaces(const TopicPlaces&) = delete;
  TopicPlaces& operator=(const TopicPlaces&) = delete;

  std::string_view tenant;
  // Pulsar reports the namespace "tenant/ns/extra" for the topic "extra/orders" in "tenant/ns", so both names count.
  std::array<std::string_view, 2> namespaces;
  // Its own name, that of its partitioned topic, and the name that a scalable topic had before its migration.
  std::array<std::string_view, 3> topics;

 private:
  std::string classic_name_;
};

// True if `wanted` has one of the names.
bool has_any(const NameSet& wanted, std::span<const std::string_view> names);

// What a Selection needs to know of a subscription.
struct SelectionSubject {
  std::string_view topic;  // the full name of its topic, or of one partition
  std::string_view name;
  std::string_view group = {};  // see CursorVerdict::group
  std::string_view owner = {};  // empty if unknown
};

// A subscription is selected if it matches one value of each member that is not empty.
struct Selection {
  // The globs that apply to each place. A place is a "tenant/namespace", or a full topic name.
  using Members = std::map<std::string, NameGlobs, std::less<>>;

  // Returns the selection of exactly these members, in the form that has the shortest command.
  static Selection of(Members members);

  bool contains(const SelectionSubject& subscription) const;
  // True if the selection can contain a subscription of this topic or partition.
  bool covers(std::string_view topic) const;
  // Returns the globs of `names` and `members` that match the subscription.
  std::vector<std::string_view> matching_globs(const SelectionSubject& subscription) const;

  // True if the selection is limited to some tenants, namespaces or topics.
  bool has_place() const { return !tenants.empty() || !namespaces.empty() || !topics.empty() || !members.empty(); }
  // True if a plan also lists the selected subscriptions that are only idle. `groups` alone only narrows the default
  // plan, so that a scheduled cleanup of a group removes nothing that a cleanup of the whole cluster would leave.
  bool has_names() const { return !names.empty() || !members.empty() || (includes_idle && !groups.empty()); }
  // True if the selection has one topic and this exact name. A plan then accepts that the subscription may be in use.
  bool singles_out(std::string_view name) const;

  NameSet tenants = {};
  NameSet namespaces = {};
  NameSet topics = {};  // full names; a partitioned topic includes its partitions
  NameSet owners = {};
  NameGlobs names = {};
  Members members = {};        // never combined with `names`
  NameSet groups = {};         // names as the scan prints them; see is_group_named()
  bool includes_idle = false;  // applies to `groups`; see has_names()
};

// True if a place of Selection::Members is a topic, and not a namespace.
inline bool is_topic_place(std::string_view place) { return place.find("://") != std::string_view::npos; }

}  // namespace tidemark::model
