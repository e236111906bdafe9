// The Findings page.
import { el, h } from "../parts/element.js";
import { chip, filterChips, filterSelect } from "../parts/filters.js";
import { findingList, groupedFindingList, SEVERITIES } from "../parts/finding_list.js";
import * as format from "../parts/format.js";
import { empty, heading } from "../parts/layout.js";
import { PAGE_SIZE, paged, pastLastPage } from "../parts/pager.js";
import { href } from "../state/route.js";
import { useScreen } from "../state/screen.js";
import { link, muted } from "../parts/text.js";
import { useOverview, withOverview } from "../state/use_overview.js";

/** @import { Page } from "./pages.js" */

const OBJECT_FILTERS = ["topic", "subscription", "group", "subject"];

/** @type {(total: number, isComplete: boolean) => string} */
const countText = (total, isComplete) =>
  `${format.number(total)} found${isComplete ? "" : " in the data that was read"}.${total > 1 ? " The most severe come first." : ""}`;

/**
 * @param {boolean} isFiltered
 * @param {boolean} isComplete
 * @param {string | null} unmonitored
 */
function noFindings(isFiltered, isComplete, unmonitored) {
  const clear = isFiltered && link(href("findings"), "Clear all filters");
  if (unmonitored) return empty("This instance knows no such finding", unmonitored, " ", clear);
  if (!isComplete)
    return empty("The findings are unknown", "Tidemark lacks current data, so it can miss a problem. ", clear);
  if (isFiltered) return empty("No matching findings", "The problem may be resolved. ", clear);
  return empty("No findings", "No rule reports a problem.");
}

/** @param {{early: Overview | undefined, page: ResponseOf<"findings/search">}} props */
function Findings({ early, page }) {
  const overview = useOverview(early);
  const { route, isComplete } = useScreen();
  const { severity, rule } = route.params;
  const hasOtherFilter = ["rule", "namespace", ...OBJECT_FILTERS].some((key) => route.params[key]);
  const severityChips = SEVERITIES.map((value) =>
    chip(
      `severity-${value}`,
      { severity: value },
      value === severity,
      value,
      overview && !hasOtherFilter && muted(format.number(overview.findings_by_severity[value])),
    ),
  );
  const list = rule ? findingList(page.findings) : groupedFindingList(page.findings);
  return [
    heading("Findings", countText(page.total, isComplete && !page.not_monitored)),
    el(
      "div.toolbar",
      { role: "search" },
      filterSelect("rule", "All rules", overview?.findings_by_rule.map((item) => item.rule) ?? []),
      filterSelect("namespace", "All namespaces", overview?.namespaces.map((item) => item.name) ?? []),
      el(
        "div.chips",
        { role: "group", "aria-label": "Severities" },
        chip("severity-All", { severity: null }, !severity, "All"),
        severityChips,
      ),
      filterChips(OBJECT_FILTERS),
    ),
    el(
      "section.card",
      page.findings.length
        ? paged(page, list)
        : pastLastPage(page) || noFindings(hasOtherFilter || Boolean(severity), isComplete, page.not_monitored),
    ),
  ];
}

/** @type {Page} */
export async function loadFindings(api, { params }) {
  const keys = ["severity", "rule", "namespace", ...OBJECT_FILTERS, "offset"];
  const query = Object.fromEntries(keys.map((key) => [key, params[key]]));
  const [page, early] = await withOverview(api, api.get("findings/search", { ...query, limit: PAGE_SIZE }));
  return h(Findings, { early, page });
}
