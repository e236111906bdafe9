// Renders the URL and the last responses. Nothing else is state, so an update can come at any time.
import { Api, ApiError } from "./state/api.js";
import { el, h, printable } from "./parts/element.js";
import { freshnessOf } from "./parts/freshness.js";
import { notice } from "./parts/layout.js";
import { errorMessage, isGone, PageBoundary, skeleton } from "./parts/messages.js";
import { loadPage, subjectOf, titleOf } from "./pages/pages.js";
import { choicesOf, href, useRoute } from "./state/route.js";
import { ScreenContext } from "./state/screen.js";
import { link } from "./parts/text.js";
import { topBar } from "./pages/top_bar.js";
import { useCluster } from "./state/use_cluster.js";
import { useLoad } from "./state/use_load.js";
import { usePlace } from "./state/use_place.js";
import { useStatus } from "./state/use_status.js";
import { useTheme } from "./state/use_theme.js";

/** @import { Route } from "./state/route.js" */
/** @import { Connection } from "./state/use_status.js" */
/** @import { Warning } from "./parts/freshness.js" */

/** Returns the browser's time, and renders the component again every second. */
function useNow() {
  const [, tick] = React.useReducer((/** @type {number} */ count) => count + 1, 0);
  React.useEffect(() => {
    const timer = setInterval(tick, 1e3);
    return () => clearInterval(timer);
  }, []);
  return Date.now();
}

/** @param {Warning | undefined} warning */
const banner = (warning) =>
  el(
    warning && warning.tone !== "neutral" ? "div.sticky" : "div",
    { id: "banner", role: "status" },
    warning &&
      notice(warning.tone, el("span", warning.text), warning.hasDetails && link(href("status"), "See the status")),
  );

/**
 * Loads the page for the URL, and loads it again after each poll.
 * @param {string} subject
 * @param {Route} route
 * @param {Connection} connection
 * @param {ClusterStatus | undefined} cluster
 * @param {Api} api
 */
function usePage(subject, route, connection, cluster, api) {
  const { status } = connection;
  // Opening a box is an update of the same page, so a failure leaves the page on screen.
  const version = JSON.stringify([cluster ?? status?.clusters, route.all("open")]);
  /** @typedef {{poll?: Poll | null, content: Content}} Shown */
  /** @type {(previous: Shown | undefined) => Promise<Shown>} */
  async function load(previous) {
    if (previous?.poll && cluster && !cluster.poll)
      throw new ApiError(503, "Tidemark has restarted, and its first poll has not ended.");
    return { poll: cluster?.poll, content: status && (await loadPage(api, route, status, cluster)) };
  }
  return useLoad({ subject, key: choicesOf(route), version, attempt: connection }, load);
}

function App() {
  const route = useRoute();
  const theme = useTheme();
  const connection = useStatus();
  const { status } = connection;
  const { cluster, identity } = useCluster(status?.clusters ?? [], route.params.cluster);
  const api = React.useMemo(() => new Api(cluster?.name), [cluster?.name, cluster?.poll?.at_ms]);

  const subject = subjectOf(route, identity);
  const page = usePage(subject, route, connection, cluster, api);
  const error = status ? page.error : connection.error;
  const shown = error && isGone(error) ? undefined : page.value;
  const isBusy = !error && (page.isLoading || !shown?.content);

  const update = { poll: shown?.poll, error: page.error, startedMs: page.startedMs };
  const freshness = freshnessOf(connection, cluster?.poll, update, useNow());
  const { isCurrent, isComplete } = freshness;
  const screen = React.useMemo(
    () => ({ route, api, isCurrent, isComplete, theme: theme.shown }),
    [route, api, isCurrent, isComplete, theme.shown],
  );
  usePlace(subject, route, !isBusy);
  React.useEffect(() => {
    document.title = printable(titleOf(route));
  }, [route]);

  return h(
    ScreenContext.Provider,
    { value: screen },
    topBar(route, status?.clusters ?? [], cluster, freshness, theme),
    el(
      isCurrent ? "main" : "main.outdated",
      { "aria-busy": isBusy },
      banner(freshness.warning),
      el(
        "div",
        { id: "page", tabIndex: -1 },
        h(PageBoundary, { key: subject }, shown?.content ?? (error ? errorMessage(error, route) : skeleton())),
      ),
    ),
  );
}

ReactDOM.createRoot(/** @type {HTMLElement} */ (document.getElementById("app"))).render(h(App));
