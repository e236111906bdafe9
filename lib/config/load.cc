// Reads the YAML configuration and rejects unknown keys, duplicate keys and null values, which yaml-cpp accepts.
#include "config/load.h"

#include <fmt/format.h>
#include <yaml-cpp/depthguard.h>
#include <yaml-cpp/eventhandler.h>
#include <yaml-cpp/yaml.h>

#include <algorithm>
#include <filesystem>
#include <map>
#include <memory>
#include <sstream>
#include <system_error>
#include <utility>
#include <vector>

#include "base/small_file.h"
#include "base/text.h"
#include "base/text/yaml_limits.h"
#include "base/text/yaml_merge_key.h"
#include "config/keys.h"
#include "config/string_checks.h"

namespace tidemark::config {
namespace {

constexpr std::size_t kMaxFileBytes = 1 << 20;

// Identifies a configuration key or section by its path, such as "clusters[].url", and the list index for each "[]".
struct Location {
  std::string path;
  Index index{};
  std::size_t depth = 0;

  std::string text() const { return path.empty() ? "the file" : display_path(path, index); }
  Location member(const std::string& name) const { return {path.empty() ? name : path + "." + name, index, depth}; }
  Location header(const std::string& name) const {
    auto inner = member(std::string(kAnyHeader));
    inner.index.header = name;
    return inner;
  }
  Location entry(std::size_t number) const {
    Location inner{path + "[]", index, depth + 1};
    inner.index.entries.at(depth) = number;
    return inner;
  }
};

const char* describe_node_type(const YAML::Node& node) {
  if (node.IsMap()) return "a mapping";
  if (node.IsSequence()) return "a list";
  return node.IsScalar() ? "a single value" : "an empty value";
}

// Fills Settings from a YAML tree. Continues after an error so that all errors are reported together.
class YamlSettingsReader {
 public:
  YamlSettingsReader(const std::string& name, ValidationErrors& errors) : config_file_name_(name), errors_(errors) {}

  Result<Settings> read_document(const YAML::Node& top) {
    if (!top.IsMap()) return error(top.Mark(), expected_mapping_message(top, Location{}));
    read_yaml_mapping(top, Location{});
    return std::move(settings_);
  }

  Error error(const YAML::Mark& mark, const std::string& text) const {
    if (mark.is_null()) return {Errc::kConfig, fmt::format("{}: {}", config_file_name_, text)};
    return {Errc::kConfig, fmt::format("{}:{}:{}: {}", config_file_name_, mark.line + 1, mark.column + 1, text)};
  }

 private:
  // Records an error at `mark`. If `key` is not empty, later errors that depend on that key are suppressed.
  void add_error(const YAML::Mark& mark, const std::string& key, const std::string& text) {
    ++error_count_;
    errors_.add(error(mark, text), key);
  }

  // Reads a YAML node into the settings. Errors about a null value are reported at `mark`, the position of its key.
  void read(const YAML::Node& node, const Location& location, const YAML::Mark& mark) {
    if (const auto* key = find_key(location.path); key != nullptr) return read_value(node, location, *key, mark);
    if (node.IsNull()) return;  // An empty section keeps its defaults.
    if (child_key_names(location.path).front() == "[]") return read_list(node, location);
    read_yaml_mapping(node, location);
  }

  void read_value(const YAML::Node& node, const Location& location, const Key& key, const YAML::Mark& mark) {
    ++values_read_;
    if (node.IsNull())
      return add_error(mark, location.text(), location.text() + " has no value; set one or remove the key");
    if (!node.IsScalar()) {
      return add_error(
          node.Mark(), location.text(),
          fmt::format("{} must be a single value ({}), not {}", location.text(), key.kind, describe_node_type(node)));
    }
    if (auto valid = key.set(settings_, location.index, resolve_if_file_path(key, node.Scalar())); !valid) {
      add_error(node.Mark(), location.text(), valid.error().at(location.text()).text());
    }
  }

  // If `key` holds a file path, resolves `value` against the configuration file's directory, as Prometheus does.
  // tidemark-cleanup then finds the same file from any working directory. Returns `value` unchanged if the
  // configuration comes from a pipe, or if the path is invalid, so that validation reports it.
  std::string resolve_if_file_path(const Key& key, const std::string& value) const {
    const bool is_path =
        (key.path.ends_with("_file") || key.path.ends_with(".files[]")) && !value.empty() && check_file_path(value);
    if (std::error_code ignored; !is_path || !std::filesystem::is_regular_file(config_file_name_, ignored))
      return value;
    return std::filesystem::path(config_file_name_).parent_path() / value;
  }

  void read_list(const YAML::Node& node, const Location& location) {
    if (!node.IsSequence()) {
      return add_error(node.Mark(), location.text(),
                       fmt::format("{} must be a list (start each entry with '- '), not {}", location.text(),
                                   describe_node_type(node)));
    }
    std::size_t number = 0;
    for (const auto& entry : node) {
      if (error_count_ >= ValidationErrors::kMaxCounted) return;
      const auto inner = location.entry(number++);
      const auto values = values_read_;
      const auto error_count = error_count_;
      read(entry, inner, entry.Mark());
      if (values_read_ > values) continue;
      if (error_count_ == error_count) {
        add_error(entry.Mark(), inner.text(), inner.text() + " is empty; complete or remove the entry");
      }
      return;  // This YAML list entry stored no value. Stop, because later entries would leave a gap in the list.
    }
  }

  static std::string expected_mapping_message(const YAML::Node& node, const Location& location) {
    return fmt::format("{} must be a mapping of keys (such as '{}: ...'), not {}", location.text(),
                       child_key_names(location.path).front(), describe_node_type(node));
  }

  void read_yaml_mapping(const YAML::Node& node, const Location& location) {
    if (!node.IsMap()) return add_error(node.Mark(), location.text(), expected_mapping_message(node, location));
    const auto names = child_key_names(location.path);
    std::map<std::string, int> lines;  // Line number of each key, for reporting duplicates.
    for (const auto& member : node) read_member(member.first, member.second, location, names, lines);
  }

  void read_member(const YAML::Node& key, const YAML::Node& value, const Location& location,
                   const std::vector<std::string>& names, std::map<std::string, int>& lines) {
    if (!key.IsScalar())
      return add_error(key.Mark(), display_path(location.path, location.index),
                       "a key must be a string, not " + std::string(describe_node_type(key)));
    const auto& name = key.Scalar();
    if (name == formats::kYamlMergeKey)
      return add_error(key.Mark(), display_path(location.path, location.index), formats::kYamlMergeKeyError);
    const bool is_header = names.front() == kAnyHeader;
    if (const auto valid = is_header ? check_header_name(name) : Result<void>{}; !valid)
      return add_error(key.Mark(), location.text(), valid.error().at(location.text()).text());
    const bool known = is_header || (name != "[]" && std::find(names.begin(), names.end(), name) != names.end());
    // Report the unknown key and suppress later errors about its section. Otherwise a misspelled `url` would also be
    // reported as a missing `url`.
    if (!known) {
      return add_error(key.Mark(), display_path(location.path, location.index),
                       unknown_key_error(location.path, location.index, name).text());
    }
    const auto inner = is_header ? location.header(name) : location.member(name);
    const auto [first, is_new] = lines.emplace(name, key.Mark().line + 1);
    if (!is_new) {
      return add_error(key.Mark(), inner.text(),
                       fmt::format("duplicate key {}; first defined on line {}", inner.text(), first->second));
    }
    read(value, inner, key.Mark());
  }

  std::string config_file_name_;
  Settings settings_;
  std::size_t values_read_ = 0;  // Number of configuration values read so far, used to detect empty list entries.
  std::size_t error_count_ = 0;
  ValidationErrors& errors_;
};

// Records the start position of each YAML document. Throws YAML::Exception if the aliases stand for more text than a
// file may have.
class DocumentStarts : public YAML::EventHandler {
 public:
  std::vector<YAML::Mark> marks;

  void OnDocumentStart(const YAML::Mark& mark) override { marks.push_back(mark); }
  void OnDocumentEnd() override {}
  void OnNull(const YAML::Mark&, YAML::anchor_t anchor) override { add_leaf(anchor, 0); }
  void OnAlias(const YAML::Mark& mark, YAML::anchor_t anchor) override {
    bytes_ += anchored_bytes_[anchor];
    alias_bytes_ += anchored_bytes_[anchor];
    if (alias_bytes_ > kMaxFileBytes) throw YAML::Exception(mark, "the aliases expand to more than 1 MiB");
  }
  void OnScalar(const YAML::Mark&, const std::string&, YAML::anchor_t anchor, const std::string& value) override {
    add_leaf(anchor, value.size());
  }
  void OnSequenceStart(const YAML::Mark&, const std::string&, YAML::anchor_t anchor,
                       YAML::EmitterStyle::value) override {
    open(anchor);
  }
  void OnSequenceEnd() override { close(); }
  void OnMapStart(const YAML::Mark&, const std::string&, YAML::anchor_t anchor, YAML::EmitterStyle::value) override {
    open(anchor);
  }
  void OnMapEnd() override { close(); }

 private:
  // Counts one byte for each node, so that empty nodes count too.
  void open(YAML::anchor_t anchor) { open_.emplace_back(anchor, bytes_++); }
  void close() {
    anchored_bytes_[open_.back().first] = bytes_ - open_.back().second;
    open_.pop_back();
  }
  void add_leaf(YAML::anchor_t anchor, std::size_t length) {
    open(anchor);
    bytes_ += length;
    close();
  }

  std::vector<std::pair<YAML::anchor_t, std::size_t>> open_;  // the nodes that have not ended, with their first byte
  std::map<YAML::anchor_t, std::size_t> anchored_bytes_;
  std::size_t bytes_ = 0;  // of the document so far, with its aliases expanded
  std::size_t alias_bytes_ = 0;
};

// Returns where the first two YAML documents in `text` start. Avoids YAML::LoadAll(), which loops forever in yaml-cpp
// 0.7 if the input starts with ','.
std::vector<YAML::Mark> find_yaml_document_starts(const std::string& text) {
  std::istringstream stream(text);
  YAML::Parser parser(stream);
  DocumentStarts starts;
  while (starts.marks.size() < 2 && parser.HandleNextDocument(starts)) {
  }
  return starts.marks;
}

// Removes the part of a yaml-cpp error after the colon, which quotes the file and may contain a secret.
std::string without_file_excerpt(const std::string& message) { return message.substr(0, message.find(':')); }

// Returns the position of the first tab used as indentation. YAML forbids such tabs, and yaml-cpp's own error for them
// is misleading.
YAML::Mark find_indentation_tab(const std::string& text) {
  std::istringstream lines(text);
  YAML::Mark mark;
  for (std::string line; std::getline(lines, line); ++mark.line) {
    const auto indent = line.find_first_not_of(' ');
    if (indent == std::string::npos || line[indent] != '\t') continue;
    mark.column = static_cast<int>(indent);
    return mark;
  }
  return YAML::Mark::null_mark();
}

// Parses `text`. Returns kConfig if it is not a single YAML mapping, and adds errors about individual keys to `errors`.
// Messages start with "NAME:LINE:COLUMN".
Result<Settings> read_yaml(const std::string& text, const std::string& name, ValidationErrors& errors) {
  YamlSettingsReader reader(name, errors);
  if (const Result<void> fits = formats::check_yaml_size(text); !fits) return fits.error().at(name);
  try {
    const auto starts = find_yaml_document_starts(text);
    if (starts.size() > 1)
      return reader.error(starts[1], "multiple YAML documents are not supported; remove the '---' separator");
    const auto document = YAML::Load(text);
    if (document.IsNull()) {
      return reader.error(YAML::Mark::null_mark(),
                          "the configuration is empty; start with clusters: [{url: http://HOST:8080}]");
    }
    return reader.read_document(document);
  } catch (const YAML::DeepRecursion& failure) {
    return reader.error(failure.mark, "invalid YAML: the values are nested too deeply");
  } catch (const YAML::Exception& failure) {
    const auto tab = find_indentation_tab(text);
    if (!tab.is_null()) return reader.error(tab, "invalid YAML: indent with spaces, not tabs");
    return reader.error(failure.mark, "invalid YAML: " + without_file_excerpt(failure.msg));
  }
}

// Returns ":LINE:COLUMN" for a key such as "silences.0.reason" or its nearest existing parent, or "" if there is none.
std::string find_key_line_and_column(const std::string& text, const std::string& key) {
  try {
    auto node = YAML::Load(text);
    auto mark = YAML::Mark::null_mark();
    std::istringstream steps(key);
    for (std::string step; std::getline(steps, step, '.');) {
      const auto index = parse_number<std::size_t>(step);
      const bool numbered = node.IsSequence() && index;
      if (!numbered && !node.IsMap()) break;
      const auto next = numbered ? node[*index] : node[step];
      if (!next) break;
      mark = next.Mark();
      node.reset(next);
    }
    return mark.is_null() ? std::string() : fmt::format(":{}:{}", mark.line + 1, mark.column + 1);
  } catch (const YAML::Exception&) {
    return {};
  }
}

Error too_large_error(const std::string& name) {
  return {Errc::kConfig, name + ": configuration file exceeds 1 MiB; check the --config path"};
}

Result<std::string> read_file(const std::string& path) {
  std::error_code ignored;
  if (std::filesystem::is_directory(path, ignored)) {
    return Error{Errc::kIo, path + ": is a directory; pass a YAML file to --config"};
  }
  Result<std::string> text = read_file_bytes(path, kMaxFileBytes);
  if (text) return text;
  if (text.error().code() == Errc::kTooLarge) return too_large_error(path);
  return text.error().at(path + ": cannot read the configuration file");
}

}  // namespace

Result<Settings> load_text(std::string_view text, const std::string& name, ValidationErrors& errors) {
  if (text.size() > kMaxFileBytes) return too_large_error(name);
  return read_yaml(std::string(text), name, errors);
}

Result<Settings> load_file(const std::string& path, ValidationErrors& errors) {
  auto text = read_file(path);
  if (!text) return text.error();
  return load_text(*text, path, errors);
}

Error with_file_locations(const Error& error, const std::string& path) {
  std::error_code ignored;
  // Finding line numbers means reading the configuration file again, which is impossible for a pipe.
  const bool rereadable = std::filesystem::is_regular_file(path, ignored);
  const auto text = rereadable ? read_file(path) : Result<std::string>(Error{});
  std::string all;
  std::istringstream lines(error.text());
  for (std::string line; std::getline(lines, line);) {
    const auto location = text ? find_key_line_and_column(*text, line.substr(0, line.find(": "))) : std::string();
    all += fmt::format("{}{}{}: {}", all.empty() ? "" : "\n", path, location, line);
  }
  return {error.code(), all};
}

}  // namespace tidemark::config
