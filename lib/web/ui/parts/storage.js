// The cards that account for the used disk space.
import { el } from "./element.js";
import * as format from "./format.js";
import { card, empty, meter, meterPart, sentences } from "./layout.js";
import { muted, name, namespaceLink, topicLink } from "./text.js";

/** @typedef {Overview["storage"]} StorageTotals */
/** @typedef {StorageTotals["namespaces"][number]} Share */

const SHARES_SHOWN = 6;

/** @param {NonNullable<StorageTotals["disks"]>} disks */
function diskParts({ used_bytes: used, topic_bytes: topics, deleted_bytes: deleted, ...disks }) {
  /** @type {(label: string, bytes: number | null, note: string) => Content} */
  function row(label, bytes, note) {
    const share = bytes == null || used <= 0 ? null : bytes / used;
    const text = el("span", el("strong", format.percent(share, 0)));
    return el("li", el("span", label), text, meter(meterPart(share ?? 0, "neutral")), el("small", note));
  }
  const deletedLabel = disks.deleted_is_estimate ? "Deleted data (estimated)" : "Deleted data";
  const topicsNote = disks.remainder_bytes == null ? "Some topics are not counted" : "Backlogs and acknowledged data";
  const remainderNote =
    (disks.remainder_bytes ?? 0) < 0
      ? "Negative, for example while writes are not yet flushed"
      : "Everything else, such as indexes, journals and other files";
  return [
    row("Topic data", topics, topicsNote),
    row(deletedLabel, deleted, deleted == null ? "Unknown, so it is part of the remainder" : "Awaits compaction"),
    row("Unreferenced", disks.unreferenced_bytes, "Newly deleted, orphaned, offloaded or in unloaded topics"),
    row("Remainder", disks.remainder_bytes, remainderNote),
  ];
}

/** @type {(storage: StorageTotals) => Content} Shows nothing if the disks cannot be compared with the topics. */
export const diskUseCard = ({ disks }) =>
  disks &&
  card(
    "Used disk space",
    `${format.bytes(disks.used_bytes)} of ${format.bytes(disks.capacity_bytes)} on all ledger disks`,
    el("ul.sizes", ...diskParts(disks)),
  );

/** @type {(storage: StorageTotals) => Content} Lists what the storage figures leave out. */
export const unknownSizesCard = ({ not_seen: notSeen }) =>
  notSeen.length > 0 && card("Unknown sizes", null, sentences("ul", notSeen));

/**
 * Shows the bars of `tidemark scan`.
 * @param {Overview["usage"]} usage
 */
export function usageCard({ bars, covers_disks: coversDisks }) {
  const rows = bars.map(({ label, description, ratio, needs_attention: needsAttention }) =>
    el(
      "li",
      { key: label, title: `Space that is ${description}` },
      el("span", label),
      el("strong", format.percent(ratio, 0)),
      meter(meterPart(ratio, needsAttention ? "warning" : "info")),
    ),
  );
  const content = rows.length > 0 ? el("ul.sizes", rows) : empty("No topic data measured");
  return card(coversDisks ? "Used space" : "Known data", null, content);
}

/**
 * A size and its share of `total`, above a bar with one part for each cause.
 * @param {Content} title
 * @param {Share} share
 * @param {number} total
 */
function shareRow(title, { name: key, topic_bytes: bytes, bars, estimated_bytes: estimated }, total) {
  const parts = bars.map((bar, i) => {
    const tone = bar.needs_attention ? "warning" : ["info", "neutral"][i % 2];
    return meterPart(bar.bytes / total, tone, `${bar.label}: ${format.bytes(bar.bytes)}`);
  });
  return el(
    "li",
    { key: key ?? "" },
    el("span", title),
    el("span.nowrap", el("strong", format.bytes(bytes)), muted(format.percent(bytes / total, 0))),
    meter(...parts),
    el(
      "small",
      bars.length > 0 && `${bars[0].label}: ${format.percent(bars[0].bytes / bytes, 0)}`,
      estimated > 0 && `; the cause of ${format.bytes(estimated)} is estimated`,
    ),
  );
}

/**
 * Returns one card each for the largest namespaces, owners and topics.
 * @param {StorageTotals} storage
 */
export function shareCards({ topic_bytes: total, namespaces, owners, largest_topics: topics }) {
  if (!total) return false;
  /** @type {(title: string, shares: Share[], show: (name: string) => Content) => Content} */
  function shareCard(title, shares, show) {
    const rows = shares
      .slice(0, SHARES_SHOWN)
      .map((share) => shareRow(share.name == null ? muted("Unknown owner") : show(share.name), share, total ?? 0));
    return card(title, null, el("ul.sizes", rows));
  }
  return el(
    "div.columns.three",
    shareCard("Largest namespaces", namespaces, namespaceLink),
    shareCard("Largest owners", owners, name),
    shareCard("Largest topics", topics, topicLink),
  );
}
