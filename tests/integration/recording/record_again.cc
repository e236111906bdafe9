// Passes the responses of a recording to the writer of `tidemark record`, and prints the new recording.
#include <cstddef>
#include <iostream>
#include <span>
#include <string>
#include <string_view>

#include "poller/recording.h"
#include "pulsar/broker_stats_reader.h"
#include "pulsar/paths.h"

namespace {

using namespace tidemark;

void write_response(recording::RecordingWriter& writer, const model::Exchange& exchange) {
  constexpr std::size_t kMaxTopicBytes = std::size_t{64} << 20;
  const bool is_broker_stats = pulsar::parse_path(exchange.path).endpoint == pulsar::Endpoint::kBrokerStats;
  if (!is_broker_stats || exchange.status != 200) return writer.write(exchange);
  pulsar::BrokerStatsReader reader(
      kMaxTopicBytes, [](const pulsar::BrokerStatsTopic&) {},
      [&](std::span<const std::string> path, std::string_view topic, const std::string&) {
        writer.write_topic(path, topic);
      });
  writer.begin_broker_stats(exchange);
  if (reader.feed(exchange.body)) (void)reader.finish();
  writer.end_broker_stats();
}

}  // namespace

int main() {
  recording::RecordingWriter writer(std::cout);
  const auto done = recording::RecordingReader::read_file(
      "/dev/stdin",
      [&](const recording::RecordingHead& head) -> Result<void> {
        writer.write_head(head.cluster, head.version, head.filtered);
        return {};
      },
      [&](const model::Exchange& exchange) -> Result<bool> {
        write_response(writer, exchange);
        return true;
      });
  if (!done) std::cerr << done.error().text() << "\n";
  return done ? 0 : 1;
}
