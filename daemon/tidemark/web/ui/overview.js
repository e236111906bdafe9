// The overview: how full the disks are, where the space went, and where to start.
import { answerCard, stepsCard } from "./answer.js";
import { byUrgency, diskToWatch } from "./bookies.js";
import { afterStepSeries, forecastSeries, limitSeries, timeChart, USAGE_AXIS } from "./charts.js";
import { card, empty, link, name } from "./components.js";
import { el } from "./dom.js";
import * as format from "./format.js";
import { leakCard, loadLeaks } from "./leaks.js";
import { href } from "./route.js";
import { notMeasuredCard, shareCards, usageCard } from "./storage.js";

const TABLE_ROWS = 6;

/** Rounds up to a value whose fifths are round, so that the ticks of both axes share the grid lines. */
const roundUp = (value) =>
  [1, 2.5, 5, 10].map((factor) => factor * 10 ** Math.floor(Math.log10(value))).find((round) => round >= value);

const coversAnHour = (points) => points.at(-1)?.[0] - points[0]?.[0] >= format.HOUR_MS;

/** Returns the `bookie` and the `disk` that the answer is about. Both are undefined if no disk usage is known. */
function chartedDisk({ disk_after_step: after, first_full: firstFull }, bookies) {
  const measured = bookies.filter(({ disks }) => disks.length).sort(byUrgency);
  const bookie = measured.find((one) => one.name === (after?.bookie ?? firstFull?.name)) ?? measured[0];
  if (!bookie) return {};
  const predicted = bookie.disks.find((disk) => !disk.index && disk.directory === after?.directory);
  return { bookie, disk: predicted ?? diskToWatch(bookie) };
}

function diskCard(overview, bookies) {
  const { disk_after_step: after, published_bytes_per_second: published, at_ms: nowMs } = overview;
  const { bookie, disk } = chartedDisk(overview, bookies);
  const allBookies = link(href("bookies"), "All bookies");
  if (!disk)
    return card(
      "Disk usage",
      allBookies,
      empty("No bookie metrics", "The chart needs access to the bookies' HTTP ports. Pulsar standalone has none."),
    );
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
  const series = [
    { label: "This disk", tone: "warning", points: disk.history, fill: "origin" },
    ...forecasts,
    ...[
      { label: "All ledger disks", tone: "info", points: overview.disk_usage_ratio, thin: true },
      { label: "Publish rate (right axis)", tone: "retained", points: published, axis: "right", thin: true },
    ].filter(({ points }) => coversAnHour(points)),
  ];
  const rateAxis = {
    format: (rate) => `${format.bytes(rate).replace(".0", "")}/s`,
    max: roundUp(3 * Math.max(5, ...published.map(([, rate]) => rate))),
  };
  return card(
    title,
    allBookies,
    timeChart("Disk usage over time, with its forecast", [...series, limitSeries(bookie.limit_ratio, series)], {
      y: USAGE_AXIS,
      right: rateAxis,
    }),
  );
}

export async function overviewPage({ api }) {
  const [overview, { bookies }, leaks] = await Promise.all([api.get("overview"), api.get("bookies"), loadLeaks(api)]);
  const tone = ["critical", "warning"].find((severity) => overview.findings_by_severity[severity] > 0) ?? "";
  const { storage } = overview;
  return [
    el("h1.visually-hidden", "Overview"),
    answerCard(overview, tone),
    el("div.outlook", diskCard(overview, bookies), el("div.stack", stepsCard(overview), usageCard(overview.usage))),
    leakCard(api, leaks, overview),
    notMeasuredCard(storage),
    storage.topic_bytes > 0 && el("div.columns.three", shareCards(storage, TABLE_ROWS)),
  ];
}
