// The page of one subscription: its state, the evidence, the next steps and its history.
import { stateBadges, stateTone } from "../parts/badges.js";
import { command, configHint } from "../parts/command.js";
import { el, h } from "../parts/element.js";
import { findingList } from "../parts/finding_list.js";
import * as format from "../parts/format.js";
import { historyCards } from "./history_cards.js";
import { card, empty, heading, notice, sentences, stat } from "../parts/layout.js";
import { planButton } from "../parts/plan.js";
import { href } from "../state/route.js";
import { useScreen } from "../state/screen.js";
import { backlogAge, inactiveFor, size, sizeAge, tieNote } from "../parts/subscription_cells.js";
import { table } from "../parts/table.js";
import { groupLink, name, topicLink } from "../parts/text.js";

/** @import { Page } from "./pages.js" */
/** @typedef {ResponseOf<"subscription">} Details */

/** @param {Subscription} row */
function ownerStat({ owner, last_consumer: lastConsumer }) {
  if (owner)
    return stat("Owner", name(owner), "Show their subscriptions", { target: href("subscriptions", { owner }) });
  return stat("Owner", "Unknown", lastConsumer ? "See the last consumer under Evidence" : "No rule names one");
}

/**
 * @param {Subscription} row
 * @param {string} ledgers The link to the topic's page.
 */
function statCards(row, ledgers) {
  const measured = sizeAge(row) ? `, ${sizeAge(row)}` : "";
  const kept = row.consumers ? "It is in use" : "It is not in the default plan";
  const backlog = `Backlog: ${format.number(row.backlog_entries)}`;
  return el(
    "div.stats",
    ownerStat(row),
    stat(`Pinned${measured}`, size(row, row.pinned_bytes), [
      backlog,
      row.backlog_age_seconds ? `; backlog age ${backlogAge(row)}` : "",
    ]),
    stat(
      `Reclaimable${measured}`,
      size(row, row.frees_bytes),
      row.plannable ? tieNote(row) || "Show which ledgers" : kept,
      {
        target: row.plannable ? ledgers : undefined,
      },
    ),
    stat("Inactive for", inactiveFor(row), `Consumers: ${format.number(row.consumers)}`),
  );
}

/**
 * @param {Details["explanation"]} explanation
 * @param {boolean} isKnown
 */
function nextStepsCard({ remedy, commands }, isKnown) {
  const none = isKnown ? empty("No action is needed") : empty("Unknown", "Tidemark lacks current data about it.");
  return card(
    "Next steps",
    null,
    remedy.length ? sentences("ol", remedy) : none,
    commands.map(command),
    configHint(commands),
  );
}

/** @param {Subscription} row */
const removalNotice = ({ notice_due_ms: dueMs }) =>
  dueMs != null &&
  notice(
    "info",
    el(
      "span",
      "A cleanup may remove this subscription and its unread messages from ",
      el("strong", format.fullTime(dueMs)),
      ", unless you use it or keep it.",
    ),
  );

/** @param {Details["explanation"]} explanation */
const keepCard = ({ keep_command: keep, end_keep_commands: end }) =>
  end.length > 0 &&
  card(
    "Keep",
    null,
    keep && el("p.before-command", "To keep it out of every cleanup, replace ", el("code", "REASON"), " and run:"),
    keep && command(keep),
    el("p.before-command", "To end the keep:"),
    end.map(command),
  );

/** @param {Details["partitions"]} partitions */
const partitionTable = (partitions) =>
  table({
    label: "Partitions",
    items: partitions,
    keyOf: ({ topic }) => topic,
    columns: [
      { title: "Partition", kind: "names", cell: ({ topic }) => topicLink(topic) },
      { title: "State", kind: "nowrap", cell: ({ state }) => state },
      { title: "Position", kind: "number.wide-only", cell: (partition) => partition.mark_delete ?? format.UNKNOWN },
      { title: "Backlog", kind: "number", cell: (partition) => format.number(partition.backlog_entries) },
      { title: "Pinned", kind: "number", cell: (partition) => format.bytes(partition.pinned_bytes) },
    ],
  });

/** @param {{details: Details, findings: Finding[]}} props */
function SubscriptionPage({ details, findings }) {
  const { route, isCurrent } = useScreen();
  const { subscription: row, explanation, partitions } = details;
  const isPartitioned = details.partition !== row.topic;
  // If the address names one partition, the explanation covers only that partition.
  const partition =
    isPartitioned && /-partition-\d+$/.test(route.params.topic ?? "") && format.shortTopic(details.partition);
  const ledgers = href("topic", { topic: details.partition, remove: row.plannable ? row.subscription : null });
  return [
    heading(
      [name(row.subscription), stateBadges(row)],
      [
        `${format.words(row.kind)}${row.kind === "subscription" ? "" : " cursor"} on `,
        topicLink(row.topic),
        row.group && row.group !== row.subscription && [", in the group ", groupLink(row.namespace, row.group)],
        ".",
      ],
      el("a.button", { href: ledgers }, "Show ledgers"),
      row.plannable && planButton({ topic: row.topic, remove: row.subscription }),
    ),
    notice(
      stateTone(row),
      el(
        "span",
        !isCurrent && `The poll at ${format.time(details.at_ms)} reported: `,
        partition && `On ${partition}: `,
        explanation.summary,
      ),
    ),
    removalNotice(row),
    statCards(row, ledgers),
    el(
      "div.columns",
      card("Evidence", partition && name(partition), sentences("ul", explanation.evidence)),
      nextStepsCard(explanation, isCurrent && !row.stale),
    ),
    keepCard(explanation),
    // The explanation already includes the findings of its own partition.
    isPartitioned && findings.length > 0 && card("Other findings on all partitions", null, findingList(findings)),
    historyCards(
      details.history,
      details.at_ms - (row.size_age_seconds ?? 0) * 1000,
      isPartitioned && el("span", details.partition.slice(row.topic.length + 1)),
    ),
    partitions.length > 1 && card("Partitions", null, partitionTable(partitions)),
  ];
}

/** @type {Page} */
export async function loadSubscription(api, { params: { topic, subscription } }) {
  const [details, { findings }] = await Promise.all([
    api.get("subscription", { topic, subscription }),
    api.get("findings/search", { topic, subscription, cursor_states: false }),
  ]);
  return h(SubscriptionPage, { details, findings });
}
