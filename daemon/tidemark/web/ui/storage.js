// The cards that account for the used disk space. They show the `storage` object of the API.
import { card, empty, muted, name, namespaceLink, prose, topicLink } from "./components.js";
import { el } from "./dom.js";
import * as format from "./format.js";

/** Returns the segments of a namespace's, owner's or topic's bar, largest first. */
const segmentsOf = ({ bars }) =>
  bars.map(({ label, bytes, needs_attention: needsAttention }, index) => ({
    label,
    bytes,
    tone: needsAttention ? "warning" : ["info", "neutral"][index % 2],
  }));

/** A size and its share of `total`, above a bar with one segment for each of `parts`. A null size is unknown. */
function sizeRow(title, bytes, total, parts, note) {
  const segment = (part) =>
    el(`span.${part.tone}`, {
      title: `${part.label}: ${format.bytes(part.bytes)}`,
      style: { width: format.percent(Math.max(part.bytes / total, 0)) },
    });
  return el(
    "li",
    el("span", title),
    el("span", el("strong", format.bytes(bytes)), muted(bytes > 0 && total > 0 && format.percent(bytes / total, 0))),
    el("span.meter", parts.map(segment)),
    note && el("small", note),
  );
}

const estimateNote = ({ estimated_bytes: bytes }) => bytes > 0 && `; the cause of ${format.bytes(bytes)} is estimated`;

function diskParts({ used_bytes: used, topic_bytes: topics, deleted_bytes: deleted, ...disks }) {
  function row(label, bytes, note) {
    const share = bytes == null || used <= 0 ? null : bytes / used;
    return el(
      "li",
      el("span", label),
      el("span", el("strong", format.percent(share, 0))),
      el("span.meter", el("span.neutral", { style: { width: format.percent(Math.max(share ?? 0, 0)) } })),
      el("small", note),
    );
  }
  const deletedLabel = disks.deleted_is_estimate ? "Deleted data (estimated)" : "Deleted data";
  const topicsNote = disks.remainder_bytes == null ? "Some topics are not counted" : "Backlogs and acknowledged data";
  const remainderNote =
    disks.remainder_bytes < 0
      ? "Negative, for example while writes are not yet flushed"
      : "Everything else, such as indexes, journals and other files";
  return [
    row("Topic data", topics, topicsNote),
    row(deletedLabel, deleted, deleted == null ? "Unknown, so it is part of the remainder" : "Awaits compaction"),
    row("Not attributed to a topic", disks.unreferenced_bytes, "Newly deleted, orphaned, offloaded or in unloaded topics"),
    row("Remainder", disks.remainder_bytes, remainderNote),
  ];
}

/** Shows each part's share of the used space. Returns null if the disks cannot be compared with the topics. */
export const diskUseCard = ({ disks }) =>
  disks &&
  card(
    "Used disk space",
    `${format.bytes(disks.used_bytes)} of ${format.bytes(disks.capacity_bytes)} on all ledger disks`,
    el("ul.sizes", diskParts(disks)),
  );

/** Lists what the storage figures leave out. Returns false if they are complete. */
export function notMeasuredCard({ not_seen: notSeen }) {
  const sentences = notSeen.map((sentence) => el("li", prose(sentence)));
  return sentences.length > 0 && card("Not measured", null, el("ul.sentences", sentences));
}

/** Shows the `usage` of the overview API, which has the same bars as `tidemark scan`. */
export function usageCard({ bars, covers_disks: coversDisks }) {
  function row({ label, description, ratio, needs_attention: needsAttention }) {
    const bar = el(`span.${needsAttention ? "warning" : "info"}`, { style: { width: format.percent(ratio) } });
    return el(
      "li",
      { title: `Space that is ${description}` },
      el("span", label),
      el("strong", format.percent(ratio, 0)),
      el("span.meter", bar),
    );
  }
  const content = bars.length > 0 ? el("ul.sizes", bars.map(row)) : empty("No topic data measured");
  return card(coversDisks ? "Used space" : "Known data", null, content);
}

/** Returns one card each for the largest namespaces, owners and topics. */
export function shareCards(storage, rows) {
  function shareCard(title, shares, showName) {
    const row = (share) => {
      const causes = segmentsOf(share);
      const largest = `${causes[0].label}: ${format.percent(causes[0].bytes / share.topic_bytes, 0)}`;
      return sizeRow(showName(share.name), share.topic_bytes, storage.topic_bytes, causes, [
        largest,
        estimateNote(share),
      ]);
    };
    return card(title, null, el("ul.sizes", shares.slice(0, rows).map(row)));
  }
  return [
    shareCard("Largest namespaces", storage.namespaces, namespaceLink),
    shareCard("Largest owners", storage.owners, (owner) => (owner == null ? muted("Unknown owner") : name(owner))),
    shareCard("Largest topics", storage.largest_topics, topicLink),
  ];
}
