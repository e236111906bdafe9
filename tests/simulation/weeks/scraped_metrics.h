#pragma once
// Takes the place of a Prometheus that scrapes one Tidemark instance.

#include <map>
#include <string>
#include <string_view>

#include "base/time.h"

namespace tidemark::weeks {

class ScrapedMetrics {
 public:
  // Stores the samples of a response in the Prometheus text format. Label values must not contain commas.
  void scrape(TimeMs at, std::string_view text);

  // Returns the JSON response to a query at the time of the last scrape. Supports last_over_time(SELECTOR[RANGE]) and
  // max_over_time(timestamp(SELECTOR)[RANGE:STEP]) with equality matchers. Throws std::invalid_argument for others.
  std::string query(const std::string& promql) const;

 private:
  struct Sample {
    TimeMs at = 0;
    double value = 0;
  };

  std::map<std::string, std::map<std::string, Sample>> last_samples_;  // Keyed by metric name and labels.
  TimeMs scraped_ms_ = 0;
};

}  // namespace tidemark::weeks
