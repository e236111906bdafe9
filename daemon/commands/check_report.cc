#include "daemon/commands/check_report.h"

#include <fmt/format.h>

#include <algorithm>
#include <span>
#include <string>
#include <string_view>
#include <utility>

#include "base/json/json_writer.h"
#include "base/text/escape.h"
#include "daemon/cli/options.h"

namespace tidemark::daemon {
namespace {

std::string_view check_kind_name(CheckItem::Kind kind) {
  switch (kind) {
    case CheckItem::Kind::kEndpoint:
      return "endpoint";
    case CheckItem::Kind::kBroker:
      return "broker";
    case CheckItem::Kind::kBookie:
      return "bookie";
    case CheckItem::Kind::kOutage:
      return "outage";
    case CheckItem::Kind::kPrometheus:
      break;
  }
  return "prometheus";
}

// Returns the names of a status in JSON and in the text.
std::pair<std::string_view, std::string_view> check_status_names(CheckItem::Status status) {
  switch (status) {
    case CheckItem::Status::kOk:
      return {"ok", "ok"};
    case CheckItem::Status::kFailed:
      return {"failed", "FAIL"};
    case CheckItem::Status::kSkipped:
      break;
  }
  return {"skipped", "-"};
}

std::string check_item_text(const CheckItem& item) {
  if (item.kind == CheckItem::Kind::kOutage) return "critical: " + item.message;
  if (item.name.empty() || item.message.empty()) return item.name + item.message;
  if (item.kind == CheckItem::Kind::kBroker || item.kind == CheckItem::Kind::kBookie)
    return fmt::format("{} {}: {}", check_kind_name(item.kind), item.name, item.message);
  if (item.status == CheckItem::Status::kOk) return fmt::format("{}: {}", item.name, item.message);
  return fmt::format("{:<30} {}", item.name, item.message);
}

}  // namespace

std::string check_report_text(const ClusterCheckReport& report) {
  std::string text;
  const auto add = [&](std::string_view label, const std::string& line) {
    if (!line.empty()) text += fmt::format("{}{}\n", label, formats::escape_unprintable(line));
  };
  add("", report.version.empty()
              ? report.url
              : fmt::format("{} is cluster {}, Pulsar {}", report.url, report.cluster, report.version));
  add("  access mode: ", report.access_description);
  for (const std::string& limit : report.cannot_see) add("  cannot see: ", limit);
  for (const std::string& note : report.notes) add("  ", note);
  for (const CheckItem& item : report.items) {
    add(fmt::format("  {:<6}", check_status_names(item.status).second), check_item_text(item));
    add("        impact: ", item.impact);
  }
  add("  first denial: ", report.first_denial);
  for (const std::string& warning : report.warnings) add("  warning: ", warning);
  return text;
}

std::string check_reports_json(std::span<const ClusterCheckReport> reports) {
  const auto is_ok = [](const ClusterCheckReport& report) { return report.exit_status == kClean; };
  return formats::json_object([&](formats::JsonWriter& json) {
    json.member("ok", std::ranges::all_of(reports, is_ok));
    json.objects("clusters", reports, [&](const ClusterCheckReport& report) {
      json.member("url", report.url);
      json.member("ok", is_ok(report));
      json.member("reachable", report.exit_status != kUnreachable);
      json.member("cluster", formats::or_null(report.cluster));
      json.member("version", formats::or_null(report.version));
      json.member("access_mode", formats::or_null(report.access_mode));
      json.values("cannot_see", report.cannot_see);
      json.values("notes", report.notes);
      json.objects("checks", report.items, [&](const CheckItem& item) {
        json.member("kind", check_kind_name(item.kind));
        json.member("name", formats::or_null(item.name));
        json.member("status", check_status_names(item.status).first);
        json.member("message", formats::or_null(item.message));
        json.member("impact", formats::or_null(item.impact));
      });
      json.member("first_denial", formats::or_null(report.first_denial));
      json.values("warnings", report.warnings);
    });
  });
}

}  // namespace tidemark::daemon
