#pragma once
// The constants of the disk forecast. Disk usage is a fraction of the disk size.

#include <chrono>

#include "base/time.h"

namespace tidemark::detector {

// Dates and severities

// No date beyond this is given, because traffic does not repeat for that long.
inline constexpr Duration kForecastHorizon = std::chrono::days{30};
// How many days ahead the predicted growth is averaged. It leaves a working week and two weekends to act.
inline constexpr double kOutlookDays = 10;

// A disk pages if fewer days than this are left. It outlasts a weekend. "Change the paging threshold" in
// docs/development/rules.md lists its copies.
inline constexpr double kPageDays = 3;
// Such a page also needs the usage to be this close to the limit. With more room, even a wrong date leaves the time for
// a later page.
inline constexpr double kMaxPageRoom = 0.2;

// A report says that nothing is urgent only if no scenario that it names brings a disk to its limit in this many days.
inline constexpr double kSafeDays = 5;

// A backlog or a new topic's traffic is extrapolated for this many times as long as it has lasted.
inline constexpr double kMaxExtrapolation = 5;
// A date names recent backlogs as its condition only if they cause more than this share of the growth.
inline constexpr double kMinConditionalShare = 0.1;

// The disks

// A disk has ample space if its usage is more than this below its limit.
inline constexpr double kAmpleRoom = 0.15;

// Unknown growth

// A disk below this usage would have to double its data, so a report may call it safe without knowing its growth.
inline constexpr double kSafeUsage = 0.5;
// The share of the used space whose growth may be unknown without a caveat. Indexes and open entry logs take less.
inline constexpr double kMaxUnknownShare = 0.1;
// Once a disk has a warning, data outside the topics needs a caveat only above this share, because it rarely grows.
inline constexpr double kMaxOtherShare = 1.0 / 3;
// Data of unknown growth may be only two days old. It then adds this multiple of its size within kPageDays, and needs a
// caveat if that would fill a disk.
inline constexpr double kMaxUnknownGrowth = kPageDays / 2;

// The disk's trend

// The longest period of the trend over hours. It outlasts most imports, and leaves six hours to act on a surge that
// fills a disk in twelve.
inline constexpr Duration kRecentTrendWindow = std::chrono::hours{6};
// A smaller rise can be a single entry log.
inline constexpr double kMinRecentRise = 0.02;
// In a steady rise, each third has this share of the mean rate. The hours after an import have far less.
inline constexpr double kMinSteadyShare = 0.2;
// A disk counts as new if it has held less than this share of what a peer held throughout the history.
inline constexpr double kMaxNewDiskShare = 0.2;
// Ledgers are placed at random, so a new disk can catch up to this many times the data of a peer.
inline constexpr double kMaxCatchUpRatio = 1.1;
// The history holds the means of about two hours, which cut up to this share off a rise of six hours.
inline constexpr double kAveragedPeakShare = 0.25;
// Without disk history, open ledgers are assumed to add at most this share of the growth to a peak.
inline constexpr double kMaxPeakShareOfGrowth = 0.1;

// The projection from the topics

// A broker's limit counts as violated only when exceeded by this factor. Ledgers are deleted whole, and brokers check
// their limits only periodically.
inline constexpr double kTolerance = 1.1;
// The factor by which a measured rate can plausibly differ from the true mean.
inline constexpr double kMaxRateError = 2;
// By how much a topic's counter of published bytes and its size differ if nothing was deleted. They are read at
// slightly different times.
inline constexpr double kCounterTolerance = 0.02;

// Traffic that is this many times the usual amount is a burst. Ordinary days differ by less.
inline constexpr double kUnusualTrafficFactor = 2;
// The level of the traffic has changed if five sixths of a day differ by this factor from a week earlier.
inline constexpr double kMinLevelChange = 1.3;
// The longest time that a ledger is assumed to stay open; brokers close it after four hours by default. A longer gap
// means missing close times.
inline constexpr double kMaxLedgerDays = 0.25;
// The published bytes are recorded for topics with this share of all disks, which bounds the number of time series.
inline constexpr double kMinRecordedTopicShare = 0.001;

}  // namespace tidemark::detector
