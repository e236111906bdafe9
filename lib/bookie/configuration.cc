#include "bookie/configuration.h"

#include "base/text.h"
#include "bookie/flag.h"
#include "formats/json/shape.h"

namespace tidemark::bookie {
namespace {

using formats::Scalar;
using formats::Shape;

// Sets a disk usage ratio from a value such as "0.90". Values outside (0, 1) are treated as unset.
template <auto Member>
void set_ratio(Configuration& self, const Scalar& value) {
  const auto text = value.as_text();
  const auto ratio = text ? parse_number<double>(*text) : value.as_real();
  self.*Member = ratio && *ratio > 0 && *ratio < 1 ? ratio : std::nullopt;
}

template <auto Member>
void set_switch(Configuration& self, const Scalar& value) {
  self.*Member = as_flag(value);
}

void set_max_log_bytes(Configuration& self, const Scalar& value) {
  const auto text = value.as_text();
  const auto bytes = text ? parse_number<std::int64_t>(*text) : value.as_integer();
  self.max_log_bytes = bytes > 0 ? bytes : std::nullopt;
}

const Shape<Configuration>& configuration_shape() {
  static const auto shape = [] {
    Shape<Configuration> fields;
    fields.set<set_ratio<&Configuration::disk_usage_threshold>>("diskUsageThreshold")
        .set<set_ratio<&Configuration::disk_usage_warn_threshold>>("diskUsageWarnThreshold")
        .set<set_switch<&Configuration::forced_when_full>>("isForceGCAllowWhenNoSpace")
        .set<set_switch<&Configuration::read_only_on_any_disk>>("readOnlyModeOnAnyDiskFullEnabled")
        .set<set_switch<&Configuration::read_only_mode>>("readOnlyModeEnabled")
        .set<set_max_log_bytes>("logSizeLimit");
    return fields;
  }();
  return shape;
}

}  // namespace

Result<Configuration> decode_configuration(std::string_view body) {
  Configuration read;
  if (auto done = formats::read_shape("bookie configuration", body, configuration_shape(), read); done.has_error()) {
    return done.error();
  }
  return read;
}

bool is_decoded_setting(std::string_view key) { return configuration_shape().find(key) != nullptr; }

}  // namespace tidemark::bookie
