// Checks that any state file is rejected or restored, and that a restored history can be saved and read again. Random
// changes rarely pass the checksum, so the input is also used as the uncompressed content of a file.
#include "fuzz/memory_file.h"
#include "history/state/state_stream.h"
#include "history/state_file/state_file.h"

namespace {

using namespace tidemark;
using fuzz::require;

std::optional<history::StateSnapshot> read_uncompressed(std::string_view rest) {
  return history::read_state_stream([&](std::span<char> buffer) {
    const std::size_t size = rest.copy(buffer.data(), buffer.size());
    rest.remove_prefix(size);
    return size;
  });
}

void check_restored(history::StateSnapshot snapshot) {
  snapshot.history.mark_crash();
  snapshot.history.series.for_each([](std::string_view, const history::Series& series) { (void)series.points(); });
  history::Topic topic;
  for (const history::SavedTopic& saved : snapshot.history.topics) {
    history::unpack(saved.history, topic);
    for (const auto& [name, cursor] : topic.cursors) {
      require(topic.find(name) == &cursor, "a restored cursor cannot be found by name");
      (void)cursor.consumers.last();
    }
  }

  std::string written;
  history::write_state_stream(snapshot, [&](std::string_view bytes) {
    written += bytes;
    return true;
  });
  const std::optional<history::StateSnapshot> again = read_uncompressed(written);
  require(again.has_value(), "a saved history cannot be read");
  require(again->history.cursors() == snapshot.history.cursors(), "a saved history has lost cursors");
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const auto bytes = fuzz::text_of(data, size);
  const fuzz::MemoryFile content(bytes);
  const state_file::LoadedState loaded = state_file::read_state_file(content.path());
  require(loaded.problem != state_file::LoadedState::Problem::kUnreadable, "a damaged file caused an I/O error");
  if (loaded.snapshot) check_restored(*loaded.snapshot);
  if (const auto snapshot = read_uncompressed(bytes)) check_restored(*snapshot);
  return 0;
}
