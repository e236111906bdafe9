// The Bookies page: the usage, forecast and findings of one bookie, and the table of all.
import { bookieBadges, bookieTable } from "./bookie_table.js";
import { forecastSeries, USAGE_AXIS, withLimit } from "../parts/disks.js";
import { el, h } from "../parts/element.js";
import { findingList, severityRank } from "../parts/finding_list.js";
import { card, empty, heading, notice } from "../parts/layout.js";
import { href } from "../state/route.js";
import { useScreen } from "../state/screen.js";
import { diskUseCard } from "../parts/storage.js";
import { name } from "../parts/text.js";
import { timeChart } from "../parts/time_chart.js";

/** @import { Page } from "./pages.js" */

const OTHER_DISK_TONES = ["info", "offloaded", "good", "retained"];

/**
 * @param {Bookie} bookie
 * @param {number} nowMs
 */
function usageChart(bookie, nowMs) {
  const watched = bookie.disks.at(0);
  if (!watched || !bookie.disks.some((disk) => disk.history.length > 1 || disk.forecast?.full_ms))
    return empty("No history yet", bookie.problem ?? "The chart fills in while Tidemark runs.");
  const series = [
    { label: watched.directory, tone: "warning", points: watched.history, filled: true },
    ...forecastSeries(watched, bookie.limit_ratio, nowMs),
    ...bookie.disks
      .filter((disk) => disk !== watched)
      .map((disk, i) => ({
        label: disk.directory,
        tone: OTHER_DISK_TONES[i % OTHER_DISK_TONES.length],
        points: disk.history,
      })),
  ];
  return timeChart(`Disk usage of ${bookie.name} over time`, withLimit(series, bookie.limit_ratio), { y: USAGE_AXIS });
}

/**
 * @param {Bookie[]} bookies
 * @param {boolean} isCurrent
 */
function writableText(bookies, isCurrent) {
  /** @param {Bookie["status"]} status */
  const count = (status) => bookies.filter((bookie) => bookie.status === status).length;
  if (count(null) === bookies.length) return "It is unknown which bookies are writable.";
  const unknown = count(null) ? `, and ${count(null)} unknown` : "";
  const share = `${count("writable")} of ${bookies.length}`;
  return isCurrent ? `${share} are writable${unknown}.` : `At the last update, ${share} were writable${unknown}.`;
}

/**
 * Returns the bookie that the URL names, or else the most urgent of those with the most severe finding.
 * @param {Bookie[]} bookies The most urgent first.
 * @param {Finding[]} findings
 * @param {{bookie?: string, rule?: string}} params With `rule`, only its findings count.
 */
function selectBookie(bookies, findings, { bookie: wanted, rule }) {
  const relevant = findings.filter((finding) => (rule ? finding.rule === rule : finding.severity !== "info"));
  const worst = relevant.filter((finding) => severityRank(finding) === severityRank(relevant[0]));
  return (
    bookies.find((bookie) => bookie.name === wanted) ??
    bookies.find((bookie) => worst.some((finding) => finding.subject === bookie.name)) ??
    bookies[0]
  );
}

/**
 * @param {object} props
 * @param {Bookie[]} props.bookies The most urgent first.
 * @param {Finding[]} props.findings The bookies' findings, the most severe first.
 * @param {Finding[]} props.shortage The cluster's finding that too few bookies are writable.
 * @param {string | null} props.unmonitored Set if another shard monitors the bookies.
 * @param {Overview} props.overview
 */
function Bookies({ bookies, findings, shortage, unmonitored, overview }) {
  const { route, isCurrent } = useScreen();
  const shortageCard = shortage.length > 0 && el("section.card", findingList(shortage));
  if (!bookies.length) {
    const advice =
      unmonitored ??
      "Set clusters[].bookies in the configuration to see disk usage and forecasts. Pulsar standalone reports none.";
    return [heading("Bookies"), shortageCard, el("section.card", empty("No bookie metrics", advice))];
  }
  const wanted = route.params.bookie;
  const shown = selectBookie(bookies, findings, route.params);
  /** @param {Bookie} bookie */
  const findingsOf = (bookie) => findings.filter((finding) => finding.subject === bookie.name);
  return [
    heading(
      "Bookies",
      writableText(bookies, isCurrent),
      el("a.button", { href: href("subscriptions", { sort: "pinned" }) }, "Show what pins the most storage"),
    ),
    shortageCard,
    wanted &&
      wanted !== shown.name &&
      notice("warning", el("span", "Bookie ", name(wanted), " is not monitored by this instance.")),
    card(
      ["Disk usage of ", name(shown.name)],
      bookieBadges(shown, findingsOf(shown)),
      usageChart(shown, overview.at_ms),
      findingList(findingsOf(shown)),
    ),
    diskUseCard(overview.storage),
    card("All bookies", "The most urgent come first.", bookieTable(bookies, shown, findingsOf, overview.at_ms)),
  ];
}

/** @type {Page} */
export async function loadBookies(api) {
  const [{ bookies }, { findings, not_monitored: unmonitored }, { findings: shortage }, overview] = await Promise.all([
    api.get("bookies"),
    api.get("findings/search", { level: "bookie", limit: 1000 }),
    api.get("findings/search", { rule: "writable_bookies_low" }),
    api.get("overview"),
  ]);
  return h(Bookies, { bookies, findings, shortage, unmonitored, overview });
}
