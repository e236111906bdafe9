// The bookies with their disks, and the usage and forecast of the selected bookie.
import { forecastSeries, limitSeries, timeChart, USAGE_AXIS } from "./charts.js";
import { badge, card, empty, heading, meter, muted, name, notice, table } from "./components.js";
import { el } from "./dom.js";
import { findingList } from "./findings.js";
import * as format from "./format.js";
import { href } from "./route.js";
import { diskUseCard } from "./storage.js";

const isStopped = (bookie) => bookie.status != null && bookie.status !== "writable";
const highestUsage = (bookie) => Math.max(0, ...bookie.disks.map((disk) => disk.usage_ratio));
const fullTime = (disk) => disk.forecast?.full_ms ?? Number.MAX_VALUE;
const stopTime = (bookie) => (isStopped(bookie) ? 0 : Math.min(Number.MAX_VALUE, ...bookie.disks.map(fullTime)));

export const byUrgency = (a, b) => stopTime(a) - stopTime(b) || highestUsage(b) - highestUsage(a);

/** Returns the disk that is forecast to fill first, or else the fullest one. Undefined if the bookie has no known disk. */
export const diskToWatch = (bookie) =>
  bookie.disks.toSorted((a, b) => fullTime(a) - fullTime(b) || b.usage_ratio - a.usage_ratio)[0];

function fullIn(bookie, nowMs) {
  const forecast = diskToWatch(bookie)?.forecast;
  if (highestUsage(bookie) >= bookie.limit_ratio || (forecast?.full_ms && forecast.full_ms <= nowMs)) return "Now";
  if (bookie.status === "read_only") return format.UNKNOWN;
  return forecast ? format.duration(forecast.full_ms && forecast.full_ms - nowMs) : "Unknown";
}

/** Returns the highest severity that the daemon has given to one of the `rules` among a bookie's `findings`. */
function severityOf(findings, ...rules) {
  const severities = findings.filter(({ rule }) => rules.includes(rule)).map(({ severity }) => severity);
  return ["critical", "warning"].find((severity) => severities.includes(severity)) ?? "info";
}

function statusTone(bookie, findings) {
  if (bookie.status === "read_only") return severityOf(findings, "bookie_read_only");
  return isStopped(bookie) ? "critical" : "good";
}

const statusBadges = (bookie, findings) =>
  el(
    "span.badges",
    ![null, "not_responding"].includes(bookie.status) &&
      badge(statusTone(bookie, findings), bookie.status.replace("_", "-")),
    !bookie.reachable && badge(isStopped(bookie) ? "critical" : "warning", "not responding", bookie.problem),
  );

function forecastText({ forecast, usage_ratio: usage }, bookie) {
  if (usage >= bookie.limit_ratio) return el("strong", "Reached");
  if (!forecast) return muted("Not enough history");
  if (!forecast.full_ms) return el("span", { title: forecast.summary }, muted("No date"));
  return [format.time(forecast.full_ms), forecast.condition && el("div", muted(forecast.condition))];
}

function bookieTable(bookies, shown, findingsOf, nowMs) {
  const perDisk = (cell) => (bookie) => bookie.disks.map((disk) => el("div", cell(disk, bookie)));
  return table(
    "Bookies",
    [
      {
        title: "Bookie",
        cell: (bookie) =>
          el("a", { href: href("bookies", { bookie: bookie.name }), onclick: () => scrollTo(0, 0) }, name(bookie.name)),
      },
      { title: "Status", cell: (bookie) => statusBadges(bookie, findingsOf(bookie)) },
      { title: "Findings", kind: "number", cell: (bookie) => findingsOf(bookie).length },
      { title: "Full in", kind: "number.strong", cell: (bookie) => fullIn(bookie, nowMs) },
      { title: "Capacity", kind: "number", cell: (bookie) => format.bytes(bookie.capacity_bytes) },
      {
        title: "Directory",
        kind: "nowrap",
        cell: perDisk((disk) => [name(disk.directory), disk.index && muted(" index")]),
      },
      {
        title: "Usage",
        kind: "number",
        cell: perDisk((disk, bookie) => [
          format.percent(disk.usage_ratio),
          meter(disk.usage_ratio, severityOf(findingsOf(bookie), "disk_full_forecast", "bookie_read_only")),
        ]),
      },
      {
        title: "Growth per day",
        kind: "number",
        cell: perDisk(({ forecast }) => (forecast?.ratio_per_day > 0 ? format.percent(forecast.ratio_per_day, 2) : format.UNKNOWN)),
      },
      { title: "Reaches usage limit", kind: "nowrap", cell: perDisk(forecastText) },
    ],
    bookies,
    (bookie) => (bookie === shown ? "current" : ""),
  );
}

function usageChart(bookie, nowMs) {
  if (!bookie.disks.some((disk) => disk.history.length > 1 || disk.forecast?.full_ms))
    return empty("No history yet", bookie.problem ?? "The chart fills in while Tidemark runs.");
  const watched = diskToWatch(bookie);
  const series = [
    { label: watched.directory, tone: "warning", points: watched.history, fill: "origin" },
    ...forecastSeries(watched, bookie.limit_ratio, nowMs),
    ...bookie.disks
      .filter((disk) => disk !== watched)
      .map((disk, i) => ({
        label: disk.directory,
        tone: ["info", "offloaded", "good", "retained"][i % 4],
        points: disk.history,
      })),
  ];
  return timeChart(`Disk usage of ${bookie.name} over time`, [...series, limitSeries(bookie.limit_ratio, series)], {
    y: USAGE_AXIS,
  });
}

/** Returns a notice if the cluster has too few writable bookies. */
async function loadShortage(api) {
  const { findings } = await api.get("findings/search", { rule: "writable_bookies_low" });
  return findings.filter(({ severity }) => severity === "critical").map(({ summary }) => notice("critical", summary));
}

function writableText(bookies) {
  const count = (status) => bookies.filter((bookie) => bookie.status === status).length;
  if (count(null) === bookies.length) return "It is unknown which bookies are writable";
  return `${count("writable")} of ${bookies.length} are writable${count(null) ? `, and ${count(null)} unknown` : ""}`;
}

export async function bookiesPage({ api, params }) {
  const [{ bookies, at_ms: nowMs }, { findings }, overview, shortage] = await Promise.all([
    api.get("bookies"),
    api.get("findings/search", { level: "bookie", limit: 1000 }),
    api.get("overview"),
    loadShortage(api),
  ]);
  if (!bookies.length) {
    return [
      heading("Bookies"),
      el(
        "section.card",
        empty(
          "No bookie metrics",
          "Set clusters[].bookies in the configuration to see disk usage and forecasts. Pulsar standalone reports none.",
        ),
      ),
    ];
  }
  bookies.sort(byUrgency);
  const shown = bookies.find((bookie) => bookie.name === params.bookie) ?? bookies[0];
  const findingsOf = (bookie) => findings.filter((finding) => finding.subject === bookie.name);
  return [
    heading(
      "Bookies",
      `${writableText(bookies)}.`,
      el("a.button", { href: href("subscriptions", { sort: "pinned" }) }, "Show what pins the most storage"),
    ),
    ...shortage,
    params.bookie &&
      params.bookie !== shown.name &&
      notice("warning", el("span", "Bookie ", name(params.bookie), " is not monitored by this instance.")),
    card(
      ["Disk usage of ", name(shown.name)],
      statusBadges(shown, findingsOf(shown)),
      usageChart(shown, nowMs),
      findingList(findingsOf(shown)),
    ),
    diskUseCard(overview.storage),
    card(
      "All bookies",
      "Sorted by the forecast time until read-only, and then by usage.",
      bookieTable(bookies, shown, findingsOf, nowMs),
    ),
  ];
}
