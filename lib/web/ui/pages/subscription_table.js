// The sortable table of the Subscriptions page. A group's row opens to show its members.
import { stateBadges } from "../parts/badges.js";
import { el } from "../parts/element.js";
import * as format from "../parts/format.js";
import { PAGE_SIZE } from "../parts/pager.js";
import { currentRoute, hrefWith, isOpen, toggleOpen } from "../state/route.js";
import {
  backlogAge,
  inactiveFor,
  isGroup,
  owners,
  phoneDetails,
  pinned,
  reclaimable,
  rowKey,
} from "../parts/subscription_cells.js";
import { table } from "../parts/table.js";
import { link, muted, name, namespaceLink, subscriptionLink, topicLink } from "../parts/text.js";

/** @import { Column } from "../parts/table.js" */

/**
 * @param {string} key The value of the parameter `sort`.
 * @param {string} title
 * @param {string} kind
 * @param {(row: Subscription) => Content} cell
 * @returns {Column<Subscription>}
 */
function sortable(key, title, kind, cell) {
  const { params, all } = currentRoute();
  const [initial, reversed] = key === "topic" || key === "subscription" ? ["asc", "desc"] : ["desc", "asc"];
  const order = params.sort === key && (params.order ?? initial);
  const target = hrefWith({ sort: key, order: order === initial ? reversed : null, open: all("open") });
  const direction = order === "asc" ? "ascending" : "descending";
  return {
    title: el("a", { id: `sort-${key}`, href: target }, title),
    kind,
    cell,
    sorted: order ? direction : undefined,
  };
}

/** @param {Subscription} row */
function nameCell(row) {
  if (!isGroup(row))
    return [subscriptionLink(row.topic, row.subscription), row.kind !== "subscription" && muted(` ${row.kind}`)];
  return el(
    "button.expander",
    { type: "button", "aria-expanded": isOpen(rowKey(row)), onClick: () => toggleOpen(rowKey(row)) },
    el("span", name(row.group ?? ""), " ", el("span.muted.nowrap", `×${format.number(row.members)}`)),
  );
}

/** @param {Subscription} group */
const showAll = ({ namespace, group, members }) =>
  link(hrefWith({ namespace, group }), `Show all ${format.number(members)}`);

/** @param {Subscription} row */
function topicCell(row) {
  if (!isGroup(row))
    return [topicLink(row.topic), row.partitions > 1 && muted(` ${format.number(row.partitions)}\u00a0partitions`)];
  return [namespaceLink(row.namespace), row.members > PAGE_SIZE && isOpen(rowKey(row)) && [" · ", showAll(row)]];
}

/**
 * @param {Subscription[]} rows
 * @param {Map<string, Subscription[]>} members The members of the open groups, by rowKey().
 */
export function subscriptionTable(rows, members) {
  const ownRows = new Set(rows);
  const cutGroups = new Map(
    rows.filter((row) => row.members > PAGE_SIZE).map((row) => [members.get(rowKey(row))?.at(-1), row]),
  );
  /** @param {Subscription} member */
  function noteAfter(member) {
    const group = cutGroups.get(member);
    return group && [muted(`These are the first ${PAGE_SIZE} of the group. `), showAll(group)];
  }
  return table({
    label: "Subscriptions",
    items: rows.flatMap((row) => [row, ...((isOpen(rowKey(row)) && members.get(rowKey(row))) || [])]),
    keyOf: rowKey,
    noteAfter,
    rowKind: (row) => (ownRows.has(row) ? "" : "member"),
    columns: [
      sortable("subscription", "Subscription", "names.subscription", (row) => [
        nameCell(row),
        phoneDetails(row, topicCell(row)),
      ]),
      sortable("topic", "Topic", "names.quiet.wide-only", topicCell),
      sortable("state", "State", "wide-only", stateBadges),
      { title: "Owner", kind: "names.quiet.wide-only", cell: owners },
      sortable("age", "Inactive for", "number.wide-only", inactiveFor),
      sortable("backlog", "Backlog", "number.wide-only", (row) => format.shortNumber(row.backlog_entries)),
      sortable("backlog_age", "Backlog age", "number.wide-only", backlogAge),
      { title: "Growth per day", kind: "number.wide-only", cell: (row) => format.bytes(row.growth_bytes_per_day) },
      sortable("pinned", "Pinned", "number", pinned),
      sortable("reclaimable", "Reclaimable", "number", reclaimable),
    ],
  });
}
