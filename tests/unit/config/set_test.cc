#include "config/load.h"
#include "support/catch.h"

namespace set_test {

using namespace tidemark;
using namespace tidemark::config;

namespace {

std::string error_text(std::string_view assignment) {
  Settings settings;
  settings.clusters.emplace_back().url = "http://broker:8080";
  const auto set = apply_set(settings, assignment);
  CHECK(settings.clusters.size() == 1);
  CHECK(settings.clusters[0].url == "http://broker:8080");
  return set ? "nothing" : set.error().text();
}

}  // namespace

TEST_CASE("--set changes one value") {
  Settings settings;
  REQUIRE(apply_set(settings, "detect.abandoned_after=5s").has_value());
  REQUIRE(apply_set(settings, "clusters.0.url=http://a:8080").has_value());
  REQUIRE(apply_set(settings, "clusters.1.url=https://b:8443").has_value());
  REQUIRE(apply_set(settings, "clusters.0.name=a").has_value());
  REQUIRE(apply_set(settings, "clusters.1.name=b").has_value());
  REQUIRE(apply_set(settings, "clusters.1.tls.verify=false").has_value());
  REQUIRE(apply_set(settings, "clusters.1.bookies.urls.0=http://bookie:8000").has_value());
  REQUIRE(apply_set(settings, "origins.0.pattern=^a=b$").has_value());
  REQUIRE(apply_set(settings, "origins.0.origin=named").has_value());
  CHECK(settings.detect.abandoned_after == Duration{5000});
  REQUIRE(settings.clusters.size() == 2);
  CHECK(settings.clusters[0].tls.verify);
  CHECK_FALSE(settings.clusters[1].tls.verify);
  CHECK(settings.clusters[1].bookies.urls == std::vector<std::string>{"http://bookie:8000"});
  CHECK(settings.origins.at(0).pattern == "^a=b$");
  CHECK(validate(settings).has_value());
}

TEST_CASE("an empty value clears an optional string") {
  Settings settings;
  REQUIRE(apply_set(settings, "clusters.0.auth.token_file=/run/token").has_value());
  REQUIRE(apply_set(settings, "clusters.0.auth.token_file=").has_value());
  CHECK(settings.clusters[0].auth.token_file.empty());
  CHECK(apply_set(settings, "clusters.0.url=").has_error());
}

TEST_CASE("--set rejects invalid keys and values") {
  CHECK(error_text("detect.abandoned_aftr=8d") ==
        "--set: unknown key 'detect.abandoned_aftr'; did you mean 'abandoned_after'?");
  CHECK(error_text("poll.interval=soon") ==
        "--set: poll.interval: 'soon' is not a valid duration; use a number and a unit, e.g. 90s, 30m, 6h or 8d");
  CHECK(error_text("clusters.url=http://a") == "--set: clusters is a list; add an index, e.g. clusters.0");
  CHECK(error_text("clusters.2.url=http://a") ==
        "--set: clusters.2.url: list indexes must start at 0 and have no gaps");
  CHECK(error_text("clusters.1.url=a") ==
        "--set: clusters.1.url: 'a' must start with http:// or https://, e.g. http://HOST:8080");
  CHECK(error_text("clusters.99999999999.url=http://a") == "--set: clusters is a list; add an index, e.g. clusters.0");
  CHECK(error_text("poll=1m") == "--set: poll is not a single value; set one of its keys, e.g. poll.interval=...");
  CHECK(error_text("clusters=a") == "--set: clusters is not a single value; set one of its keys, e.g. clusters.0=...");
  CHECK(error_text("listen.port=1") == "--set: listen has no nested keys");
  CHECK(error_text("clusters.[].url=a") == "--set: clusters is a list; add an index, e.g. clusters.0");
  CHECK(error_text("=1").find("--set: unknown key ''; valid keys: ") == 0);
  CHECK(error_text("poll..interval=1m").find("--set: unknown key 'poll.'; valid keys: ") == 0);
}

TEST_CASE("--set errors never contain secrets") {
  CHECK(error_text("clusters.0.auth.token=eyJsecret") ==
        "--set: unknown key 'clusters.0.auth.token'; store the secret in a file and set "
        "'auth.token_file' to its path");
  CHECK(error_text("clusters.0.auth.token_file:eyJsecret") ==
        "--set: missing '=' after 'clusters.0.auth.token_file'; use KEY=VALUE, e.g. poll.interval=30s");
  CHECK(error_text("clusters.0.auth.token_file=eyJsecret").find("eyJ") == std::string::npos);
  CHECK(error_text("clusters.0.auth.eyJsecret=1").find("eyJ") == std::string::npos);
}

}  // namespace set_test
