#pragma once

#include <optional>
#include <string>
#include <vector>

#include "base/result.h"
#include "daemon/cli/options.h"
#include "daemon/sources/source_reader.h"
#include "history/state/state_stream.h"
#include "poller/inventory/filter.h"

namespace tidemark::daemon {

// What the daemons know about the cluster that `scan`, `explain` or `plan` reads. Not thread-safe.
class ScanSources {
 public:
  // Finds the sources for a scan of `places`, and prints a note for each that cannot be used. Fails if a daemon that
  // the user has named does not answer.
  static Result<ScanSources> find(const ClusterSettings& own, const inventory::Filter& places);

  // The command's own settings with the daemons' rules.
  const ClusterSettings& settings() const { return settings_; }
  const Sources& sources() const { return sources_; }
  const SourceNames& names() const { return reader_.names(); }

  // Returns the history of the topics that `filter` selects, or nullopt if no source has any. Prints where it is from.
  // Fails if a daemon's answer cannot be used.
  Result<std::optional<history::StateSnapshot>> read_history(const inventory::Filter& filter);

  // Returns a note, not escaped, if the daemons do not cover all of the sorted `namespaces`. With `--daemon none`, the
  // user knows that.
  std::optional<std::string> coverage_note(std::vector<std::string> namespaces) const;

 private:
  ScanSources(SourceReader reader, Sources sources, const ClusterSettings& own);
  bool has_same_topics(const Source& source, const inventory::Filter& filter) const;

  SourceReader reader_;
  Sources sources_;
  ClusterSettings settings_;
};

}  // namespace tidemark::daemon
