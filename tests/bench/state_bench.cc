// Measures the time and disk I/O of saving the state file, both incrementally and as a full rewrite. Between polls, 10%
// of the topics change, or 50% with --spread 1.
//
// Usage: state_bench FOLDER [--cursors N] [--polls N] [--spread 0|1]

#include <chrono>
#include <cstdint>
#include <cstdio>
#include <cstdlib>
#include <ctime>
#include <filesystem>
#include <fstream>
#include <functional>
#include <memory>
#include <random>
#include <string>
#include <string_view>
#include <utility>

#include "state_file/state.h"
#include "support/poll.h"
#include "support/save_state.h"

namespace {

using namespace tidemark;
namespace fs = std::filesystem;

constexpr std::size_t kCursorsPerTopic = 5;
constexpr TimeMs kStart = 1767225600000;
constexpr TimeMs kDay = 86400000;
constexpr TimeMs kInterval = 60000;

struct Arguments {
  fs::path folder;
  std::size_t cursors = 3000000;
  std::size_t polls = 12;
  bool spread = false;
};

std::mt19937_64 generator(1);
std::int64_t random_below(std::int64_t limit) {
  return static_cast<std::int64_t>(generator() % static_cast<std::uint64_t>(limit));
}

std::string topic_name(std::size_t index) {
  char name[80];
  std::snprintf(name, sizeof name, "persistent://acme/shop/orders-%08zx-of-the-%02zu-region-events",
                index * 2654435761U % (1U << 31U), index % 40);
  std::string text = name;
  text.resize(60, 'x');
  return text;
}

// The packed history of a topic after several days of monitoring.
struct GeneratedTopic {
  std::string packed;
  std::size_t cursors = 0;
};
GeneratedTopic make_topic(std::size_t index, TimeMs now) {
  testing::Poll snapshot;
  auto topic = std::make_shared<model::TopicView>();
  topic->name = topic_name(index);
  topic->loaded = model::Loaded::kYes;
  topic->publishers = 1;
  const auto ledger = random_below(1 << 22);
  topic->ledgers = model::Ledgers{{{ledger, 50000, 1 << 26, {}, false},
                                   {ledger + 900, 50000, 1 << 26, {}, false},
                                   {ledger + 2000, 50, 5000, {}, false}}};
  for (std::size_t c = 0; c < kCursorsPerTopic; ++c) {
    model::CursorView cursor;
    const auto number = index * kCursorsPerTopic + c;
    cursor.name = number % 10 < 3 ? "worker-" + std::to_string(number * 2654435761U) : "service-" + std::to_string(c);
    cursor.type = "Shared";
    cursor.cursor_state = "Open";
    cursor.cursor_ledger = ledger + 17;
    topic->cursors.push_back(std::move(cursor));
  }
  history::History history;
  for (const auto at : {now - 3 * kDay - random_below(kDay), now - kDay - random_below(kDay), now}) {
    snapshot.at_ms = at;
    auto view = std::make_shared<model::TopicView>(*topic);
    view->broker_stats_at_ms = at;
    view->messages_in = random_below(1 << 30);
    for (std::size_t c = 0; c < kCursorsPerTopic; ++c) {
      auto& cursor = view->cursors[c];
      cursor.consumers = c == 0 ? 0 : 1;
      cursor.consumers_at_ms = cursor.backlog_at_ms = at;
      cursor.backlog_entries = random_below(500);
      if (at == now && c > 1) continue;
      cursor.position_at_ms = cursor.stats_at_ms = at;
      cursor.mark_delete = model::Position{ledger, random_below(50000)};
      cursor.flow_ms = at - random_below(kDay);
    }
    snapshot.topics = {view};
    testing::observe_poll(history, snapshot);
  }
  GeneratedTopic generated;
  history.for_each_packed(
      [&](history::PackedTopic& packed) { generated = {std::string(packed.packed()), packed.cursors()}; });
  return generated;
}

// Simulates a poll that changes the history of some topics.
void change(history::History& history, const Arguments& arguments, TimeMs now) {
  history.for_each_packed([&](history::PackedTopic& topic) {
    const bool change = arguments.spread ? generator() % 2 == 0 : generator() % 10 == 0;
    if (!change) return topic.mark_seen_unchanged(now);
    const auto generated = make_topic(static_cast<std::size_t>(generator() % 1000000), now);
    topic = {topic.name(), now, generated.cursors, generated.packed};
  });
}

// Wall-clock time and CPU time in seconds.
struct Seconds {
  double wall = 0;
  double cpu = 0;
};

struct Measured {
  Seconds first;
  Seconds poll;  // Average time to save after one poll.
  Seconds restore;
  double file_mb = 0;
  double hour_gb = 0;
};

Seconds seconds(const std::function<void()>& work) {
  const auto start = std::chrono::steady_clock::now();
  const auto cpu = std::clock();
  work();
  return {std::chrono::duration<double>(std::chrono::steady_clock::now() - start).count(),
          static_cast<double>(std::clock() - cpu) / CLOCKS_PER_SEC};
}

// Returns the total bytes that this process has written.
double written() {
  std::ifstream in("/proc/self/io");
  std::string word;
  double bytes = 0;
  while (in >> word >> bytes) {
    if (word == "wchar:") return bytes;
  }
  return 0;
}

double size_of(const fs::path& folder) {
  double bytes = 0;
  for (const auto& file : fs::directory_iterator(folder)) bytes += static_cast<double>(file.file_size());
  return bytes;
}

struct Strategy {
  const char* name;
  std::function<void(history::History&, TimeMs)> save;
  std::function<void(history::History&)> restore;
};

Measured measure(const Strategy& strategy, const Arguments& arguments) {
  generator.seed(1);
  history::History history;
  for (std::size_t i = 0; i < arguments.cursors / kCursorsPerTopic; ++i) {
    const auto generated = make_topic(i, kStart);
    history.put_packed({topic_name(i), kStart, generated.cursors, generated.packed});
  }
  Measured measured;
  measured.first = seconds([&] { strategy.save(history, kStart); });
  const auto before = written();
  for (std::size_t poll = 1; poll <= arguments.polls; ++poll) {
    const auto now = kStart + static_cast<TimeMs>(poll) * kInterval;
    change(history, arguments, now);
    const auto spent = seconds([&] { strategy.save(history, now); });
    measured.poll.wall += spent.wall / static_cast<double>(arguments.polls);
    measured.poll.cpu += spent.cpu / static_cast<double>(arguments.polls);
    measured.file_mb = std::max(measured.file_mb, size_of(arguments.folder) / 1e6);
  }
  measured.hour_gb = (written() - before) / static_cast<double>(arguments.polls) * 60 / 1e9;
  history::History restored;
  measured.restore = seconds([&] { strategy.restore(restored); });
  if (restored.cursors() != history.cursors()) {
    std::fprintf(stderr, "%s: restored only %zu of %zu cursors\n", strategy.name, restored.cursors(),
                 history.cursors());
    std::exit(1);
  }
  return measured;
}

std::string clean_path(const Arguments& arguments, const char* name) {
  fs::remove_all(arguments.folder);
  fs::create_directories(arguments.folder);
  return (arguments.folder / name).string();
}

void exit_on_error(const Result<void>& done) {
  if (done) return;
  std::fprintf(stderr, "%s\n", done.error().text().c_str());
  std::exit(1);
}

Measured measure_state_file(const Arguments& arguments, bool full_rewrite) {
  const state_file::StateFile::Options options{clean_path(arguments, "x.state"), "bench", "0", 1LL << 40};
  state_file::StateFile file(options);
  const Strategy strategy{"state file",
                          [&](history::History& history, TimeMs at) {
                            if (full_rewrite) fs::remove(options.path);  // A missing file forces a full rewrite.
                            exit_on_error(testing::save_state(file, history, at));
                          },
                          [&](history::History& history) {
                            state_file::StateFile reader(options);
                            if (!state_file::restore(reader, history)) std::exit(1);
                          }};
  return measure(strategy, arguments);
}

Arguments read(int argc, char** argv) {
  Arguments read;
  read.folder = fs::path(argv[1]) / "state_bench";
  for (int i = 2; i + 1 < argc; i += 2) {
    const std::string_view name = argv[i];
    const auto value = std::strtoull(argv[i + 1], nullptr, 10);
    if (name == "--cursors") read.cursors = value;
    if (name == "--polls") read.polls = value;
    if (name == "--spread") read.spread = value != 0;
  }
  return read;
}

void print(const char* name, const Measured& a, const Measured& base) {
  std::printf("%-20s", name);
  for (const auto& spent : {a.first, a.poll, a.restore}) std::printf(" %6.2f s (%5.2f)", spent.wall, spent.cpu);
  std::printf(" %6.0f MB %7.2f GB/h   %5.2fx %5.2fx %5.2fx\n", a.file_mb, a.hour_gb, a.poll.wall / base.poll.wall,
              a.file_mb / base.file_mb, a.hour_gb / base.hour_gb);
}

}  // namespace

int main(int argc, char** argv) {
  if (argc < 2) return 2;
  const auto arguments = read(argc, argv);
  std::printf("%zu cursors, %zu polls, changes %s\n", arguments.cursors, arguments.polls,
              arguments.spread ? "in 50% of the topics" : "in 10% of the topics");
  std::printf("%-20s %16s %16s %16s %9s %12s   %s\n", "", "first (CPU)", "per poll (CPU)", "restore (CPU)", "on disk",
              "written", "poll, disk, written relative to incremental");
  const auto incremental = measure_state_file(arguments, false);
  print("incremental", incremental, incremental);
  print("full rewrite", measure_state_file(arguments, true), incremental);
  fs::remove_all(arguments.folder);
  return 0;
}
