#include "daemon/cleanup_tool/bookie_compactor.h"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <map>

#include "base/rounded.h"
#include "base/units.h"
#include "bookie/admin_api.h"
#include "detect/rules/disk/disks.h"
#include "formats/text/escape.h"
#include "inventory/bookies.h"

namespace tidemark::daemon {
namespace {

std::string collectors_path() { return pulsar::fixed_path(pulsar::Endpoint::kBookieCollectors); }

template <class Decode>
auto decode_reply(const cleanup::Reply& reply, Decode decode) -> decltype(decode(reply.body)) {
  if (!reply.ok()) return reply.error;
  return decode(reply.body);
}

Result<void> read_admin_api(AdminSession& session, BookieReading& reading) {
  const auto get = [&](const std::string& path) { return session.get_from_bookie(reading.view.name, path); };
  const auto reply = get(collectors_path());
  const bool serves_only_metrics = reply.status == 404 || reply.status == 405;
  if (serves_only_metrics) {
    return Error{Errc::kConfig,
                 "The admin API is off. Set httpServerEnabled=true in bookkeeper.conf, with httpServerPort equal to "
                 "the metrics port, and restart one bookie at a time."};
  }
  const auto collectors = decode_reply(reply, bookie::decode_collectors);
  if (!collectors) return collectors.error();
  const auto settings =
      decode_reply(get(pulsar::fixed_path(pulsar::Endpoint::kBookieConfiguration)), bookie::decode_compaction_settings);
  if (!settings) return settings.error();
  const auto info = decode_reply(get(pulsar::fixed_path(pulsar::Endpoint::kBookieInfo)), bookie::decode_info);
  if (!info) return info.error();

  reading.collectors = *collectors;
  reading.settings = *settings;
  // The metrics are as old as the last disk check. The admin API is current, but sums up all directories.
  auto& dirs = reading.view.dir_usage_ratio;
  if (dirs.size() == 1) dirs.begin()->second = info->usage_ratio();
  const auto free_ratio = 1 - std::max(reading.usage(), info->usage_ratio());
  reading.free_bytes = rounded(free_ratio * static_cast<double>(info->total_bytes)) / std::ssize(*collectors);
  return {};
}

bool has_compacted(const bookie::Collector& before, const bookie::Collector& now) {
  return now.major_runs > before.major_runs;
}

std::string explain_skipped_compaction(const BookieReading& before, const BookieReading& now) {
  const bool collection_ended = now.view.logs.collections > before.view.logs.collections;
  if (!collection_ended)
    return "Garbage collection did not finish. Check the bookie's log for a restart or a damaged entry log.";
  return "The bookie skipped the major compaction. Set forceAllowCompaction=true and isForceGCAllowWhenNoSpace=true in "
         "bookkeeper.conf, and restart one bookie at a time.";
}

}  // namespace

double BookieReading::usage() const { return detect::usage_of(view).value_or(0); }

bool BookieReading::is_suspended() const {
  return view.compaction.major_suspended == true || view.compaction.minor_suspended == true;
}

bool BookieReading::has_room(double threshold) const {
  constexpr double kMargin = 1.1;  // for the index, which compaction also writes
  return static_cast<double>(free_bytes) >= kMargin * threshold * static_cast<double>(settings.max_log_bytes);
}

// The restart closes an entry log that an earlier failed write may have damaged.
std::string BookieReading::room_advice() const {
  return fmt::format("Enlarge the ledger disk or move other files off it until {} is free, then restart the bookie.",
                     format_bytes(rounded(2.0 * static_cast<double>(settings.max_log_bytes))));
}

BookieReading read_bookie(AdminSession& session, const std::string& name) {
  // With a single name, this never requests list_bookies, which can block a bookie's HTTP server.
  inventory::Bookies known;
  const auto now = SystemClock{}.now();
  known.begin_poll(now);
  std::string cause;
  for (auto due = known.due({name}); !due.empty(); due = known.due({name})) {
    for (const auto& request : due) {
      const auto reply = session.get_from_bookie(name, request.path);
      const auto ingested =
          known.ingest({now, request.target, name, request.path, reply.status, reply.body}, request.endpoint);
      cause = ingested ? reply.error.text() : ingested.error().text();
    }
  }
  BookieReading reading;
  reading.view = known.views().front();
  if (!reading.view.reachable) {
    reading.problem =
        cause +
        ". Check that the bookie is running, and set clusters[].bookies.metrics_port or clusters[].bookies.urls.";
  } else if (const auto read = read_admin_api(session, reading); !read) {
    reading.problem = read.error().text();
  }
  return reading;
}

Result<void> CompactionContext::pause(Duration length) const {
  if (sleep(length)) return {};
  return Error{Errc::kCancelled, "interrupted"};
}

Result<void> BookieCompactor::wait(Duration patience) {
  constexpr Duration kInterval{500};
  constexpr Duration kProgressInterval{15'000};
  constexpr int kMaxFailures = 10;
  const auto before = bookie_.collectors;
  Duration waited{0};
  const auto has_ended = [&](const bookie::Collector& old, const bookie::Collector& now) {
    // With isForceGCAllowWhenNoSpace, a nearly full bookie starts one run after another and may never be seen idle.
    // The second run that ends has begun after this call.
    const bool ran_twice = now.major_runs - old.major_runs >= 2 * std::ssize(before);
    const bool may_yet_begin = !has_compacted(old, now) && waited < patience;
    return ran_twice || !(now.is_busy() || may_yet_begin);
  };
  for (int failures = 0;;) {
    const auto now =
        decode_reply(context_.session.get_from_bookie(bookie_.view.name, collectors_path()), bookie::decode_collectors);
    if (now && std::ranges::equal(before, *now, has_ended)) {
      bookie_.collectors = *now;
      return {};
    }
    failures = now ? 0 : failures + 1;
    if (failures == kMaxFailures) return now.error();
    if (auto paused = context_.pause(kInterval); !paused) return paused;
    waited += kInterval;
    if (waited % kProgressInterval != Duration{0}) continue;
    const auto current = read_bookie(context_.session, bookie_.view.name);
    if (current.problem.empty())
      print(fmt::format("still compacting after {}, {:.0f}% full", format_duration(waited), 100 * current.usage()));
  }
}

Result<void> BookieCompactor::compact() {
  refresh();
  // A compaction that runs out of space damages the open entry log, and the next one loses the messages that it moves
  // there (seen with BookKeeper 4.17.2). So first make room with the passes that need less of it.
  const auto settings = bookie_.settings;
  for (const auto& [pass, threshold] : {std::pair{Pass::kDeleteOnly, 0.0}, {Pass::kMinor, settings.minor_threshold}}) {
    if (can_run(settings.major_threshold) || !can_run(threshold)) break;
    if (auto done = force(pass); !done) return done;
  }
  if (!bookie_.problem.empty()) return {};
  if (!can_run(settings.major_threshold)) {
    bookie_.problem = fmt::format("Too little room to compact: {} is free. {}", format_bytes(bookie_.free_bytes),
                                  bookie_.room_advice());
    return {};
  }
  if (auto done = force(Pass::kMajor); !done) return done;
  // A forced run ignores the suspension. Resuming comes last, because each check of a nearly full disk suspends again.
  if (!bookie_.is_suspended()) return {};
  print("resuming suspended compaction");
  return put("resume_compaction", "/api/v1/bookie/gc/resume_compaction", R"({"resumeMajor":true,"resumeMinor":true})");
}

Result<void> BookieCompactor::force(Pass pass) {
  static const std::map<Pass, const char*> activities{{Pass::kDeleteOnly, "deleting unused entry logs to make room"},
                                                      {Pass::kMinor, "minor compaction to make room"},
                                                      {Pass::kMajor, "major compaction"}};
  constexpr Duration kMaxCollection = std::chrono::minutes{10};
  constexpr std::int64_t kMaxDiskCheckMs = 60'000;
  const bool major = pass == Pass::kMajor;
  // During a forced run, the bookie accepts the request but ignores it.
  if (auto idle = wait(); !idle) return idle;
  const auto before = bookie_;
  print(activities.at(pass));
  const auto json = fmt::format(R"({{"forceMajor":{},"forceMinor":{}}})", major, pass != Pass::kDeleteOnly);
  if (auto sent = put("compact", "/api/v1/bookie/gc", json); !sent || !bookie_.problem.empty()) return sent;

  // With isForceGCAllowWhenNoSpace, a bookie that becomes writable looks idle until the run reaches its compaction.
  const bool may_look_idle = major && bookie_.view.compaction.forced_when_full == true;
  if (auto ended = wait(may_look_idle ? kMaxCollection : Duration{0}); !ended) return ended;
  const bool skipped = major && !std::ranges::equal(before.collectors, bookie_.collectors, has_compacted);
  has_collected_ = true;

  // The next disk check updates the usage metrics and the read-only state.
  const Duration disk_check{std::clamp<std::int64_t>(bookie_.settings.disk_check_ms, 0, kMaxDiskCheckMs)};
  if (auto paused = context_.pause(disk_check + disk_check / 10); !paused) return paused;
  refresh();
  if (skipped) bookie_.problem = explain_skipped_compaction(before, bookie_);
  return {};
}

Result<void> BookieCompactor::put(std::string_view event, const std::string& path, const std::string& json) {
  if (auto running = context_.pause(Duration{1}); !running) return running;
  if (auto logged = context_.audit.write(event, bookie_.view.name, json); !logged) return logged;
  const auto reply = context_.session.put_to_bookie(bookie_.view.name, path, json);
  if (reply.ok()) return {};
  const bool may_have_started = reply.status == 0 || reply.status >= 500;
  if (may_have_started) return reply.error;
  bookie_.problem = reply.error.text() + ". Allow this request without credentials or a redirect.";
  return {};
}

bool BookieCompactor::can_run(double threshold) const {
  const bool all_live_data_fits =
      has_collected_ && bookie_.view.live_bytes.value_or(INT64_MAX) < bookie_.free_bytes / 2;
  return bookie_.problem.empty() && (bookie_.has_room(threshold) || all_live_data_fits);
}

void BookieCompactor::refresh() { bookie_ = read_bookie(context_.session, bookie_.view.name); }

void BookieCompactor::print(const std::string& text) const {
  context_.out << "  " << formats::one_line(bookie_.view.name) << ": " << text << '\n' << std::flush;
}

}  // namespace tidemark::daemon
