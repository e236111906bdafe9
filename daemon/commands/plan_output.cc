#include "daemon/commands/plan_output.h"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <system_error>
#include <utility>
#include <vector>

#include "base/text/display_text.h"
#include "base/text/escape.h"
#include "base/units.h"
#include "cleanup/keep_store.h"
#include "daemon/cli/admin_session.h"
#include "daemon/cli/options.h"
#include "daemon/cli/plan_bytes.h"
#include "daemon/commands/output_file.h"
#include "plan/plan_formats.h"
#include "plan/plan_keeps.h"

namespace tidemark::daemon {

PlanOutput::PlanOutput(std::string file, const ClusterSettings* cluster) : file_(std::move(file)), cluster_(cluster) {}

// Returns an empty plan if the file holds none.
Result<plan::Plan> PlanOutput::read_replaceable_plan() const {
  if (std::error_code ignored; file_ == "-" || !std::filesystem::is_regular_file(file_, ignored)) return plan::Plan();
  const Result<std::string> bytes = read_plan_bytes(file_);
  if (!bytes) {
    return Error{Errc::kIo,
                 fmt::format("--out: {}. It may be a plan with keeps. Make it readable, or choose another file.",
                             bytes.error().text())};
  }
  if (!plan::looks_like_plan(*bytes)) return plan::Plan();
  Result<plan::Plan> plan = plan::parse_plan(*bytes, file_);
  if (!plan) {
    return Error{Errc::kConfig,
                 "--out: the existing plan cannot be read, so replacing it could lose a keep. " + plan.error().text()};
  }
  if (const Result<void> stored = check_keeps_are_stored(*plan); !stored) return stored.error();
  return plan;
}

Result<void> PlanOutput::check_keeps_are_stored(const plan::Plan& replaced) const {
  const std::vector<plan::PlanKeep> keeps = plan::keeps_in(replaced);
  if (keeps.empty()) return {};
  if (cluster_ == nullptr) {
    return Error{Errc::kConfig,
                 fmt::format("--out: {} keeps {}, and a recording does not show whether Pulsar has those "
                             "keeps now. Choose another file.",
                             file_, counted(keeps.size(), "subscription"))};
  }
  const auto session = AdminSession::create(cluster_->all, cluster_->cluster);
  if (!session) return session.error();
  const Result<std::vector<plan::PlanKeep>> missing =
      cleanup::keeps_missing_in_pulsar(**session, keeps, SystemClock{}.now());
  if (!missing) return missing.error().at(fmt::format("--out: cannot check that Pulsar has the keeps of {}", file_));
  if (missing->empty()) return {};
  std::string command = "tidemark-cleanup " + formats::quote_for_shell(file_) + " --keeps-only --apply";
  if (replaced.source.url.empty()) command += " --url " + formats::quote_for_shell((*session)->url());
  return Error{
      Errc::kConfig,
      fmt::format("--out: {} has {} that Pulsar lacks. One is for '{}' on {}. Choose another "
                  "file, or first store the plan's keeps in Pulsar, which removes nothing:\n  {}{}",
                  file_, counted(missing->size(), "keep"), formats::escape_unprintable(missing->front().subscription),
                  formats::escape_unprintable(missing->front().topic), command,
                  connection_options(cluster_->arguments))};
}

Result<void> PlanOutput::replace(const std::function<void(std::ostream&)>& write_content) const {
  const Result<plan::Plan> replaced = read_replaceable_plan();
  if (!replaced) return replaced.error();
  OutputFile out;
  if (Result<void> opened = out.open(file_, OutputFile::Mode::kAtomic); !opened) return opened;
  write_content(out.stream());
  if (Result<void> finished = out.finish(); !finished) return finished;
  const auto approved = std::ranges::count_if(replaced->groups, &plan::PlannedGroup::approved);
  if (approved > 0) {
    print_note(fmt::format("Dropped the approval of {} in the previous {}. An approval is never carried over.",
                           counted(approved, "group"), file_));
  }
  return {};
}

Result<void> PlanOutput::check() const {
  const Result<plan::Plan> replaced = read_replaceable_plan();
  if (!replaced) return replaced.error();
  return {};
}

Result<void> PlanOutput::write(const plan::Plan& plan) const {
  return replace([&](std::ostream& out) { plan::write_plan_yaml(plan, out); });
}

Result<void> PlanOutput::write(const std::string& text) const {
  return replace([&](std::ostream& out) { out << text; });
}

}  // namespace tidemark::daemon
