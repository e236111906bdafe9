#include "daemon/cleanup/bookie_steps.h"

#include <algorithm>
#include <string>
#include <string_view>

#include "base/manual.h"
#include "base/result.h"
#include "base/text/escape.h"
#include "cleanup/bookies/bookie_compactor.h"
#include "cleanup/bookies/bookie_set.h"
#include "cleanup/guard.h"
#include "daemon/cleanup/bookie_text.h"
#include "daemon/cleanup/console.h"
#include "detector/compaction/removal_outcome.h"
#include "model/freed_storage.h"
#include "monitor/from_settings.h"
#include "plan/plan.h"

namespace tidemark::daemon {

bool BookieSteps::should_compact() const {
  if (!run_.arguments->compact || bookies_.is_standalone()) return false;
  return !has_plan() || run_.cluster->is_proven_plan_cluster();
}

std::string_view BookieSteps::why_nothing_is_compacted() const {
  if (bookies_.is_standalone())
    return "Pulsar standalone cannot be compacted on request; its bookie frees the disk space on its own schedule.\n";
  if (has_empty_plan()) return "No bookie is compacted, because the plan lists no subscription.\n";
  return "No bookie is compacted. None of the plan's topics was recognized here, so this may not be the plan's "
         "cluster.\n";
}

detector::RemovalOutcome BookieSteps::predict_removal(const model::FreedStorage& freed) const {
  return bookies_.predict_removal({.listed_bookies = run_.plan->listed_bookies}, freed);
}

Result<std::string> BookieSteps::describe(const plan::RemovalTotals& removal) {
  // With --apply, compact() gives this reason.
  const bool explains_no_compaction = run_.arguments->compact && !should_compact() && !run_.arguments->apply;
  std::string text(explains_no_compaction ? why_nothing_is_compacted() : "");
  if (bookies_.is_standalone()) {
    removal_guards_ = bookies_.removal_guards(run_.plan->reached_bookie_admin_api);
    return text;
  }
  const bool has_removal = removal.subscriptions > 0;
  if (!should_compact() && !has_removal) return text;
  if (const Result<void> read = bookies_.read_for_guards(); !read) return read.error();
  bookies_.predict_usage_after_removal({.listed_bookies = run_.plan->listed_bookies}, removal.frees.disk_bytes);
  text += missing_bookies_note(bookies_, /*is_dry_run=*/!run_.arguments->apply);
  if (should_compact()) {
    text += compaction_preview(bookies_, {.has_refusals = !run_.arguments->yes,
                                          .is_dry_run = !run_.arguments->apply,
                                          .has_removal_warning = has_removal});
  }
  if (has_removal) text += describe_removal();
  return text;
}

std::string BookieSteps::describe_removal() {
  std::string text = should_compact() ? "" : restart_advice(bookies_);
  text +=
      removal_warning(bookies_, *run_.session, monitor::make_curl_command(run_.settings->cluster), should_compact());
  text += reader_warning(bookies_);
  removal_guards_ = bookies_.removal_guards(run_.plan->reached_bookie_admin_api);
  is_removal_refused_ = !cleanup::decide(removal_guards_, {cleanup::BlindSpot::kBookies});
  for (const cleanup::GuardResult& guard : removal_guards_) {
    if (guard.safety == cleanup::Safety::kUnknown)
      text += "Warning: " + formats::escape_unprintable(guard.reason) + "\n";
  }
  return text;
}

Result<std::string> BookieSteps::check(const plan::RemovalTotals& removal) {
  Result<std::string> text = describe(removal);
  if (!text || !is_removal_refused_) return text;
  print_escaped(*text);
  return Error{Errc::kConfig, "nothing was removed, because of the warning above."};
}

bool BookieSteps::would_refuse_compaction() const {
  if (!run_.arguments->compact || bookies_.is_standalone() || has_empty_plan()) return false;
  if (!should_compact() || !bookies_.check_may_continue()) return true;
  return std::ranges::any_of(bookies_.all(), [&](const cleanup::BookieCompactor& bookie) {
    return !bookies_.has_left(bookie) && !bookie.safety_check().is_safe();
  });
}

cleanup::BookieCautions BookieSteps::cautions(const plan::RemovalTotals& removal) const {
  cleanup::BookieCautions found;
  if (removal.subscriptions > 0) found.merge(bookies_.removal_cautions());
  if (should_compact()) found.merge(bookies_.compaction_cautions());
  return found;
}

BookieOutcome BookieSteps::compact() {
  print_line("");
  if (!should_compact()) {
    print_escaped(why_nothing_is_compacted());
    if (bookies_.is_standalone()) return {};
    if (has_empty_plan()) return {.compaction_hint = "To compact the bookies anyway, run:"};
    return {.is_complete = false, .compaction_hint = "If this is the right cluster, compact without the plan:"};
  }
  const bool is_compacted = bookies_.compact();
  print_escaped(compaction_summary(bookies_));
  if (is_compacted) return {};
  if (!bookies_.missing_bookie_guard().is_safe()) return {.is_complete = false, .compaction_hint = kDecideAndRun};
  return {.is_complete = false,
          .compaction_hint = "Not every bookie is compacted and writable. Fix the problems above, and then run:"};
}

BookieOutcome BookieSteps::report_after_removal() {
  if (bookies_.is_standalone()) return {};
  if (!bookies_.has_admin_api()) {
    print_escaped("\nThe disk space returns only after a compaction; see " +
                  manual_page("docs/disk-full.md#compact-the-bookies") + ".\n");
    return {};
  }
  const Result<void> read = bookies_.read_again();
  if (!read) print_error(read.error());
  const std::string read_only = newly_read_only_advice(bookies_);
  const std::string problems = read_only + refusal_reasons(bookies_);
  if (!problems.empty()) print_escaped("\n" + problems);
  return {.is_complete = read && read_only.empty(),
          .compaction_hint = problems.empty() ? "The disk space returns only after a compaction. To force one:"
                                              : "Then force a compaction, which frees the disk space:"};
}

}  // namespace tidemark::daemon
