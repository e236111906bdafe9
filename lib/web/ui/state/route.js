// The state of every view is in the URL fragment, as #/PAGE?PARAMETERS. docs/web-ui.md lists the stable URLs.

/**
 * @typedef {object} Route
 * @property {string} hash
 * @property {string} page
 * @property {Record<string, string | undefined>} params Omits empty values, because alerts send empty labels.
 * @property {(key: string) => string[]} all Returns the values of a repeated parameter.
 */

/** @typedef {Record<string, string | number | boolean | string[] | null | undefined>} Params */

/** @type {Route | undefined} */
let parsed;

/**
 * Returns the same object until the URL changes.
 * @returns {Route}
 */
export function currentRoute() {
  if (parsed?.hash === location.hash) return parsed;
  const [, page, search] = location.hash.match(/^#?\/?([^?]*)(.*)/) ?? [];
  const query = new URLSearchParams(search);
  parsed = {
    hash: location.hash,
    page: page ?? "",
    params: Object.fromEntries([...query].filter(([, value]) => value)),
    all: (key) => query.getAll(key).filter(Boolean),
  };
  return parsed;
}

/** @param {() => void} listener */
function subscribe(listener) {
  addEventListener("hashchange", listener);
  return () => removeEventListener("hashchange", listener);
}

/** Returns the current route, and renders the component again when it changes. */
export const useRoute = () => React.useSyncExternalStore(subscribe, currentRoute);

/**
 * Returns "?a=1&b=2" for the parameters that have a value, or "". An array repeats its parameter.
 * @param {Params} params
 */
export function queryString(params) {
  const query = new URLSearchParams();
  for (const [key, values] of Object.entries(params)) {
    for (const value of [values].flat()) if (value != null && value !== "") query.append(key, String(value));
  }
  const text = query.toString();
  return text && `?${text}`;
}

/** @type {(page: string, params?: Params) => string} Returns the link to a page of the current cluster. */
export const href = (page, params = {}) =>
  `#/${page}${queryString({ cluster: currentRoute().params.cluster, ...params })}`;

/** @param {Params} changes */
function changedHref(changes) {
  const { page, params, all } = currentRoute();
  return href(page, { ...Object.fromEntries(Object.keys(params).map((key) => [key, all(key)])), ...changes });
}

/**
 * Returns the link to the current page with changed parameters. By default it starts at the first row, with nothing open.
 * @param {Params} changes
 */
export const hrefWith = (changes) => changedHref({ offset: null, open: null, ...changes });

// The history API sends no event. A controlled input needs its new value before its own event ends.
const announceChange = () => dispatchEvent(new Event("hashchange"));

/**
 * Follows a link, with a new entry in the browser's history.
 * @param {string} target
 */
export function navigate(target) {
  history.pushState(null, "", target);
  announceChange();
}

/**
 * Changes parameters without a new entry in the browser's history.
 * @param {Params} changes
 */
export function replaceParams(changes) {
  history.replaceState(history.state, "", changedHref(changes));
  announceChange();
}

/** @type {(route: Route) => string} Identifies the reader's choices, apart from the boxes and groups that are open. */
export const choicesOf = ({ params, all }) =>
  queryString(Object.fromEntries(Object.keys(params).map((key) => [key, key === "open" ? null : all(key)])));

/** @type {(id: string) => boolean} True if the reader has opened this group or box. */
export const isOpen = (id) => currentRoute().all("open").includes(id);

/** @param {string} id */
export function toggleOpen(id) {
  const open = currentRoute().all("open");
  replaceParams({ open: isOpen(id) ? open.filter((other) => other !== id) : [...open, id] });
}
