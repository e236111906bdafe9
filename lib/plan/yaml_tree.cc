#include "plan/yaml_tree.h"

#include <yaml-cpp/depthguard.h>
#include <yaml-cpp/eventhandler.h>
#include <yaml-cpp/exceptions.h>
#include <yaml-cpp/parser.h>

#include <algorithm>
#include <boost/interprocess/streams/bufferstream.hpp>
#include <map>
#include <utility>

namespace tidemark::plan {
namespace {

class YamlTreeBuilder final : public YAML::EventHandler {
 public:
  explicit YamlTreeBuilder(const CursorTaker& take) : take_(take) {}
  YamlValue release() { return std::move(document_); }

  void OnDocumentStart(const YAML::Mark&) override { open_.emplace_back(); }
  void OnDocumentEnd() override { document_ = std::move(open_.back().value.items.at(0)); }
  void OnNull(const YAML::Mark& mark, YAML::anchor_t anchor) override { add({Kind::kNull, mark}, anchor); }
  // Accepts aliases, because YAML libraries that rewrite a plan use them for repeated values. Rejects aliases of nested
  // collections, which could expand exponentially.
  void OnAlias(const YAML::Mark& mark, YAML::anchor_t anchor) override {
    constexpr std::size_t kMaxAliasBytes = std::size_t{64} << 20;
    const auto found = anchored_.find(anchor);
    if (found == anchored_.end()) throw YAML::Exception(mark, "an alias cannot refer to nested lists or maps");
    auto value = found->second;
    value.mark = mark;
    alias_bytes_ += value.text.size();
    for (const auto& item : value.items) alias_bytes_ += sizeof(item) + item.text.size();
    if (alias_bytes_ > kMaxAliasBytes) throw YAML::Exception(mark, "the aliases expand to more than 64 MiB");
    add(std::move(value), YAML::NullAnchor);
  }
  void OnScalar(const YAML::Mark& mark, const std::string&, YAML::anchor_t anchor, const std::string& value) override {
    add({Kind::kScalar, mark, value}, anchor);
  }
  void OnSequenceStart(const YAML::Mark& mark, const std::string&, YAML::anchor_t anchor,
                       YAML::EmitterStyle::value) override {
    if (open_.size() == 1) throw YAML::Exception(mark, kNotAPlanError);  // without reading a long list to its end
    open_.push_back({{Kind::kList, mark}, anchor});
  }
  void OnMapStart(const YAML::Mark& mark, const std::string&, YAML::anchor_t anchor,
                  YAML::EmitterStyle::value) override {
    open_.push_back({{Kind::kMap, mark}, anchor});
  }
  void OnSequenceEnd() override { close(); }
  void OnMapEnd() override { close(); }

 private:
  using Kind = YamlValue::Kind;

  struct OpenYamlCollection {
    YamlValue value;
    YAML::anchor_t anchor = YAML::NullAnchor;
  };

  void add(YamlValue value, YAML::anchor_t anchor) {
    const auto is_leaf = [](const YamlValue& item) { return item.items.empty() && item.kind != Kind::kTaken; };
    if (anchor != YAML::NullAnchor && std::ranges::all_of(value.items, is_leaf)) anchored_[anchor] = value;
    open_.back().value.items.push_back(std::move(value));
  }
  void close() {
    auto closed = std::move(open_.back());
    open_.pop_back();
    const bool is_offered = take_ && closed.value.kind == Kind::kMap && closed.anchor == YAML::NullAnchor;
    if (is_offered && is_in_cursor_list() && take_(closed.value)) closed.value = {Kind::kTaken, closed.value.mark};
    closed.value.items.shrink_to_fit();
    add(std::move(closed.value), closed.anchor);
  }

  bool is_in_cursor_list() const {
    if (open_.back().value.kind != Kind::kList) return false;
    const std::vector<YamlValue>& siblings = open_[open_.size() - 2].value.items;
    return !siblings.empty() && siblings.back().text == "cursors";
  }

  const CursorTaker& take_;
  std::vector<OpenYamlCollection> open_;  // the collections that have not ended, outermost first
  std::map<YAML::anchor_t, YamlValue> anchored_;
  std::size_t alias_bytes_ = 0;
  YamlValue document_;
};

}  // namespace

YamlValue parse_yaml(const std::string& text, const CursorTaker& take) {
  boost::interprocess::ibufferstream input(text.data(), text.size());
  YamlTreeBuilder builder(take);
  try {
    YAML::Parser(input).HandleNextDocument(builder);
  } catch (const YAML::DeepRecursion& error) {
    throw YAML::Exception(error.mark, "the values are nested too deeply");
  }
  return builder.release();
}

}  // namespace tidemark::plan
