// The abandoned and unused subscriptions with the most reclaimable storage. A name group counts as one leak.
import {
  card,
  empty,
  inactiveFor,
  keptBadge,
  link,
  meter,
  muted,
  name,
  namespaceLink,
  notice,
  ownerLink,
  table,
  topicLink,
} from "./components.js";
import { el } from "./dom.js";
import * as format from "./format.js";
import { planButton } from "./plan.js";
import { href } from "./route.js";

const FILTER = { state: "abandoned,unused", sort: "reclaimable" };

export const loadLeaks = (api, limit) => api.get("subscriptions", { ...FILTER, collapse: true, limit });

export const leaksHref = (params) => href("subscriptions", { ...FILTER, ...params });

const leakHref = ({ members, namespace, group, topic, subscription }) =>
  members > 1 ? leaksHref({ namespace, group }) : href("subscription", { topic, subscription });

const leakLink = (leak) => link(leakHref(leak), name(leak.members > 1 ? leak.group : leak.subscription));

/** One sentence about the largest leak. With `totalBytes`, it also gives the leak's share. */
export function largestLeak({ subscriptions: [leak] }, totalBytes) {
  if (!leak?.reclaimable_bytes || (leak.members === 1 && keptBadge(leak))) return null;
  return notice(
    "warning",
    el(
      "span",
      "The largest leak is ",
      el("strong", leakLink(leak)),
      " in ",
      name(leak.namespace),
      leak.owner && [", owned by ", el("strong", name(leak.owner))],
      ". It holds ",
      el("strong", format.bytes(leak.reclaimable_bytes)),
      totalBytes > leak.reclaimable_bytes
        ? `, ${format.percent(leak.reclaimable_bytes / totalBytes, 0)} of all`
        : " of",
      " reclaimable storage.",
    ),
    link(leakHref(leak), "See what to do"),
  );
}

export function leakCard(api, { subscriptions: leaks, total_subscriptions: total }) {
  const title = "Largest leaks";
  if (!leaks.length)
    return card(
      title,
      null,
      empty("No abandoned subscriptions", "No subscription has been inactive for detect.abandoned_after."),
    );
  const size = (leak) =>
    keptBadge(leak) || [
      format.bytes(leak.reclaimable_bytes),
      meter(leak.reclaimable_bytes / leaks[0].reclaimable_bytes, "warning"),
    ];
  return card(
    title,
    [
      link(leaksHref(), total > 1 ? `Show all ${format.number(total)}` : "Show all"),
      planButton(api, "Cleanup plan…", {}),
    ],
    table(
      title,
      [
        {
          title: "Subscription",
          cell: (leak) => [leakLink(leak), leak.members > 1 && muted(` ×${format.number(leak.members)}`)],
        },
        {
          title: "Topic",
          kind: "quiet",
          cell: (leak) => (leak.members > 1 ? namespaceLink(leak.namespace) : topicLink(leak.topic)),
        },
        { title: "Owner", kind: "quiet", cell: (leak) => ownerLink(leak.owner) },
        { title: "Inactive for", kind: "number", cell: inactiveFor },
        { title: "Reclaimable", kind: "number", cell: size },
      ],
      leaks,
    ),
  );
}
