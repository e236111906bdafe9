#pragma once
// What a former self or a sibling exported of a cursor before this daemon knew it, as Prometheus kept it. Its age
// counts only while the cursor stands where it stood then, and nothing in the cluster's documents says otherwise.

#include <map>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "base/time.h"
#include "history/cursor/cursor_history.h"
#include "model/position.h"
#include "model/snapshot.h"

namespace tidemark::history {

// The last words of one exporter on one cursor.
struct Exported {
  TimeMs at = 0;                                // of its last sample, or a little earlier
  std::optional<model::Position> mark_delete;   // of one that is well it is seldom read
  std::optional<TimeMs> earliest;               // the last activity was not before this
  TimeMs latest = 0;                            // and from here to `at` there was none
  model::State state = model::State::kUnknown;  // that it was in, unknown where that is not told, ...
  TimeMs state_since_ms = 0;                    // ... and since when

  bool operator==(const Exported&) const = default;
};

// Of one topic, by cursor; the newest first.
struct ExportedTopic {
  TimeMs asked_ms = 0;
  std::map<std::string, std::vector<Exported>, std::less<>> cursors;

  bool operator==(const ExportedTopic&) const = default;
};

// Of one cluster, by topic.
struct ExportedCursors {
  std::map<std::string, ExportedTopic, std::less<>> topics;

  std::size_t cursors() const;
  // Of the same cluster and moment, from other times.
  void add(ExportedCursors others);
  // Moves all times.
  void shift(Duration by);
  // Drops whom `snapshot` does not have, or did not see for longer than kExportGap: from when it was asked for until it
  // is taken a topic must have been watched here, else somebody else has the last word on it.
  void retain_monitored(const model::Snapshot& snapshot);
};

// Of the document that listed its cursors last; 0 = none came yet.
TimeMs newest_list(const model::TopicView& topic);

// Between an exporter's last sample and what is known from then on: a restart, a scrape, a topic on its way.
inline constexpr Duration kExportGap{15LL * 60000};

// Until a document shows the place of a leftover that came with its topic, what was concluded of it last stands:
// thousands may come at once, and are read one by one.
void restore_state(CursorHistory& history, const Exported& newest);

// Takes what `newest_first` proves of the time before we looked. Call with the views that `history` has just observed,
// once it has a position. Activity that was seen by ourselves is never overruled, only narrowed: of a topic that was
// away we know no more than that it happened meanwhile.
void restore_activity(CursorHistory& history, const model::TopicView& topic, const model::CursorView& cursor,
                      std::span<const Exported> newest_first, TimeMs asked_ms);

}  // namespace tidemark::history
