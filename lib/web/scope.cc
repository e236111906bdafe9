#include "web/scope.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <optional>
#include <string>
#include <string_view>

#include "model/names.h"
#include "model/shard.h"
#include "model/snapshot.h"
#include "model/states.h"

namespace tidemark::web {
namespace {

std::string refer_to_shard(const model::Shard& own, int other, std::string_view object) {
  return fmt::format("Shard {0} monitors {1}, and this instance is shard {2} of {3}. Open the same link on shard {0}.",
                     other, object, own.index, own.count);
}

std::optional<std::string> describe_unmonitored_namespace(const model::Snapshot& snapshot, const std::string& ns) {
  if (!snapshot.selection.contains(ns))
    return fmt::format("The namespace {} is not monitored, because clusters[].namespaces leaves it out.", ns);
  if (!snapshot.shard.owns(ns))
    return refer_to_shard(snapshot.shard, snapshot.shard.index_of_owner(ns), "the namespace " + ns);
  if (snapshot.filtered && !snapshot.namespaces.contains(ns))
    return fmt::format("This instance does not monitor the namespace {}.", ns);
  return std::nullopt;
}

}  // namespace

std::optional<std::string> describe_unmonitored(const model::Snapshot& snapshot, const RequestScope& scope) {
  const std::string ns(scope.topic.empty() ? scope.ns : model::namespace_of(scope.topic));
  if (!ns.empty()) return describe_unmonitored_namespace(snapshot, ns);
  if (scope.level && model::is_above_namespaces(*scope.level)) {
    if (snapshot.shard.reads_bookies()) return std::nullopt;
    return refer_to_shard(snapshot.shard, 0, "the bookies, the brokers and the cluster as a whole");
  }
  if (snapshot.scope_notes.empty()) return std::nullopt;
  return fmt::to_string(fmt::join(snapshot.scope_notes, " "));
}

}  // namespace tidemark::web
