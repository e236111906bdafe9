#pragma once
// The options that select subscriptions. advice::Invocation::plan() writes them.

#include <string>
#include <utility>
#include <vector>

#include "base/result.h"
#include "model/results/evaluation.h"
#include "model/selection.h"

namespace tidemark::daemon {

// Each option is repeatable. Not every command has all of them.
struct SelectionArguments {
  std::vector<std::string> tenants = {};
  std::vector<std::string> namespaces = {};
  std::vector<std::string> topics = {};
  std::vector<std::string> owners = {};
  std::vector<std::string> subscriptions = {};
  std::vector<std::pair<std::string, std::string>> members = {};  // --select PLACE GLOB
  std::vector<std::string> groups = {};
  bool includes_idle = false;
};

// Returns kConfig if a name is malformed, or if --tenant, --namespace and --topic contradict each other.
Result<model::Selection> parse_selection(const SelectionArguments& arguments);
// Like parse_selection(), but a partition stands for its whole topic, because a subscription is removed from all
// partitions or from none.
Result<model::Selection> parse_selection_for_removal(SelectionArguments arguments);

// Returns an unescaped line for each selected owner or group that the evaluation lacks, because that may be a typo. It
// is no error, so that a scheduled cleanup still succeeds after it has removed the whole group.
std::vector<std::string> unknown_name_notes(const model::Selection& selection, const results::Evaluation& evaluation);

}  // namespace tidemark::daemon
