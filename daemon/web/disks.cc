// GET /api/v1/bookies, and the disk trends of the overview.

#include "detect/rules/disk/disks.h"

#include <algorithm>
#include <array>

#include "base/optional_time.h"
#include "daemon/web/endpoints.h"
#include "daemon/web/json_values.h"
#include "detect/reconstruction/reconstruction.h"
#include "detect/rules/constants.h"
#include "detect/rules/disk/write_stop.h"
#include "detect/trend/traffic.h"

namespace tidemark::daemon::web {
namespace {

void write_series(JsonWriter& json, std::string_view name, std::span<const history::Point> points, double divisor) {
  json.key(name);
  json.begin_array();
  for (const auto& point : points) {
    json.begin_array();
    json.value(point.at);
    json.value(static_cast<double>(point.value) / divisor);
    json.end_array();
  }
  json.end_array();
}

void write_forecast(JsonWriter& json, const results::Evaluation& evaluation, std::string_view bookie,
                    std::string_view directory) {
  const auto forecast = std::ranges::find_if(
      evaluation.disks, [&](const auto& disk) { return disk.bookie == bookie && disk.dir == directory; });
  if (forecast == evaluation.disks.end()) return json.member("forecast", nullptr);
  json.object("forecast", [&] {
    json.member("from_ms", forecast->from_ms);
    json.member("grows", forecast->grows);
    json.member("ratio_per_day", forecast->per_day);
    json.member("within_horizon", detect::is_within_horizon(*forecast));
    json.member("full_earliest_ms", forecast->full_earliest_ms);
    json.member("full_ms", forecast->full_ms);
    json.member("full_latest_ms", forecast->full_latest_ms);
  });
}

std::optional<std::string_view> status_name(const model::BookieView& bookie) {
  // In the order of model::BookieState.
  constexpr std::array<std::optional<std::string_view>, 5> kNames{std::nullopt, "writable", "read_only", "unregistered",
                                                                  "not_responding"};
  return kNames.at(static_cast<std::size_t>(bookie.state()));
}

void write_bookie(JsonWriter& json, const PollResult& poll, const model::BookieView& bookie) {
  json.member("name", bookie.name);
  json.member("reachable", bookie.reachable);
  json.member("problem", or_null(bookie.problem));
  json.member("status", status_name(bookie));
  json.member("capacity_bytes", bookie.capacity_bytes);
  json.member("live_bytes", bookie.live_bytes);
  json.member("limit_ratio", detect::usage_limit_of(bookie));
  json.member("writes_stop_ms", detect::write_stop_ms(bookie, poll.evaluation->disks));
  const auto disks = detect::all_directories(bookie);
  json.objects("disks", disks, [&](const auto& disk) {
    const bool index = disk.first.starts_with(model::kIndexDirPrefix);
    json.member("directory", disk.first.substr(index ? model::kIndexDirPrefix.size() : 0));
    json.member("index", index);
    json.member("usage_ratio", disk.second);
    write_series(json, "history", poll.details->points(detect::disk_series(bookie.name, disk.first)), detect::kMillion);
    write_series(json, "reconstructed_history",
                 poll.details->reconstructed.at(detect::disk_series(bookie.name, disk.first)), detect::kMillion);
    write_forecast(json, *poll.evaluation, bookie.name, disk.first);
  });
}

const model::BookieView* first_read_only(const PollResult& poll) {
  const model::BookieView* first = nullptr;
  std::optional<TimeMs> first_ms;
  for (const auto& bookie : poll.snapshot->bookies) {
    if (bookie.status == detect::kReadOnly) return &bookie;
    const auto stop_ms = detect::write_stop_ms(bookie, poll.evaluation->disks);
    if (!stop_ms || is_at_or_before(first_ms, stop_ms)) continue;
    first = &bookie;
    first_ms = stop_ms;
  }
  return first;
}

void write_growth(JsonWriter& json, const model::DiskGrowth* growth) {
  json.object_or_null("disk_growth", growth, [&] {
    json.member("from_ms", growth->from_ms);
    json.member("ratio_per_day", growth->per_day);
    json.member("flat_traffic", growth->flat_traffic);
    json.member("cause", model::name_of(growth->cause));
    json.object("bytes_by_cause", [&] {
      for (std::size_t i = 0; i < model::kGrowthCauses; ++i)
        json.member(model::name_of(static_cast<model::GrowthCause>(i)), growth->by_cause.at(i));
    });
  });
}

}  // namespace

void write_disk_trends(JsonWriter& json, const PollResult& poll) {
  write_series(json, "disk_usage_ratio", poll.details->points(detect::kAllDisks), detect::kMillion);
  write_series(json, "published_bytes_per_second", poll.details->points(detect::kPublished), 1);
  const auto& reconstructed = poll.details->reconstructed;
  write_series(json, "reconstructed_disk_usage_ratio", reconstructed.at(detect::kAllDisks), detect::kMillion);
  write_series(json, "reconstructed_published_bytes_per_second", reconstructed.at(detect::kPublishedToBacklogs), 1);
  write_growth(json, poll.evaluation->cluster_growth());
  const auto* bookie = first_read_only(poll);
  json.object_or_null("first_read_only", bookie, [&] { write_bookie(json, poll, *bookie); });
}

http::ServerResponse get_bookies(const PollResult& poll, Query& query) {
  if (const auto error = query.error()) return error_response(400, *error);
  return json_response(formats::json_object([&](JsonWriter& json) {
    json.member("at_ms", poll.evaluation->at_ms);
    json.objects("bookies", poll.snapshot->bookies, [&](const auto& bookie) { write_bookie(json, poll, bookie); });
  }));
}

}  // namespace tidemark::daemon::web
