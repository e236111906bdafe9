#include "detector/forecast/traffic.h"

#include <algorithm>
#include <array>
#include <cmath>
#include <numeric>
#include <utility>
#include <vector>

#include "detector/forecast/constants.h"
#include "detector/forecast/rates.h"

namespace tidemark::detector {
namespace {

// The bytes published per two-hour slot, newest first. In this file, `age` is a slot index and `length` a slot count.
using Slots = std::vector<double>;
constexpr std::size_t kSlotsPerDay = 12;
constexpr std::size_t kSlotsPerWeek = 7 * kSlotsPerDay;
constexpr std::size_t kLullSlots = 3 * kSlotsPerDay;  // a "lull" is three quiet days, which is longer than a weekend

// Converts cumulative published bytes into the bytes per time slot, newest first, for up to four weeks.
Slots split_into_time_slots(std::span<const history::Point> published, Duration slot) {
  auto [end_ms, last_bytes] = published.back();
  Slots slots(std::min(4 * kSlotsPerWeek, static_cast<std::size_t>(Duration{end_ms - published.front().at} / slot)));
  auto later = static_cast<double>(last_bytes);
  for (auto& bytes : slots) {
    end_ms -= slot.count();
    const double earlier = value_at(published, end_ms);
    bytes = std::exchange(later, earlier) - earlier;
  }
  return slots;
}

// Returns the bytes published in up to `length` time slots, going back in time from index `age` (0 is the newest).
double sum_of_slots(std::span<const double> slots, std::size_t age, std::size_t length) {
  const auto part = slots.subspan(age, std::min(length, slots.size() - age));
  return std::reduce(part.begin(), part.end());
}

// True if the points of the last day are at most half a day apart. Interpolating across a longer gap would make a
// single batch look like steady traffic.
bool last_day_has_no_long_gap(std::span<const history::Point> published, Duration day) {
  const auto points = published.last(std::min(published.size(), last_points(published, day).size() + 1));
  const TimeMs start_ms = published.back().at - day.count();
  const auto is_gap = [&](const auto& a, const auto& b) { return Duration{b.at - std::max(a.at, start_ms)} > day / 2; };
  return std::ranges::adjacent_find(points, is_gap) == points.end();
}

// Returns the factor that is closer to 1, or 1 if only one of them is above 1.
double milder_change(double a, double b) { return std::clamp(1.0, std::min(a, b), std::max(a, b)); }

// Returns the factor by which the traffic of a day differs from that of an `earlier` one. All four-hour parts but one
// must show the change, because the ledgers of a burst can touch four. Both arguments are in days before the last day.
double change_between_days(const Slots& slots, std::size_t day, std::size_t earlier) {
  constexpr std::size_t kPart = 2;  // By default, a broker closes a ledger after at most four hours.
  const auto change_in = [&](std::size_t age, std::size_t length) {
    const double bytes = sum_of_slots(slots, day * kSlotsPerDay + age, length);
    const double earlier_bytes = sum_of_slots(slots, earlier * kSlotsPerDay + age, length);
    return bytes == earlier_bytes ? 1 : bytes / earlier_bytes;
  };
  std::array<double, kSlotsPerDay / kPart> parts{};
  for (std::size_t i = 0; i < parts.size(); ++i) parts[i] = change_in(i * kPart, kPart);
  std::ranges::sort(parts);
  const double common_change = milder_change(parts[1], parts[parts.size() - 2]);
  return milder_change(common_change, change_in(0, kSlotsPerDay));
}

// Returns the factor by which the level of the traffic on `day` differs from that of a week earlier. In a shorter
// history, any two days may be a weekend. A rise must then exceed the first three days, and a fall must last three.
double level_change_on(std::size_t day, const Slots& slots) {
  const std::size_t days = slots.size() / kSlotsPerDay;
  if (days > day + 7) return change_between_days(slots, day, day + 7);
  if (days < day + 4) return 1;
  const std::size_t first = days - 1;
  double change = change_between_days(slots, day, first);
  for (const std::size_t i : {1U, 2U}) {
    const bool is_rise = change > 1;
    const std::size_t later = is_rise ? day : day + i;
    const std::size_t earlier = is_rise ? first - i : first;
    change = milder_change(change, change_between_days(slots, later, earlier));
  }
  return change;
}

// Scales the earlier days by `change`, but not past the last day's traffic. Some of them already had the new level.
void scale_to_last_day(Slots& slots, double change) {
  const double last_day_bytes = sum_of_slots(slots, 0, kSlotsPerDay);
  for (std::size_t age = kSlotsPerDay; age + kSlotsPerDay <= slots.size(); age += kSlotsPerDay) {
    const double bytes = sum_of_slots(slots, age, kSlotsPerDay);
    // fmin() ignores the NaN of a topic that had no traffic at all.
    const double missing_bytes = std::fmin(bytes * change, last_day_bytes) - bytes;
    const double surplus_bytes = bytes - std::fmax(bytes * change, last_day_bytes);
    for (std::size_t i = 0; i < kSlotsPerDay; ++i) {
      if (missing_bytes > 0) slots[age + i] += slots[i] * missing_bytes / last_day_bytes;
      if (surplus_bytes > 0) slots[age + i] *= 1 - surplus_bytes / bytes;
    }
  }
  slots.resize(slots.size() - slots.size() % kSlotsPerDay);
}

// Removes a one-time burst, so that the forecast does not repeat it. Reduces the busiest `length` slots of the last
// week if they have over twice the bytes of any equally long period in the last two weeks. A weekly batch is kept,
// because it also appears in the week before.
void remove_burst(Slots& all, std::size_t length) {
  const auto slots = std::span(all).first(std::min(all.size(), 2 * kSlotsPerWeek));
  if (slots.size() < 2 * length) return;
  std::array<double, 2 * kSlotsPerWeek + 1> newer_bytes{};  // prefix sums: element i is the sum of the newest i slots
  std::partial_sum(slots.begin(), slots.end(), newer_bytes.begin() + 1);
  const auto bytes_at = [&](std::size_t age) {
    return newer_bytes[std::min(age + length, slots.size())] - newer_bytes[age];
  };
  std::size_t busiest = 0;
  auto most = bytes_at(0);
  for (std::size_t age = 1; age < kSlotsPerWeek && age + length <= slots.size(); ++age) {
    const auto bytes = bytes_at(age);
    if (bytes <= most) continue;
    most = bytes;
    busiest = age;
  }
  const auto other_bytes = newer_bytes[slots.size()] - most;
  auto other = other_bytes * static_cast<double>(length) / static_cast<double>(slots.size() - length);
  if (most <= kUnusualTrafficFactor * other) return;
  double highest = 0;
  for (std::size_t age = 0; age < slots.size(); ++age) {
    const bool is_earlier = age >= busiest + length;
    if (is_earlier || age < busiest) highest = std::max(highest, slots[age]);
    if (is_earlier || age + length <= busiest) other = std::max(other, bytes_at(age));
  }
  if (most <= kUnusualTrafficFactor * other) return;
  // The burst is cut down to `highest`, the busiest time slot outside the burst. Allow twice as much if the other slots
  // cover under three days, which may be just a quiet weekend.
  if (slots.size() - length < kLullSlots) highest *= kUnusualTrafficFactor;
  for (auto& bytes : slots.subspan(busiest, length)) bytes = std::min(bytes, highest);
  const auto left = sum_of_slots(slots, busiest, length);
  if (left <= kUnusualTrafficFactor * other) return;
  for (auto& bytes : slots.subspan(busiest, length)) bytes *= kUnusualTrafficFactor * other / left;
}

// Fills in the missing time slots of a history that covers at least a day but less than a week. Each gets the mean
// traffic at the same time of day.
void complete_week(Slots& slots) {
  const std::size_t known = slots.size();
  for (std::size_t missing = known; missing < kSlotsPerWeek; ++missing) {
    double sum = 0;
    double count = 0;
    for (std::size_t age = missing % kSlotsPerDay; age < known; age += kSlotsPerDay) {
      sum += slots[age];
      ++count;
    }
    slots.push_back(sum / count);
  }
}

// Returns one cycle of traffic, which the forecast assumes to repeat.
Slots build_traffic_cycle(Slots slots, bool last_day_has_no_gap) {
  double change = level_change_on(0, slots);
  // If ledger close times are far apart, interpolation spreads a single batch over the day, and it looks like a lasting
  // change. In that case, require the change on two consecutive days.
  if (!last_day_has_no_gap) change = milder_change(change, level_change_on(1, slots));
  if (change >= kMinLevelChange || change <= 1 / kMinLevelChange) scale_to_last_day(slots, change);
  remove_burst(slots, kSlotsPerDay);
  remove_burst(slots, kLullSlots);
  complete_week(slots);
  slots.resize(kSlotsPerWeek);
  return slots;
}

// Returns the bytes published in the first `days` of the repeating cycle.
double repeated_bytes(const results::Traffic& traffic, double days) {
  if (traffic.cycle.empty()) return traffic.bytes_per_day * days;
  const auto cycles = days / traffic.cycle_days;
  const auto position = (cycles - std::floor(cycles)) * static_cast<double>(traffic.cycle.size() - 1);
  const auto index = std::min(static_cast<std::size_t>(position), traffic.cycle.size() - 2);
  const double ahead = traffic.cycle[index];
  const double next = traffic.cycle[index + 1];
  return traffic.bytes_per_day * days + ahead + (next - ahead) * (position - static_cast<double>(index));
}

}  // namespace

std::optional<results::Traffic> predict_traffic(std::span<const history::Point> published, Duration day) {
  if (published.size() < 2) return std::nullopt;
  const auto slot = std::max(Duration{1}, day / static_cast<int>(kSlotsPerDay));
  auto slots = split_into_time_slots(published, slot);
  if (slots.size() < kSlotsPerDay) {
    const Duration length{published.back().at - published.front().at};
    const auto rates = published.size() > 2 && length >= day / 24 ? rates_by_third(published, length) : std::nullopt;
    if (!rates) return std::nullopt;
    return results::Traffic{.bytes_per_day =
                                std::min(std::reduce(rates->begin(), rates->end()) / 3, 3 * std::ranges::min(*rates))};
  }
  slots = build_traffic_cycle(std::move(slots), last_day_has_no_long_gap(published, day));
  const auto count = static_cast<double>(slots.size());
  const auto mean = sum_of_slots(slots, 0, slots.size()) / count;
  results::Traffic traffic{.bytes_per_day = mean / in_days(slot), .cycle_days = count * in_days(slot)};
  if (mean == 0) return traffic;
  traffic.cycle.resize(slots.size() + 1);
  double ahead = 0;
  for (std::size_t i = 1; i < slots.size(); ++i) {
    ahead += slots[slots.size() - i] - mean;
    traffic.cycle[i] = static_cast<float>(ahead);
  }
  return traffic;
}

double cumulative_published_bytes(const results::Traffic& traffic, double days) {
  const auto day = days + traffic.age_days;
  const auto next =
      day < 0 ? std::ranges::upper_bound(traffic.past, day, {}, &results::Traffic::Point::day) : traffic.past.end();
  if (next == traffic.past.end()) return repeated_bytes(traffic, day);
  if (next == traffic.past.begin())
    return next->bytes + repeated_bytes(traffic, day) - repeated_bytes(traffic, next->day);
  const auto& last = *(next - 1);
  return std::lerp(last.bytes, next->bytes, (day - last.day) / (next->day - last.day));
}

double cumulative_closed_ledger_bytes(const results::Traffic& traffic, double days) {
  const auto& past = traffic.past;
  if (past.empty()) return cumulative_published_bytes(traffic, days);
  const double ledger_days = std::min(kMaxLedgerDays, -past.front().day / static_cast<double>(past.size()));
  // A topic is largest just before a ledger is deleted. Those peaks decide a near date, and the mean a distant one.
  const bool is_published = days + traffic.age_days < 0;
  return cumulative_published_bytes(traffic, days - (is_published ? ledger_days : ledger_days / 2));
}

}  // namespace tidemark::detector
