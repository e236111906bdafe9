// Shows the page that the URL names, and keeps it up to date.
// A page is an async function of { api, params, query, status, cluster, rerender } that returns its elements.
import { Api } from "./api.js";
import { bookiesPage } from "./bookies.js";
import { destroyDetachedCharts } from "./charts.js";
import { link, muted, name, notice, swatch } from "./components.js";
import { el, replace } from "./dom.js";
import { findingsPage } from "./findings.js";
import * as format from "./format.js";
import { overviewPage } from "./overview.js";
import { currentRoute, href } from "./route.js";
import { statusPage } from "./status.js";
import { subscriptionPage } from "./subscription.js";
import { subscriptionsPage } from "./subscriptions.js";
import { topicPage } from "./topic.js";

const REFRESH_MS = 5e3;
const PAGES = new Map([
  ["", overviewPage],
  ["subscriptions", subscriptionsPage],
  ["subscription", subscriptionPage],
  ["topic", topicPage],
  ["findings", findingsPage],
  ["bookies", bookiesPage],
  ["status", statusPage],
]);

const $ = (selector) => document.querySelector(selector);

let renderCount = 0; // identifies the latest render, so that a slow response cannot overwrite a newer one
let shownView = null; // the page and object on screen
let shownPollMs = null; // the time of the data on screen, or null if the screen shows no data

const message = (title, ...content) =>
  el(
    "div.message",
    el("h1", title),
    content.map((line) => line && el("p", line)),
  );

const skeleton = () =>
  el(
    "div.skeleton",
    { role: "status", "aria-label": "Loading" },
    Array.from({ length: 6 }, () => el("div")),
  );

function errorMessage(error, { page, params }) {
  const subscriptions = (text, filter) => el("a.button", { href: href("subscriptions", filter) }, text);
  if (error.status === 404 && (page === "topic" || page === "subscription")) {
    return message(
      `${format.words(page)} not found`,
      [name(params.subscription ?? params.topic), " is not in the last poll."],
      "It may have been deleted, or another instance may monitor it.",
      subscriptions("Search subscriptions", { search: params.subscription ?? format.shortTopic(params.topic) }),
    );
  }
  if (error.status === 400 || error.status === 404)
    return message("This link is not valid", error.message, subscriptions("Show all subscriptions"));
  return message(
    "Cannot load this page",
    error.message,
    "Check that Tidemark is running. This page retries automatically.",
    el("button", { type: "button", onclick: () => render() }, "Retry now"),
  );
}

function contentOf(route, status, cluster) {
  const page = PAGES.get(route.page);
  if (!page) return message("Page not found", link(href(""), "Go to the overview"));
  if (!cluster) {
    return message(
      "Cluster not found",
      ["This instance does not monitor ", name(route.params.cluster), ". It monitors:"],
      ...status.clusters.map((other) => link(href("", { cluster: other.name }), name(other.name))),
    );
  }
  if (!cluster.poll) {
    return message("Waiting for the first poll", [
      "Tidemark is reading ",
      name(cluster.name),
      ". This page updates when the poll ends.",
    ]);
  }
  return page({ ...route, api: new Api(cluster.name), status, cluster, rerender: render });
}

/** Leaves an unchanged element alone, so that an open list stays open and a screen reader does not repeat a banner. */
function replaceIfChanged(parent, child) {
  if (!parent.firstChild?.isEqualNode(child)) replace(parent, child);
}

function showClusterStatus(status, cluster) {
  const poll = cluster?.poll;
  const ago = (ms) => `${format.duration(status.now_ms - ms)} ago`;
  const switchCluster = ({ target }) => location.assign(href("", { cluster: target.value }));
  replaceIfChanged(
    $("#cluster-name"),
    status.clusters.length === 1
      ? name(status.clusters[0].name)
      : el(
          "select",
          { id: "cluster", "aria-label": "Cluster", onchange: switchCluster },
          !cluster && el("option", "Select a cluster"),
          status.clusters.map((other) => el("option", { value: other.name, selected: other === cluster }, other.name)),
        ),
  );
  replace(
    $("#data-age"),
    poll && [swatch(poll.stale ? "critical" : "good"), muted(`Polled ${ago(shownPollMs ?? poll.at_ms)}`)],
  );

  const failing = poll?.brokers.filter((broker) => !broker.reachable || broker.partial).length;
  if (poll?.stale) {
    showBanner(
      "critical",
      poll.reached_ms
        ? `The data is out of date. A broker last responded at ${format.time(poll.reached_ms)}.`
        : "No broker has responded yet.",
    );
  } else if (failing) {
    showBanner(
      "warning",
      `Stats are missing from ${failing} of ${format.count(poll.brokers.length, "broker")}. Their topics keep the last known state.`,
    );
  } else if (poll?.untracked_topics || poll?.untracked_subscriptions) {
    const topics = format.count(poll.untracked_topics, "topic");
    const subscriptions = format.count(poll.untracked_subscriptions, "subscription");
    showBanner("warning", `The memory limit is reached, so ${topics} and ${subscriptions} are not monitored. Raise memory.max_bytes.`);
  } else if (poll?.pending_topics) {
    const timeLeft = poll.pending_time_left_ms ? ` About ${format.duration(poll.pending_time_left_ms)} left.` : "";
    showBanner("neutral", `Not read yet: ${format.count(poll.pending_topics, "topic")}.${timeLeft}`);
  } else if (poll?.not_monitored.length) {
    showBanner("neutral", poll.not_monitored.join(" "));
  } else {
    showBanner();
  }
}

function showBanner(tone, text, details = link(href("status"), "See the status")) {
  replaceIfChanged($("#banner"), text && notice(tone, el("span", text), details));
}

async function loadStatus({ params }) {
  const status = await new Api().get("status");
  return { status, cluster: status.clusters.find((cluster) => !params.cluster || cluster.name === params.cluster) };
}

/** Renders the current URL. If a `background` render fails, it throws and leaves the page as it is. */
async function render({ background = false } = {}) {
  const id = ++renderCount;
  const route = currentRoute();
  const isDetail = route.page === "topic" || route.page === "subscription";
  const view = JSON.stringify([
    route.page,
    route.params.cluster,
    isDetail && [route.params.topic, route.params.subscription],
  ]);
  if (view !== shownView) {
    if (shownView) $("#page").focus({ preventScroll: true });
    [shownView, shownPollMs] = [view, null];
    replace($("#page"), skeleton());
    scrollTo(0, 0);
    for (const item of document.querySelectorAll("[data-page]")) {
      item.href = href(item.dataset.page);
      item.ariaCurrent =
        item.closest("nav") && item.dataset.page === (isDetail ? "subscriptions" : route.page) ? "page" : null;
    }
  }
  if (!background) $("main").ariaBusy = "true";

  let content,
    loaded,
    pollMs = null;
  try {
    loaded = await loadStatus(route);
    content = await contentOf(route, loaded.status, loaded.cluster);
    pollMs = loaded.cluster?.poll?.at_ms ?? null;
  } catch (error) {
    if (error.status === undefined) console.error(error);
    if (background && shownPollMs && error.status !== 404) throw error;
    content = errorMessage(error, route);
  }
  if (id !== renderCount) return;
  shownPollMs = pollMs;
  replace($("#page"), content);
  destroyDetachedCharts();
  if (loaded) showClusterStatus(loaded.status, loaded.cluster);
  document.title = `${$("h1").firstChild.textContent} · Tidemark`;
  $("main").ariaBusy = "false";
}

/** True while replacing the page would interrupt the user. */
const isInUse = () =>
  $("main").ariaBusy === "true" ||
  $("dialog[open], details[open]") ||
  !getSelection().isCollapsed ||
  (CSS.supports("selector(:open)") && $("select:open"));

async function refresh() {
  try {
    if (document.hidden) return;
    const { status, cluster } = await loadStatus(currentRoute());
    if (isInUse() || cluster?.poll?.at_ms === shownPollMs) showClusterStatus(status, cluster);
    else await render({ background: true });
  } catch (error) {
    replace($("#data-age"), swatch("critical"), muted("Disconnected"));
    if (shownPollMs)
      showBanner("critical", `${error.message} This page shows data from ${format.time(shownPollMs)}.`, null);
  } finally {
    setTimeout(refresh, REFRESH_MS);
  }
}

function applyTheme() {
  document.documentElement.style.colorScheme = $("#theme").value;
  render(); // Charts do not follow CSS.
}

try {
  $("#theme").value = localStorage.getItem("tidemark-theme") ?? "";
  $("#theme").addEventListener("change", ({ target }) => localStorage.setItem("tidemark-theme", target.value));
} catch {
  // The browser blocks storage, so the choice lasts until the page is reloaded.
}
$("#theme").addEventListener("change", applyTheme);
matchMedia("(prefers-color-scheme: dark)").addEventListener("change", applyTheme);
$("#skip").addEventListener("click", () => $("#page").focus());
addEventListener("hashchange", () => {
  $("dialog")?.close();
  render();
});
addEventListener("keydown", (event) => {
  if (event.key !== "/" || event.target.matches("input[type=search], select") || !$("#search")) return;
  event.preventDefault();
  $("#search").focus();
});
applyTheme();
setTimeout(refresh, REFRESH_MS);
