#include "config/suggest.h"

#include "support/catch.h"

namespace suggest_test {

using namespace tidemark::config;

TEST_CASE("suggest_similar_word() suggests a known word only for a likely typo or prefix") {
  const std::vector<std::string> words{"interval", "topology_interval", "url", "tls"};
  CHECK(suggest_similar_word("intervall", words) == "interval");
  CHECK(suggest_similar_word("intevral", words) == "interval");
  CHECK(suggest_similar_word("Interval", words) == "interval");
  CHECK(suggest_similar_word("topology-interval", words) == "topology_interval");
  CHECK(suggest_similar_word("ulr", words) == "url");
  CHECK(suggest_similar_word("topo", words) == "topology_interval");
  CHECK_FALSE(suggest_similar_word("to", words).has_value());
  CHECK_FALSE(suggest_similar_word("xyz", words).has_value());
  CHECK_FALSE(suggest_similar_word("", words).has_value());
  CHECK_FALSE(suggest_similar_word("period", words).has_value());
  CHECK_FALSE(suggest_similar_word(std::string(100000, 'a'), words).has_value());
}

TEST_CASE("quoted text stays on one short line") {
  CHECK(in_quotes("soon") == "'soon'");
  CHECK(in_quotes("a\nb\x1b[31m") == "'a b [31m'");
  CHECK(in_quotes(std::string(100, 'x')) == "'" + std::string(60, 'x') + "...'");
}

}  // namespace suggest_test
