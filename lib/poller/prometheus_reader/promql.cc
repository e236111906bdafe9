#include "poller/prometheus_reader/promql.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <boost/algorithm/string/replace.hpp>
#include <cmath>
#include <ranges>
#include <utility>

#include "base/json/sax_reader.h"
#include "base/lookup.h"
#include "base/rounded.h"
#include "base/text.h"

namespace tidemark::prometheus_reader {
namespace {

// True for a remark about the query itself, which says nothing about missing data. Prometheus 2 lists both kinds in
// "warnings", where only their prefix tells them from the error of a store.
bool is_promql_annotation(std::string_view warning) {
  return warning.starts_with("PromQL info: ") || warning.starts_with("PromQL warning: ");
}

// Decodes {"status": ..., "data": {"resultType": ..., "result": [{"metric": {...}, "values": [[TIME, "VALUE"]]}]}}.
// formats::Shape cannot express the nested arrays.
class QueryResultDecoder final : public formats::SaxHandler {
 public:
  bool start_object() override {
    keys_.emplace_back();
    if (keys_.size() == 3 && in_series()) result_.emplace_back();
    return true;
  }
  bool end_object() override {
    keys_.pop_back();
    return true;
  }
  bool key(std::string_view name) override {
    keys_.back() = name;
    return true;
  }
  bool integer(std::int64_t number) override { return real(static_cast<double>(number)); }
  bool real(double number) override {
    seconds_ = number;
    return true;
  }
  bool text(std::string_view value) override {
    if (in_series()) {
      if (keys_[2] == "values" || keys_[2] == "value") add_sample(value);
      if (keys_.size() == 4 && keys_[2] == "metric") result_.back().labels[keys_[3]] = value;
    } else if (keys_.size() == 1) {
      if (keys_[0] == "status") succeeded_ = value == "success";
      if (keys_[0] == "error") error_ = value;
      if (keys_[0] == "warnings" && !is_promql_annotation(value)) is_partial_ = true;
    } else if (keys_.size() == 2 && keys_[1] == "resultType") {
      has_series_ = value == "vector" || value == "matrix";
    }
    return true;
  }

  bool boolean(bool value) override {
    if (value && keys_.size() == 1 && keys_[0] == "isPartial") is_partial_ = true;
    return true;
  }

  Result<QueryResult> finish(std::string_view source) {
    if (!succeeded_ || !has_series_) return Error{Errc::kMalformed, std::string(source) + ": " + error_};
    if (!is_partial_) return std::move(result_);
    return Error{
        Errc::kTruncated,
        std::string(source) + ": the response is partial; check that all of the server's stores are available"};
  }

 private:
  bool in_series() const { return keys_.size() >= 3 && keys_[0] == "data" && keys_[1] == "result"; }

  void add_sample(std::string_view number) {
    constexpr double kMaxExactInteger = 9e15;  // doubles represent integers exactly up to about this value
    const auto value = parse_number<double>(number);
    const bool valid = value && std::abs(*value) < kMaxExactInteger && std::abs(seconds_) < kMaxExactInteger / 1000;
    if (!valid) return;
    auto& samples = result_.back().samples;
    const auto at = rounded(seconds_ * 1000);
    if (samples.empty() || at > samples.back().at) samples.push_back({at, *value});
  }

  std::vector<std::string> keys_;  // the current member name of each open object
  double seconds_ = 0;             // the last JSON number read, which is TIME in a [TIME, "VALUE"] pair
  bool succeeded_ = false;
  bool has_series_ = false;
  bool is_partial_ =
      false;  // Prometheus and Thanos report an unread store in "warnings", VictoriaMetrics in "isPartial"
  std::string error_ = "not a Prometheus query response; check restore.prometheus_url";
  QueryResult result_;
};

// Puts a backslash before each character of `text` that occurs in `special`.
std::string with_backslashes(std::string_view text, std::string_view special) {
  std::string escaped;
  for (const char c : text) {
    if (special.find(c) != std::string_view::npos) escaped += '\\';
    escaped += c;
  }
  return escaped;
}

}  // namespace

std::string TimeSeries::label(const std::string& name) const { return value_or_default(labels, name); }

Result<QueryResult> parse_query_result(std::string_view source, std::string_view json) {
  QueryResultDecoder decoder;
  if (auto read = formats::read_json(source, json, decoder); !read) return read.error();
  return decoder.finish(source);
}

std::string promql_string(std::string_view text) {
  return '"' + boost::replace_all_copy(with_backslashes(text, R"("\)"), "\n", "\\n") + '"';
}

std::string promql_any_of(const std::set<std::string>& values) {
  // Escape only these characters, so that Prometheus recognizes a list of literals and looks them up in its index.
  constexpr std::string_view kSpecial = R"(\.+*?()|[]{}^$)";
  const auto literals =
      values | std::views::transform([&](const auto& value) { return with_backslashes(value, kSpecial); });
  return promql_string(fmt::format("{}", fmt::join(literals, "|")));
}

std::string promql_duration(Duration length) {
  return std::to_string(std::max<std::int64_t>(1, length.count() / 1000)) + "s";
}

}  // namespace tidemark::prometheus_reader
