// The Status page: how Tidemark reaches the cluster, how much it covers, and what failed recently.
import { badge } from "../parts/badges.js";
import { el, h } from "../parts/element.js";
import { findingList } from "../parts/finding_list.js";
import * as format from "../parts/format.js";
import { card, empty, facts, heading, notice, stat } from "../parts/layout.js";
import { PAGE_SIZE } from "../parts/pager.js";
import { alertNotice, problemsCard, unreadTopicsCard } from "./problems.js";
import { useScreen } from "../state/screen.js";
import { table } from "../parts/table.js";
import { name, prose } from "../parts/text.js";

/** @import { Page } from "./pages.js" */

/** @param {Poll["brokers"][number]} broker */
function brokerBadge({ reachable, partial }) {
  if (!reachable) return badge("critical", "not responding");
  return partial ? badge("warning", "partly unknown") : badge("good", "ok");
}

/** @param {Poll["brokers"]} brokers */
const brokerTable = (brokers) =>
  table({
    label: "Brokers",
    items: brokers,
    keyOf: (broker) => broker.name,
    columns: [
      {
        title: "Broker",
        kind: "names",
        cell: (broker) => [name(broker.name), broker.problem && el("div.muted", broker.problem)],
      },
      { title: "Status", cell: brokerBadge },
      { title: "Topics", kind: "number", cell: (broker) => format.number(broker.topics) },
    ],
  });

/** @param {Poll["errors"]} errors */
const errorTable = (errors) =>
  table({
    label: "Recent errors",
    items: errors,
    keyOf: (error) => error.message,
    columns: [
      { title: "Status", cell: ({ active }) => (active ? badge("critical", "active") : badge("neutral", "resolved")) },
      { title: "Error", kind: "names", cell: ({ message }) => message },
      { title: "First seen", kind: "number.wide-only", cell: (error) => format.time(error.first_ms) },
      { title: "Last seen", kind: "number", cell: (error) => format.time(error.last_ms) },
    ],
  });

/**
 * @param {Poll} poll
 * @param {boolean} isCurrent
 * @param {boolean} isComplete
 */
function statCards({ access, coverage, brokers, ...poll }, isCurrent, isComplete) {
  const responding = brokers.filter((broker) => broker.reachable).length;
  const interval = format.duration(poll.interval_seconds * 1000);
  const seesAll = isComplete && !access.not_visible.length && !poll.not_monitored.length;
  let visibility = seesAll ? "All data is visible" : "Some data is not visible";
  if (seesAll && poll.problems.length) visibility = "See the problems below";
  const evaluated = `${format.number(coverage.evaluated)} of ${format.count(coverage.listed, "topic")} evaluated`;
  return el(
    "div.stats",
    stat(
      "Last poll",
      format.clock(poll.at_ms),
      `took ${format.number(poll.duration_seconds)}s; runs every ${interval}`,
      {
        tone: isCurrent ? "" : "critical",
      },
    ),
    stat("Access mode", format.words(access.mode), isCurrent ? visibility : "No current data"),
    stat(
      "Coverage",
      format.percent(isCurrent && coverage.listed ? coverage.evaluated / coverage.listed : null),
      isCurrent ? evaluated : "No current data",
    ),
    stat(
      "Brokers responding",
      brokers.length && (isCurrent || !responding) ? `${responding} of ${brokers.length}` : format.UNKNOWN,
      `Pulsar version: ${poll.pulsar_version ?? "unknown"}`,
      { tone: responding < brokers.length ? "critical" : "" },
    ),
  );
}

/**
 * @param {string} cluster
 * @param {Poll} poll
 * @param {boolean} isCurrent
 */
function monitoringFacts(cluster, { access, coverage, not_monitored: notMonitored, ...poll }, isCurrent) {
  /** @param {string[]} texts */
  const lines = (texts) => texts.map((text) => el("div", prose(text)));
  /** @param {number} count */
  const ifCurrent = (count) => format.number(isCurrent || count > 0 ? count : null);
  return facts([
    ["Cluster", name(cluster)],
    ["Access", access.description],
    access.not_visible.length > 0 && ["Not visible", lines(access.not_visible)],
    ["Scope", notMonitored.length ? lines(notMonitored) : "Whole cluster"],
    ["Topics not read yet", ifCurrent(poll.pending_topics)],
    ["Topics in an unknown state", ifCurrent(coverage.unknown - poll.pending_topics)],
    ["Queued reads", ifCurrent(poll.inspection_queue_length)],
    ["Topics over the memory limit", ifCurrent(poll.untracked_topics)],
    ["Subscriptions over the memory limit", ifCurrent(poll.untracked_subscriptions)],
  ]);
}

/**
 * @param {object} props
 * @param {Poll} props.poll
 * @param {string} props.version
 * @param {Finding[] | undefined} props.findings
 * @param {ResponseOf<"unread-topics"> | undefined} props.unread
 */
function Status({ poll, version, findings, unread }) {
  const { api, route, isCurrent, isComplete } = useScreen();
  const wanted = route.params.problem;
  const noErrors = isCurrent
    ? empty("No errors", "No poll has reported an error since Tidemark started.")
    : empty("Unknown", "This page has no current data.");
  return [
    heading(
      "Status",
      `Tidemark ${version}`,
      el("a.button", { href: "metrics" }, "Metrics"),
      el("a.button", { href: "api/v1/status" }, "Status as JSON"),
    ),
    alertNotice(poll, wanted, isCurrent),
    statCards(poll, isCurrent, isComplete),
    problemsCard(poll.problems, wanted),
    !findings && notice("warning", "The findings about the admin API could not be loaded."),
    findings && findings.length > 0 && card("Findings about the admin API", null, findingList(findings)),
    poll.errors.length > 0
      ? card("Recent errors", null, errorTable(poll.errors))
      : !poll.problems.length && card("Recent errors", null, noErrors),
    unreadTopicsCard(unread),
    el(
      "div.columns",
      card("Monitoring", null, monitoringFacts(api.cluster ?? "", poll, isCurrent)),
      card(
        "Brokers",
        null,
        poll.brokers.length
          ? brokerTable(poll.brokers)
          : empty("The brokers are unknown", "Tidemark has not listed them."),
      ),
    ),
  ];
}

/** @type {Page} */
export async function loadStatus(api, { params: { offset } }, poll, version) {
  // The status must be readable while the rest of the API is overloaded.
  const [found, unread] = await Promise.all([
    api.get("findings/search", { rule: "admin_api_stall" }).catch(() => undefined),
    api.get("unread-topics", { offset, limit: PAGE_SIZE }).catch(() => undefined),
  ]);
  return h(Status, { poll, version, findings: found?.findings, unread });
}
