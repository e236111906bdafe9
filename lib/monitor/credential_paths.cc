#include "monitor/credential_paths.h"

#include <array>
#include <boost/algorithm/string/replace.hpp>
#include <filesystem>
#include <ranges>
#include <string>
#include <string_view>
#include <system_error>
#include <vector>

#include "advice/command.h"
#include "base/syntax.h"
#include "base/text/escape.h"
#include "config/settings.h"

namespace tidemark::monitor {
namespace {

// Returns the members of `settings` that name a credential file. A CA's certificate is no credential.
std::vector<std::string*> credential_path_members(config::Settings& settings) {
  std::vector<std::string*> members;
  const auto add = [&](config::Auth& auth, config::Tls& tls) {
    members.insert(members.end(), {&auth.token_file, &auth.basic.password_file, &auth.oauth2.key_file,
                                   &auth.oauth2.tls_client.cert_file, &auth.oauth2.tls_client.key_file, &tls.cert_file,
                                   &tls.key_file});
    if (auth.inline_secrets.source != config::kTokenVariable) members.push_back(&auth.inline_secrets.source);
  };
  for (config::Cluster& cluster : settings.clusters) add(cluster.auth, cluster.tls);
  add(settings.restore.auth, settings.restore.tls);
  for (config::HttpHeader& header : std::views::values(settings.restore.http_headers)) {
    for (std::string& file : header.files) members.push_back(&file);
  }
  std::erase_if(members, [](const std::string* path) { return path->empty(); });
  return members;
}

// Returns the value of the argument, with a placeholder instead of a credential's path.
std::string value_without_credential_path(const advice::GivenArgument& argument) {
  struct Placeholder {
    std::string_view option;
    std::string_view text;
  };
  constexpr std::array<Placeholder, 4> kPlaceholders{{{.option = "--token-file", .text = "TOKEN_FILE"},
                                                      {.option = "--client-conf", .text = "CLIENT_CONF"},
                                                      {.option = "--oauth2-key-file", .text = "KEY_FILE"},
                                                      {.option = "--web.config.file", .text = "WEB_CONFIG_FILE"}}};
  for (const Placeholder& placeholder : kPlaceholders) {
    if (argument.name == placeholder.option) return std::string(placeholder.text);
  }
  static const Syntax credential_key(R"(.*\.(?:(?:token|password|key|cert|config)_file|files(?:\W.*)?))");
  const std::string key = argument.value.substr(0, argument.value.find('='));
  return argument.name == "--set" && credential_key.matches(key) ? key + "=FILE" : argument.value;
}

}  // namespace

void make_credential_paths_absolute(config::Settings& settings) {
  for (std::string* path : credential_path_members(settings)) {
    std::error_code error;
    const std::filesystem::path absolute = std::filesystem::absolute(*path, error);
    if (!error) *path = absolute;
  }
}

void CredentialPaths::add(config::Settings settings) {
  for (const std::string* path : credential_path_members(settings))
    paths_.insert({*path, formats::escape_for_log(*path)});
}

std::string CredentialPaths::hide_in(std::string message) const {
  for (const std::string& path : paths_) boost::replace_all(message, path, "CREDENTIAL_FILE");
  return message;
}

advice::Invocation without_credential_paths(advice::Invocation invocation) {
  for (std::vector<advice::GivenArgument>& arguments : std::views::values(invocation.by_command)) {
    for (advice::GivenArgument& argument : arguments) argument.value = value_without_credential_path(argument);
  }
  return invocation;
}

}  // namespace tidemark::monitor
