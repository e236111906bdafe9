// The client of the JSON API in docs/reference/openapi.yaml. It sends only GET requests.
import { queryString } from "./route.js";

/** @import { Params } from "./route.js" */

const TIMEOUT_MS = 30e3;
const MAX_CACHED_RESPONSES = 64;
const NOT_RESPONDING = "Tidemark is not responding.";

/** A failed request. */
export class ApiError extends Error {
  /**
   * @param {number} status The HTTP status, or 0 if there was no response.
   * @param {string} message
   * @param {{not_monitored?: string, removed?: Removal}} body The API's response.
   */
  constructor(status, message, body = {}) {
    super(message);
    this.status = status;
    /** True if the object may exist, but this instance does not monitor it. */
    this.isUnmonitored = Boolean(body.not_monitored);
    /** Set if the subscription was removed recently. */
    this.removed = body.removed;
  }
}

/**
 * Explains a response that is not from the API, such as a reverse proxy's error page.
 * @param {number} status
 */
function foreignResponseText(status) {
  if ([502, 503, 504].includes(status)) return `Tidemark is not responding to the proxy (HTTP ${status}).`;
  if (status === 401) return "The login is no longer valid (HTTP 401). Reload the page.";
  if (status === 403)
    return "Access was refused (HTTP 403). Check the login, and the Host header that the proxy sends.";
  if (status === 414 || status === 431) return `The link has too many names for one request (HTTP ${status}).`;
  return `The response is not from Tidemark's API (HTTP ${status}). Check the proxy, or reload the page to log in.`;
}

/**
 * Returns the parsed response, or throws an ApiError.
 * @template {Endpoint} Path
 * @param {Path} path
 * @param {Params} params
 * @returns {Promise<ResponseOf<Path>>}
 */
export async function request(path, params, timeoutMs = TIMEOUT_MS) {
  // The base keeps a path prefix. It omits a user name and password in the page's URL, which fetch() would reject.
  const url = new URL(`api/v1/${path}${queryString(params)}`, location.origin + location.pathname);
  let response, body;
  try {
    response = await fetch(url, { signal: AbortSignal.timeout(timeoutMs) });
    if (response.headers.get("Content-Type")?.startsWith("application/json")) body = await response.json();
  } catch {
    throw new ApiError(0, NOT_RESPONDING);
  }
  if (response.ok && body) return body;
  throw new ApiError(response.status, body?.error ?? foreignResponseText(response.status), body ?? {});
}

/** Reads one poll of one cluster. A poll's data never changes, so a response is used again. */
export class Api {
  /** @type {Map<string, Promise<any>>} */
  #responses = new Map();

  /** @param {string | undefined} cluster */
  constructor(cluster) {
    this.cluster = cluster;
  }

  /**
   * @template {Endpoint} Path
   * @param {Path} path
   * @param {Params} params
   * @returns {Promise<ResponseOf<Path>>}
   */
  get(path, params = {}) {
    const key = path + queryString(params);
    let response = this.#responses.get(key);
    if (!response) {
      if (this.#responses.size >= MAX_CACHED_RESPONSES) this.#responses.clear();
      response = request(path, { cluster: this.cluster, ...params });
      response.catch(() => this.#responses.delete(key));
      this.#responses.set(key, response);
    }
    return response;
  }
}
