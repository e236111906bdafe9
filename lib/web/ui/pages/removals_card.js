// The subscriptions that were removed, the storage that this freed, and the pending removal notices, by owner.
import { el } from "../parts/element.js";
import * as format from "../parts/format.js";
import { card } from "../parts/layout.js";
import { table } from "../parts/table.js";
import { muted, ownerLink } from "../parts/text.js";

/** @typedef {Overview["removals"]} Removals */

const TITLE = "Removals";
const ROWS = 8;

/** @param {Removals} removals */
const totalsText = ({ since_ms: sinceMs, total }) =>
  el(
    "span.totals",
    `Since ${format.fullDay(sinceMs)}: `,
    el("strong", format.count(total.removed, "subscription")),
    " removed, ",
    el("strong", format.bytes(total.freed_bytes)),
    " freed. Announced for removal: ",
    el("strong", format.number(total.announced)),
    ".",
  );

/**
 * Shows nothing before the first removal or notice.
 * @param {Removals} removals
 */
export function removalsCard(removals) {
  const { owners } = removals;
  if (owners.length === 0) return false;
  const hidden = owners.length - ROWS;
  return card(
    TITLE,
    totalsText(removals),
    table({
      label: TITLE,
      items: owners.slice(0, ROWS),
      keyOf: ({ name }) => name ?? "",
      noteAfter: (owner) => hidden > 0 && owner === owners[ROWS - 1] && muted(format.count(hidden, "more owner")),
      columns: [
        { title: "Owner", kind: "names", cell: ({ name }) => ownerLink(name) },
        { title: "Announced", kind: "number", cell: ({ announced }) => format.number(announced) },
        { title: "First due", kind: "number.wide-only", cell: (owner) => format.time(owner.notice_due_ms) },
        { title: "Removed", kind: "number", cell: ({ removed }) => format.number(removed) },
        { title: "Freed", kind: "number", cell: (owner) => format.bytes(owner.freed_bytes) },
      ],
    }),
  );
}
