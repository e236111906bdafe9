// The overview: how much storage leaks, how urgent it is, and where to start.
import { diskToWatch, readOnlyIn, urgencyTone } from "./bookies.js";
import { forecastSeries, limitSeries, timeChart, USAGE_AXIS } from "./charts.js";
import { badge, card, empty, link, meter, muted, name, stat, sum, swatch, table } from "./components.js";
import { el } from "./dom.js";
import * as format from "./format.js";
import { largestLeak, leakCard, leaksHref, loadLeaks } from "./leaks.js";
import { href } from "./route.js";

const TABLE_ROWS = 7;

// [field of storage_by_cause, label, tone, states of the cursors that cause it]
const CAUSES = [
  ["pinned", "Abandoned or stuck cursors", "warning", "abandoned,ack_hole,unacked_blocked,stalled"],
  ["idle", "Idle subscriptions", "idle", "idle"],
  ["lagging", "Backlog of active consumers", "info"],
  ["replication", "Geo-replication backlog", "offloaded"],
  ["acknowledged", "Acknowledged, not yet deleted", "retained"],
];

const GROWTH_CAUSES = {
  pinned: "the backlog of inactive or stuck cursors",
  garbage: "deleted ledgers that are not yet compacted",
  unexplained: "ledgers that no backlog or retention policy explains",
  lagging: "the backlog of slow consumers",
  replication: "the backlog of geo-replication",
  retention_filling: "data kept by retention policies",
  re_replication: "ledgers copied from other bookies",
};

function readOnlyStat({ first_read_only: bookie, disk_usage_ratio: usage, at_ms: nowMs }) {
  const label = "First bookie read-only in";
  const target = href("bookies");
  if (!bookie)
    return stat(label, "No forecast", usage.length ? "No disk is forecast to fill up" : "No bookie metrics yet", {
      target,
    });
  const note = [
    name(bookie.name),
    bookie.disks.length > 0 && ` is ${format.percent(diskToWatch(bookie).usage_ratio, 0)} full`,
  ];
  const options = { tone: urgencyTone(bookie, nowMs), target };
  if (bookie.status === "read_only") return stat("A bookie rejects writes", "Read-only", note, options);
  return stat(label, readOnlyIn(bookie, nowMs), note, options);
}

function stats(overview) {
  const { reclaimable_offloaded_bytes: offloaded, findings_by_severity: findings, subscriptions } = overview;
  const abandoned = subscriptions.abandoned ?? 0;
  return el(
    "div.stats",
    stat(
      "Reclaimable storage",
      format.bytes(overview.reclaimable_bytes),
      [
        // Whole ledgers are freed, so more can be reclaimable than is pinned.
        overview.reclaimable_bytes <= overview.pinned_bytes ? "of " : "counting whole ledgers; ",
        `${overview.pinned_complete ? "" : "at least "}${format.bytes(overview.pinned_bytes)} pinned`,
        offloaded > 0 && `; ${format.bytes(offloaded)} is offloaded`,
      ],
      { target: leaksHref() },
    ),
    stat(
      "Abandoned subscriptions",
      format.number(abandoned),
      `of ${format.count(sum(Object.values(subscriptions)), "subscription")}`,
      { target: href("subscriptions", { state: "abandoned" }) },
    ),
    readOnlyStat(overview),
    stat(
      "Critical findings",
      format.number(findings.critical),
      `${format.count(findings.warning, "warning")}, ${format.number(findings.info)} informational`,
      { tone: findings.critical ? "critical" : "", target: href("findings") },
    ),
  );
}

/** Rounds up to a value whose fifths are round, so that the ticks of both axes share the grid lines. */
const roundUp = (value) =>
  [1, 2.5, 5, 10].map((factor) => factor * 10 ** Math.floor(Math.log10(value))).find((round) => round >= value);

function diskCard(overview) {
  const {
    first_read_only: bookie,
    disk_growth: growth,
    disk_usage_ratio: usage,
    published_bytes_per_second: published,
  } = overview;
  const title = "Disk usage and publish rate";
  if (usage.length < 2 && published.length < 2) {
    return card(
      title,
      null,
      empty(
        "No history yet",
        "The chart fills in while Tidemark runs.",
        !usage.length && " Disk usage needs access to the bookies' metrics.",
      ),
    );
  }
  const disk = bookie && diskToWatch(bookie);
  const series = [
    disk && { label: `Bookie ${bookie.name}`, tone: "warning", points: disk.history },
    disk && forecastSeries(disk, bookie.limit_ratio, overview.at_ms),
    { label: "All ledger disks", tone: "info", points: usage, fill: "origin" },
    { label: "Publish rate (right axis)", tone: "retained", points: published, axis: "right", thin: true },
  ]
    .flat()
    .filter(Boolean);
  const rateAxis = {
    format: (rate) => `${format.bytes(rate).replace(".0", "")}/s`,
    max: roundUp(1.5 * Math.max(5, ...published.map(([, rate]) => rate))),
  };
  const note =
    growth &&
    `Usage is growing${growth.flat_traffic ? " while traffic is flat" : ""}, mainly from ${GROWTH_CAUSES[growth.cause]}.`;
  return card(
    title,
    note,
    timeChart(`${title} over time`, [...series, disk && limitSeries(bookie.limit_ratio, series)], {
      y: USAGE_AXIS,
      right: rateAxis,
    }),
  );
}

function causeCard(storage) {
  const total = sum(Object.values(storage));
  if (!total) return card("Storage by cause", null, empty("No stored data", "The monitored topics are empty."));
  return card(
    "Storage by cause",
    `${format.bytes(total)}, counting each message once`,
    el(
      "ul.causes",
      CAUSES.map(([key, label, tone, state]) =>
        el(
          "li",
          el("span", swatch(tone), state ? link(href("subscriptions", { state, sort: "pinned" }), label) : label),
          el("span", el("strong", format.bytes(storage[key])), muted(format.percent(storage[key] / total, 0))),
          meter(storage[key] / total, tone),
        ),
      ),
    ),
  );
}

function findingCard(rules) {
  if (!rules.length) return card("Findings by severity", null, empty("No findings", "No rule reports a problem."));
  const sorted = ["critical", "warning", "info"].flatMap((severity) =>
    rules.filter((rule) => rule.severity === severity).sort((a, b) => b.count - a.count),
  );
  return card(
    "Findings by severity",
    link(href("findings"), `Show all ${format.number(sum(rules.map(({ count }) => count)))}`),
    table(
      "Findings by severity",
      [
        { title: "Severity", cell: ({ severity }) => badge(severity, severity) },
        { title: "Rule", cell: ({ rule, severity }) => link(href("findings", { rule, severity }), rule) },
        { title: "Count", kind: "number", cell: ({ count }) => format.number(count) },
      ],
      sorted.slice(0, TABLE_ROWS),
    ),
  );
}

export async function overviewPage({ api }) {
  const [overview, leaks] = await Promise.all([api.get("overview"), loadLeaks(api, TABLE_ROWS)]);
  return [
    el("h1.visually-hidden", "Overview"),
    largestLeak(leaks, overview.reclaimable_bytes),
    stats(overview),
    el("div.columns.two-to-one", diskCard(overview), causeCard(overview.storage_by_cause)),
    el("div.columns.two-to-one", leakCard(api, leaks), findingCard(overview.findings_by_rule)),
  ];
}
