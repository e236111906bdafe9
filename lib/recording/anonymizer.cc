#include "recording/anonymizer.h"

#include <fmt/format.h>

#include <array>
#include <cmath>

#include "base/syntax.h"
#include "base/url.h"
#include "bookie/ledger_list.h"
#include "bookie/metrics.h"
#include "formats/json/json_writer.h"
#include "formats/json/sax_reader.h"
#include "formats/prometheus/metrics_reader.h"
#include "formats/text/base64.h"
#include "model/names.h"
#include "pulsar/cluster_responses.h"
#include "recording/anonymous_json.h"

namespace tidemark::recording {
namespace {

using pulsar::Endpoint;

std::string unescape_or_keep(std::string_view raw) {
  auto text = formats::unescape_json(raw);
  return text ? std::move(*text) : std::string(raw);
}

// Replaces the directory in a disk usage metric name, for example "_data_ledgers" with "dir_1".
std::string anonymize_metric_name(std::string_view name, AnonymousNames& names) {
  constexpr std::string_view kUsage = "_usage";
  static const Syntax disk_usage("bookie_(?:ledger_|index_)?dir_(.+)_usage");
  const auto dir = disk_usage.capture(name);
  if (dir.empty()) return std::string(name);
  const auto prefix = name.substr(0, name.size() - dir.size() - kUsage.size());
  return std::string(prefix) + names.replace(NameKind::kDirectory, dir) + std::string(kUsage);
}

std::string allowed_metric_labels(std::string_view labels) {
  constexpr std::array<std::string_view, 4> kAllowedLabels{"quantile", "success", "le", "journalIndex"};
  std::string kept;
  for (const auto name : kAllowedLabels) {
    const auto value = formats::find_label_value(labels, name);
    if (value) kept += fmt::format("{}{}=\"{}\"", kept.empty() ? "" : ",", name, *value);
  }
  return kept.empty() ? "" : "{" + kept + "}";
}

std::string format_metric_value(double value) {
  if (std::isnan(value)) return "NaN";
  if (std::isinf(value)) return value > 0 ? "+Inf" : "-Inf";
  return fmt::format("{}", value);
}

using formats::JsonWriter;
using model::LedgerUse;

// Returns the managed ledger name of a topic, "tenant/namespace/persistent/topic".
std::string managed_ledger(std::string_view topic) {
  const auto name = model::parse_topic(topic);
  if (!name) return {};
  return std::string(name->ns) + "/persistent/" + std::string(name->local);
}

std::string schema_id_of_topic(std::string_view topic) { return std::string(topic.substr(topic.find("://") + 3)); }

void write_ledger_custom_metadata(JsonWriter& json, const model::StoredLedger& ledger, AnonymousNames& names) {
  const auto tag = [&](std::string_view name, std::string_view value) {
    json.member(name, formats::encode_base64(value));
  };
  if (ledger.use == LedgerUse::kUnknown) return;
  tag("application", "pulsar");
  const auto topic = names.replace(NameKind::kTopic, ledger.topic);
  const auto cursor = ledger.cursor.empty() ? std::string{} : names.replace(NameKind::kCursor, ledger.cursor);
  switch (ledger.use) {
    case LedgerUse::kCursor:
      tag("pulsar/cursor", cursor);
      [[fallthrough]];
    case LedgerUse::kData:
      tag("component", "managed-ledger");
      return tag("pulsar/managed-ledger", managed_ledger(topic));
    case LedgerUse::kSchema:
      tag("component", "schema");
      return tag("pulsar/schemaId", schema_id_of_topic(topic));
    case LedgerUse::kCompacted:
      tag("component", "compacted-ledger");
      return tag("pulsar/compactedTopic", topic);
    default:
      tag("component", "delayed-index-bucket");
      tag("pulsar/delayedIndexTopic", topic);
      return tag("pulsar/delayedIndexCursor", cursor);
  }
}

void write_ledger(JsonWriter& json, const model::StoredLedger& ledger, AnonymousNames& names) {
  json.key(std::to_string(ledger.id));
  if (!ledger.created_ms && !ledger.bytes && ledger.use == LedgerUse::kUnknown) return json.null();
  json.begin_object();
  json.member("state", ledger.bytes ? "CLOSED" : "OPEN");
  json.member("length", ledger.bytes.value_or(0));
  json.member("writeQuorumSize", ledger.copies);
  json.member("ctime", ledger.created_ms);
  json.key("customMetadata");
  json.begin_object();
  write_ledger_custom_metadata(json, ledger, names);
  json.end_object();
  json.end_object();
}

// Anonymizes a bookie's ledger list. The names in it are base64-encoded, so the list is decoded and written again.
// Returns the JSON string "damaged" if `json` is malformed.
std::string anonymize_ledger_list(std::string_view json, AnonymousNames& names) {
  const auto ledgers = bookie::decode_ledger_list(json);
  if (!ledgers) return "\"damaged\"";
  JsonWriter writer;
  writer.begin_object();
  for (const auto& ledger : *ledgers) write_ledger(writer, ledger, names);
  writer.end_object();
  return writer.take();
}

}  // namespace

std::string strip_version_suffix(std::string_view version) {
  return std::string(version.substr(0, version.find_first_not_of("0123456789.")));
}

std::string anonymize_metrics_page(std::string_view text, AnonymousNames& names) {
  std::string out;
  formats::MetricsReader reader(text);
  while (const auto sample = reader.next()) {
    if (!sample->name.starts_with("bookie_") && !sample->name.starts_with("bookkeeper_") &&
        sample->name != bookie::kStartTimeMetric)
      continue;
    out += anonymize_metric_name(sample->name, names) + allowed_metric_labels(sample->labels) + " " +
           format_metric_value(sample->value) + "\n";
  }
  return out;
}

std::string Anonymizer::path(std::string_view path) {
  const auto route = pulsar::parse_path(path);
  const auto topic = [&] { return names_.replace(NameKind::kTopic, route.topic); };
  const auto ns = [&] { return names_.replace(NameKind::kNamespace, route.ns); };
  if (is_topic_policy(route.endpoint))
    return pulsar::topic_path(topic(), route.endpoint, pulsar::parse_policy_query(path));
  switch (route.endpoint) {
    case Endpoint::kBrokers: {
      constexpr std::string_view kBrokers = "/brokers/";
      path = path.substr(0, path.find_first_of("?#"));
      const auto at = path.find(kBrokers);
      if (at == std::string_view::npos) return "/admin/v2/brokers";
      return pulsar::brokers_path(cluster(urls::form_decode(path.substr(at + kBrokers.size()))));
    }
    case Endpoint::kNamespaces:
      return pulsar::namespaces_path(names_.replace(NameKind::kTenant, route.tenant));
    case Endpoint::kPolicies:
      return pulsar::policies_path(ns());
    case Endpoint::kTopics:
      return pulsar::topics_path(ns());
    case Endpoint::kPartitionedTopics:
      return pulsar::partitioned_topics_path(ns());
    case Endpoint::kScalableTopics:
      return pulsar::scalable_topics_path(ns());
    case Endpoint::kSegmentStats:
      return pulsar::segment_stats_path(topic(), route.segment);
    // A Pulsar function's default subscription is named "tenant/namespace/function". Anonymize the namespace in this
    // path like a subscription name, so that the two still match on replay.
    case Endpoint::kFunctions:
      return pulsar::functions_path(names_.replace(NameKind::kCursor, route.ns), pulsar::requests_sinks(path));
    case Endpoint::kLedgerList: {
      const auto page = pulsar::parse_ledger_page_number(path);
      return page ? pulsar::ledger_list_path(*page) : pulsar::ledger_list_path();
    }
    case Endpoint::kRegisteredBookies:
      return pulsar::bookies_registered_path(pulsar::requests_read_only_bookies(path));
    case Endpoint::kOther:
      return "/other";
    default:
      return route.topic.empty() ? pulsar::fixed_path(route.endpoint) : pulsar::topic_path(topic(), route.endpoint);
  }
}

std::string Anonymizer::body(const model::Exchange& exchange) {
  const auto endpoint = pulsar::parse_path(exchange.path).endpoint;
  if (endpoint == Endpoint::kOther) return "null";
  if (endpoint == Endpoint::kBookieMetrics) return formats::quote_json(anonymize_metrics_page(exchange.body, names_));
  if (endpoint == Endpoint::kLedgerList) return anonymize_ledger_list(exchange.body, names_);
  if (endpoint == Endpoint::kVersion)
    return formats::quote_json(strip_version_suffix(pulsar::decode_version(exchange.body)));
  const auto result = anonymize_json(endpoint, exchange.body, names_);
  return result.valid ? result.text : formats::quote_json(result.text);
}

std::string Anonymizer::broker_stats_key(std::size_t depth, std::string_view raw) {
  switch (depth) {
    case 0:
      return names_.replace(NameKind::kNamespace, unescape_or_keep(raw));
    case 1:
      return is_bundle_range(raw) ? std::string(raw) : std::string{};
    case 2:
      return is_topic_domain(raw) ? std::string(raw) : std::string{};
    default:
      return names_.replace(NameKind::kTopic, unescape_or_keep(raw));
  }
}

std::string Anonymizer::broker_stats_topic(std::string_view object) {
  // Reuse the anonymization rules for topic stats, because they also cover the fields of a topic in broker stats.
  return anonymize_json(Endpoint::kStats, object, names_).text;
}

}  // namespace tidemark::recording
