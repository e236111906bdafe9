#include "poller/recording/scrub.h"

#include <algorithm>
#include <array>
#include <utility>
#include <vector>

#include "base/formats/json/json_writer.h"
#include "base/formats/json/sax_reader.h"
#include "pulsar/bookie/admin_api.h"
#include "pulsar/cluster_responses.h"

namespace tidemark::recording {
namespace {

// JSON fields whose values are emptied before a response is recorded. The authorization fields appear when a server
// echoes the request headers. `appId` is a consumer's role.
constexpr std::array<std::string_view, 12> kSensitiveFields{
    "address",       "clientAddress", "proxyAddress", "clientHost",    "connectedSinceHost", "password",
    "authorization", "Authorization", "metadata",     "auth_policies", "authPolicies",       "appId"};

// JSON objects whose keys are names chosen by users. Their keys are not checked against kSensitiveFields, so that a
// subscription named "metadata" is still recorded.
constexpr std::array<std::string_view, 3> kObjectsKeyedByName{"subscriptions", "cursors", "replication"};

template <std::size_t N>
bool is_in_name_list(const std::array<std::string_view, N>& names, std::string_view name) {
  return std::find(names.begin(), names.end(), name) != names.end();
}

// SAX handler that copies a JSON document without its sensitive values, such as client addresses and passwords.
class Scrubber final : public formats::SaxHandler {
 public:
  explicit Scrubber(bool configuration) : is_configuration_response_(configuration) {}

  std::string release() { return writer_.take(); }

  bool start_object() override { return open(&formats::JsonWriter::begin_object, &formats::JsonWriter::end_object); }
  bool start_array() override { return open(&formats::JsonWriter::begin_array, &formats::JsonWriter::end_array); }
  bool end_object() override { return close(&formats::JsonWriter::end_object); }
  bool end_array() override { return close(&formats::JsonWriter::end_array); }

  bool key(std::string_view name) override {
    if (omitted_depth_ > 0) return true;
    next_value_action_ = action_for(name);
    if (next_value_action_ != Action::kDrop) writer_.key(name);
    return true;
  }
  bool integer(std::int64_t value) override { return write_scrubbed_scalar(value, nullptr); }
  bool real(double value) override { return write_scrubbed_scalar(value, nullptr); }
  bool text(std::string_view value) override { return write_scrubbed_scalar(value, std::string_view()); }
  bool boolean(bool value) override { return write_scrubbed_scalar(value, nullptr); }
  bool null() override { return write_scrubbed_scalar(nullptr, nullptr); }

 private:
  using WriteBracket = void (formats::JsonWriter::*)();
  // What to do with a JSON value. kCopyNameMap copies an object whose keys are user-chosen names.
  enum class Action { kCopy, kCopyNameMap, kEmpty, kDrop };

  Action action_for(std::string_view key) const {
    if (is_configuration_response_) {
      return pulsar::is_recorded_setting(key) || bookie::is_decoded_setting(key) ? Action::kCopy : Action::kDrop;
    }
    if (parents_.back() == Action::kCopyNameMap) return Action::kCopy;
    if (is_in_name_list(kSensitiveFields, key)) return Action::kEmpty;
    return is_in_name_list(kObjectsKeyedByName, key) ? Action::kCopyNameMap : Action::kCopy;
  }

  bool open(WriteBracket begin, WriteBracket end) {
    const auto action = std::exchange(next_value_action_, Action::kCopy);
    if (omitted_depth_ > 0 || action == Action::kDrop) {
      ++omitted_depth_;
      return true;
    }
    (writer_.*begin)();
    if (action == Action::kEmpty) {
      (writer_.*end)();
      omitted_depth_ = 1;
    } else {
      parents_.push_back(action);
    }
    return true;
  }

  bool close(WriteBracket end) {
    if (omitted_depth_ > 0) {
      --omitted_depth_;
      return true;
    }
    parents_.pop_back();
    (writer_.*end)();
    return true;
  }

  template <class Value, class Empty>
  bool write_scrubbed_scalar(Value value, Empty empty) {
    const auto action = std::exchange(next_value_action_, Action::kCopy);
    if (omitted_depth_ > 0 || action == Action::kDrop) return true;
    if (action == Action::kEmpty) {
      writer_.value(empty);
    } else {
      writer_.value(value);
    }
    return true;
  }

  formats::JsonWriter writer_;
  bool is_configuration_response_;
  std::vector<Action> parents_;               // the Action of each enclosing JSON object or array, outermost first
  Action next_value_action_ = Action::kCopy;  // whether to copy, empty or drop the next JSON value
  int omitted_depth_ = 0;                     // nesting depth inside an omitted object or array
};

// True for the broker and bookie configuration endpoints, whose responses contain secrets.
bool is_configuration_endpoint(pulsar::Endpoint endpoint) {
  return endpoint == pulsar::Endpoint::kRuntimeConfiguration || endpoint == pulsar::Endpoint::kBookieConfiguration;
}

bool returns_list_of_names(pulsar::Endpoint endpoint) {
  using pulsar::Endpoint;
  constexpr std::array kLists{Endpoint::kClusters,       Endpoint::kBrokers,  Endpoint::kTenants,
                              Endpoint::kNamespaces,     Endpoint::kTopics,   Endpoint::kPartitionedTopics,
                              Endpoint::kScalableTopics, Endpoint::kFunctions};
  return std::ranges::find(kLists, endpoint) != kLists.end();
}

}  // namespace

Result<std::string> scrub(pulsar::Endpoint endpoint, std::string_view json) {
  if (returns_list_of_names(endpoint)) {
    if (auto names = pulsar::decode_string_list(json); !names) return names.error();
  }
  Scrubber scrubber(is_configuration_endpoint(endpoint));
  if (auto done = formats::read_json(pulsar::name_of(endpoint), json, scrubber); !done) return done.error();
  return scrubber.release();
}

}  // namespace tidemark::recording
