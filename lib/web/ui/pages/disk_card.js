// The overview's chart of the most urgent disk.
import { afterStepSeries, forecastSeries, USAGE_AXIS, withLimit } from "../parts/disks.js";
import * as format from "../parts/format.js";
import { card, empty } from "../parts/layout.js";
import { href } from "../state/route.js";
import { link, name } from "../parts/text.js";
import { timeChart } from "../parts/time_chart.js";

/** @import { Axis, Point, Series } from "../parts/time_chart.js" */

const MIN_VISIBLE_RATIO = 0.005;

/** @type {(value: number) => number | undefined} Rounds up so that the ticks of both axes share the grid lines. */
const roundUp = (value) =>
  [1, 2.5, 5, 10].map((factor) => factor * 10 ** Math.floor(Math.log10(value))).find((round) => round >= value);

/** @param {Point[]} points */
const coversAnHour = (points) => points.length > 0 && points[points.length - 1][0] - points[0][0] >= format.HOUR_MS;

/**
 * True if a line would be visible beside another one, as the mean of all disks is not if there is one disk.
 * @param {Point[]} points
 * @param {Point[]} others
 */
const differsFrom = (points, others) =>
  points.some(([ms, ratio]) => {
    const nearest = others.toSorted(([a], [b]) => Math.abs(a - ms) - Math.abs(b - ms)).at(0);
    return !nearest || Math.abs(nearest[1] - ratio) > MIN_VISIBLE_RATIO;
  });

/**
 * Returns the bookie and the disk that the answer is about, if any disk usage is known.
 * @param {Overview} overview
 * @param {Bookie[]} bookies
 */
function chartedDisk({ disk_after_step: after, first_full: firstFull }, bookies) {
  const measured = bookies.filter(({ disks }) => disks.length);
  const bookie = measured.find((one) => one.name === (after?.bookie ?? firstFull?.name)) ?? measured.at(0);
  const predicted = bookie?.disks.find((disk) => !disk.index && disk.directory === after?.directory);
  return { bookie, disk: predicted ?? bookie?.disks.at(0) };
}

/**
 * @param {Overview} overview
 * @param {Bookie[]} bookies
 * @param {Poll["shard"]} shard
 */
export function diskCard(overview, bookies, shard) {
  const { disk_after_step: after, published_bytes_per_second: published, at_ms: nowMs } = overview;
  const { bookie, disk } = chartedDisk(overview, bookies);
  const allBookies = link(href("bookies"), "All bookies");
  if (!bookie || !disk) {
    const reason =
      shard.index > 0
        ? "Shard 0 monitors the bookies."
        : "The chart needs access to the bookies' HTTP ports. Pulsar standalone has none.";
    return card("Disk usage", allBookies, empty("No bookie metrics", reason));
  }
  const title = ["Disk usage of ", name(bookie.name)];
  const forecasts = forecastSeries(
    disk,
    bookie.limit_ratio,
    nowMs,
    after ? `Forecast without step ${after.step}` : "Forecast",
  );
  if (after) forecasts.push(afterStepSeries(after, disk, bookie.limit_ratio, nowMs));
  // A line over a few minutes is always flat, which would suggest that the disks are not filling.
  if (!forecasts.length && !coversAnHour(disk.history))
    return card(title, allBookies, empty("Not enough history", "The chart appears after about an hour."));
  const mean = differsFrom(overview.disk_usage_ratio, disk.history) ? overview.disk_usage_ratio : [];
  /** @type {Series[]} */
  const context = [
    { label: "All ledger disks", tone: "info", points: mean, thin: true },
    { label: "Publish rate (right axis)", tone: "retained", points: published, axis: "right", thin: true },
  ];
  const series = [
    { label: "This disk", tone: "warning", points: disk.history, filled: true },
    ...forecasts,
    ...context.filter(({ points }) => coversAnHour(points)),
  ];
  /** @type {Axis} */
  const rateAxis = {
    format: (rate) => `${format.bytes(rate).replace(".0", "")}/s`,
    max: roundUp(3 * Math.max(5, ...published.map(([, rate]) => rate))),
  };
  const axes = { y: USAGE_AXIS, right: rateAxis };
  return card(
    title,
    allBookies,
    timeChart("Disk usage over time, with its forecast", withLimit(series, bookie.limit_ratio), axes),
  );
}
