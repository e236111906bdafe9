// The subscriptions that are ticked on a topic's page. They are in the URL, as the API's parameters of the same names.
import { queryString } from "./route.js";

/** @import { Route } from "./route.js" */

/**
 * @typedef {object} Ticks
 * @property {string[]} remove
 * @property {string | null} candidates If set, all that the default plan lists are ticked, except for `keep`.
 * @property {string | null} candidates_search The search that narrows `candidates`.
 * @property {string[]} keep
 */

/** @typedef {{subscription: string, candidate: boolean}} Tickable */

// The daemon and nginx accept a request line of about 8 kB.
const MAX_QUERY_LENGTH = 6000;

/** @type {Ticks} */
export const NO_TICKS = { remove: [], candidates: null, candidates_search: null, keep: [] };

/** @type {(route: Route) => Ticks} */
export const ticksOf = ({ all, params }) => ({
  remove: all("remove"),
  candidates: params.candidates ?? null,
  candidates_search: params.candidates ? (params.candidates_search ?? params.search ?? "*") : null,
  keep: all("keep"),
});

/** @type {(ticks: Ticks, cursor: Tickable) => boolean} */
const isImplied = ({ candidates }, { candidate }) => candidates === "true" && candidate;

/** @type {(ticks: Ticks, cursor: Tickable) => boolean} */
export const isTicked = (ticks, cursor) =>
  !ticks.keep.includes(cursor.subscription) && (ticks.remove.includes(cursor.subscription) || isImplied(ticks, cursor));

/** @param {Ticks} ticks */
export const hasTicks = ({ remove, candidates }) => remove.length > 0 || candidates === "true";

/** @type {(ticks: Ticks) => boolean} True if no request could carry another name. */
export const isFull = (ticks) => queryString(ticks).length > MAX_QUERY_LENGTH;

/** @type {(ticks: Ticks, cursor: Tickable) => boolean} True if toggling the cursor would shorten the URL. */
export const isNamed = ({ remove, keep }, { subscription }) =>
  remove.includes(subscription) || keep.includes(subscription);

/**
 * @param {Ticks} ticks
 * @param {Tickable} cursor
 * @returns {Ticks}
 */
export function toggled(ticks, cursor) {
  const isWanted = !isTicked(ticks, cursor);
  const named = isWanted === isImplied(ticks, cursor) ? [] : [cursor.subscription];
  /** @param {string[]} names */
  const others = (names) => names.filter((other) => other !== cursor.subscription);
  return {
    remove: [...others(ticks.remove), ...(isWanted ? named : [])],
    candidates: ticks.candidates,
    candidates_search: ticks.candidates_search,
    keep: [...others(ticks.keep), ...(isWanted ? [] : named)],
  };
}
