// Measures the codec of the history, which runs for every busy topic in every poll, and the state file.
//
// Usage: state_bench FOLDER [--cursors N]

#include <cstdint>
#include <cstdio>
#include <cstdlib>
#include <ctime>
#include <filesystem>
#include <functional>
#include <random>
#include <string>
#include <string_view>

#include "history/state_file/state_file.h"

namespace {

using namespace tidemark;
namespace fs = std::filesystem;

constexpr std::size_t kCursorsPerTopic = 3;
constexpr TimeMs kStart = 1767225600000;
constexpr TimeMs kDay = 86400000;

std::mt19937_64 generator(1);
std::int64_t random_below(std::int64_t limit) {
  return static_cast<std::int64_t>(generator() % static_cast<std::uint64_t>(limit));
}

// Returns the history of a healthy topic after several days. One of its cursors has messages in flight.
history::Topic healthy_topic() {
  model::TopicView view;
  view.loaded = model::Loaded::kYes;
  view.publishers = 1;
  history::Topic topic;
  for (std::size_t i = 0; i < kCursorsPerTopic; ++i)
    topic.cursors.emplace_back("service-" + std::to_string(i), history::CursorHistory{});

  for (const TimeMs now : {kStart - 9 * kDay - random_below(kDay), kStart - 4 * kDay - random_below(kDay), kStart}) {
    view.broker_stats_at_ms = now;
    view.messages_in = view.messages_in.value_or(0) + random_below(1 << 24);
    view.total_bytes = view.bytes_in = *view.messages_in * 100;
    topic.topic_level.observe(view, Duration{kDay}, Duration{kDay});
    topic.topic_level.seen_ms = now;
    topic.topic_level.last_size.total_bytes = view.total_bytes;
    for (auto& [name, history] : topic.cursors) {
      model::CursorView cursor;
      cursor.consumers = 1;
      cursor.consumers_at_ms = cursor.backlog_at_ms = now;
      cursor.backlog_entries = name == "service-0" ? 1 + random_below(50) : 0;
      history.observe({view, cursor, now}, {});
      history.verdict.state = model::State::kOk;
      history.verdict.state_since_ms = history.verdict.state_since_ms.or_else(now);
      history.pinned.bytes = 0;
      history.pinned.samples.add({now, 0}, Duration{8 * kDay});
    }
  }
  for (auto& [name, history] : topic.cursors) {
    const std::string address = "/10.0.0.7:" + std::to_string(30000 + random_below(30000));
    history.consumers.set_last_consumer({std::to_string(random_below(100000)), address, "Pulsar-Java-v4.0.7", "", {}},
                                        kStart);
  }
  return topic;
}

// Runs `work`, and prints its CPU time.
void measure(const char* name, std::size_t topics, const std::function<void()>& work) {
  const std::clock_t start = std::clock();
  work();
  const double seconds = static_cast<double>(std::clock() - start) / CLOCKS_PER_SEC;
  std::printf("%-16s %7.3f s, %6.2f us per topic\n", name, seconds, seconds * 1e6 / static_cast<double>(topics));
}

}  // namespace

int main(int argc, char** argv) {
  if (argc < 2) return 2;
  const bool has_count = argc > 3 && std::string_view(argv[2]) == "--cursors";
  const std::size_t topics = (has_count ? std::strtoull(argv[3], nullptr, 10) : 1'800'000) / kCursorsPerTopic;
  const fs::path folder = fs::path(argv[1]) / "state_bench_files";
  fs::remove_all(folder);
  fs::create_directories(folder);

  history::StateSnapshot snapshot;
  std::size_t message_bytes = 0;
  for (std::size_t i = 0; i < topics; ++i) {
    const topics::PackedHistory packed = history::pack(healthy_topic());
    message_bytes += packed.message().size();
    snapshot.history.topics.push_back({"persistent://acme/shop/orders-" + std::to_string(10'000'000 + i), packed});
  }

  measure("unpack and pack", topics, [&] {
    history::Topic topic;
    for (history::SavedTopic& saved : snapshot.history.topics) {
      history::unpack(saved.history, topic);
      saved.history = history::pack(topic);
    }
  });
  state_file::StateFile file({.path = folder / "bench.state", .max_bytes = INT64_MAX});
  Result<void> written;
  measure("write", topics, [&] { written = file.write(snapshot); });
  state_file::LoadedState loaded;
  measure("read", topics, [&] { loaded = state_file::read_state_file(file.path()); });
  if (!written || !loaded.snapshot || loaded.snapshot->history.cursors() != topics * kCursorsPerTopic) {
    std::fprintf(stderr, "The history was not restored from %s.\n", file.path().c_str());
    return 1;
  }
  std::printf("%zu topics: %zu bytes per topic in memory, %zu in the file\n", topics, message_bytes / topics,
              static_cast<std::size_t>(fs::file_size(file.path())) / topics);
  fs::remove_all(folder);
  return 0;
}
