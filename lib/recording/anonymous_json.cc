#include "recording/anonymous_json.h"

#include <optional>
#include <vector>

#include "base/text.h"
#include "formats/json/json_writer.h"
#include "formats/json/sax_reader.h"
#include "recording/anonymous_members.h"
#include "recording/scrub.h"

namespace tidemark::recording {
namespace {

using pulsar::Endpoint;

FieldRule rule_for_key(Shape shape, std::string_view key) {
  switch (shape) {
    case Shape::kMembers:
      return rule_for_field(key);
    case Shape::kProperties:
      return rule_for_property(key);
    case Shape::kConfiguration:
      return rule_for_setting(key);
    case Shape::kNamespaces:
      return rule_for_object(Shape::kBundles);
    case Shape::kBundles:
      return is_bundle_range(key) ? rule_for_object(Shape::kDomains) : kDropped;
    case Shape::kDomains:
      return rule_for_object(NameKind::kTopic);
    case Shape::kSegments:
      return parse_number<std::int64_t>(key) ? rule_for_object(Shape::kMembers) : kDropped;
    default:
      return rule_for_object(Shape::kMembers);
  }
}

FieldRule rule_for_response(Endpoint endpoint) {
  if (const auto kind = kind_listed_by(endpoint)) return rule_for_name(*kind);
  if (is_configuration_endpoint(endpoint)) return rule_for_object(Shape::kConfiguration);
  switch (endpoint) {
    case Endpoint::kBrokerStats:
      return rule_for_object(NameKind::kNamespace, Shape::kNamespaces);
    case Endpoint::kRegisteredBookies:
      return rule_for_object(NameKind::kHost);
    case Endpoint::kLoadedTopics:
      return kDropped;  // this endpoint's responses are never recorded
    default:
      return rule_for_object(Shape::kMembers);
  }
}

// True if the whole text is a number or a boolean. An IP address does not qualify.
bool is_number_or_boolean(std::string_view text) {
  return text == "true" || text == "false" || parse_number<double>(text).has_value();
}

class JsonAnonymizer final : public formats::SaxHandler {
 public:
  JsonAnonymizer(FieldRule root, AnonymousNames& names) : names_(names), rule_(root) {}

  std::string release() { return writer_.take(); }

  bool start_object() override { return open(false); }
  bool start_array() override { return open(true); }
  bool end_object() override { return close(); }
  bool end_array() override { return close(); }

  bool key(std::string_view name) override {
    if (dropped_depth_ > 0) return true;
    const auto& parent = open_containers_.back().rule;
    const bool is_name = parent.shape == Shape::kNames || parent.shape == Shape::kNamespaces;
    rule_ = rule_for_key(parent.shape, name);
    key_ = is_name ? names_.replace(parent.kind, name) : std::string(name);
    if (parent.shape == Shape::kDomains && !is_topic_domain(name)) key_ = "unknown";
    return true;
  }
  bool integer(std::int64_t v) override { return write_if_kept(v); }
  bool real(double v) override { return write_if_kept(v); }
  bool boolean(bool v) override { return write_if_kept(v); }
  bool null() override { return write_if_kept(nullptr); }
  bool text(std::string_view v) override {
    switch (rule_.strings) {
      case StringAction::kCopy:
        return write_if_kept(v);
      case StringAction::kCopyNumbers:
        return !is_number_or_boolean(v) || write_if_kept(v);
      case StringAction::kReduceToBoolean:
        return write_if_kept(v == "false" ? v : "true");
      case StringAction::kReplace:
        return !is_value_kept() || write_if_kept(names_.replace(rule_.kind, v));
      case StringAction::kOmit:
        break;
    }
    return true;
  }

 private:
  struct OpenContainer {
    bool array = false;
    FieldRule rule;
  };

  bool is_value_kept() const { return dropped_depth_ == 0 && rule_.kept; }

  void write_key() {
    if (!open_containers_.empty() && !open_containers_.back().array) writer_.key(key_);
  }

  bool open(bool array) {
    if (!is_value_kept()) {
      ++dropped_depth_;
      return true;
    }
    write_key();
    open_containers_.push_back({array, rule_});
    if (array) {
      writer_.begin_array();
    } else {
      writer_.begin_object();
    }
    return true;
  }

  bool close() {
    if (dropped_depth_ > 0) {
      --dropped_depth_;
      return true;
    }
    if (open_containers_.back().array) {
      writer_.end_array();
    } else {
      writer_.end_object();
    }
    open_containers_.pop_back();
    // All elements of a JSON array are anonymized in the same way, so restore the enclosing array's FieldRule.
    if (!open_containers_.empty()) rule_ = open_containers_.back().rule;
    return true;
  }

  template <class Value>
  bool write_if_kept(const Value& value) {
    if (!is_value_kept()) return true;
    write_key();
    writer_.value(value);
    return true;
  }

  AnonymousNames& names_;
  formats::JsonWriter writer_;
  std::vector<OpenContainer>
      open_containers_;    // JSON objects and arrays that enclose the current value, outermost first
  std::string key_;        // object key of the next JSON value
  FieldRule rule_;         // how to anonymize the next JSON value
  int dropped_depth_ = 0;  // nesting depth inside an omitted object or array
};

}  // namespace

bool is_bundle_range(std::string_view key) {
  return key.find_first_not_of("0123456789abcdefABCDEFx_") == std::string_view::npos;
}

bool is_topic_domain(std::string_view key) { return key == "persistent" || key == "non-persistent"; }

AnonymousJson anonymize_json(Endpoint endpoint, std::string_view json, AnonymousNames& names) {
  JsonAnonymizer renamer(rule_for_response(endpoint), names);
  const auto done = formats::read_json(pulsar::name_of(endpoint), json, renamer);
  AnonymousJson result{renamer.release(), done.has_value()};
  // Discard a malformed configuration response. scrub() cannot filter it, so it may still contain secrets.
  if (!result.valid && is_configuration_endpoint(endpoint)) result.text.clear();
  // A malformed response must also fail to parse on replay. Append invalid text, because anonymization may have dropped
  // the part with the syntax error.
  if (!result.valid && (result.text.empty() || done.error().code() != Errc::kTruncated)) result.text += "damaged";
  return result;
}

}  // namespace tidemark::recording
