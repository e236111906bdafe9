// Fuzzes broker stats decoding. The input is used as one topic (name, newline, JSON object) and as a complete response.
#include "fuzz/fuzz.h"
#include "pulsar/broker_stats.h"

namespace pulsar = tidemark::pulsar;

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const auto text = tidemark::fuzz::text_of(data, size);
  const auto end = text.find('\n');
  const auto object = end == std::string_view::npos ? text : text.substr(end + 1);
  const auto topic = pulsar::decode_broker_stats_topic(text.substr(0, end), object);
  if (topic.has_error()) tidemark::fuzz::require(!topic.error().text().empty(), "error message is empty");

  std::int64_t items = 0;
  auto splitter =
      pulsar::split_broker_stats(4096, [&items](auto path, std::string_view item) -> tidemark::Result<void> {
        ++items;
        static_cast<void>(pulsar::decode_broker_stats_topic(path.back(), item).has_error());
        return {};
      });
  const auto fed = splitter.feed(text);
  tidemark::fuzz::require(fed.has_value(), "splitter failed to resynchronize");
  static_cast<void>(splitter.finish().has_error());
  tidemark::fuzz::require(items == splitter.items(), "items were miscounted");
  return 0;
}
