#include "scraped_metrics.h"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <re2/re2.h>

#include <algorithm>
#include <set>
#include <sstream>
#include <stdexcept>
#include <vector>

#include "base/text/metrics_reader.h"

namespace tidemark::weeks {
namespace {

// Converts a="1",b="2" to the JSON members "a":"1" and "b":"2".
std::set<std::string> members_of(const std::string& labels) {
  std::set<std::string> members;
  std::istringstream stream(labels);
  for (std::string label; std::getline(stream, label, ',');)
    members.insert('"' + label.replace(label.find('='), 1, "\":"));
  return members;
}

}  // namespace

void ScrapedMetrics::scrape(TimeMs at, std::string_view text) {
  scraped_ms_ = at;
  formats::MetricsReader reader(text);
  while (const auto sample = reader.next())
    last_samples_[std::string(sample->name)][std::string(sample->labels)] = {at, sample->value};
}

std::string ScrapedMetrics::query(const std::string& promql) const {
  static const RE2 kLastValue(R"(last_over_time\((\w+)\{([^}~!]*)\}\[(\d+)s\]\))");
  static const RE2 kLastTime(R"(max_over_time\(timestamp\((\w+)\{([^}~!]*)\}\)\[(\d+)s:\w+\]\))");
  std::string metric;
  std::string matchers;
  std::int64_t range_seconds = 0;
  const bool wants_time = RE2::FullMatch(promql, kLastTime, &metric, &matchers, &range_seconds);
  if (!wants_time && !RE2::FullMatch(promql, kLastValue, &metric, &matchers, &range_seconds))
    throw std::invalid_argument("add support for this query to ScrapedMetrics: " + promql);

  std::vector<std::string> rows;
  if (const auto series = last_samples_.find(metric); series != last_samples_.end()) {
    for (const auto& [labels, sample] : series->second) {
      const auto members = members_of(labels);
      const bool in_range = scraped_ms_ - sample.at <= range_seconds * 1000;
      if (!in_range || !std::ranges::includes(members, members_of(matchers))) continue;
      const double value = wants_time ? static_cast<double>(sample.at) / 1000 : sample.value;
      rows.push_back(
          fmt::format(R"({{"metric":{{{}}},"value":[{},"{}"]}})", fmt::join(members, ","), scraped_ms_ / 1000, value));
    }
  }
  return fmt::format(R"({{"status":"success","data":{{"resultType":"vector","result":[{}]}}}})", fmt::join(rows, ","));
}

}  // namespace tidemark::weeks
