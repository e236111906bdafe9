#pragma once
// Adds up the detector's bytes by cause and object. The bars, the next steps and the web UI's overview all read this
// list. The functions are thread-safe, and their results point into the Evaluation.

#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

#include "advice/situation.h"
#include "advice/usage/usage_row.h"
#include "model/results/evaluation.h"

namespace tidemark::advice {

inline constexpr const char* kTheBookies = "the bookies";

struct DiskUsage {
  // Returns "used space", or "stored data" if the disks cannot be compared with the topics.
  std::string_view total_name() const { return covers_disks ? "used space" : "stored data"; }

  // True if data is over 5% of the listed rows or of the growth, and so worth a recommendation.
  bool is_major(std::int64_t disk_bytes, double disk_bytes_per_day) const;

  std::vector<Usage> rows;
  double total_disk_bytes_per_day = 0;  // the expected growth of all disks
  std::int64_t total_disk_bytes = 0;    // the sum of the rows
  std::int64_t listed_disk_bytes = 0;   // the sum of the rows with Usage::is_listed
  bool covers_disks = false;
};

DiskUsage list_disk_usage(const Situation& situation);

// Returns a row for the data that a rule's finding reports, or nullopt if the finding is about something else.
std::optional<Usage> usage_of_finding(const model::Finding& finding);

struct UsageBar {
  Category category = Category::kOther;
  std::int64_t disk_bytes = 0;
};

// Sums the rows by category, largest first. Leaves out empty categories.
std::vector<UsageBar> sum_by_category(const DiskUsage& usage);
// Like sum_by_category(), but adds the categories below 5% to Category::kOther, which comes last.
std::vector<UsageBar> main_usage_bars(const DiskUsage& usage);

}  // namespace tidemark::advice
