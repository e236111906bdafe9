// Says what removing the ticked subscriptions would free.
import { el } from "../parts/element.js";
import { planButton } from "../parts/plan.js";
import { currentRoute, replaceParams } from "../state/route.js";
import { muted } from "../parts/text.js";
import { hasTicks, isFull, NO_TICKS } from "../state/ticks.js";

/** @import { Ticks } from "../state/ticks.js" */

/** @param {NonNullable<Topic["selection"]>} selection */
const outcome = ({ summary, removable, all_partitions: all }) => [
  `${summary} `,
  removable > 0 &&
    all.frees_bytes === 0 &&
    !all.frees_after_rollover_bytes &&
    muted("Pulsar deletes a ledger only once it is closed, and no other cursor or retention policy needs it. "),
];

/**
 * @param {Topic} topic
 * @param {Ticks} ticks
 * @param {boolean} isMeasured False while `topic` describes earlier ticks.
 */
export function selectionBar({ selection, parent, candidates }, ticks, isMeasured) {
  const isSelecting = isMeasured ? selection != null : hasTicks(ticks);
  /** @type {Content} */
  let text = muted(
    isSelecting ? "Calculating…" : "Select subscriptions to see what removing them together would free.",
  );
  if (isMeasured && selection) text = outcome(selection);
  // The ticks keep the search under which they were made, so that a later search does not change them.
  const select = () => ({ candidates: true, candidates_search: currentRoute().params.search || "*" });
  const onClick = () => replaceParams({ ...NO_TICKS, ...(isSelecting ? {} : select()) });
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
    isSelecting && planButton({ topic: parent, ...ticks }),
  );
}
