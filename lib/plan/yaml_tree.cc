#include "plan/yaml_tree.h"

#include <yaml-cpp/depthguard.h>
#include <yaml-cpp/eventhandler.h>
#include <yaml-cpp/exceptions.h>
#include <yaml-cpp/parser.h>

#include <algorithm>
#include <istream>
#include <map>
#include <string_view>
#include <utility>

#include "base/lookup.h"
#include "base/text/yaml_limits.h"

namespace tidemark::plan {
namespace {

bool names_subscription(const YamlValue& entry) {
  const auto has = [&](std::string_view key) {
    const auto found = std::ranges::find(entry.items, key, &YamlValue::text);
    return entry.items.end() - found > 1 && !std::next(found)->text.empty();
  };
  return has("topic") && has("subscription");
}

class YamlTreeBuilder final : public YAML::EventHandler {
 public:
  YamlTreeBuilder(const CursorTaker& take, formats::YamlInput& input) : take_(take), input_(input) {}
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
    constexpr std::size_t kMaxScalarBytes = std::size_t{1} << 20;
    if (value.size() > kMaxScalarBytes) throw YAML::Exception(mark, "a value is longer than 1 MiB");
    add({Kind::kScalar, mark, value}, anchor);
  }
  void OnSequenceStart(const YAML::Mark& mark, const std::string&, YAML::anchor_t anchor,
                       YAML::EmitterStyle::value) override {
    if (open_.size() == 1) throw YAML::Exception(mark, kNotAPlanError);  // without reading a long list to its end
    open_.push_back({{Kind::kList, mark}, anchor, values_});
  }
  void OnMapStart(const YAML::Mark& mark, const std::string&, YAML::anchor_t anchor,
                  YAML::EmitterStyle::value) override {
    open_.push_back({{Kind::kMap, mark}, anchor, values_});
  }
  void OnSequenceEnd() override { close(); }
  void OnMapEnd() override { close(); }

 private:
  using Kind = YamlValue::Kind;

  struct OpenYamlCollection {
    YamlValue value;
    YAML::anchor_t anchor = YAML::NullAnchor;
    std::size_t values_before = 0;  // `values_` at the start of the collection
  };

  void add(YamlValue value, YAML::anchor_t anchor) {
    input_.on_value(value.mark);
    if (++values_ > max_values_)
      throw YAML::Exception(value.mark,
                            "the file has over a million values more than its subscriptions need, so it is not a plan");
    const auto is_leaf = [](const YamlValue& item) { return item.items.empty() && item.kind != Kind::kTaken; };
    if (anchor != YAML::NullAnchor && std::ranges::all_of(value.items, is_leaf)) anchored_[anchor] = value;
    open_.back().value.items.push_back(std::move(value));
  }
  void close() {
    auto closed = std::move(open_.back());
    open_.pop_back();
    const std::string_view list = closed.value.kind == Kind::kMap ? open_list_name() : "";
    if (list == "cursors" && take_ && closed.anchor == YAML::NullAnchor) offer(closed);
    if (equals_any(list, {"skipped", "kept"}) && names_subscription(closed.value)) max_values_ += kValuesPerEntry;
    closed.value.items.shrink_to_fit();
    add(std::move(closed.value), closed.anchor);
  }

  void offer(OpenYamlCollection& cursor) {
    const bool is_taken = take_(cursor.value);
    if (is_taken) max_values_ += kValuesPerGroup;
    // The first invalid entry is enough for an error message, even if all entries of a large plan are invalid.
    if (!is_taken && !std::exchange(has_invalid_cursor_, true)) return;
    cursor.value = {is_taken ? Kind::kTaken : Kind::kNull, cursor.value.mark};
    values_ = cursor.values_before;
  }

  // Returns the key of the innermost open collection if that is a list, and otherwise "".
  std::string_view open_list_name() const {
    if (open_.back().value.kind != Kind::kList) return {};
    const std::vector<YamlValue>& siblings = open_[open_.size() - 2].value.items;
    return siblings.empty() ? std::string_view() : siblings.back().text;
  }

  // Only the number of subscriptions makes a real plan large, so each one raises the limit on the values in the tree.
  static constexpr std::size_t kValuesPerGroup = 64;  // each entry of `cursors` may have a group of its own
  static constexpr std::size_t kValuesPerEntry = 12;  // of `skipped` and `kept`

  const CursorTaker& take_;
  formats::YamlInput& input_;
  std::size_t values_ = 0;
  std::size_t max_values_ = 1'000'000;
  bool has_invalid_cursor_ = false;
  std::vector<OpenYamlCollection> open_;  // the collections that have not ended, outermost first
  std::map<YAML::anchor_t, YamlValue> anchored_;
  std::size_t alias_bytes_ = 0;
  YamlValue document_;
};

}  // namespace

YamlValue parse_yaml(const std::string& text, const CursorTaker& take) {
  constexpr std::ptrdiff_t kMaxIndicators = 2'000'000;
  formats::YamlInput buffer(text, kMaxIndicators);
  std::istream input(&buffer);
  YamlTreeBuilder builder(take, buffer);
  try {
    YAML::Parser(input).HandleNextDocument(builder);
  } catch (const YAML::DeepRecursion& error) {
    throw YAML::Exception(error.mark, "the values are nested too deeply");
  }
  return builder.release();
}

}  // namespace tidemark::plan
