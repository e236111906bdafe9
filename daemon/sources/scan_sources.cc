#include "daemon/sources/scan_sources.h"

#include <fmt/format.h>

#include <algorithm>
#include <memory>
#include <set>
#include <utility>

#include "daemon/cli/admin_session.h"
#include "daemon/sources/merge_history.h"
#include "monitor/from_settings.h"
#include "pulsar/cluster_responses.h"

namespace tidemark::daemon {
namespace {

// The scan that follows reports why a request fails, so a failure only leaves the identity unknown.
history::ClusterIdentity read_identity(const ClusterSettings& own) {
  const Result<std::unique_ptr<AdminSession>> session = AdminSession::create(own.all, own.cluster);
  if (!session) return {};
  const Result<model::BrokerDefaults> defaults = (*session)->read(
      pulsar::fixed_path(pulsar::Endpoint::kRuntimeConfiguration), pulsar::decode_runtime_configuration);
  return defaults ? identity_of(*defaults) : history::ClusterIdentity{};
}

Error missing_daemon_error(const Error& cause) {
  return {Errc::kNetwork, cause.text() + ". To continue without a daemon's history and settings, pass --daemon none"};
}

// merge_history() briefly has two lists of the topics.
std::size_t held_bytes(const history::StateSnapshot& state) {
  return state.history.bytes() + 2 * sizeof(history::SavedTopic) * state.history.topics.size();
}

// In a shard's pod, a command reads that shard's namespaces unless the user asks for others.
bool reaches_beyond_shard(const Sources& sources, const config::Cluster& cluster, const inventory::Filter& places) {
  const Result<model::Shard> own = monitor::resolve_shard(cluster, monitor::host_name());
  const auto is_other_shard = [&](const Source& source) {
    return source.kind == Source::Kind::kDaemon && source.is_named && own && source.shard() != *own;
  };
  return places.has_place() || std::ranges::any_of(sources.found, is_other_shard);
}

}  // namespace

Result<ScanSources> ScanSources::find(const ClusterSettings& own, const inventory::Filter& places) {
  Result<SourceNames> names = SourceNames::choose(own);
  if (!names) return names.error();
  Result<SourceReader> reader = SourceReader::create(own, std::move(*names));
  if (!reader) return reader.error();
  Sources sources = reader->find([&] { return read_identity(own); });
  if (const std::optional<Error> missing = sources.problem(SourceProblem::Kind::kNamedDaemonMissing))
    return missing_daemon_error(*missing);
  std::ranges::for_each(sources.notes(SystemClock{}.now()), print_note);
  ScanSources found(std::move(*reader), std::move(sources), own);
  if (reaches_beyond_shard(found.sources_, own.cluster, places)) found.settings_.cluster.shards = 1;
  return found;
}

ScanSources::ScanSources(SourceReader reader, Sources sources, const ClusterSettings& own)
    : reader_(std::move(reader)), sources_(std::move(sources)), settings_(sources_.add_rules_to(own)) {}

// The daemon's totals are compared with the scan's. For other topics, they would show a false drop or rise.
bool ScanSources::has_same_topics(const Source& source, const inventory::Filter& filter) const {
  const config::Cluster& scanned = settings_.cluster;
  if (!source.rules) return !filter.is_set();
  const config::Cluster& monitored = source.rules->clusters.front();
  const model::NameSet tenants = monitored.tenant.empty() ? model::NameSet{} : model::NameSet{monitored.tenant};
  const Result<model::Shard> shard = monitor::resolve_shard(scanned, monitor::host_name());
  return filter.only_namespaces.empty() && filter.only_topics.empty() && filter.only_tenants == tenants &&
         filter.namespaces == monitored.namespaces && shard && *shard == source.shard();
}

Result<std::optional<history::StateSnapshot>> ScanSources::read_history(const inventory::Filter& filter) {
  const TimeMs now = SystemClock{}.now();
  std::optional<history::StateSnapshot> merged;
  Sources earlier;
  for (const Source& source : sources_.found) {
    if (!source.has_history()) continue;
    // A file also has the consumer fields that a daemon withholds from a request without a login.
    std::set<std::string, std::less<>> incomplete;
    if (merged && source.kind == Source::Kind::kStateFile) incomplete = topics_with_withheld_consumers(merged->history);
    bool adds_namespace = !merged;
    const history::TopicFilter wanted = [&](std::string_view topic) {
      if (!filter.matches_topic(std::string(topic))) return false;
      if (earlier.covers(model::namespace_of(topic), now)) return incomplete.contains(topic);
      adds_namespace = true;
      return true;
    };
    const bool is_whole = !merged && has_same_topics(source, filter);
    Result<history::StateSnapshot> read =
        reader_.read_history(source, is_whole ? inventory::Filter{} : filter,
                             is_whole ? history::TopicFilter{} : wanted, merged ? held_bytes(*merged) : 0);
    if (!read) return missing_daemon_error(read.error());
    if (adds_namespace) print_note(describe_history(source, now));
    if (merged) {
      merge_history(std::move(*read), *merged);
    } else {
      merged = std::move(*read);
    }
    earlier.found.push_back(source);
  }
  return merged;
}

std::optional<std::string> ScanSources::coverage_note(std::vector<std::string> namespaces) const {
  const TimeMs now = SystemClock{}.now();
  std::erase_if(namespaces, [&](const std::string& ns) { return sources_.covers(ns, now); });
  if (namespaces.empty() || names().daemons.empty()) return std::nullopt;
  const auto is_shard = [](const Source& source) { return source.has_history() && source.shard().count > 1; };
  return fmt::format(
      "No daemon covers {}, so a silence or a recent consumer there is unknown. {}", describe_namespaces(namespaces),
      std::ranges::any_of(sources_.found, is_shard) ? "Name every shard with --daemon URL."
                                                    : "If a daemon runs elsewhere, name it with --daemon URL.");
}

}  // namespace tidemark::daemon
