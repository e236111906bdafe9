#include "daemon/cleanup/bookie_text.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <functional>
#include <set>

#include "base/formats/text/display_text.h"
#include "base/formats/text/escape.h"
#include "base/rounded.h"
#include "base/units.h"

namespace tidemark::daemon {
namespace {

using cleanup::BookieCompactor;
using cleanup::BookieReading;
using cleanup::BookieSet;

std::string format_disk_usage(double ratio) { return ratio > 0 ? fmt::format("{:.0f}%", 100 * ratio) : "unknown"; }

// Returns the warning to show before compacting this bookie, or the reason why it may be skipped.
std::string note_before_compaction(const BookieCompactor& bookie) {
  const auto check = bookie.safety_check();
  if (check.is_safe()) return check.caution;
  if (!bookie.may_delete_unused_logs()) return "Will not be compacted. " + bookie.refusal_reason();
  return "Will be compacted only if deleting unused entry logs frees enough space first. " + bookie.refusal_reason();
}

std::string_view resume_note(const BookieCompactor& bookie) {
  if (!bookie.safety_check().is_safe()) return {};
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
std::string format_notes(const BookieSet& bookies, const std::function<std::string(const BookieCompactor&)>& note_of) {
  std::vector<detector::BookieNote> notes;
  for (const BookieCompactor& bookie : bookies.all()) {
    if (!bookies.has_left(bookie)) notes.push_back({bookie.name(), note_of(bookie)});
  }
  std::string text;
  for (const std::string& line : detector::merge_bookie_notes(notes)) text += formats::escape_unprintable(line) + "\n";
  return text;
}

}  // namespace

std::string removal_warning(const BookieSet& bookies, const AdminSession& session, const std::string& curl_command) {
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
         "To resume it, run tidemark-cleanup with --compact, which does so once it is safe. A restart also resumes "
         "it.\n";
}

std::string reader_warning(const BookieSet& bookies) {
  if (!bookies.may_have_disconnected_readers()) return {};
  return "Warning: A bookie is read-only or does not respond, and failing writes can disconnect readers. Only "
         "connected readers are protected, so a removal can delete messages that a reader still needs. Ask the owners "
         "whether these topics have readers.\n";
}

std::string missing_bookies_note(const BookieSet& bookies) {
  std::string text;
  for (const std::string& name : bookies.missing_bookies()) {
    text +=
        fmt::format("Bookie {} is missing from the cluster. The other bookies may hold the only copy of its data.\n",
                    formats::escape_for_log(name));
  }
  if (text.empty()) return text;
  return text + "While a bookie is missing, --yes starts no compaction; see docs/disk-full.md#compact-the-bookies.\n";
}

std::string compaction_preview(const BookieSet& bookies) {
  std::string text = "Bookies to compact:\n";
  for (const auto& bookie : bookies.all()) {
    if (bookies.has_left(bookie)) continue;
    text += fmt::format("  {}: disk usage {}{}\n", formats::escape_for_log(bookie.name()),
                        format_disk_usage(bookie.latest().disk_usage_ratio()), resume_note(bookie));
  }
  text += format_notes(bookies, note_before_compaction) + unlisted_bookies_note(bookies);
  for (const BookieCompactor& bookie : bookies.all()) {
    if (!bookie.has_unconfirmed_earlier_compaction()) continue;
    text += fmt::format(
        "The last compaction of {} is not known to have succeeded. The other bookies are compacted only after it "
        "has.\n",
        formats::escape_for_log(bookie.name()));
  }
  if (const Result<void> allowed = bookies.check_may_continue(); !allowed)
    return text + "No bookie will be compacted, because " + formats::escape_for_log(allowed.error().text()) + ".\n";
  std::set<double> max_rates;
  for (const auto& bookie : bookies.all()) {
    if (const auto rate = bookie.safety_check().max_bytes_per_second) max_rates.insert(*rate);
  }
  if (!max_rates.empty()) {
    text +=
        fmt::format("If producers write more than {}/s to one bookie, pause them first, or they can fill its disk.\n",
                    format_bytes(rounded(*max_rates.begin())));
  }
  return text +
         "Each bookie is checked again before its compaction, and is skipped if that is no longer safe.\n"
         "A compaction cannot be stopped, and can take hours. The bookie setting compactionRateByEntries limits its "
         "rate.\n"
         "First restart any bookie that has logged \"No space left on device\", or the compaction can destroy "
         "messages.\n";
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
