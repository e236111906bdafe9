#include "pulsar/bookie/admin_api.h"

#include <algorithm>
#include <chrono>
#include <utility>

#include "base/json/sax_reader.h"
#include "base/json/shape.h"
#include "base/text.h"
#include "pulsar/bookie/response_shapes.h"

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

// Sets majorCompactionThreshold if the value is in (0, 1]. Any other value is invalid or disables compaction, and
// leaves the field unset.
void set_major_threshold(Configuration& self, const Scalar& value) {
  const auto text = value.as_text();
  const auto share = text ? parse_number<double>(*text) : value.as_real();
  if (share > 0.0 && share <= 1.0) self.major_compaction_threshold = share;
}

// Sets a flag from a JSON boolean, or from a string such as "true", which is how bookies encode booleans.
template <auto Member, class T>
void set_flag(T& self, const Scalar& value) {
  const auto text = value.as_text();
  if (text == "true" || text == "True" || text == "TRUE") {
    self.*Member = true;
  } else if (text == "false" || text == "False" || text == "FALSE") {
    self.*Member = false;
  } else {
    self.*Member = value.as_bool();
  }
}

std::optional<std::int64_t> positive_integer(const Scalar& value) {
  const auto text = value.as_text();
  const auto number = text ? parse_number<std::int64_t>(*text) : value.as_integer();
  return number > 0 ? number : std::nullopt;
}

void set_max_log_bytes(Configuration& self, const Scalar& value) { self.max_log_bytes = positive_integer(value); }

template <auto Member>
void set_mebibytes(Configuration& self, const Scalar& value) {
  constexpr std::int64_t kMebibyte = 1 << 20;
  if (const auto count = positive_integer(value)) self.*Member = std::min<std::int64_t>(*count, INT32_MAX) * kMebibyte;
}

template <auto Member, class Unit>
void set_interval(Configuration& self, const Scalar& value) {
  constexpr Unit kMax = std::chrono::days{365};  // caps the interval, so that adding it to a timestamp cannot overflow
  if (const auto count = positive_integer(value)) self.*Member = std::min(Unit{*count}, kMax);
}

const Shape<Configuration>& configuration_shape() {
  using C = Configuration;
  static const auto shape = Shape<C>()
                                .set<set_ratio<&C::disk_usage_threshold>>("diskUsageThreshold")
                                .set<set_ratio<&C::disk_usage_warn_threshold>>("diskUsageWarnThreshold")
                                .set<set_ratio<&C::disk_usage_lwm_threshold>>("diskUsageLwmThreshold")
                                .set<set_mebibytes<&C::write_cache_bytes>>("dbStorage_writeCacheMaxSizeMb")
                                .set<set_mebibytes<&C::index_buffer_bytes>>("dbStorage_rocksDB_writeBufferSizeMB")
                                .set<set_major_threshold>("majorCompactionThreshold")
                                .set<set_interval<&C::disk_check_interval, Duration>>("diskCheckInterval")
                                .set<set_flag<&C::forced_when_full, C>>("isForceGCAllowWhenNoSpace")
                                .set<set_flag<&C::read_only_on_any_disk, C>>("readOnlyModeOnAnyDiskFullEnabled")
                                .set<set_flag<&C::read_only_mode, C>>("readOnlyModeEnabled")
                                .set<set_interval<&C::gc_wait_time, Duration>>("gcWaitTime")
                                .set<set_interval<&C::minor_interval, std::chrono::seconds>>("minorCompactionInterval")
                                .set<set_max_log_bytes>("logSizeLimit");
  return shape;
}

// Collects the keys of an object that maps bookie IDs to a host name or null.
class BookieIdCollector final : public formats::SaxHandler {
 public:
  std::vector<std::string> names;

  bool start_object() override { return ++depth_ == 1; }
  bool end_object() override { return --depth_ >= 0; }
  bool start_array() override { return false; }
  bool key(std::string_view name) override {
    names.emplace_back(name);
    return true;
  }
  bool integer(std::int64_t) override { return false; }
  bool real(double) override { return false; }
  bool boolean(bool) override { return false; }
  bool text(std::string_view) override { return depth_ == 1; }
  bool null() override { return depth_ == 1; }

 private:
  int depth_ = 0;
};

const formats::Shape<Info>& info_shape() {
  static const auto shape = Shape<Info>().value<&Info::free_bytes>("freeSpace").value<&Info::total_bytes>("totalSpace");
  return shape;
}

const formats::Shape<CompactionSuspension>& suspension_shape() {
  static const auto shape =
      Shape<CompactionSuspension>()
          .set<set_flag<&CompactionSuspension::major, CompactionSuspension>>("isMajorGcSuspended")
          .set<set_flag<&CompactionSuspension::minor, CompactionSuspension>>("isMinorGcSuspended");
  return shape;
}

}  // namespace

Result<Configuration> decode_configuration(std::string_view body) {
  Configuration read;
  if (auto done = read_shape("bookie configuration", body, configuration_shape(), read); done.has_error()) {
    return done.error();
  }
  return read;
}

Result<Info> decode_info(std::string_view body) {
  Info read{-1, -1};
  if (auto done = read_shape("bookie info", body, info_shape(), read); done.has_error()) return done.error();
  if (read.free_bytes < 0 || read.total_bytes <= 0 || read.free_bytes > read.total_bytes) {
    return Error{Errc::kMalformed, "bookie info: freeSpace or totalSpace is missing or out of range"};
  }
  return read;
}

Result<CompactionSuspension> decode_suspension(std::string_view body) {
  CompactionSuspension read;
  if (auto done = read_shape("bookie suspension", body, suspension_shape(), read); done.has_error())
    return done.error();
  if (!read.major && !read.minor)
    return Error{Errc::kMalformed, "bookie suspension: isMajorGcSuspended and isMinorGcSuspended are missing"};
  return read;
}

Result<std::vector<std::string>> decode_registered_bookies(std::string_view body) {
  BookieIdCollector reader;
  if (auto done = formats::read_json("registered bookies", body, reader); done.has_error()) return done.error();
  return std::move(reader.names);
}

const formats::ShapeTable& shapes::configuration() { return configuration_shape(); }
const formats::ShapeTable& shapes::info() { return info_shape(); }
const formats::ShapeTable& shapes::suspension() { return suspension_shape(); }

}  // namespace tidemark::bookie
