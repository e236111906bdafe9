#pragma once
// One figure of one place over time, where its last value and its present one are all that counts.

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "history/series/time_series_store.h"

namespace tidemark::detect {

class SeriesHandle {
 public:
  // `what` tells it from the other figures of `place`.
  SeriesHandle(history::TimeSeriesStore& figures, std::string_view what, std::string_view place, TimeMs now,
               Duration window)
      : figures_(figures), name_(std::string(what) + " " + std::string(place)), now_(now), window_(window) {
    const auto* series = figures_.find(name_);
    if (series == nullptr) return;
    before_ = series->last_value();
    before_ms_ = series->last_ms();
  }

  // Of the look before this one; empty at the first.
  std::optional<std::int64_t> before() const { return before_; }
  TimeMs before_ms() const { return before_ms_; }

  void put(std::int64_t value) { figures_.add(name_, now_, value, window_); }

  // Of a counter since the look before; one that fell began anew.
  std::int64_t rise_to(std::int64_t value) const {
    if (!before_) return 0;
    return value >= *before_ ? value - *before_ : value;
  }

 private:
  history::TimeSeriesStore& figures_;
  std::string name_;
  TimeMs now_;
  Duration window_;
  std::optional<std::int64_t> before_;
  TimeMs before_ms_ = 0;
};

// A time of one place. Kept as how long ago it was at the look, so that it moves along when our clock is set.
class TimestampHandle {
 public:
  TimestampHandle(history::TimeSeriesStore& figures, std::string_view what, std::string_view place, TimeMs now,
                  Duration window)
      : figure_(figures, what, place, now, window), now_(now) {}

  // Of the look before this one; 0 = none.
  TimeMs before() const { return figure_.before() ? time_of(figure_.before_ms(), *figure_.before()) : 0; }

  void put(TimeMs at) { figure_.put(at != 0 ? now_ - at : kNone); }

  // Of the newest look of such a figure.
  static TimeMs newest(const history::Series& series) { return time_of(series.last_ms(), series.last_value()); }

 private:
  static constexpr std::int64_t kNone = -1;
  static TimeMs time_of(TimeMs look, std::int64_t ago) { return ago == kNone ? 0 : look - ago; }

  SeriesHandle figure_;
  TimeMs now_;
};

}  // namespace tidemark::detect
