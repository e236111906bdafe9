#pragma once
// Anonymizes recordings so that they can be shared. Names are replaced consistently, while times, positions and sizes
// are kept, so a replay gives the same states. Use one Anonymizer per recording. Not thread-safe.

#include <string>
#include <string_view>

#include "model/exchange.h"
#include "pulsar/paths.h"
#include "recording/anonymous_names.h"

namespace tidemark::recording {

class Anonymizer {
 public:
  // These two functions return the alias that replaces `name`.
  std::string cluster(std::string_view name) { return names_.replace(NameKind::kCluster, name); }
  std::string broker_or_bookie(std::string_view name) { return names_.replace(NameKind::kHost, name); }

  // Returns the request path with its names replaced, or "/other" for an endpoint that Tidemark does not read.
  std::string path(std::string_view path);

  // Returns the anonymized body of an HTTP 200 response as a JSON value, or `null` for an unknown endpoint. JSON bodies
  // must have passed through scrub() first.
  std::string body(const model::Exchange& exchange);

  // These functions anonymize a streamed broker stats response. `raw` is a JSON-escaped key, and `depth` tells its
  // kind: 0 namespace, 1 bundle, 2 domain, 3 topic. `object` is the JSON object of one topic.
  std::string broker_stats_key(std::size_t depth, std::string_view raw);
  std::string broker_stats_topic(std::string_view object);

 private:
  AnonymousNames names_;
};

// Strips the version suffix, which may name a company: "4.0.7-acme-SNAPSHOT" becomes "4.0.7".
std::string strip_version_suffix(std::string_view version);

// Keeps only the BookKeeper metrics of a metrics page, and drops labels that could contain names.
std::string anonymize_metrics_page(std::string_view text, AnonymousNames& names);

}  // namespace tidemark::recording
