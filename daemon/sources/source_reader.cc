#include "daemon/sources/source_reader.h"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <system_error>

#include "base/lookup.h"
#include "base/units.h"
#include "config/cluster_rules.h"
#include "config/load.h"
#include "history/state_file/state_folder.h"
#include "poller/inventory/memory_budget.h"

namespace tidemark::daemon {
namespace {

using ProblemKind = SourceProblem::Kind;

Source source_from_summary(Source::Kind kind, const std::string& location, const history::StateSnapshot& summary) {
  return {.kind = kind,
          .location = location,
          .label = summary.cluster,
          .poll_ms = summary.poll_ms,
          .profile = summary.profile};
}

SourceProblem daemon_problem(const SourceName& name, const Error& error) {
  if (name.named_by == NamedBy::kUser) return {ProblemKind::kNamedDaemonMissing, error};
  if (name.named_by == NamedBy::kPlan) return {ProblemKind::kPlanDaemonMissing, error};
  const bool is_unusable = equals_any(error.code(), {Errc::kMalformed, Errc::kTooLarge});
  return {is_unusable ? ProblemKind::kUnusableAnswer : ProblemKind::kNotUsed, error};
}

// A daemon without a configured name calls its state file after the first host of its URL.
bool is_state_file_of(const std::string& path, const config::Cluster& cluster) {
  const Result<urls::ClusterUrl> url = urls::parse_cluster_url(cluster.url);
  if (!url) return false;
  const std::string name = cluster.name.empty() ? url->hosts.front().authority() : cluster.name;
  return path == state_file::StateFolder::state_file_path_in(std::filesystem::path(path).parent_path(), name);
}

// What the user has named comes first. A port is more recent than a file.
int rank_of(const Source& source) {
  if (source.kind == Source::Kind::kConfigFile) return 4;
  return (source.is_named ? 0 : 2) + (source.kind == Source::Kind::kDaemon ? 0 : 1);
}

// A scan that starts from a history peaks at about three times the history's memory. A command's budget is about twice
// memory.max_bytes, so this is a third of that limit.
std::size_t max_history_bytes(const config::Settings& settings) {
  return inventory::MemoryBudget::for_command(settings.memory.max_bytes).max_topic_bytes() / 6;
}

}  // namespace

Result<SourceReader> SourceReader::create(const ClusterSettings& settings, SourceNames names) {
  SourceReader reader;
  reader.own_ = settings;
  reader.names_ = std::move(names);
  if (reader.names_.daemons.empty()) return reader;
  const NamedBy named_by = reader.names_.daemons.front().named_by;
  // Any local user can open the default port, and a plan can be edited, so neither gets a password or a certificate.
  config::DaemonAccess access = named_by == NamedBy::kNobody ? config::DaemonAccess{} : settings.all.daemon;
  if (named_by != NamedBy::kUser) {
    access.auth = {};
    access.tls.cert_file = access.tls.key_file = "";
  }
  Result<std::unique_ptr<DaemonClient>> client = DaemonClient::create(access, max_history_bytes(settings.all));
  if (!client) return client.error();
  reader.client_ = std::move(*client);
  return reader;
}

Sources SourceReader::find(const Identify& identify) {
  Sources sources;
  const Result<const config::Settings*> read = read_service_config();
  if (!read && own_.arguments.config.empty()) {
    const std::string advice =
        ". That file may have silences for this cluster. Correct it, run the command as a user "
        "who can read it, or name the daemon with --daemon";
    sources.problems.push_back({ProblemKind::kUnusableFile, {Errc::kConfig, read.error().text() + advice}});
  }
  const config::Settings* service = read ? *read : nullptr;
  std::vector<Candidates> seen;
  for (const SourceName& name : names_.daemons) seen.push_back(read_daemon(name));
  for (const SourceName& name : state_folders(service)) {
    seen.push_back(read_state_folder(name));
    for (Source& source : seen.back().sources) add_url_to_old_file(source, service);
  }

  const auto has_sources = [](const Candidates& one) { return !one.sources.empty(); };
  history::ClusterIdentity cluster = std::ranges::any_of(seen, has_sources) ? identify() : history::ClusterIdentity{};
  cluster.url = own_.cluster.url;
  for (const Candidates& candidates : seen) choose_among(candidates, cluster, sources);
  if (service != nullptr) add_service_config(*service, seen, cluster, sources);
  std::ranges::stable_sort(sources.found, {}, rank_of);
  return sources;
}

Result<history::StateSnapshot> SourceReader::read_history(const Source& source, const inventory::Filter& places,
                                                          const history::TopicFilter& wanted, std::size_t held_bytes) {
  const std::size_t limit = max_history_bytes(own_.all);
  const std::size_t max_bytes = limit - std::min(limit, held_bytes);
  if (source.kind == Source::Kind::kDaemon)
    return client_->read_history(source.location, source.position, places, wanted, max_bytes);
  state_file::LoadedState loaded =
      state_file::read_state_file(source.location, wanted, history::Extent::kWhole, max_bytes);
  if (!loaded.snapshot)
    return Error{Errc::kIo, loaded.error.empty() ? source.location + ": was deleted" : loaded.error};
  // A part of the history is not enough, because the rest may show that a subscription is in use.
  if (loaded.snapshot->omitted > 0) {
    return Error{Errc::kTooLarge, fmt::format("{}: the history needs more than {}; {}", source.location,
                                              format_bytes(static_cast<std::int64_t>(max_bytes)), kLargeHistoryAdvice)};
  }
  if (loaded.follows_crash) loaded.snapshot->history.mark_crash();
  return std::move(*loaded.snapshot);
}

SourceReader::Candidates SourceReader::read_daemon(const SourceName& name) {
  constexpr std::size_t kMaxClusters = 1000;
  Candidates daemon{name};
  for (std::size_t position = 0, clusters = 1; position < clusters; ++position) {
    const Result<history::StateSnapshot> summary = client_->read_summary(name.location, position);
    const bool is_absent = !summary && summary.error().code() == Errc::kNetwork && name.named_by == NamedBy::kNobody;
    if (is_absent) return {name};
    if (!summary) return {name, {}, {daemon_problem(name, summary.error())}};
    Source& source = daemon.sources.emplace_back(source_from_summary(Source::Kind::kDaemon, name.location, *summary));
    source.position = position;
    clusters = source.profile.clusters;
    Result<void> parsed = parse_rules_of(source);
    if (parsed && (!source.rules || clusters > kMaxClusters))
      parsed = Error{Errc::kMalformed, name.location + ": the daemon's answer is damaged"};
    if (!parsed) return {name, {}, {daemon_problem(name, parsed.error())}};
  }
  return daemon;
}

SourceReader::Candidates SourceReader::read_state_folder(const SourceName& name) {
  namespace fs = std::filesystem;
  Candidates folder{.name = name, .is_folder = true};
  std::error_code error;
  for (fs::directory_iterator entry(name.location, error), end; entry != end; entry.increment(error)) {
    if (entry->path().extension() == ".state") read_state_file(entry->path(), folder);
  }
  if (error == std::errc::permission_denied) {
    const std::string text =
        fmt::format("{}: cannot be read: {}. Run this command as the daemon's user, or name the daemon with --daemon",
                    name.location, error.message());
    folder.problems.push_back({ProblemKind::kUnusableFile, {Errc::kConfig, text}});
  }
  std::ranges::sort(folder.sources, std::greater{}, &Source::poll_ms);
  return folder;
}

void SourceReader::read_state_file(const std::string& path, Candidates& folder) {
  // The folder changes when the daemon records a clean shutdown.
  const std::array<FileStamp, 2> stamps{stamp_of(path), stamp_of(folder.name.location)};
  auto& [read_stamps, loaded] = summaries_[path];
  if (std::exchange(read_stamps, stamps) != stamps)
    loaded = state_file::read_state_file(path, {}, history::Extent::kSummary);
  std::string problem = loaded.error;
  if (loaded.snapshot) {
    Source source = source_from_summary(Source::Kind::kStateFile, path, *loaded.snapshot);
    source.may_lack_polls = loaded.follows_crash;
    if (!problem.empty()) source.damage = std::exchange(problem, {}) + ", so its latest snapshot is lost";
    if (is_within(kMaxSourceAge, source.poll_ms, SystemClock{}.now())) {
      if (const Result<void> parsed = parse_rules_of(source); !parsed) source.damage = parsed.error().text();
    }
    folder.sources.push_back(std::move(source));
  }
  if (!problem.empty()) folder.problems.push_back({ProblemKind::kUnusableFile, {Errc::kConfig, problem}});
}

Result<void> SourceReader::parse_rules_of(Source& source) {
  if (source.profile.rules.empty()) return {};
  auto& [list, settings] = rules_[{source.location, source.position}];
  if (list != source.profile.rules) {
    Result<config::Settings> parsed = config::parse_rules(source.profile.rules, source.profile.cluster.url);
    if (!parsed) {
      return Error{Errc::kMalformed, fmt::format("{}: cannot use the daemon's settings: {}. Use the daemon's version",
                                                 source.location, parsed.error().text())};
    }
    list = source.profile.rules;
    settings = std::make_shared<const config::Settings>(std::move(*parsed));
  }
  source.rules = settings;
  return {};
}

Result<const config::Settings*> SourceReader::read_service_config() {
  std::error_code ignored;
  if (!has_default_config() || std::filesystem::equivalent(own_.arguments.config, kDefaultConfigFile, ignored))
    return nullptr;
  const FileStamp stamp = stamp_of(kDefaultConfigFile);
  if (!service_config_ || service_config_->first != stamp) {
    config::ValidationErrors errors;
    Result<config::Settings> file = config::load_file(kDefaultConfigFile, errors);
    if (file && !errors.empty()) file = errors.all();
    service_config_.emplace(stamp, std::move(file));
  }
  const Result<config::Settings>& file = service_config_->second;
  if (!file) return file.error();
  return &*file;
}

std::vector<SourceName> SourceReader::state_folders(const config::Settings* service) const {
  std::vector<SourceName> all = names_.state_folders;
  if (service != nullptr && names_.reads_service_state && !service->state.path.empty())
    all.push_back({service->state.path, NamedBy::kNobody});
  std::vector<SourceName> distinct;
  for (const SourceName& name : all) {
    const auto is_same_folder = [&](const SourceName& earlier) {
      std::error_code ignored;
      return earlier.location == name.location || std::filesystem::equivalent(earlier.location, name.location, ignored);
    };
    const auto earlier = std::ranges::find_if(distinct, is_same_folder);
    if (earlier == distinct.end()) {
      distinct.push_back(name);
    } else {
      earlier->named_by = std::max(earlier->named_by, name.named_by);
    }
  }
  return distinct;
}

// A state file of version 1.0.0 has no URL, but its name shows the URL or the configured cluster.
void SourceReader::add_url_to_old_file(Source& source, const config::Settings* service) const {
  if (!source.profile.cluster.url.empty()) return;
  std::vector<config::Cluster> clusters(1);
  clusters.front().url = own_.cluster.url;
  if (service != nullptr) clusters.insert(clusters.end(), service->clusters.begin(), service->clusters.end());
  for (const config::Cluster& cluster : clusters) {
    if (is_state_file_of(source.location, cluster)) source.profile.cluster.url = cluster.url;
  }
}

void SourceReader::choose_among(Candidates candidates, const history::ClusterIdentity& cluster,
                                Sources& sources) const {
  const auto& [location, named_by] = candidates.name;
  const std::size_t others = std::erase_if(candidates.sources, [&](const Source& source) {
    return compare_clusters(source.profile.cluster, cluster) == ClusterMatch::kDifferent;
  });
  for (Source& source : candidates.sources) {
    const bool is_meant = candidates.sources.size() == 1 || source.label == own_.cluster.name;
    source.is_named = named_by != NamedBy::kNobody && is_meant;
    source.authority = authority_of(source, cluster);
    if (!source.damage.empty())
      sources.problems.push_back({ProblemKind::kUnusableFile, {Errc::kConfig, source.damage}});
    sources.found.push_back(source);
  }
  sources.problems.insert(sources.problems.end(), candidates.problems.begin(), candidates.problems.end());
  if (!candidates.sources.empty() || !candidates.problems.empty()) return;
  const std::string text =
      location + (others > 0 ? ": not used, because its daemon monitors another cluster" : ": state file not found");
  const bool is_required_folder = named_by >= NamedBy::kPlan && candidates.is_folder;
  if (others > 0 || named_by != NamedBy::kNobody)
    sources.problems.push_back(
        {is_required_folder ? ProblemKind::kUnusableFile : ProblemKind::kNotUsed, {Errc::kConfig, text}});
}

// A configuration file has only a URL. A daemon that uses this URL tells which cluster is behind it.
void SourceReader::add_service_config(const config::Settings& service, const std::vector<Candidates>& seen,
                                      const history::ClusterIdentity& cluster, Sources& sources) const {
  const auto has_our_url = [&](const config::Cluster& entry) { return is_same_url(entry.url, cluster.url); };
  const bool lists_our_url = std::ranges::any_of(service.clusters, has_our_url);
  for (const config::Cluster& entry : service.clusters) {
    if (lists_our_url && !has_our_url(entry)) continue;
    Source source{.kind = Source::Kind::kConfigFile, .location = kDefaultConfigFile};
    source.profile.cluster.url = entry.url;
    for (const Candidates& candidates : seen) {
      for (const Source& other : candidates.sources) {
        const bool identifies =
            source.profile.cluster.name.empty() && is_same_url(other.profile.cluster.url, entry.url);
        if (identifies && !lists_our_url) source.profile.cluster = other.profile.cluster;
      }
    }
    if (compare_clusters(source.profile.cluster, cluster) == ClusterMatch::kDifferent) continue;
    source.is_named = lists_our_url && own_.arguments.config.empty();
    source.authority = authority_of(source, cluster);
    auto rules = std::make_shared<config::Settings>(config::with_rules_for_cluster(service, entry.name));
    rules->clusters = {entry};
    source.rules = std::move(rules);
    sources.found.push_back(std::move(source));
  }
}

}  // namespace tidemark::daemon
