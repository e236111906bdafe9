// Renders bookie metrics with the quirks of BookKeeper 4.17: no HELP lines, empty label braces, Java exponents, and NaN
// or -Infinity in summaries.
#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <cmath>

#include "sim/broker/bookies.h"

namespace tidemark::sim {
namespace {

std::string sanitize_metric_name(std::string directory) {
  std::ranges::replace_if(directory, [](unsigned char c) { return std::isalnum(c) == 0; }, '_');
  return directory;
}

std::string with_decimal_point(double value) {
  const auto digits = fmt::format("{}", value);
  return digits.find('.') == std::string::npos ? digits + ".0" : digits;
}

// Formats a number like Java's Double.toString, for example 1.795988256638E9.
std::string java_double(double value) {
  if (value == 0) return "0.0";
  const int exponent = static_cast<int>(std::floor(std::log10(std::abs(value))));
  if (exponent < 7 && exponent >= -3) return with_decimal_point(value);
  return with_decimal_point(value / std::pow(10, exponent)) + "E" + std::to_string(exponent);
}

constexpr double kReadAheadBatchEntries = 100;  // BookKeeper setting dbStorage_readAheadCacheBatchSize.

std::int64_t to_integer(double value) { return static_cast<std::int64_t>(value); }

class MetricsText {
 public:
  explicit MetricsText(std::string labels) : directory_labels_(std::move(labels)) {}

  void add_unlabeled(std::string_view name, std::string_view type, std::string_view value) {
    out_ += fmt::format("# TYPE {} {}\n{} {}\n", name, type, name, value);
  }
  void add_unlabeled(std::string_view name, std::string_view type, std::int64_t value) {
    add_unlabeled(name, type, std::to_string(value));
  }
  void add_jvm_gauge(std::string_view name, double value) {
    out_ += fmt::format("# TYPE {} gauge\n{}{{}} {}\n", name, name, java_double(value));
  }
  void add_with_directory_labels(std::string_view name, std::string_view type, std::int64_t value) {
    out_ += fmt::format("# TYPE {} {}\n{}{{{}}} {}\n", name, type, name, directory_labels_, value);
  }
  void add_quantile_summary(std::string_view name, bool with_directory, std::int64_t count, double median) {
    out_ += fmt::format("# TYPE {} summary\n", name);
    const std::string more = with_directory ? ", " + directory_labels_ : "";
    for (const bool success : {false, true}) {
      const std::int64_t events = success ? count : 0;
      for (const char* quantile : {"0.5", "0.75", "0.95", "0.99", "0.999", "0.9999", "1.0"}) {
        const bool top = std::string_view{quantile} == "1.0";
        const std::string value = events > 0 ? java_double(median) : top ? "-Infinity" : "NaN";
        out_ += fmt::format("{}{{success=\"{}\",quantile=\"{}\"{}}} {}\n", name, success, quantile, more, value);
      }
      out_ += fmt::format("{}_count{{success=\"{}\"{}}} {}\n", name, success, more, events);
      out_ += fmt::format("{}_sum{{success=\"{}\"{}}} {}\n", name, success, more,
                          java_double(std::floor(median * static_cast<double>(events))));
    }
  }

  std::string take() { return std::move(out_); }

 private:
  std::string directory_labels_;
  std::string out_;
};

}  // namespace

std::string SimBookie::metrics(TimeMs now, std::int64_t ledgers, std::int64_t ledgers_deleted) const {
  const std::string current = options_.directory + "/current";
  MetricsText text(fmt::format("indexDir=\"{0}\",ledgerDir=\"{0}\"", current));
  text.add_jvm_gauge("process_start_time_seconds", static_cast<double>(started_ms_) / 1000);
  // Disk usage has seven significant digits and is 0.0 until the first disk check.
  const bool checked = now - started_ms_ >= 10'000;
  text.add_unlabeled("bookie_ledger_dir_" + sanitize_metric_name(options_.directory) + "_usage", "gauge",
                     checked ? java_double(static_cast<double>(std::lround(usage_percent() * 1e5)) / 1e5) : "0.0");
  text.add_with_directory_labels("bookie_ACTIVE_ENTRY_LOG_SPACE_BYTES", "gauge", live_bytes_at_last_gc_);
  text.add_unlabeled("bookie_SERVER_STATUS", "gauge", !registered_ ? -1 : writable_ ? 1 : 0);
  text.add_unlabeled("bookie_ledger_writable_dirs", "gauge", writable_ ? 1 : 0);
  if (settings_.exports_only_disk_usage) return text.take();
  text.add_jvm_gauge("process_open_fds", 395);
  text.add_jvm_gauge("jvm_memory_direct_bytes_used", 5.0331679E7);
  text.add_jvm_gauge("jvm_memory_direct_bytes_max", 2.097152E8);
  text.add_unlabeled("bookkeeper_server_ADD_ENTRY_IN_PROGRESS", "gauge", 0);
  text.add_with_directory_labels("bookie_ledgers_count", "gauge", ledgers);
  text.add_with_directory_labels("bookie_read_cache_size", "gauge", 0);
  text.add_unlabeled("bookie_ledger_num_dirs", "gauge", 1);
  text.add_unlabeled("bookie_JOURNAL_DIRS", "gauge", 1);
  text.add_with_directory_labels("bookie_ACTIVE_ENTRY_LOG_TOTAL", "gauge",
                                 (live_bytes_at_last_gc_ + bytes_awaiting_compaction_) >> 30);
  text.add_with_directory_labels("bookie_entries_count", "gauge", entries_total_);
  text.add_with_directory_labels("bookie_ACTIVE_LEDGER_TOTAL", "gauge", gc_runs_ > 0 ? ledgers : 0);
  text.add_unlabeled("bookie_READ_BYTES", "counter", written_total_);
  text.add_with_directory_labels("bookie_RECLAIMED_COMPACTION_SPACE_BYTES", "counter", bytes_freed_by_compaction_);
  text.add_with_directory_labels("bookie_ENTRY_LOCATION_COMPACTION_TOTAL", "counter", 0);
  text.add_with_directory_labels("bookie_RECLAIMED_DELETION_SPACE_BYTES", "counter", bytes_freed_by_gc_);
  text.add_with_directory_labels("bookie_MINOR_COMPACTION_TOTAL", "counter", minor_compaction_runs_);
  text.add_with_directory_labels("bookie_read_cache_hits", "counter", entries_total_ / 50 + to_integer(cache_hits_));
  text.add_with_directory_labels("bookie_RECLAIM_FAILED_TO_DELETE", "counter", 0);
  text.add_unlabeled("bookie_WRITE_BYTES", "counter", written_total_);
  text.add_with_directory_labels("bookie_MAJOR_COMPACTION_TOTAL", "counter", major_compaction_runs_);
  text.add_with_directory_labels("bookie_DELETED_LEDGER_TOTAL", "counter", ledgers_deleted);
  text.add_unlabeled("bookkeeper_server_ADD_ENTRY_REJECTED", "counter", 0);
  text.add_with_directory_labels("bookie_read_cache_misses", "counter",
                                 entries_total_ / 500 + to_integer(read_ahead_batches_));
  if (!settings_.exports_summaries) return text.take();
  text.add_quantile_summary("bookie_readahead_batch_count", false, to_integer(read_ahead_batches_),
                            kReadAheadBatchEntries);
  text.add_quantile_summary("bookkeeper_server_ADD_ENTRY_REQUEST", false, entries_total_, 0.431);
  text.add_quantile_summary("bookkeeper_server_READ_ENTRY_REQUEST", false, entries_total_ / 40, 0.598);
  text.add_quantile_summary("bookie_flush", true, (now - started_ms_) / 60'000, 15.731);
  text.add_quantile_summary("bookie_THREAD_RUNTIME", true, gc_runs_, 12.25);
  text.add_quantile_summary("bookie_BOOKIE_ADD_ENTRY", false, entries_total_, 0.061);
  const auto client_bytes = std::max<std::int64_t>(1, written_total_ - recovered_total_);
  const auto entry_bytes = std::max<std::int64_t>(1, client_bytes / std::max<std::int64_t>(1, entries_total_));
  text.add_quantile_summary("bookie_BOOKIE_RECOVERY_ADD_ENTRY", false, recovered_total_ / entry_bytes, 0.061);
  return text.take();
}

std::string SimBookie::info() const {
  return fmt::format("{{\n  \"freeSpace\" : {},\n  \"totalSpace\" : {}\n}}", options_.capacity_bytes - used_bytes(),
                     options_.capacity_bytes);
}

std::string SimBookie::compaction_suspension_response() const {
  return fmt::format("{{\n  \"isMajorGcSuspended\" : \"{0}\",\n  \"isMinorGcSuspended\" : \"{0}\"\n}}",
                     !is_compaction_allowed());
}

std::string SimBookie::gc_details() const {
  return fmt::format(R"([ {{
  "forceCompacting" : false,
  "majorCompacting" : false,
  "minorCompacting" : false,
  "lastMajorCompactionTime" : {},
  "lastMinorCompactionTime" : {},
  "majorCompactionCounter" : {},
  "minorCompactionCounter" : {}
}} ])",
                     last_major_compaction_ms_, last_minor_compaction_ms_, major_compaction_runs_,
                     minor_compaction_runs_);
}

// Returns the bookie's settings as JSON. diskCheckInterval is 1 s instead of BookKeeper's 10 s, because
// tidemark-cleanup waits for the next disk check, and the simulated disk usage is always up to date.
std::string SimBookie::configuration() const {
  return fmt::format(R"({{
  "diskCheckInterval" : "1000",
  "isForceGCAllowWhenNoSpace" : "true",
  "diskUsageThreshold" : "{}",
  "diskUsageLwmThreshold" : "{}"
}})",
                     settings_.threshold, settings_.writable_again_threshold);
}

}  // namespace tidemark::sim
