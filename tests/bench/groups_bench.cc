// Measures the CPU time for grouping the leftovers of one topic. The baseline is classifying each name alone, which a
// poll does for every subscription without a consumer.
//
// Usage: groups_bench [LEFTOVERS]

#include <cstdio>
#include <cstdlib>
#include <ctime>
#include <functional>
#include <random>
#include <set>
#include <string>
#include <vector>

#include "detector/naming/learned_groups.h"
#include "detector/naming/origin.h"

namespace {

using namespace tidemark;

constexpr TimeMs kRestartMs = 300'000;

std::string random_text(std::string_view alphabet, std::size_t length) {
  static std::mt19937 random(1);
  std::string text;
  while (text.size() < length) text += alphabet[random() % alphabet.size()];
  return text;
}

double cpu_seconds(const std::function<void()>& work) {
  const std::clock_t start = std::clock();
  work();
  return static_cast<double>(std::clock() - start) / CLOCKS_PER_SEC;
}

// Returns false unless the names form `clients` groups.
bool measure(const char* shape, std::size_t count, std::size_t clients,
             const std::function<std::string(std::size_t client)>& make_name) {
  std::vector<std::string> names;
  for (std::size_t i = 0; i < count; ++i) names.push_back(make_name(i % clients));
  const double baseline = cpu_seconds([&] {
    for (const std::string& name : names) detector::OriginPatterns().infer_origin(name);
  });

  std::vector<history::LearnedGroup> known;
  std::set<std::string> groups;
  const auto poll = [&] {
    std::vector<detector::ComparedSubscription> subscriptions;
    for (std::size_t i = 0; i < count; ++i) {
      const TimeMs created_ms = static_cast<TimeMs>(i / clients) * kRestartMs;
      subscriptions.push_back({names[i], {}, created_ms, created_ms + kRestartMs - 1000, /*is_leftover=*/true});
    }
    detector::learn_groups(subscriptions, known, subscriptions.back().used_until_ms, std::chrono::days{21});
    for (const detector::ComparedSubscription& subscription : subscriptions) groups.insert(subscription.learned_group);
  };
  const double first = cpu_seconds(poll);
  const double later = cpu_seconds(poll);
  std::printf(
      "%-14s %zu leftovers, %3zu groups: %.3f s at first, %.3f s in later polls, %.1f and %.1f times the baseline\n",
      shape, count, groups.size(), first, later, first / baseline, later / baseline);
  return groups.size() == clients && !groups.contains("");
}

}  // namespace

int main(int argc, char** argv) {
  constexpr std::string_view kLetters = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz";
  constexpr std::string_view kUrlSafe = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_";
  const std::size_t count = argc > 1 ? std::strtoull(argv[1], nullptr, 10) : 50'000;
  bool is_right = measure("one word", count, 1, [&](std::size_t) { return "sub_" + random_text(kLetters, 8); });
  is_right &= measure("nanoid", count, 1, [&](std::size_t) { return "web-session-" + random_text(kUrlSafe, 21); });
  is_right &= measure("no separator", count, 1, [&](std::size_t) { return "gateway" + random_text(kLetters, 8); });
  is_right &= measure("100 clients", count, 100, [&](std::size_t client) {
    return "shop-service" + std::to_string(client) + "-" + random_text(kLetters, 8);
  });
  return is_right ? 0 : 1;
}
