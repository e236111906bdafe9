// The largest leaks, or the largest idle subscriptions. A leak is an abandoned or unused subscription, or a name group.
import {
  backlogAge,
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
  sizeAge,
  suspectBadge,
  table,
  topicLink,
} from "./components.js";
import { el } from "./dom.js";
import * as format from "./format.js";
import { planButton } from "./plan.js";
import { href } from "./route.js";

const FILTER = { state: "abandoned,unused", sort: "reclaimable" };
export const IDLE = { state: "idle", sort: "pinned" };

export const loadLeaks = (api, limit, filter = FILTER) =>
  api.get("subscriptions", { ...filter, collapse: true, limit });

export const leaksHref = (params) => href("subscriptions", { ...FILTER, ...params });

const leakHref = ({ members, state, namespace, group, topic, subscription }) =>
  members > 1
    ? leaksHref({ ...(state === "idle" && IDLE), namespace, group })
    : href("subscription", { topic, subscription });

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

/** Lists a response of loadLeaks(). Idle subscriptions get no cleanup plan, because they may still be needed. */
export function leakCard(api, { subscriptions: leaks, total_subscriptions: total }) {
  if (!leaks.length)
    return card("Largest leaks", null, empty("No confirmed leaks", "No subscription is known to be abandoned."));
  const isIdle = leaks[0].state === "idle";
  const title = isIdle ? "Largest idle subscriptions" : "Largest leaks";
  const bytes = (leak) => (isIdle ? leak.pinned_bytes : leak.reclaimable_bytes);
  const size = (leak) =>
    keptBadge(leak) || [
      sizeAge(leak) && muted(`${sizeAge(leak)}: `),
      format.bytes(bytes(leak)),
      meter(bytes(leak) / bytes(leaks[0]), isIdle ? "idle" : "warning"),
    ];
  return card(
    title,
    [
      link(leaksHref(isIdle && IDLE), total > 1 ? `Show all ${format.number(total)}` : "Show all"),
      isIdle ? "They may still be needed." : planButton(api, "Cleanup plan…", {}),
    ],
    table(
      title,
      [
        {
          title: "Subscription",
          cell: (leak) => [leakLink(leak), leak.members > 1 && muted(` ×${format.number(leak.members)}`)],
        },
        { title: isIdle ? "Pinned" : "Reclaimable", kind: "number", cell: size },
        {
          title: "Topic",
          kind: "quiet",
          cell: (leak) => (leak.members > 1 ? namespaceLink(leak.namespace) : topicLink(leak.topic)),
        },
        { title: "Owner", kind: "quiet", cell: (leak) => ownerLink(leak.owner) },
        { title: "Inactive for", kind: "number", cell: inactiveFor },
        { title: "Backlog age", kind: "number", cell: (leak) => [suspectBadge(leak), " ", backlogAge(leak)] },
      ],
      leaks,
    ),
  );
}
