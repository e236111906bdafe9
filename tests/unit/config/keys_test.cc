#include "config/keys.h"

#include <fmt/format.h>

#include <set>

#include "config/load.h"
#include "support/catch.h"
#include "support/generated_file.h"

namespace keys_test {

using namespace tidemark;
using namespace tidemark::config;

namespace {

// Returns the table row for `key` in the configuration reference.
std::string reference_row(const Key& key) {
  const bool is_entry = key.path.back() == ']';
  Settings settings;
  std::string cell = !is_entry && !key.set(settings, {}, "") ? "required" : "none";
  if (!key.get({}, {}).empty()) cell = "`" + key.get({}, {}) + "`";
  return fmt::format("| `{}` | {} | {} | {} |", key.path, cell, key.kind, key.help);
}

std::string section_of(const Key& key) { return key.path.substr(0, key.path.find_first_of(".[")); }

// Returns the table with which the configuration reference begins.
std::string common_keys_table() {
  std::string table = "| Key | Description |\n|---|---|\n";
  for (const char* path : {"clusters[].url", "clusters[].name", "clusters[].auth.token_file", "clusters[].tls.ca_file",
                           "state.path", "detect.abandoned_after"}) {
    const Key* key = find_key(path);
    REQUIRE(key != nullptr);
    table += fmt::format("| [`{}`](#{}) | {} |\n", key->path, section_of(*key), key->help);
  }
  return table + "| [`owners`](#owners) | Which team to contact about a subscription. |\n" +
         "| [`silences`](#silences) | Subscriptions that no cleanup may remove. |\n";
}

// Returns a valid value for `key` that differs from its default.
std::string other_value(const Key& key) {
  for (const auto* text : {"17s", "3d", "17MiB", "170MiB", "17", "0.5", "true", "false", "gzip", "debug", "json",
                           "batch_job", "http://x:1", "[::1]:1", "/x", "2026-12-31"}) {
    Settings settings;
    if (text != key.get({}, {}) && key.set(settings, {}, text)) return text;
  }
  return {};
}

}  // namespace

TEST_CASE("every key can be set, is read back and changes nothing else") {
  for (const auto& key : keys()) {
    INFO(key.path);
    const auto value = other_value(key);
    Settings changed;
    REQUIRE(key.set(changed, {}, value).has_value());
    CHECK(key.get(changed, {}) == value);
    for (const auto& other : keys()) {
      if (other.path != key.path) CHECK(other.get(changed, {}) == other.get({}, {}));
    }
  }
}

TEST_CASE("a reload is refused for every key except thresholds, owners, silences, namespace lists and credentials") {
  Settings running;
  running.clusters.resize(1);
  CHECK(check_reloadable(running, running).has_value());
  std::set<std::string> reloadable;
  for (const auto& key : keys()) {
    INFO(key.path);
    Settings changed = running;
    REQUIRE(key.set(changed, {}, other_value(key)).has_value());
    const Result<void> checked = check_reloadable(running, changed);
    CHECK(check_reloadable(changed, running).has_value() == checked.has_value());
    if (checked) {
      reloadable.insert(key.path);
    } else if (!key.path.starts_with("origins[]")) {  // A new list entry is named by its first key.
      CHECK(checked.error().text().starts_with(display_path(key.path, {}) + " has changed, which needs a restart"));
    }
  }
  for (const auto* path : {"detect.abandoned_after", "detect.overrides[].topic", "owners[].owner", "silences[].until",
                           "clusters[].namespaces.exclude[]", "clusters[].auth.token_file", "clusters[].tls.cert_file",
                           "clusters[].tls.ca_file", "restore.auth.token_file"})
    CHECK(reloadable.contains(path));
  for (const auto* path : {"listen", "clusters[].url", "clusters[].bookies.urls[]", "clusters[].tls.verify",
                           "poll.interval", "origins[].origin", "memory.max_bytes", "restore.prometheus_url"})
    CHECK_FALSE(reloadable.contains(path));
}

TEST_CASE("every default is within its own range and can be written in a file") {
  for (const auto& key : keys()) {
    INFO(key.path);
    Settings settings;
    if (!key.get({}, {}).empty()) CHECK(key.set(settings, {}, key.get({}, {})).has_value());
  }
}

TEST_CASE("configuration keys are unique, and no key has nested keys") {
  std::set<std::string> seen;
  for (const auto& key : keys()) {
    CHECK(seen.insert(key.path).second);
    CHECK(child_key_names(key.path).empty());
  }
  CHECK(child_key_names("origins[]") == std::vector<std::string>{"pattern", "origin", "group"});
  CHECK(child_key_names("clusters") == std::vector<std::string>{"[]"});
  CHECK(child_key_names("clusters[].auth") == std::vector<std::string>{"token_file", "basic", "oauth2"});
  CHECK(child_key_names("poll.inter").empty());
}

TEST_CASE("docs/reference/configuration.md matches the key table") {
  std::string page = R"(# Configuration reference

<!-- Generated from lib/config/keys.cc. Update with: tests/run.sh update -->

See the [configuration guide](../configuration.md) for common setups.

## Common keys

Most installations need only these keys. The sections below list every key with its default.

)" + common_keys_table() +
                     R"(
## Syntax

- `[]` marks a list. With `--set`, use an index instead: `--set clusters.0.name=prod`.
- Durations need a unit: `500ms`, `90s`, `30m`, `6h`, `8d`, `2w`, or a combination such as `1d12h`.
- Sizes are in bytes, or have a unit: `500MB`, `57.8 GB`, `8MiB`. `kB` to `PB` are powers of 1000. `KiB` to `PiB` are powers of 1024, and so are `K` to `P`.
- Booleans are `true` or `false`. YAML's other spellings, such as `True`, `yes` and `off`, also work.
- The file can be UTF-8, UTF-16 or UTF-32. YAML merge keys (`<<`) are not supported.
)";
  for (const auto& section : child_key_names("")) {
    page += fmt::format("\n## {}\n\n| Key | Default | Type | Description |\n|---|---|---|---|\n", section);
    for (const auto& key : keys()) {
      if (section_of(key) == section) page += reference_row(key) + "\n";
    }
  }
  testing::check_generated_file("docs/reference/configuration.md", page);
}

}  // namespace keys_test
