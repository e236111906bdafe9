// The colored labels of states and severities.
import { el } from "./element.js";
import * as format from "./format.js";
import { muted } from "./text.js";

/**
 * @typedef {Pick<Subscription, "state" | "severity" | "silenced" | "protected" | "notice_due_ms">
 *   & Partial<Pick<Subscription, "stale" | "members" | "members_in_state" | "announced">>} HasState
 */

export const FINDING_STATES = "abandoned,suspect,unused,idle,stalled,ack_hole,unacked_blocked,lagging,delayed,rewound";
const SUSPECT_HINT = "The backlog is old and no recent use is known. Inactivity is not proven.";

/** @type {(tone: string, text: string, title?: string | null) => Content} */
export const badge = (tone, text, title) => el(`span.badge.${tone}`, { title: title ?? undefined }, text);

/** @param {HasState} cursor */
export function stateTone({ state, severity }) {
  if (state === "ok") return "good";
  return state === "unknown" ? "neutral" : severity;
}

/** @param {HasState} cursor */
function keptBadge(cursor) {
  if (cursor.protected != null) return badge("neutral", "protected", cursor.protected);
  return cursor.silenced != null && badge("neutral", "silenced", cursor.silenced);
}

/**
 * Shows the date of a removal notice, if there is one. For a group, it is the first date of its members.
 * @param {Pick<HasState, "notice_due_ms" | "members" | "announced">} cursor
 */
export function noticeBadge({ notice_due_ms: dueMs, members = 1, announced = members }) {
  if (dueMs == null) return false;
  const share = announced < members ? ` for ${format.number(announced)}\u00a0of\u00a0${format.number(members)}` : "";
  const hint = `A cleanup may remove ${members > 1 ? "the first subscription" : "the subscription"} from ${format.fullTime(dueMs)}.`;
  return badge("info", `removal due ${format.day(dueMs)}${share}`, hint);
}

/**
 * Shows the state of a subscription or cursor, and whether it is stale, protected, silenced or announced for removal.
 * @param {HasState} cursor
 */
export function stateBadges(cursor) {
  const { members = 1, members_in_state: inState = 1 } = cursor;
  return el(
    "span.badges",
    badge(stateTone(cursor), cursor.state, cursor.state === "suspect" ? SUSPECT_HINT : null),
    inState < members && muted(`${format.number(inState)}\u00a0of\u00a0${format.number(members)}`),
    cursor.stale && badge("neutral", "stale", "This is the last confirmed state."),
    keptBadge(cursor),
    noticeBadge(cursor),
  );
}
