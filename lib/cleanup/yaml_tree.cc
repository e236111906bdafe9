#include "cleanup/yaml_tree.h"

#include <yaml-cpp/eventhandler.h>
#include <yaml-cpp/exceptions.h>
#include <yaml-cpp/parser.h>

#include <sstream>
#include <utility>

namespace tidemark::cleanup {
namespace {

class TreeBuilder final : public YAML::EventHandler {
 public:
  YamlValue release() { return std::move(document_); }

  void OnDocumentStart(const YAML::Mark&) override { open_.emplace_back(); }
  void OnDocumentEnd() override { document_ = std::move(open_.back().items.at(0)); }
  void OnNull(const YAML::Mark& mark, YAML::anchor_t) override { add({Kind::kNull, mark}); }
  void OnAlias(const YAML::Mark& mark, YAML::anchor_t) override {
    throw YAML::Exception(mark, "a plan cannot contain YAML aliases");
  }
  void OnScalar(const YAML::Mark& mark, const std::string&, YAML::anchor_t, const std::string& value) override {
    add({Kind::kScalar, mark, value});
  }
  void OnSequenceStart(const YAML::Mark& mark, const std::string&, YAML::anchor_t, YAML::EmitterStyle::value) override {
    open_.push_back({Kind::kList, mark});
  }
  void OnMapStart(const YAML::Mark& mark, const std::string&, YAML::anchor_t, YAML::EmitterStyle::value) override {
    open_.push_back({Kind::kMap, mark});
  }
  void OnSequenceEnd() override { close(); }
  void OnMapEnd() override { close(); }

 private:
  using Kind = YamlValue::Kind;

  void add(YamlValue value) { open_.back().items.push_back(std::move(value)); }
  void close() {
    auto value = std::move(open_.back());
    open_.pop_back();
    value.items.shrink_to_fit();
    add(std::move(value));
  }

  std::vector<YamlValue> open_;  // the collections that have not ended, outermost first
  YamlValue document_;
};

}  // namespace

YamlValue parse_yaml(const std::string& text) {
  std::istringstream input(text);
  TreeBuilder builder;
  YAML::Parser(input).HandleNextDocument(builder);
  return builder.release();
}

}  // namespace tidemark::cleanup
