#include "base/text/yaml_limits.h"

#include <yaml-cpp/eventhandler.h>
#include <yaml-cpp/exceptions.h>
#include <yaml-cpp/parser.h>

#include <algorithm>
#include <istream>
#include <string>

namespace tidemark::formats {
namespace {

class YamlLimitError final : public YAML::Exception {
 public:
  using YAML::Exception::Exception;
};

class YamlValueCounter final : public YAML::EventHandler {
 public:
  explicit YamlValueCounter(YamlInput& input) : input_(&input) {}

  void OnDocumentStart(const YAML::Mark& /*mark*/) override {}
  void OnDocumentEnd() override {}
  void OnNull(const YAML::Mark& mark, YAML::anchor_t /*anchor*/) override { count(mark); }
  void OnAlias(const YAML::Mark& mark, YAML::anchor_t /*anchor*/) override { count(mark); }
  void OnScalar(const YAML::Mark& mark, const std::string& /*tag*/, YAML::anchor_t /*anchor*/,
                const std::string& /*value*/) override {
    count(mark);
  }
  void OnSequenceStart(const YAML::Mark& mark, const std::string& /*tag*/, YAML::anchor_t /*anchor*/,
                       YAML::EmitterStyle::value /*style*/) override {
    count(mark);
  }
  void OnSequenceEnd() override {}
  void OnMapStart(const YAML::Mark& mark, const std::string& /*tag*/, YAML::anchor_t /*anchor*/,
                  YAML::EmitterStyle::value /*style*/) override {
    count(mark);
  }
  void OnMapEnd() override {}

 private:
  void count(const YAML::Mark& mark) {
    constexpr int kMaxValues = 200'000;  // 1 MiB of the shortest useful rules has fewer
    input_->on_value(mark);
    if (++values_ > kMaxValues) throw YamlLimitError(mark, "the file has over 200,000 keys and values");
  }

  YamlInput* input_;
  int values_ = 0;
};

}  // namespace

YamlInput::int_type YamlInput::underflow() {
  constexpr std::string_view kIndicators = ",:[]{}?&*!#\"'";
  if (queued_indicators_ > max_indicators_)
    throw YamlLimitError(last_value_, "a list or map in brackets is too long; write one entry per line instead");
  const std::string_view chunk = unread_.substr(0, buffer_.size());
  if (chunk.empty()) return traits_type::eof();
  unread_.remove_prefix(chunk.size());
  for (const char indicator : kIndicators) queued_indicators_ += std::ranges::count(chunk, indicator);
  setg(buffer_.data(), buffer_.data(), std::ranges::copy(chunk, buffer_.data()).out);
  return traits_type::to_int_type(chunk.front());
}

Result<void> check_yaml_size(std::string_view text) {
  constexpr std::ptrdiff_t kMaxIndicators = 450'000;  // 1 MiB of rules in JSON has fewer
  YamlInput buffer(text, kMaxIndicators);
  std::istream input(&buffer);
  YamlValueCounter counter(buffer);
  try {
    YAML::Parser parser(input);
    if (parser.HandleNextDocument(counter)) parser.HandleNextDocument(counter);
  } catch (const YamlLimitError& error) {
    return Error{Errc::kConfig, error.msg};
  } catch (const YAML::Exception&) {
    return {};
  }
  return {};
}

}  // namespace tidemark::formats
