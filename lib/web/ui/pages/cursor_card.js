// The cursors of a topic, each with a checkbox and its position among the ledgers.
import { stateBadges } from "../parts/badges.js";
import { el, h } from "../parts/element.js";
import * as format from "../parts/format.js";
import { card, empty } from "../parts/layout.js";
import { bytesOf, lane, ledgerBar, ledgerLegend } from "../parts/ledger_bar.js";
import { PAGE_SIZE, paged, pastLastPage } from "../parts/pager.js";
import { currentRoute, replaceParams } from "../state/route.js";
import { SearchBox } from "../parts/search_box.js";
import { selectionBar } from "./selection_bar.js";
import { table } from "../parts/table.js";
import { muted, subscriptionLink } from "../parts/text.js";
import { isFull, isNamed, isTicked, ticksOf, toggled } from "../state/ticks.js";

/** @import { Column } from "../parts/table.js" */
/** @import { Ticks } from "../state/ticks.js" */
/** @typedef {Topic["cursors"][number] | Topic["on_other_partitions"][number]} Row */

/**
 * @param {Ticks} ticks
 * @returns {Column<Row>}
 */
function checkboxColumn(ticks) {
  const hasRoom = !isFull(ticks);
  /** @param {Row} cursor */
  const cell = (cursor) =>
    cursor.kind === "subscription" &&
    el("input", {
      type: "checkbox",
      value: cursor.subscription,
      checked: isTicked(ticks, cursor),
      disabled: !hasRoom && !isNamed(ticks, cursor),
      onChange: () => replaceParams(toggled(ticksOf(currentRoute()), cursor)),
      "aria-label": `Select ${cursor.subscription}`,
    });
  return { title: el("span.visually-hidden", "Select"), kind: "checkbox", cell };
}

/** @type {(topic: string, cursor: Row) => Content} */
const nameCell = (topic, cursor) => [
  subscriptionLink(topic, cursor.subscription),
  cursor.kind !== "subscription" && muted(` ${cursor.kind}`),
  el("div.phone-only", stateBadges(cursor)),
];

/**
 * @param {Topic} topic
 * @param {Column<Row> | false} checkboxes
 */
function cursorTable({ topic, ledgers, cursors }, checkboxes) {
  const total = bytesOf(ledgers ?? []);
  return table({
    label: "Ledgers and cursors",
    items: cursors,
    keyOf: (cursor) => cursor.subscription,
    columns: [
      checkboxes,
      { title: "Cursor", kind: "names.cursor", cell: (cursor) => nameCell(topic, cursor) },
      { title: "State", kind: "wide-only", cell: stateBadges },
      total === 0 && { title: "Consumers", kind: "number", cell: (cursor) => format.number(cursor.consumers) },
      { title: "Backlog", kind: "number.wide-only", cell: (cursor) => format.shortNumber(cursor.backlog_entries) },
      { title: "Pinned", kind: "number", cell: (cursor) => format.bytes(cursor.pinned_bytes) },
      ledgers && total > 0
        ? { title: ledgerBar(ledgers, cursors), kind: "ledgers", cell: (cursor) => lane(cursor, total) }
        : { title: "Position", kind: "number.wide-only", cell: (cursor) => cursor.mark_delete ?? format.UNKNOWN },
    ],
  });
}

/**
 * Says why the page has no ledger bar.
 * @param {Topic} topic
 * @param {boolean} isHealthy
 */
function missingBarText({ topic, ledgers }, isHealthy) {
  if (topic.startsWith("topic://"))
    return "Pulsar reports no ledgers for a scalable topic, so these sizes are estimates.";
  if (ledgers) return "The topic's ledgers are empty, or their sizes are unknown.";
  return isHealthy
    ? "This topic has no finding, so Tidemark has not read its ledgers recently."
    : "The ledgers of this topic are unknown. See the Status page for failed requests.";
}

/**
 * @param {object} view
 * @param {Topic} view.topic
 * @param {number} view.offset The first row of `topic.cursors`.
 * @param {Ticks} view.ticks
 * @param {boolean} view.isMeasured False while `topic` describes earlier ticks.
 * @param {boolean} view.isHealthy
 */
export function cursorCard({ topic, offset, ticks, isMeasured, isHealthy }) {
  const { ledgers, cursors, total_on_other_partitions: elsewhere } = topic;
  const hasBar = ledgers != null && bytesOf(ledgers) > 0;
  const canSelect = hasBar || topic.candidates > 0 || elsewhere > 0;
  const { search } = currentRoute().params;
  const range = { offset, limit: PAGE_SIZE, total: topic.matching_cursors };
  const rows = cursorTable(topic, canSelect && checkboxColumn(ticks));
  const none = topic.total_cursors > 0 ? empty("No matching cursors") : empty("No known cursors");
  return card(
    "Ledgers and cursors",
    hasBar && ledgerLegend(ledgers),
    !hasBar && el("p.selection", missingBarText(topic, isHealthy)),
    canSelect && selectionBar(topic, ticks, isMeasured),
    (search || topic.total_cursors + elsewhere > PAGE_SIZE) &&
      el("div.toolbar", { role: "search" }, h(SearchBox, { label: "Search cursors" })),
    range.total > PAGE_SIZE && cursors.length > 0
      ? paged(range, rows)
      : [false, (hasBar || cursors.length > 0) && rows],
    !cursors.length && (pastLastPage(range) || none),
  );
}

/**
 * Lists the subscriptions that the shown partition lacks. A cleanup removes a subscription from all partitions.
 * @param {Topic} topic
 * @param {Ticks} ticks
 */
export function otherPartitionsCard({ on_other_partitions: rows, total_on_other_partitions: total, parent }, ticks) {
  if (!rows.length) return false;
  return card(
    "Only on other partitions",
    total > rows.length && `${format.number(rows.length)} of ${format.number(total)}. Search to find the others.`,
    table({
      label: "Only on other partitions",
      items: rows,
      keyOf: (row) => row.subscription,
      columns: [
        checkboxColumn(ticks),
        { title: "Subscription", kind: "names", cell: (row) => nameCell(parent, row) },
        { title: "State", kind: "wide-only", cell: stateBadges },
        { title: "Worst partition", kind: "number", cell: (row) => row.partition.slice(parent.length + 1) },
      ],
    }),
  );
}
