// Draws a topic's ledgers as a bar, and each cursor as a lane below it.
import { stateTone } from "./badges.js";
import { el } from "./element.js";
import * as format from "./format.js";
import { swatch } from "./layout.js";
import { muted } from "./text.js";

/** @typedef {NonNullable<Topic["ledgers"]>[number]} Ledger */
/** @typedef {Topic["cursors"][number]} Cursor */

const MAX_SEGMENTS = 80;

/** @type {Record<Ledger["part"], [tone: string, label: string, meaning: string]>} */
const PARTS = {
  reclaimable: ["warning", "Reclaimable", "Freed by removing the inactive subscriptions"],
  pinned: ["info", "Pinned, not reclaimable", "Needed by a cursor that a cleanup would keep"],
  retained: ["retained", "Retained", "Needed by no cursor, but not yet deleted"],
  unknown: ["neutral", "Unknown", "The position of a cursor is unknown"],
};

/** @param {Ledger[]} ledgers */
export const bytesOf = (ledgers) => ledgers.reduce((total, ledger) => total + (ledger.bytes ?? 0), 0);

/** @type {(bytes: number, total: number) => string} */
const share = (bytes, total) => format.percent(Math.min(bytes / total, 1), 3);

/** @type {(a: Ledger, b: Ledger) => boolean} */
const lookAlike = (a, b) => a.part === b.part && a.offloaded === b.offloaded && a.freed === b.freed;

/**
 * Splits ledgers into the runs that the bar draws. If there are many, adjacent ledgers that look alike share a run.
 * @param {Ledger[]} ledgers
 */
function runsOf(ledgers) {
  /** @type {Ledger[][]} */
  const runs = [];
  for (const ledger of ledgers) {
    const last = runs.at(-1);
    if (last && last.length < ledgers.length / MAX_SEGMENTS && lookAlike(last[0], ledger)) last.push(ledger);
    else runs.push([ledger]);
  }
  return runs;
}

/**
 * @param {Ledger[]} ledgers Not empty.
 * @param {Cursor[]} cursors
 */
export function ledgerBar(ledgers, cursors) {
  const total = bytesOf(ledgers);
  const segments = runsOf(ledgers).map((run) => {
    const [{ id, part, offloaded, freed }] = run;
    const label = run.length > 1 ? `Ledgers ${id} to ${run.at(-1)?.id}` : `Ledger ${id}`;
    return el(`span.${PARTS[part][0]}.${offloaded ? "striped" : ""}.${freed ? "freed" : ""}`, {
      key: id,
      style: { width: share(bytesOf(run), total) },
      title: `${label}: ${format.bytes(bytesOf(run))}, ${part}${offloaded ? ", offloaded" : ""}`,
    });
  });
  const markers = cursors.map(
    ({ subscription, offset_bytes: offset, mark_delete: position }) =>
      offset != null &&
      el("i", { key: subscription, style: { left: share(offset, total) }, title: `${subscription} at ${position}` }),
  );
  const description = `${format.count(ledgers.length, "ledger")} with ${format.bytes(total)}`;
  return [
    el(
      "div.ledger-range",
      el("span", `Oldest: ledger ${ledgers[0].id}`),
      el("span", `Newest: ledger ${ledgers.at(-1)?.id}`),
    ),
    el("div.ledger-bar", { role: "img", "aria-label": description }, segments, markers),
  ];
}

/** @param {Ledger[]} ledgers */
export function ledgerLegend(ledgers) {
  /** @type {(tone: string, label: string, title: string | undefined, matches: (ledger: Ledger) => boolean) => Content} */
  function item(tone, label, title, matches) {
    const matching = ledgers.filter(matches);
    return (
      matching.length > 0 && el("span", { title }, swatch(tone), label, el("strong", format.bytes(bytesOf(matching))))
    );
  }
  return el(
    "div.legend",
    el("span", "Whole ledgers:"),
    Object.entries(PARTS).map(([part, [tone, label, title]]) =>
      item(tone, label, title, (ledger) => ledger.part === part),
    ),
    item("neutral.striped", "Of these, offloaded", "In tiered storage", (ledger) => ledger.offloaded),
    item("freed", "Freed by the selection", undefined, (ledger) => ledger.freed),
  );
}

/**
 * A line from the cursor's position to the end of the topic, which is the data that the cursor pins.
 * @param {Cursor} cursor
 * @param {number} total The bytes of all ledgers.
 */
export function lane(cursor, total) {
  if (cursor.offset_bytes == null) return muted("Position unknown");
  return el(
    `div.lane.${stateTone(cursor)}`,
    { role: "img", "aria-label": `At ${cursor.mark_delete}`, title: `Mark-delete position ${cursor.mark_delete}` },
    el("span", { style: { left: share(cursor.offset_bytes, total) } }),
  );
}
