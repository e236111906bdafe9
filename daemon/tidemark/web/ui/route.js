// The state of every view is in the URL fragment, as #/PAGE?PARAMETERS. docs/web-ui.md lists the stable URLs.

/**
 * Returns the current page name and its parameters. `params` omits empty values, because alerts send empty labels.
 * `query` also has the repeated parameters.
 */
export function currentRoute() {
  const [, page, search] = location.hash.match(/^#?\/?([^?]*)(.*)/);
  const query = new URLSearchParams(search);
  return { page, query, params: Object.fromEntries([...query].filter(([, value]) => value)) };
}

/** Returns "?a=1&b=2" for the parameters that have a value, or "". An array repeats its parameter. */
export function queryString(params) {
  const pairs = Object.entries(params).flatMap(([key, values]) => [values].flat().map((value) => [key, value]));
  const query = new URLSearchParams(pairs.filter(([, value]) => value != null && value !== "")).toString();
  return query && `?${query}`;
}

/** Returns the link to a page of the current cluster. */
export const href = (page, params = {}) =>
  `#/${page}${queryString({ cluster: currentRoute().params.cluster, ...params })}`;

/** Returns the link to the current page with changed parameters. It starts at the first row unless `offset` is given. */
export function hrefWith(changes) {
  const { page, params } = currentRoute();
  return href(page, { ...params, offset: null, ...changes });
}
