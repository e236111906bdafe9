#include "model/keep_command.h"

#include <algorithm>
#include <cstddef>
#include <map>
#include <random>
#include <string>
#include <utility>
#include <vector>

#include "base/text/utf8.h"
#include "model/keeps.h"
#include "support/catch.h"

namespace keep_command_test {
namespace {

namespace model = tidemark::model;
using Strings = std::vector<std::string>;
using TopicsAndNames = std::vector<std::pair<std::string, std::string>>;

Strings keys_for(const TopicsAndNames& all) {
  std::vector<model::SubscriptionInNamespace> subscriptions;
  for (const auto& [topic, name] : all) subscriptions.push_back({.topic = topic, .name = name});
  return model::keep_keys_covering(subscriptions);
}

// Returns eleven subscriptions, with each `#` replaced by another letter.
TopicsAndNames eleven(const std::string& topic, const std::string& name) {
  TopicsAndNames all;
  for (const char letter : std::string("abcdefghijk")) {
    auto& [own_topic, own_name] = all.emplace_back(topic, name);
    std::ranges::replace(own_topic, '#', letter);
    std::ranges::replace(own_name, '#', letter);
  }
  return all;
}

}  // namespace

TEST_CASE("the keep command has one quoted option for each key") {
  CHECK(model::keep_command_parts("acme/shop", Strings{"tidemark.keep:a:b", "tidemark.keep:a:it's$(x)"}) ==
        Strings{"pulsar-admin namespaces set-properties acme/shop", "-p 'tidemark.keep:a:b=REASON'",
                R"(-p 'tidemark.keep:a:it'\''s$(x)=REASON')"});
}

TEST_CASE("a few subscriptions get one exact keep each") {
  CHECK(keys_for({{"orders-partition-0", "audit"}, {"orders-partition-1", "audit"}, {"clicks", "a *"}}) ==
        Strings{"tidemark.keep:clicks:a??", "tidemark.keep:orders:audit"});
}

TEST_CASE("many subscriptions share a keep that is open only where they differ") {
  CHECK(keys_for(eleven("orders", "web-#-eu")) == Strings{"tidemark.keep:orders:web-*-eu"});
  CHECK(keys_for(eleven("temp-#", "reply")) == Strings{"tidemark.keep:temp-*:reply"});
  CHECK(keys_for(eleven("#", "#")) == Strings{"tidemark.keep:*:*"});
}

TEST_CASE("the keys for any subscriptions are valid keeps that cover all of them") {
  const Strings pieces{"a",      "b",      "\u00e9",
                       "\u00e8", "\u00a9", "*",
                       "?",      " ",      "=",
                       ",",      ":",      "//",
                       "\n",     "\xff",   "-partition-1",
                       "+",      "'",      std::string(900, 'x')};
  const unsigned seed = GENERATE(range(0U, 200U));
  std::mt19937 random(seed);
  const auto text = [&](std::size_t max_pieces) {
    std::string joined;
    for (std::size_t left = random() % (max_pieces + 1); left > 0; --left) joined += pieces[random() % pieces.size()];
    return joined;
  };
  const std::string start = text(2);
  const std::string end = text(2);
  const auto name = [&] { return std::string("t").append(start).append(text(2)).append(end); };
  TopicsAndNames all(1 + (random() % 20));
  for (auto& one : all) one = {name(), name()};

  std::map<std::string, std::string> properties;
  for (const std::string& key : keys_for(all)) {
    CHECK(tidemark::formats::is_utf8(key));
    CHECK(key.find_first_of(" =,\n") == std::string::npos);
    properties[key] = "why";
  }
  const model::Keeps keeps(properties);
  CHECK(keeps.damage().empty());
  for (const auto& [topic, subscription] : all) CHECK_FALSE(keeps.covering("acme/shop", topic, subscription).empty());
}

}  // namespace keep_command_test
