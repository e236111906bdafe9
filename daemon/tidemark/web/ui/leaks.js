// The rows of `tidemark scan`: subscriptions that have a finding, by name group, largest first.
import {
  backlogAge,
  card,
  empty,
  inactiveFor,
  link,
  muted,
  name,
  namespaceLink,
  ownerLink,
  phoneDetails,
  pinned,
  reclaimable,
  stateBadges,
  table,
  topicLink,
} from "./components.js";
import { el } from "./dom.js";
import * as format from "./format.js";
import { planButton } from "./plan.js";
import { href } from "./route.js";

const FINDING_STATES = "abandoned,suspect,unused,idle,stalled,ack_hole,unacked_blocked,lagging,delayed,rewound";
const ROWS = 8;

export const loadLeaks = (api) =>
  api.get("subscriptions", { state: FINDING_STATES, sort: "reclaimable", collapse: true, limit: ROWS });

const leakHref = ({ members, namespace, group, topic, subscription }) =>
  members > 1 ? href("subscriptions", { namespace, group }) : href("subscription", { topic, subscription });

const leakLink = (leak) => link(leakHref(leak), name(leak.members > 1 ? leak.group : leak.subscription));

const topicCell = (leak) => (leak.members > 1 ? namespaceLink(leak.namespace) : topicLink(leak.topic));

function totalsText({ storage, reclaimable_offloaded_bytes: offloaded, subscriptions }) {
  const bytes = storage.reclaimable_bytes;
  return el(
    "span.totals",
    "Reclaimable: ",
    el("strong", bytes == null ? "an unknown amount" : format.bytes(bytes)),
    offloaded > 0 && `, of which ${format.bytes(offloaded)} is offloaded`,
    ".",
    bytes === 0 && subscriptions.abandoned > 0 && " An open ledger counts only after its rollover.",
    subscriptions.unknown > 0 && ` ${format.count(subscriptions.unknown, "subscription")} could not be evaluated.`,
  );
}

/** Lists a response of loadLeaks(), with the totals of /api/v1/overview. */
export function leakCard(api, { subscriptions: leaks }, overview) {
  const title = "Largest subscription groups";
  if (!leaks.length)
    return card(title, totalsText(overview), empty("No confirmed leaks", "No subscription is known to be abandoned."));
  return card(
    title,
    [totalsText(overview), link(href("subscriptions"), "Show all"), planButton(api)],
    table(
      title,
      [
        {
          title: "Subscription",
          kind: "subscription",
          cell: (leak) => [
            leakLink(leak),
            leak.members > 1 && muted(` ×${format.number(leak.members)}`),
            phoneDetails(leak, topicCell(leak)),
          ],
        },
        { title: "State", kind: "wide-only", cell: stateBadges },
        {
          title: "Topic",
          kind: "quiet.wide-only",
          cell: topicCell,
        },
        { title: "Owner", kind: "quiet.wide-only", cell: (leak) => ownerLink(leak.owner) },
        { title: "Inactive for", kind: "number.wide-only", cell: inactiveFor },
        { title: "Backlog age", kind: "number.wide-only", cell: backlogAge },
        { title: "Growth per day", kind: "number.wide-only", cell: (leak) => format.bytes(leak.growth_bytes_per_day) },
        { title: "Pinned", kind: "number", cell: pinned },
        { title: "Reclaimable", kind: "number", cell: reclaimable },
      ],
      leaks,
    ),
  );
}
