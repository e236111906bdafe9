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

/** Lists a response of loadLeaks(). */
export function leakCard(api, { subscriptions: leaks }) {
  const title = "Largest subscription groups";
  if (!leaks.length) return card(title, null, empty("No confirmed leaks", "No subscription is known to be abandoned."));
  return card(
    title,
    ["Sizes count one copy. ", link(href("subscriptions"), "Show all"), planButton(api)],
    table(
      title,
      [
        {
          title: "Subscription",
          cell: (leak) => [leakLink(leak), leak.members > 1 && muted(` ×${format.number(leak.members)}`)],
        },
        { title: "State", cell: stateBadges },
        {
          title: "Topic",
          kind: "quiet",
          cell: (leak) => (leak.members > 1 ? namespaceLink(leak.namespace) : topicLink(leak.topic)),
        },
        { title: "Owner", kind: "quiet", cell: (leak) => ownerLink(leak.owner) },
        { title: "Inactive for", kind: "number", cell: inactiveFor },
        { title: "Backlog age", kind: "number", cell: backlogAge },
        { title: "Growth per day", kind: "number", cell: (leak) => format.bytes(leak.growth_bytes_per_day) },
        { title: "Pinned", kind: "number", cell: pinned },
        { title: "Reclaimable", kind: "number", cell: reclaimable },
      ],
      leaks,
    ),
  );
}
