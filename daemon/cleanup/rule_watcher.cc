#include "daemon/cleanup/rule_watcher.h"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <cstdlib>

#include "base/units.h"
#include "config/cluster_rules.h"
#include "monitor/from_settings.h"

namespace tidemark::daemon {
namespace {

Error unusable_file_error(const std::string& problem) {
  return {Errc::kConfig, problem +
                             ". Pass --state DIR if the daemon's history is elsewhere, or --set state.path= to "
                             "continue without the state files."};
}

// A daemon that cannot write its file, for example on a full disk, may have seen a consumer return since the snapshot.
Result<void> check_is_recent(const Source& file, Duration default_interval, TimeMs now) {
  if (!file.has_history() || !file.may_lack_polls) return {};
  const Duration age{now - file.poll_ms};
  const Duration interval = file.rules ? file.rules->poll.interval : default_interval;
  if (age <= state_file::kMaxSaveInterval + 3 * interval) return {};
  return Error{Errc::kConfig,
               fmt::format("{}: the daemon has not saved its history for {}, and may have seen a consumer since then. "
                           "Check that it is running and can write the file, or pass --set state.path= to continue "
                           "without the history.",
                           file.location, format_duration(age))};
}

}  // namespace

Result<RuleWatcher> RuleWatcher::create(const CleanupSettings& settings, const PlanFile& file) {
  Result<SourceNames> names = SourceNames::choose(settings, settings.plan_source.daemons, settings.plan_source.state);
  if (!names) return names.error();
  Result<SourceReader> reader = SourceReader::create(settings, std::move(*names));
  if (!reader) return reader.error();
  return RuleWatcher(settings, file, std::move(*reader));
}

RuleWatcher::RuleWatcher(const CleanupSettings& settings, const PlanFile& file, SourceReader reader)
    : file_(&file), own_(settings), reader_(std::move(reader)), config_stamp_(stamp_of(settings.arguments.config)) {
  for (const plan::PlannedRemoval* member : file.plan().all_members())
    places_.only_namespaces.emplace(cleanup::two_part_namespace_of(member->topic));
}

void RuleWatcher::find_sources() {
  sources_ = reader_.find([&] { return cluster_; });
}

void RuleWatcher::hold_on_to_sources(const std::vector<std::string>& namespaces) {
  const TimeMs now = SystemClock{}.now();
  for (const Source& source : sources_.found) {
    if (source.kind != Source::Kind::kConfigFile) held_sources_.emplace(source.location, source.kind);
  }
  std::ranges::copy_if(namespaces, std::back_inserter(held_namespaces_),
                       [&](const std::string& ns) { return sources_.covers(ns, now); });
}

Result<const cleanup::Rules*> RuleWatcher::current() {
  constexpr Duration kMaxAge = std::chrono::seconds{1};
  // The system clock also advances while the machine sleeps.
  const TimeMs now = SystemClock{}.now();
  std::vector<FileStamp> stamps = file_stamps();
  if (read_ms_ && std::abs(now - *read_ms_) < kMaxAge.count() && stamps == read_stamps_) return &rules_;
  expire();
  if (const Result<void> read = refresh(); !read) return Error{Errc::kConfig, read.error().text()};
  read_ms_ = now;
  read_stamps_ = std::move(stamps);
  return &rules_;
}

std::vector<FileStamp> RuleWatcher::file_stamps() const {
  std::vector<FileStamp> stamps{stamp_of(own_.arguments.config)};
  for (const Source& source : sources_.found) {
    if (source.kind != Source::Kind::kDaemon) stamps.push_back(stamp_of(source.location));
  }
  return stamps;
}

Result<void> RuleWatcher::refresh() {
  find_sources();
  if (Result<void> read = reread_own_files(); !read) return read;
  ClusterSettings merged = sources_.add_rules_to(own_);
  merged.all = config::with_rules_for_cluster(std::move(merged.all), merged.cluster.name);
  detector::Thresholds thresholds = monitor::thresholds_from_settings(merged.all);
  Result<detector::OriginPatterns> origins = detector::OriginPatterns::compile(thresholds.origins);
  if (!origins) return origins.error();
  rules_.origins = std::move(*origins);
  rules_.silences = detector::Silences(std::move(thresholds.silences));
  rules_.overrides = std::move(merged.all.detect.overrides);
  rules_.namespaces = std::move(merged.cluster.namespaces);
  if (Result<void> usable = check_sources(SystemClock{}.now()); !usable) return usable;
  return read_histories();
}

Result<void> RuleWatcher::reread_own_files() {
  if (Result<void> unchanged = file_->check_unchanged(); !unchanged) return unchanged;
  const FileStamp stamp = stamp_of(own_.arguments.config);
  if (stamp == config_stamp_) return {};
  Result<ClusterSettings> edited = ClusterSettings::load(own_.arguments);
  if (!edited) return edited.error();
  own_ = std::move(*edited);
  config_stamp_ = stamp;
  return {};
}

Result<void> RuleWatcher::check_sources(TimeMs now) const {
  if (const std::optional<Error> answer = sources_.problem(SourceProblem::Kind::kUnusableAnswer))
    return Error{Errc::kConfig, answer->text() + ". To continue without that daemon, pass --daemon none."};
  for (const auto& [location, kind] : held_sources_) {
    if (std::ranges::count(sources_.found, location, &Source::location) > 0) continue;
    if (kind == Source::Kind::kDaemon)
      return Error{Errc::kConfig, location + ": the daemon has stopped answering, so a new silence would be missed."};
    if (!sources_.has_daemon()) return unusable_file_error(location + ": the state file can no longer be read");
  }
  for (const std::string& ns : held_namespaces_) {
    if (!sources_.covers(ns, now) && rules_.namespaces.contains(ns))
      return Error{Errc::kConfig, fmt::format("no daemon covers {} any more.", ns)};
  }
  if (sources_.has_daemon()) return {};
  if (const std::optional<Error> file = sources_.problem(SourceProblem::Kind::kUnusableFile))
    return unusable_file_error(file->text());
  for (const Source& source : sources_.found) {
    if (Result<void> recent = check_is_recent(source, own_.all.poll.interval, now); !recent) return recent;
  }
  return {};
}

Result<void> RuleWatcher::read_histories() {
  if (!places_.has_place()) return {};
  const auto is_planned = [&](std::string_view topic) { return places_.matches_topic(std::string(topic)); };
  bool has_changed = false;
  for (const Source& source : sources_.found) {
    if (!source.has_history()) continue;
    auto& [poll_ms, activity] = histories_[{source.location, source.position}];
    if (poll_ms == source.poll_ms) continue;
    Result<history::StateSnapshot> state = reader_.read_history(source, places_, is_planned);
    if (!state) return state.error();
    history::History restored;
    restored.restore(std::move(state->history));
    activity = cleanup::RecordedActivity(restored);
    poll_ms = source.poll_ms;
    has_changed = true;
  }
  if (!has_changed) return {};
  rules_.history = {};
  for (const auto& [key, read] : histories_) rules_.history.add(read.second);
  return {};
}

std::vector<std::string> RuleWatcher::describe() const {
  const TimeMs now = SystemClock{}.now();
  std::vector<std::string> lines = sources_.notes(now);
  if (!own_.arguments.config.empty()) lines.push_back("Configuration: " + own_.arguments.config);
  for (const Source& source : sources_.found) {
    const bool repeats_daemon = source.kind == Source::Kind::kStateFile && sources_.has_daemon();
    if (source.has_history() && !repeats_daemon) lines.push_back(describe_history(source, now));
  }
  if (!sources_.has_history())
    lines.emplace_back("No daemon's history is used, so the checks rely on the brokers alone.");
  return lines;
}

}  // namespace tidemark::daemon
