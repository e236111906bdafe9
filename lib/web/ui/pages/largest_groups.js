// The rows of `tidemark scan`: subscriptions that have a finding, by name group, largest first.
import { FINDING_STATES, stateBadges } from "../parts/badges.js";
import { el } from "../parts/element.js";
import * as format from "../parts/format.js";
import { card, empty } from "../parts/layout.js";
import { planButton } from "../parts/plan.js";
import { href } from "../state/route.js";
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
import { groupLink, link, muted, namespaceLink, subscriptionLink, topicLink } from "../parts/text.js";

/** @import { Api } from "../state/api.js" */

const TITLE = "Largest subscription groups";
const ROWS = 8;

/** @param {Api} api */
export const loadLargestGroups = (api) =>
  api.get("subscriptions", { state: FINDING_STATES, sort: "reclaimable", collapse: true, limit: ROWS });

/** @param {Subscription} row */
const nameCell = (row) =>
  isGroup(row)
    ? [groupLink(row.namespace, row.group ?? ""), " ", el("span.muted.nowrap", `×${format.number(row.members)}`)]
    : subscriptionLink(row.topic, row.subscription);

/** @param {Subscription} row */
const topicCell = (row) => (isGroup(row) ? namespaceLink(row.namespace) : topicLink(row.topic));

/** @param {Overview} overview */
function totalsText({ storage, reclaimable_offloaded_bytes: offloaded, subscriptions }) {
  const bytes = storage.reclaimable_bytes === 0 && subscriptions.unknown > 0 ? null : storage.reclaimable_bytes;
  return el(
    "span.totals",
    "Reclaimable with the default plan: ",
    el("strong", bytes == null ? "an unknown amount" : format.bytes(bytes)),
    offloaded > 0 && `, of which ${format.bytes(offloaded)} is offloaded`,
    ".",
    bytes === 0 && subscriptions.abandoned > 0 && " An open ledger counts only after its rollover.",
    subscriptions.unknown > 0 &&
      muted(` The state of ${format.count(subscriptions.unknown, "subscription")} is unknown.`),
  );
}

/**
 * @param {ResponseOf<"subscriptions">} groups From loadLargestGroups().
 * @param {Overview} overview
 * @param {boolean} isComplete
 */
export function largestGroupsCard({ subscriptions: rows, not_monitored: unmonitored }, overview, isComplete) {
  if (!rows.length && isComplete && unmonitored)
    return card(TITLE, totalsText(overview), empty("No monitored subscription has a finding", unmonitored));
  if (!rows.length && isComplete)
    return card(TITLE, totalsText(overview), empty("No abandoned subscriptions", "No subscription has a finding."));
  if (!rows.length)
    return card(
      TITLE,
      null,
      empty("Unknown", "Tidemark lacks current data, so it can miss an abandoned subscription."),
    );
  return card(
    TITLE,
    [totalsText(overview), link(href("subscriptions"), "Show all"), planButton()],
    table({
      label: TITLE,
      items: rows,
      keyOf: rowKey,
      columns: [
        {
          title: "Subscription",
          kind: "names.subscription",
          cell: (row) => [nameCell(row), phoneDetails(row, topicCell(row))],
        },
        { title: "State", kind: "wide-only", cell: stateBadges },
        { title: "Topic", kind: "names.quiet.wide-only", cell: topicCell },
        { title: "Owner", kind: "names.quiet.wide-only", cell: owners },
        { title: "Inactive for", kind: "number.wide-only", cell: inactiveFor },
        { title: "Backlog age", kind: "number.wide-only", cell: backlogAge },
        { title: "Growth per day", kind: "number.wide-only", cell: (row) => format.bytes(row.growth_bytes_per_day) },
        { title: "Pinned", kind: "number", cell: pinned },
        { title: "Reclaimable", kind: "number", cell: reclaimable },
      ],
    }),
  );
}
