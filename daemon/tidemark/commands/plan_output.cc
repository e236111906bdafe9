#include "daemon/tidemark/commands/plan_output.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <filesystem>
#include <functional>
#include <ostream>
#include <system_error>

#include "base/units.h"
#include "cleanup/plan_editor.h"
#include "cleanup/plan_formats.h"
#include "cleanup/plan_keeps.h"
#include "daemon/shared/cli/options.h"
#include "daemon/shared/cli/plan_bytes.h"
#include "daemon/tidemark/commands/output_file.h"

namespace tidemark::daemon {
namespace {

// Returns the plan that `output` would replace, which is empty if `file` holds none.
Result<cleanup::Plan> read_replaced_plan(PlanOutput output, const std::string& file) {
  if (std::error_code ignored; file == "-" || !std::filesystem::is_regular_file(file, ignored)) return cleanup::Plan();
  const Result<std::string> bytes = read_plan_bytes(file);
  if (!bytes) {
    return Error{Errc::kIo,
                 fmt::format("--out: {}. It may be a plan with keeps. Make it readable, or choose another file.",
                             bytes.error().text())};
  }
  if (!cleanup::looks_like_plan(*bytes)) return cleanup::Plan();
  Result<cleanup::Plan> plan = cleanup::parse_plan(*bytes, file);
  if (!plan) {
    return Error{Errc::kConfig,
                 "--out: the existing plan cannot be read, so replacing it could lose a keep. " + plan.error().text()};
  }
  if (const std::size_t keeps = cleanup::count_keeps(*plan); keeps > 0 && output == PlanOutput::kReport) {
    return Error{
        Errc::kConfig,
        fmt::format("--out: {} is a plan that keeps {}, and this output has no place for keeps. Choose another "
                    "file.",
                    file, counted(keeps, "subscription"))};
  }
  return plan;
}

Result<void> replace_plan(const cleanup::Plan& replaced, const std::string& file,
                          const std::function<void(std::ostream&)>& write) {
  OutputFile out;
  if (Result<void> opened = out.open(file, OutputFile::Mode::kAtomic); !opened) return opened;
  write(out.stream());
  if (Result<void> finished = out.finish(); !finished) return finished;
  const auto approved = std::ranges::count(replaced.groups, cleanup::Answer::kApproved, &cleanup::PlannedGroup::answer);
  if (approved > 0) {
    print_note(fmt::format("Dropped the approval of {} in the previous {}. An approval is never carried over.",
                           counted(approved, "group"), file));
  }
  return {};
}

}  // namespace

Result<void> check_plan_output(PlanOutput output, const std::string& file) {
  const Result<cleanup::Plan> replaced = read_replaced_plan(output, file);
  if (!replaced) return replaced.error();
  return {};
}

Result<void> write_plan_file(cleanup::Plan& plan, const std::string& file) {
  const Result<cleanup::Plan> replaced = read_replaced_plan(PlanOutput::kPlanFile, file);
  if (!replaced) return replaced.error();
  cleanup::carry_over_keeps(*replaced, plan);
  const auto write = [&](std::ostream& out) { cleanup::write_plan_yaml(plan, out); };
  if (Result<void> written = replace_plan(*replaced, file, write); !written) return written;
  const std::size_t keeps = cleanup::count_keeps(plan);
  if (keeps == 0) return {};
  std::string note = fmt::format("Carried over {} from the previous {}.", counted(keeps, "keep"), file);
  if (!plan.unlisted_keeps.empty())
    note += fmt::format(" This plan does not list {} of those subscriptions, and remembers that under `kept`.",
                        plan.unlisted_keeps.size());
  print_note(note);
  return {};
}

Result<void> write_plan_report(const std::string& text, const std::string& file) {
  const Result<cleanup::Plan> replaced = read_replaced_plan(PlanOutput::kReport, file);
  if (!replaced) return replaced.error();
  return replace_plan(*replaced, file, [&](std::ostream& out) { out << text; });
}

}  // namespace tidemark::daemon
