// Checks that any state file can be restored, and that every restored topic can be unpacked. Random changes rarely pass
// the checksums, so the input is also used as the records of a valid frame.
#include "fuzz/memory_file.h"
#include "state_file/state.h"

namespace {

using namespace tidemark;
using fuzz::require;

void check_restore(std::string_view bytes) {
  const fuzz::MemoryFile content(bytes);
  state_file::StateFile file({content.path(), "fuzz", "1.0.0", std::int64_t{1} << 30, true});
  history::History history;
  const auto restored = state_file::restore(file, history);
  require(restored.has_value(), "a damaged file caused an I/O error");
  std::size_t topics = 0;
  history.for_each_packed([&](history::PackedTopic& packed) {
    history::Topic topic;
    require(packed.unpack(topic), "a restored topic cannot be unpacked");
    require(history.contains(packed.name()), "a restored topic cannot be found by name");
    ++topics;
  });
  require(topics == restored->topics, "the number of restored topics is wrong");
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const auto bytes = fuzz::text_of(data, size);
  check_restore(bytes);

  // Two polls, because topics that first appear after the first poll are restored differently.
  constexpr TimeMs kStart = 1'800'000'000'000;
  std::string frames;
  state_file::put_frame({kStart, 0, "fuzz", "1.0.0", true, 1}, bytes.substr(0, size / 2), frames);
  state_file::put_frame({kStart + 60'000, 1, "fuzz", "1.0.0", true, 1}, bytes, frames);
  check_restore(frames);
  return 0;
}
