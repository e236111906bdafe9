// Fuzzes the Prometheus text parser and the bookie metrics decoder.
#include <algorithm>

#include "base/text/metrics_reader.h"
#include "fuzz/fuzz.h"
#include "pulsar/bookie/metrics.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const auto text = tidemark::fuzz::text_of(data, size);
  tidemark::formats::MetricsReader reader(text);
  std::int64_t samples = 0;
  while (const auto sample = reader.next()) {
    ++samples;
    const bool inside = sample->name.data() >= text.data() && sample->name.data() < text.data() + text.size();
    tidemark::fuzz::require(inside && !sample->name.empty(), "sample name is empty or outside the input");
    static_cast<void>(tidemark::formats::find_label_value(sample->labels, "success"));
  }
  const auto lines = 1 + std::count(text.begin(), text.end(), '\n');
  tidemark::fuzz::require(samples <= lines, "more samples than lines");
  static_cast<void>(tidemark::bookie::decode_metrics(text).has_error());
  return 0;
}
