// The overview: how full the disks are, where the space went, and where to start.
import { answerCard } from "./answer.js";
import { diskToWatch, fullIn, loadShortage, urgencyTone } from "./bookies.js";
import { forecastSeries, limitSeries, timeChart, USAGE_AXIS } from "./charts.js";
import { card, empty, name, stat } from "./components.js";
import { el } from "./dom.js";
import * as format from "./format.js";
import { leakCard, loadLeaks } from "./leaks.js";
import { href } from "./route.js";
import { causeCard, notMeasuredCard, shareCards } from "./storage.js";

const TABLE_ROWS = 6;

function fullestDiskStat(disks, diskFindings) {
  const [disk] = disks.toSorted((a, b) => b.usage_ratio - a.usage_ratio);
  if (!disk) return stat("Fullest disk", "Unknown", "No bookie metrics", { target: href("bookies") });
  const { bookie } = disk;
  const finding = diskFindings.find(({ subject }) => subject === bookie.name);
  return stat(
    "Fullest disk",
    format.percent(disk.usage_ratio),
    [`Limit ${format.percent(bookie.limit_ratio)}, on `, name(bookie.name), !bookie.reachable && " (not responding)"],
    { tone: urgencyTone(bookie) || finding?.severity, target: href("bookies", { bookie: bookie.name }) },
  );
}

/** Returns the value and note for a cluster in which no disk has a date. */
function withoutForecast(bookies, disks) {
  if (!bookies.length || bookies.some((bookie) => !bookie.reachable || !bookie.disks.length))
    return ["Unknown", "Bookie metrics are missing"];
  if (disks.some((disk) => !disk.forecast)) return ["Unknown", "Not enough history"];
  return ["No date", disks[0].forecast.summary];
}

function forecastStat({ first_full: bookie, at_ms: nowMs }, bookies, disks) {
  if (!bookie) return stat("Disk forecast", ...withoutForecast(bookies, disks), { target: href("bookies") });
  const options = { tone: urgencyTone(bookie), target: href("bookies") };
  if (bookie.status === "read_only") return stat("A bookie rejects writes", "Read-only", name(bookie.name), options);
  const { condition } = diskToWatch(bookie).forecast;
  const note = [name(bookie.name), condition && el("div", condition)];
  return stat("First disk full in", fullIn(bookie, nowMs), note, options);
}

function stats(overview, bookies, diskFindings) {
  const { reclaimable_offloaded_bytes: offloaded, findings_by_severity: findings, subscriptions, storage } = overview;
  const disks = bookies.flatMap((bookie) => bookie.disks.map((disk) => ({ ...disk, bookie })));
  return el(
    "div.stats",
    fullestDiskStat(disks, diskFindings),
    forecastStat(overview, bookies, disks),
    stat(
      "Reclaimable, one copy",
      format.bytes(storage.reclaimable_bytes),
      [
        "What the default cleanup plan frees",
        offloaded > 0 && `${format.bytes(offloaded)} of it is offloaded`,
        subscriptions.unknown > 0 && `${format.count(subscriptions.unknown, "subscription")} could not be evaluated`,
      ].map((line) => line && el("div", line)),
      { target: href("subscriptions") },
    ),
    stat(
      "Warnings and critical findings",
      format.number(findings.critical + findings.warning),
      `${format.number(findings.critical)} critical`,
      { tone: findings.critical ? "critical" : "", target: href("findings") },
    ),
  );
}

/** Rounds up to a value whose fifths are round, so that the ticks of both axes share the grid lines. */
const roundUp = (value) =>
  [1, 2.5, 5, 10].map((factor) => factor * 10 ** Math.floor(Math.log10(value))).find((round) => round >= value);

const coversAnHour = (points) => points.at(-1)?.[0] - points[0]?.[0] >= format.HOUR_MS;

function trendCard(overview) {
  const { first_full: bookie, disk_usage_ratio: usage, published_bytes_per_second: published } = overview;
  const disk = bookie && diskToWatch(bookie);
  const forecast = disk ? forecastSeries(disk, bookie.limit_ratio, overview.at_ms) : [];
  const title = "Disk usage and publish rate";
  // A line over a few minutes is always flat, which would suggest that the disks are not filling.
  if (!(forecast.length || [usage, published].some(coversAnHour))) {
    return card(
      title,
      null,
      empty(
        "Not enough history",
        "The chart appears after about an hour.",
        !usage.length && " Disk usage needs access to the bookies' metrics.",
      ),
    );
  }
  const series = [
    disk && { label: `Bookie ${bookie.name}`, tone: "warning", points: disk.history },
    forecast,
    { label: "All ledger disks", tone: "info", points: usage, fill: "origin" },
    { label: "Publish rate (right axis)", tone: "retained", points: published, axis: "right", thin: true },
  ]
    .flat()
    .filter(Boolean);
  const rateAxis = {
    format: (rate) => `${format.bytes(rate).replace(".0", "")}/s`,
    max: roundUp(1.5 * Math.max(5, ...published.map(([, rate]) => rate))),
  };
  return card(
    title,
    disk?.forecast?.summary,
    timeChart(`${title} over time`, [...series, disk && limitSeries(bookie.limit_ratio, series)], {
      y: USAGE_AXIS,
      right: rateAxis,
    }),
  );
}

export async function overviewPage({ api }) {
  const [overview, { bookies }, { findings: diskFindings }, leaks, shortage] = await Promise.all([
    api.get("overview"),
    api.get("bookies"),
    api.get("findings/search", { rule: "disk_full_forecast" }),
    loadLeaks(api),
    loadShortage(api),
  ]);
  const { storage } = overview;
  return [
    el("h1.visually-hidden", "Overview"),
    ...shortage,
    answerCard(overview),
    stats(overview, bookies, diskFindings),
    causeCard(storage),
    notMeasuredCard(storage),
    leakCard(api, leaks),
    storage.topic_bytes > 0 && el("div.columns.three", shareCards(storage, TABLE_ROWS)),
    trendCard(overview),
  ];
}
