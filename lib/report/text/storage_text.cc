#include "report/text/storage_text.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>
#include <vector>

#include "base/units.h"
#include "detect/rules/disk/disks.h"
#include "report/text/display_text.h"
#include "report/text/table_layout.h"

namespace tidemark::report {
namespace {

using results::StorageShare;

std::string paragraph(const std::string& text, const TableOptions& options) {
  return wrap(escape_unprintable(text), options.width);
}

std::string trend_text(const model::BookieView& bookie, const results::Evaluation& evaluation) {
  if (const auto* forecast = detect::forecast_of(bookie, evaluation.disks); forecast != nullptr && forecast->full_ms) {
    const Duration left{std::max<TimeMs>(0, *forecast->full_ms - evaluation.at_ms)};
    return "The limit is forecast to be reached in " + format_duration(left) + ".";
  }
  const auto trends = std::ranges::count(evaluation.disks, bookie.name, &model::DiskForecast::bookie);
  const bool has_trend = trends >= std::ssize(detect::all_directories(bookie));
  return has_trend ? "It is not forecast to fill up." : "There is not enough history for a forecast.";
}

std::string fullest_disk_text(const model::Snapshot& snapshot, const results::Evaluation& evaluation) {
  const auto usage = [](const model::BookieView& bookie) {
    return bookie.reachable ? std::max(detect::usage_of(bookie), detect::index_usage_of(bookie)) : std::nullopt;
  };
  const auto fullest = std::ranges::max_element(snapshot.bookies, {}, usage);
  if (fullest == snapshot.bookies.end() || !usage(*fullest)) return {};
  const bool read_only = fullest->status == 0;
  const bool has_finding = std::ranges::any_of(evaluation.findings, [&](const model::Finding& finding) {
    return finding.subject == fullest->name && finding.severity > model::Severity::kInfo;
  });
  return fmt::format("Fullest disk: {:.1f}% on {}{}, with a limit of {:g}%. {}{}", 100 * *usage(*fullest),
                     fullest->name, usage(*fullest) > detect::usage_of(*fullest) ? " (index)" : "",
                     100 * detect::usage_limit_of(*fullest),
                     read_only ? "The bookie is read-only." : trend_text(*fullest, evaluation),
                     has_finding ? " See docs/disk-full.md." : "");
}

std::string disk_use_text(const results::DiskUse& disks) {
  auto text =
      fmt::format("All disks: {} of {} used. {} is topic data with all its copies", format_bytes(disks.used_bytes),
                  format_bytes(disks.capacity_bytes), format_bytes(disks.topic_bytes));
  if (disks.deleted_bytes) {
    text += fmt::format(", {}{} awaited compaction at the last garbage collection",
                        disks.deleted_is_estimate ? "about " : "", format_bytes(*disks.deleted_bytes));
  }
  if (disks.remainder_bytes < 0)
    return text + fmt::format(". These figures exceed the used space by {}, so some copies are overcounted.",
                              format_bytes(-disks.remainder_bytes));
  return text + fmt::format(", and {} is a remainder, such as indexes and newly deleted data.",
                            format_bytes(disks.remainder_bytes));
}

std::string share_text(std::int64_t bytes, std::int64_t total) {
  const auto percent = 100 * static_cast<double>(bytes) / static_cast<double>(total);
  return percent < 1 ? "<1%" : fmt::format("{:.0f}%", percent);
}

std::string causes_table(const results::StoredBytes& stored, const TableOptions& options) {
  auto causes = results::kStorageCauses;
  std::ranges::stable_sort(causes, std::greater{}, [&](const auto& cause) { return stored[cause.cause]; });
  std::vector<TableRow> rows;
  auto left = stored.total();
  const auto add_row = [&](std::string_view name, std::string_view meaning, std::int64_t bytes, bool leak) {
    rows.push_back({std::string(name),
                    leak ? model::Severity::kWarning : model::Severity::kInfo,
                    {std::string(meaning)},
                    {format_bytes(bytes), share_text(bytes, stored.total())},
                    {}});
    left -= bytes;
  };
  for (const auto& [cause, name, description] : causes) {
    if (left == 0) break;
    if (!options.all && left < stored.total() / 100 && stored[cause] < left) {
      add_row("(others)", "--all lists them", left, false);
    } else {
      add_row(name, description, stored[cause], cause == results::StorageCause::kPinned);
    }
  }
  return lay_out({"CAUSE", {"MEANING"}, {"SIZE", "SHARE"}, {"SHARE"}}, std::move(rows), options.width, options.color);
}

// Lists the first shares in `max_lines` lines. With `options.all`, lists each share on its own line.
std::string shares_text(std::string_view noun, const std::vector<StorageShare>& shares, int max_lines,
                        const TableOptions& options) {
  constexpr std::size_t kShown = 3;
  auto text = fmt::format("Largest {}:", noun);
  std::string lines;
  for (std::size_t i = 0; i < shares.size() && (options.all || i < kShown); ++i) {
    const auto& [name, stored] = shares[i];
    const auto item = fmt::format("{} {} ({})", name.empty() ? "unknown" : short_topic_name(name, options),
                                  format_bytes(stored.total()), descriptor_of(stored.largest_cause()).name);
    if (options.all) {
      lines += wrap(escape_unprintable(item), options.width, 2);
      continue;
    }
    auto longer = text + (i == 0 ? " " : ", ") + item;
    if (i > 0 && std::ranges::count(paragraph(longer, options), '\n') > max_lines) break;
    text = std::move(longer);
  }
  return paragraph(text, options) + lines;
}

}  // namespace

std::string disks_text(const model::Snapshot& snapshot, const results::Evaluation& evaluation,
                       const TableOptions& options) {
  const auto fullest = fullest_disk_text(snapshot, evaluation);
  if (fullest.empty()) return {};
  const auto& disks = evaluation.storage.disks;
  return "\n" + paragraph(fullest, options) + (disks ? paragraph(disk_use_text(*disks), options) : "");
}

std::string storage_text(const results::Storage& storage, const TableOptions& options) {
  const auto& stored = storage.stored;
  std::string text;
  if (stored.total() > 0) {
    auto heading = fmt::format("Topic data: {} in one copy", format_bytes(stored.total()));
    if (stored.estimated > 0)
      heading += fmt::format("; for {} of it, the cause is estimated", format_bytes(stored.estimated));
    text = title(heading, options) + causes_table(stored, options);
    if (storage.namespaces.size() > 1) text += shares_text("namespaces", storage.namespaces, 1, options);
    text += shares_text("topics", storage.largest_topics, 2, options);
    if (std::ranges::any_of(storage.owners, [](const auto& owner) { return !owner.name.empty(); }))
      text += shares_text("owners", storage.owners, 1, options);
  } else if (!storage.not_seen.empty()) {
    text = "\n";
  }
  for (const auto& sentence : storage.not_seen) text += paragraph(sentence, options);
  return text;
}

}  // namespace tidemark::report
