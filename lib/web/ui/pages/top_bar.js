// The header: the pages, the cluster, the age of the data and the theme.
import { el } from "../parts/element.js";
import { swatch } from "../parts/layout.js";
import { isDetailPage } from "./pages.js";
import { href, navigate } from "../state/route.js";
import { muted, name } from "../parts/text.js";

/** @import { Freshness } from "../parts/freshness.js" */
/** @import { Route } from "../state/route.js" */
/** @import { Theme } from "../state/use_theme.js" */

const TABS = {
  "": "Overview",
  subscriptions: "Subscriptions",
  findings: "Findings",
  bookies: "Bookies",
  status: "Status",
};

/**
 * @param {ClusterStatus[]} clusters
 * @param {ClusterStatus | undefined} selected
 */
function clusterChoice(clusters, selected) {
  if (clusters.length < 2) return selected && name(selected.name);
  return el(
    "select",
    {
      id: "cluster",
      "aria-label": "Cluster",
      value: selected?.name ?? "",
      onChange: ({ currentTarget }) => navigate(href("", { cluster: currentTarget.value })),
    },
    !selected && el("option", { value: "" }, "Select a cluster"),
    clusters.map((cluster) => el("option", { key: cluster.name, value: cluster.name }, cluster.name)),
  );
}

/** @param {Theme} theme */
const themeChoice = ({ choice, choose }) =>
  el(
    "select",
    { id: "theme", "aria-label": "Theme", value: choice, onChange: ({ currentTarget }) => choose(currentTarget.value) },
    el("option", { value: "" }, "System theme"),
    el("option", { value: "light" }, "Light"),
    el("option", { value: "dark" }, "Dark"),
  );

/**
 * @param {Route} route
 * @param {ClusterStatus[]} clusters
 * @param {ClusterStatus | undefined} cluster
 * @param {Freshness} freshness
 * @param {Theme} theme
 */
export function topBar(route, clusters, cluster, { age, tone }, theme) {
  const current = isDetailPage(route) ? "subscriptions" : route.page;
  const tabs = Object.entries(TABS).map(([page, label]) =>
    el("a", { key: page, href: href(page), "aria-current": page === current ? "page" : undefined }, label),
  );
  const skip = () => document.getElementById("page")?.focus();
  return el(
    "header.top-bar",
    el("button", { id: "skip", type: "button", onClick: skip }, "Skip to content"),
    el("a.brand", { href: href("") }, el("img", { src: "ui/icon.svg", alt: "", width: 22, height: 22 }), "Tidemark"),
    el("nav", { "aria-label": "Pages" }, tabs),
    el("div", { id: "cluster-name" }, clusterChoice(clusters, cluster)),
    el("div", { id: "data-age", title: "The time since a broker last responded" }, age && [swatch(tone), muted(age)]),
    themeChoice(theme),
  );
}
