#include "daemon/cleanup_tool/bookie_reader.h"

#include "bookie/admin_api.h"
#include "detect/forecast/disks.h"
#include "inventory/bookies.h"

namespace tidemark::daemon {

double BookieReading::disk_usage_ratio() const { return detect::fullest_ledger_dir_usage(view).value_or(0); }

bool BookieReading::has_suspended_compaction() const {
  return view.compaction.major_suspended == true || view.compaction.minor_suspended == true;
}

// If the JVM metrics give no start time, use the time of the last major compaction: until its first major compaction, a
// bookie reports its start time there.
TimeMs BookieReading::started_ms() const {
  if (view.started_ms) return *view.started_ms;
  return !collectors.empty() && collectors.front().major_compaction_count == 0
             ? collectors.front().last_major_compaction_ms
             : 0;
}

BookieReading read_bookie(AdminSession& session, const std::string& name) {
  // Use a separate inventory::Bookies for this bookie. With several bookies, that class may also request the
  // list_bookies endpoint, which can block a bookie's HTTP server.
  inventory::Bookies known;
  const auto now = SystemClock{}.now();
  known.begin_poll(now);
  BookieReading reading;
  reading.read_ms = now;
  for (auto due = known.take_due_requests({name}); !due.empty(); due = known.take_due_requests({name})) {
    for (const auto& request : due) {
      const auto reply = session.get_from_bookie(name, request.path);
      const auto ingested =
          known.ingest({now, request.target, name, request.path, reply.status, reply.body}, request.endpoint);
      const bool is_optional =
          request.endpoint == pulsar::Endpoint::kBookieCompactionSuspension;  // since BookKeeper 4.16
      if (ingested && reply.status == 200) {
        // Keep the garbage collection status of each ledger directory, because BookieView has only a summary.
        if (request.endpoint == pulsar::Endpoint::kBookieGcDetails)
          reading.collectors = bookie::decode_gc_details(reply.body).value();
      } else if (!is_optional && reading.error.empty()) {
        reading.error = ingested ? reply.error.text() : ingested.error().text();
      }
    }
  }
  auto& view = reading.view = known.views().front();
  if (!reading.error.empty()) view.capacity_bytes.reset();
  // Prefer the admin API's disk usage, because the metrics are updated only at the bookie's periodic disk check. The
  // admin API reports one total for all ledger directories, so this works only with a single directory.
  if (view.has_admin_api() && view.free_bytes && view.dir_usage_ratio.size() == 1)
    view.dir_usage_ratio.begin()->second = bookie::Info{*view.free_bytes, *view.capacity_bytes}.usage_ratio();
  return reading;
}

}  // namespace tidemark::daemon
