#pragma once
// Facts about the use of one cursor, and the function that derives its inactivity from them. Nothing here knows about
// Pulsar. See docs/development/evidence.md.

#include <array>
#include <boost/container/small_vector.hpp>
#include <boost/container/static_vector.hpp>
#include <cstddef>
#include <cstdint>

#include "base/optional_time.h"
#include "model/ages.h"

namespace tidemark::history {

// A client used the cursor at some time from `earliest` to `latest`. Without `latest`, it means "at or after".
struct Use {
  OptionalTime earliest = {};
  OptionalTime latest = {};
};

// How well a Quiet period rules out a use, from strongest to weakest.
enum class Certainty : std::uint8_t {
  kProven,
  kLikely,     // a use was possible, but would probably have left a trace
  kNoTraffic,  // no messages moved, which rules out a waiting consumer only while there was a backlog
};

// No client used the cursor between `from` and `to`.
struct Quiet {
  OptionalTime from;
  OptionalTime to;
  Certainty certainty;
};

// What one source knows about a cursor. A fact with an unknown time is ignored, so a source need not check for that.
struct Facts {
  boost::container::small_vector<Use, 2> uses = {};
  boost::container::small_vector<Quiet, 3> quiet = {};
  // A sign of use that may have another cause. It changes no age, but keeps the cursor out of the state `suspect`.
  OptionalTime possible_use_ms = {};
  // When a response last contradicted the broker's activity timestamps. Timestamps up to then are not trusted.
  OptionalTime timestamps_doubted_ms = {};
};

// Identifies a Source in the state file.
using SourceId = std::uint8_t;

// An Inactivity with the sources of its `used_ms` and `since_ms`.
struct SourcedInactivity : model::Inactivity {
  SourceId used_source = 0;
  SourceId since_source = 0;
  OptionalTime possible_use_ms = {};  // the end of the last use, or the last sign of one

  bool operator==(const SourcedInactivity&) const = default;
};

// The merged facts about one cursor, in constant space. The order of the facts does not matter while they form at most
// kMaxPeriods separate quiet periods. Beyond that, the oldest period is forgotten, which can only lower an age. Not
// thread-safe.
class ActivityEvidence {
 public:
  static constexpr std::size_t kMaxPeriods = 3;

  // Merges `facts`. A time after `now` counts as `now`.
  void add(const Facts& facts, SourceId source, TimeMs now);

  // An age is the unbroken quiet period that reaches `now`, cut at the last use. The confirmed age counts only proven
  // periods. `backlog_since_ms` is when the oldest unacknowledged message arrived; see Certainty::kNoTraffic.
  SourcedInactivity inactivity(TimeMs now, OptionalTime backlog_since_ms = {}) const;

  // True if a use clearly after `at` is known. A source that has missed such a use must not report a quiet period from
  // `at`, because it may have missed later uses too.
  bool has_use_after(OptionalTime at) const;
  OptionalTime timestamps_doubted_ms() const { return timestamps_doubted_ms_; }

  bool operator==(const ActivityEvidence&) const = default;

  // Serializes the members; see history/encoding/packing.h.
  template <class Archive>
  void fields(Archive& archive) {
    used_from_.fields(archive);
    used_until_.fields(archive);
    for (auto& periods : quiet_) {
      archive.list(periods, [](Archive& nested, Period& period, const Period& /*before*/) {
        nested.next_time(period.from);
        nested.next_time(period.to);
        nested.next_enum(period.source, SourceId{UINT8_MAX});
      });
    }
    archive.time(possible_use_ms_);
    archive.time(timestamps_doubted_ms_);
  }

 private:
  struct SourcedTime {
    OptionalTime at;
    SourceId source = 0;

    void raise_to(SourcedTime other);
    bool operator==(const SourcedTime&) const = default;
    template <class Archive>
    void fields(Archive& archive) {
      archive.time(at);
      archive.enumeration(source, SourceId{UINT8_MAX});
    }
  };
  struct Period {
    TimeMs from = 0;
    TimeMs to = 0;
    SourceId source = 0;  // the source that reported `from`

    bool operator==(const Period&) const = default;
  };
  using Periods = boost::container::static_vector<Period, kMaxPeriods>;  // disjoint, oldest first

  void merge(Period added, Periods& periods) const;
  SourcedTime quiet_since(Certainty certainty, TimeMs now) const;

  SourcedTime used_from_;   // the highest Use::earliest
  SourcedTime used_until_;  // the highest time of any Use
  // Indexed by Certainty. Each list also covers the periods of the stronger certainties.
  std::array<Periods, 3> quiet_;
  OptionalTime possible_use_ms_;
  OptionalTime timestamps_doubted_ms_;
};

// Two times that are this close can describe the same event, because the offset of a broker's clock is known only to
// about a second.
inline constexpr Duration kClockError{2000};
// A larger difference between two clocks is measured and corrected.
inline constexpr Duration kMaxClockSkew = std::chrono::minutes{5};

}  // namespace tidemark::history
