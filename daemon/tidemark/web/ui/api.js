// The client of the JSON API in docs/reference/openapi.yaml. It sends only GET requests.
import { queryString } from "./route.js";

const TIMEOUT_MS = 30e3;

/** A failed request. `status` is the HTTP status, or 0 if there was no response. */
export class ApiError extends Error {
  constructor(status, message) {
    super(message);
    this.status = status;
  }
}

export class Api {
  /** `cluster` is added to every request. */
  constructor(cluster) {
    this.cluster = cluster;
  }

  url(path, params) {
    // The base keeps a path prefix. It omits a user name and password in the page's URL, which fetch() would reject.
    return new URL(
      `api/v1/${path}${queryString({ cluster: this.cluster, ...params })}`,
      location.origin + location.pathname,
    );
  }

  /** Returns the parsed response, or throws an ApiError. */
  async get(path, params) {
    const response = await fetch(this.url(path, params), { signal: AbortSignal.timeout(TIMEOUT_MS) }).catch(() => {
      throw new ApiError(0, "Tidemark is not responding.");
    });
    const body = await response.json().catch(() => null);
    if (response.ok && body) return body;
    throw new ApiError(response.status, body?.error ?? `The server sent HTTP ${response.status} without a JSON body.`);
  }
}
