// The dialog that previews a cleanup plan and offers it for download. The server writes the plan and applies its protections.
import { badge, command, empty, muted, name, notice, prose, table } from "./components.js";
import { el, replace } from "./dom.js";
import * as format from "./format.js";

const LISTED_ENTRIES = 100;
const MAX_URL_LENGTH = 8000; // the default limit of common reverse proxies

const limitedTable = (title, rows, columns) =>
  rows.length > 0 && [
    el(
      "h3",
      title,
      rows.length > LISTED_ENTRIES && muted(` (the first ${LISTED_ENTRIES} of ${format.number(rows.length)})`),
    ),
    table(title, columns, rows.slice(0, LISTED_ENTRIES)),
  ];

/** Shows one row for all partitions of a skipped subscription. */
function skippedTable(entries) {
  const topicOf = (entry) => entry.topic.replace(/-partition-\d+$/, "");
  const merged = new Map(entries.map((entry) => [selectorOf(topicOf(entry), entry.subscription), entry]));
  return limitedTable(
    "Skipped",
    [...merged.values()],
    [
      { title: "Subscription", cell: (entry) => name(entry.subscription) },
      { title: "Topic", cell: (entry) => name(format.shortTopic(topicOf(entry))) },
      { title: "Reason", cell: (entry) => prose(entry.reason) },
    ],
  );
}

const groupDetails = (group) =>
  [
    [el("strong", name(group.group)), " in ", name(group.namespace)],
    group.evidence,
    group.overlap,
    group.connected + group.idle_not_listed > 0 &&
      `Not in the plan: ${format.number(group.connected)} connected and ${format.number(group.idle_not_listed)} idle.`,
    ...[...group.risks, ...group.warnings].map((text) => [badge("warning", "risk"), " ", prose(text)]),
    group.prevention && muted("Prevention: ", prose(group.prevention)),
  ].map((line) => line && el("div", line));

async function preview(api, filter) {
  if (api.url("plan", filter).href.length > MAX_URL_LENGTH)
    throw new Error("Too many rows are selected. Select fewer, or use a filter instead.");
  // The files come with the preview. A second request could see a later poll, and remove more than the preview shows.
  const { json: plan, ...files } = await api.get("plan", { ...filter, format: "bundle" });
  if (!plan.groups.length) {
    return [
      empty("Nothing to remove", "A plan lists only abandoned, unused and suspect subscriptions that are not protected."),
      skippedTable(plan.skipped),
    ];
  }
  const download = (kind, text, file, label) =>
    el(`a.button.${kind}`, { href: URL.createObjectURL(new Blob([text])), download: file }, label);
  return [
    el("p.lead", plan.summary.join(" ")),
    limitedTable("Groups", plan.groups, [
      { title: "Group", cell: groupDetails },
      { title: "Owner", cell: (group) => (group.owner ? name(group.owner) : muted("Unknown")) },
      { title: "Frees", kind: "number.strong", cell: (group) => format.bytes(group.frees_bytes) },
    ]),
    skippedTable(plan.skipped),
    el(
      "div.actions",
      download("primary", files.yaml, "plan.yaml", "Download plan"),
      download("", files.markdown, "plan.md", "Download checklist for owners"),
    ),
    el(
      "p",
      "Downloading changes nothing in Pulsar. This command asks about each group before it removes any. ",
      prose("Add the daemon's `--config` or `--state`, so that it also checks the history. "),
      el("strong", "An unsubscribe cannot be undone."),
    ),
    command("tidemark-cleanup plan.yaml --apply"),
  ];
}

async function openPlan(api, filter) {
  const body = el("div.dialog-body", { "aria-live": "polite" }, empty("Writing the plan…"));
  function onclose() {
    for (const link of dialog.querySelectorAll("a[download]")) URL.revokeObjectURL(link.href);
    dialog.remove();
  }
  const dialog = el(
    "dialog",
    { "aria-labelledby": "plan-title", onclose },
    el(
      "header",
      el("h2", { id: "plan-title" }, "Cleanup plan"),
      el("button", { type: "button", onclick: () => dialog.close() }, "Close"),
    ),
    body,
  );
  document.body.appendChild(dialog).showModal();
  replace(
    body,
    await preview(api, filter).catch((error) => notice("critical", `Cannot write the plan. ${error.message}`)),
  );
}

/** A button that opens the plan for `filter`, which holds parameters of /api/v1/plan. */
export const planButton = (api, label, filter) =>
  el("button.primary", { id: "plan", type: "button", onclick: () => openPlan(api, filter) }, label);

/** Returns the value of the `select` parameter for a subscription. */
export const selectorOf = (topic, subscription) => `${topic}\n${subscription}`;
