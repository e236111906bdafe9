#include "pulsar/bookie/metrics.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <cctype>
#include <cmath>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "base/rounded.h"
#include "base/text/metrics_reader.h"

namespace tidemark::bookie {
namespace {

constexpr double kHundredPercent = 100;

using formats::MetricSample;

constexpr std::string_view kBookieMetricPrefix = "bookie_";

// The labels that are decoded.
constexpr std::string_view kSuccessLabel = "success";
constexpr std::string_view kQuantileLabel = "quantile";
constexpr std::string_view kDirectoryLabel = "ledgerDir";
constexpr std::array kLabels{kSuccessLabel, kQuantileLabel, kDirectoryLabel};

// The sum of a metric over all its label sets, such as directories or threads.
struct Sum {
  std::optional<std::int64_t> value;
  bool has_invalid_sample = false;

  std::optional<std::int64_t> known() const { return has_invalid_sample ? std::nullopt : value; }
};

// The totals of the bookie metrics. kSummedMetrics lists the metrics that each field adds up.
struct Sums {
  Sum live_entry_log_bytes;
  bool gc_ran_in_all_dirs = true;  // garbage collection has run at least once in every directory
  Sum bytes_written_total;
  Sum all_entry_log_bytes;
  Sum logs;
  Sum gc_reclaimed_bytes;
  Sum gc_run_count;
  Sum gc_runtime_ms;
  Sum write_cache;
  Sum max_direct_memory;
  Sum read_cache_hit_count;
  Sum read_cache_miss_count;
  Sum readahead_batch_total;
  Sum readahead_entry_total;
};

struct SummedMetric {
  std::string_view name;
  // True if the metric is a Prometheus summary. Only its samples with success="true" are summed.
  bool summary;
  Sum Sums::* sum;
};

constexpr std::array kSummedMetrics{
    SummedMetric{"bookie_ACTIVE_ENTRY_LOG_SPACE_BYTES", false, &Sums::live_entry_log_bytes},
    SummedMetric{"bookie_WRITE_BYTES", false, &Sums::bytes_written_total},
    SummedMetric{"bookie_ENTRY_LOG_SPACE_BYTES", false, &Sums::all_entry_log_bytes},
    SummedMetric{"bookie_ACTIVE_ENTRY_LOG_TOTAL", false, &Sums::logs},
    SummedMetric{"bookie_ACTIVE_ENTRY_LOG_COUNT", false, &Sums::logs},  // metric name before BookKeeper 4.16
    SummedMetric{"bookie_RECLAIMED_DELETION_SPACE_BYTES", false, &Sums::gc_reclaimed_bytes},
    SummedMetric{"bookie_RECLAIMED_COMPACTION_SPACE_BYTES", false, &Sums::gc_reclaimed_bytes},
    SummedMetric{"bookie_THREAD_RUNTIME_count", true, &Sums::gc_run_count},
    SummedMetric{"bookie_THREAD_RUNTIME_sum", true, &Sums::gc_runtime_ms},
    SummedMetric{"bookie_write_cache_max_size", false, &Sums::write_cache},
    SummedMetric{"jvm_memory_direct_bytes_max", false, &Sums::max_direct_memory},
    SummedMetric{"bookie_read_cache_hits", false, &Sums::read_cache_hit_count},
    SummedMetric{"bookie_read_cache_hits_count", true, &Sums::read_cache_hit_count},  // metric name in BookKeeper 4.14
    SummedMetric{"bookie_read_cache_misses", false, &Sums::read_cache_miss_count},
    SummedMetric{"bookie_read_cache_misses_count", true, &Sums::read_cache_miss_count},
    SummedMetric{"bookie_readahead_batch_count_count", true, &Sums::readahead_batch_total},
    SummedMetric{"bookie_readahead_batch_count_sum", true, &Sums::readahead_entry_total},
};

// Returns DIR if `metric` is named "<prefix>DIR_usage", or else an empty string.
std::string_view directory_in_metric_name(std::string_view metric, std::string_view prefix) {
  constexpr std::string_view kSuffix = "_usage";
  if (!metric.starts_with(prefix)) return {};
  metric.remove_prefix(prefix.size());
  return metric.ends_with(kSuffix) ? metric.substr(0, metric.size() - kSuffix.size()) : std::string_view{};
}

// Converts a label such as "/data/bk-1/current" to the directory's name in its usage metric, "_data_bk_1".
std::string path_to_metric_directory(std::string_view path) {
  constexpr std::string_view kSuffix = "/current";
  if (path.ends_with(kSuffix)) path.remove_suffix(kSuffix.size());
  std::string name(path);
  std::ranges::replace_if(name, [](unsigned char c) { return std::isalnum(c) == 0 && c != ':'; }, '_');
  return name;
}

class MetricsDecoder {
 public:
  // Returns false if the sample is ignored.
  bool ingest(const MetricSample& sample) {
    if (sample.name == "bookie_SERVER_STATUS") {
      ingest(sample, -1, 1, metrics_.view.status);
    } else if (sample.name == "bookie_ledger_writable_dirs") {
      ingest(sample, 0, 1e6, metrics_.view.writable_dirs);
    } else if (sample.name == "bookie_index_writable_dirs") {
      ingest(sample, 0, 1e6, metrics_.view.writable_index_dirs);
    } else if (sample.name == kStartTimeMetric) {
      constexpr std::int64_t kMaxSeconds = 100'000'000'000;
      const std::int64_t started_seconds = std::clamp<std::int64_t>(rounded(sample.value), 0, kMaxSeconds);
      metrics_.view.started_ms = from_reported_ms(1000 * started_seconds);
    } else if (const auto dir = directory_in_metric_name(sample.name, "bookie_ledger_dir_"); !dir.empty()) {
      ingest_usage(sample, std::string(dir), metrics_.view.dir_usage_ratio, metrics_.unmeasured_dirs);
    } else if (const auto index = directory_in_metric_name(sample.name, "bookie_index_dir_"); !index.empty()) {
      ingest_usage(sample, std::string(model::kIndexDirPrefix).append(index), metrics_.view.index_usage_ratio,
                   unmeasured_index_dirs_);
    } else {
      return add(sample);
    }
    return true;
  }

  Metrics end() {
    auto& view = metrics_.view;
    if (sums_.gc_ran_in_all_dirs) view.live_bytes = sums_.live_entry_log_bytes.known();
    view.dir_write_cache_bytes = sums_.write_cache.known();
    if (const auto bytes = sums_.max_direct_memory.known(); bytes > 0) metrics_.default_write_cache_bytes = *bytes / 4;
    view.logs = {sums_.all_entry_log_bytes.known(), sums_.gc_reclaimed_bytes.known(),
                 sums_.gc_run_count.known(),        sums_.logs.known(),
                 sums_.bytes_written_total.known(), sums_.gc_runtime_ms.known()};
    view.read_cache = {sums_.read_cache_hit_count.known(), sums_.read_cache_miss_count.known(),
                       sums_.readahead_batch_total.known(), sums_.readahead_entry_total.known()};
    view.reachable = true;
    return std::move(metrics_);
  }

 private:
  void ingest(const MetricSample& sample, double min, double max, std::optional<int>& field) {
    const bool good = sample.value >= min && sample.value <= max && std::trunc(sample.value) == sample.value;
    if (!good) return record_invalid_sample(sample);
    field = static_cast<int>(sample.value);
  }

  // A bookie reports usage 0 until its first disk check, 10 seconds after it starts, so 0 is treated as unknown.
  void ingest_usage(const MetricSample& sample, const std::string& dir, std::map<std::string, double>& known,
                    std::vector<std::string>& dirs_without_usage) {
    const bool good = sample.value >= 0 && sample.value <= kHundredPercent;
    if (!good) return record_invalid_sample(sample);
    if (known.size() + dirs_without_usage.size() >= kMaxDirs && !known.contains(dir)) {
      ++metrics_.ignored_dirs;
    } else if (sample.value > 0) {
      known.insert_or_assign(dir, sample.value / kHundredPercent);
    } else {
      dirs_without_usage.emplace_back(dir);
    }
  }

  bool add(const MetricSample& sample) {
    constexpr double kMaxSum = 1e17;
    const auto* known = std::find_if(kSummedMetrics.begin(), kSummedMetrics.end(),
                                     [&](const auto& s) { return s.name == sample.name; });
    if (known == kSummedMetrics.end()) return false;
    // BookKeeper 4.14 exports some counters in kSummedMetrics as summaries. Leave their quantile samples out of the
    // sum.
    if (known->summary ? formats::find_label_value(sample.labels, kSuccessLabel) != "true"
                       : formats::find_label_value(sample.labels, kQuantileLabel).has_value())
      return false;
    auto& sum = sums_.*known->sum;
    const auto before = sum.value.value_or(0);
    const bool good = sample.value >= 0 && static_cast<double>(before) + sample.value <= kMaxSum;
    if (!good) {
      sum.has_invalid_sample = true;
      record_invalid_sample(sample);
      return true;
    }
    sum.value = before + rounded(sample.value);
    if (known->sum != &Sums::live_entry_log_bytes) return true;
    sums_.gc_ran_in_all_dirs = sums_.gc_ran_in_all_dirs && sample.value > 0;
    auto& by_dir = metrics_.view.dir_live_bytes;
    if (const auto label = formats::find_label_value(sample.labels, kDirectoryLabel); label && by_dir.size() < kMaxDirs)
      by_dir[path_to_metric_directory(*label)] = rounded(sample.value);
    return true;
  }

  void record_invalid_sample(const MetricSample& sample) {
    constexpr std::size_t kMaxNameLength = 200;
    if (metrics_.invalid_values++ > 0) return;
    metrics_.first_invalid_sample = fmt::format("{} is {}", sample.name.substr(0, kMaxNameLength), sample.value);
  }

  Metrics metrics_;
  Sums sums_;
  std::vector<std::string> unmeasured_index_dirs_;
};

}  // namespace

Result<Metrics> decode_metrics(std::string_view text) {
  MetricsDecoder decoder;
  bool has_bookie_metrics = false;
  formats::MetricsReader reader(text);
  while (const auto sample = reader.next()) {
    has_bookie_metrics = has_bookie_metrics || sample->name.starts_with(kBookieMetricPrefix);
    decoder.ingest(*sample);
  }
  if (!has_bookie_metrics) {
    return Error{Errc::kMalformed,
                 "the response contains no bookie metrics; enable PrometheusMetricsProvider on the bookie, and check "
                 "clusters[].bookies.metrics_port or the bookie URLs"};
  }
  return decoder.end();
}

std::string copy_decoded_samples(std::string_view text) {
  MetricsDecoder decoder;
  std::string copy;
  bool has_bookie_metrics = false;
  bool copy_has_bookie_metrics = false;
  formats::MetricsReader reader(text);
  while (const auto sample = reader.next()) {
    const bool is_bookie_metric = sample->name.starts_with(kBookieMetricPrefix);
    has_bookie_metrics = has_bookie_metrics || is_bookie_metric;
    if (!decoder.ingest(*sample)) continue;
    copy_has_bookie_metrics = copy_has_bookie_metrics || is_bookie_metric;
    std::vector<std::string> labels;
    for (const std::string_view name : kLabels) {
      if (const auto value = formats::find_label_value(sample->labels, name))
        labels.push_back(fmt::format("{}=\"{}\"", name, *value));
    }
    copy += fmt::format("{}{{{}}} {}\n", sample->name, fmt::join(labels, ","), sample->value);
  }
  // decode_metrics() accepts a page on which it ignores every bookie metric.
  if (has_bookie_metrics && !copy_has_bookie_metrics) copy += fmt::format("{}other 0\n", kBookieMetricPrefix);
  return copy;
}

}  // namespace tidemark::bookie
