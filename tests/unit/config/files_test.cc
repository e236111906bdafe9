// Checks the files in config/, and the invalid files that tests/data/invalid_settings.yml lists.
#include <yaml-cpp/yaml.h>

#include <filesystem>
#include <fstream>
#include <sstream>

#include "config/keys.h"
#include "config/load.h"
#include "support/catch.h"
#include "unit/config/strict.h"

namespace files_test {

using namespace tidemark;
namespace fs = std::filesystem;

namespace {

std::string read(const fs::path& path) {
  std::ifstream in(path, std::ios::binary);
  std::ostringstream out;
  out << in.rdbuf();
  return out.str();
}

config::Settings load_config(const char* name) {
  auto loaded = testing::load_file(std::string(TIDEMARK_SOURCE_DIR "/config/") + name);
  if (!loaded) FAIL(loaded.error().text());
  return *loaded;
}

}  // namespace

TEST_CASE("invalid files produce the expected error messages, which contain no secrets") {
  const YAML::Node table = YAML::LoadFile(TIDEMARK_TEST_DATA "/invalid_settings.yml");
  REQUIRE(table.size() > 50);
  for (const auto& row : table) {
    INFO(row.first.as<std::string>());
    const std::string error = testing::error_text(row.second["file"].as<std::string>(), "tidemark.yml");
    CHECK(error == row.second["error"].as<std::string>());
    for (const char* secret : {"eyJ", "c2VjcmV0", "hunter2"}) CHECK(error.find(secret) == std::string::npos);
  }
}

TEST_CASE("config/minimal.yml is valid and uses the defaults") {
  const auto minimal = load_config("minimal.yml");
  CHECK(config::validate(minimal).has_value());
  REQUIRE(minimal.clusters.size() == 1);
  CHECK(minimal.clusters[0].url == "http://localhost:8080");
  for (const auto& key : config::keys()) {
    if (key.path != "clusters[].url") CHECK(key.get(minimal, {}) == key.get({}, {}));
  }
}

TEST_CASE("config/example.yml names every key and keeps the defaults") {
  const auto example = load_config("example.yml");
  const auto text = read(TIDEMARK_SOURCE_DIR "/config/example.yml");
  CHECK(config::validate(example).has_value());
  for (const auto& key : config::keys()) {
    INFO(key.path);
    auto name = key.path.substr(key.path.rfind('.') + 1);
    if (name.size() > 2 && name.substr(name.size() - 2) == "[]") name.resize(name.size() - 2);
    CHECK(text.find(name + ":") != std::string::npos);
    if (!key.get({}, {}).empty()) CHECK(key.get(example, {}) == key.get({}, {}));
  }
}

}  // namespace files_test
