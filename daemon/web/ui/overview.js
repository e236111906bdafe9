// The overview: how full the disks are, where the space went, and where to start.
import { answerCard } from "./answer.js";
import { diskToWatch, loadShortage, readOnlyIn, urgencyTone } from "./bookies.js";
import { forecastSeries, limitSeries, reconstructedSeries, timeChart, USAGE_AXIS } from "./charts.js";
import { card, empty, name, stat } from "./components.js";
import { el } from "./dom.js";
import * as format from "./format.js";
import { leakCard, loadLeaks } from "./leaks.js";
import { href } from "./route.js";
import { causeCard, diskUseCard, shareCards } from "./storage.js";

const TABLE_ROWS = 6;

const GROWTH_CAUSES = {
  pinned: "the backlog of inactive or stuck cursors",
  garbage: "deleted ledgers that are not yet compacted",
  unexplained: "ledgers that no backlog or retention policy explains",
  lagging: "the backlog of slow consumers",
  replication: "the backlog of geo-replication",
  retention_filling: "data kept by retention policies",
  re_replication: "ledgers copied from other bookies",
};

function fullestDiskStat(disks, diskFindings, nowMs) {
  const [disk] = disks.toSorted((a, b) => b.usage_ratio - a.usage_ratio);
  if (!disk) return stat("Fullest disk", "Unknown", "No bookie metrics", { target: href("bookies") });
  const { bookie } = disk;
  const finding = diskFindings.find(({ subject }) => subject === bookie.name);
  return stat(
    "Fullest disk",
    format.percent(disk.usage_ratio),
    [`Limit ${format.percent(bookie.limit_ratio)}, on `, name(bookie.name), !bookie.reachable && " (not responding)"],
    { tone: urgencyTone(bookie, nowMs) || finding?.severity, target: href("bookies", { bookie: bookie.name }) },
  );
}

/** Returns the value and note for a cluster in which no bookie has a time at which it becomes read-only. */
function withoutForecast(bookies, disks, nowMs) {
  const fullTime = (forecast) => forecast.full_ms ?? Number.MAX_VALUE;
  const [first] = disks
    .map((disk) => disk.forecast)
    .filter((forecast) => forecast?.grows)
    .sort((a, b) => fullTime(a) - fullTime(b));
  if (first) {
    const outlook = first.full_ms ? `limit in about ${format.duration(Math.max(0, first.full_ms - nowMs))}` : "should level off";
    return ["Growing", `${format.percent(first.ratio_per_day, 2)} per day; ${outlook}`];
  }
  if (!bookies.length || bookies.some((bookie) => !bookie.reachable || !bookie.disks.length))
    return ["Unknown", "Bookie metrics are missing"];
  if (disks.some((disk) => !disk.forecast)) return ["Unknown", "Not enough history"];
  return ["Not growing", "No disk has a rising trend"];
}

function forecastStat({ first_read_only: bookie, at_ms: nowMs }, bookies, disks) {
  if (!bookie) return stat("Disk forecast", ...withoutForecast(bookies, disks, nowMs), { target: href("bookies") });
  const options = { tone: urgencyTone(bookie, nowMs), target: href("bookies") };
  if (bookie.status === "read_only") return stat("A bookie rejects writes", "Read-only", name(bookie.name), options);
  return stat("First bookie read-only in", readOnlyIn(bookie, nowMs), name(bookie.name), options);
}

function stats(overview, bookies, diskFindings) {
  const { reclaimable_offloaded_bytes: offloaded, findings_by_severity: findings, subscriptions, storage } = overview;
  const { reclaimable_bytes: confirmed, idle_reclaimable_bytes: idle } = storage;
  const disks = bookies.flatMap((bookie) => bookie.disks.map((disk) => ({ ...disk, bookie })));
  return el(
    "div.stats",
    fullestDiskStat(disks, diskFindings, overview.at_ms),
    forecastStat(overview, bookies, disks),
    stat(
      "Reclaimable, one copy",
      format.bytes(idle > 0 ? confirmed + idle : confirmed),
      [
        offloaded > 0 && `${format.bytes(offloaded)} of it is offloaded`,
        idle > 0 && `Includes ${format.bytes(idle)} from idle subscriptions`,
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
  const {
    first_read_only: bookie,
    disk_growth: growth,
    disk_usage_ratio: usage,
    published_bytes_per_second: published,
    reconstructed_disk_usage_ratio: earlierUsage,
    reconstructed_published_bytes_per_second: earlierPublished,
  } = overview;
  const title = "Disk usage and publish rate";
  // A line over a few minutes is always flat, which would suggest that the disks are not filling.
  if (!(bookie?.writes_stop_ms || [usage, published, earlierUsage].some(coversAnHour))) {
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
  const disk = bookie && diskToWatch(bookie);
  const series = [
    disk && { label: `Bookie ${bookie.name}`, tone: "warning", points: disk.history },
    disk && forecastSeries(disk, bookie.limit_ratio, overview.at_ms),
    { label: "All ledger disks", tone: "info", points: usage, fill: "origin" },
    reconstructedSeries(earlierUsage, usage, "info"),
    { label: "Publish rate (right axis)", tone: "retained", points: published, axis: "right", thin: true },
    {
      label: "Topics with old backlogs (right axis)",
      tone: "retained",
      points: earlierPublished,
      axis: "right",
      thin: true,
      dashed: true,
    },
  ]
    .flat()
    .filter(Boolean);
  const rateAxis = {
    format: (rate) => `${format.bytes(rate).replace(".0", "")}/s`,
    max: roundUp(1.5 * Math.max(5, ...[...published, ...earlierPublished].map(([, rate]) => rate))),
  };
  const note =
    growth &&
    `Usage is growing${growth.flat_traffic ? " while traffic is flat" : ""}, mainly from ${GROWTH_CAUSES[growth.cause]}.`;
  return card(
    title,
    [note, earlierUsage.length > 0 && " The estimated past covers only the topics with old backlogs."],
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
    el("div.columns", diskUseCard(storage), causeCard(storage)),
    leakCard(api, leaks),
    storage.topic_bytes > 0 && el("div.columns.three", shareCards(storage, TABLE_ROWS)),
    trendCard(overview),
  ];
}
