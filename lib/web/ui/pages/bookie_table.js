// The table of all bookies and their disks.
import { badge } from "../parts/badges.js";
import { el } from "../parts/element.js";
import { SEVERITIES } from "../parts/finding_list.js";
import * as format from "../parts/format.js";
import { meter, meterPart } from "../parts/layout.js";
import { href } from "../state/route.js";
import { table } from "../parts/table.js";
import { link, muted, name } from "../parts/text.js";

/** @import { Disk } from "../parts/disks.js" */

/** @param {Bookie} bookie */
const isStopped = (bookie) => bookie.status != null && bookie.status !== "writable";

/**
 * @param {Bookie} bookie
 * @param {number} nowMs
 */
function fullIn(bookie, nowMs) {
  const forecast = bookie.disks.at(0)?.forecast;
  const isFull = bookie.disks.some((disk) => disk.usage_ratio >= bookie.limit_ratio);
  if (isFull || (forecast?.full_ms && forecast.full_ms <= nowMs)) return "Now";
  if (bookie.status === "read_only") return format.UNKNOWN;
  return forecast ? format.duration(forecast.full_ms && forecast.full_ms - nowMs) : "Unknown";
}

/** @type {(findings: Finding[], ...rules: string[]) => Severity} Returns the highest severity of these rules' findings. */
const severityOf = (findings, ...rules) =>
  SEVERITIES.find((severity) => findings.some((one) => one.severity === severity && rules.includes(one.rule))) ??
  "info";

/**
 * @param {Bookie} bookie
 * @param {Finding[]} findings The bookie's own.
 */
export function bookieBadges(bookie, findings) {
  const { status, reachable, problem } = bookie;
  const stoppedTone = status === "read_only" ? severityOf(findings, "bookie_read_only") : "critical";
  return el(
    "span.badges",
    status && status !== "not_responding" && badge(isStopped(bookie) ? stoppedTone : "good", status.replace("_", "-")),
    !reachable && badge(isStopped(bookie) ? "critical" : "warning", "not responding", problem),
  );
}

/** @type {(disk: Disk, bookie: Bookie) => Content} */
function fullOn({ forecast, usage_ratio: usage }, bookie) {
  if (usage >= bookie.limit_ratio) return el("strong", "Reached");
  if (!forecast) return muted("Not enough history");
  if (!forecast.full_ms) return el("span", { title: forecast.summary }, muted("No date"));
  return [format.time(forecast.full_ms), forecast.condition && el("div.muted.wrap", forecast.condition)];
}

/** @param {Disk} disk */
const growth = ({ forecast }) =>
  forecast && forecast.ratio_per_day > 0 ? format.percent(forecast.ratio_per_day, 2) : format.UNKNOWN;

/** @type {(cell: (disk: Disk, bookie: Bookie) => Content) => (bookie: Bookie) => Content} */
const perDisk = (cell) => (bookie) => bookie.disks.map((disk) => el("div", cell(disk, bookie)));

/**
 * @param {Bookie[]} bookies
 * @param {Bookie} shown
 * @param {(bookie: Bookie) => Finding[]} findingsOf
 * @param {number} nowMs
 */
export function bookieTable(bookies, shown, findingsOf, nowMs) {
  /** @type {(disk: Disk, bookie: Bookie) => Content} */
  const usage = ({ usage_ratio: ratio }, bookie) => [
    format.percent(ratio),
    meter(meterPart(ratio, severityOf(findingsOf(bookie), "disk_full_forecast", "bookie_read_only"))),
  ];
  return table({
    label: "Bookies",
    items: bookies,
    keyOf: (bookie) => bookie.name,
    rowKind: (bookie) => (bookie === shown ? "current" : ""),
    columns: [
      {
        title: "Bookie",
        kind: "names",
        cell: (bookie) => link(href("bookies", { bookie: bookie.name }), name(bookie.name)),
      },
      { title: "Status", cell: (bookie) => bookieBadges(bookie, findingsOf(bookie)) },
      { title: "Findings", kind: "number.wide-only", cell: (bookie) => findingsOf(bookie).length },
      { title: "Full in", kind: "number.strong", cell: (bookie) => fullIn(bookie, nowMs) },
      { title: "Capacity", kind: "number.wide-only", cell: (bookie) => format.bytes(bookie.capacity_bytes) },
      {
        title: "Directory",
        kind: "names.wide-only",
        cell: perDisk((disk) => [name(disk.directory), disk.index && muted(" index")]),
      },
      { title: "Usage", kind: "number", cell: perDisk(usage) },
      { title: "Growth per day", kind: "number.wide-only", cell: perDisk(growth) },
      { title: "Full on", kind: "nowrap.wide-only", cell: perDisk(fullOn) },
    ],
  });
}
