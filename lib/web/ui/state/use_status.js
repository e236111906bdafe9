// Asks the daemon for its status at short intervals. The status says which polls exist, and that the daemon is alive.
import { request } from "./api.js";

const INTERVAL_MS = 2e3;
const TIMEOUT_MS = 5e3;

/** A status that is older has missed a refresh, as in a hidden tab. */
export const MAX_STATUS_AGE_MS = INTERVAL_MS + TIMEOUT_MS + 1e3;

/**
 * @typedef {object} Connection
 * @property {ResponseOf<"status">} [status] The last status that arrived.
 * @property {number} receivedMs When it arrived, on the browser's clock.
 * @property {Error} [error] Why the latest request failed.
 */

/** @returns {Connection} */
export function useStatus() {
  const [connection, setConnection] = React.useState(/** @type {Connection} */ ({ receivedMs: 0 }));
  React.useEffect(() => {
    let timer = 0;
    let isWaiting = false;
    async function refresh() {
      if (isWaiting) return;
      clearTimeout(timer);
      isWaiting = true;
      await request("status", {}, TIMEOUT_MS).then(
        (status) => setConnection({ status, receivedMs: Date.now() }),
        (error) => setConnection((last) => ({ ...last, error })),
      );
      isWaiting = false;
      timer = setTimeout(refreshIfVisible, INTERVAL_MS);
    }
    function refreshIfVisible() {
      if (!document.hidden) refresh();
    }
    refresh();
    document.addEventListener("visibilitychange", refreshIfVisible);
    return () => {
      clearTimeout(timer);
      document.removeEventListener("visibilitychange", refreshIfVisible);
    };
  }, []);
  return connection;
}
