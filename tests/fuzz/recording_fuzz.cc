// Checks that a damaged recording gives an error that names the file, and that the accepted lines can be written
// again as a valid recording.
#include <sstream>
#include <vector>

#include "fuzz/memory_file.h"
#include "poller/recording.h"

namespace {

using namespace tidemark;
using fuzz::require;

struct Recording {
  recording::RecordingHead head;
  std::vector<model::Exchange> exchanges;
  bool valid = false;
};

Recording read_recording(std::string_view text) {
  const fuzz::MemoryFile file(text);
  Recording result;
  const auto done = recording::RecordingReader::read_file(
      file.path(),
      [&](const recording::RecordingHead& head) -> Result<void> {
        result.head = head;
        return {};
      },
      [&](model::Exchange exchange) -> Result<bool> {
        result.exchanges.push_back(std::move(exchange));
        return true;
      });
  result.valid = done.has_value();
  require(result.valid || done.error().text().starts_with(file.path() + ":"), "the error does not name the file");
  return result;
}

void check_round_trip(const Recording& original) {
  std::ostringstream text;
  recording::RecordingWriter writer(text);
  writer.write_head(original.head.cluster, original.head.version);
  for (const auto& exchange : original.exchanges) writer.write(exchange);
  const auto again = read_recording(text.str());
  require(again.valid && again.exchanges.size() == original.exchanges.size(), "a rewritten recording was rejected");
  for (std::size_t i = 0; i < again.exchanges.size(); ++i) {
    const auto& a = original.exchanges[i];
    const auto& b = again.exchanges[i];
    require(a.at_ms == b.at_ms && a.target == b.target && a.status == b.status && a.took == b.took,
            "a line changed in a round trip");
  }
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const auto original = read_recording(fuzz::text_of(data, size));
  check_round_trip(original);
  return 0;
}
