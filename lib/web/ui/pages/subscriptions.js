// The Subscriptions page. The daemon filters, sorts and paginates the list.
import { FINDING_STATES } from "../parts/badges.js";
import { el, h } from "../parts/element.js";
import { chip, filterChips, filterSelect, ownerSelect } from "../parts/filters.js";
import { findingList } from "../parts/finding_list.js";
import * as format from "../parts/format.js";
import { card, empty, heading } from "../parts/layout.js";
import { PAGE_SIZE, paged, pastLastPage } from "../parts/pager.js";
import { planButton } from "../parts/plan.js";
import { href } from "../state/route.js";
import { useScreen } from "../state/screen.js";
import { SearchBox } from "../parts/search_box.js";
import { isGroup, rowKey } from "../parts/subscription_cells.js";
import { subscriptionTable } from "./subscription_table.js";
import { link, muted } from "../parts/text.js";
import { useOverview, withOverview } from "../state/use_overview.js";

/** @import { Page } from "./pages.js" */
/** @import { Route } from "../state/route.js" */

const MAX_ROWS = 10000; // the API's limit for offset
const GROUP_FINDINGS = 5;

const STATES = /** @type {Subscription["state"][]} */ ([...FINDING_STATES.split(","), "unknown", "ok"]);

/** @param {Route} route */
function filterOf({ params: { search, state, namespace, owner, unknown_owner: unknownOwner, topic, group } }) {
  return { search: search?.trim(), state, namespace, owner, unknown_owner: unknownOwner, topic, group };
}

/**
 * One link per state that toggles it in the filter. The counts are for the whole cluster, so other filters hide them.
 * @param {Overview | undefined} overview
 * @param {ReturnType<filterOf>} filter
 */
function stateChips(overview, { state: states, ...others }) {
  const counts = overview?.subscriptions ?? {};
  const rules = overview?.findings_by_rule ?? [];
  const active = states?.split(",") ?? [];
  const showsCounts = !Object.values(others).some(Boolean);
  // Internal cursors are not in `counts`.
  const offered = STATES.filter(
    (state) => counts[state] || rules.some(({ rule }) => rule === state) || active.includes(state),
  );
  const chips = offered.map((state) => {
    const toggled = active.includes(state) ? active.filter((other) => other !== state) : [...active, state];
    const count = showsCounts && counts[state] > 0 && muted(format.number(counts[state]));
    return chip(`state-${state}`, { state: toggled.join(",") }, active.includes(state), state, count);
  });
  return el(
    "div.chips",
    { role: "group", "aria-label": "States" },
    chip("state-All", { state: null }, !active.length, "All"),
    chips,
  );
}

/**
 * @param {boolean} isComplete
 * @param {string | null} unmonitored
 */
function noMatches(isComplete, unmonitored) {
  const clear = link(href("subscriptions"), "Clear all filters");
  if (unmonitored) return empty("This instance knows no such subscription", unmonitored, " ", clear);
  if (isComplete) return empty("No matching subscriptions", clear);
  return empty("No known subscription matches", "Tidemark lacks current data, so it can miss one. ", clear);
}

/**
 * @param {object} props
 * @param {Overview | undefined} props.early
 * @param {ResponseOf<"subscriptions">} props.page
 * @param {Map<string, Subscription[]>} props.members The members of the open groups, by rowKey().
 * @param {Finding[]} props.findings
 */
function Subscriptions({ early, page, members, findings }) {
  const overview = useOverview(early);
  const { route, isComplete } = useScreen();
  const filter = filterOf(route);
  const order = route.params.sort ? "" : " The largest come first, as in a scan.";
  return [
    heading(
      "Subscriptions",
      `${format.number(page.total_subscriptions)} ${isComplete && !page.not_monitored ? "found" : "known"}, not counting internal cursors.${order} Subscriptions of one topic can pin the same bytes.`,
      planButton(filter),
    ),
    el(
      "div.toolbar",
      { role: "search" },
      h(SearchBox, { label: "Search names, topics and owners" }),
      filterSelect("namespace", "All namespaces", overview?.namespaces.map((item) => item.name) ?? []),
      ownerSelect(overview?.owners.map((item) => item.name) ?? []),
      stateChips(overview, filter),
      filterChips(["topic", "group"]),
    ),
    findings.length > 0 && card("Findings of this group", null, findingList(findings)),
    el(
      "section.card",
      page.subscriptions.length
        ? paged(page, subscriptionTable(page.subscriptions, members), MAX_ROWS)
        : pastLastPage(page) || noMatches(isComplete, page.not_monitored),
    ),
  ];
}

/** @type {Page} */
export async function loadSubscriptions(api, route) {
  const filter = filterOf(route);
  const { namespace, topic, group } = filter;
  const { sort, order, offset } = route.params;
  // The API's `reclaimable` is the scan's ranking, which also counts what a row frees together with others.
  const query = {
    ...filter,
    sort: sort === "reclaimable" ? "frees" : (sort ?? "reclaimable"),
    order,
    limit: PAGE_SIZE,
  };
  const [[page, found], early] = await withOverview(
    api,
    Promise.all([
      api.get("subscriptions", { ...query, offset, collapse: !group }),
      group ? api.get("findings/search", { namespace, topic, group, limit: GROUP_FINDINGS }) : null,
    ]),
  );
  const members = new Map();
  const open = page.subscriptions.filter((row) => isGroup(row) && route.all("open").includes(rowKey(row)));
  await Promise.all(
    open.map(async (row) => {
      const { subscriptions } = await api.get("subscriptions", {
        ...query,
        namespace: row.namespace,
        group: row.group,
      });
      members.set(rowKey(row), subscriptions);
    }),
  );
  return h(Subscriptions, { early, page, members, findings: found?.findings ?? [] });
}
