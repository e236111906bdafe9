// Says what removing the ticked subscriptions would free.
import { el } from "../parts/element.js";
import * as format from "../parts/format.js";
import { planButton } from "../parts/plan.js";
import { replaceParams } from "../state/route.js";
import { muted } from "../parts/text.js";
import { hasTicks, isFull, NO_TICKS } from "../state/ticks.js";

/** @import { Ticks } from "../state/ticks.js" */
/** @typedef {NonNullable<Topic["selection"]>} Removal */

/** @param {Removal["partition"]} freed */
const amount = (freed) => [
  el("strong", freed.frees_bytes == null ? "an unknown number of bytes" : format.bytes(freed.frees_bytes)),
  Boolean(freed.frees_offloaded_bytes) &&
    ` (${format.bytes(freed.frees_bookie_bytes)} on the bookies, ${format.bytes(freed.frees_offloaded_bytes)} in tiered storage)`,
  Boolean(freed.frees_after_rollover_bytes) &&
    ` now and ${format.bytes(freed.frees_after_rollover_bytes)} after the next ledger rollover`,
];

/**
 * @param {Removal} removal
 * @param {boolean} isPartitioned
 */
const outcome = ({ subscriptions, removable, partition, all_partitions: all }, isPartitioned) => [
  `Removing ${format.count(subscriptions, "subscription")} frees `,
  amount(partition),
  isPartitioned && [" on this partition and ", amount(all), " on all partitions"],
  ". ",
  all.frees_bytes === 0 &&
    !all.frees_after_rollover_bytes &&
    muted("Another cursor or the retention policy keeps the oldest ledger, or it is still open. "),
  removable < subscriptions &&
    muted(`A cleanup plan skips ${format.number(subscriptions - removable)} of them: in use, silenced or protected. `),
];

/**
 * @param {Topic} topic
 * @param {Ticks} ticks
 * @param {boolean} isMeasured False while `topic` describes earlier ticks.
 */
export function selectionBar({ selection, partitions, parent, candidates }, ticks, isMeasured) {
  const isSelecting = isMeasured ? selection != null : hasTicks(ticks);
  /** @type {Content} */
  let text = muted(
    isSelecting ? "Calculating…" : "Select subscriptions to see what removing them together would free.",
  );
  if (isMeasured && selection) text = outcome(selection, partitions.length > 1);
  const onClick = () => replaceParams({ ...NO_TICKS, candidates: isSelecting ? null : true });
  return el(
    "div.selection",
    el(
      "span",
      { role: "status" },
      text,
      isFull(ticks) && el("strong", "The link has no room for more names. Plan these first."),
    ),
    (isSelecting || candidates > 0) &&
      el("button", { type: "button", onClick }, isSelecting ? "Clear selection" : "Select cleanup candidates"),
    isSelecting && (!isMeasured || selection?.removable !== 0) && planButton({ topic: parent, ...ticks }),
  );
}
