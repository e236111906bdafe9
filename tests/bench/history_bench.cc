// Measures the resident memory of the history. The baseline is a std::unordered_map from cursor names to integers.
//
// Usage: history_bench [--cursors N] [--polls N]

#include <malloc.h>

#include <cstdint>
#include <cstdio>
#include <cstdlib>
#include <fstream>
#include <string>
#include <string_view>
#include <unordered_map>

#include "bench/cluster.h"
#include "detector/evaluate.h"
#include "history/history.h"
#include "support/topic_list.h"

namespace {

using namespace tidemark;
using bench::kCursorsPerTopic;

double resident_bytes() {
  malloc_trim(0);  // Return freed memory to the OS so that only retained memory is measured.
  std::ifstream in("/proc/self/statm");
  double all = 0;
  double resident = 0;
  in >> all >> resident;
  return resident * 4096;
}

// Evaluates one snapshot. Only the topics' records, with their histories and verdicts, stay in memory afterwards.
void poll_once(history::History& history, std::size_t topics, std::size_t poll) {
  static const detector::Patterns patterns(detector::Patterns::compile({}).value());
  const auto snapshot = bench::snapshot_of(topics, poll, 5);
  testing::TopicList source(snapshot->topics, history.table());
  detector::evaluate(*snapshot, source, history, patterns, detector::Thresholds{}, {});
  history.evict_expired(snapshot->at_ms);
}

void print(const char* what, double bytes, std::size_t cursors, double names) {
  std::printf("%-34s %6.1f bytes per cursor, %7.1f MB, %.2f times the map of names\n", what,
              bytes / static_cast<double>(cursors), bytes / 1e6, bytes / names);
}

}  // namespace

int main(int argc, char** argv) {
  std::size_t cursors = 3000000;
  std::size_t polls = 10;
  for (int i = 1; i + 1 < argc; i += 2) {
    const std::string_view name = argv[i];
    const auto value = std::strtoull(argv[i + 1], nullptr, 10);
    if (name == "--cursors") cursors = value;
    if (name == "--polls") polls = value;
  }
  const auto topics = cursors / kCursorsPerTopic;
  auto before = resident_bytes();
  std::unordered_map<std::string, std::int64_t> map;
  for (std::size_t t = 0; t < topics; ++t) {
    for (const auto& cursor : bench::topic_of(t, bench::kStart, 0, 5).cursors)
      map[bench::topic_name(t) + '/' + cursor.name] = 1;
  }
  const auto names = resident_bytes() - before;
  print("unordered_map<string, int64>", names, cursors, names);
  map = {};
  before = resident_bytes();
  history::History history;
  poll_once(history, topics, 1);
  poll_once(history, topics, 2);
  const auto early = resident_bytes() - before;
  print("history after 2 polls", early, cursors, names);
  for (std::size_t poll = 3; poll <= polls; ++poll) poll_once(history, topics, poll);
  const auto late = resident_bytes() - before;
  std::string when = "history after " + std::to_string(polls) + " polls";
  print(when.c_str(), late, cursors, names);
  print("History::size().bytes", static_cast<double>(history.size().bytes), cursors, names);
  return history.size().cursors == topics * kCursorsPerTopic ? 0 : 1;
}
