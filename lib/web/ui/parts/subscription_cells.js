// The values of a subscription or group, as the tables and the subscription's page show them.
import { stateBadges } from "./badges.js";
import { el } from "./element.js";
import * as format from "./format.js";
import { commaSeparated, muted, name, ownerLink } from "./text.js";

const OWNERS_SHOWN = 3;

/** @param {Subscription} row */
export const isGroup = (row) => row.members > 1;

/** @type {(row: Subscription) => string} Identifies a row across polls. A group's worst member can change. */
export const rowKey = (row) => (isGroup(row) ? `${row.namespace} ${row.group}` : `${row.topic} ${row.subscription}`);

/** @type {(shown: number, total: number) => Content} */
const andMore = (shown, total) => total > shown && ` and ${format.number(total - shown)} more`;

/** @param {Subscription} row */
export const owners = (row) => [
  commaSeparated(row.owners.slice(0, OWNERS_SHOWN).map(ownerLink)),
  andMore(OWNERS_SHOWN, row.owner_count),
];

/** @type {(row: Subscription, topic: Content) => Content} On a phone, these go below the name, to leave room for the sizes. */
export const phoneDetails = (row, topic) =>
  el(
    "div.phone-only",
    el("div.muted.quiet", topic),
    stateBadges(row),
    row.owners.some(Boolean) && el("div.muted.quiet", owners(row)),
  );

/** @param {Subscription} row */
export function inactiveFor(row) {
  if (row.state === "ok" || !row.age_seconds) return format.UNKNOWN;
  const bound = row.age_is_lower_bound ? "≥\u00a0" : "";
  return (row.age_is_estimate ? "~\u00a0" : bound) + format.duration(row.age_seconds * 1000);
}

/** @param {Subscription} row */
export const backlogAge = (row) =>
  row.backlog_age_seconds ? `≥\u00a0${format.duration(row.backlog_age_seconds * 1000)}` : format.UNKNOWN;

/** @type {(row: Subscription, bytes: number | null) => string} Formats a size, with a tilde if it is an estimate. */
export const size = (row, bytes) => (row.sizes_estimated && bytes ? "~\u00a0" : "") + format.bytes(bytes);

/** @type {(row: Subscription) => string | undefined} Says how old the sizes are, unless they are current. */
export const sizeAge = (row) =>
  row.size_age_seconds == null ? undefined : `measured ${format.duration(row.size_age_seconds * 1000)}\u00a0ago`;

/** @type {(row: Subscription) => Content} Most sizes are a few polls old, so an age below an hour is only a tooltip. */
export const pinned = (row) => [
  el(
    "span",
    { title: sizeAge(row) },
    !row.pinned_complete && row.pinned_bytes ? "≥\u00a0" : "",
    size(row, row.pinned_bytes),
  ),
  (row.size_age_seconds ?? 0) * 1000 >= format.HOUR_MS && el("div.muted.size-note", sizeAge(row)),
];

/** @type {(row: Subscription) => string | false} Says what removing the equally slow cursors too would free. */
export const tieNote = (row) =>
  (row.reclaimable_bytes ?? 0) > (row.frees_bytes ?? Infinity) &&
  `${size(row, row.reclaimable_bytes)} together with equally slow cursors`;

/** @param {NonNullable<Subscription["overlap"]>} overlap */
const overlapNote = ({ joint_bytes: bytes, groups, group_count: count }) => [
  `${format.bytes(bytes)} together with `,
  commaSeparated(groups.map(name)),
  andMore(groups.length, count),
];

/**
 * Shows what removing only this row frees, and why that can differ from the totals.
 * @param {Subscription} row
 */
export function reclaimable(row) {
  const text = size(row, row.frees_bytes);
  const joint = row.overlap ? overlapNote(row.overlap) : tieNote(row);
  return [
    row.plannable ? el("strong", text) : muted(text),
    !row.plannable && Boolean(row.frees_bytes) && el("div.muted.size-note", "not in the default plan"),
    joint && el("div.muted.size-note", joint),
  ];
}
