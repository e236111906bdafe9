#pragma once
// A minimal parser of the Prometheus text format. Duplicate samples or families fail the test.

#include <limits>
#include <map>
#include <string>

#include "support/catch.h"

namespace tidemark::report_samples {

struct MetricsText {
  std::map<std::string, double> samples;     // By "name{labels}".
  std::map<std::string, std::string> types;  // By family name.
  std::map<std::string, std::string> help;   // By family name.

  explicit MetricsText(const std::string& text) {
    std::size_t begin = 0;
    while (begin < text.size()) {
      const auto end = text.find('\n', begin);
      REQUIRE(end != std::string::npos);  // The format requires a final newline.
      read_line(text.substr(begin, end - begin));
      begin = end + 1;
    }
  }

  // Returns NaN for a missing sample, so that comparisons with it fail.
  double operator[](const std::string& sample) const {
    const auto found = samples.find(sample);
    return found == samples.end() ? std::numeric_limits<double>::quiet_NaN() : found->second;
  }

  bool has(const std::string& family) const { return types.count(family) > 0; }

  // Returns the samples of one family, by the text between the braces.
  std::map<std::string, double> series_of(const std::string& family) const {
    std::map<std::string, double> series;
    for (const auto& [key, value] : samples) {
      if (key.starts_with(family + "{")) series[key.substr(family.size() + 1, key.size() - family.size() - 2)] = value;
    }
    return series;
  }

 private:
  void read_line(const std::string& line) {
    const auto split = line.rfind(' ');
    INFO(line);
    REQUIRE(split != std::string::npos);
    if (line.rfind("# TYPE ", 0) == 0) {
      CHECK(types.emplace(line.substr(7, split - 7), line.substr(split + 1)).second);
    } else if (line.starts_with("# HELP ")) {
      const auto name_end = line.find(' ', 7);
      help[line.substr(7, name_end - 7)] = line.substr(name_end + 1);
    } else {
      CHECK(samples.emplace(line.substr(0, split), std::stod(line.substr(split + 1))).second);
    }
  }
};

}  // namespace tidemark::report_samples
