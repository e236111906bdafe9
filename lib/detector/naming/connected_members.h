#pragma once
// Finds the members of a group that have a consumer. They show whether a client that has leaked will do so again.

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>

#include "detector/naming/naming.h"
#include "model/results/evaluation.h"

namespace tidemark::detector {

// Reads each topic when it is first needed. Topics are named without their partition. The evaluation must
// outlive the object. Not thread-safe.
class ConnectedMembers {
 public:
  explicit ConnectedMembers(const results::Evaluation& evaluation) : evaluation_(&evaluation) {}

  // Returns how many members on `topics` have a consumer, or nullopt if that is unknown for some member.
  std::optional<std::int64_t> count(std::string_view group, const std::set<std::string_view>& topics);
  // Returns the groups with a connected member whose client takes a new name at each start.
  const std::set<std::string>& leaking_groups_on(std::string_view topic) { return read(topic).leaking_groups; }

 private:
  struct TopicGroups {
    std::map<std::string, std::int64_t, std::less<>> connected;
    std::set<std::string, std::less<>> unknown;
    std::set<std::string> leaking_groups;
  };

  const TopicGroups& read(std::string_view topic);

  const results::Evaluation* evaluation_;
  std::map<std::string, TopicGroups, std::less<>> topics_;
};

// Says what the result of ConnectedMembers::count() means for a group of generated names.
std::string connected_members_sentence(Naming naming, std::int64_t count);

// Describes a group that has no leftovers now, but `count` connected members with Naming::kNewEachStart.
std::string leaking_client_sentence(std::string_view group, std::int64_t count);

}  // namespace tidemark::detector
