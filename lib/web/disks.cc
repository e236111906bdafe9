// GET /api/v1/bookies, and the disk trends of the overview.

#include "detector/bookie/disks.h"

#include <algorithm>

#include "advice/risk.h"
#include "base/units.h"
#include "detector/constants.h"
#include "detector/forecast/disk_history.h"
#include "detector/forecast/forecast.h"
#include "detector/forecast/forecast_text.h"
#include "web/endpoints.h"
#include "web/json_values.h"

namespace tidemark::web {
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

// Returns nullptr for the disks of an unregistered bookie.
const results::DiskForecast* find_forecast(const results::Evaluation& evaluation, const results::Disk& disk) {
  const auto found = std::ranges::find_if(
      evaluation.disks, [&](const auto& one) { return one.bookie == disk.bookie && one.dir == disk.dir; });
  return found != evaluation.disks.end() ? &*found : nullptr;
}

void write_forecast(JsonWriter& json, const monitor::PollResult& poll, const results::DiskForecast* disk) {
  const auto& evaluation = *poll.evaluation;
  if (disk == nullptr || !disk->is_known()) return json.member("forecast", nullptr);
  json.object("forecast", [&] {
    json.member("ratio_per_day", disk->per_day);
    json.member("full_ms", disk->full_ms);
    json.member("severity", model::name_of(disk->severity));
    json.member("condition", or_null(detector::condition_text(evaluation, disk->assumption)));
    json.member("summary", detector::outlook_text(*poll.snapshot, evaluation, *disk));
  });
}

std::optional<std::string_view> status_name(const model::BookieView& bookie) {
  switch (bookie.state()) {
    case model::BookieState::kWritable:
      return "writable";
    case model::BookieState::kReadOnly:
      return "read_only";
    case model::BookieState::kUnregistered:
      return "unregistered";
    case model::BookieState::kNotResponding:
      return "not_responding";
    case model::BookieState::kUnknown:
      break;
  }
  return std::nullopt;
}

void write_bookie(JsonWriter& json, const monitor::PollResult& poll, const model::BookieView& bookie) {
  json.member("name", bookie.name);
  json.member("reachable", bookie.reachable);
  json.member("problem", or_null(bookie.problem));
  json.member("status", status_name(bookie));
  json.member("capacity_bytes", bookie.capacity_bytes);
  json.member("live_bytes", bookie.live_bytes);
  const results::BookieDisks& disks = poll.evaluation->measured_disks.of(bookie.name);
  json.member("limit_ratio", disks.limit);
  std::vector<results::Disk> directories = disks.directories;
  std::ranges::stable_sort(directories, [&](const results::Disk& a, const results::Disk& b) {
    const auto* forecast = find_forecast(*poll.evaluation, a);
    return forecast != nullptr ? detector::is_more_urgent(*forecast, *find_forecast(*poll.evaluation, b))
                               : a.usage > b.usage;
  });
  json.objects("disks", directories, [&](const results::Disk& disk) {
    const bool index = detector::is_index_disk(disk);
    json.member("directory", std::string_view(disk.dir).substr(index ? model::kIndexDirPrefix.size() : 0));
    json.member("index", index);
    json.member("usage_ratio", disk.usage);
    write_series(json, "history", poll.details->points(detector::disk_series_name(bookie.name, disk.dir)), kMillion);
    write_forecast(json, poll, find_forecast(*poll.evaluation, disk));
  });
}

// Returns a read-only bookie that pages, or else the one whose disk fills first, or nullptr.
const model::BookieView* first_bookie_to_fill(const monitor::PollResult& poll) {
  const model::Finding* read_only = advice::full_or_needed_bookie(*poll.evaluation);
  const auto* disk = detector::most_urgent_disk(*poll.evaluation);
  const model::BookieView* first = nullptr;
  for (const auto& bookie : poll.snapshot->bookies) {
    if (read_only != nullptr && read_only->subject == bookie.name) return &bookie;
    if (disk != nullptr && disk->full_ms && disk->bookie == bookie.name) first = &bookie;
  }
  return first;
}

}  // namespace

void write_disk_trends(JsonWriter& json, const monitor::PollResult& poll) {
  write_series(json, "disk_usage_ratio", poll.details->points(detector::kMeanDiskUsageSeries), kMillion);
  write_series(json, "published_bytes_per_second", poll.details->points(detector::kPublishRateSeries), 1);
  const auto* bookie = first_bookie_to_fill(poll);
  json.object_or_null("first_full", bookie, [&] { write_bookie(json, poll, *bookie); });
}

http::ServerResponse get_bookies(const monitor::PollResult& poll, Query& query) {
  if (const auto error = query.error()) return error_response(400, *error);
  return json_response(formats::json_object([&](JsonWriter& json) {
    json.member("at_ms", poll.evaluation->at_ms);
    json.objects("bookies", detector::bookies_by_urgency(*poll.snapshot, *poll.evaluation),
                 [&](const auto* bookie) { write_bookie(json, poll, *bookie); });
  }));
}

}  // namespace tidemark::web
