// The overview, for the values and counts of a list's filters. It is slow on a large cluster, so the rows do not wait for it.
import { useScreen } from "./screen.js";
import { useLoad } from "./use_load.js";

/** @import { Api } from "./api.js" */

const GRACE_MS = 100;

/**
 * Returns the rows, and the overview if it follows at once. The filters then do not move the rows afterward.
 * @template T
 * @param {Api} api
 * @param {Promise<T>} rows
 * @returns {Promise<[T, Overview | undefined]>}
 */
export async function withOverview(api, rows) {
  // The daemon builds one response at a time, so an earlier request for the overview would delay the rows.
  const loaded = await rows;
  const overview = api.get("overview").catch(() => undefined);
  return [loaded, await Promise.race([overview, new Promise((resolve) => setTimeout(resolve, GRACE_MS))])];
}

/**
 * Returns the overview, or undefined while it is unknown.
 * @param {Overview | undefined} early From withOverview().
 */
export function useOverview(early) {
  const { api, route } = useScreen();
  const { value, error } = useLoad({ subject: "", key: "", version: api, attempt: route }, () => api.get("overview"));
  return early ?? (error ? undefined : value);
}
