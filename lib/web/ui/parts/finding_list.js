// A list of findings, each with its next step and its evidence.
import { badge, noticeBadge } from "./badges.js";
import { el, withKeys } from "./element.js";
import { describeEvidence } from "./evidence.js";
import * as format from "./format.js";
import { facts } from "./layout.js";
import { href, isOpen, toggleOpen } from "../state/route.js";
import { groupLink, link, muted, name, namespaceLink, prose, subscriptionLink, topicLink } from "./text.js";

/** @type {Severity[]} The most severe first. */
export const SEVERITIES = ["critical", "warning", "info"];

/** @param {Finding} finding */
export const severityRank = ({ severity }) => SEVERITIES.indexOf(severity);

/**
 * Identifies a finding across polls. The partition or member that stands for the others can change.
 * @param {Finding} finding
 */
function keyOf({ rule, subject, namespace, topic, subscription, group }) {
  if (group) return `${rule} ${namespace} ${group}`;
  if (!topic) return `${rule} ${subject}`;
  return `${rule} ${format.shortTopic(topic).replace(/-partition-\d+$/, "")} ${subscription ?? ""}`.trim();
}

/** @param {Finding} finding */
function subjectOf({ level, subject, namespace, topic, subscription, group, count }) {
  if (group && namespace && count > 1) return [groupLink(namespace, group), muted(" in "), namespaceLink(namespace)];
  if (topic && subscription) return [subscriptionLink(topic, subscription), muted(" on "), topicLink(topic)];
  if (topic) return topicLink(topic);
  if (namespace) return namespaceLink(namespace);
  const target = level === "bookie" ? href("bookies", { bookie: subject }) : href(level === "broker" ? "status" : "");
  return [muted(`${level} `), link(target, name(subject))];
}

/**
 * A box whose state is in the URL.
 * @param {string} id
 * @param {string} title
 * @param {() => Content} content
 */
function disclosure(id, title, content) {
  /** @param {React.MouseEvent} event */
  function onClick(event) {
    event.preventDefault();
    toggleOpen(id);
  }
  return el("details", { open: isOpen(id) }, el("summary", { onClick }, title), isOpen(id) && content());
}

/** @type {(finding: Finding) => Content} The summary of a group describes only one cursor on one partition. */
const totalOf = ({ count, min_pinned_bytes: bytes }) =>
  count > 1 && bytes > 0 && el("p", `This group of findings pins at least ${format.bytes(bytes)}.`);

/** @type {(finding: Finding) => Content} */
const noticeOf = ({ notice_due_ms: dueMs, group, count }) =>
  noticeBadge({ notice_due_ms: dueMs, members: group ? count : 1 });

/**
 * @param {string} key
 * @param {Finding[]} findings The first is shown, and the others are in a box.
 * @returns {Content}
 */
function item(key, [finding, ...repeats]) {
  const more = `${format.count(repeats.length, "more finding")} about this problem`;
  return el(
    "li",
    { key },
    badge(finding.severity, finding.severity),
    el(
      "div",
      el("p", el("strong", finding.rule), " ", subjectOf(finding), " ", noticeOf(finding)),
      totalOf(finding),
      el("p", finding.count > 1 && muted("For example: "), prose(finding.summary)),
      finding.remedy && el("p.muted.next-step", prose(finding.remedy)),
      Object.keys(finding.evidence).length > 0 &&
        disclosure(key, "Evidence", () => facts(describeEvidence(finding.evidence))),
      repeats.length > 0 && disclosure(`more ${key}`, more, () => findingList(repeats)),
    ),
    finding.since_ms != null && muted(`since ${format.time(finding.since_ms)}`),
  );
}

/** @type {(findings: Finding[]) => Content} Lists entries of /api/v1/findings/search one by one. */
export const findingList = (findings) =>
  el(
    "ul.findings",
    withKeys(findings, keyOf).map(([key, finding]) => item(key, [finding])),
  );

/**
 * Lists the findings that report one problem on several bookies or levels as one entry, the most urgent first.
 * @param {Finding[]} findings
 */
export function groupedFindingList(findings) {
  /** @type {Map<string, {key: string, members: Finding[]}>} */
  const groups = new Map();
  for (const [ownKey, finding] of withKeys(findings, keyOf)) {
    let [problem, key] = [ownKey, ownKey];
    if (["disk_full_forecast", "disk_growth_flat_traffic"].includes(finding.rule)) problem = key = "filling disks";
    else if (finding.level === "bookie") [problem, key] = [`${finding.rule} ${finding.remedy}`, finding.rule];
    groups.set(problem, { key, members: [...(groups.get(problem)?.members ?? []), finding] });
  }
  /** @param {Finding} finding */
  const fullTime = ({ evidence }) => Number(evidence.full_ms ?? Number.MAX_VALUE);
  const items = withKeys([...groups.values()], ({ key }) => key).map(([key, { members }]) =>
    item(
      key,
      members.sort((a, b) => severityRank(a) - severityRank(b) || fullTime(a) - fullTime(b)),
    ),
  );
  return el("ul.findings", items);
}
