#include "config/selector_index.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <random>
#include <string>
#include <vector>

#include "support/catch.h"

namespace selector_index_test {

using tidemark::NamePattern;
using tidemark::config::Selector;
using tidemark::config::SelectorIndex;

namespace {

NamePattern pattern(const std::string& text) { return NamePattern::compile(text).value(); }

SelectorIndex index_of(const std::vector<Selector>& selectors) {
  std::vector<const Selector*> pointers;
  pointers.reserve(selectors.size());
  for (const Selector& selector : selectors) pointers.push_back(&selector);
  return SelectorIndex(pointers);
}

}  // namespace

TEST_CASE("the index finds every selector that matches, in order") {
  constexpr std::array kNamespaces{"", "", "acme/shop", "acme/.*", "acme/shop/eu", "^beta/web$"};
  constexpr std::array kTopics{"", "", "acme/shop/orders", "persistent://.*/orders", ".*-partition-1", "a|.*/clicks"};
  constexpr std::array kSubscriptions{"", "", "audit", "(?i)AUD.*", ".*", "a.b"};
  std::mt19937 random(GENERATE(1U, 2U, 3U));
  const auto pick = [&](const auto& texts) { return pattern(texts.at(random() % texts.size())); };
  std::vector<Selector> selectors(200);
  for (Selector& selector : selectors)
    selector = {.ns = pick(kNamespaces), .topic = pick(kTopics), .subscription = pick(kSubscriptions)};
  const SelectorIndex index = index_of(selectors);

  const std::string topic = GENERATE("persistent://acme/shop/orders", "persistent://acme/shop/orders-partition-1",
                                     "persistent://acme/shop/eu/orders", "topic://beta/web/clicks");
  const std::string subscription = GENERATE("", "audit", "a\nb", "other");
  std::vector<std::size_t> matching;
  for (std::size_t i = 0; i < selectors.size(); ++i) {
    if (selectors[i].matches(topic, subscription)) matching.push_back(i);
  }
  const std::vector<std::size_t> candidates = index.candidates(topic, subscription);
  CHECK_FALSE(matching.empty());
  CHECK(std::ranges::is_sorted(candidates));
  CHECK(std::ranges::includes(candidates, matching));
}

TEST_CASE("the index rules out the selectors of other topics") {
  std::vector<Selector> selectors(2000);
  for (std::size_t i = 0; i < selectors.size(); ++i) selectors[i].topic = pattern(fmt::format("acme/shop/t{}-.*", i));
  CHECK(index_of(selectors).candidates("persistent://acme/shop/t7-eu", "audit") == std::vector<std::size_t>{7});
  CHECK(index_of({}).candidates("persistent://acme/shop/t7-eu", "audit").empty());
}

}  // namespace selector_index_test
