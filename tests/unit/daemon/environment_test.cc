#include "daemon/cli/environment.h"

#include "support/catch.h"

namespace environment_test {

using tidemark::daemon::ConfigArguments;
using tidemark::daemon::Environment;

TEST_CASE("the environment supplies the URL and the configuration that the arguments omit") {
  const ConfigArguments filled = with_environment(ConfigArguments{}, Environment{"http://a:8080", "a.yml"});
  CHECK((filled.url == "http://a:8080" && filled.has_url_from_environment));
  CHECK((filled.config == "a.yml" && filled.has_config_from_environment));
}

TEST_CASE("an argument that chooses the cluster wins over the environment's URL") {
  ConfigArguments given;
  SECTION("a URL") { given.url = "http://b:8080"; }
  SECTION("--cluster") { given.cluster = "b"; }
  SECTION("--client-conf") { given.credentials.client_conf = "client.conf"; }
  SECTION("--set") { given.sets = {"clusters.0.url=http://b:8080"}; }
  SECTION("a --config that cannot be read in advance") { given.config = "/dev/null"; }
  const ConfigArguments filled = with_environment(given, Environment{"http://a:8080", "a.yml"});
  CHECK((filled.url == given.url && !filled.has_url_from_environment));
  CHECK(filled.config == (given.config.empty() ? "a.yml" : given.config));
}

}  // namespace environment_test
