#include "base/text/metrics_reader.h"

#include "base/syntax.h"
#include "base/text.h"
#include "base/tokens.h"

namespace tidemark::formats {
namespace {

constexpr std::string_view kBlank = " \t\r";

bool is_valid_metric_name(std::string_view text) {
  static const Syntax name("[[:alpha:]_:][[:alnum:]_:]*");
  return name.matches(text);
}

std::optional<double> parse_sample_number(std::string_view text) {
  if (text.starts_with('+')) text.remove_prefix(1);
  return parse_number<double>(text);
}

// Parses a trimmed line of the form "name{labels} value [timestamp]". Label values may contain braces and quotes.
std::optional<MetricSample> parse_sample_line(std::string_view line) {
  MetricSample parsed;
  auto end = line.find_first_of("{ \t");
  if (end == std::string_view::npos) return std::nullopt;
  parsed.name = line.substr(0, end);
  if (line[end] == '{') {
    const auto close = line.rfind('}');
    if (close == std::string_view::npos || close < end) return std::nullopt;
    parsed.labels = trimmed(line.substr(end + 1, close - end - 1));
    end = close + 1;
  }
  const auto values = trimmed(line.substr(end));
  const auto blank = values.find_first_of(kBlank);
  const auto value = parse_sample_number(values.substr(0, blank));
  const bool stamped = blank != std::string_view::npos;
  if (!is_valid_metric_name(parsed.name) || !value || (stamped && !parse_sample_number(trimmed(values.substr(blank)))))
    return std::nullopt;
  parsed.value = *value;
  return parsed;
}

}  // namespace

std::optional<MetricSample> MetricsReader::next() {
  while (!rest_.empty()) {
    const auto line = trimmed(take_until(rest_, '\n'));
    if (line.starts_with('#')) continue;
    if (auto parsed = parse_sample_line(line)) return parsed;
  }
  return std::nullopt;
}

std::optional<std::string_view> find_label_value(std::string_view labels, std::string_view name) {
  static const Syntax through_closing_quote(R"((?:[^"\\]|\\.)*")");
  for (auto equals = labels.find("=\""); equals != std::string_view::npos; equals = labels.find("=\"")) {
    const auto key = labels.substr(0, equals).substr(labels.find_first_not_of(" \t,\""));
    labels.remove_prefix(equals + 2);
    const auto length = through_closing_quote.prefix_length(labels);
    if (length == 0) break;
    if (trimmed(key, kBlank) == name) return labels.substr(0, length - 1);
    labels.remove_prefix(length);
  }
  return std::nullopt;
}

}  // namespace tidemark::formats
