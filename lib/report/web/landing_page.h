#pragma once
// The HTML page served at "/". It lists the worst findings and uses no scripts or external resources. All names are
// escaped, because any Pulsar client can choose a subscription name.

#include <string>
#include <vector>

#include "model/finding.h"

namespace tidemark::report {

struct PagePart {
  std::string cluster;
  const model::Evaluation* evaluation = nullptr;  // The cluster's latest findings; null until its first poll completes.
  std::vector<std::string> problems;              // Polling errors, one line each.
};

std::string landing_page(const std::vector<PagePart>& clusters, const std::string& version);

}  // namespace tidemark::report
