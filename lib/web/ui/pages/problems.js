// The problems of Tidemark itself on the Status page. The link of an alert names its kind in the parameter `problem`.
import { badge } from "../parts/badges.js";
import { el, withKeys } from "../parts/element.js";
import * as format from "../parts/format.js";
import { card, notice } from "../parts/layout.js";
import { paged, pastLastPage } from "../parts/pager.js";
import { table } from "../parts/table.js";
import { prose, topicLink } from "../parts/text.js";

/** @typedef {Poll["problems"][number]} Problem */

const DETAILS_SHOWN = 20;

/** @type {(key: string, problem: Problem) => Content} */
function item(key, { kind, summary, details, remedy }) {
  const hidden = details.length - DETAILS_SHOWN;
  const severity = kind === "not_read_yet" ? "info" : "warning";
  return el(
    "li",
    { key },
    badge(severity, severity),
    el(
      "div",
      el("p", el("strong", summary)),
      ...details.slice(0, DETAILS_SHOWN).map((line) => el("p", line)),
      hidden > 0 && el("p", `${format.number(hidden)} more are in the status as JSON.`),
      el("p.muted.next-step", prose(remedy)),
    ),
  );
}

/**
 * An instance cannot see the others, so this says what it assumes about them.
 * @param {Poll["shard"]} shard
 */
function shardsNotice({ index, count }) {
  const assumption =
    count > 1
      ? `This instance is shard ${index} of ${count}. Each shard from 0 to ${count - 1} must run exactly once.`
      : "This instance is configured as the only one for its cluster.";
  const remedy =
    "Query `tidemark_shards` in Prometheus to find the missing or duplicate instance. " +
    "On every instance, set `clusters[].shards` to the number of instances.";
  return notice("warning", el("span", assumption, " ", prose(remedy)));
}

/**
 * Answers the link of an alert whose problem is not in the list.
 * @param {Poll} poll
 * @param {string | undefined} wanted
 * @param {boolean} isCurrent
 */
export function alertNotice({ problems, shard }, wanted, isCurrent) {
  if (wanted === "shards") return shardsNotice(shard);
  if (!wanted || !isCurrent || problems.some(({ kind }) => kind === wanted)) return false;
  const text =
    shard.count > 1
      ? `Shard ${shard.index} of ${shard.count} does not have the alert's problem now. Open the same link on the other shards.`
      : "The last poll did not have the alert's problem. It may be resolved.";
  return notice("neutral", text);
}

/**
 * @param {Problem[]} problems
 * @param {string | undefined} wanted This kind comes first.
 */
export function problemsCard(problems, wanted) {
  const sorted = problems.toSorted((a, b) => Number(b.kind === wanted) - Number(a.kind === wanted));
  const items = withKeys(sorted, ({ kind }) => kind).map(([key, problem]) => item(key, problem));
  return items.length > 0 && card("Problems", null, el("ul.findings", { id: "problems" }, items));
}

/** @param {ResponseOf<"unread-topics"> | undefined} page */
export function unreadTopicsCard(page) {
  if (!page) return notice("warning", "The list of unread topics could not be loaded.");
  if (!page.total) return false;
  const rows = table({
    label: "Unread topics",
    items: page.topics,
    keyOf: ({ topic }) => topic,
    columns: [
      { title: "Topic", kind: "names", cell: ({ topic }) => topicLink(topic) },
      {
        title: "Reason and next step",
        kind: "names",
        cell: ({ reason, remedy }) => [reason, el("div.muted", prose(remedy))],
      },
    ],
  });
  return card("Unread topics", null, pastLastPage(page) || paged(page, rows));
}
