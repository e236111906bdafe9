#include <fmt/format.h>

#include <algorithm>
#include <limits>
#include <map>
#include <numeric>

#include "base/rounded.h"
#include "base/units.h"
#include "detect/reconstruction/reconstruction.h"
#include "detect/rules/bookie/outage.h"
#include "detect/rules/constants.h"
#include "detect/rules/disk/disks.h"
#include "detect/rules/disk/stored.h"
#include "detect/storage/backlog_growth.h"
#include "detect/storage/topic_storage.h"
#include "detect/trend/slopes.h"
#include "model/policies.h"

namespace tidemark::detect {
namespace {

using Curve = std::vector<history::Point>;

double in_days(Duration length) { return static_cast<double>(length.count()) / kDayMs; }

bool covers_all_topics(const model::Snapshot& snapshot) {
  return snapshot.scope.is_whole_cluster() && !snapshot.filtered;
}

bool has_unread_topics(const ClusterContext& c) {
  return c.evaluation.storage.lacks_topics() || std::ranges::any_of(c.snapshot.brokers, &model::BrokerView::partial) ||
         c.evaluation.totals().topics.unread_positions + c.evaluation.totals().topics.pending > 0;
}

// True if the topic has an old backlog, but its ledgers do not count as growth.
bool is_left_out(const results::TopicPtr& topic) {
  return std::ranges::any_of(topic->cursors, [](const auto& cursor) { return cursor.growth_bytes_per_day == 0; });
}

struct GrowingBacklog : BacklogGrowth {
  const results::Topic* topic = nullptr;
  const model::CursorVerdict* cursor = nullptr;
  double share = 0;  // the fraction of its bytes that each writable bookie receives
};

struct WritableDisks {
  const model::BookieView* bookie = nullptr;
  double capacity_bytes = 0;
};

// Returns the smallest possible size of one bookie's disks: that at which they would hold nothing but topic data.
// Returns 0 if that says nothing.
double smallest_capacity(const ClusterContext& c) {
  constexpr double kMinBytes = 200e6;  // An empty bookie already uses 140 MB for its indexes.
  const auto& topics = c.evaluation.totals().topics;
  const auto bytes = static_cast<double>(topics.stored.total() + topics.extra_copies_bytes) /
                     static_cast<double>(c.snapshot.bookies.size());
  if (!covers_all_topics(c.snapshot) || bytes < kMinBytes) return 0;
  return bytes / std::max(0.01, cluster_usage(c.snapshot).value_or(1));
}

bool lacks_close_times(const results::TopicPtr& topic) {
  const auto& ledgers = topic->view->ledgers.list();
  const auto is_dated = [](const auto& ledger) { return ledger.closed_ms.has_value(); };
  return ledgers.size() > 2 && std::ranges::none_of(ledgers, is_dated) &&
         std::ranges::any_of(topic->cursors, holds_position);
}

// Assumes BookKeeper's default placement, which spreads ledgers evenly over the writable bookies.
class StorageReconstructor {
 public:
  StorageReconstructor(const ClusterContext& c, Reconstruction& out) : c_(c), out_(out) {}

  void run() {
    find_disks();
    find_backlogs();
    if (!is_sized_ && !backlogs_.empty()) {
      out_.not_seen.push_back(fmt::format(
          "Old backlogs add about {} per day to each bookie. An exact date needs the disk size, which is unknown.",
          format_bytes(rounded(bytes_per_day()))));
    }
    all_bytes_per_day_ = bytes_per_day();
    drop_passing_growth();
    if (!backlogs_.empty()) add_series();
  }

  // Reports show the growth of every backlog, so a forecast that counts only some must say so. Call it after run().
  void explain_dropped_growth() const {
    constexpr double kNoticeable = 0.1;
    const auto dropped = 1 - bytes_per_day() / std::max(1.0, all_bytes_per_day_);
    if (out_.series.empty() || dropped < kNoticeable) return;
    out_.not_seen.push_back(
        fmt::format("The forecast omits {:.0f}% of the growth, which may end. Those backlogs are under {} old, or near "
                    "a TTL or quota. "
                    "If they keep growing, a disk reaches its limit in about {}.",
                    dropped * kPercent, format_duration(c_.thresholds.abandoned_after),
                    format_duration(Duration{rounded(free_bytes_ / all_bytes_per_day_ * kDayMs)})));
  }

 private:
  void find_disks() {
    for (const auto& bookie : c_.snapshot.bookies) {
      if (!may_accept_writes(bookie)) continue;
      ++writable_;
      const auto bytes = bookie.capacity_bytes ? static_cast<double>(*bookie.capacity_bytes) : smallest_capacity(c_);
      if (!mean_usage(bookie) || bytes <= 0) continue;
      disks_.push_back({&bookie, bytes});
      free_bytes_ = std::min(free_bytes_, bytes * (usage_limit_of(bookie) - *usage_of(bookie)));
    }
  }

  void find_backlogs() {
    for (const auto& topic : c_.evaluation.detailed_topics()) {
      const auto* cursor = slowest_cursor(topic->cursors);
      if (cursor == nullptr || cursor->growth_bytes_per_day.value_or(0) == 0) continue;
      auto growth = backlog_growth(c_.snapshot, *topic->view, topic->view->ledgers, *cursor, c_.thresholds);
      if (!growth) continue;
      // A weekly job may still return, and an estimated disk may be much larger. Such growth counts only if it is
      // urgent.
      const bool is_young = Duration{c_.snapshot.at_ms - growth->since_ms} < c_.thresholds.abandoned_after;
      if (is_young || !is_sized_) growth->days_left = std::min(growth->days_left, in_days(kForecastNotice));
      const auto copies =
          std::max(1.0, static_cast<double>(model::write_quorum_of(c_.snapshot, *topic->view).value.value_or(1)));
      backlogs_.push_back({std::move(*growth), topic.get(), cursor, copies / std::max(copies, writable_)});
    }
  }

  // The growth of one bookie.
  double bytes_per_day() const {
    return std::transform_reduce(backlogs_.begin(), backlogs_.end(), 0.0, std::plus{},
                                 [](const auto& backlog) { return backlog.bytes_per_day * backlog.share; });
  }

  // Drops the backlogs that stop growing within detect.disk_window, unless a disk is full before that.
  void drop_passing_growth() {
    std::ranges::stable_sort(backlogs_, std::greater{}, &GrowingBacklog::days_left);
    const auto horizon = in_days(std::max(c_.thresholds.disk_window, kForecastNotice));
    auto free_bytes = free_bytes_;
    for (auto per_day = bytes_per_day(); !backlogs_.empty(); backlogs_.pop_back()) {
      const auto& shortest = backlogs_.back();
      fills_ = per_day * std::min(shortest.days_left, horizon) >= free_bytes;
      if (fills_ || shortest.days_left > horizon) return;
      per_day -= shortest.bytes_per_day * shortest.share;
      free_bytes -= shortest.bytes_per_day * shortest.share * shortest.days_left;
    }
  }

  // An idle subscription may return, but there is no time to wait for a suspect that fills the disks.
  StorageCause cause_of(const model::CursorVerdict& cursor) const {
    return cursor.suspect && fills_ ? StorageCause::kPinned : backlog_cause(cursor);
  }

  // Returns zeros at the resolution of measured samples. The times are the same in every poll, so trends do not flap.
  Curve blank_curve() const {
    const auto oldest_ms = std::ranges::min_element(backlogs_, {}, &GrowingBacklog::since_ms)->since_ms;
    const auto from_ms = std::max(oldest_ms, c_.snapshot.at_ms - c_.thresholds.disk_window.count());
    Curve curve;
    for (auto at = from_ms / step_ms_ * step_ms_; at < c_.snapshot.at_ms; at += step_ms_) curve.push_back({at, 0});
    return curve;
  }

  void add_series() {
    const auto blank = blank_curve();
    auto on_bookie = blank;
    auto published = blank;
    std::map<std::string_view, Curve> namespaces;
    history::PointsByName by_cause;
    for (const auto& backlog : backlogs_) {
      const auto& ns = backlog.topic->view->ns;
      auto& total = namespaces.try_emplace(ns, blank).first->second;
      auto& earlier = by_cause.try_emplace(kEarlierBacklog.name(backlog_series(cause_of(*backlog.cursor), ns)), blank)
                          .first->second;
      const auto* measured = c_.store.find(total_series(ns));
      const auto level = value_at(backlog.published, measured != nullptr ? measured->first().at : c_.snapshot.at_ms);
      const auto usual_step = backlog.bytes_per_day * in_days(Duration{step_ms_});
      auto previous = value_at(backlog.published, blank.front().at - step_ms_) - level;
      for (std::size_t i = 0; i < blank.size(); ++i) {
        const auto at = blank[i].at;
        const auto bytes = std::clamp<double>(value_at(backlog.published, std::max(at, backlog.since_ms)) - level,
                                              -kMaxTopicBytes, kMaxTopicBytes);
        total[i].value += rounded(bytes);
        earlier[i].value += rounded(std::min(bytes, 0.0));
        on_bookie[i].value += rounded(bytes * backlog.share);
        // The topic had traffic before its backlog began, but those ledgers are gone.
        published[i].value += rounded(at - step_ms_ < backlog.since_ms ? usual_step : bytes - previous);
        previous = bytes;
      }
    }
    if (!extend_disks(on_bookie)) return;
    for (const auto& [ns, curve] : namespaces) extend(total_series(ns), curve, 1);
    for (auto& point : published)
      point.value = rounded(static_cast<double>(point.value) * 1000 / static_cast<double>(step_ms_));
    out_.series[kPublishedToBacklogs] = std::move(published);
    out_.series.merge(by_cause);
  }

  // Returns false if the growth is too small for a trend. A flat line would claim that the other data did not grow.
  bool extend_disks(const Curve& on_bookie) {
    const auto rise = static_cast<double>(on_bookie.back().value - on_bookie.front().value);
    const auto rises = [&](const auto& disks) { return rise / disks.capacity_bytes * kMillion >= kMinUsageRise; };
    if (std::ranges::none_of(disks_, rises)) return false;
    double capacity = 0;
    for (const auto& [bookie, bytes] : disks_) {
      capacity += bytes;
      extend(kLiveBytes.name(bookie->name), on_bookie, 1);
      for (const auto& [dir, ratio] : bookie->dir_usage_ratio)
        extend(disk_series(bookie->name, dir), on_bookie, kMillion / bytes);
    }
    capacity = std::max(capacity, static_cast<double>(capacity_of(c_.snapshot)));
    extend(kAllDisks, on_bookie, kMillion * static_cast<double>(disks_.size()) / capacity);
    return true;
  }

  // Continues a measured series backward along `curve`, whose values `scale` converts to the unit of the series.
  void extend(const std::string& name, const Curve& curve, double scale) {
    const auto* measured = c_.store.find(name);
    if (measured == nullptr) return;
    const auto first = measured->first();
    const auto level = value_at(curve, first.at);
    auto& points = out_.series[name];
    for (const auto& [at, bytes] : until(curve, first.at - 1)) {
      const auto value = first.value + rounded((static_cast<double>(bytes) - level) * scale);
      if (value >= 0) points.push_back({at, value});  // A bookie can be newer than the backlog.
    }
  }

  const ClusterContext& c_;
  Reconstruction& out_;
  const TimeMs step_ms_ = std::max<TimeMs>(1, c_.thresholds.disk_window.count() / history::Series::kSlots);
  const bool is_sized_ = capacity_of(c_.snapshot) > 0;
  double writable_ = 0;               // number of bookies, including those that cannot be read
  std::vector<WritableDisks> disks_;  // those whose usage and size are known
  double free_bytes_ = std::numeric_limits<double>::infinity();  // of the bookie that reaches its limit first
  std::vector<GrowingBacklog> backlogs_;
  double all_bytes_per_day_ = 0;  // bytes_per_day() before drop_passing_growth()
  bool fills_ = false;            // the backlogs fill a disk within detect.disk_window
};

}  // namespace

void reconstruct_storage(const ClusterContext& c, Reconstruction& out) {
  const auto* usage = c.store.find(kAllDisks);
  if (usage == nullptr) return;
  const Duration measured{c.snapshot.at_ms - usage->first().at};
  // The oldest sample of a full window is up to two slots younger than the window.
  if (measured >= c.thresholds.disk_window - 2 * c.thresholds.disk_window / history::Series::kSlots) return;
  StorageReconstructor reconstructor(c, out);
  reconstructor.run();
  if (measured >= c.thresholds.disk_min_history) return;
  reconstructor.explain_dropped_growth();
  if (const auto unread = c.evaluation.totals().topics.unread_positions) {
    out.not_seen.push_back(
        fmt::format("The past growth of {} is unknown: the cursor positions were not read.", counted(unread, "topic")));
  }
  if (out.series.empty() && std::ranges::any_of(c.evaluation.detailed_topics(), is_left_out))
    out.not_seen.emplace_back(
        "An old backlog gives no forecast if its topic has no producer or a policy limits its size.");
  if (const auto undated = std::ranges::count_if(c.evaluation.detailed_topics(), lacks_close_times)) {
    out.not_seen.push_back(
        fmt::format("The past growth of {} is unknown: ledger close times are missing, as on Pulsar 2.x.",
                    counted(undated, "topic")));
  }
}

void mark_as_ledger_estimate(const ClusterContext& c, model::Finding& finding) {
  finding.evidence.emplace_back("history_source", std::string("ledgers"));
  finding.summary +=
      " This is an estimate from the ledgers of topics with old backlogs. The past traffic of other topics is unknown.";
  if (!covers_all_topics(c.snapshot) || has_unread_topics(c))
    finding.summary += " Only part of the cluster's topics was read, so the growth may be faster.";
  if (capacity_of(c.snapshot) == 0)
    finding.summary += " The disk size is unknown, so the estimate assumes that the disk holds only topic data.";
}

}  // namespace tidemark::detect
