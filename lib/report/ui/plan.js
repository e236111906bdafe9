// The dialog that previews a cleanup plan and offers it for download. The server writes the plan and applies its protections.
import { command, empty, muted, name, notice, sum, table } from "./components.js";
import { el, replace } from "./dom.js";
import * as format from "./format.js";

const LISTED_ENTRIES = 100;
const MAX_URL_LENGTH = 8000; // the default limit of common reverse proxies

/** Merges the entries for the partitions of a topic. */
function bySubscription(entries) {
  const merged = new Map();
  for (const entry of entries) {
    const topic = entry.topic.replace(/-partition-\d+$/, "");
    const key = `${topic}\n${entry.subscription}`;
    const earlier = merged.get(key)?.frees_bytes;
    merged.set(key, {
      ...entry,
      topic,
      frees_bytes: earlier == null ? entry.frees_bytes : earlier + entry.frees_bytes,
    });
  }
  return [...merged.values()];
}

const entryTable = (title, entries, ...columns) =>
  entries.length > 0 && [
    el(
      "h3",
      title,
      entries.length > LISTED_ENTRIES && muted(` (the first ${LISTED_ENTRIES} of ${format.number(entries.length)})`),
    ),
    table(
      title,
      [
        { title: "Subscription", cell: (entry) => name(entry.subscription) },
        { title: "Topic", cell: (entry) => name(format.shortTopic(entry.topic)) },
        ...columns,
      ],
      entries.slice(0, LISTED_ENTRIES),
    ),
  ];

async function preview(api, filter) {
  if (api.url("plan", filter).href.length > MAX_URL_LENGTH)
    throw new Error("Too many rows are selected. Select fewer, or use a filter instead.");
  const plan = await api.get("plan", { ...filter, format: "json" });
  const [removed, skipped] = [bySubscription(plan.remove), bySubscription(plan.skipped)];
  const skippedTable = entryTable("Skipped", skipped, { title: "Reason", cell: (entry) => entry.reason });
  if (!removed.length) {
    return [
      empty("Nothing to remove", "A plan removes only abandoned and unused subscriptions that are not protected."),
      skippedTable,
    ];
  }
  const freed = removed.map((entry) => entry.frees_bytes);
  const download = (kind, type, label) =>
    el(
      `a.button.${kind}`,
      { href: api.url("plan", { ...filter, format: type }), download: type === "yaml" ? "plan.yaml" : "plan.md" },
      label,
    );
  return [
    el(
      "p.lead",
      "The plan removes ",
      el("strong", format.count(removed.length, "subscription")),
      ` and frees ${freed.includes(null) ? "at least " : ""}`,
      el("strong", format.bytes(sum(freed))),
      ".",
      skipped.length > 0 && ` It skips ${format.count(skipped.length, "subscription")}.`,
    ),
    el(
      "div.actions",
      download("primary", "yaml", "Download plan"),
      download("", "markdown", "Download checklist for owners"),
    ),
    el("p", "Downloading changes nothing in Pulsar. Review the file, and check it with a dry run:"),
    command("tidemark-cleanup plan.yaml"),
    el("p", "Then add --apply to remove the subscriptions. ", el("strong", "An unsubscribe cannot be undone.")),
    skippedTable,
    entryTable(
      "To remove",
      removed.sort((a, b) => b.frees_bytes - a.frees_bytes),
      { title: "Owner", cell: (entry) => (entry.owner ? name(entry.owner) : muted("Unknown")) },
      { title: "Frees", kind: "number", cell: (entry) => format.bytes(entry.frees_bytes) },
    ),
  ];
}

async function openPlan(api, filter) {
  const body = el("div.dialog-body", { "aria-live": "polite" }, empty("Writing the plan…"));
  const dialog = el(
    "dialog",
    { "aria-labelledby": "plan-title", onclose: () => dialog.remove() },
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
