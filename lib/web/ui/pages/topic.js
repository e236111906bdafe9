// The page of one topic or partition: its ledgers, the position of each cursor, and what a removal would free.
import { cursorCard, otherPartitionsCard } from "./cursor_card.js";
import { el, h } from "../parts/element.js";
import { findingList } from "../parts/finding_list.js";
import * as format from "../parts/format.js";
import { card, heading, notice, stat } from "../parts/layout.js";
import { bytesOf } from "../parts/ledger_bar.js";
import { PAGE_SIZE } from "../parts/pager.js";
import { hrefWith, navigate, queryString } from "../state/route.js";
import { useScreen } from "../state/screen.js";
import { commaSeparated, name, namespaceLink, ownerLink } from "../parts/text.js";
import { ticksOf } from "../state/ticks.js";

/** @import { Page } from "./pages.js" */
/** @import { Ticks } from "../state/ticks.js" */

const FINDINGS_ABOVE_CURSORS = 3;

/** @param {Topic["retention"]} retention */
function retentionText(retention) {
  if (!retention) return format.UNKNOWN;
  const { minutes, megabytes } = retention;
  if (minutes === 0 || megabytes === 0) return "None";
  const limits = [minutes > 0 && format.duration(minutes * 60e3), megabytes > 0 && format.bytes(megabytes * 2 ** 20)];
  return limits.filter(Boolean).join(", ") || "Unlimited";
}

/** @param {Topic} topic */
function storedStat({ ledgers, stored_bytes: stored }) {
  if (!ledgers) return stat("Stored", format.bytes(stored), "counting each message once");
  const offloaded = bytesOf(ledgers.filter((ledger) => ledger.offloaded));
  return stat("Stored", format.bytes(bytesOf(ledgers)), [
    `in ${format.count(ledgers.length, "ledger")}`,
    offloaded > 0 && `; ${format.bytes(offloaded)} is offloaded`,
  ]);
}

/** @param {Topic} topic */
function statCards(topic) {
  const place = topic.partitions.length > 1 ? " on this partition" : "";
  return el(
    "div.stats",
    storedStat(topic),
    stat("Pinned", format.bytes(topic.pinned_bytes), `after the slowest cursor${place}`),
    stat("Reclaimable", format.bytes(topic.reclaimable_bytes), `from inactive subscriptions${place}`),
    topic.ledgers
      ? stat("Retention", retentionText(topic.retention), "for acknowledged messages")
      : stat("Cursors", format.number(topic.total_cursors), "including readers and replicators"),
  );
}

/** @param {Topic} topic */
const partitionSelect = ({ topic, parent, partitions }) =>
  el(
    "select",
    {
      "aria-label": "Partition",
      value: topic,
      onChange: ({ currentTarget }) => navigate(hrefWith({ topic: currentTarget.value })),
    },
    partitions.map(({ topic: value, pinned_bytes: bytes }) =>
      el("option", { key: value, value }, `${value.slice(parent.length + 1)}: ${format.bytes(bytes)} pinned`),
    ),
  );

/** @param {string[]} missing */
function missingNotice(missing) {
  if (missing.length > 1)
    return notice("neutral", `${format.number(missing.length)} selected subscriptions no longer exist.`);
  return (
    missing.length > 0 && notice("neutral", el("span", "The subscription ", name(missing[0]), " no longer exists."))
  );
}

/** @param {{topic: Topic, findings: Finding[], measured: Ticks, offset: number}} props */
function TopicPage({ topic, findings, measured, offset }) {
  const { route, isCurrent } = useScreen();
  const ticks = ticksOf(route);
  const isMeasured = queryString(ticks) === queryString(measured);
  const isHealthy = isCurrent && !findings.length && topic.cursors.every((cursor) => cursor.state === "ok");
  const owners = [...new Set(topic.cursors.map((cursor) => cursor.owner))].filter(Boolean);
  const urgent = findings.filter(({ severity }) => severity !== "info").slice(0, FINDINGS_ABOVE_CURSORS);
  const others = findings.filter((finding) => !urgent.includes(finding));
  return [
    heading(
      name(format.shortTopic(topic.topic)),
      [
        topic.loaded === false ? "Unloaded topic in " : "Topic in ",
        namespaceLink(topic.namespace),
        owners.length > 0 && [". Subscription owners: ", commaSeparated(owners.map(ownerLink))],
        ".",
      ],
      topic.partitions.length > 1 && partitionSelect(topic),
    ),
    missingNotice(topic.missing),
    statCards(topic),
    urgent.length > 0 && el("section.card", findingList(urgent)),
    cursorCard({ topic, offset, ticks, isMeasured, isHealthy }),
    otherPartitionsCard(topic, ticks),
    others.length > 0 && card("Other findings", null, findingList(others)),
  ];
}

/** @type {Page} */
export async function loadTopic(api, route) {
  const { topic: wanted, rule, search, offset } = route.params;
  const ticks = ticksOf(route);
  const [topic, all, ofRule] = await Promise.all([
    api.get("topic", { topic: wanted, ...ticks, ignore_missing: true, search, offset, limit: PAGE_SIZE }),
    api.get("findings/search", { topic: wanted, cursor_states: false }),
    rule ? api.get("findings/search", { topic: wanted, rule }) : null,
  ]);
  // The link of an alert names its rule.
  const findings = [...(ofRule?.findings ?? []), ...all.findings.filter((finding) => finding.rule !== rule)];
  return h(TopicPage, { topic, findings, measured: ticks, offset: Number(offset ?? 0) });
}
