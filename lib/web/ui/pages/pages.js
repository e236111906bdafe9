// The pages by their name in the URL.
import { loadBookies } from "./bookies.js";
import { loadFindings } from "./findings.js";
import * as format from "../parts/format.js";
import { message } from "../parts/messages.js";
import { loadOverview } from "./overview.js";
import { href } from "../state/route.js";
import { loadStatus } from "./status.js";
import { loadSubscription } from "./subscription.js";
import { loadSubscriptions } from "./subscriptions.js";
import { link, name, prose } from "../parts/text.js";
import { loadTopic } from "./topic.js";

/** @import { Api } from "../state/api.js" */
/** @import { Route } from "../state/route.js" */

/** @typedef {(api: Api, route: Route, poll: Poll, version: string) => Promise<Content>} Page Requests a page's data. */

const PAGES = new Map(
  /** @type {[string, Page][]} */ ([
    ["", loadOverview],
    ["subscriptions", loadSubscriptions],
    ["subscription", loadSubscription],
    ["topic", loadTopic],
    ["findings", loadFindings],
    ["bookies", loadBookies],
    ["status", loadStatus],
  ]),
);

/** @param {Route} route */
export const isDetailPage = ({ page }) => page === "topic" || page === "subscription";

/**
 * Identifies the cluster, the page and its object. The other parameters only change how they are shown.
 * @param {Route} route
 * @param {string | undefined} cluster From useCluster().
 */
export const subjectOf = (route, cluster) =>
  JSON.stringify([cluster, route.page, isDetailPage(route) && [route.params.topic, route.params.subscription]]);

/** @param {Route} route */
export function titleOf(route) {
  const { subscription, topic = "" } = route.params;
  const object = isDetailPage(route) && (subscription ?? format.shortTopic(topic));
  return `${object || format.words(route.page || "overview")} · Tidemark`;
}

/**
 * Returns the content for a URL, or throws an ApiError.
 * @param {Api} api
 * @param {Route} route
 * @param {ResponseOf<"status">} status
 * @param {ClusterStatus | undefined} cluster
 * @returns {Promise<Content>}
 */
export async function loadPage(api, route, status, cluster) {
  const page = PAGES.get(route.page);
  if (!page) return message("Page not found", link(href(""), "Go to the overview"));
  if (!cluster) {
    return message(
      "Cluster not found",
      ["This instance does not monitor ", name(route.params.cluster ?? ""), ". It monitors:"],
      ...status.clusters.map((other) => link(href("", { cluster: other.name }), name(other.name))),
    );
  }
  if (!cluster.poll) {
    const text = ["Tidemark is reading ", name(cluster.name), ". This page updates when the poll ends."];
    const remedy = prose("If that takes many minutes, read the log and run `tidemark check`.");
    return message("Waiting for the first poll", text, remedy);
  }
  return page(api, route, cluster.poll, status.version);
}
