#pragma once

#include "daemon/monitor/cluster_monitor.h"
#include "formats/json/json_writer.h"

namespace tidemark::daemon::web {

// Writes the members of /api/v1/overview that describe disks and throughput. Thread-safe.
void write_disk_trends(formats::JsonWriter& json, const PollResult& poll);

}  // namespace tidemark::daemon::web
