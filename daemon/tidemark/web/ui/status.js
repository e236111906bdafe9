// Tidemark's own state: how it reaches the cluster, how much it covers, and what failed recently.
import { badge, card, empty, facts, heading, muted, name, stat, table } from "./components.js";
import { el } from "./dom.js";
import * as format from "./format.js";

function brokerBadge({ reachable, partial }) {
  if (!reachable) return badge("critical", "not responding");
  return partial ? badge("warning", "incomplete") : badge("good", "ok");
}

const brokerTable = (brokers) =>
  table(
    "Brokers",
    [
      { title: "Broker", cell: (broker) => [name(broker.name), broker.problem && el("div.muted", broker.problem)] },
      { title: "Status", cell: brokerBadge },
      { title: "Topics", kind: "number", cell: (broker) => format.number(broker.topics) },
    ],
    brokers,
  );

const errorTable = (errors) =>
  table(
    "Recent errors",
    [
      { title: "Status", cell: ({ active }) => (active ? badge("critical", "active") : badge("neutral", "resolved")) },
      { title: "Error", cell: ({ message }) => message },
      { title: "First seen", kind: "number", cell: (error) => format.time(error.first_ms) },
      { title: "Last seen", kind: "number", cell: (error) => format.time(error.last_ms) },
    ],
    errors,
  );

export async function statusPage({ status, cluster }) {
  const { access, coverage, brokers, errors, not_monitored: notMonitored, ...poll } = cluster.poll;
  const responding = brokers.filter((broker) => broker.reachable).length;
  const interval = format.duration(poll.interval_seconds * 1000);
  return [
    heading(
      "Status",
      `Tidemark ${status.version}`,
      el("a.button", { href: "metrics" }, "Metrics"),
      el("a.button", { href: "api/v1/status" }, "Status as JSON"),
    ),
    el(
      "div.stats",
      stat(
        "Last poll",
        format.clock(poll.at_ms),
        `took ${format.number(poll.duration_seconds)}s; runs every ${interval}`,
        { tone: poll.stale ? "critical" : "" },
      ),
      stat(
        "Access mode",
        format.words(access.mode),
        access.not_visible.length || notMonitored.length ? "Some data is not visible" : "All data is visible",
      ),
      stat(
        "Coverage",
        format.percent(coverage.listed ? coverage.evaluated / coverage.listed : null),
        `${format.number(coverage.evaluated)} of ${format.count(coverage.listed, "topic")} evaluated`,
      ),
      stat(
        "Brokers responding",
        brokers.length ? `${responding} of ${brokers.length}` : format.UNKNOWN,
        `Pulsar version: ${poll.pulsar_version ?? "unknown"}`,
        { tone: responding < brokers.length ? "critical" : "" },
      ),
    ),
    card(
      "Recent errors",
      null,
      errors.length ? errorTable(errors) : empty("No errors", "No poll has reported an error since Tidemark started."),
    ),
    el(
      "div.columns",
      card(
        "Monitoring",
        null,
        facts(
          ["Cluster", name(cluster.name)],
          ["Access", access.description],
          access.not_visible.length > 0 && ["Not visible", access.not_visible.map((text) => el("div", text))],
          ["Scope", notMonitored.length ? notMonitored.map((text) => el("div", text)) : "Whole cluster"],
          ["Topics not read yet", format.number(poll.pending_topics)],
          ["Topics in an unknown state", format.number(coverage.unknown - poll.pending_topics)],
          ["Queued reads", format.number(poll.inspection_queue_length)],
          ["Topics over the memory limit", format.number(poll.untracked_topics)],
          ["Subscriptions over the memory limit", format.number(poll.untracked_subscriptions)],
        ),
      ),
      card(
        "Brokers",
        null,
        brokers.length ? brokerTable(brokers) : empty("No brokers", "Tidemark has not listed the brokers."),
      ),
    ),
  ];
}
