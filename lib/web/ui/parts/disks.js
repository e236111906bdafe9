// Turns the forecasts of disks into the lines of a chart.
import * as format from "./format.js";

/** @import { Axis, Point, Series } from "./time_chart.js" */
/** @typedef {Bookie["disks"][number]} Disk */

const WEEK_MS = 7 * format.DAY_MS;
const FORECAST_HORIZON_MS = 30 * format.DAY_MS;

/** @type {Axis} */
export const USAGE_AXIS = { format: format.percent, max: 1 };

/** @type {(startMs: number, lengthMs: number, from: number, to: number) => Point[]} Has enough points for tooltips. */
const straightLine = (startMs, lengthMs, from, to) =>
  Array.from({ length: 25 }, (_, i) => [startMs + (lengthMs * i) / 24, from + ((to - from) * i) / 24]);

/**
 * Returns the series that extends a disk's usage to its limit, or for one week if that is over a month away.
 * @param {Disk} disk
 * @param {number} limitRatio
 * @param {number} nowMs
 * @returns {Series[]}
 */
export function forecastSeries(disk, limitRatio, nowMs, label = "Forecast") {
  const leftMs = (disk.forecast?.full_ms ?? nowMs) - nowMs;
  if (leftMs <= 0) return [];
  const lengthMs = leftMs <= FORECAST_HORIZON_MS ? leftMs : WEEK_MS;
  const end = disk.usage_ratio + ((limitRatio - disk.usage_ratio) * lengthMs) / leftMs;
  return [{ label, tone: "warning", dashed: true, points: straightLine(nowMs, lengthMs, disk.usage_ratio, end) }];
}

/**
 * Returns the series after a step. It covers twice the time that `disk` has left, from 7 to 30 days.
 * @param {NonNullable<Overview["disk_after_step"]>} after
 * @param {Disk} disk
 * @param {number} limitRatio
 * @param {number} nowMs
 * @returns {Series}
 */
export function afterStepSeries(after, disk, limitRatio, nowMs) {
  const leftMs = (disk.forecast?.full_ms ?? nowMs) - nowMs;
  const perMs = Math.max(after.ratio_per_day, 0) / format.DAY_MS;
  const untilLimitMs = perMs > 0 ? Math.max(limitRatio - after.usage_ratio, 0) / perMs : Infinity;
  const lengthMs = Math.min(Math.max(2 * leftMs, WEEK_MS), FORECAST_HORIZON_MS, untilLimitMs);
  const line = straightLine(nowMs, lengthMs, after.usage_ratio, after.usage_ratio + perMs * lengthMs);
  return {
    label: `With step ${after.step}${after.conditional ? ", if other backlogs keep growing" : ""}`,
    tone: "good",
    dashed: true,
    points: [[nowMs, disk.usage_ratio], ...line],
  };
}

/**
 * Adds a horizontal line at a bookie's usage limit that spans the given series.
 * @param {Series[]} series
 * @param {number} limitRatio
 * @returns {Series[]}
 */
export function withLimit(series, limitRatio) {
  const times = series.flatMap((line) => line.points.map(([ms]) => ms));
  /** @type {Point[]} */
  const points = [Math.min(...times), Math.max(...times)].map((ms) => [ms, limitRatio]);
  return [
    ...series,
    { label: `Limit (${format.percent(limitRatio)})`, tone: "critical", dashed: true, guide: true, points },
  ];
}
