// The list of findings with their remedies.
import {
  badge,
  empty,
  facts,
  filterChips,
  filterSelect,
  heading,
  link,
  muted,
  name,
  namespaceLink,
  PAGE_SIZE,
  pager,
  pastLastPage,
  prose,
  subscriptionLink,
  topicLink,
} from "./components.js";
import { el } from "./dom.js";
import * as format from "./format.js";
import { href, hrefWith } from "./route.js";

const SEVERITIES = ["critical", "warning", "info"];

function subjectOf({ level, subject, namespace, topic, subscription, group, count }) {
  if (group && count > 1)
    return [link(href("subscriptions", { namespace, group }), name(group)), muted(" in "), namespaceLink(namespace)];
  if (topic && subscription) return [subscriptionLink(topic, subscription), muted(" on "), topicLink(topic)];
  if (topic) return topicLink(topic);
  if (namespace) return namespaceLink(namespace);
  const target = { bookie: href("bookies", { bookie: subject }), broker: href("status"), cluster: href("") }[level];
  return [muted(`${level} `), target ? link(target, name(subject)) : name(subject)];
}

/** Formats a value by the unit in its name. Millisecond values that are too small to be dates are durations. */
function factText(key, value) {
  if (typeof value !== "number") return String(value ?? format.UNKNOWN);
  if (key.endsWith("_bytes")) return format.bytes(value);
  if (key.endsWith("_seconds")) return format.duration(value * 1000);
  if (key.endsWith("_ms")) return value > 1e12 ? format.time(value) : format.duration(value);
  return Number.isInteger(value) ? String(value) : format.number(value, 2);
}

function evidenceOf({ evidence }) {
  const pairs = Object.entries(evidence).map(([key, value]) => [key, factText(key, value)]);
  return pairs.length > 0 && el("details", el("summary", "Evidence"), facts(...pairs));
}

/** The summary of a group describes only one cursor on one partition. */
const totalOf = ({ count, min_pinned_bytes: bytes }) =>
  count > 1 && bytes > 0 && el("p", `Together, ${format.count(count, "cursor")} pin at least ${format.bytes(bytes)}.`);

/** True for a disk's forecast, and for the cluster's finding that only says the same about all disks. */
function isAboutFillingDisks({ rule }) {
  return rule === "disk_full_forecast" || rule === "disk_growth_flat_traffic";
}

/** Groups the findings that report one problem on several bookies or levels. Each group starts with its most urgent. */
function groupRepeats(findings) {
  const groups = new Map();
  for (const finding of findings) {
    let key = finding;
    if (isAboutFillingDisks(finding)) key = "filling disks";
    else if (finding.level === "bookie") key = `${finding.rule} ${finding.remedy}`;
    groups.set(key, [...(groups.get(key) ?? []), finding]);
  }
  const rank = ({ severity }) => SEVERITIES.indexOf(severity);
  const fullTime = ({ evidence }) => evidence.full_ms ?? Number.MAX_VALUE;
  return [...groups.values()].map((group) => group.sort((a, b) => rank(a) - rank(b) || fullTime(a) - fullTime(b)));
}

/** A run of findings with the same remedy shows it once. */
const groupList = (groups) =>
  el(
    "ul.findings",
    groups.map(([finding, ...repeats], i) =>
      el(
        "li",
        badge(finding.severity, finding.severity),
        el(
          "div",
          el("p", el("strong", finding.rule), subjectOf(finding)),
          totalOf(finding),
          el("p", finding.count > 1 && muted("Largest in this group: "), finding.summary),
          finding.remedy !== groups[i - 1]?.[0].remedy && el("p.muted", prose(finding.remedy)),
          evidenceOf(finding),
          repeats.length > 0 &&
            el(
              "details",
              el("summary", `${format.count(repeats.length, "more finding")} about this problem`),
              findingList(repeats),
            ),
        ),
        finding.since_ms != null && muted(`since ${format.time(finding.since_ms)}`),
      ),
    ),
  );

/** Lists entries of /api/v1/findings/search one by one. */
export const findingList = (findings) => groupList(findings.map((finding) => [finding]));

export async function findingsPage({ api, params }) {
  const { severity, rule, namespace, topic, subscription, offset } = params;
  const [overview, page] = await Promise.all([
    api.get("overview"),
    api.get("findings/search", { severity, rule, namespace, topic, subscription, offset, limit: PAGE_SIZE }),
  ]);
  const filtered = rule || namespace || topic || subscription;
  const chip = (value, label) =>
    el(
      "a.chip",
      { id: `severity-${label}`, href: hrefWith({ severity: value }), "aria-current": value === severity && "true" },
      label,
      value && !filtered && muted(format.number(overview.findings_by_severity[value])),
    );
  const none =
    filtered || severity
      ? empty("No matching findings", "The problem may be resolved. ", link(href("findings"), "Clear all filters"))
      : empty("No findings", "No rule reports a problem.");
  return [
    heading(
      "Findings",
      `${format.number(page.total)} found, the most severe first.`,
    ),
    el(
      "div.toolbar",
      { role: "search" },
      filterSelect(
        "rule",
        "All rules",
        overview.findings_by_rule.map((item) => item.rule),
        rule,
      ),
      filterSelect(
        "namespace",
        "All namespaces",
        overview.namespaces.map((item) => item.name),
        namespace,
      ),
      el(
        "div.chips",
        { role: "group", "aria-label": "Severities" },
        chip(undefined, "All"),
        SEVERITIES.map((value) => chip(value, value)),
      ),
      filterChips(params, ["topic", "subscription"]),
    ),
    el(
      "section.card",
      page.findings.length ? [groupList(groupRepeats(page.findings)), pager(page)] : pastLastPage(page) || none,
    ),
  ];
}
