#include "monitor/credential_paths.h"

#include <string>

#include "advice/command.h"
#include "config/settings.h"
#include "support/catch.h"

namespace credential_paths_test {

TEST_CASE("errors lose the paths of all credentials, also of an earlier configuration") {
  tidemark::config::Settings settings;
  tidemark::config::Cluster& cluster = settings.clusters.emplace_back();
  cluster.auth.token_file = "token";
  cluster.auth.inline_secrets.source = tidemark::config::kTokenVariable;
  cluster.tls = {.ca_file = "/tls/ca.crt", .cert_file = "/tls/client", .key_file = "/tls/client.key"};
  settings.restore.http_headers["X-Key"].files = {"/header"};
  tidemark::monitor::make_credential_paths_absolute(settings);
  tidemark::monitor::CredentialPaths paths;
  paths.add(settings);
  paths.add({});
  CHECK(paths.hide_in("the token in " + cluster.auth.token_file) == "the token in CREDENTIAL_FILE");
  CHECK(paths.hide_in("/tls/client.key, /header") == "CREDENTIAL_FILE, CREDENTIAL_FILE");
  CHECK(paths.hide_in("/tls/ca.crt, PULSAR_TOKEN") == "/tls/ca.crt, PULSAR_TOKEN");
}

TEST_CASE("a suggested command keeps its options, with a placeholder for each credential") {
  tidemark::advice::Invocation invocation;
  invocation.by_command["scan"] = {{.name = "--oauth2-key-file", .value = "/key"},
                                   {.name = "--ca-file", .value = "/ca.crt"},
                                   {.name = "--set", .value = "restore.auth.basic.password_file=/a=b"},
                                   {.name = "--set", .value = "restore.http_headers.X-Key.files.0=/header"},
                                   {.name = "--set", .value = "poll.interval=1m"}};
  CHECK(tidemark::monitor::without_credential_paths(invocation).scan().text() ==
        "tidemark scan --oauth2-key-file KEY_FILE --ca-file /ca.crt --set restore.auth.basic.password_file=FILE "
        "--set restore.http_headers.X-Key.files.0=FILE --set poll.interval=1m");
}

}  // namespace credential_paths_test
