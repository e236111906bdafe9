#pragma once
// A lenient, zero-copy parser for the Prometheus text format. Bookies repeat TYPE lines, interleave metric families and
// do not escape label values, so any line with a name and a value is accepted. Other lines are skipped.

#include <optional>
#include <string_view>

namespace tidemark::formats {

// One sample line of the Prometheus text format. The string views point into the parsed text.
struct MetricSample {
  std::string_view name;
  std::string_view labels;  // Raw text between the braces; empty if there are no labels.
  double value = 0;
};

class MetricsReader {
 public:
  // Creates a reader for the Prometheus metrics in `text`, which must outlive the reader and its samples.
  explicit MetricsReader(std::string_view text) : rest_(text) {}

  // Returns the next sample, or nullopt at the end of the input.
  std::optional<MetricSample> next();

 private:
  std::string_view rest_;
};

// Returns the still-escaped value of the label `name`, or nullopt if it is absent.
std::optional<std::string_view> find_label_value(std::string_view labels, std::string_view name);

}  // namespace tidemark::formats
