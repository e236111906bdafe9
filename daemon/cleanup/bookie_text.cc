#include "daemon/cleanup/bookie_text.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <functional>
#include <set>

#include "base/manual.h"
#include "base/rounded.h"
#include "base/text/display_text.h"
#include "base/text/escape.h"
#include "base/units.h"

namespace tidemark::daemon {
namespace {

using cleanup::BookieCompactor;
using cleanup::BookieReading;
using cleanup::BookieSet;

std::string format_disk_usage(double ratio) { return ratio > 0 ? fmt::format("{:.0f}%", 100 * ratio) : "unknown"; }

std::string_view resume_note(const BookieCompactor& bookie) {
  if (bookie.latest().has_suspended_compaction()) return "; its suspended compaction will be resumed";
  return bookie.latest().may_have_suspended_compaction() ? "; any suspended compaction will be resumed" : "";
}

std::string compaction_threshold_advice(const BookieReading& bookie) {
  constexpr double kMinUsageForAdvice = 0.8;
  const double threshold = detector::compaction_threshold(bookie.view);
  if (bookie.disk_usage_ratio() < kMinUsageForAdvice || threshold >= detector::kDefaultCompactionThreshold) return {};
  if (!detector::can_raise_compaction_threshold(bookie.view)) return {};
  return fmt::format(
      "Compaction skips entry logs with at least {:.0f}% live data. If you expected more space, set "
      "majorCompactionThreshold={} in bookkeeper.conf, restart one bookie at a time, and compact again.",
      100 * threshold, detector::kDefaultCompactionThreshold);
}

// Returns what the operator must still know or do about this bookie, or an empty string.
std::string note_after_compaction(const BookieCompactor& bookie) {
  if (bookie.has_pending_forced_gc()) {
    if (bookie.guard_for_other_bookies().is_safe()) return "Its compaction continues on its own.";
    return bookie.refusal_reason();
  }
  const auto& latest = bookie.latest();
  if (!bookie.is_compacted() && !bookie.refusal_reason().empty())
    return (latest.has_suspended_compaction() ? "Not compacted, and compaction stays suspended. " : "Not compacted. ") +
           bookie.refusal_reason();
  if (bookie.safety_check().needs_restart() || !latest.error.empty()) return bookie.refusal_reason();
  std::vector<std::string> steps;
  if (!bookie.is_compacted()) steps.emplace_back("Not compacted yet.");
  // Explain how to make the bookie writable if it became read-only during this run, or if it is still read-only after
  // its compaction.
  if (latest.is_read_only() && (bookie.is_compacted() || bookie.became_read_only()))
    steps.push_back(detector::read_only_advice(latest.view));
  if (latest.has_suspended_compaction() && !bookie.safety_check().is_safe())
    steps.push_back("Compaction stays suspended. " + bookie.refusal_reason());
  const bool may_hide_suspension = !latest.has_suspended_compaction() && latest.may_have_suspended_compaction();
  if (may_hide_suspension && bookie.is_compacted() && !bookie.safety_check().is_safe())
    steps.push_back("Compaction may stay suspended on a disk. " + bookie.refusal_reason());
  if (bookie.is_compacted()) steps.push_back(compaction_threshold_advice(latest));
  std::erase(steps, "");
  return fmt::to_string(fmt::join(steps, " "));
}

std::string format_disk_changes(const BookieCompactor& bookie) {
  auto before = bookie.first_reading().view.dir_usage_ratio;
  auto after = bookie.latest().view.dir_usage_ratio;
  auto dirs = before;
  dirs.insert(after.begin(), after.end());
  if (bookie.has_pending_forced_gc()) after.clear();
  std::string text;
  for (const auto& [dir, unused] : dirs) {
    const auto disk = dirs.size() > 1 ? bookie.name() + " " + dir : bookie.name();
    text += fmt::format("  {}: {} -> {}{}\n", formats::escape_for_log(disk), format_disk_usage(before[dir]),
                        format_disk_usage(after[dir]), bookie.latest().is_read_only() ? ", read-only" : "");
  }
  return text;
}

std::string unlisted_bookies_note(const BookieSet& bookies) {
  const std::string problem = bookies.shared_host_problem();
  if (problem.empty()) return {};
  return formats::escape_for_log(problem) + "\n";
}

// Formats the note that `note_of` returns for each bookie that has not left. Bookies with the same note share one
// line.
std::string format_notes(const BookieSet& bookies, const std::function<std::string(const BookieCompactor&)>& note_of,
                         const std::string& prefix = "") {
  std::vector<detector::BookieNote> notes;
  for (const BookieCompactor& bookie : bookies.all()) {
    if (!bookies.has_left(bookie)) notes.push_back({bookie.name(), note_of(bookie)});
  }
  std::string text;
  for (const std::string& line : detector::merge_bookie_notes(notes))
    text += prefix + formats::escape_unprintable(line) + "\n";
  return text;
}

// Says why each unsafe bookie cannot be compacted, in the same words as the plan.
std::string compaction_refusals(const BookieSet& bookies, bool has_removal_warning) {
  const auto refusal = [&](const BookieCompactor& bookie) -> std::string {
    if (bookie.safety_check().is_safe()) return {};
    const bool is_explained_below = has_removal_warning && !bookie.own_compaction_warning().empty();
    const std::string reason = is_explained_below ? "See the warning below." : bookie.refusal_reason();
    if (!bookie.may_delete_unused_logs()) return reason;
    return reason + " The cleanup checks again after the bookie has deleted its unused entry logs.";
  };
  return format_notes(bookies, refusal, "Cannot compact ") + unlisted_bookies_note(bookies);
}

// Returns what the operator must know before any bookie starts to compact.
std::string compaction_cautions(const BookieSet& bookies, bool has_removal_warning) {
  std::string text = format_notes(bookies, [&](const BookieCompactor& bookie) {
    const bool is_explained_below = has_removal_warning && !bookie.own_compaction_warning().empty();
    return is_explained_below ? "" : bookie.safety_check().caution;
  });
  std::set<double> max_rates;
  for (const BookieCompactor& bookie : bookies.all()) {
    if (const auto rate = bookie.safety_check().max_bytes_per_second) max_rates.insert(*rate);
    if (!bookie.has_unconfirmed_earlier_compaction()) continue;
    text += fmt::format(
        "The last compaction of {} is not known to have succeeded. The other bookies are compacted only after it "
        "has.\n",
        formats::escape_for_log(bookie.name()));
  }
  if (!max_rates.empty()) {
    text +=
        fmt::format("If producers write more than {}/s to one bookie, pause them first, or they can fill its disk.\n",
                    format_bytes(rounded(*max_rates.begin())));
  }
  // A bookie does not report whether its disk was full earlier, so this applies to every compaction.
  return text +
         "A compaction cannot be stopped, and can take hours.\n"
         "First restart any bookie that has logged \"No space left on device\", or the compaction can destroy "
         "messages.\n";
}

}  // namespace

std::string removal_warning(const BookieSet& bookies, const AdminSession& session, const std::string& curl_command,
                            bool will_compact) {
  const std::string notes = format_notes(bookies, &BookieCompactor::own_compaction_warning);
  if (notes.empty()) return {};
  auto text =
      "Warning: After the removal, these bookies compact on their own, because of isForceGCAllowWhenNoSpace.\n" + notes;
  std::string commands;
  for (const auto& bookie : bookies.all()) {
    if (bookie.own_compaction_warning().empty()) continue;
    if (!bookie.latest().view.compaction.major_suspended)  // bookies before 4.16 cannot suspend compaction
      return text + "To prevent that, first set isForceGCAllowWhenNoSpace=false, and restart one bookie at a time.\n";
    commands += fmt::format(
        "  {} --fail -X PUT -d '{{\"suspendMajor\":true,\"suspendMinor\":true}}' {}\n", curl_command,
        formats::quote_for_shell(session.bookie_url(bookie.name()) + "/api/v1/bookie/gc/suspend_compaction"));
  }
  return text + "To prevent that, suspend their compaction first:\n" + commands +
         (will_compact ? "--compact resumes it once that is safe.\n"
                       : "To resume it later, run tidemark-cleanup with --compact, or restart the bookie.\n");
}

std::string reader_warning(const BookieSet& bookies) {
  if (!bookies.may_have_disconnected_readers()) return {};
  return "Warning: A bookie is read-only or does not respond, and failing writes can disconnect readers. Only "
         "connected readers are protected, so a removal can delete messages that a reader still needs. Ask the owners "
         "whether these topics have readers.\n";
}

std::string missing_bookies_note(const BookieSet& bookies, bool is_dry_run) {
  std::string text;
  for (const std::string& name : bookies.missing_bookies()) {
    text +=
        fmt::format("Bookie {} is missing from the cluster. The other bookies may hold the only copy of its data.\n",
                    formats::escape_for_log(name));
  }
  if (text.empty() || !is_dry_run) return text;
  return text + "While a bookie is missing, --yes starts no compaction; see " +
         manual_page("docs/disk-full.md#compact-the-bookies") + ".\n";
}

std::string compaction_preview(const BookieSet& bookies, const CompactionPreviewOptions& options) {
  const std::string refusals = options.has_refusals ? compaction_refusals(bookies, options.has_removal_warning) : "";
  if (const Result<void> allowed = bookies.check_may_continue(); !allowed) {
    if (!options.has_refusals) return {};
    return refusals + "No bookie will be compacted, because " + formats::escape_for_log(allowed.error().text()) + ".\n";
  }
  std::vector<std::string> safe;
  for (const auto& bookie : bookies.all()) {
    if (bookies.has_left(bookie) || !bookie.safety_check().is_safe()) continue;
    safe.push_back(fmt::format("{} ({} full{})", formats::escape_for_log(bookie.name()),
                               format_disk_usage(bookie.latest().disk_usage_ratio()), resume_note(bookie)));
  }
  // A real run checks each bookie again, so it may still start a compaction.
  if (safe.empty() && options.is_dry_run) return refusals;
  const std::string list = safe.empty() ? "" : fmt::format("Bookies to compact: {}\n", fmt::join(safe, ", "));
  return list + refusals + compaction_cautions(bookies, options.has_removal_warning);
}

std::string refusal_reasons(const BookieSet& bookies) {
  return format_notes(bookies, &BookieCompactor::refusal_reason);
}

std::string restart_advice(const BookieSet& bookies) {
  return format_notes(bookies, [](const BookieCompactor& bookie) {
    return bookie.safety_check().needs_restart() ? bookie.refusal_reason() : "";
  });
}

std::string newly_read_only_advice(const BookieSet& bookies) {
  return format_notes(bookies, [](const BookieCompactor& bookie) {
    return bookie.became_read_only() ? detector::read_only_advice(bookie.latest().view) : "";
  });
}

std::string compaction_summary(const BookieSet& bookies) {
  std::string disks;
  for (const auto& bookie : bookies.all()) disks += format_disk_changes(bookie);
  if (!disks.empty()) disks.insert(0, "Disk usage before and after:\n");
  std::string text;
  if (const std::optional<Error>& stop = bookies.early_stop()) {
    text =
        fmt::format("Compaction stopped: {}. No further bookie was started.\n", formats::escape_for_log(stop->text()));
  }
  return text + format_notes(bookies, note_after_compaction) + unlisted_bookies_note(bookies) + disks;
}

}  // namespace tidemark::daemon
