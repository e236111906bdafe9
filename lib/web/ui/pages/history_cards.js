// The charts of a subscription's position and backlog.
import { el } from "../parts/element.js";
import * as format from "../parts/format.js";
import { card, empty } from "../parts/layout.js";
import { timeChart } from "../parts/time_chart.js";

/** @import { Point } from "../parts/time_chart.js" */
/** @typedef {ResponseOf<"subscription">["history"]} Samples */

/**
 * Plots a "ledger:entry" position as its ledger ID plus a fraction, so that progress within a ledger is visible.
 * @param {Samples} history
 * @param {number} measuredMs
 */
function positionChart(history, measuredMs) {
  /** @param {"mark_delete" | "last_confirmed"} field */
  const positions = (field) =>
    history.flatMap(({ at_ms: ms, [field]: text }) => {
      const [ledger, entry] = text?.split(":").map(Number) ?? [-1, -1];
      return text && ledger >= 0 ? [{ ms, ledger, entry, text }] : [];
    });
  const [cursor, end] = [positions("mark_delete"), positions("last_confirmed")];
  const entries = new Map();
  for (const { ledger, entry } of [...cursor, ...end])
    entries.set(ledger, Math.max(entries.get(ledger) ?? 0, entry + 2));
  /** @type {(position: (typeof cursor)[number]) => Point} */
  const point = ({ ms, ledger, entry, text }) => [ms, ledger + (entry + 1) / entries.get(ledger), text];
  // Chart.js would pad the axis, and so show ledger IDs below 0.
  const highest = Math.max(0, ...entries.keys());
  const lowest = Math.min(highest, ...entries.keys());
  return timeChart(
    "The mark-delete position and the end of the topic over time",
    [
      { label: "Mark-delete position", tone: "warning", points: cursor.map(point) },
      // Later samples repeat the last inspection, and would suggest that publishing has stopped.
      { label: "End of the topic", tone: "info", points: end.filter(({ ms }) => ms <= measuredMs).map(point) },
    ],
    { y: { format: String, precision: 0, beginAtZero: false, min: lowest, suggestedMax: highest + 1 } },
  );
}

/** @param {Samples} history */
function backlogChart(history) {
  /** @type {(field: "backlog_entries" | "consumers") => Point[]} */
  const points = (field) => history.flatMap(({ at_ms: ms, [field]: value }) => (value == null ? [] : [[ms, value]]));
  return timeChart(
    "The backlog and the number of consumers over time",
    [
      { label: "Backlog entries", tone: "warning", points: points("backlog_entries"), filled: true },
      { label: "Consumers (right axis)", tone: "retained", points: points("consumers"), axis: "right" },
    ],
    {
      y: { format: format.shortNumber, precision: 0 },
      right: { format: format.number, precision: 0, suggestedMax: 4 },
    },
  );
}

/**
 * @param {Samples} history
 * @param {number} measuredMs When the end of the topic was last read.
 * @param {Content} partition
 */
export function historyCards(history, measuredMs, partition) {
  if (history.length < 2) {
    const reason = "Tidemark records up to 1,000 cursors while it runs, and prefers those with a finding.";
    return card("History", null, empty("No history yet", reason));
  }
  return el(
    "div.columns",
    card("Position", ["Ledger ID", partition], positionChart(history, measuredMs)),
    card("Backlog", partition, backlogChart(history)),
  );
}
