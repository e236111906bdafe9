#include "daemon/cleanup_tool/compaction.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>

#include "base/units.h"
#include "detect/rules/constants.h"
#include "formats/text/escape.h"
#include "inventory/topology.h"
#include "pulsar/cluster_responses.h"

namespace tidemark::daemon {
namespace {

// Bookie names by the note that applies to them, so that a step for the whole cluster is printed once.
using BookieNotes = std::map<std::string, std::vector<std::string>>;

std::string format_bookie_notes(BookieNotes notes) {
  notes.erase("");
  std::string text;
  for (const auto& [note, names] : notes)
    text += formats::escape_unprintable(fmt::format("{}: {}", fmt::join(names, ", "), note)) + "\n";
  return text;
}

std::string format_disk_usage(double ratio) { return ratio > 0 ? fmt::format("{:.0f}%", 100 * ratio) : "unknown"; }

std::string note_before_compaction(const BookieReading& bookie) {
  if (!bookie.problem.empty()) return "Cannot be compacted. " + bookie.problem;
  if (bookie.has_room(bookie.settings.major_threshold)) return {};
  return "There may be too little room to compact, so unused entry logs are deleted first. If that is not enough: " +
         bookie.room_advice();
}

std::string note_after_compaction(const BookieReading& bookie) {
  constexpr double kStillFull = 0.8;
  constexpr double kAdvisedThreshold = 0.8;
  const bool could_free_more = bookie.usage() >= kStillFull && bookie.settings.major_threshold < kAdvisedThreshold;
  if (!bookie.problem.empty() || !could_free_more) return bookie.problem;
  return fmt::format(
      "Compaction skips entry logs with at least {:.0f}% live data. If you expected more space, set "
      "majorCompactionThreshold={} in bookkeeper.conf, restart one bookie at a time, and compact again.",
      100 * bookie.settings.major_threshold, kAdvisedThreshold);
}

std::string format_disk_changes(model::BookieView before, model::BookieView after) {
  auto dirs = before.dir_usage_ratio;
  dirs.insert(after.dir_usage_ratio.begin(), after.dir_usage_ratio.end());
  std::string text;
  for (const auto& [dir, unused] : dirs) {
    const auto disk = dirs.size() > 1 ? before.name + " " + dir : before.name;
    text += fmt::format("  {}: {} -> {}{}\n", formats::one_line(disk), format_disk_usage(before.dir_usage_ratio[dir]),
                        format_disk_usage(after.dir_usage_ratio[dir]),
                        after.status == detect::kReadOnly ? ", read-only" : "");
  }
  return text;
}

}  // namespace

Result<Compaction> Compaction::prepare(AdminSession& session, const settings::Cluster& cluster) {
  inventory::Options options;
  options.bookies = session.configured_bookies();
  options.bookie_metrics_port = cluster.bookies.metrics_port;
  inventory::Topology topology(options);
  if (options.bookies.empty()) {
    const auto listed = session.read(pulsar::fixed_path(pulsar::Endpoint::kBookies), pulsar::decode_bookies);
    if (!listed) return listed.error().at("cannot list the bookies, and clusters[].bookies.urls is not set");
    topology.ingest_bookies(*listed);
  }
  if (topology.bookies().empty())
    return Error{Errc::kConfig, session.url() + " lists no bookies. Set clusters[].bookies.urls, or omit --compact."};

  Compaction compaction(session);
  for (const auto& name : topology.bookies()) compaction.bookies_.emplace_back().before.view.name = name;
  if (const auto& host = topology.shared_bookie_host(); !host.empty()) {
    compaction.unlisted_ =
        fmt::format("Several bookies run on {}, but only one port is known. List all in clusters[].bookies.urls.\n",
                    formats::one_line(host));
  }
  compaction.read_all();
  return compaction;
}

void Compaction::read_all() {
  for (auto& [before, after] : bookies_) {
    after = read_bookie(*session_, before.view.name);
    if (before.view.dir_usage_ratio.empty()) before = after;
  }
  std::ranges::stable_sort(bookies_, std::greater{}, [](const Bookie& bookie) { return bookie.after.usage(); });
}

std::vector<model::BookieView> Compaction::bookies() const {
  std::vector<model::BookieView> views(bookies_.size());
  std::ranges::transform(bookies_, views.begin(), [](const Bookie& bookie) { return bookie.before.view; });
  return views;
}

std::string Compaction::preview() const {
  std::string text = "Bookies to compact, one at a time:\n";
  BookieNotes notes;
  for (const auto& [before, after] : bookies_) {
    text +=
        fmt::format("  {}: disk usage {}{}\n", formats::one_line(before.view.name), format_disk_usage(before.usage()),
                    before.is_suspended() ? "; its suspended compaction will be resumed" : "");
    notes[note_before_compaction(before)].push_back(before.view.name);
  }
  return text + format_bookie_notes(notes) + unlisted_;
}

bool Compaction::run(cleanup::AuditLog& audit, const std::function<bool(Duration)>& sleep, std::ostream& out) {
  if (const auto done = compact_all({*session_, audit, sleep, out}); !done) {
    stopped_ = fmt::format("Compaction stopped: {}\nA bookie that has begun to compact continues on its own.\n",
                           formats::one_line(done.error().text()));
    return false;
  }
  return unlisted_.empty() &&
         std::ranges::all_of(bookies_, [](const Bookie& bookie) { return bookie.after.problem.empty(); });
}

Result<void> Compaction::compact_all(const CompactionContext& context) {
  // A broker removes ledgers from the topic's metadata first, and deletes them in the background.
  constexpr Duration kLedgerDeletion{2000};
  if (auto paused = context.pause(kLedgerDeletion); !paused) return paused;
  read_all();
  // An interrupted cleanup may have left a compaction running, on a bookie that is no longer the fullest.
  for (auto& [before, after] : bookies_) {
    if (std::ranges::none_of(after.collectors, &bookie::Collector::forced)) continue;
    context.out << "Waiting for the running compaction on " << formats::one_line(before.view.name) << '\n'
                << std::flush;
    if (auto ended = BookieCompactor(context, after).wait(); !ended) return ended;
  }
  int number = 0;
  for (auto& [before, after] : bookies_) {
    ++number;
    if (!after.problem.empty()) continue;
    context.out << fmt::format("Compacting bookie {} of {}\n", number, bookies_.size()) << std::flush;
    if (auto done = BookieCompactor(context, after).compact(); !done) {
      after.view.dir_usage_ratio.clear();  // The last reading is out of date.
      return done;
    }
  }
  return {};
}

std::string Compaction::summary() const {
  BookieNotes notes;
  std::string disks;
  for (const auto& [before, after] : bookies_) {
    notes[stopped_.empty() ? note_after_compaction(after) : after.problem].push_back(before.view.name);
    disks += format_disk_changes(before.view, after.view);
  }
  if (!disks.empty()) disks.insert(0, "Disk usage before and after:\n");
  return stopped_ + format_bookie_notes(notes) + unlisted_ + disks;
}

}  // namespace tidemark::daemon
